package io.ackrecovery.log;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The state of a read that makes other reads, one after the other. Thread-safe. */
public final class ReadsInTurn implements ReadState {

    private volatile ReadState current = UNKNOWN;

    /** From now on, this has the state of that read. Returns the read. */
    public <T> CompletionStage<T> follow(CompletionStage<T> read) {
        current = LogRead.stateOf(read);
        return read;
    }

    @Override
    public Duration failoverTime() {
        return current.failoverTime();
    }

    @Override
    public boolean isQueued() {
        return current.isQueued();
    }

    @Override
    public boolean isHeldBack() {
        return current.isHeldBack();
    }

    @Override
    public Optional<String> awaitedStorage() {
        return current.awaitedStorage();
    }

    @Override
    public @Nullable LogGap unavailableFrom(LogPosition from, PendingAckLog log) {
        return current.unavailableFrom(from, log);
    }
}
