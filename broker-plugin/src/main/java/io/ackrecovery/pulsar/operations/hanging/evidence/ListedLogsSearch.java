package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.survey.ParticipantLog;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.UnloadedLogs;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.record.TxnId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * One search of the last entries of the logs that coordinators list, wherever they are loaded. Reads each log once for
 * all transactions, and takes one timeout at most.
 */
final class ListedLogsSearch {

    private record Log(String topic, Optional<String> subscription) {}

    private final UnloadedLogs unloaded;
    private final int maxEntries;
    private final Map<TxnID, List<Log>> logs = new LinkedHashMap<>();
    private final Map<Log, Set<TxnId>> wanted = new LinkedHashMap<>();
    private final Map<Log, Function<TxnId, Set<Fact>>> read = new ConcurrentHashMap<>();

    /** @param found in the order of the search. A log that it has searched is not read again */
    ListedLogsSearch(UnloadedLogs unloaded, int maxEntries, Map<TxnID, TransactionEvidence> found) {
        this.unloaded = unloaded;
        this.maxEntries = maxEntries;
        found.forEach((id, evidence) -> {
            List<Log> others = evidence.listed().stream()
                    .filter(each ->
                            !each.deleted() && evidence.logs(search -> true).noneMatch(each::hasNameOf))
                    .map(ListedLogsSearch::logOf)
                    .toList();
            logs.put(id, others);
            others.stream()
                    .limit(EvidenceSearch.MAX_LOGS)
                    .forEach(log -> wanted.computeIfAbsent(log, first -> new HashSet<>())
                            .add(TxnIds.fromPulsar(id)));
        });
    }

    private static Log logOf(Participant listed) {
        return new Log(listed.topic(), Optional.ofNullable(listed.subscription()));
    }

    /** Completes when each log is read or the time is up. Never fails. */
    CompletableFuture<Void> run() {
        if (wanted.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return unloaded.calls()
                .read(isAwaited -> unloaded.open()
                        .thenCompose(stored -> Stages.forEach(
                                List.copyOf(wanted.entrySet()),
                                PulsarCalls.AT_ONCE,
                                each -> read(stored, each.getKey(), each.getValue(), isAwaited)
                                        .thenAccept(facts -> {
                                            if (isAwaited.getAsBoolean()) {
                                                read.put(each.getKey(), facts);
                                            }
                                        }))))
                .handle((all, failure) -> {
                    // These have had the whole time, so they count as unreadable.
                    wanted.keySet().stream()
                            .limit(PulsarCalls.AT_ONCE)
                            .forEach(log -> read.putIfAbsent(log, ListedLogsSearch::nothing));
                    return null;
                });
    }

    /** False if other logs have used up the time of one of this transaction. */
    boolean hasReached(TxnID transaction) {
        return logsOf(transaction).stream().limit(EvidenceSearch.MAX_LOGS).allMatch(read::containsKey);
    }

    Set<Fact> facts(TxnID transaction) {
        TxnId id = TxnIds.fromPulsar(transaction);
        return logsOf(transaction).stream()
                .flatMap(log -> orAssumed(
                        log, read.getOrDefault(log, ListedLogsSearch::nothing).apply(id))
                        .stream())
                .collect(Collectors.toSet());
    }

    private List<Log> logsOf(TxnID transaction) {
        return logs.getOrDefault(transaction, List.of());
    }

    private CompletableFuture<Function<TxnId, Set<Fact>>> read(
            StoredLogs stored, Log listed, Set<TxnId> ids, BooleanSupplier isAwaited) {
        if (!isAwaited.getAsBoolean() || (listed.subscription().isEmpty() && !unloaded.canDecodeTopics())) {
            return CompletableFuture.completedFuture(ListedLogsSearch::nothing);
        }
        AtomicBoolean hasGap = new AtomicBoolean();
        return stored.participant(listed.topic(), listed.subscription())
                .thenCompose(log -> log instanceof ParticipantLog.Present present
                        ? unloaded.trace(
                                        present.log(),
                                        ids,
                                        reader -> stored.readLast(
                                                present.log().name(), maxEntries, reader, () -> hasGap.set(true)),
                                        isAwaited)
                                .thenApply(traced -> factsOf(traced, hasGap.get()))
                        : CompletableFuture.completedFuture(ListedLogsSearch::nothing))
                .exceptionally(unreadable -> ListedLogsSearch::nothing);
    }

    private static Set<Fact> nothing(TxnId id) {
        return Set.of();
    }

    private static Function<TxnId, Set<Fact>> factsOf(UnloadedLogs.Read traced, boolean hasGap) {
        Set<Fact> ofLog = Fact.union(
                traced.isComplete() ? Set.of() : Set.of(Fact.NOT_RECOVERED),
                hasGap ? Set.of(Fact.ENTRIES_LOST) : Set.of());
        return id -> Fact.union(traced.facts(id), ofLog);
    }

    /** A subscription whose last entries show nothing can have earlier acknowledgements, which a commit would apply. */
    private static Set<Fact> orAssumed(Log listed, Set<Fact> found) {
        if (listed.subscription().isEmpty()
                || !Set.of(Fact.NOT_RECOVERED, Fact.ENTRIES_LOST).containsAll(found)) {
            return found;
        }
        return found.contains(Fact.ENTRIES_LOST) ? Set.of(Fact.ACKS_OPEN, Fact.ENTRIES_LOST) : Set.of(Fact.ACKS_OPEN);
    }
}
