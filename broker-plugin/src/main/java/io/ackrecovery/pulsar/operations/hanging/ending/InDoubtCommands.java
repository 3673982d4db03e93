package io.ackrecovery.pulsar.operations.hanging.ending;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.admin.hanging.TransactionRequest;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.pulsar.logs.TransactionDoubts;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import io.ackrecovery.pulsar.operations.hanging.evidence.EvidenceSearch;
import io.ackrecovery.pulsar.operations.hanging.evidence.Examination;
import io.ackrecovery.pulsar.operations.hanging.evidence.FullSearches;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionEvidence;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.preview.LossBook;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.LossPreview;
import io.ackrecovery.supervisor.status.LossPreviews;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Applies the {@link Ruling} to the commands for transactions in doubt, which name a recovery.
 *
 * @param losses has the gap at which a recovery has failed
 * @param previewTimeout limits the reads for the preview of a skip
 */
public record InDoubtCommands(
        TransactionDoubts doubts,
        EvidenceSearch search,
        Coordinators coordinators,
        FullSearches searches,
        InstantSource clock,
        LossBook losses,
        Duration previewTimeout)
        implements LossPreviews {

    @Override
    public Optional<Gap> gap(String id) {
        return doubts.gap(id);
    }

    @Override
    public void onSkipped(String id) {
        doubts.onSkipped(id);
    }

    @Override
    public CompletionStage<List<String>> inDoubt(String id) {
        return doubts.inDoubt(id);
    }

    /**
     * Reads a coordinator's log if its replay names no transaction, as in backoff or without the last ledger, or has not
     * read the records between the lost ones.
     */
    @Override
    public CompletionStage<Optional<LossPreview>> of(String id) {
        Optional<LogGap> gap = losses.of(id).filter(any -> LogKind.of(id) == LogKind.COORDINATOR);
        return doubts.of(id)
                .thenCompose(preview -> gap.isPresent()
                                && preview.isPresent()
                                && (preview.get().transactions().isEmpty()
                                        || !losses.scattered(id).isEmpty())
                        ? counted(id, gap.get(), preview.get()).thenApply(Optional::of)
                        : CompletableFuture.completedFuture(preview));
    }

    private CompletableFuture<LossPreview> counted(String id, LogGap gap, LossPreview empty) {
        return search.participants()
                .unloaded()
                .openAt(id, gap, losses.scattered(id), previewTimeout)
                .thenApply(open -> doubts.preview(id, empty.gap(), open))
                .exceptionally(failure -> doubts.uncounted(id, empty.gap()));
    }

    @Override
    public CompletionStage<Void> end(String id, String transaction, boolean commit) {
        Decision decision = commit ? Decision.COMMIT : Decision.ABORT;
        return inDoubt(id)
                .thenComposeAsync(
                        doubtful -> {
                            if (!doubtful.contains(transaction)) {
                                return LossPreviews.super.end(id, transaction, commit);
                            }
                            TxnID parsed = Requests.transaction(transaction);
                            return searches.progress(
                                            TxnIds.fromPulsar(parsed),
                                            Set.of(),
                                            search.calls().timeout())
                                    .thenCompose(searched -> examine(parsed, searched)
                                            .thenCompose(found -> LogKind.of(id) == LogKind.COORDINATOR
                                                    ? ending(found, searched.found(), decision)
                                                            .run(clock.millis())
                                                            .<Void>thenApply(ended -> null)
                                                    : endInTopic(id, found, decision)))
                                    .exceptionally(Requests::refuse);
                        },
                        search.calls().thread());
    }

    /** Loads nothing. A search that is still running counts as incomplete. */
    private CompletableFuture<Examination> examine(TxnID transaction, SearchProgress searched) {
        return coordinators
                .find(transaction)
                .thenCompose(coordinatorAnswer -> search.run(transaction, coordinatorAnswer, List.of(), clock.millis())
                        .thenApply(evidence -> new Examination(
                                transaction, coordinatorAnswer, evidence.and(Requests.facts(searched)))));
    }

    /** Ends only the messages of this topic, so acknowledgements are not at risk. */
    private CompletableFuture<Void> endInTopic(String log, Examination found, Decision decision) {
        Set<Fact> facts = new HashSet<>(found.evidence().facts());
        facts.remove(Fact.ACKS_OPEN);
        facts.add(Fact.MESSAGES_OPEN);
        if (found.coordinatorAnswer() instanceof CoordinatorAnswer.Elsewhere other) {
            // Only the other broker knows whether an open transaction is in doubt there, or has timed out.
            facts.add(Fact.ofCoordinator(other.status(), false, false));
        }
        Ending ending = ending(
                new Examination(found.transaction(), found.coordinatorAnswer(), TransactionEvidence.of(facts)),
                List.of(),
                decision);
        ending.refuseIfRuledOut();
        Ruling ruling = Ruling.of(facts);
        if (decision == Decision.COMMIT && ruling.doubtsAbort()) {
            throw new Refusal(409, ruling.reason() + "; use the command that find-hanging prints, which has a preview");
        }
        if (decision == Decision.ABORT && found.coordinatorAnswer().isUnassigned()) {
            // The counter must jump first, which has consequences that this command has no preview for.
            throw new Refusal(
                    409,
                    "the coordinator has not assigned " + found.transaction()
                            + " yet, and this abort would also hide the messages of"
                            + " the transaction that gets the id; use the command that find-hanging prints");
        }
        boolean hasEnded = facts.contains(Fact.FORGOTTEN) || facts.contains(Fact.ERASED);
        return (hasEnded ? ending.store(ending.retirement(clock.millis())) : CompletableFuture.completedFuture(null))
                .thenCompose(stored -> doubts.end(log, found.transaction().toString(), decision == Decision.COMMIT)
                        .exceptionally(failure -> {
                            throw Causes.unwrap(failure) instanceof IllegalStateException refused
                                    ? new Refusal(409, Causes.text(refused))
                                    : new CompletionException(failure);
                        }));
    }

    /** Like Pulsar's own end of a transaction, this does not wait for a deleted topic. */
    private Ending ending(Examination found, List<Participant> unlisted, Decision decision) {
        boolean giveUp = !found.evidence().facts().contains(Fact.TERMINATED);
        return new Ending(
                found,
                new TransactionRequest(List.of(), unlisted, giveUp, List.of(), false),
                decision,
                coordinators,
                search);
    }
}
