package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.messages.FirstMessage;
import io.ackrecovery.operations.advice.CursorAdvice;
import io.ackrecovery.operations.advice.CursorAdvice.Role;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.pulsar.operations.diagnose.MissingLedgerFindings.Missing;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A topic or partition as its owner sees it at one moment. Brokers exchange this as JSON.
 *
 * @param recoveries the unfinished recoveries of the topic and its subscriptions
 * @param holds the oldest open transactions of each log
 * @param omitted what a limit has left out, as clauses
 * @param replicators those whose next entry cannot be read
 * @param fenced whether Pulsar keeps the topic loaded although it has fenced it
 * @param untriedCompacted whether it has a compacted ledger that is beyond the sample
 * @param stopsNew the last unreadable entry that is known to stop a new subscription; null if there is none
 * @param missing null unless its load has found a used ledger missing
 */
record TopicFacts(
        String topic,
        Owner owner,
        State state,
        List<RecoveryFacts> recoveries,
        List<Hold> holds,
        List<Subscription> subscriptions,
        List<String> omitted,
        List<StorageFacts.StuckCursor> replicators,
        List<TopicDamage> damage,
        boolean fenced,
        boolean untriedCompacted,
        @Nullable String stopsNew,
        @Nullable Missing missing) {

    /** An answer without these lists is refused as one of another format. */
    TopicFacts {
        replicators = List.copyOf(replicators);
        damage = List.copyOf(damage);
    }

    TopicFacts(
            String topic,
            Owner owner,
            State state,
            List<RecoveryFacts> recoveries,
            List<Hold> holds,
            List<Subscription> subscriptions,
            List<String> omitted,
            List<StorageFacts.StuckCursor> replicators,
            List<TopicDamage> damage,
            boolean fenced) {
        this(
                topic,
                owner,
                state,
                recoveries,
                holds,
                subscriptions,
                omitted,
                replicators,
                damage,
                fenced,
                false,
                null,
                null);
    }

    enum State {
        LOADED,
        LOADING,
        CLOSING,
        /** The topic is not loaded, or its owner has not answered. */
        NOT_LOADED
    }

    /**
     * An open transaction in one log.
     *
     * @param subscription null for messages in the topic
     * @param position its first message, or the end of its cumulative acknowledgement; null for individual ones
     * @param since the publish time of that first message, in milliseconds since 1970
     * @param inDoubt whether skipped entries of the topic may have ended it
     * @param firstMessage null for acknowledgements, and if the message was not read
     */
    record Hold(
            TxnId transaction,
            String topic,
            @Nullable String subscription,
            @Nullable String position,
            long entries,
            @Nullable Long since,
            boolean inDoubt,
            boolean terminated,
            @Nullable FirstMessage firstMessage) {

        Hold(
                TxnId transaction,
                String topic,
                @Nullable String subscription,
                @Nullable String position,
                long entries,
                @Nullable Long since,
                boolean inDoubt,
                boolean terminated) {
            this(transaction, topic, subscription, position, entries, since, inDoubt, terminated, null);
        }
    }

    /**
     * The state of delivery.
     *
     * @param backlog the entries after the mark-delete position
     * @param unread the entries after the read position that no transaction holds back
     * @param progress changes whenever the subscription reads or delivers
     * @param unreadable the first entry that it is known to need and cannot read
     * @param untried whether an entry was not read, because the limit of reads was reached
     * @param logOwner describes the other subscription that has this one's pending-ack log; null if there is none
     */
    record Subscription(
            String name,
            boolean recovered,
            Consumers consumers,
            long backlog,
            long unread,
            String progress,
            @Nullable Unreadable unreadable,
            boolean untried,
            @Nullable String logOwner) {}

    /**
     * The consumers of a subscription. Consumers on standby count only as connected.
     *
     * @param ready the consumers that have permits and are below their limit of unacknowledged messages
     * @param atLimit the consumers that have reached that limit
     * @param allAtLimit whether the limit of the subscription or the broker is reached
     * @param lastDelivery in milliseconds since 1970; 0 if it is not known
     */
    record Consumers(
            int connected, int ready, int atLimit, boolean allAtLimit, long unacknowledged, long lastDelivery) {}

    /**
     * The failed read of a topic's entry.
     *
     * @param backlogBefore the entries of the cursor's backlog before the loss
     * @param gap null unless the entry will not return, and the end of the loss is known
     * @param tieredStorage null if the entry is read from bookies
     * @param ahead whether the cursor has other entries to read first
     * @param skip null unless the entry is proven lost, is not given up yet, and a skip applies to its ledger
     */
    record Unreadable(
            long ledger,
            long entry,
            boolean lost,
            String error,
            List<String> bookies,
            long backlogBefore,
            Role role,
            boolean topicReplicated,
            CursorAdvice.@Nullable Gap gap,
            @Nullable CopyFacts copies,
            @Nullable String tieredStorage,
            boolean ahead,
            CursorAdvice.@Nullable Skip skip) {

        /** A read can also fail on a busy bookie. */
        boolean isProven() {
            return lost || (copies != null && copies.hasNoCopy());
        }
    }

    static TopicFacts notLoaded(String topic, Owner owner) {
        return new TopicFacts(
                topic,
                owner,
                State.NOT_LOADED,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                false);
    }

    /** Whether it is served now, and was not, or not wholly, at that look. The two cannot be compared then. */
    boolean hasSettledSince(List<TopicFacts> look) {
        return state == State.LOADED
                && look.stream()
                        .filter(earlier -> earlier.topic.equals(topic))
                        .anyMatch(earlier -> earlier.state != state
                                || !earlier.owner.equals(owner)
                                || !recoveringLogs().containsAll(earlier.recoveringLogs())
                                || !earlier.recovered(any -> true).containsAll(recovered(each -> each.backlog() > 0)));
    }

    private List<String> recoveringLogs() {
        return recoveries.stream().map(RecoveryFacts::log).toList();
    }

    private List<String> recovered(Predicate<Subscription> isWanted) {
        return subscriptions.stream()
                .filter(Subscription::recovered)
                .filter(isWanted)
                .map(Subscription::name)
                .toList();
    }

    Optional<TopicDamage> damage(TopicDamage.Kind kind) {
        return damage.stream().filter(each -> each.kind() == kind).findFirst();
    }
}
