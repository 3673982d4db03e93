package io.ackrecovery.pulsar.buffer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.EntrySet;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLog;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.bookie.Striping;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.pulsar.runtime.BrokerSupervisions;
import io.ackrecovery.pulsar.topics.LostEntries;
import io.ackrecovery.pulsar.topics.SkipEffect;
import io.ackrecovery.pulsar.topics.Topics;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;

/**
 * Measures a loss in one ledger of a loaded topic, where no replay has read it. It reads as a replay does, so it has the
 * same proof.
 */
record LossSearch(PersistentTopic topic, Losses losses) {

    /** Well below the time for which a replay waits for its skip to be stored. */
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** Empty if the entry can be read. */
    CompletableFuture<Optional<LostEntries>> at(LogPosition entry) {
        return withLog((log, parts) -> failureAt(log, entry))
                .thenCompose(found -> found.map(failure -> measure(failure).thenApply(Optional::of))
                        .orElseGet(() -> completedFuture(Optional.empty())));
    }

    /** Entries that the search for more does not reach in time are left to a later skip. */
    private CompletableFuture<LostEntries> measure(LogException failure) {
        SkipEffect effect = Topics.effectOfSkip(topic, failure);
        BitSet gone = effect.gone(failure);
        CompletableFuture<BitSet> others = effect == SkipEffect.NO_COPY
                ? withLog((log, parts) -> withoutCopy(log, parts, failure.gap().first(), Long.MAX_VALUE))
                        .exceptionally(unknown -> new BitSet())
                : completedFuture(new BitSet());
        return others.thenApply(more -> {
            gone.or(more);
            return new LostEntries(
                    failure, effect, EntrySet.of(Map.of(failure.gap().first().ledgerId(), gone)));
        });
    }

    /**
     * The entries before a replay's gap, in the same ledger, that no bookie has either. The replay began after them, at
     * its snapshot.
     */
    CompletableFuture<BitSet> before(LogException failure) {
        LogPosition first = failure.gap().first();
        if (first.entryId() == 0 || Topics.effectOfSkip(topic, failure) != SkipEffect.NO_COPY) {
            return completedFuture(new BitSet());
        }
        return withLog((log, parts) -> withoutCopy(log, parts, first, first.entryId()))
                .thenApply(found -> found.get(0, Math.toIntExact(first.entryId())));
    }

    /** A scan goes forward, and trusts a bookie that has its first entry. So one begins wherever a loss can begin. */
    private CompletableFuture<BitSet> withoutCopy(PendingAckLog log, LogParts parts, LogPosition lost, long end) {
        long ledger = lost.ledgerId();
        BitSet found = new BitSet();
        return firstOfRun(log, ledger, Math.max(0, lost.entryId() - 1), -1, lost.entryId())
                .thenCombine(
                        parts.client().getLedgerMetadata(ledger),
                        (run, metadata) -> starts(metadata, run).headSet(end))
                .thenCompose(starts -> Stages.forEach(
                        starts.stream().toList(),
                        1,
                        start -> found.get(Math.toIntExact(start))
                                ? completedFuture(null)
                                : log.unreadableFrom(new LogPosition(ledger, start), false, TIMEOUT.dividedBy(2))
                                        .toCompletableFuture()
                                        .thenAccept(entries ->
                                                entries.forEach(entry -> found.set(Math.toIntExact(entry.entryId()))))))
                .thenApply(all -> found);
    }

    private static SortedSet<Long> starts(LedgerMetadata ledger, long run) {
        SortedSet<Long> starts = new TreeSet<>(
                Striping.stripes(ledger) > 1
                        ? Set.of(0L)
                        : ledger.getAllEnsembles().keySet());
        starts.add(run);
        return starts;
    }

    /** Bisects for the beginning of the unreadable entries that end at {@code lost}. Most losses need only one read. */
    private static CompletableFuture<Long> firstOfRun(
            PendingAckLog log, long ledger, long next, long readable, long lost) {
        if (lost - readable <= 1) {
            return completedFuture(lost);
        }
        return failureAt(log, new LogPosition(ledger, next))
                .exceptionally(unavailable -> Optional.empty())
                .thenCompose(failure -> failure.isPresent()
                        ? firstOfRun(log, ledger, Math.floorDiv(readable + next, 2), readable, next)
                        : firstOfRun(log, ledger, (next + lost) / 2, next, lost));
    }

    /** Fails if the read fails without a gap. A read passes entries that are given up or trimmed. */
    private static CompletableFuture<Optional<LogException>> failureAt(PendingAckLog log, LogPosition entry) {
        return log.read(entry, 1, 1).toCompletableFuture().handle((batch, thrown) -> {
            if (thrown == null) {
                return Optional.empty();
            }
            if (Causes.unwrap(thrown) instanceof LogException failure && failure.gap() != null) {
                return Optional.of(failure).filter(any -> failure.gap().first().equals(entry));
            }
            throw new CompletionException(thrown);
        });
    }

    /** Stores the approval that a replay would store for this skip. */
    CompletableFuture<Void> approve(LogException failure) {
        return withLog((log, parts) -> BufferProvider.approvals(topic)
                .confirmed(
                        log,
                        new StoredMetadata(
                                parts.metaStore(),
                                parts.client(),
                                parts.managedLedger().getConfig()))
                .thenCompose(confirmed -> confirmed.approve(ApprovedGaps.of(failure))));
    }

    /** The log begins with the topic, because an approval drops those before the beginning. */
    private <T> CompletableFuture<T> withLog(BiFunction<PendingAckLog, LogParts, CompletableFuture<T>> use) {
        return Stages.call(() -> {
            ManagedLedgerFactoryImpl factory = BufferProvider.storage(topic).orElseThrow();
            return factory.getBookKeeper().thenCompose(client -> {
                LogParts parts = new LogParts(
                        topic.getManagedLedger(),
                        null,
                        factory.getMetaStore(),
                        client,
                        BrokerSupervisions.of(topic.getBrokerService().getPulsar())
                                .batches());
                return inTime(ManagedLedgerLog.ofTopic(parts, LogPosition.EARLIEST, Set.of(), losses))
                        .thenCompose(log -> inTime(Stages.call(() -> use.apply(log, parts)))
                                .whenComplete((result, failure) -> log.close()));
            });
        });
    }

    private static <T> CompletableFuture<T> inTime(CompletableFuture<T> result) {
        return Stages.withTimeout(
                TIMEOUT, result, () -> new TimeoutException("no answer within " + TIMEOUT.toSeconds() + " s"));
    }
}
