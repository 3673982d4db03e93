package io.ackrecovery.pulsar.operations.hanging.evidence;

import com.google.common.collect.Range;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Trace;
import io.ackrecovery.operations.hanging.Traces;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedBuffer;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.UnloadedLogs;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;

/**
 * Searches a loaded log for the ends of some transactions, which share its reads. A message or acknowledgement that
 * arrives after an end opens its transaction again, and the marker is then the only record of the decision. Reads from the
 * bookies, because the entry cache belongs to the consumers.
 */
record MarkerSearch(EvidenceSearch search, LoadedParticipant holder, List<Wanted> wanted) {

    private static final long MAX_BYTES = 64L << 20;

    /** A marker is usually close to the late record, so these entries are read first. */
    private static final int NEAREST = 100;

    /**
     * @param counter of the coordinator, if the markers should show whether it has gone back
     * @param last the last entry that can have an earlier end; empty for the end of the log
     */
    record Wanted(TxnID id, Optional<TransactionCounter> counter, Optional<LogPosition> last) {

        Wanted(TxnID id, Optional<TransactionCounter> counter) {
            this(id, counter, Optional.empty());
        }

        private boolean isAlsoUnassigned(TxnId other) {
            return other.mostBits() == id.getMostSigBits()
                    && other.leastBits() != id.getLeastSigBits()
                    && counter.isPresent()
                    && !counter.get().hasAssigned(other.leastBits());
        }
    }

    /**
     * What the searched entries record.
     *
     * @param isPartial whether entries were left out, because of a limit, a loss or a failure
     * @param hasFailed whether a read has failed, so that another search may find more
     */
    record Result(Participant log, Set<Fact> facts, boolean isPartial, boolean hasFailed) {}

    /** @param committed all transactions whose commit the read has noted */
    private record Markers(
            Set<Decision> found, List<TxnId> committed, boolean hasGap, boolean isPartial, boolean hasFailed) {
        static final Markers NOT_READ = new Markers(Set.of(), List.of(), false, true, false);

        Markers failed() {
            return new Markers(found, committed, hasGap, true, true);
        }
    }

    private record Nearest(StoredLogs logs, ManagedLedger log, long limit, Map<TxnID, Markers> markers) {}

    List<TxnID> transactions() {
        return wanted.stream().map(Wanted::id).toList();
    }

    /**
     * In a topic, the search for a transaction ends at its first held message. Transactions share a search if these
     * messages are no further apart than its limit, so that no search reads more than twice that limit.
     */
    List<MarkerSearch> split() {
        if (!(holder instanceof LoadedBuffer topic)) {
            return List.of(this);
        }
        ManagedLedger log = topic.topic().getManagedLedger();
        List<Wanted> placed = wanted.stream()
                .map(each -> new Wanted(
                        each.id(), each.counter(), topic.firstMessage(each.id()).map(Positions::fromManagedLedger)))
                .toList();
        LogPosition end = endOf(log);
        Function<Wanted, LogPosition> last = each -> each.last().orElse(end);
        List<List<Wanted>> groups = new ArrayList<>();
        List<Wanted> group = List.of();
        for (Wanted next : placed.stream().sorted(Comparator.comparing(last)).toList()) {
            if (group.isEmpty() || distance(log, last.apply(group.get(0)), last.apply(next)) > limit(log)) {
                group = new ArrayList<>();
                groups.add(group);
            }
            group.add(next);
        }
        return groups.stream()
                .map(each -> new MarkerSearch(search, holder, each))
                .toList();
    }

    private static LogPosition endOf(ManagedLedger log) {
        return Positions.fromManagedLedger(log.getLastConfirmedEntry());
    }

    private static long distance(ManagedLedger log, LogPosition from, LogPosition to) {
        return from.equals(to)
                ? 0
                : Math.max(
                        0,
                        log.getNumberOfEntries(
                                Range.openClosed(Positions.toManagedLedger(from), Positions.toManagedLedger(to))));
    }

    private long limit(ManagedLedger log) {
        long bytesPerEntry = log.getTotalSize() / Math.max(1, log.getNumberOfEntries());
        return Math.min(search.maxEntries(), Math.max(1, MAX_BYTES / Math.max(1, bytesPerEntry)));
    }

