package io.ackrecovery.store.replay;

import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.ReadState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The answers that a log on bookies can give, and one in memory cannot. A test may change them at any time. */
final class ScriptedLog {

    Supplier<List<LogGap>> givenUp = List::of;
    List<Long> missingLedgers = List.of();
    Optional<LogPosition> end = Optional.empty();
    BiFunction<PendingAckLog, LogPosition, LogGap> unavailable = PendingAckLog::restOfLedger;
    CompletionStage<Set<LogPosition>> unreadable = CompletableFuture.completedFuture(Set.of());
    Duration failover = Duration.ZERO;
    boolean isQueued;

    private final ReadState state = new ReadState() {
        @Override
        public LogGap unavailableFrom(LogPosition from, PendingAckLog log) {
            return unavailable.apply(log, from);
        }

        @Override
        public Duration failoverTime() {
            return failover;
        }

        @Override
        public boolean isQueued() {
            return isQueued;
        }

        @Override
        public Optional<String> awaitedStorage() {
            return Optional.of("bookie");
        }
    };

    PendingAckLogs around(PendingAckLogs logs) {
        return (name, abandoned) -> logs.open(name, abandoned).thenApply(this::wrap);
    }

    private PendingAckLog wrap(PendingAckLog real) {
        return new ForwardingLog(real) {
            @Override
            public List<LogGap> givenUp() {
                return givenUp.get();
            }

            @Override
            public List<Long> missingLedgers() {
                return missingLedgers;
            }

            @Override
            public LogPosition end() {
                return end.orElseGet(real::end);
            }

            @Override
            public CompletionStage<Set<LogPosition>> unreadableFrom(
                    LogPosition entry, boolean orUnavailable, Duration patience) {
                return LogRead.of(unreadable, state);
            }

            @Override
            public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
                return LogRead.of(real.read(from, maxEntries, maxBytes), state);
            }
        };
    }
}
