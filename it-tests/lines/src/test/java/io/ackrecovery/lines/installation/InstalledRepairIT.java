package io.ackrecovery.lines.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.LostLedger;
import io.ackrecovery.lines.installation.PulsarHost.User;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The plug-in's main job, on a broker with the manual's installation and the logs of a stock broker. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class InstalledRepairIT {

    private static final String INPUT = LostLedger.SUBSCRIPTION.topic();
    private static final String OUTPUT = LostLedger.TOPIC.topic();

    private PulsarHost host;

    @Test
    void healthyLogsLoadAndThePrintedCommandsRepairTheOthers(@TempDir Path folder) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            try (RunningBroker stock = cluster.run(BrokerCluster.STOCK, LostLedger::configure)) {
                LostLedger.writeHealthy(stock);
                LostLedger.SUBSCRIPTION.create(stock);
                LostLedger.TOPIC.create(stock);
                stock.client().close();
                LostLedger.COORDINATOR.create(stock);
            }
            host = new PulsarHost(folder);
            host.append(
                    "conf/broker.conf",
                    "clusterName=it\nnumTransactionReplayThreadPoolSize=1\nmetadataStoreUrl=" + cluster.metadataUrl());
            host.install("broker.conf");
            assertThat(host.check(User.SERVICE).out()).contains("The plug-in would start");

            try (JavaProcess broker = host.startBroker()) {
                Pause.until(() -> broker.out().stream().anyMatch(line -> line.contains("Ack Recovery is active")));
                loadAndRepair();
                processOneMessage();
                broker.signal("TERM");
                broker.awaitExit();
            }

            try (JavaProcess restarted = host.startBroker();
                    TransactionClient client = new TransactionClient(host.serviceUrl(), Pause.TIMEOUT)) {
                assertThat(client.deliveredBeforeNext(client.subscribe(INPUT))).containsExactly(36, 37, 38, 39);
                assertThat(client.deliveredBeforeNext(client.subscribe(OUTPUT)))
                        .isEqualTo(IntStream.rangeClosed(10, 25).boxed().toList());
                assertThat(restarted.newOut()).doesNotContain("Recovery stopped");
            }
        }
    }

    private void loadAndRepair() throws Exception {
        try (PulsarClient plain =
                PulsarClient.builder().serviceUrl(host.serviceUrl()).build()) {
            assertThatThrownBy(() -> subscribe(plain, INPUT)).hasMessageContaining("LedgerLost");
            // The client retries until its timeout.
            assertThatThrownBy(() -> new TransactionClient(host.serviceUrl(), Duration.ofSeconds(15)))
                    .hasMessageContaining("LedgerLost");
            subscribe(plain, OUTPUT);

            assertThat(TransactionClient.receive(subscribe(plain, LostLedger.HEALTHY), 2))
                    .map(Message::getValue)
                    .containsExactly(1, 2);

            host.paste("diagnose", " skip ");
        }
    }

    private void processOneMessage() throws Exception {
        try (TransactionClient client = new TransactionClient(host.serviceUrl(), Pause.TIMEOUT);
                Consumer<Integer> input = client.subscribe(INPUT)) {
            Transaction aborted = client.begin();
            client.produce(OUTPUT, aborted, 99, 1);
            TransactionClient.abort(aborted);
            Transaction committed = client.begin();
            assertThat(TransactionClient.ack(input, committed, 1))
                    .map(Message::getValue)
                    .containsExactly(0);
            client.produce(OUTPUT, committed, 25, 1);
            TransactionClient.commit(committed);
        }
    }

    private static Consumer<Integer> subscribe(PulsarClient client, String topic) throws PulsarClientException {
        return client.newConsumer(Schema.INT32)
                .topic(topic)
                .subscriptionName(TransactionClient.SUBSCRIPTION)
                .subscribe();
    }
}