    /** Fails if one of the nearest entries is not lost and cannot be read. */
    CompletableFuture<Map<TxnID, Result>> run() {
        if (holder instanceof LoadedBuffer && !unloaded().canDecodeTopics()) {
            return omit();
        }
        PulsarCalls calls = search.calls();
        return calls.read(
                        isAwaited -> holder.log().thenComposeAsync(log -> readNearest(log, isAwaited), calls.thread()))
                .thenCompose(this::readFurther)
                .thenCompose(markers -> results("was searched", markers));
    }

    /** Like {@link #omit}, after a failed read of this log or of an earlier one. */
    CompletableFuture<Map<TxnID, Result>> fail() {
        return results(
                "was not searched",
                wanted.stream().collect(Collectors.toMap(Wanted::id, each -> Markers.NOT_READ.failed())));
    }

    /** What the holder knows without a read. */
    CompletableFuture<Map<TxnID, Result>> omit() {
        return results("was not searched", Map.of());
    }

    private UnloadedLogs unloaded() {
        return search.participants().unloaded();
    }

    private CompletableFuture<Nearest> readNearest(ManagedLedger log, BooleanSupplier isAwaited) {
        long limit = limit(log);
        return unloaded()
                .openLike(TopicName.get(holder.topic().getName()), log.getConfig())
                .thenCompose(logs -> read(logs, log, wanted, Math.min(NEAREST, limit), isAwaited)
                        .thenApply(markers -> new Nearest(logs, log, limit, markers)));
    }

    /** A separate call, so that its failure or timeout leaves what the nearest entries show. */
    private CompletableFuture<Map<TxnID, Markers>> readFurther(Nearest nearest) {
        List<Wanted> undecided = wanted.stream()
                .filter(each -> nearest.limit() > NEAREST && needsMore(markersOf(nearest.markers(), each)))
                .toList();
        if (undecided.isEmpty()) {
            return CompletableFuture.completedFuture(nearest.markers());
        }
        return search.calls()
                .read(isAwaited -> read(nearest.logs(), nearest.log(), undecided, nearest.limit(), isAwaited))
                .handle((further, failure) -> {
                    Map<TxnID, Markers> all = new HashMap<>(nearest.markers());
                    undecided.forEach(each -> all.put(
                            each.id(),
                            failure == null
                                    ? markersOf(further, each)
                                    : markersOf(all, each).failed()));
                    return all;
                });
    }

    private static Markers markersOf(Map<TxnID, Markers> all, Wanted transaction) {
        return all.getOrDefault(transaction.id(), Markers.NOT_READ);
    }

    private static boolean needsMore(Markers nearest) {
        return nearest.isPartial() && !nearest.found().contains(Decision.COMMIT);
    }

    /** Reads at least {@code depth} entries up to the last one of each transaction. */
    private CompletableFuture<Map<TxnID, Markers>> read(
            StoredLogs logs, ManagedLedger log, List<Wanted> some, long depth, BooleanSupplier isAwaited) {
        String name = holder instanceof LoadedBuffer ? LogKind.bufferOf(log.getName()) : log.getName();
        LogPosition end = endOf(log);
        Map<TxnId, LogPosition> lasts = some.stream()
                .collect(Collectors.toMap(
                        each -> TxnIds.fromPulsar(each.id()),
                        each -> each.last().orElse(end)));
        List<LogPosition> ordered = lasts.values().stream().sorted().toList();
        LogPosition last = ordered.get(ordered.size() - 1);
        long count = depth + distance(log, ordered.get(0), last);

        // A marker after a transaction's own last entry is its regular end, and makes no record a late one.
        AtomicReference<LogPosition> at = new AtomicReference<>(last);
        boolean verifiesCounter = some.stream().anyMatch(each -> each.counter().isPresent());
        Traces traces = Traces.matching(
                LogKind.of(name),
                id -> lasts.containsKey(id)
                        ? !Objects.requireNonNull(at.get()).isAfter(lasts.getOrDefault(id, last))
                        : verifiesCounter);
        AtomicLong entries = new AtomicLong();
        Predicate<LogEntry> reader = entry -> {
            at.set(entry.position());
            traces.add(entry);
            entries.incrementAndGet();
            return isAwaited.getAsBoolean();
        };
        return logs.readUpToEach(name, ordered, depth, reader).thenApply(withGap -> {
            List<TxnId> committed = commits(traces);
            boolean isPartial = traces.hasGap() || !withGap.isEmpty() || entries.get() >= count;
            Map<TxnID, Markers> found = new HashMap<>();
            // The traces know only of malformed entries in a subscription, where all share the same entries.
            lasts.forEach((id, own) -> found.put(
                    TxnIds.toPulsar(id),
                    new Markers(
                            traces.of(id).markers(),
                            committed,
                            traces.hasGap() || withGap.contains(own),
                            isPartial,
                            false)));
            return found;
        });
    }

