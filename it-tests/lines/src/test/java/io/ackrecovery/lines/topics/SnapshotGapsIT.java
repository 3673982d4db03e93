package io.ackrecovery.lines.topics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.Release;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.AsyncCallbacks.ResetCursorCallback;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.client.admin.Topics;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.compaction.Compactor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A topic no longer lists the only ledger of which its snapshot knows. That is a gap only if no trim took it. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("version")
class SnapshotGapsIT {

    private static final String SUBSCRIPTION = TransactionClient.SUBSCRIPTION;

    /** Of the ledger that {@link #write} fills. */
    private static final int LAST_ENTRY = BrokerCluster.ENTRIES_PER_LEDGER - 1;

    private enum Trim {
        CONSUMED,
        EXPIRED,
        TRUNCATED,
        UNSUBSCRIBED,
        THEN_SEEK_TO_EARLIEST,
        THEN_SEEK_TO_MESSAGE,
        THEN_NEW_SUBSCRIPTION
    }

    private enum End {
        UNLOAD,
        CRASH
    }

    private static BrokerCluster cluster;
    private static RunningBroker broker;

    private final DiagnosisResource diagnosis = new DiagnosisResource(broker);

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            SnapshotNamespace.configure(conf);
        });
    }

    @AfterAll
    static void stop() throws Exception {
        try {
            broker.close();
        } finally {
            cluster.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDeletedLedgerWithUnreadMessagesIsAGapAndAFinding(End end) throws Exception {
        String topic = "persistent://public/default/deleted-" + end;
        long ledger = write(topic, 4);
        end(topic, end);
        broker.broker().getBookKeeperClient().deleteLedger(ledger);

        assertThat(load(topic).get("gaps").findValuesAsText("where"))
                .containsExactly("missing last ledger " + ledger + ", which may be lost");
        diagnosis.ofTopic(topic, "ledger_missing", "ledger " + ledger);
        diagnosis.ofCluster("ledger_missing", topic, "ledger " + ledger);

        broker.client().produce(topic, 100, 1);
        SnapshotNamespace.takeSnapshot(broker, topic);
        diagnosis.ofCluster("ledger_missing", topic);
        broker.unload(topic);
        assertThat(load(topic).get("gaps")).isEmpty();
        diagnosis.assertHealthy();
    }

    @ParameterizedTest
    @EnumSource
    void aTrimIsNoGap(Trim trim) throws Exception {
        for (End end : End.values()) {
            String topic = "persistent://public/default/" + trim + "-" + end;
            long ledger = write(topic, 5);
            switch (trim) {
                case EXPIRED -> Pause.until(() -> expire(topic));
                case TRUNCATED -> topics().truncate(topic);
                case UNSUBSCRIBED -> topics().deleteSubscription(topic, SUBSCRIPTION);
                default -> cursor(topic).markDelete(PositionFactory.create(ledger, LAST_ENTRY));
            }
            Pause.until(() -> !trim(topic).contains(ledger));
            switch (trim) {
                case THEN_SEEK_TO_EARLIEST -> {
                    topics().resetCursor(topic, SUBSCRIPTION, MessageId.earliest);
                    // A seek has stored it, though some releases then report no persistent position.
                    assertThat(cursor(topic).getMarkDeletedPosition())
                            .as("the same position as that of a subscription that has read nothing")
                            .isEqualTo(PositionFactory.create(ledger, -1));
                }
                case THEN_SEEK_TO_MESSAGE ->
                    topics().resetCursor(topic, SUBSCRIPTION, new MessageIdImpl(ledger, 3, -1));
                case THEN_NEW_SUBSCRIPTION -> topics().createSubscription(topic, "new", MessageId.earliest);
                default -> {}
            }
            end(topic, end);

            assertThat(load(topic).get("gaps")).as(topic).isEmpty();
        }
    }

    /** The second phase of a compaction seeks to the first message of the compacted ledger, wherever that came from. */
    @Test
    void aCompactorThatHasRewoundIntoATrimmedLedgerIsNoGap() throws Exception {
        String topic = "persistent://public/default/compacted";
        topics().createSubscription(topic, Compactor.COMPACTION_SUBSCRIPTION, MessageId.earliest);
        long ledger = write(topic, 5);
        ManagedCursor compactor = broker.loaded(topic)
                .getSubscription(Compactor.COMPACTION_SUBSCRIPTION)
                .getCursor();
        compactor.markDelete(PositionFactory.create(ledger, LAST_ENTRY));
        cursor(topic).markDelete(PositionFactory.create(ledger, LAST_ENTRY));
        Pause.until(() -> !trim(topic).contains(ledger));
        compactor.asyncResetCursor(PositionFactory.create(ledger, 2), true, new ResetCursorCallback() {
            @Override
            public void resetComplete(Object context) {}

            @Override
            public void resetFailed(ManagedLedgerException failure, Object context) {}
        });
        Pause.until(() -> compactor.getReadPosition().equals(PositionFactory.create(ledger, 2)));
        if (Release.keepsACompactorsMarkAtASeek()) {
            assertThat(compactor.getMarkDeletedPosition())
                    .isGreaterThanOrEqualTo(PositionFactory.create(ledger, LAST_ENTRY));
        } else {
            Pause.until(() -> compactor.getMarkDeletedPosition().equals(PositionFactory.create(ledger, 1)));
        }
        broker.unload(topic);

        assertThat(load(topic).get("gaps")).isEmpty();
    }

    @Test
    void aCrashIsNoGapWhileTheStoredCursorLags() throws Exception {
        String topic = "persistent://public/default/lagging";
        long ledger = write(topic, 5);
        ManagedCursor cursor = cursor(topic);
        // Only the first acknowledgement after this call is stored.
        cursor.setThrottleMarkDelete(1.0 / Duration.ofHours(1).toSeconds());
        cursor.markDelete(PositionFactory.create(ledger, 3));
        cursor.markDelete(PositionFactory.create(ledger, LAST_ENTRY));
        assertThat(cursor.getPersistentMarkDeletedPosition().getEntryId()).isLessThan(LAST_ENTRY);
        assertThat(trim(topic)).as("a trim waits for the stored position").contains(ledger);
        end(topic, End.CRASH);

        assertThat(load(topic).get("gaps")).isEmpty();
        assertThat(cursor(topic).getMarkDeletedPosition().getEntryId()).isBetween(1L, 3L);
    }

    /** Writes two entries for each transaction, acknowledges the first two, and returns their ledger. */
    private static long write(String topic, int transactions) throws Exception {
        topics().createSubscription(topic, SUBSCRIPTION, MessageId.earliest);
        for (int i = 0; i < transactions; i++) {
            Transaction transaction = broker.client().begin();
            broker.client().produce(topic, transaction, i, 1);
            if (i == 2) {
                TransactionClient.abort(transaction);
            } else {
                TransactionClient.commit(transaction);
            }
        }
        long ledger = broker.ledgersOf(topic).get(0);
        cursor(topic).markDelete(PositionFactory.create(ledger, 1));
        SnapshotNamespace.takeSnapshot(broker, topic);
        return ledger;
    }

    private static boolean expire(String topic) {
        broker.subscription(topic).expireMessages(1);
        return broker.subscription(topic).getNumberOfEntriesInBacklog(true) == 0;
    }

    /** Returns the ledgers that remain. */
    private static List<Long> trim(String topic) throws Exception {
        CompletableFuture<Void> trimmed = new CompletableFuture<>();
        broker.loaded(topic).getManagedLedger().trimConsumedLedgersInBackground(trimmed);
        trimmed.get();
        return broker.ledgersOf(topic);
    }

    /** A fenced managed ledger stores nothing at its close, so its cursors are recovered from their ledgers. */
    private static void end(String topic, End end) throws Exception {
        if (end == End.UNLOAD) {
            broker.unload(topic);
            return;
        }
        ManagedLedger ledgers = broker.loaded(topic).getManagedLedger();
        ((ManagedLedgerImpl) ledgers).setFenced();
        broker.loaded(topic).close(true).exceptionally(fenced -> null).get();
        Pause.until(() ->
                broker.broker().getBrokerService().getTopicReference(topic).isEmpty());
    }

    private static JsonNode load(String topic) throws Exception {
        SnapshotNamespace.load(broker, topic)
                .checkIfTransactionBufferRecoverCompletely()
                .get();
        return new RecoveryResource(
                        broker, TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer")
                .awaitRecovered();
    }

    private static ManagedCursor cursor(String topic) {
        return broker.subscription(topic).getCursor();
    }

    private static Topics topics() throws Exception {
        return broker.broker().getAdminClient().topics();
    }
}
