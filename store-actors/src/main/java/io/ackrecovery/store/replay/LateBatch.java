package io.ackrecovery.store.replay;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A batch that has outlasted its attempt, and that the target could not give back. It can take effect until it is answered. */
final class LateBatch<R> {

    private final RecordHandler<R> records;
    private final DecodedBatch<R> batch;
    private Message.@Nullable LateAnswer answer;

    LateBatch(RecordHandler<R> records, DecodedBatch<R> batch) {
        this.records = records;
        this.batch = batch;
    }

    void onAnswer(Message.LateAnswer given) {
        answer = given;
    }

    boolean isAnswered() {
        return answer != null;
    }

    /** Counts what the target has applied as progress of this attempt. Returns the failure if its answer does not say that. */
    Optional<ReplayTargetFailed> count(Setup setup, Replay replay, int attempt) {
        return new CurrentBatch<>(setup, replay, attempt, records)
                .countLate(batch, Objects.requireNonNull(answer).failure());
    }
}
