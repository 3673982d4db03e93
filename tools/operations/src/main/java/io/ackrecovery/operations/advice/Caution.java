package io.ackrecovery.operations.advice;

import static io.ackrecovery.operations.hanging.Fact.ACKS_OPEN;
import static io.ackrecovery.operations.hanging.Fact.ENTRIES_LOST;
import static io.ackrecovery.operations.hanging.Fact.IN_DOUBT;
import static io.ackrecovery.operations.hanging.Fact.NEVER_ASSIGNED;
import static io.ackrecovery.operations.hanging.Fact.NO_COORDINATOR;
import static io.ackrecovery.operations.hanging.Fact.SEARCHED_ALL;
import static io.ackrecovery.operations.hanging.Fact.TERMINATED;
import static io.ackrecovery.store.internal.Decision.ABORT;
import static io.ackrecovery.store.internal.Decision.COMMIT;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.operations.hanging.TransactionFacts;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.preview.GapPreviews;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The only table of what an operator must do or avoid around a step that cannot be undone. Each row has the facts under
 * which it applies, the demand, the reason, and for a lasting one, until when it holds.
 *
 * <p>All tools print the {@link #line} of a caution as it is. They repeat one that {@link #lasts} in the result of the
 * step.
 */
public enum Caution {
    SKIP_ONLY_IF_GONE(
            step -> step instanceof Skip skip && skip.mayReturn(), GapPreviews.ONLY_IF_GONE, GapPreviews.MAY_RETURN),

    DROP_DONE_INPUTS(
            Caution::losesAcknowledgements,
            "If no input may be processed twice, stop the consumers of each damaged subscription first, and keep them stopped",
            "until no transaction hangs and they drop inputs that already have a result",
            "This holds even if other clients can keep running, because committed inputs can come again:"
                    + " see docs/applications.md#inputs-that-come-again."),

    ASK_OTHER_CLUSTER(
            onEnd(end -> end.facts().isForeign()),
            "Find out how it has ended elsewhere",
            "The id probably comes from another Pulsar cluster, after a migration or failover, and may have been"
                    + " committed there. First ask that cluster's coordinator, then the application."
                    + " Neither 'not found' nor an unanswered commit means aborted."),

    LOG_MAY_BE_LOST(
            onEnd(end -> end.facts().hasCounterGoneBack()),
            "Check it in the application first",
            "The coordinator may have lost its log, because an id that it has not assigned was committed."
                    + " After a migration, another Pulsar cluster may also have committed this one."),

    STOP_CLIENTS(
            onEnd(end -> RunningClients.of(end.ruling()) == RunningClients.HARMFUL),
            "Stop transactional clients, and keep them stopped",
            Caution.UNTIL_NONE_HANGS,
            "When a later transaction ends, Pulsar can abort one that its coordinator does not have, even a committed one."),

    STOP_CLIENTS_ON_STOCK(
            step -> step.keeper().equals(Optional.of(CleanUp.ABORTS)),
            "Stop transactional clients, and keep them stopped",
            Caution.UNTIL_NONE_HANGS,
            "Pulsar's own transaction buffer or pending-ack store runs here. When a later transaction ends, it can"
                    + " abort one that its coordinator does not have, even a committed one."),

    STOP_CLIENTS_IF_STOCK(
            step -> step.keeper().equals(Optional.of(CleanUp.UNKNOWN)),
            "If Pulsar's own transaction buffer or pending-ack store runs, keep transactional clients stopped",
            Caution.UNTIL_NONE_HANGS,
            "It can abort a committed transaction. The command without --yes says whether one runs."),

    NO_STOCK_BROKER(
            step -> hasDoubts(step) && !step.keeper().equals(Optional.of(CleanUp.KEEPS)),
            "Every broker must have the plug-in",
            "until no transaction is in doubt",
            "A stock broker aborts those at their timeout, even committed ones."),

    CLIENTS_MAY_RUN(
            step -> step.keeper().equals(Optional.of(CleanUp.KEEPS)),
            "Every broker must have the plug-in's three providers",
            Caution.UNTIL_NONE_HANGS,
            "Transactional clients can then keep running, because the plug-in aborts none of these transactions."
                    + " Other brokers can abort them, even committed ones."),

    NO_FAILOVER(
            Caution::losesRecordsOfCoordinator,
            "With geo-replication, let no client fail over to another Pulsar cluster within a transaction",
            "from now on",
            "New transaction ids are at least 2^32 higher, and would hold back topics there."),

    CHECK_RESULTS(
            onEnd(end -> end.facts().has(ENTRIES_LOST) && end.mayAcknowledge()),
            "Look for lost results in the application first",
            "A commit can acknowledge their inputs."),

    TWO_TRANSACTIONS(
            onEnd(end -> end.ruling().idMayBeReused()),
            "If a client has come from another Pulsar cluster, by a migration or failover, find out whether it has sent them",
            "The open messages may then be uncommitted. An abort is refused: it would hide all messages with this id in"
                    + " their topics, also committed ones."),

    END_THERE_FIRST(
            onEnd(end -> end.facts().has(TERMINATED)),
            "If the terminated topic was migrated, run find-hanging on the other Pulsar cluster, and end this id there"
                    + " first, in the same way",
            "An end here erases the coordinator's decision."),

    SEND_AGAIN(
            onEnd(end -> end.facts().has(TERMINATED) && end.decision() == COMMIT),
            "After a commit, treat the topic's messages as undelivered",
            "until you have sent them again",
            "A terminated topic never delivers its messages, or any later one, and Pulsar may already have"
                    + " acknowledged their inputs. After a migration, the other Pulsar cluster may have them: send only what it lacks."),

    SEND_LATER_ONES_AGAIN(
            onEnd(end -> end.facts().has(TERMINATED) && end.decision() == ABORT),
            "After an abort, treat the topic's later messages as undelivered",
            "until you have sent them again",
            "A terminated topic still delivers none of them. After a migration, send only what the other Pulsar"
                    + " cluster lacks."),

    COMMIT_SOON(
            onEnd(end -> end.facts().isScalable() && end.facts().scalable().confirms(COMMIT)),
            "Commit it soon",
            "Pulsar deletes the only record of its commit, after 15 minutes by default."),

    STOP_SCALABLE_CLIENTS(
            onEnd(end -> end.facts().isScalable() && end.movesCounter() && end.cleanUp() != CleanUp.KEEPS),
            "Stop the clients of its scalable coordinator, end their committed transactions first, and keep them stopped",
            "until they use only scalable topics",
            "Once the regular coordinator's counter jumps, Pulsar's own transaction buffer and pending-ack store may"
                    + " abort their other transactions in regular topics, also committed and future ones.");

    private static final String UNTIL_NONE_HANGS =
            "until both find-hanging and audit say that no hanging transaction was found";

    /** A step that cannot be undone, with the facts that decide its cautions. */
    public sealed interface Step {

        /** Whose clean-up meets the transactions that only the plug-in's protects. Empty if there are none. */
        Optional<CleanUp> keeper();
    }

    /** @param mayReturn whether the data is only unavailable */
    public record Skip(LogKind kind, boolean mayReturn, CleanUp cleanUp) implements Step {

        @Override
        public Optional<CleanUp> keeper() {
            return kind == LogKind.COORDINATOR ? Optional.of(cleanUp) : Optional.empty();
        }
    }

    /**
     * @param mayForget whether a coordinator loses records of transactions
     * @param mayRedeliver whether a subscription loses acknowledgements
     */
    public record Repair(boolean mayForget, boolean mayRedeliver, CleanUp cleanUp) implements Step {

        @Override
        public Optional<CleanUp> keeper() {
            return mayForget ? Optional.of(cleanUp) : Optional.empty();
        }
    }

    /** The commit or abort of a hanging transaction. */
    record End(TransactionFacts facts, Ruling ruling, Decision decision, CleanUp cleanUp) implements Step {

        @Override
        public Optional<CleanUp> keeper() {
            return switch (RunningClients.of(ruling)) {
                case HARMLESS, HARMFUL -> Optional.empty();
                case KEPT_IN_DOUBT -> Optional.of(CleanUp.KEEPS);
                case HARMFUL_ON_STOCK -> Optional.of(cleanUp);
            };
        }

        /** Until all logs are searched, the command can find acknowledgements that the facts lack. */
        boolean mayAcknowledge() {
            return decision == COMMIT
                    && ruling.reasonToRelease().isEmpty()
                    && (facts.has(ACKS_OPEN) || !facts.has(SEARCHED_ALL));
        }

        /** A broker that doubts the counter reports such an id as forgotten too. */
        boolean movesCounter() {
            return facts.isGone()
                    && facts.has(NEVER_ASSIGNED)
                    && !facts.has(NO_COORDINATOR)
                    && ruling.claimsId(decision);
        }
    }

    // A condition has no state.
    @SuppressWarnings("ImmutableEnumChecker")
    private final Predicate<Step> condition;

    private final String demand;
    private final @Nullable String until;
    private final String reason;

    /** For a caution that ends with its step. */
    Caution(Predicate<Step> condition, String demand, String reason) {
        this(condition, demand, null, reason);
    }

    Caution(Predicate<Step> condition, String demand, @Nullable String until, String reason) {
        this.condition = condition;
        this.demand = demand;
        this.until = until;
        this.reason = reason;
    }

    private static Predicate<Step> onEnd(Predicate<End> condition) {
        return step -> step instanceof End end && condition.test(end);
    }

    private static boolean losesRecordsOfCoordinator(Step step) {
        return (step instanceof Skip skip && skip.kind() == LogKind.COORDINATOR)
                || (step instanceof Repair repair && repair.mayForget());
    }

    private static boolean losesAcknowledgements(Step step) {
        return (step instanceof Skip skip && skip.kind() == LogKind.PENDING_ACKS)
                || (step instanceof Repair repair && repair.mayRedeliver());
    }

    private static boolean hasDoubts(Step step) {
        return losesRecordsOfCoordinator(step)
                || (step instanceof End end && end.facts().is(IN_DOUBT));
    }

    /** Those that apply to any of these steps, in the order of the table. */
    static List<Caution> of(Collection<? extends Step> steps) {
        return Stream.of(values())
                .filter(caution -> steps.stream().anyMatch(caution.condition))
                .toList();
    }

    public static List<Caution> of(Step step) {
        return of(List.of(step));
    }

    public static List<String> lines(Step step) {
        return of(step).stream().map(Caution::line).toList();
    }

    /** Whether it demands without a condition that all transactional clients stop. */
    public boolean stopsClients() {
        return this == STOP_CLIENTS || this == STOP_CLIENTS_ON_STOCK;
    }

    /** Whether it still holds after its step. */
    public boolean lasts() {
        return until != null;
    }

    public String line() {
        return (lasts() ? "Lasting caution: " + demand + " " + until : "Caution: " + demand) + ". " + reason;
    }
}
