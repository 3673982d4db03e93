package io.ackrecovery.pulsar.diagnose;

import io.ackrecovery.store.hanging.AdminCommands;
import java.util.Comparator;
import java.util.List;

/** The findings about a topic that is not served, and about its owner. */
record TopicFindings(Observations seen) {

    Draft unexamined(TopicFacts partition) {
        return unexamined("the topic", partition.owner())
                .in(partition.topic(), null)
                .step(
                        "If it runs, read consumers, availablePermits, unackedMessages and ongoingTxnCount in Pulsar's statistics. This loads the topic.",
                        statistics(partition));
    }

    static Draft unexamined(String what, Owner owner) {
        return new Draft(Cause.OWNER_NOT_EXAMINED, "The owner of " + what + " cannot be examined.")
                .detail("Reason: " + owner.error() + ".")
                .step("If that broker is down, wait: another takes over when its metadata session has expired.");
    }

    String statistics(TopicFacts partition) {
        return AdminCommands.onTopic(
                partition.topic().equals(seen.topic()) ? "topics stats" : "topics partitioned-stats --per-partition",
                seen.topic());
    }

    Draft notServed(TopicFacts partition) {
        String broker = "Broker " + partition.owner().broker();
        return switch (partition.state()) {
            case LOADING ->
                withBookies(new Draft(Cause.LOADING, broker + " is still loading the topic."), List.of())
                        .step(
                                "If this lasts, check the bookies and the metadata store, and search that broker's log for the topic.");
            case CLOSING ->
                new Draft(Cause.CLOSING, broker + " is unloading or deleting the topic.")
                        .step("If this lasts, take a thread dump of that broker and restart it.");
            default ->
                withBookies(
                                new Draft(
                                        Cause.NOT_LOADED,
                                        "No broker has loaded the topic: no client is connected, or its load fails."),
                                List.of())
                        .step(
                                "Load the topic, which shows the error if that fails. Then diagnose it again.",
                                statistics(partition));
        };
    }

    static String storedOn(List<String> storing, List<String> down) {
        return "Bookies with this data: "
                + Draft.list(storing.stream()
                        .sorted(Comparator.comparing(bookie -> !down.contains(bookie)))
                        .map(bookie -> bookie + (down.contains(bookie) ? " (down)" : " (registered)"))
                        .toList())
                + ".";
    }

    Draft withBookies(Draft draft, List<String> storing) {
        if (!storing.isEmpty()) {
            draft.detail(storedOn(storing, seen.bookiesDown()));
        } else if (!seen.bookiesDown().isEmpty() && !seen.isForTenant()) {
            draft.detail("Bookies that are down: " + Draft.list(seen.bookiesDown()) + ".");
        }
        return draft;
    }
}
