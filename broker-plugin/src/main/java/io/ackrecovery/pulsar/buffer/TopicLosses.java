package io.ackrecovery.pulsar.buffer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.bookkeeper.MissingLedgers;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StaleNodes;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.pulsar.topics.LostEntries;
import io.ackrecovery.pulsar.topics.Topics;
import io.ackrecovery.supervisor.status.GapTimes;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;

/** The {@link Losses} of one loaded topic. Thread-safe. */
final class TopicLosses {

    private final PersistentTopic topic;
    private final ManagedLedger ledgers;
    private final StoredLosses stored;
    private final Map<String, Losses> recent;
    private final Set<ManagedCursor> watched = ConcurrentHashMap.newKeySet();
    private final LastMessage lastMessage;
    private final LatestFailure failures = new LatestFailure();
    private volatile Losses losses = Losses.NONE;
    private volatile boolean isLoaded;

    /** See {@link SnapshotGaps#of}. */
    private volatile List<Long> lostLedgers = List.of();

    private volatile List<Long> missing = List.of();
    private final Map<Long, GapTimes> missingTimes = new ConcurrentHashMap<>(0);

    /** The ledger in which the snapshot of this load lies. */
    private volatile long snapshotLedger = Long.MIN_VALUE;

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
        lastMessage = new LastMessage(topic, entry -> readers().isGone(entry));
        stored = new StoredLosses(OwnNodes.of(topic.getBrokerService().getPulsar()));
        Optional.ofNullable(recent.get(ledgers.getName()))
                .ifPresent(known -> new TopicReaders(topic, known, watched).acknowledgeInAdvance());
    }

    /** Must succeed before the buffer becomes ready. Reads once, so a repair reloads the topic. */
    CompletableFuture<Void> load() {
        return isLoaded
                ? completedFuture(null)
                : stored.of(ledgers.getName()).thenApply(this::withoutStale).thenAccept(found -> {
                    losses = found;
                    isLoaded = true;
                    leadReadersOn();
                });
    }

    private Losses withoutStale(Losses found) {
        return BufferProvider.storage(topic)
                .map(factory -> new StaleNodes(ledgers, factory.getMetaStore()).removeFrom(stored, found))
                .orElse(found);
    }

    private void leadReadersOn() {
        if (!losses.gone().isEmpty()) {
            recent.put(ledgers.getName(), losses);
            readers().acknowledgeInAdvance();
        }
    }

    TopicReaders readers() {
        return new TopicReaders(topic, losses, watched);
    }

    CompletableFuture<Void> findLastMessage() {
        return readers().canMeetLoss() ? lastMessage.find() : completedFuture(null);
    }

    boolean isSnapshotDiscarded() {
        return losses.snapshotDiscarded();
    }

    /**
     * Call this before the buffer becomes ready. Pulsar drops a lost ledger only while it opens the topic, so one look
     * is enough.
     */
    void onSnapshotRead(Position position, AbortedTxnProcessor processor) {
        lostLedgers = SnapshotGaps.of(topic, position, StockInternals.abortMarkers(processor));
        snapshotLedger = position.getLedgerId();
    }

    boolean isBeforeSnapshot(long ledger) {
        return ledger < snapshotLedger;
    }

    /**
     * Whether a lost ledger was dropped while earlier ones remain. Pulsar forgets an abort once the ledger of its marker
     * is not listed, and would deliver the aborted messages of those earlier ledgers.
     */
    boolean hasDroppedMarkers() {
        return Stream.concat(lostLedgers.stream(), losses.ends().keySet().stream())
                .anyMatch(this::isDropped);
    }

    /** A terminated topic gets no ledger after the lost one, but has stored the position of its last entry. */
    private Optional<Long> lostEnd() {
        return Optional.of(ledgers)
                .filter(ManagedLedger::isTerminated)
                .map(ManagedLedger::getLastConfirmedEntry)
                .filter(last -> last.getEntryId() >= 0)
                .map(Position::getLedgerId)
                .filter(this::isDropped);
    }

    private boolean isDropped(long ledger) {
        return !ledgers.getLedgersInfo().containsKey(ledger)
                && ledgers.getLedgersInfo().lowerKey(ledger) != null;
    }

    /** The ledgers that the replay has reported as missing. */
    List<Long> missing() {
        return missing;
    }

    Map<Long, GapTimes> missingTimes() {
        return missingTimes;
    }

    /** One for each ledger that the topic still lists with entries that are given up. */
    List<LogGap> listedGaps() {
        return losses.gone().entrySet().stream()
                .filter(ledger -> ledgers.getLedgersInfo().containsKey(ledger.getKey()))
                .map(ledger -> new LogGap(
                        new LogPosition(ledger.getKey(), ledger.getValue().nextSetBit(0)),
                        new LogPosition(ledger.getKey(), ledger.getValue().length()),
                        ledger.getValue().cardinality()))
                .sorted(Comparator.comparing(LogGap::first))
                .toList();
    }

    LossSearch search() {
        return new LossSearch(topic, losses);
    }

    Losses current() {
        return losses;
    }

    /**
     * A log whose replay ends only when its gaps are stored. The next snapshot passes them, so no later load would know.
     *
     * @param gaps called by the actor of the replay
     */
    PendingAckLog recordingGaps(PendingAckLog replayed, Supplier<List<LogGap>> gaps) {
        return new ForwardingLog(failures.observing(replayed)) {
            @Override
            public List<Long> missingLedgers() {
                Set<Long> lost = new HashSet<>(lostLedgers);
                lostEnd().ifPresent(lost::add);
                missing = MissingLedgers.inReplay(lost, startingPoint().orElseThrow(), Set.of(), losses);
                return missing;
            }

            @Override
            public CompletionStage<Void> approve(ApprovedGaps skips) {
                // First, because after a crash the approval alone would look like the skip of an earlier release.
                return Stages.classified(
                        Stages.call(() -> failures.get()
                                        .map(failure -> giveUp(failure, skips, approved()))
                                        .orElseGet(() -> completedFuture(null)))
                                .thenCompose(given -> super.approve(skips))
                                .thenRun(TopicLosses.this::leadReadersOn),
                        FailureContext.of(name(), "store its skip"));
            }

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

    /** Stores those entries of a skipped gap that are proven lost. */
    private CompletableFuture<Void> giveUp(LogException skipped, ApprovedGaps skips, ApprovedGaps earlier) {
        BitSet gone = Topics.effectOfSkip(topic, skipped).givenUp(skipped, skips, earlier);
        long ledger = skipped.gap().first().ledgerId();
        return gone.isEmpty()
                ? completedFuture(null)
                : search().before(skipped)
                        .exceptionally(leftToALaterSkip -> new BitSet())
                        .thenCompose(before -> {
                            gone.or(before);
                            return storeGone(ledger, gone);
                        });
    }

    /**
     * For a topic whose recovery has not stopped. The reload restarts its replicators and the reads of its consumers.
     */
    CompletableFuture<Void> giveUp(LostEntries lost) {
        return approveForReplicators(lost.failure())
                .thenCompose(approved -> storeGone(
                        lost.failure().gap().first().ledgerId(), lost.gone().ids()))
                .thenRun(() -> Stages.BLOCKING.execute(() -> {
                    leadReadersOn();
                    Topics.reload(topic, false);
                }));
    }

    /** See {@code TopicReaders.wouldStall}. A terminated topic would store its ledgers without the empty last one. */
    private CompletableFuture<Void> approveForReplicators(LogException skipped) {
        if (!Topics.hasReplicator(topic) || ledgers.isTerminated()) {
            return completedFuture(null);
        }
        return search().approve(skipped)
                .whenCompleteAsync(
                        (approved, failure) -> {
                            // A lost answer of the metadata store can fence the topic.
                            if (failure != null && Topics.isFenced(topic)) {
                                new StoppedReplication(topic).resumeIfFenced();
                                Future<?> unused = topic.close(false);
                            }
                        },
                        Stages.BLOCKING);
    }

    private CompletableFuture<Void> storeGone(long ledger, BitSet gone) {
        return stored.update(ledgers.getName(), latest -> latest.withGone(ledger, gone))
                .thenAccept(changed -> losses = changed);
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

    /** Deletes the losses, also before they are read. Nothing waits for this, because ledger ids are not used again. */
    void onTopicDeleted() {
        recent.remove(ledgers.getName());
        if (!isLoaded || !losses.equals(Losses.NONE)) {
            stored.delete(ledgers.getName());
        }
    }
}
