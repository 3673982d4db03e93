package io.ackrecovery.operations.hanging;

import static io.ackrecovery.operations.hanging.Fact.ABORTING;
import static io.ackrecovery.operations.hanging.Fact.ACKS_ABORTED;
import static io.ackrecovery.operations.hanging.Fact.ACKS_LATE;
import static io.ackrecovery.operations.hanging.Fact.ACKS_OPEN;
import static io.ackrecovery.operations.hanging.Fact.COMMITTING;
import static io.ackrecovery.operations.hanging.Fact.COMMIT_MARKER;
import static io.ackrecovery.operations.hanging.Fact.ERASED;
import static io.ackrecovery.operations.hanging.Fact.FORGOTTEN;
import static io.ackrecovery.operations.hanging.Fact.IN_DOUBT;
import static io.ackrecovery.operations.hanging.Fact.LOSS_ACCEPTED;
import static io.ackrecovery.operations.hanging.Fact.MESSAGES_ABORTED;
import static io.ackrecovery.operations.hanging.Fact.MESSAGES_LATE;
import static io.ackrecovery.operations.hanging.Fact.MESSAGES_OPEN;
import static io.ackrecovery.operations.hanging.Fact.NEVER_ASSIGNED;
import static io.ackrecovery.operations.hanging.Fact.NOT_RECOVERED;
import static io.ackrecovery.operations.hanging.Fact.OPERATOR_ABORT;
import static io.ackrecovery.operations.hanging.Fact.OPERATOR_COMMIT;
import static io.ackrecovery.operations.hanging.Fact.RUNNING;
import static io.ackrecovery.operations.hanging.Fact.SEARCHED_ALL;
import static io.ackrecovery.operations.hanging.Fact.TERMINATED;
import static io.ackrecovery.operations.hanging.Fact.TIMED_OUT;
import static io.ackrecovery.store.internal.Decision.ABORT;
import static io.ackrecovery.store.internal.Decision.COMMIT;

import io.ackrecovery.operations.text.EndCommands;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The only rule for ending a transaction: a pure function of the facts. Brokers, {@code audit} and {@code pulsar-admin}
 * collect facts and decide nothing themselves. Its words are in {@code Clauses} and {@code Refusals}, and what an
 * operator should do is in {@code EndAdvice}.
 */
public final class Ruling {

    /** What the facts say. */
    public enum Outcome {
        COMMIT,
        ABORT,
        /** Only the application can know. */
        UNDECIDED,
        /** One part of the transaction is committed, and another is aborted. */
        CONFLICT;

        /** The name in JSON. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * What a command for one decision does. Topics get that decision, before any acknowledgement is applied.
     *
     * @param refusal why the command must do nothing, with the remedy
     * @param acknowledgements the decision for the subscriptions
     * @param isBinding whether to store the decision for the participants that the command does not reach
     */
    public record End(Optional<String> refusal, Decision acknowledgements, boolean isBinding) {}

    /** @param evidence clauses, the one that decides first */
    private record Basis(Outcome outcome, Optional<Decision> decision, List<String> evidence) {

        static Basis of(Decision decision, String fact) {
            return new Basis(decision == COMMIT ? Outcome.COMMIT : Outcome.ABORT, Optional.of(decision), List.of(fact));
        }

        static Basis undecided(String... facts) {
            return new Basis(Outcome.UNDECIDED, Optional.empty(), List.of(facts));
        }

        /** Adds a fact that makes the outcome a conflict. */
        Basis unless(boolean isTrue, String fact) {
            return isTrue ? new Basis(Outcome.CONFLICT, decision, plus(true, fact).evidence) : this;
        }

        /** Adds a fact that does not change the outcome. */
        Basis plus(boolean isTrue, String fact) {
            return isTrue
                    ? new Basis(
                            outcome,
                            decision,
                            Stream.concat(evidence.stream(), Stream.of(fact)).toList())
                    : this;
        }
    }

