package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Trace;
import io.ackrecovery.operations.hanging.Traces;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.pulsar.logs.TxnIds;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedBuffer;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.ParticipantLocks;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.UnloadedLogs;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.TxnId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;

/**
 * Searches a loaded log for an end of a transaction. A message or acknowledgement that arrives after that end opens the
 * transaction again, and the marker is then the only record of the decision. Reads from the bookies, because the entry
 * cache belongs to the consumers.
 *
 * @param counter of the coordinator, if the markers should show whether it has gone back
 * @param coordinator gives a current answer, and never fails
 */
record MarkerSearch(
        UnloadedLogs unloaded,
        ParticipantLocks locks,
        LoadedParticipant holder,
        TxnID transaction,
        Optional<TransactionCounter> counter,
        Function<TxnID, CompletableFuture<CoordinatorAnswer>> coordinator) {

    private static final long MAX_BYTES = 64L << 20;

    /** A marker is usually close to the late record, so these entries are read first. */
    private static final int NEAREST = 100;

    /**
     * What the searched entries record.
     *
     * @param isPartial whether entries were left out, because of a limit or a loss
     */
    record Result(Participant log, Set<Fact> facts, boolean isPartial) {}

    /** @param beyondCounter the other committed transactions whose ids were unassigned before the read */
    private record Markers(Set<Decision> found, List<TxnId> beyondCounter, boolean hasGap, boolean isPartial) {}

    /** Fails if an entry that is not lost cannot be read. */
    CompletableFuture<Result> run(int maxEntries) {
        if (holder instanceof LoadedBuffer && !unloaded.canDecodeTopics()) {
            return omit();
        }
        PulsarCalls calls = unloaded.calls();
        return calls.read(isAwaited ->
                        holder.log().thenComposeAsync(log -> search(log, maxEntries, isAwaited), calls.thread()))
                .thenCompose(markers -> result("was searched", markers));
    }

    /** What the holder knows without a read. */
    CompletableFuture<Result> omit() {
        return result("was not searched", new Markers(Set.of(), List.of(), false, true));
    }

    private CompletableFuture<Markers> search(ManagedLedger log, int maxEntries, BooleanSupplier isAwaited) {
        String name = holder instanceof LoadedBuffer ? LogKind.bufferOf(log.getName()) : log.getName();
        LogPosition last = Positions.fromManagedLedger(holder.searchFrom(transaction, log));
        long bytesPerEntry = log.getTotalSize() / Math.max(1, log.getNumberOfEntries());
        long limit = Math.min(maxEntries, Math.max(1, MAX_BYTES / Math.max(1, bytesPerEntry)));
        return unloaded.openLike(TopicName.get(holder.topic().getName()), log.getConfig())
                .thenCompose(logs -> read(logs, name, last, Math.min(NEAREST, limit), isAwaited)
                        .thenCompose(nearest -> nearest.isPartial()
                                        && limit > NEAREST
                                        && !nearest.found().contains(Decision.COMMIT)
                                ? read(logs, name, last, limit, isAwaited)
                                : CompletableFuture.completedFuture(nearest)));
    }

    private CompletableFuture<Markers> read(
            StoredLogs logs, String log, LogPosition last, long count, BooleanSupplier isAwaited) {
        TxnId id = TxnIds.fromPulsar(transaction);
        Traces traces = Traces.matching(LogKind.of(log), each -> each.equals(id) || isAlsoUnassigned(each));
        AtomicLong entries = new AtomicLong();

        Predicate<LogEntry> reader = entry -> {
            traces.add(entry);
            entries.incrementAndGet();
            return isAwaited.getAsBoolean();
        };
        return logs.readUpTo(log, last, count, reader, traces::onGap)
                .thenApply(isComplete -> new Markers(
                        traces.of(id).markers(),
                        otherCommits(traces, id),
                        traces.hasGap(),
                        traces.hasGap() || entries.get() >= count));
    }

    private static List<TxnId> otherCommits(Traces traces, TxnId id) {
        return traces.markers().entrySet().stream()
                .filter(each -> !each.getKey().equals(id) && each.getValue().contains(Decision.COMMIT))
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean isAlsoUnassigned(TxnId other) {
        return other.mostBits() == transaction.getMostSigBits()
                && counter.isPresent()
                && !counter.get().hasAssigned(other.leastBits());
    }

    /**
     * Another Pulsar cluster writes no marker here. So the commit of an unassigned id suggests that the
     * counter has gone back with a lost log, and that the coordinator has assigned and forgotten this id too.
     */
    private CompletableFuture<Boolean> hasCounterGoneBack(List<TxnId> committed) {
        if (committed.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        // Clients go on during the read, so only a counter that is newer than the markers counts.
        return coordinator
                .apply(transaction)
                .thenApply(answer -> answer instanceof CoordinatorAnswer.Forgotten now
                        ? committed.stream().anyMatch(id -> !now.counter().hasAssigned(id.leastBits()))
                        : answer instanceof CoordinatorAnswer.NotKnown);
    }

    /** A holder that is stuck may know of an abort, so it counts as not examined. */
    private CompletableFuture<Result> result(String state, Markers markers) {
        return locks.call(holder, () -> CompletableFuture.completedFuture(holder.trace(transaction, markers.found())))
                .thenApply(holder::facts)
                .exceptionally(stuck -> Fact.union(
                        holder.facts(new Trace(holder.open().contains(transaction), markers.found())),
                        Set.of(Fact.NOT_RECOVERED)))
                .thenCombine(hasCounterGoneBack(markers.beyondCounter()), (ofHolder, hasGoneBack) -> {
                    Set<Fact> facts = new HashSet<>(ofHolder);
                    if (hasGoneBack) {
                        facts.add(Fact.FORGOTTEN);
                    }
                    if (markers.hasGap() || (holder instanceof LoadedBuffer topic && topic.isInDoubt(transaction))) {
                        facts.add(Fact.ENTRIES_LOST);
                    }
                    return new Result(holder.describe(state), facts, markers.isPartial());
                });
    }
}
