package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.ParticipantLocks;
import io.ackrecovery.pulsar.operations.hanging.access.Participants;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import io.ackrecovery.pulsar.operations.hanging.access.UnloadedLogs;
import io.ackrecovery.pulsar.runtime.HangingSettings;
import io.ackrecovery.pulsar.transactions.StoredDecisions;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.status.LossPreviews;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.jspecify.annotations.Nullable;

/**
 * Collects the facts of single transactions without the locks of topics and subscriptions. Sends no request to Pulsar's
 * admin API, which would assign bundles and so load their topics. Thread-safe.
 */
public final class TransactionLookup {

    /**
     * What a coordinator knows of a transaction. Times are milliseconds since 1970.
     *
     * @param participants empty while its client can use it
     */
    public record Known(
            TxnId id,
            Set<Fact> facts,
            @Nullable Long begunAt,
            @Nullable Long timesOutAt,
            List<Participant> participants) {}

    private final PulsarService broker;
    private final EvidenceSearch search;

    /** The executor must have one thread. */
    public TransactionLookup(PulsarService broker, HangingSettings settings, LossPreviews doubts, Executor thread) {
        this.broker = broker;
        PulsarCalls calls = new PulsarCalls(thread, settings.timeout());
        // Examines no loaded log, so this starts no thread and asks no coordinator.
        search = new EvidenceSearch(
                calls,
                new ParticipantLocks(calls, Thread::new),
                new Participants(broker, calls, new UnloadedLogs(broker, calls)),
                StoredDecisions.of(broker),
                doubts,
                id -> CompletableFuture.completedFuture(Coordinators.notLoaded()),
                settings.maxSearchEntries());
    }

    /** Throws a {@link Refusal} unless the text has the form (0,12). */
    public static TxnId parse(String transaction) {
        return TxnIds.fromPulsar(Requests.transaction(transaction));
    }

    /** The default storage, found without the policies of a topic. */
    public CompletableFuture<StoredMetadata> storage() {
        return search.participants().unloaded().open().thenApply(StoredLogs::metadata);
    }

    /** Omits the transactions whose coordinator is not ready in this broker. */
    public CompletableFuture<List<Known>> inCoordinators(List<TxnId> transactions, long now) {
        Map<Long, Coordinators.Local> local = Coordinators.local(broker);
        Map<TxnId, CoordinatorAnswer> answers = new TreeMap<>();
        for (TxnId id : transactions) {
            Coordinators.Local coordinator = local.get(id.mostBits());
            if (coordinator != null) {
                answers.put(id, coordinator.find(TxnIds.toPulsar(id)));
            }
        }
        return Stages.forEach(
                List.copyOf(answers.entrySet()),
                PulsarCalls.AT_ONCE,
                answer -> describe(answer.getKey(), answer.getValue(), now));
    }

    private CompletableFuture<Known> describe(TxnId id, CoordinatorAnswer coordinatorAnswer, long now) {
        if (!(coordinatorAnswer instanceof CoordinatorAnswer.Here here)) {
            return CompletableFuture.completedFuture(
                    new Known(id, coordinatorAnswer.facts(false, now), null, null, List.of()));
        }
        // The timestamp is zero if the first record was skipped.
        boolean isDated = here.transaction().getOpenTimestamp() > 0;
        Long begunAt = isDated ? now - here.age(now) : null;
        Long timesOutAt = isDated ? now + here.timeLeft(now) : null;
        return search.isInDoubt(TxnIds.toPulsar(id), here).thenCompose(inDoubt -> {
            Set<Fact> facts = here.facts(inDoubt, now);
            CompletableFuture<List<Participant>> listed = facts.contains(Fact.RUNNING)
                    ? CompletableFuture.completedFuture(List.of())
                    : search.participants().of(here.transaction(), 0);
            return listed.thenApply(participants -> new Known(id, facts, begunAt, timesOutAt, participants));
        });
    }

    /** The stored decisions, and what the last entries of these logs record. Can omit some: see {@link EvidenceSearch#recorded}. */
    public CompletableFuture<Map<TxnId, Set<Fact>>> recorded(Map<TxnId, List<Participant>> logs) {
        Map<TxnID, List<Participant>> asked = new LinkedHashMap<>();
        logs.forEach((id, participants) -> asked.put(TxnIds.toPulsar(id), participants));
        return search.recorded(asked)
                .thenApply(found -> found.entrySet().stream()
                        .collect(Collectors.toMap(
                                each -> TxnIds.fromPulsar(each.getKey()),
                                each -> each.getValue().facts())));
    }
}
