package io.ackrecovery.store;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.record.TopicPosition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** @deprecated use {@link PendingAckTarget}, which has the same contract */
@Deprecated
public interface ReplayTarget {

    CompletionStage<Void> apply(List<ReplayEntry> entries);

    default Optional<TopicPosition> settled() {
        return Optional.empty();
    }

    default Optional<Appended> appended() {
        return Optional.empty();
    }

    record Appended(LogPosition upTo, TopicPosition highestAcked) {}
}
