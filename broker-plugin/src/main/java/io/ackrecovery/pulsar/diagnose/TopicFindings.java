package io.ackrecovery.pulsar.diagnose;

import io.ackrecovery.log.internal.loss.CopyFacts;
import io.ackrecovery.store.internal.BookieAdvice;
import io.ackrecovery.store.internal.BookieAdvice.Disks;
import io.ackrecovery.store.internal.TopicAdvice;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The findings about a topic that is not served, and about its owner. */
record TopicFindings(Observations seen) {

    Draft unexamined(TopicFacts partition) {
        return unexamined("the topic", partition.owner())
                .in(partition.topic(), null)
                .step(advice(partition).toAskPulsar());
    }

    static Draft unexamined(String what, Owner owner) {
        return new Draft(Cause.OWNER_NOT_EXAMINED, "The owner of " + what + " cannot be examined.")
                .detail("Reason: " + owner.error() + ".")
                .step(TopicAdvice.forSilentOwner());
    }

    TopicAdvice advice(TopicFacts partition) {
        return new TopicAdvice(seen.topic(), !partition.topic().equals(seen.topic()));
    }

    Draft notServed(TopicFacts partition) {
        CopyFacts obstacle = seen.obstacles().get(partition.topic());
        if (obstacle != null) {
            return new Draft(
                            Cause.LOAD_FAILING,
                            "The load of the topic needs the end of ledger " + obstacle.ledger()
                                    + ", which cannot be read.")
                    .copies(obstacle)
                    .steps(BookieAdvice.forUnreadable(Disks.of(obstacle)));
        }
        String broker = "Broker " + partition.owner().broker();
        return switch (partition.state()) {
            case LOADING ->
                withBookies(new Draft(Cause.LOADING, broker + " is still loading the topic."), List.of())
                        .step(TopicAdvice.whileLoading());
            case CLOSING ->
                new Draft(Cause.CLOSING, broker + " is unloading or deleting the topic.")
                        .step(TopicAdvice.whileClosing());
            default ->
                withBookies(
                                new Draft(
                                        Cause.NOT_LOADED,
                                        "No broker has loaded the topic: no client is connected, or its load fails."),
                                List.of())
                        .step(advice(partition).toLoad());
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

    Draft withBookies(Draft draft, List<String> storing, @Nullable CopyFacts copies) {
        return copies == null ? withBookies(draft, storing) : draft.copies(copies);
    }
}
