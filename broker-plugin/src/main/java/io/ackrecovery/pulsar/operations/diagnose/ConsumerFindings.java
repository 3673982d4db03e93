package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.operations.advice.TopicAdvice;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Subscription;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The findings about a recovered subscription that delivers nothing, or that refuses transactions. */
record ConsumerFindings(Observations seen) {

    static final String UNTRIED =
            "the next entries of some subscriptions, at a broker's limit of reads; name a partition or a subscription";

    /** A subscription that will stop later can have another problem now. A missing consumer is not worth naming then. */
    List<Draft> delivery(TopicFacts partition, Subscription subscription, List<String> omitted) {
        TopicFacts.Unreadable entry = subscription.unreadable();
        TopicFacts.Consumers consumers = subscription.consumers();
        // Any other failure counts only if the subscription has not moved between the looks.
        if (entry == null || !(entry.ahead() || entry.isProven() || consumers.ready() == 0)) {
            return now(partition, subscription, omitted).stream().toList();
        }
        Draft unreadable = unreadable(partition, subscription, entry);
        if (entry.ahead() && consumers.connected() > 0) {
            return Stream.concat(Stream.of(unreadable), now(partition, subscription, omitted).stream())
                    .toList();
        }
        return List.of(unreadable.since(consumers.lastDelivery() == 0 ? null : consumers.lastDelivery()));
    }

    private Draft unreadable(TopicFacts partition, Subscription subscription, TopicFacts.Unreadable entry) {
        return new CursorFindings(new StorageFacts.StuckCursor(partition.topic(), subscription.name(), entry))
                .inTopic(seen);
    }

    private Optional<Draft> now(TopicFacts partition, Subscription subscription, List<String> omitted) {
        String subject = "Subscription " + subscription.name();
        if (!subscription.recovered()) {
            return Optional.of(new Draft(
                            Cause.LOADING, subject + " is not ready, and no supervised recovery of it is running.")
                    .step(TopicAdvice.forUnreadySubscription(partition.owner().broker())));
        }
        if (subscription.consumers().connected() == 0) {
            return Optional.of(new Draft(Cause.NO_CONSUMER, subject + " has no consumer.")
                    .lasts()
                    .step(TopicAdvice.forNoConsumer(hasSchemaDamage())));
        }
        long lastDelivery = subscription.consumers().lastDelivery();
        // A busy consumer is out of permits most of the time, so only a subscription that stands still counts.
        return seen.earlier().stream()
                .filter(earlier -> earlier.topic().equals(partition.topic()))
                .flatMap(earlier -> earlier.subscriptions().stream())
                .filter(earlier -> earlier.name().equals(subscription.name())
                        && earlier.progress().equals(subscription.progress())
                        && earlier.backlog() > 0
                        && subscription.backlog() > 0)
                .findFirst()
                .flatMap(earlier -> standstill(partition, earlier, subscription, omitted))
                .map(draft -> draft.since(lastDelivery == 0 ? null : lastDelivery));
    }

    private Optional<Draft> standstill(
            TopicFacts partition, Subscription earlier, Subscription subscription, List<String> omitted) {
        String subject = "Subscription " + subscription.name();
        TopicFacts.Consumers consumers = subscription.consumers();
        if (consumers.allAtLimit() || (consumers.ready() == 0 && consumers.atLimit() > 0)) {
            return Optional.of(new Draft(
                            Cause.UNACKED_LIMIT,
                            subject + " has reached the limit of unacknowledged messages per "
                                    + (consumers.allAtLimit() ? "subscription or broker." : "consumer."))
                    .unacknowledged(consumers.unacknowledged())
                    .ends("when the consumers acknowledge those messages", null)
                    .step(new TopicFindings(seen).advice(partition).forUnackedLimit(consumers.allAtLimit())));
        }
        if (consumers.ready() == 0) {
            return Optional.of(new Draft(Cause.NO_PERMITS, subject + " has no active consumer that asks for messages.")
                    .detail("Its consumers have no permits: their receive queues are full, or they are paused.")
                    .ends("when the application takes messages from its queue", null)
                    .step(new TopicFindings(seen).advice(partition).forNoPermits()));
        }
        if (earlier.unread() == 0 || subscription.unread() == 0) {
            return withNothingToRead(partition, earlier, subscription, omitted);
        }
        if (subscription.untried()) {
            omitted.add(UNTRIED);
            return Optional.empty();
        }
        TopicFacts.Unreadable entry = subscription.unreadable();
        if (entry != null) {
            // A read of several entries fails as a whole, so a gap that lies ahead can stop it too.
            return entry.ahead() ? Optional.empty() : Optional.of(unreadable(partition, subscription, entry));
        }
        if (partition.damage(TopicDamage.Kind.COMPACTED).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(new Draft(
                        Cause.NOT_DISPATCHED,
                        subject + " has a consumer with permits, but Pulsar has sent nothing for a second.")
                .detail("The cause is not known. Its next entry can be read.")
                .step(new TopicFindings(seen).advice(partition).forNoDispatch())
                .step(TopicAdvice.toRestartDispatch(partition.topic())));
    }

    /** Whatever the cause, a backlog that does not move is not clear. A transaction that holds it has its own finding. */
    private Optional<Draft> withNothingToRead(
            TopicFacts partition, Subscription earlier, Subscription subscription, List<String> omitted) {
        List<TxnId> holders = partition.holds().stream()
                .filter(hold ->
                        hold.subscription() == null || subscription.name().equals(hold.subscription()))
                .map(TopicFacts.Hold::transaction)
                .toList();
        boolean isExplained = subscription.unreadable() != null
                || seen.transactions().stream()
                        .anyMatch(open -> holders.contains(open.known().id()));
        if (isExplained || subscription.backlog() < earlier.backlog()) {
            return Optional.empty();
        }
        if (!holders.isEmpty() || earlier.unread() + subscription.unread() > 0) {
            omitted.add("why subscription " + subscription.name()
                    + " has not moved, because its transactions or messages have changed meanwhile; diagnose again");
            return Optional.empty();
        }
        return Optional.of(new Draft(
                        Cause.NOT_ACKNOWLEDGED,
                        "Subscription " + subscription.name()
                                + " has read all its messages, but none was delivered or acknowledged for a second.")
                .step(new TopicFindings(seen).advice(partition).forUnacknowledged()));
    }

    static Draft sharedLog(TopicFacts partition, Subscription refused) {
        return new Draft(
                        Cause.SHARED_LOG,
                        "Its acknowledgement log has the same name as that of " + refused.logOwner()
                                + ", which uses the log.")
                .in(partition.topic(), null)
                .subscription(refused.name())
                .detail("Other acknowledgements work. Its earlier transactions can end if the log can be read.")
                .lasts()
                .step(TopicAdvice.forSharedLog());
    }

    private boolean hasSchemaDamage() {
        return seen.partitions().stream()
                .anyMatch(each -> each.damage(TopicDamage.Kind.SCHEMA).isPresent());
    }
}
