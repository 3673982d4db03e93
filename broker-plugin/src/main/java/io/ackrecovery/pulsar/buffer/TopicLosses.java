package io.ackrecovery.pulsar.buffer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.AsyncCallbacks.DeleteCallback;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.compaction.Compactor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link Losses} of one loaded topic, and what follows from them for its consumers. Thread-safe. */
final class TopicLosses {

    private static final Logger LOG = LoggerFactory.getLogger(TopicLosses.class);

    private static final DeleteCallback LOG_FAILURE = new DeleteCallback() {
        @Override
        public void deleteComplete(Object cursor) {}

        @Override
        public void deleteFailed(ManagedLedgerException failure, Object cursor) {
            LOG.warn("Cannot move a cursor past entries that are gone: cursor={}: {}", cursor, Causes.text(failure));
        }
    };

    private final PersistentTopic topic;
    private final ManagedLedger ledgers;
    private final StoredLosses stored;
    private final Map<String, Losses> recent;
    private volatile Losses losses = Losses.NONE;
    private volatile boolean isLoaded;

    /**
     * Call this in the constructor of the topic.
     *
     * @param recent what the latest loads of the broker's damaged topics have read. Pulsar's deduplication can fail the
     *     load at an entry that is gone before the metadata store has answered, so the next load does not wait for that
     */
    TopicLosses(PersistentTopic topic, Map<String, Losses> recent) {
        this.topic = topic;
        this.recent = recent;
        ledgers = topic.getManagedLedger();
        stored = new StoredLosses(topic.getBrokerService().getPulsar().getLocalMetadataStore());
        Optional.ofNullable(recent.get(ledgers.getName())).ifPresent(this::acknowledgeGone);
    }

    /** Must succeed before the buffer becomes ready. Reads once, so a repair reloads the topic. */
    CompletableFuture<Void> load() {
        return isLoaded
                ? completedFuture(null)
                : stored.of(ledgers.getName()).thenAccept(found -> {
                    losses = found;
                    isLoaded = true;
                    if (!found.gone().isEmpty()) {
                        recent.put(ledgers.getName(), found);
                        acknowledgeGone(found);
                    }
                });
    }

    /**
     * A cursor reads no acknowledged entry, and would otherwise stand at the first that is gone. Subscriptions of a
     * replicated topic are left alone: Pulsar may pass their position to a Pulsar cluster that still has the messages.
     */
    private void acknowledgeGone(Losses known) {
        readNoAcknowledgedEntries();
        String replicators =
                topic.getBrokerService().getPulsar().getConfiguration().getReplicatorPrefix();
        List<ManagedCursor> cursors = new ArrayList<>();
        ledgers.getCursors().forEach(cursors::add);
        if (cursors.stream().anyMatch(cursor -> cursor.getName().startsWith(replicators))) {
            cursors.removeIf(cursor ->
                    !cursor.getName().startsWith(replicators) && !PersistentTopic.isDedupCursorName(cursor.getName()));
        }
        cursors.removeIf(cursor -> cursor.getName().equals(Compactor.COMPACTION_SUBSCRIPTION));
        for (ManagedCursor cursor : cursors) {
            long from = cursor.getMarkDeletedPosition().getLedgerId();
            ledgers.getLedgersInfo().tailMap(from).keySet().stream()
                    .filter(known.gone()::containsKey)
                    .forEach(ledger -> cursor.asyncDelete(
                            known.goneEntries(ledger)
                                    .map(Positions::toManagedLedger)
                                    .toList(),
                            LOG_FAILURE,
                            cursor));
        }
    }

    /** With batch reads, Pulsar 5.0.2 also reads short runs of acknowledged entries. Earlier lines lack the setting. */
    private void readNoAcknowledgedEntries() {
        try {
            ManagedLedgerConfig.class
                    .getMethod("setBatchReadEnabled", boolean.class)
                    .invoke(ledgers.getConfig(), false);
        } catch (ReflectiveOperationException absent) {
            LOG.debug("This version of Pulsar has no batch reads", absent);
        }
    }

    /** Whether a message of a transaction must not be delivered, because its recovery has not seen it. */
    boolean hides(Position message) {
        return losses.isUnknown(Positions.fromManagedLedger(message));
    }

    boolean isSnapshotDiscarded() {
        return losses.snapshotDiscarded();
    }

    /**
     * Whether a lost ledger was dropped while earlier ones remain. Pulsar forgets an abort once the ledger of its marker
     * is not listed, and would deliver the aborted messages of those earlier ledgers.
     */
    boolean hasDroppedMarkers() {
        return losses.ends().keySet().stream()
                .anyMatch(ledger -> !ledgers.getLedgersInfo().containsKey(ledger)
                        && ledgers.getLedgersInfo().lowerKey(ledger) != null);
    }

    PendingAckLog withoutGone(PendingAckLog log) {
        return losses.applyTo(log);
    }

    /**
     * A log whose replay ends only when its gaps are stored. The next snapshot passes them, so no later load would know.
     *
     * @param gaps called by the actor of the replay
     */
    PendingAckLog recordingGaps(PendingAckLog replayed, Supplier<List<LogGap>> gaps) {
        return new ForwardingLog(replayed) {
            @Override
            public CompletionStage<Void> confirmOwned() {
                List<LogGap> skipped = gaps.get().stream()
                        .filter(gap -> !losses.isGone(gap.first()))
                        .toList();
                return Stages.classified(
                        super.confirmOwned()
                                .thenCompose(owned -> store(startingPoint().orElseThrow(), skipped)),
                        FailureContext.of(name(), "store its gaps"));
            }
        };
    }

    private CompletableFuture<Void> store(LogPosition start, List<LogGap> skipped) {
        if (losses.afterReplay(start, skipped).equals(losses)) {
            return completedFuture(null);
        }
        return stored.update(
                        ledgers.getName(),
                        latest -> latest.afterReplay(start, skipped)
                                .from(ledgers.getLedgersInfo().firstKey()))
                .thenAccept(changed -> losses = changed);
    }

    /** Nothing waits for this. Losses that stay behind are harmless, because ledger ids are not used again. */
    void onTopicDeleted() {
        if (!losses.equals(Losses.NONE)) {
            stored.delete(ledgers.getName());
        }
    }
}
