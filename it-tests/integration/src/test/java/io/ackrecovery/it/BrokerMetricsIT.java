package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.BuildInfo;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Metrics;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The plug-in's metrics on the broker's own port. OpenTelemetry is disabled in this JVM, as it is in a broker by default. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class BrokerMetricsIT {

    static final String BUILD = "ack_recovery_build{ack_recovery_commit=\"%s\",ack_recovery_version=\"%s\"}"
            .formatted(BuildInfo.CURRENT.commit(), BuildInfo.CURRENT.version());

    private static final String RECOVERED =
            "ack_recovery_recoveries{ack_recovery_kind=\"%s\",ack_recovery_phase=\"recovered\"}";

    @Test
    void aBrokerServesTheMetricsOfItsRecoveries() throws Exception {
        String topic = "persistent://public/default/metrics";
        // A cluster of its own, because the metrics would also count the logs that other tests have left.
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    conf.getProperties().setProperty("ackRecoverySupervisorHousekeepingInterval", "200ms");
                    conf.setManagedLedgerDefaultMarkDeleteRateLimit(0);
                    conf.setManagedLedgerMaxUnackedRangesToPersistInMetadataStore(0);
                })) {
            Message<Integer> first = acknowledgeAllButTheFirst(broker, topic);
            // The cursor keeps its ledger through the unload, as through a crash. Nothing may be trimmed then.
            Pause.until(() -> cursorOf(broker, topic).getState().equals("Open"));
            broker.unload(topic);
            try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
                assertThat(cursorOf(broker, topic).getCursorLedger()).isNotNegative();
                await(
                        broker,
                        metrics -> assertThat(metrics)
                                .containsEntry(RECOVERED.formatted("subscription"), 1.0)
                                .containsEntry(RECOVERED.formatted("transaction_coordinator"), 1.0)
                                .containsEntry("ack_recovery_active", 1.0)
                                .containsEntry(BUILD, 1.0)
                                .containsEntry("ack_recovery_entries_left", 0.0)
                                .containsEntry("ack_recovery_replay_longest_seconds", 0.0)
                                .containsEntry("ack_recovery_untrimmable_logs", 1.0)
                                .hasEntrySatisfying(
                                        "ack_recovery_entries_applied_total",
                                        applied -> assertThat(applied).isGreaterThan(9))
                                .hasEntrySatisfying(
                                        "ack_recovery_untrimmable_longest_seconds",
                                        seconds -> assertThat(seconds).isPositive()));

                consumer.acknowledge(first);
                await(broker, metrics -> assertThat(metrics).containsEntry("ack_recovery_untrimmable_logs", 0.0));
            }
        }
    }

    private static ManagedCursorImpl cursorOf(RunningBroker broker, String topic) {
        return (ManagedCursorImpl) broker.subscription(topic).getCursor();
    }

    private static Message<Integer> acknowledgeAllButTheFirst(RunningBroker broker, String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 10);
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 10);
            Transaction transaction = broker.client().begin();
            TransactionClient.ack(consumer, transaction, messages.subList(1, 10));
            transaction.commit().get(15, TimeUnit.SECONDS);
            return messages.get(0);
        }
    }

    private static void await(RunningBroker broker, ThrowingConsumer<Map<String, Double>> expected) {
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .untilAsserted(
                        () -> expected.accept(Metrics.ofPlugin(broker.broker().getWebServiceAddress())));
    }
}
