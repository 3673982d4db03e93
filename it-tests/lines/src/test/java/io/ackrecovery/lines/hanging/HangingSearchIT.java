package io.ackrecovery.lines.hanging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.AuditedHanging;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Looking for hanging transactions changes nothing, and gives neither a false alarm nor a false all-clear. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class HangingSearchIT {

    private static final String TOPIC = "persistent://public/default/looking";
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path folder;

    @Test
    void aPreviewLoadsNoCoordinator() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, HangingSearchIT::replayOnly)) {
            TxnID transaction = new HangingCases(broker).sendAfterCommit(TOPIC);
            TxnID open = new HangingCases(broker).send(TOPIC + "-open", HOUR).getTxnID();
            Coordinators.of(broker.broker()).unload(0);

            String preview = shell(broker)
                    .paste("pulsar-admin ack-recovery end-transaction --transaction '" + transaction + "'");

            assertThat(Coordinators.of(broker.broker()).managedLedger(0)).isNull();
            assertThat(new HangingResource(broker).send(open, "commit"))
                    .startsWith("409")
                    .contains("only its client");
            assertThat(preview).contains("Nothing was ended", "not loaded");
            assertThat(new HangingResource(broker).look().get("notKnown").toString())
                    .contains("not loaded");
            assertThat(Coordinators.of(broker.broker()).managedLedger(0)).isNull();
        }
    }

    @Test
    void theCheckLoadsNoCoordinatorInAStockBroker() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker stock = cluster.run(BrokerCluster.STOCK);
                RunningBroker ours = cluster.run(BrokerCluster.OURS, HangingResource::configure)) {
            HangingCases.own(ours.broker(), "public/default");
            new HangingCases(ours).send(TOPIC, HOUR);
            Coordinators coordinators = Coordinators.of(stock.broker());
            coordinators.unload(0);

            new HangingResource(ours)
                    .awaitReport(report -> coordinators.managedLedger(0) != null
                            || report.get("notKnown").toString().contains("Pulsar's own provider"));

            assertThat(coordinators.managedLedger(0)).isNull();
        }
    }

    @Test
    void findHangingDoesNotWaitForTheCheck() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    HangingResource.configure(conf);
                    conf.setManagedLedgerMaxEntriesPerLedger(1000);
                    conf.getProperties().setProperty("ackRecoveryHangingMinAge", "1h");
                })) {
            HangingCases cases = new HangingCases(broker);
            TxnID transaction = cases.send(TOPIC, HOUR).getTxnID();
            cases.loseCoordinatorLog();
            Coordinators.of(broker.broker()).connect(0);
            RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(0));
            recovery.await("stopped");
            recovery.skip();
            recovery.awaitRecovered();

            assertThat(shell(broker).paste("pulsar-admin ack-recovery find-hanging"))
                    .contains("Transaction " + transaction, "Not examined: scalable topics, and what is not loaded");
        }
    }

    @Test
    void skipCompletesThePreviewOfALogThatTakesLongerThanOneRequest() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    BrokerCluster.serveApi(conf);
                    conf.setManagedLedgerMaxEntriesPerLedger(1);
                    conf.getProperties().setProperty("ackRecoveryPreviewTimeout", "100ms");
                })) {
            TransactionClient client = broker.client();
            try (Consumer<Integer> consumer = client.subscribe(TOPIC)) {
                client.produce(TOPIC, 300);
                for (int open = 0; open < 5; open++) {
                    TransactionClient.ack(consumer, client.begin(HOUR), 1);
                }
                Transaction continued = client.begin(HOUR);
                for (int ledger = 5; ledger < 300; ledger++) {
                    TransactionClient.ack(consumer, continued, 1);
                }
            }
            assertThat(broker.ledgersOfLog(TOPIC)).hasSizeGreaterThanOrEqualTo(300);
            broker.loseMiddleLedgerOfLog(TOPIC);
            broker.unload(TOPIC);
            CompletableFuture<?> blocked = client.subscribeAsync(TOPIC);
            new RecoveryResource(broker, SubscriptionLogs.name(TOPIC, TransactionClient.SUBSCRIPTION)).await("stopped");

            assertThat(shell(broker).paste("pulsar-admin ack-recovery skip --topic " + TOPIC + " --subscription sub"))
                    .contains("may be affected: 5 found,", "Nothing was skipped")
                    .doesNotContain("incomplete");
            assertThat(blocked).isNotCompleted();
        }
    }

    @Test
    void aRefusedCumulativeAcknowledgementDoesNotHang() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, HangingSearchIT::replayOnly)) {
            refuseSecondAcknowledgement(broker.client(), TOPIC + "-commit", true);
            refuseSecondAcknowledgement(broker.client(), TOPIC + "-abort", false);

            assertThat(new AuditedHanging(cluster, folder)
                            .run(Set.of(0), "audit", "--fail-on-hanging")
                            .get("transactions"))
                    .isEmpty();
        }
    }

    private static void refuseSecondAcknowledgement(TransactionClient client, String topic, boolean firstCommits)
            throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(topic, SubscriptionType.Failover)) {
            client.produce(topic, 2);
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 2);
            Transaction first = client.begin();
            Transaction second = client.begin();
            consumer.acknowledgeCumulativeAsync(messages.get(0).getMessageId(), first)
                    .get();
            assertThatThrownBy(() -> consumer.acknowledgeCumulativeAsync(
                                    messages.get(1).getMessageId(), second)
                            .get())
                    .hasCauseInstanceOf(PulsarClientException.class);
            client.end(first.getTxnID(), firstCommits);
            client.end(second.getTxnID(), false);
        }
    }

    private OperatorShell shell(RunningBroker broker) throws Exception {
        return new OperatorShell(folder, broker.broker().getWebServiceAddress());
    }

    private static void replayOnly(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        conf.getProperties().setProperty("ackRecoveryBrokerReplayOnly", "true");
    }
}
