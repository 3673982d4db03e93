package io.ackrecovery.store.hanging;

import static io.ackrecovery.store.hanging.Decision.ABORT;
import static io.ackrecovery.store.hanging.Decision.COMMIT;
import static io.ackrecovery.store.hanging.Fact.ABORTING;
import static io.ackrecovery.store.hanging.Fact.ACKS_ABORTED;
import static io.ackrecovery.store.hanging.Fact.ACKS_LATE;
import static io.ackrecovery.store.hanging.Fact.ACKS_OPEN;
import static io.ackrecovery.store.hanging.Fact.COMMITTING;
import static io.ackrecovery.store.hanging.Fact.COMMIT_MARKER;
import static io.ackrecovery.store.hanging.Fact.ERASED;
import static io.ackrecovery.store.hanging.Fact.FORGOTTEN;
import static io.ackrecovery.store.hanging.Fact.IN_DOUBT;
import static io.ackrecovery.store.hanging.Fact.LOSS_ACCEPTED;
import static io.ackrecovery.store.hanging.Fact.MESSAGES_ABORTED;
import static io.ackrecovery.store.hanging.Fact.MESSAGES_LATE;
import static io.ackrecovery.store.hanging.Fact.MESSAGES_OPEN;
import static io.ackrecovery.store.hanging.Fact.NEVER_ASSIGNED;
import static io.ackrecovery.store.hanging.Fact.NOT_RECOVERED;
import static io.ackrecovery.store.hanging.Fact.OPERATOR_ABORT;
import static io.ackrecovery.store.hanging.Fact.OPERATOR_COMMIT;
import static io.ackrecovery.store.hanging.Fact.RUNNING;
import static io.ackrecovery.store.hanging.Fact.SEARCHED_ALL;
import static io.ackrecovery.store.hanging.Fact.SEARCH_FAILED;
import static io.ackrecovery.store.hanging.Fact.TERMINATED;
import static io.ackrecovery.store.hanging.Fact.TIMED_OUT;

