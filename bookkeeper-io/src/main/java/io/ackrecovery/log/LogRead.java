package io.ackrecovery.log;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The result of a read, with its {@link ReadState}. A stage that is derived from it, as by {@code thenApply}, has the
 * same state. So a {@link ForwardingLog} that changes a result keeps the state without further code.
 */
public final class LogRead<T> extends CompletableFuture<T> {

    private final ReadState state;

    private LogRead(ReadState state) {
        this.state = state;
    }

    /** Completes exactly as the result does. */
    public static <T> LogRead<T> of(CompletionStage<T> result, ReadState state) {
        LogRead<T> read = new LogRead<>(state);
        result.whenComplete((value, failure) -> {
            if (failure == null) {
                read.complete(value);
            } else {
                read.completeExceptionally(failure);
            }
        });
        return read;
    }

    /** {@link ReadState#UNKNOWN} for any other stage. */
    public static ReadState stateOf(CompletionStage<?> read) {
        return read instanceof LogRead<?> known ? known.state : ReadState.UNKNOWN;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new LogRead<>(state);
    }
}