    private static final Basis DOUBTFUL_ABORT = Basis.undecided(Clauses.ABORTED_SOMEWHERE, Clauses.ABORT_IS_NO_PROOF);
    private static final Basis ABORT_MARKER = Basis.of(ABORT, Clauses.ABORT_MARKER);

    private final TransactionFacts facts;
    private final ScalableState scalable;

    /** If both kinds of coordinator have assigned the id, this concerns the transaction of the regular one. */
    private final Basis basis;

    private final CleanUp cleanUp;

    private Ruling(Set<Fact> facts, CleanUp cleanUp) {
        this.cleanUp = cleanUp;
        this.facts = new TransactionFacts(facts);
        scalable = this.facts.scalable();
        basis = weigh();
    }

    public static Ruling of(Set<Fact> facts) {
        return of(facts, CleanUp.UNKNOWN);
    }

    /** @param cleanUp changes only the advice */
    public static Ruling of(Set<Fact> facts, CleanUp cleanUp) {
        return new Ruling(facts, cleanUp);
    }

    /** An abort marker counts least, because a broker also writes one for each transaction that it takes for a leftover. */
    private Basis weigh() {
        if (facts.mayBeRunning()) {
            return Basis.undecided(facts.is(RUNNING) ? Clauses.RUNNING : Clauses.MAY_BE_RUNNING);
        }
        if (facts.is(COMMITTING)) {
            return Basis.of(COMMIT, Clauses.COORDINATOR_COMMITS)
                    .plus(facts.has(OPERATOR_ABORT), Clauses.OPERATOR_ABORT)
                    .plus(facts.has(ACKS_ABORTED), Clauses.RELEASED)
                    .unless(facts.has(MESSAGES_ABORTED), Clauses.HIDDEN);
        }
        if (facts.is(ABORTING)) {
            return Basis.of(ABORT, Clauses.COORDINATOR_ABORTS)
                    .plus(facts.has(OPERATOR_COMMIT), Clauses.OPERATOR_COMMIT)
                    .unless(facts.has(COMMIT_MARKER), Clauses.COMMIT_MARKER);
        }
        if (isScalable() && scalable != ScalableState.UNKNOWN) {
            return weighScalableRecord();
        }
        if (facts.has(COMMIT_MARKER)) {
            return Basis.of(COMMIT, Clauses.COMMIT_MARKER)
                    .unless(facts.has(OPERATOR_ABORT), Clauses.OPERATOR_ABORT)
                    .unless(facts.has(MESSAGES_ABORTED), Clauses.HIDDEN)
                    .plus(facts.is(TIMED_OUT), Clauses.TIMED_OUT)
                    .plus(facts.has(ACKS_ABORTED), Clauses.RELEASED);
        }
        if (facts.has(OPERATOR_COMMIT)) {
            return Basis.of(COMMIT, Clauses.BINDING_COMMIT)
                    .plus(facts.has(ACKS_ABORTED), Clauses.RELEASED)
                    .unless(facts.has(MESSAGES_ABORTED), Clauses.HIDDEN);
        }
        if (facts.has(OPERATOR_ABORT)) {
            return Basis.of(ABORT, Clauses.BINDING_ABORT);
        }
        if (facts.is(TIMED_OUT)) {
            return Basis.of(ABORT, Clauses.TIMED_OUT);
        }
        if (facts.has(MESSAGES_ABORTED, ACKS_ABORTED)) {
            boolean canCommitSomething =
                    facts.has(MESSAGES_OPEN) || (facts.has(ACKS_OPEN) && !facts.has(MESSAGES_ABORTED));
            return facts.isGone() && facts.hasLostRecords() && canCommitSomething ? DOUBTFUL_ABORT : ABORT_MARKER;
        }
        if (isScalable()) {
            return Basis.undecided(Clauses.unknown(scalable));
        }
        if (facts.is(NEVER_ASSIGNED) && !facts.has(SEARCHED_ALL)) {
            return Basis.undecided(Clauses.NEVER_ASSIGNED, Clauses.NO_OPERATOR);
        }
        String searched = facts.has(SEARCHED_ALL) ? Clauses.NO_RECORD : Clauses.SEARCH_INCOMPLETE;
        return Basis.undecided(searched).plus(facts.hasLostRecords(), Clauses.MAY_BE_IN_GAP);
    }

