package io.ackrecovery.lines.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SharedCluster.ForStock;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.it.support.ZooKeeperRelay;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The answer to Pulsar's own trim of a topic is lost. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class FencedTopicIT {

    private static final int TRIMMED = 12;

    @Test
    void diagnoseNamesTheFenceAndItsUnloadEndsIt(BrokerCluster cluster, @TempDir Path folder) throws Exception {
        String topic = "persistent://public/default/fenced";
        try (ZooKeeperRelay zooKeeper = new ZooKeeperRelay();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    zooKeeper.configure(conf);
                    BrokerCluster.serveApi(conf);
                });
                Consumer<Integer> consumer = consumerOfFencedTopic(broker, zooKeeper, topic)) {
            DiagnosisResource diagnosis = new DiagnosisResource(broker);

            JsonNode finding = diagnosis.ofTopic(topic, "fenced");

            assertThat(diagnosis.get("?topic=" + topic).findValuesAsText("cause"))
                    .containsExactly("fenced");
            assertThat(consumer.receive(5, TimeUnit.SECONDS)).isNull();
            OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
            assertThat(DiagnosisResource.commands(finding)).singleElement().satisfies(shell::paste);
            assertThat(TransactionClient.delivered(consumer)).endsWith(TRIMMED);
            assertThat(diagnosis.get("?topic=" + topic).findValuesAsText("cause"))
                    .containsExactly("not_acknowledged");
        }
    }

    @Test
    @Tag("control")
    void aStockBrokerDeliversNothingUntilTheNextSend(@ForStock BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/fenced-stock";
        try (ZooKeeperRelay zooKeeper = new ZooKeeperRelay();
                RunningBroker broker = cluster.run(BrokerCluster.STOCK, zooKeeper::configure);
                Consumer<Integer> consumer = consumerOfFencedTopic(broker, zooKeeper, topic)) {
            assertThat(consumer.receive(5, TimeUnit.SECONDS)).isNull();

            assertThat(broker.client().deliveredBeforeNext(consumer)).endsWith(TRIMMED);
        }
    }

    /** The consumer has one message to get. It connects first, because a subscribe would close the fenced topic. */
    private static Consumer<Integer> consumerOfFencedTopic(RunningBroker broker, ZooKeeperRelay zooKeeper, String topic)
            throws Exception {
        Consumer<Integer> consumer = broker.broker()
                .getClient()
                .newConsumer(Schema.INT32)
                .topic(topic)
                .subscriptionName(TransactionClient.SUBSCRIPTION)
                .subscriptionType(SubscriptionType.Shared)
                .startPaused(true)
                .subscribe();
        broker.client().produce(topic, TRIMMED + 1);
        ManagedLedgerImpl log = (ManagedLedgerImpl) broker.loaded(topic).getManagedLedger();
        zooKeeper.loseAnswerTo(write -> write.path().endsWith(log.getName()));
        broker.broker().getAdminClient().topics().skipMessages(topic, TransactionClient.SUBSCRIPTION, TRIMMED);
        Pause.until(() -> {
            log.trimConsumedLedgersInBackground(new CompletableFuture<>());
            return log.getState().isFenced();
        });
        consumer.resume();
        return consumer;
    }
}