import io.ackrecovery.store.record.TxnId;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The only rule for ending a transaction: a pure function of the facts. Brokers, {@code audit} and {@code pulsar-admin}
 * collect facts and decide nothing themselves.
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
     * @param effect the same for people, as a sentence
     * @param isBinding whether to store the decision for the participants that the command does not reach
     */
    public record End(Optional<String> refusal, Decision acknowledgements, String effect, boolean isBinding) {}

    private record Basis(Outcome outcome, Optional<Decision> decision, String reason) {

        static Basis of(Decision decision, String reason) {
            return new Basis(decision == COMMIT ? Outcome.COMMIT : Outcome.ABORT, Optional.of(decision), reason);
        }

        static Basis undecided(String reason) {
            return new Basis(Outcome.UNDECIDED, Optional.empty(), reason);
        }

        Basis unless(boolean isContradicted, String contradiction) {
            return isContradicted ? new Basis(Outcome.CONFLICT, decision, reason + ", but " + contradiction) : this;
        }
    }

    private static final String SEARCH =
            "; add --search to read all logs first, or --accept-loss to go on without that";
    private static final String REPAIR =
            "; the search could not read all logs: restore or repair those that it names, or"
                    + " check them in the application and add --accept-loss";
    private static final String LOST = " Messages that wait in a terminated topic are LOST, and Pulsar may already have"
            + " acknowledged their inputs: send them again.";
    private static final String UNASSIGNED =
            "Its coordinator has not assigned this id, so it probably comes from another"
                    + " Pulsar cluster, and no client has committed it here. If the coordinator's log was ever deleted or has"
                    + " lost its end, it may be committed in part: stop transactional clients and ADD --search. Once one such"
                    + " id has ended, Pulsar may abort the others. If the coordinator does not exist, do not add it while a"
                    + " topic retains these messages.";
    private static final String COUNTER_WENT_BACK =
            "A log has the commit of an unassigned id, so the coordinator may have lost its log. STOP TRANSACTIONAL"
                    + " CLIENTS until all such transactions have ended: from the first command on, Pulsar may abort each.";
    private static final Basis ABORT_MARKER = Basis.of(ABORT, "a topic or subscription has recorded its abort");
    private static final String HIDDEN = "a topic has recorded its abort";

    private final Set<Fact> facts;

    /** Answers from different times can differ. The first in the order of {@link Fact} counts. */
    private final Optional<Fact> coordinator;

    private final Basis basis;

    private Ruling(Set<Fact> facts) {
        this.facts = Set.copyOf(facts);
        coordinator = EnumSet.range(RUNNING, NEVER_ASSIGNED).stream()
                .filter(facts::contains)
                .findFirst();
        basis = weigh();
    }

    public static Ruling of(Set<Fact> facts) {
        return new Ruling(facts);
    }

    /** An abort marker counts least, because a broker also writes one for each transaction that it takes for a leftover. */
    private Basis weigh() {
        if (coordinator.isEmpty()) {
            return Basis.undecided("it is not known whether the coordinator is still running it");
        }
        if (is(RUNNING)) {
            return Basis.undecided(
                    "the coordinator is still running it; wait for its timeout, or use pulsar-admin transactions abort-transaction");
        }
        if (is(COMMITTING)) {
            return Basis.of(COMMIT, "its coordinator has recorded its commit").unless(has(MESSAGES_ABORTED), HIDDEN);
        }
        if (is(ABORTING)) {
            return Basis.of(ABORT, "its coordinator has recorded its abort")
                    .unless(has(COMMIT_MARKER), "a topic or subscription has recorded its commit");
        }
        if (has(COMMIT_MARKER)) {
            return Basis.of(COMMIT, "a topic or subscription has recorded its commit")
                    .unless(
                            has(MESSAGES_ABORTED, OPERATOR_ABORT),
                            has(MESSAGES_ABORTED) ? HIDDEN : "an operator has decided to abort it");
        }
        if (has(OPERATOR_COMMIT)) {
            return Basis.of(COMMIT, "an operator has decided to commit it, which can still take effect")
                    .unless(has(MESSAGES_ABORTED), HIDDEN);
        }
        if (has(OPERATOR_ABORT)) {
            return Basis.of(ABORT, "an operator has decided to abort it, which can still take effect");
        }
        if (is(TIMED_OUT)) {
            return Basis.of(ABORT, "it has timed out in its coordinator");
        }
        if (has(MESSAGES_ABORTED, ACKS_ABORTED)) {
            return ABORT_MARKER;
        }
        if (is(NEVER_ASSIGNED) && !has(SEARCHED_ALL)) {
            return Basis.undecided("no coordinator has assigned its id, and no operator has ended it");
        }
        return Basis.undecided(
                has(SEARCHED_ALL) ? "no remaining log records a decision" : "the search for a decision is incomplete");
    }

    public Outcome outcome() {
        return basis.outcome();
    }

    /** The only decision that a command may have; empty if the outcome is undecided. */
    public Optional<Decision> decision() {
        return basis.decision();
    }

    /** The reason for the outcome, as a clause. */
    public String reason() {
        return basis.reason();
    }

    /** Why the transaction may have participants and markers that were not examined, as a sentence. */
    public Optional<String> unexamined() {
        if (isGone() && has(NEVER_ASSIGNED) && (has(FORGOTTEN) || (has(COMMIT_MARKER) && !has(OPERATOR_COMMIT)))) {
            return Optional.of(COUNTER_WENT_BACK);
        }
        if (is(NEVER_ASSIGNED) && !has(SEARCHED_ALL)) {
            return Optional.of(UNASSIGNED);
        }
        if (!isIncomplete()) {
            return Optional.empty();
        }
        String cause = is(IN_DOUBT)
                ? "Skipped records may have named more participants"
                : "Its coordinator has forgotten its participants";
        return Optional.of(cause
                + (has(SEARCH_FAILED)
                        ? ", and the search could not read all logs."
                        : ", and not all logs were searched; end-transaction --search reads them."));
    }

    /** Whether a command should search all logs. Records that lie after a marker need no search. */
    public boolean needsSearch() {
        return isIncomplete() && (is(IN_DOUBT) || has(MESSAGES_OPEN, ACKS_OPEN, TERMINATED));
    }

    /** Whether a topic or subscription waits for the end. */
    public boolean isOpen() {
        return has(TERMINATED) || canEndSomewhere();
    }

    /** Whether an operator has ended the transaction everywhere but in terminated topics, where it can never end. */
    public boolean isGivenUp() {
        return isGone() && has(TERMINATED) && has(OPERATOR_COMMIT, OPERATOR_ABORT) && !canEndSomewhere();
    }

    /**
     * The commands to print: one for each decision that may be right.
     *
     * @param hasDeletedTopic whether the coordinator waits for a topic that does not exist
     */
    public List<String> commands(TxnId transaction, Collection<String> topics, boolean hasDeletedTopic) {
        return decision()
                .map(Stream::of)
                .orElseGet(() -> Stream.of(Decision.values()))
                .map(end -> EndCommand.of(transaction, end, topics, hasDeletedTopic || has(TERMINATED), needsSearch()))
                .toList();
    }

    public End end(Decision wanted) {
        if (wanted == ABORT) {
            return new End(
                    refusal(ABORT, riskOfAbort()),
                    ABORT,
                    "An abort hides its messages, and releases those that it has acknowledged.",
                    !isIncomplete() || has(LOSS_ACCEPTED));
        }
        Optional<String> release = reasonToRelease();
        return new End(
                refusal(COMMIT, release.isPresent() ? Optional.empty() : riskOfAcknowledging()),
                release.isPresent() ? ABORT : COMMIT,
                "A commit delivers its messages, also late ones"
                        + release.filter(reason -> has(ACKS_OPEN, ACKS_LATE))
                                .map(reason ->
                                        ". Its open acknowledgements are released and their messages come again, because "
                                                + reason + ".")
                                .orElse(release.isPresent() ? "." : ", and then applies its acknowledgements.")
                        + (has(TERMINATED) ? LOST : ""),
                true);
    }

    private Optional<String> refusal(Decision wanted, Optional<String> risk) {
        if (coordinator.isEmpty() || is(RUNNING)) {
            return Optional.of(reason());
        }
        if (basis.equals(ABORT_MARKER) && has(LOSS_ACCEPTED)) {
            // The application may know of a commit whose markers are trimmed.
            return Optional.empty();
        }
        return decision()
                .filter(recorded -> recorded != wanted)
                .map(recorded ->
                        "the recorded decision is " + recorded + ": " + reason() + "; end it with --" + recorded)
                .or(() -> has(LOSS_ACCEPTED) ? Optional.empty() : risk.or(this::riskOfGuessing));
    }

    private Optional<String> riskOfAbort() {
        if (outcome() == Outcome.CONFLICT) {
            return Optional.of(reason() + "; the abort hides committed messages, so it needs --accept-loss");
        }
        // A coordinator sends the abort to each topic that it lists, also to one that has committed.
        boolean hides = is(IN_DOUBT) || has(MESSAGES_OPEN, MESSAGES_LATE, TERMINATED);
        return when(
                hides && isIncomplete() && !has(OPERATOR_ABORT),
                "it may have been committed in a log that was not searched" + remedy());
    }

    private String remedy() {
        return has(SEARCH_FAILED) ? REPAIR : SEARCH;
    }

    private Optional<String> riskOfAcknowledging() {
        return when(
                has(ACKS_OPEN) && isIncomplete(),
                "its results may be aborted in a topic that was not searched" + remedy());
    }

    private Optional<String> riskOfGuessing() {
        return when(
                outcome() == Outcome.UNDECIDED && has(NOT_RECOVERED) && isIncomplete(),
                "what is not recovered may have the decision" + remedy());
    }

    /** In doubt, a message is delivered again rather than lost. */
    private Optional<String> reasonToRelease() {
        if (has(ACKS_LATE)) {
            return Optional.of("it has acknowledged after its end");
        }
        if (has(MESSAGES_ABORTED, TERMINATED) || outcome() == Outcome.CONFLICT) {
            return Optional.of("not all its messages can be delivered");
        }
        if (!isGone() || has(LOSS_ACCEPTED)) {
            return Optional.empty();
        }
        if (!is(ERASED)) {
            // The marker that would show a late acknowledgement may be trimmed.
            return Optional.of("they may have been written after its end");
        }
        return when(
                has(SEARCHED_ALL) && !has(MESSAGES_OPEN),
                "no result waits for them, so they may be late or their results aborted");
    }

    private boolean canEndSomewhere() {
        return has(MESSAGES_OPEN, MESSAGES_LATE, ACKS_OPEN, ACKS_LATE);
    }

    /**
     * Only an operator can have committed an id that was never assigned, and that decision is stored. A broker that
     * doubts the coordinator's counter also reports the id as forgotten, which counts first.
     */
    private boolean isIncomplete() {
        return (is(ERASED) || is(FORGOTTEN) || is(IN_DOUBT)) && !has(SEARCHED_ALL);
    }

    private boolean isGone() {
        return is(ERASED) || is(FORGOTTEN) || is(NEVER_ASSIGNED);
    }

    private boolean is(Fact ofCoordinator) {
        return coordinator.equals(Optional.of(ofCoordinator));
    }

    private boolean has(Fact... anyOf) {
        return Stream.of(anyOf).anyMatch(facts::contains);
    }

    private static Optional<String> when(boolean condition, String text) {
        return condition ? Optional.of(text) : Optional.empty();
    }
}