    /** Whether an abort was found that does not count as the decision. A commit then needs a preview. */
    public boolean doubtsAbort() {
        return basis.equals(DOUBTFUL_ABORT);
    }

    /**
     * Whether the open messages may belong to another transaction than the commit marker. A client that has failed over
     * leaves the same records as one that has sent too late, or as a commit that has skipped a topic. The commit stays
     * the only allowed end, but no printed command confirms it.
     */
    public boolean idMayBeReused() {
        boolean hasEndedEverywhere =
                facts.is(FORGOTTEN) && !facts.hasLostRecords() && !facts.has(NEVER_ASSIGNED, OPERATOR_COMMIT);
        return facts.has(COMMIT_MARKER)
                && (facts.has(MESSAGES_LATE) || (facts.has(MESSAGES_OPEN) && hasEndedEverywhere))
                && offers(COMMIT)
                && !(facts.mayBeRunning() || facts.is(COMMITTING) || scalable.confirms(COMMIT));
    }

    private Basis weighScalableRecord() {
        return switch (scalable) {
            case COMMITTED -> Basis.of(COMMIT, scalable.clause()).unless(facts.has(MESSAGES_ABORTED), Clauses.HIDDEN);
            case ABORTED -> Basis.of(ABORT, scalable.clause()).unless(facts.has(COMMIT_MARKER), Clauses.COMMIT_MARKER);
            default -> Basis.undecided(scalable.clause());
        };
    }

    /** Whether only a scalable coordinator has assigned the id. */
    public boolean isScalable() {
        return facts.isScalable();
    }

    /**
     * Whether two transactions have the id, and may need different ends. No message, acknowledgement or marker shows
     * to which of them it belongs.
     */
    private boolean isAmbiguous() {
        if (scalable == ScalableState.NOT_ASSIGNED || isScalable() || facts.mayBeRunning()) {
            return false;
        }
        if (scalable == ScalableState.UNKNOWN) {
            // Pulsar or an earlier command carries out these decisions in any case.
            return !(facts.is(COMMITTING)
                    || facts.is(ABORTING)
                    || (facts.is(TIMED_OUT) && !facts.has(COMMIT_MARKER))
                    || facts.has(OPERATOR_COMMIT, OPERATOR_ABORT));
        }
        return basis.decision().filter(scalable::confirms).isEmpty();
    }

    public Outcome outcome() {
        return isAmbiguous() ? Outcome.UNDECIDED : basis.outcome();
    }

    /** The only decision that a command may have; empty if the outcome is undecided. */
    public Optional<Decision> decision() {
        return isAmbiguous() ? Optional.empty() : basis.decision();
    }

    /** The {@link #evidence} in one line. */
    public String reason() {
        return String.join("; ", evidence());
    }

    /** The facts behind the outcome, as clauses. The one that decides comes first. */
    public List<String> evidence() {
        return isAmbiguous()
                ? Clauses.ofTwoTransactions(scalable, basis.evidence())
                : basis.plus(idMayBeReused(), Clauses.REUSED).evidence();
    }

    public TransactionFacts facts() {
        return facts;
    }

    public CleanUp cleanUp() {
        return cleanUp;
    }

    /**
     * Whether a log that was not read could change what an end does. Acknowledgements that lie after a marker are
     * released by either end.
     */
    public boolean needsSearch() {
        return facts.isIncomplete()
                && (facts.is(IN_DOUBT) || facts.has(MESSAGES_OPEN, MESSAGES_LATE, ACKS_OPEN, TERMINATED));
    }

    /** The end that the evidence proves, so that no person has to choose it. */
    public Optional<Decision> proven() {
        // Only a low-water mark can have aborted an unassigned id here, which says nothing about its own Pulsar
        // cluster.
        boolean isWeakAbort = basis.equals(ABORT_MARKER) && (facts.isUnassigned() || needsSearch());
        return outcome() == Outcome.CONFLICT || idMayBeReused() || isWeakAbort || hasUnexplainedMessages()
                ? Optional.empty()
                : decision();
    }

