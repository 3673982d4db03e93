package io.ackrecovery.pulsar.operations.hanging.ending;

import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.EndStep;
import io.ackrecovery.admin.hanging.TransactionRequest;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorSnapshots;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import io.ackrecovery.pulsar.operations.hanging.evidence.EvidenceSearch;
import io.ackrecovery.pulsar.operations.hanging.evidence.Examination;
import io.ackrecovery.pulsar.operations.hanging.evidence.Examinations;
import io.ackrecovery.pulsar.operations.hanging.evidence.FirstMessages;
import io.ackrecovery.pulsar.operations.hanging.evidence.FullSearches;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionEvidence;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pulsar.client.api.transaction.TxnID;

/** This broker's part of the commands for transactions, for one or for many. Call it on the thread of {@link PulsarCalls}. */
public record LocalEnds(
        Coordinators coordinators,
        EvidenceSearch search,
        FullSearches searches,
        FirstMessages firstMessages,
        Clocks clocks,
        Listener listener) {

    /** Their markers share the writes of a bookie, and their decisions those of the metadata store. */
    private static final int STEPS_AT_ONCE = 64;

    /** Called on the thread of {@link PulsarCalls}, after each attempt to end a transaction. */
    public interface Listener {
        void onAttempted(TxnID transaction, boolean hasFailed, boolean messagesOnly);
    }

    private record Step(
            TxnID id, Optional<Decision> decision, boolean isGone, TransactionRequest request, Set<Fact> given) {

        static Step of(EndStep step) {
            return new Step(
                    Requests.transaction(step.transaction()),
                    Optional.ofNullable(step.decision()).map(Requests::decision),
                    step.isGone(),
                    Requests.withFullNames(step.request()),
                    Requests.facts(step.request().facts()));
        }
    }

    public CompletableFuture<Void> loadCoordinator(TxnID id, boolean forCommit) {
        return loadCoordinator(id.getMostSigBits(), forCommit ? List.of(TxnIds.fromPulsar(id)) : List.of());
    }

    /** Refuses if the load could abort one of the transactions. */
    public CompletableFuture<Void> loadCoordinator(long coordinator, List<TxnId> toCommit) {
        return coordinators.requireLoaded(
                coordinator,
                () -> toCommit.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : refuseIfLoadAborts(coordinator, toCommit));
    }

    private CompletableFuture<Void> refuseIfLoadAborts(long coordinator, List<TxnId> toCommit) {
        return search.participants()
                .unloaded()
                .timingOut(coordinator)
                .thenAccept(timingOut -> toCommit.stream()
                        .filter(timingOut::contains)
                        .findFirst()
                        .ifPresent(id -> {
                            throw new Refusal(
                                    409,
                                    "cannot commit transaction " + id
                                            + ": it is open in a coordinator that is not loaded,"
                                            + " and that aborts it after its timeout; only its client can commit it");
                        }));
    }

    public CompletableFuture<EndPreview> preview(TxnID id, List<String> topics) {
        return examine(id, topics).thenCompose(found -> describe(found, ownedCoordinators()));
    }

    public CompletableFuture<EndPreview> end(TxnID id, TransactionRequest request, Decision decision) {
        Set<Fact> given = Requests.facts(request.facts());
        return loadCoordinator(id, decision == Decision.COMMIT)
                .thenCompose(loaded -> examine(id, request.topics()))
                .thenCompose(found -> given.isEmpty()
                        ? searchIfNeeded(found, request, decision)
                        : CompletableFuture.completedFuture(found.and(given)))
                .thenCompose(found -> {
                    Ending ending = new Ending(found, request, decision, coordinators, search);
                    return end(ending, ending.retirement(clocks.wall()), ownedCoordinators());
                });
    }

    /** The facts are optional in a request. Without them, this broker runs the search that would allow the end. */
    private CompletableFuture<Examination> searchIfNeeded(
            Examination found, TransactionRequest request, Decision decision) {
        Predicate<TransactionEvidence> allows =
                evidence -> evidence.ruling().end(decision).refusal().isEmpty();
        if (allows.test(found.evidence()) || !allows.test(found.evidence().and(Set.of(Fact.SEARCHED_ALL)))) {
            return CompletableFuture.completedFuture(found);
        }
        return searches.progress(
                        TxnIds.fromPulsar(found.transaction()),
                        Set.of(),
                        search.calls().timeout())
                .thenCompose(searched -> examine(found.transaction(), request.topics())
                        .thenApply(again -> again.and(Requests.facts(searched))));
    }

    /** Loads no coordinator, and searches nothing: the broker that sends the steps has done that. */
    public CompletableFuture<List<EndStep.Result>> run(List<EndStep> received) {
        Map<TxnID, Step> steps = new LinkedHashMap<>();
        Map<TxnID, List<String>> topics = new LinkedHashMap<>();
        for (Step step : received.stream().map(Step::of).toList()) {
            if (steps.put(step.id(), step) != null) {
                throw new Refusal(400, "transaction " + step.id() + " has two steps");
            }
            topics.put(step.id(), step.request().topics());
        }
        CoordinatorSnapshots snapshots = new CoordinatorSnapshots(coordinators);
        return new Examinations(search, clocks, topics, true)
                .run(id -> ask(snapshots, Objects.requireNonNull(steps.get(id))))
                .thenCompose(found -> run(List.copyOf(steps.values()), found));
    }

    /** A preview can leave the answer to the coordinator's own broker. An end needs one. */
    private CompletableFuture<CoordinatorAnswer> ask(CoordinatorSnapshots snapshots, Step step) {
        return snapshots
                .find(step.id(), step.isGone())
                .thenCompose(answer -> answer instanceof CoordinatorAnswer.NotExcluded
                                && step.decision().isPresent()
                        ? coordinators.find(step.id())
                        : CompletableFuture.completedFuture(answer));
    }

    private CompletableFuture<List<EndStep.Result>> run(
            List<Step> steps, Function<TxnID, CompletableFuture<Examination>> examined) {
        Map<TxnID, Ending> endings = new HashMap<>();
        for (Step step : steps) {
            CompletableFuture<Examination> found = examined.apply(step.id());
            if (step.decision().isPresent() && !found.isCompletedExceptionally()) {
                Examination all = found.getNow(null).and(step.given());
                endings.put(
                        step.id(),
                        new Ending(all, step.request(), step.decision().get(), coordinators, search));
            }
        }
        Retirement retirement = Retirement.shared(coordinators, endings.values(), clocks.wall());
        Set<Long> owned = ownedCoordinators();
        return Stages.forEach(
                steps,
                STEPS_AT_ONCE,
                step -> examined.apply(step.id())
                        .thenApply(LocalEnds::refuseIfRunning)
                        .thenComposeAsync(
                                found -> step.decision().isEmpty()
                                        ? describe(found, owned)
                                        : end(Objects.requireNonNull(endings.get(step.id())), retirement, owned),
                                search.calls().thread())
                        .handle((preview, failure) ->
                                failure == null ? new EndStep.Result(200, null, preview) : failed(failure)));
    }

    private static EndStep.Result failed(Throwable failure) {
        Answer answer = Requests.refusal(failure).answer();
        return new EndStep.Result(answer.status(), answer.error().orElse(null), null);
    }

    private CompletableFuture<EndPreview> end(Ending ending, Retirement retirement, Set<Long> owned) {
        CompletableFuture<EndPreview> before = describe(ending.found(), owned);
        return ending.run(retirement)
                .whenCompleteAsync(
                        (ended, failure) -> listener.onAttempted(
                                ending.found().transaction(),
                                failure != null,
                                ending.request().messagesOnly()),
                        search.calls().thread())
                .thenCompose(ended -> before);
    }

    private CompletableFuture<Examination> examine(TxnID id, List<String> topics) {
        return new Examinations(search, clocks, Map.of(id, topics), false)
                .run(coordinators::find)
                .thenCompose(found -> found.apply(id))
                .thenApply(LocalEnds::refuseIfRunning);
    }

    private static Examination refuseIfRunning(Examination found) {
        if (found.evidence().facts().contains(Fact.RUNNING)) {
            throw new Refusal(
                    409,
                    "transaction " + found.transaction() + ": "
                            + found.evidence().ruling().reason());
        }
        return found;
    }

    private Set<Long> ownedCoordinators() {
        return coordinators.local().keySet();
    }

    private CompletableFuture<EndPreview> describe(Examination found, Set<Long> owned) {
        EndPreview preview = found.preview(
                coordinators.broker().getBrokerId(),
                owned.contains(found.transaction().getMostSigBits()));
        return firstMessages
                .of(found.transaction(), found.holders())
                .thenApply(first -> first.map(preview::with).orElse(preview));
    }
}
