package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.ScalableRecords;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.ParticipantLocks;
import io.ackrecovery.pulsar.operations.hanging.access.Participants;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.transactions.StoredDecisions;
import io.ackrecovery.pulsar.transactions.StoredKeptIds;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.LossPreviews;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Collects the {@link TransactionEvidence} of a transaction from what this broker has loaded, and from the last entries of
 * the other participants that its coordinator lists.
 *
 * @param doubts knows the transactions of a coordinator that a skip has left in doubt
 * @param askAgain asks the coordinator of an unassigned id after a loaded log was read; never fails
 */
public record EvidenceSearch(
        PulsarCalls calls,
        ParticipantLocks locks,
        Participants participants,
        StoredDecisions decisions,
        LossPreviews doubts,
        Function<TxnID, CompletableFuture<CoordinatorAnswer>> askAgain,
        int maxEntries) {

    /** Of one transaction, among the loaded logs and again among the other listed ones. */
    static final int MAX_LOGS = 32;

    private static final Set<Fact> DECISIVE = Set.of(Fact.COMMIT_MARKER, Fact.OPERATOR_COMMIT, Fact.OPERATOR_ABORT);

    /** @param logs are searched in this order, and must be ready */
    public record Asked(TxnID transaction, CoordinatorAnswer answer, List<LoadedParticipant> logs) {}

    /** A transaction is in neither map if the search did not reach it in time. */
    public record Results(Map<TxnID, TransactionEvidence> found, Map<TxnID, Throwable> failed) {}

    /** Transactions share the reads of their logs. The first one always has a result. */
    public CompletableFuture<Results> run(List<Asked> asked, long now) {
        return CompletableFuture.supplyAsync(() -> new SharedSearch(this, asked, now), calls.thread())
                .thenCompose(SharedSearch::run);
    }

    /** The same for one transaction. */
    public CompletableFuture<TransactionEvidence> run(
            TxnID transaction, CoordinatorAnswer coordinatorAnswer, List<LoadedParticipant> logs, long now) {
        return run(List.of(new Asked(transaction, coordinatorAnswer, logs)), now)
                .thenApply(results -> Optional.ofNullable(results.found().get(transaction))
                        .orElseThrow(() -> new CompletionException(Causes.unwrap(
                                Objects.requireNonNull(results.failed().get(transaction))))));
    }

    /**
     * The stored decisions of a few transactions, and what the last entries of their logs record within one timeout.
     * Omits a transaction if other logs have used up that time, unless it has a commit or a stored decision. Needs
     * nothing to be loaded.
     */
    public CompletableFuture<Map<TxnID, TransactionEvidence>> recorded(Map<TxnID, List<Participant>> logs) {
        Map<TxnID, TransactionEvidence> listed = new LinkedHashMap<>();
        logs.forEach((id, participants) ->
                listed.put(id, TransactionEvidence.of(Set.of()).with(participants)));
        ListedLogsSearch inLogs = inListed(listed);
        CompletableFuture<Set<TxnID>> keptOpen = keptOpen(logs.keySet());
        List<TxnID> ids = List.copyOf(logs.keySet());
        return Stages.forEach(ids, PulsarCalls.AT_ONCE, id -> stored(id, keptOpen))
                .thenCombine(inLogs.run(), (stored, read) -> {
                    for (int i = 0; i < ids.size(); i++) {
                        Set<Fact> facts = Fact.union(stored.get(i), inLogs.facts(ids.get(i)));
                        listed.computeIfPresent(ids.get(i), (id, evidence) -> evidence.and(facts));
                    }
                    listed.entrySet()
                            .removeIf(each -> !inLogs.hasReached(each.getKey())
                                    && Collections.disjoint(each.getValue().facts(), DECISIVE));
                    return listed;
                });
    }

    private CompletableFuture<Set<Fact>> stored(TxnID transaction, CompletableFuture<Set<TxnID>> keptOpen) {
        return inScalableCoordinator(transaction)
                .thenCombine(ofOperator(transaction), Fact::union)
                .thenCombine(
                        keptOpen,
                        (facts, kept) ->
                                kept.contains(transaction) ? Fact.union(facts, Set.of(Fact.KEPT_OPEN)) : facts);
    }

    ListedLogsSearch inListed(Map<TxnID, TransactionEvidence> found) {
        return new ListedLogsSearch(participants.unloaded(), maxEntries, found);
    }

    CompletableFuture<Set<Fact>> ofOperator(TxnID transaction) {
        return calls.make(() -> decisions.get(transaction))
                .thenApply(stored -> stored.map(Fact::ofOperator).map(Set::of).orElseGet(Set::of));
    }

    /** Those of the transactions that the plug-in's buffers and stores keep open. One read for each coordinator. */
    CompletableFuture<Set<TxnID>> keptOpen(Collection<TxnID> transactions) {
        Map<Long, List<TxnID>> byCoordinator =
                transactions.stream().collect(Collectors.groupingBy(TxnID::getMostSigBits));
        return Stages.forEach(
                        List.copyOf(byCoordinator.entrySet()),
                        PulsarCalls.AT_ONCE,
                        each -> calls.make(StoredKeptIds.of(participants.broker(), each.getKey())::read)
                                .thenApply(kept ->
                                        each.getValue().stream().filter(id -> kept.contains(id.getLeastSigBits()))))
                .thenApply(all -> all.stream().flatMap(Function.identity()).collect(Collectors.toSet()));
    }

    CompletableFuture<Set<Fact>> inScalableCoordinator(TxnID transaction) {
        ScalableRecords records =
                new ScalableRecords(new ShardedMetadata(participants.broker().getLocalMetadataStore()));
        return calls.make(() -> records.facts(TxnIds.fromPulsar(transaction)));
    }

    /** Asks the participants for their current state. Reads no log. */
    public CompletableFuture<TransactionEvidence> withParticipants(
            TransactionEvidence found, CoordinatorAnswer coordinatorAnswer) {
        return coordinatorAnswer instanceof CoordinatorAnswer.Here here
                ? participants.of(here.transaction()).thenApply(found::with)
                : CompletableFuture.completedFuture(found);
    }

    CompletableFuture<Boolean> isInDoubt(TxnID transaction, CoordinatorAnswer coordinatorAnswer) {
        return coordinatorAnswer instanceof CoordinatorAnswer.Here here && here.status() == Status.OPEN
                ? inDoubt(transaction.getMostSigBits()).thenApply(all -> all.contains(transaction.toString()))
                : CompletableFuture.completedFuture(false);
    }

    /** The coordinator must be in this broker. */
    public CompletableFuture<List<String>> inDoubt(long coordinator) {
        return calls.make(() -> doubts.inDoubt(LogKind.logOfCoordinator(coordinator)));
    }
}