    /**
     * A coordinator that has lost nothing has ended the transaction in all its topics. Unless these have lost the marker,
     * the messages that are open may be those of another transaction with the id.
     */
    private boolean hasUnexplainedMessages() {
        return facts.is(FORGOTTEN)
                && facts.has(MESSAGES_OPEN)
                && !facts.has(NEVER_ASSIGNED, OPERATOR_COMMIT, OPERATOR_ABORT)
                && !facts.asLeftover().isInDoubt();
    }

    /** The ruling if the operator accepts that messages can be lost. */
    public Ruling acceptingLoss() {
        return new Ruling(facts.and(LOSS_ACCEPTED), cleanUp);
    }

    /** The ruling after a complete search that finds nothing more. */
    public Ruling afterSearch() {
        return new Ruling(facts.and(SEARCHED_ALL), cleanUp);
    }

    /** Whether a topic or subscription waits for the end. */
    public boolean isOpen() {
        return facts.has(TERMINATED) || canEndSomewhere();
    }

    /** Whether an operator has ended the transaction everywhere but in terminated topics, where it can never end. */
    public boolean isGivenUp() {
        return facts.isGone()
                && facts.has(TERMINATED)
                && facts.has(OPERATOR_COMMIT, OPERATOR_ABORT)
                && !canEndSomewhere();
    }

    /**
     * The commands to print: one for each decision that may be right.
     *
     * @param hasDeletedTopic whether the coordinator waits for a topic that does not exist
     */
    public List<String> commands(TxnId transaction, Collection<String> topics, boolean hasDeletedTopic) {
        return commandParts(transaction, topics, hasDeletedTopic).commands();
    }

    public EndCommands commandParts(TxnId transaction, Collection<String> topics, boolean hasDeletedTopic) {
        // A command for an id that may be reused is only a preview.
        return new EndCommands(
                transaction.toString(),
                offered().stream().map(Decision::toString).toList(),
                List.copyOf(topics),
                hasDeletedTopic || facts.has(TERMINATED),
                !idMayBeReused());
    }

    /** The ends of the {@link #commands}, in their order. */
    public List<Decision> offered() {
        return Stream.of(Decision.values()).filter(this::offers).toList();
    }

    /** Whether to print a command for this end. Both ends can be against a record, and neither is then printed. */
    public boolean offers(Decision end) {
        return basis.decision().orElse(end) == end && !scalable.opposes(end);
    }

    public End end(Decision wanted) {
        if (wanted == ABORT) {
            boolean isBinding = claimsId(ABORT) && (!facts.isIncomplete() || facts.has(LOSS_ACCEPTED));
            return new End(refusal(ABORT, riskOfAbort()), ABORT, isBinding);
        }
        return reasonToRelease().isPresent()
                ? new End(refusal(COMMIT, riskOfDelivering()), ABORT, claimsId(COMMIT))
                : new End(refusal(COMMIT, riskOfAcknowledging().or(this::riskOfDelivering)), COMMIT, claimsId(COMMIT));
    }

    /**
     * Whether this end may be stored, for which the regular coordinator's counter must pass the id. With Pulsar's own
     * buffer, its low-water mark then aborts the other transactions of a scalable coordinator. So these claim their id only if a topic would hide
     * future messages with it, or if only the stored decision can show that a topic was given up.
     */
    public boolean claimsId(Decision end) {
        return !isScalable() || facts.has(TERMINATED) || (end == ABORT && facts.has(MESSAGES_OPEN, MESSAGES_LATE));
    }

