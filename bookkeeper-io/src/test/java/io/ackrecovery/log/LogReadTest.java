package io.ackrecovery.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.bookkeeper.Stages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class LogReadTest {
    private static final ReadState QUEUED = new ReadState() {
        @Override
        public boolean isQueued() {
            return true;
        }
    };

    private final CompletableFuture<String> result = new CompletableFuture<>();
    private final LogRead<String> read = LogRead.of(result, QUEUED);

    @Test
    void aDerivedStageKeepsTheState() {
        CompletionStage<Integer> derived = Stages.classified(
                read.thenApply(String::length)
                        .whenComplete((length, failure) -> {})
                        .exceptionallyCompose(CompletableFuture::failedFuture),
                FailureContext.of("log", "read"));

        result.complete("four");

        assertThat(LogRead.stateOf(derived)).isSameAs(QUEUED);
        assertThat(Answers.of(derived)).isEqualTo(4);
    }

    @Test
    void aFailureIsNotWrapped() {
        LogUnavailable failure = new LogUnavailable("away", null);

        result.completeExceptionally(failure);

        assertThat(Answers.failure(read, LogUnavailable.class)).isSameAs(failure);
    }

    @Test
    void anyOtherStageHasNoState() {
        assertThat(LogRead.stateOf(result)).isSameAs(ReadState.UNKNOWN);
    }

    @Test
    void readsInTurnHaveTheStateOfTheLatest() {
        ReadsInTurn reads = new ReadsInTurn();

        reads.follow(read);
        assertThat(reads.isQueued()).isTrue();
        reads.follow(result);
        assertThat(reads.isQueued()).isFalse();
    }
}
