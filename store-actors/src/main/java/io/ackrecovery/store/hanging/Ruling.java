package io.ackrecovery.store.hanging;

import static io.ackrecovery.store.hanging.Decision.ABORT;
import static io.ackrecovery.store.hanging.Decision.COMMIT;
import static io.ackrecovery.store.hanging.Fact.ABORTING;
import static io.ackrecovery.store.hanging.Fact.ACKS_ABORTED;
import static io.ackrecovery.store.hanging.Fact.ACKS_LATE;
import static io.ackrecovery.store.hanging.Fact.ACKS_OPEN;
import static io.ackrecovery.store.hanging.Fact.COMMITTING;
import static io.ackrecovery.store.hanging.Fact.COMMIT_MARKER;
import static io.ackrecovery.store.hanging.Fact.ENTRIES_LOST;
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

    private static final String SEARCH =
            "; add --search to read all logs first, or --accept-loss to go on without that";
    private static final String RESTORE =
            "; the search could not read all logs: restore those that it names or skip their losses, or"
                    + " check them in the application and add --accept-loss";
    private static final String LOST = " But a terminated topic never delivers its messages, or any later one."
            + " After a migration, the other Pulsar cluster may have them: if find-hanging lists this id there,"
            + " commit it there first, because this end erases the coordinator's decision."
            + " Send again what the application has sent and no Pulsar cluster delivers, because Pulsar may already have acknowledged their inputs.";
    private static final String STAYS_BLOCKED = " A terminated topic still delivers no later message: send those again,"
            + " unless a migration has taken them to another Pulsar cluster.";
    private static final String PASSES_OTHERS =
            " Afterwards Pulsar may abort the other transactions of its scalable coordinator in regular topics, also"
                    + " committed and future ones: stop their clients and end the committed ones first.";
    private static final String OVERRULE =
            "; if the application shows that this end is right for all that is open, add --accept-loss";
    private static final String FOREIGN =
            "The id probably comes from another Pulsar cluster, after a migration or failover, and may have been committed there."
                    + " First ask that cluster's coordinator, then the application."
                    + " Neither 'not found' nor an unanswered commit means aborted.";
    private static final String IF_LOG_LOST = " If the local coordinator's log was ever deleted or cut, add --search.";
    private static final String COUNTER_WENT_BACK =
            "The coordinator may have lost its log, because an id that it has not assigned was committed."
                    + " After a migration, another Pulsar cluster may also have committed this one.";
    private static final String STOP_CLIENTS =
            " Stop transactional clients until all such ids have ended: at the first end,"
                    + " the coordinator's counter jumps past them, and Pulsar can then abort the others.";
    private static final String HIDES_CONFIRMED =
            "An abort hides its messages, even confirmed ones, and undoes its acknowledgements.";
    private static final String JUMPS = "The coordinator's counter jumps far beyond this id, unless it already has.";
    private static final String REUSED =
            "its id may belong to two transactions, because messages are open although it has ended";
    private static final String COSTS_OF_REUSE =
            "If a client has come from another Pulsar cluster, by a migration or failover, the open messages are its own,"
                    + " and may be uncommitted. An abort is refused: it would hide"
                    + " all messages with this id in their topics, also committed ones. Pulsar can do that by itself when a"
                    + " later transaction ends there.";
    private static final String PASSED_LOSS =
            "An examined log has lost entries, which may include messages or markers of this transaction.";
    private static final String RELEASED =
            "a subscription has recorded an abort, and delivers the acknowledged messages again";
    private static final Basis DOUBTFUL_ABORT = Basis.undecided(
            "a topic or subscription has aborted it",
            "that is no proof: Pulsar also aborts a committed transaction whose records are lost");
    private static final Basis ABORT_MARKER = Basis.of(ABORT, "a topic or subscription has recorded its abort");
    private static final String HIDDEN = "a topic has recorded its abort, and hides its messages";

    private final Set<Fact> facts;

    /** Answers from different times can differ. The first in the order of {@link Fact} counts. */
    private final Optional<Fact> coordinator;

    private final ScalableState scalable;

    /** If both kinds of coordinator have assigned the id, this concerns the transaction of the regular one. */
    private final Basis basis;

    private Ruling(Set<Fact> facts) {
        this.facts = Set.copyOf(facts);
        coordinator = EnumSet.range(RUNNING, NEVER_ASSIGNED).stream()
                .filter(facts::contains)
                .findFirst();
        scalable = ScalableState.of(facts);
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
            return Basis.of(COMMIT, "its coordinator has recorded its commit")
                    .plus(has(OPERATOR_ABORT), "an operator has decided to abort it")
                    .plus(has(ACKS_ABORTED), RELEASED)
                    .unless(has(MESSAGES_ABORTED), HIDDEN);
        }
        if (is(ABORTING)) {
            return Basis.of(ABORT, "its coordinator has recorded its abort")
                    .plus(has(OPERATOR_COMMIT), "an operator has decided to commit it")
                    .unless(has(COMMIT_MARKER), "a topic or subscription has recorded its commit");
        }
        if (isScalable() && scalable != ScalableState.UNKNOWN) {
            return weighScalableRecord();
        }
        if (has(COMMIT_MARKER)) {
            return Basis.of(COMMIT, "a topic or subscription has recorded its commit")
                    .unless(has(OPERATOR_ABORT), "an operator has decided to abort it")
                    .unless(has(MESSAGES_ABORTED), HIDDEN)
                    .plus(is(TIMED_OUT), "it has timed out in its coordinator")
                    .plus(has(ACKS_ABORTED), RELEASED);
        }
        if (has(OPERATOR_COMMIT)) {
            return Basis.of(COMMIT, "an operator has decided to commit it, which can still take effect")
                    .plus(has(ACKS_ABORTED), RELEASED)
                    .unless(has(MESSAGES_ABORTED), HIDDEN);
        }
        if (has(OPERATOR_ABORT)) {
            return Basis.of(ABORT, "an operator has decided to abort it, which can still take effect");
        }
        if (is(TIMED_OUT)) {
            return Basis.of(ABORT, "it has timed out in its coordinator");
        }
        if (has(MESSAGES_ABORTED, ACKS_ABORTED)) {
            boolean canCommitSomething = has(MESSAGES_OPEN) || (has(ACKS_OPEN) && !has(MESSAGES_ABORTED));
            return isGone() && hasLostRecords() && canCommitSomething ? DOUBTFUL_ABORT : ABORT_MARKER;
        }
        if (isScalable()) {
            return Basis.undecided("the decision is unknown: " + scalable.clause());
        }
        if (is(NEVER_ASSIGNED) && !has(SEARCHED_ALL)) {
            return Basis.undecided(
                    "no coordinator of this Pulsar cluster has assigned its id", "no operator has ended it");
        }
        String searched = has(SEARCHED_ALL)
                ? "no remaining log of this Pulsar cluster records a decision"
                : "the search for a decision is incomplete";
        return Basis.undecided(searched).plus(hasLostRecords(), "lost entries may have recorded one");
    }

    private boolean hasLostRecords() {
        return has(ENTRIES_LOST) || is(ERASED) || is(IN_DOUBT);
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
        boolean hasEndedEverywhere = is(FORGOTTEN) && !hasLostRecords() && !has(NEVER_ASSIGNED, OPERATOR_COMMIT);
        return has(COMMIT_MARKER)
                && (has(MESSAGES_LATE) || (has(MESSAGES_OPEN) && hasEndedEverywhere))
                && offers(COMMIT)
                && !(mayBeRunning() || is(COMMITTING) || scalable.confirms(COMMIT));
    }

    private Basis weighScalableRecord() {
        return switch (scalable) {
            case COMMITTED -> Basis.of(COMMIT, scalable.clause()).unless(has(MESSAGES_ABORTED), HIDDEN);
            case ABORTED ->
                Basis.of(ABORT, scalable.clause())
                        .unless(has(COMMIT_MARKER), "a topic or subscription has recorded its commit");
            default -> Basis.undecided(scalable.clause());
        };
    }

    /** Whether only a scalable coordinator has assigned the id. */
    public boolean isScalable() {
        return scalable != ScalableState.NOT_ASSIGNED && is(NEVER_ASSIGNED);
    }

    /**
     * Whether two transactions have the id, and may need different ends. No message, acknowledgement or marker shows
     * to which of them it belongs.
     */
    private boolean isAmbiguous() {
        if (scalable == ScalableState.NOT_ASSIGNED || isScalable() || mayBeRunning()) {
            return false;
        }
        if (scalable == ScalableState.UNKNOWN) {
            // Pulsar or an earlier command carries out these decisions in any case.
            return !(is(COMMITTING)
                    || is(ABORTING)
                    || (is(TIMED_OUT) && !has(COMMIT_MARKER))
                    || has(OPERATOR_COMMIT, OPERATOR_ABORT));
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
        if (!isAmbiguous()) {
            return basis.plus(idMayBeReused(), REUSED).evidence();
        }
        return Stream.concat(
                        Stream.of(
                                "the decision is unknown: two transactions may have this id",
                                "for one, " + scalable.clause()),
                        basis.evidence().stream().map(fact -> "for the other, " + fact))
                .toList();
    }

    /** The section of the manual with the steps and the rarer cases, relative to the release. */
    public String section() {
        if (idMayBeReused()) {
            return "docs/hanging.md#one-id-for-two-transactions";
        }
        if (scalable != ScalableState.NOT_ASSIGNED) {
            return "docs/hanging.md#transactions-of-the-pulsar-5-client";
        }
        if (has(TERMINATED)) {
            return "docs/hanging.md#a-topic-is-terminated";
        }
        if (isUnassigned()) {
            return "docs/hanging.md#ids-from-another-pulsar-cluster";
        }
        return is(IN_DOUBT) ? "docs/hanging.md#transactions-in-doubt" : "docs/hanging.md#find-and-end-them";
    }

    /** Where the transaction may have participants or a decision that were not examined, and what to do first, as sentences. */
    public Optional<String> unexamined() {
        return Stream.concat(origin().or(this::unsearched).stream(), when(has(ENTRIES_LOST), PASSED_LOSS).stream())
                .reduce((first, second) -> first + " " + second);
    }

    private boolean isUnassigned() {
        return has(NEVER_ASSIGNED) && scalable == ScalableState.NOT_ASSIGNED && isGone();
    }

    /** No search rules out a commit in another Pulsar cluster. */
    private Optional<String> origin() {
        if (isUnassigned() && (has(FORGOTTEN) || (has(COMMIT_MARKER) && !has(OPERATOR_COMMIT)))) {
            return Optional.of(COUNTER_WENT_BACK + STOP_CLIENTS);
        }
        return when(
                isUnassigned() && is(NEVER_ASSIGNED), FOREIGN + STOP_CLIENTS + (has(SEARCHED_ALL) ? "" : IF_LOG_LOST));
    }

    private Optional<String> unsearched() {
        if (!isIncomplete()) {
            return Optional.empty();
        }
        String cause = is(IN_DOUBT)
                ? "Skipped records may have named more participants"
                : isScalable()
                        ? "A scalable coordinator lists no regular topics"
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
        // The pulsar-admin extension up to 1.4.0 finds the decision in a command only if another option follows it.
        boolean search = needsSearch() || idMayBeReused();
        return offered().stream()
                .map(end -> EndCommand.preview(transaction, end, topics, hasDeletedTopic || has(TERMINATED), search))
                .map(preview -> idMayBeReused() ? preview : preview + EndCommand.YES)
                .toList();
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
            return new End(
                    refusal(ABORT, riskOfAbort()),
                    ABORT,
                    (origin().isPresent() && offers(COMMIT)
                                    ? HIDES_CONFIRMED
                                    : "An abort hides its messages, and releases those that it has acknowledged.")
                            + (has(TERMINATED) ? STAYS_BLOCKED : "")
                            + sideEffect(ABORT),
                    claimsId(ABORT) && (!isIncomplete() || has(LOSS_ACCEPTED)));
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
                        + (has(TERMINATED) ? LOST : "") + sideEffect(COMMIT),
                claimsId(COMMIT));
    }

    /**
     * Whether this end may be stored, for which the regular coordinator's counter must pass the id. Its low-water mark
     * then aborts the other transactions of a scalable coordinator. So these claim their id only if a topic would hide
     * future messages with it, or if only the stored decision can show that a topic was given up.
     */
    public boolean claimsId(Decision end) {
        return !isScalable() || has(TERMINATED) || (end == ABORT && has(MESSAGES_OPEN, MESSAGES_LATE));
    }

    private String sideEffect(Decision end) {
        return (idMayBeReused() ? " " + COSTS_OF_REUSE : "")
                + (jumps(end) && origin().isEmpty() ? (isScalable() ? PASSES_OTHERS : "") + " " + JUMPS : "");
    }

    /** What an offered end does beyond this transaction, for an output that has {@link #unexamined} but lacks {@link End#effect}. */
    public Optional<String> warning() {
        return Stream.of(Decision.values())
                .filter(end -> offers(end) && !sideEffect(end).isEmpty())
                .findFirst()
                .map(end -> sideEffect(end).strip());
    }

    /** Whether this end moves the coordinator's counter. A broker that doubts the counter reports such an id as forgotten. */
    private boolean jumps(Decision end) {
        return isGone() && has(NEVER_ASSIGNED) && claimsId(end);
    }

    private Optional<String> refusal(Decision wanted, Optional<String> risk) {
        if (mayBeRunning()) {
            return Optional.of(reason());
        }
        if (!offers(wanted) && mayOverrule(wanted)) {
            return when(!has(LOSS_ACCEPTED), reason() + OVERRULE);
        }
        if (wanted == ABORT && idMayBeReused()) {
            return Optional.of(reason()
                    + "; an abort can hide committed messages, and the preview of --commit shows what that end costs");
        }
        if (basis.equals(ABORT_MARKER) && has(LOSS_ACCEPTED)) {
            // The application may know of a commit whose markers are trimmed.
            return Optional.empty();
        }
        return basis.decision()
                .filter(recorded -> recorded != wanted)
                .map(recorded -> "the recorded decision is " + recorded + ": "
                        + basis.evidence().get(0) + "; end it with --" + recorded)
                .or(() -> has(LOSS_ACCEPTED) ? Optional.empty() : risk.or(this::riskOfGuessing));
    }

    /** Whether the record against this end may belong to the other transaction with the id, or has no decision. */
    private boolean mayOverrule(Decision wanted) {
        if (!isAmbiguous()) {
            return scalable == ScalableState.OPEN;
        }
        boolean isBound = is(COMMITTING)
                || is(ABORTING)
                || is(TIMED_OUT)
                || (has(OPERATOR_COMMIT, OPERATOR_ABORT) && !scalable.confirms(wanted));
        return !isBound || basis.decision().equals(Optional.of(wanted));
    }

    private Optional<String> riskOfAbort() {
        if (basis.outcome() == Outcome.CONFLICT) {
            return Optional.of(reason() + "; the abort hides committed messages, so it needs --accept-loss");
        }
        // A coordinator sends the abort to each topic that it lists, also to one that has committed.
        boolean hides = is(IN_DOUBT) || has(MESSAGES_OPEN, MESSAGES_LATE, TERMINATED);
        return when(
                hides && isIncomplete() && !has(OPERATOR_ABORT),
                "it may have been committed in a log that was not searched" + remedy());
    }

    private String remedy() {
        return has(SEARCH_FAILED) ? RESTORE : SEARCH;
    }

    private Optional<String> riskOfAcknowledging() {
        return when(
                has(ACKS_OPEN) && isIncomplete(),
                "its results may be aborted in a topic that was not searched" + remedy());
    }

    private Optional<String> riskOfGuessing() {
        return when(
                basis.outcome() == Outcome.UNDECIDED && has(NOT_RECOVERED) && isIncomplete(),
                "what is not recovered may have the decision" + remedy());
    }

    /** In doubt, a message is delivered again rather than lost. */
    private Optional<String> reasonToRelease() {
        if (has(ACKS_LATE)) {
            return Optional.of("it has acknowledged after its end");
        }
        if (has(MESSAGES_ABORTED, TERMINATED) || basis.outcome() == Outcome.CONFLICT) {
            return Optional.of("not all its messages can be delivered");
        }
        if (!isGone() || has(LOSS_ACCEPTED) || (isScalable() && scalable.confirms(COMMIT))) {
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
     * In this Pulsar cluster, only an operator can have committed an id that no coordinator has assigned, and that
     * decision is stored. A broker that doubts the coordinator's counter also reports the id as forgotten, which counts first.
     */
    private boolean isIncomplete() {
        boolean mayBeScalableCommit = isScalable() && !scalable.opposes(COMMIT);
        return (is(ERASED) || is(FORGOTTEN) || is(IN_DOUBT) || mayBeScalableCommit) && !has(SEARCHED_ALL);
    }

    private boolean mayBeRunning() {
        return coordinator.isEmpty() || is(RUNNING);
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
