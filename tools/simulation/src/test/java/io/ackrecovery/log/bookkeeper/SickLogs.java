package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.ReadState;
import io.ackrecovery.log.ReadsInTurn;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** {@link SizedLogs} whose opens or reads fail until their cause ends. */
final class SickLogs implements PendingAckLogs {

    /** How long a call takes to fail, unless it hangs. */
    static final Duration REFUSAL = Duration.ofMillis(20);

    private static final ReadState AT_SILENT_BOOKIE = new ReadState() {
        @Override
        public Optional<String> awaitedStorage() {
            return Optional.of("bookie");
        }
    };

    enum Cause {
        OPEN_FAILS,
        READ_FAILS,
        /** A call that hangs goes on when its cause ends. */
        OPEN_HANGS,
        READ_HANGS;

        boolean hangs() {
            return this == OPEN_HANGS || this == READ_HANGS;
        }

        boolean isAtOpen() {
            return this == OPEN_FAILS || this == OPEN_HANGS;
        }
    }

    private record Sickness(Cause cause, CompletableFuture<Void> end) {}

    private final SizedLogs logs;
    private final Map<String, Sickness> sick = new HashMap<>();

    SickLogs(SizedLogs logs) {
        this.logs = logs;
    }

    void begin(String log, Cause cause) {
        sick.put(log, new Sickness(cause, new CompletableFuture<>()));
    }

    void end(String log) {
        sick.remove(log).end().complete(null);
    }

    @Override
    public CompletionStage<PendingAckLog> open(String name, Set<Long> abandoned) {
        if (!sick.containsKey(name)) {
            return logs.open(name, abandoned);
        }
        return call(name, true, () -> logs.open(name, abandoned)).thenApply(open -> new ForwardingLog(open) {
            @Override
            public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
                ReadsInTurn state = new ReadsInTurn();
                state.follow(LogRead.of(new CompletableFuture<>(), AT_SILENT_BOOKIE));
                return LogRead.of(call(name, false, () -> state.follow(open.read(from, maxEntries, maxBytes))), state);
            }
        });
    }

    private <T> CompletionStage<T> call(String log, boolean isOpen, Supplier<CompletionStage<T>> healthy) {
        Sickness sickness = sick.get(log);
        if (sickness == null || sickness.cause().isAtOpen() != isOpen) {
            return healthy.get();
        }
        if (sickness.cause().hangs()) {
            return sickness.end().thenCompose(ended -> healthy.get());
        }
        CompletableFuture<T> refused = new CompletableFuture<>();
        logs.after(REFUSAL.toNanos(), () -> refused.completeExceptionally(new LogUnavailable("refused", null)));
        return refused;
    }
}
