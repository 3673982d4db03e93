package io.ackrecovery.pulsar.diagnose;

import io.ackrecovery.pulsar.diagnose.TopicFacts.Subscription;
import io.ackrecovery.store.hanging.AdminCommands;
import java.util.List;
import java.util.Optional;

/** The findings about a recovered subscription that delivers nothing. */
record ConsumerFindings(Observations seen) {

    Optional<Draft> delivery(TopicFacts partition, Subscription subscription, List<String> omitted) {
        String subject = "Subscription " + subscription.name();
        if (!subscription.recovered()) {
            return Optional.of(new Draft(Cause.LOADING, subject + " is not ready, and has no supervised recovery.")
                    .step("If this lasts, search the log of broker "
                            + partition.owner().broker() + " for the topic, and run bin/ack-recovery audit."));
        }
        if (subscription.consumers().connected() == 0) {
            return Optional.of(new Draft(Cause.NO_CONSUMER, subject + " has no consumer.")
                    .lasts()
                    .step("Start a consumer. If one is running, its log says why it does not connect."));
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
                    .step(
                            "Find the consumers with many unackedMessages, and check their application. If it needs so many, raise maxUnackedMessagesPer"
                                    + (consumers.allAtLimit() ? "Subscription" : "Consumer")
                                    + " or the policy that overrides it.",
                            new TopicFindings(seen).statistics(partition)));
        }
        if (consumers.ready() == 0) {
            return Optional.of(new Draft(Cause.NO_PERMITS, subject + " has no active consumer that asks for messages.")
                    .detail("Its consumers have no permits: their receive queues are full, or they are paused.")
                    .ends("when the application takes messages from its queue", null)
                    .step(
                            "Find the addresses of the consumers, and check whether their application is slow or blocked.",
                            new TopicFindings(seen).statistics(partition)));
        }
        if (earlier.unread() == 0 || subscription.unread() == 0) {
            return Optional.empty();
        }
        if (subscription.untried()) {
            omitted.add("the next entries of waiting subscriptions after " + EntryReads.MAX_READS
                    + " reads on a broker; name a partition or a subscription");
            return Optional.empty();
        }
        return Optional.of(
                subscription.unreadable() != null
                        ? unreadable(subscription.name(), partition.topic(), subscription.unreadable())
                        : new Draft(
                                        Cause.NOT_DISPATCHED,
                                        subject
                                                + " has a consumer with permits, but Pulsar has sent nothing for a second.")
                                .step(
                                        "Look for a dispatch rate limit, delayed messages, or a Key_Shared consumer that holds up the others.",
                                        new TopicFindings(seen).statistics(partition)));
    }

    private Draft unreadable(String subscription, String topic, TopicFacts.Unreadable entry) {
        String summary = "Subscription " + subscription + " stands at entry " + entry.entry()
                + " of the topic's ledger " + entry.ledger() + ", which ";
        if (!entry.lost()) {
            return new TopicFindings(seen)
                    .withBookies(
                            new Draft(Cause.MESSAGES_UNAVAILABLE, summary + "cannot be read now.")
                                    .detail(entry.error()),
                            entry.bookies())
                    .ends("when the storage is back", null)
                    .step("Start or repair the bookies of that ledger, or check the tiered storage.");
        }
        Draft draft = new Draft(Cause.MESSAGES_LOST, summary + "is lost.")
                .detail(entry.error())
                .lasts()
                .step("Restore the ledger if you can.");
        Long next = entry.nextLedger();
        if (next == null) {
            return draft.step(
                    "No safe position after the loss is known: a reset of the cursor could drop messages that can be read.");
        }
        if (entry.backlogBefore() > 0) {
            return draft.step(
                    "Otherwise let the consumers acknowledge all messages before that ledger, and diagnose it again. A reset of the cursor would now drop up to "
                            + Draft.count(entry.backlogBefore(), "entry", "entries") + " of earlier ledgers.");
        }
        return draft.step(
                "Otherwise move this subscription past it. Only the messages of ledger " + entry.ledger()
                        + " are LOST. The consumers reconnect, and get all later messages, also acknowledged ones, so run this only once.",
                AdminCommands.resetCursor(topic, subscription, next));
    }
}
