package io.ackrecovery.lines.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.MetadataLayout;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.AuditedHanging;
import io.ackrecovery.lines.fixtures.Release;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code audit} finds what hangs after a restart, before anything is loaded, and its commands end it. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("version")
@Tag("layout")
class AuditHangingIT {

    private static final String TOPIC = "persistent://public/default/";
    private static final String ERASED = TOPIC + "erased, caf\u00e9";
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(15);

    @TempDir
    private Path folder;

    @Test
    void thePrintedCommandsReleaseExactlyTheRightMessages() throws Exception {
        try (BrokerCluster cluster = BrokerCluster.with(MetadataLayout.selected(), 1, null)) {
            List<TxnID> left = leaveTransactions(cluster);
            Instant timedOut = Instant.now().plus(SHORT_TIMEOUT);
            try (PulsarService broker = cluster.start(BrokerCluster.OURS, AuditHangingIT::configure)) {
                Pause.until(() -> Instant.now().isAfter(timedOut));

                JsonNode found = hanging(cluster, 0, "audit").get("transactions");

                assertThat(found.findValuesAsText("transaction"))
                        .isEqualTo(left.stream().map(TxnID::toString).toList());
                assertThat(found)
                        .extracting(AuditHangingIT::summary)
                        .containsExactly(
                                "unknown_to_coordinator null [held, held]",
                                "unknown_to_coordinator abort [held]",
                                "unknown_to_coordinator commit [held]",
                                "stuck_aborting abort [free, gone]",
                                "overdue abort [held, held]");
                assertThat(found.at("/3/participants/1/detail").asText()).isEqualTo("the namespace does not exist");
                assertThat(found.at("/2/atLeastSeconds").asLong())
                        .isBetween(SHORT_TIMEOUT.toSeconds(), HOUR.toSeconds());
                assertThat(hanging(cluster, 0, "inspect", "late-message").findValues("commands"))
                        .containsExactly(found.at("/2/commands"));
                assertThat(broker.getTransactionMetadataStoreService().getStores())
                        .isEmpty();

                OperatorShell shell = new OperatorShell(folder, broker.getWebServiceAddress());
                // The overdue one first, while its coordinator is not loaded.
                for (int i = found.size() - 1; i >= 0; i--) {
                    if (Release.skipsOnlyDeletedTopics()
                            && summary(found.get(i)).startsWith("stuck_aborting")) {
                        // The coordinator finishes this abort when it has loaded.
                        long stuck = left.get(i).getLeastSigBits();
                        Pause.until(() -> !Coordinators.of(broker).unfinished(0).contains(stuck));
                    } else {
                        String command = found.get(i).at("/commands/0").asText();
                        shell.paste(command.contains("late-message") ? command + " --yes" : command);
                    }
                }

                assertThat(hanging(cluster, 0, "audit", "--fail-on-hanging").get("transactions"))
                        .isEmpty();
                assertDeliveries(broker);
            }
        }
    }

    @Test
    void aRefusedCumulativeAcknowledgementHoldsNothing() throws Exception {
        String topic = TOPIC + "refused";
        try (BrokerCluster cluster = BrokerCluster.with(MetadataLayout.selected(), 1, null)) {
            try (RunningBroker stock = cluster.run(BrokerCluster.STOCK, BrokerCluster::useDefaults);
                    Consumer<Integer> consumer = stock.client().subscribe(topic, SubscriptionType.Exclusive)) {
                stock.client().produce(topic, 3);
                List<Message<Integer>> messages = TransactionClient.receive(consumer, 3);
                Transaction accepted = stock.client().begin();
                Transaction refused = stock.client().begin();
                consumer.acknowledgeCumulativeAsync(messages.get(0).getMessageId(), accepted)
                        .get();
                assertThat(consumer.acknowledgeCumulativeAsync(messages.get(2).getMessageId(), refused))
                        .failsWithin(Pause.TIMEOUT);
                TransactionClient.abort(accepted);
                stock.client().end(refused.getTxnID(), false);
                consumer.acknowledgeCumulative(messages.get(1));
                Pause.until(() -> stock.subscription(topic).getNumberOfEntriesInBacklog(true) == 1);
            }

            assertThat(hanging(cluster, 0, "audit").get("transactions")).isEmpty();

            try (RunningBroker ours = cluster.run(BrokerCluster.OURS, AuditHangingIT::configure);
                    Consumer<Integer> consumer = ours.client().subscribe(topic, SubscriptionType.Exclusive)) {
                Message<Integer> last = TransactionClient.receive(consumer, 1).get(0);
                assertThat(last.getValue()).isEqualTo(2);
                assertThat(consumer.acknowledgeCumulativeAsync(
                                last.getMessageId(), ours.client().begin()))
                        .succeedsWithin(Pause.TIMEOUT);
            }
        }
    }