    private Optional<String> refusal(Decision wanted, Optional<String> risk) {
        if (facts.mayBeRunning()) {
            return Optional.of(reason());
        }
        if (!offers(wanted) && mayOverrule(wanted)) {
            return when(!facts.has(LOSS_ACCEPTED), Refusals.againstRecord(reason()));
        }
        if (wanted == ABORT && idMayBeReused()) {
            return Optional.of(Refusals.abortOfReusedId(reason()));
        }
        if (basis.equals(ABORT_MARKER) && facts.has(LOSS_ACCEPTED)) {
            // The application may know of a commit whose markers are trimmed.
            return Optional.empty();
        }
        return basis.decision()
                .filter(recorded -> recorded != wanted)
                .map(recorded ->
                        Refusals.againstDecision(recorded, basis.evidence().get(0)))
                .or(() -> facts.has(LOSS_ACCEPTED) ? Optional.empty() : risk.or(this::riskOfGuessing));
    }

    /** Whether the record against this end may belong to the other transaction with the id, or has no decision. */
    private boolean mayOverrule(Decision wanted) {
        if (!isAmbiguous()) {
            return scalable == ScalableState.OPEN;
        }
        boolean isBound = facts.is(COMMITTING)
                || facts.is(ABORTING)
                || facts.is(TIMED_OUT)
                || (facts.has(OPERATOR_COMMIT, OPERATOR_ABORT) && !scalable.confirms(wanted));
        return !isBound || basis.decision().equals(Optional.of(wanted));
    }

    private Optional<String> riskOfAbort() {
        if (basis.outcome() == Outcome.CONFLICT) {
            return Optional.of(Refusals.abortOfCommitted(reason()));
        }
        // A coordinator sends the abort to each topic that it lists, also to one that has committed.
        boolean hides = facts.is(IN_DOUBT) || facts.has(MESSAGES_OPEN, MESSAGES_LATE, TERMINATED);
        return when(hides && facts.isIncomplete() && !facts.has(OPERATOR_ABORT), Refusals.unsearchedCommit(facts));
    }

    private Optional<String> riskOfAcknowledging() {
        return when(facts.has(ACKS_OPEN) && facts.isIncomplete(), Refusals.unsearchedAbort(facts));
    }

    /** A commit is stored, and so also delivers the messages in topics that load later. */
    private Optional<String> riskOfDelivering() {
        return when(needsSearch() && decision().isEmpty(), Refusals.unsearchedAbort(facts));
    }

    private Optional<String> riskOfGuessing() {
        return when(
                basis.outcome() == Outcome.UNDECIDED && facts.has(NOT_RECOVERED) && facts.isIncomplete(),
                Refusals.unrecovered(facts));
    }

    /** Why a commit releases the acknowledgements, as a clause. In doubt, a message is delivered again rather than lost. */
    public Optional<String> reasonToRelease() {
        if (facts.has(ACKS_LATE)) {
            return Optional.of(Clauses.ACKS_LATE);
        }
        if (facts.has(MESSAGES_ABORTED, TERMINATED) || basis.outcome() == Outcome.CONFLICT) {
            return Optional.of(Clauses.RESULTS_UNDELIVERABLE);
        }
        if (!facts.isGone() || facts.has(LOSS_ACCEPTED) || (isScalable() && scalable.confirms(COMMIT))) {
            return Optional.empty();
        }
        if (!facts.is(ERASED)) {
            // The marker that would show a late acknowledgement may be trimmed.
            return Optional.of(Clauses.ACKS_MAY_BE_LATE);
        }
        return when(facts.has(SEARCHED_ALL) && !showsResults(), Clauses.NO_RESULT);
    }

    /**
     * Whether results wait for the commit, or have it. A coordinator sends the markers to all participants at once, so a
     * crash can leave one in a topic and none in a subscription. A late message shows a client that went on after the end.
     */
    private boolean showsResults() {
        return facts.has(MESSAGES_OPEN) || (facts.has(COMMIT_MARKER) && !facts.has(ACKS_ABORTED, MESSAGES_LATE));
    }

    private boolean canEndSomewhere() {
        return facts.has(MESSAGES_OPEN, MESSAGES_LATE, ACKS_OPEN, ACKS_LATE);
    }

    private static Optional<String> when(boolean condition, String text) {
        return condition ? Optional.of(text) : Optional.empty();
    }
}
