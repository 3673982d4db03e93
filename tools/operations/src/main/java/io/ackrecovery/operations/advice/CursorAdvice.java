package io.ackrecovery.operations.advice;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice.Step;
import io.ackrecovery.operations.advice.BookieAdvice.Disks;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of {@link Advice} about a cursor that stands at unreadable entries of its topic. */
public record CursorAdvice(String topic, String cursor, Role role, boolean isTopicReplicated) {

    /** What reads with the cursor. Brokers exchange these names as JSON. */
    public enum Role {
        SUBSCRIPTION,
        REPLICATED_SUBSCRIPTION,
        READER,
        REPLICATOR
    }

    /**
     * Consecutive entries that will not return. Brokers exchange this as JSON.
     *
     * @param last their last position
     * @param next the position after them
     * @param givenUp whether a repair or a skip has given them up; otherwise their ledger was deleted
     * @param passedAtLoad whether the next load of the topic acknowledges them for this cursor
     */
    public record Gap(String last, String next, boolean givenUp, boolean passedAtLoad) {}

    /** Whether a skip can give up entries at which no recovery has stopped. Brokers exchange these names as JSON. */
    public enum Skip {
        POSSIBLE,
        AFTER_TRANSACTIONS
    }

    public static final String COST_OF_SKIP = "After a skip, the messages in the gap are lost. No transaction changes."
            + " The topic is loaded again, so all its clients reconnect.";

    public static final String AWAITS_TRANSACTIONS =
            "A transaction that began before the end of that ledger is open, and"
                    + " holds back all later messages. When it has ended, diagnose the topic again for the skip.";

    /** For entries that are proven lost, and that no operator has given up. */
    public Advice forLost(Skip skip) {
        List<Step> steps = new ArrayList<>();
        if (role == Role.REPLICATED_SUBSCRIPTION) {
            steps.add(toConsumeElsewhere());
        }
        steps.add(skip == Skip.POSSIBLE ? toSkip() : Step.of(AWAITS_TRANSACTIONS));
        return new Advice(steps);
    }

    private Step toSkip() {
        Advice.Log log = new Advice.Log(LogKind.TRANSACTION_BUFFER, topic, null);
        return new Step(
                "Restore the data if you can. Otherwise skip it for good."
                        + (isTopicReplicated
                                ? " Then diagnose again: a skip moves no subscription of a replicated topic."
                                : ""),
                List.of(COST_OF_SKIP),
                log.skip("skip"),
                List.of(),
                log,
                Action.on(Action.Name.SKIP_IN_TOPIC, log));
    }

    public static Step forTheOthers(int shown) {
        return Step.of(
                "Those steps are for the first " + shown + ". For the others, diagnose again, or name their topic.");
    }

    /** For entries that no operator has given up. */
    public Advice forUnreadable(Disks disks) {
        List<Step> steps = new ArrayList<>();
        if (disks == Disks.UNKNOWN) {
            steps.add(Step.of(
                    "Restore the ledger, or access to its bookies or tiered storage. No safe position after it is known:"
                            + " moving the cursor could drop messages that can be read."));
        } else {
            steps.addAll(BookieAdvice.forUnreadable(disks).steps());
        }
        if (role == Role.REPLICATED_SUBSCRIPTION) {
            steps.add(toConsumeElsewhere());
        }
        return new Advice(steps);
    }

    /**
     * For entries past which no skip leads this cursor.
     *
     * @param backlogBefore the readable entries before the gap that the cursor has not passed
     */
    public Advice forGap(Gap gap, long backlogBefore) {
        List<Step> steps = new ArrayList<>();
        if (!gap.givenUp()) {
            steps.add(Step.of("Restore the ledger if you can. The next steps do without it."));
        }
        steps.addAll(toPass(gap, backlogBefore));
        return new Advice(steps);
    }

    /** @param gap null unless the object is missing, and the bookies have deleted the ledger */
    public Advice forOffloaded(String storage, @Nullable Gap gap, long backlogBefore) {
        List<Step> steps = new ArrayList<>(List.of(new TieredStorageAdvice(storage).toRestore()));
        if (gap != null) {
            steps.add(Step.of("Go on only if the objects are gone for good. The next steps do without them."));
            steps.addAll(toPass(gap, backlogBefore));
        }
        return new Advice(steps);
    }

    private List<Step> toPass(Gap gap, long backlogBefore) {
        if (gap.passedAtLoad()) {
            return List.of(TopicAdvice.toUnload(
                    "Unload the topic. Its next load passes exactly the entries that are gone.", topic));
        }
        if (role == Role.READER) {
            return List.of(Step.of(
                    "Let the application start this reader at message " + gap.next() + ", inclusive, or seek to it."));
        }
        if (role == Role.REPLICATED_SUBSCRIPTION) {
            return List.of(toConsumeElsewhere(), toStopReplicating());
        }
        if (backlogBefore > 0) {
            return List.of(Step.of((role == Role.REPLICATOR
                            ? "Let " + Advice.nameOf(topic, cursor) + " replicate"
                            : "Let the consumers of " + Advice.nameOf(topic, cursor) + " acknowledge")
                    + " all earlier messages, and diagnose it again. Moving the cursor would now drop up to "
                    + backlogBefore + (backlogBefore == 1 ? " entry" : " entries") + " of earlier messages."));
        }
        return role == Role.REPLICATOR ? toMoveReplicator(gap) : List.of(toReset(gap));
    }

    private static Step toConsumeElsewhere() {
        return Step.of(
                "Another Pulsar cluster may have these messages: consume them there. Do not move this cursor while the"
                        + " subscription is replicated, because Pulsar would acknowledge them there too."
                        + " See docs/repair.md#geo-replication");
    }

    private Step toStopReplicating() {
        return Step.of(
                "To continue here without them, first restart its consumers without replicateSubscriptionState, which would"
                        + " undo this step. Then turn off the subscription's replication, and diagnose it again.",
                AdminCommands.onCursor("topics set-replicated-subscription-status", topic, cursor, "--disable"));
    }

    /** Unlike {@code topics skip}, this can be repeated. A replicator of Pulsar 4.0 does not read again by itself. */
    private List<Step> toMoveReplicator(Gap gap) {
        return List.of(
                Step.of(
                        "Move the replicator past the unreadable entries. The other Pulsar cluster never gets these messages,"
                                + " but it gets all later ones.",
                        AdminCommands.onCursor("topics expire-messages", topic, cursor, "--position " + gap.last())),
                TopicAdvice.toUnload("Then unload the topic, which restarts the replicator.", topic));
    }

    private Step toReset(Gap gap) {
        return new Step(
                "Move this subscription past the unreadable entries, which end at " + gap.last() + ".",
                List.of(
                        isTopicReplicated
                                ? "Another Pulsar cluster may have these messages. Do not replicate this subscription"
                                        + " before they are consumed there."
                                : "Their messages are lost for it, even if the ledger returns.",
                        "The consumers reconnect, and get all later messages, also acknowledged ones, so run this only once."),
                AdminCommands.onCursor("topics reset-cursor", topic, cursor, "--messageId " + gap.next()));
    }
}
