package io.ackrecovery.operations.hanging;

import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One observation about a transaction, for {@link Ruling}. The facts of several logs, brokers or shards are combined by
 * their union. A set without a fact about the coordinator means that the coordinator gave no answer.
 */
public enum Fact {
    /** The coordinator has the transaction open, and its timeout has not passed. */
    RUNNING,
    COMMITTING,
    ABORTING,
    /** The transaction is open, but skipped records may have ended it or named more participants. */
    IN_DOUBT,
    TIMED_OUT,
    /** The coordinator does not have the transaction, and has skipped records since it assigned the id. */
    ERASED,
    /** The coordinator does not have the transaction. */
    FORGOTTEN,
    /** No coordinator of this Pulsar cluster has assigned the id. */
    NEVER_ASSIGNED,

    OPERATOR_COMMIT,
    OPERATOR_ABORT,

    /** A topic or subscription has recorded the commit. */
    COMMIT_MARKER,
    /** A topic has recorded the abort, and hides the messages. */
    MESSAGES_ABORTED,
    /** A subscription has recorded the abort. */
    ACKS_ABORTED,
    /** A topic holds messages, and no marker was found in that topic. */
    MESSAGES_OPEN,
    /** A topic holds messages that lie after its marker. */
    MESSAGES_LATE,
    /** A subscription holds acknowledgements, and no marker was found in its log. */
    ACKS_OPEN,
    /** A subscription holds acknowledgements that lie after its marker. */
    ACKS_LATE,
    /** A topic that needs a marker is terminated, and cannot store one. */
    TERMINATED,

    /** A topic or subscription was not examined, because it is not recovered. */
    NOT_RECOVERED,
    /** All that remains of the logs of all topics and subscriptions was read. */
    SEARCHED_ALL,
    /** The operator accepts that messages can be lost. */
    LOSS_ACCEPTED,
    /** A search has run, and could not read some logs. Changes only the advice. */
    SEARCH_FAILED,

    /**
     * A scalable coordinator has committed a transaction with this id. These coordinators serve the client of Pulsar 5,
     * assign the same ids as the regular ones, and end nothing in a regular topic.
     */
    SCALABLE_COMMITTED,
    SCALABLE_ABORTED,
    SCALABLE_OPEN,
    /** A scalable coordinator has assigned this id, and its record has expired or is not understood. */
    SCALABLE_UNKNOWN,

    /** An examined log has lost or skipped entries, so a missing record proves nothing. */
    ENTRIES_LOST,

    /**
     * This Pulsar cluster has no coordinator with the id's number. Comes with {@link #NEVER_ASSIGNED}, and changes only
     * the advice.
     */
    NO_COORDINATOR,

    /**
     * The coordinator has stored that it may have lost the id's records, or has jumped past the id. The plug-in's
     * buffers and stores then keep the transaction open. Changes only the advice.
     */
    KEPT_OPEN,

    // The rest are hints, which change only the advice. Brokers of 3.0 refuse them, so a report lists them separately.

    /** A topic holds messages, and keeps them open because skipped entries may have ended the transaction. */
    TOPIC_IN_DOUBT,
    /** A topic holds messages, and has no such doubt. */
    TOPIC_NOT_IN_DOUBT,
    /** A message lacks the id. Its client has put the id only into the request, so no abort hides it. */
    MESSAGES_WITHOUT_ID,
    /** Clients must stop because of another hanging transaction. */
    OTHERS_AT_RISK;

    public static Fact ofTopic(boolean hasItInDoubt) {
        return hasItInDoubt ? TOPIC_IN_DOUBT : TOPIC_NOT_IN_DOUBT;
    }

    public boolean isHint() {
        return compareTo(TOPIC_IN_DOUBT) >= 0;
    }

    /** What a coordinator that has the transaction says. */
    public static Fact ofCoordinator(Status status, boolean inDoubt, boolean hasTimedOut) {
        return Decision.of(status)
                .map(decision -> decision == Decision.COMMIT ? COMMITTING : ABORTING)
                .orElse(inDoubt ? IN_DOUBT : hasTimedOut ? TIMED_OUT : RUNNING);
    }

    /** What it means that a coordinator with this counter does not have the number. */
    public static Fact ofAbsent(long number, TransactionCounter counter) {
        if (!counter.hasAssigned(number)) {
            return NEVER_ASSIGNED;
        }
        return counter.hasSkippedSince(number) ? ERASED : FORGOTTEN;
    }

    public static Fact ofOperator(Decision stored) {
        return stored == Decision.COMMIT ? OPERATOR_COMMIT : OPERATOR_ABORT;
    }

    /** The inverse of {@link #toString}. */
    public static Optional<Fact> named(String name) {
        return Stream.of(values()).filter(fact -> fact.toString().equals(name)).findFirst();
    }

    /** Without the hints. */
    public static List<String> names(Set<Fact> facts) {
        return facts.stream()
                .filter(fact -> !fact.isHint())
                .sorted()
                .map(Fact::toString)
                .toList();
    }

    public static List<String> hints(Set<Fact> facts) {
        return facts.stream().filter(Fact::isHint).sorted().map(Fact::toString).toList();
    }

    public static Set<Fact> union(Collection<Fact> some, Collection<Fact> others) {
        return Stream.concat(some.stream(), others.stream()).collect(Collectors.toUnmodifiableSet());
    }

    /** The name in JSON. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