    private static void configure(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        HangingCases.allowForcedDeletion(conf);
        conf.setManagedLedgerMaxEntriesPerLedger(1000);
        // A snapshot then hides the commit marker of the late message from a replay.
        conf.setTransactionBufferSnapshotMaxTransactionCount(1);
    }

    private List<TxnID> leaveTransactions(BrokerCluster cluster) throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, AuditHangingIT::configure)) {
            HangingCases cases = new HangingCases(broker);
            Coordinators coordinators = Coordinators.of(broker.broker());
            Transaction erased = cases.send(ERASED, HOUR);
            cases.acknowledge(TOPIC + "erased-ack", erased);
            cases.loseCoordinatorLog();

            JsonNode beforeSkip = hanging(cluster, 2, "audit");
            assertThat(beforeSkip.get("transactions")).isEmpty();
            assertThat(beforeSkip.get("notKnown").toString()).contains("coordinator 0");

            coordinators.connect(0);
            RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(0));
            recovery.await("stopped");
            recovery.skip();
            coordinators.loadEventually(0);

            TxnID lateAck = cases.acknowledgeAfterAbort(TOPIC + "late-ack");
            TxnID lateMessage = cases.sendAfterCommit(TOPIC + "late-message");
            TxnID stuck = cases.sendAndDeleteNamespace(TOPIC + "survivor", "public/deleted", HOUR);
            if (Release.skipsOnlyDeletedTopics()) {
                // These releases leave out a deleted namespace, so only an interrupted abort stays.
                coordinators.update(stuck, TxnStatus.OPEN, TxnStatus.ABORTING);
                broker.loaded(TOPIC + "survivor").getTransactionBuffer().abortTxn(stuck, -1);
            } else {
                cases.disown("public/deleted", broker);
                broker.broker().getTransactionMetadataStoreService().endTransactionForTimeout(stuck);
            }
            Pause.until(() ->
                    broker.loaded(TOPIC + "survivor").getTransactionBuffer().getOngoingTxnCount() == 0);
            Transaction overdue = cases.send(TOPIC + "overdue", SHORT_TIMEOUT);
            cases.acknowledge(TOPIC + "overdue-ack", overdue);
            coordinators.unload(0);
            return List.of(erased.getTxnID(), lateAck, lateMessage, stuck, overdue.getTxnID());
        }
    }

    private static void assertDeliveries(PulsarService broker) throws Exception {
        Map<String, List<Integer>> expected = Map.of(
                ERASED,
                List.of(0, 1),
                TOPIC + "erased-ack",
                List.of(1),
                TOPIC + "late-ack",
                List.of(0, 1),
                TOPIC + "late-message",
                List.of(0, 1, 2, 3),
                TOPIC + "survivor",
                List.of(1),
                TOPIC + "overdue",
                List.of(1),
                TOPIC + "overdue-ack",
                List.of(0, 1));
        try (TransactionClient client = new TransactionClient(broker)) {
            for (Map.Entry<String, List<Integer>> topic : expected.entrySet()) {
                try (Consumer<Integer> consumer = client.subscribe(topic.getKey())) {
                    assertThat(client.deliveredBeforeNext(consumer))
                            .as(topic.getKey())
                            .isEqualTo(topic.getValue());
                }
            }
        }
    }

    private static String summary(JsonNode found) {
        return found.get("kind").asText() + " " + found.get("decision").asText() + " "
                + found.findValuesAsText("state");
    }

    private JsonNode hanging(BrokerCluster cluster, int exitCode, String... command) throws Exception {
        return new AuditedHanging(cluster, folder).run(Set.of(exitCode), command);
    }
}