    private static List<TxnId> commits(Traces traces) {
        return traces.markers().entrySet().stream()
                .filter(each -> each.getValue().contains(Decision.COMMIT))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** A holder that is stuck may know of an abort, so it counts as not examined. */
    private CompletableFuture<Map<TxnID, Result>> results(String state, Map<TxnID, Markers> read) {
        Map<Long, CompletableFuture<CoordinatorAnswer>> answers = new HashMap<>();
        return search.locks()
                .call(
                        holder,
                        () -> CompletableFuture.completedFuture(wanted.stream()
                                .map(each -> holder.facts(holder.trace(
                                        each.id(), markersOf(read, each).found())))
                                .toList()))
                .exceptionally(stuck -> wanted.stream()
                        .map(each -> Fact.union(
                                holder.facts(new Trace(
                                        holder.isOpen(each.id()),
                                        markersOf(read, each).found())),
                                Set.of(Fact.NOT_RECOVERED)))
                        .toList())
                .thenCombine(
                        Stages.forEach(
                                wanted,
                                PulsarCalls.AT_ONCE,
                                each -> hasCounterGoneBack(each, markersOf(read, each), answers)),
                        (ofHolder, hasGoneBack) -> {
                            Map<TxnID, Result> results = new HashMap<>();
                            for (int i = 0; i < wanted.size(); i++) {
                                Wanted each = wanted.get(i);
                                results.put(
                                        each.id(),
                                        result(
                                                each.id(),
                                                state,
                                                markersOf(read, each),
                                                ofHolder.get(i),
                                                hasGoneBack.get(i)));
                            }
                            return results;
                        });
    }

    private Result result(TxnID transaction, String state, Markers markers, Set<Fact> ofHolder, boolean hasGoneBack) {
        Set<Fact> facts = new HashSet<>(ofHolder);
        if (hasGoneBack) {
            facts.add(Fact.FORGOTTEN);
        }
        if (markers.hasGap() || (holder instanceof LoadedBuffer topic && topic.isInDoubt(transaction))) {
            facts.add(Fact.ENTRIES_LOST);
        }
        return new Result(holder.describe(state), facts, markers.isPartial(), markers.hasFailed());
    }

    /**
     * Another Pulsar cluster writes no marker here. So the commit of an unassigned id suggests that the
     * counter has gone back with a lost log, and that the coordinator has assigned and forgotten this id too.
     *
     * @param answers by coordinator, about the first of its transactions that has asked
     */
    private CompletableFuture<Boolean> hasCounterGoneBack(
            Wanted transaction, Markers markers, Map<Long, CompletableFuture<CoordinatorAnswer>> answers) {
        if (transaction.counter().isEmpty() || markers.committed().stream().noneMatch(transaction::isAlsoUnassigned)) {
            return CompletableFuture.completedFuture(false);
        }
        TxnID id = transaction.id();
        boolean isFirst = !answers.containsKey(id.getMostSigBits());
        // Clients go on during the read, so only a counter that is newer than the markers counts.
        return answers.computeIfAbsent(
                        id.getMostSigBits(), first -> search.askAgain().apply(id))
                .thenCompose(answer -> isFirst
                                || answer instanceof CoordinatorAnswer.Forgotten
                                || answer instanceof CoordinatorAnswer.NotKnown
                        ? CompletableFuture.completedFuture(answer)
                        : search.askAgain().apply(id))
                .thenApply(answer -> answer instanceof CoordinatorAnswer.Forgotten now
                        ? markers.committed().stream()
                                .filter(transaction::isAlsoUnassigned)
                                .anyMatch(other -> !now.counter().hasAssigned(other.leastBits()))
                        : answer instanceof CoordinatorAnswer.NotKnown);
    }
}
