package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Keeps the failure of a replay's latest read, also across opens of its log. A replay stores a skip before it reads
 * again, so this is the failure that it has skipped. Thread-safe.
 */
final class LatestFailure {

    /** One for each read, so that a late answer does not replace that of a later read. */
    private volatile AtomicReference<LogException> latest = new AtomicReference<>();

    /** Empty unless that read has failed at a gap. */
    Optional<LogException> get() {
        return Optional.ofNullable(latest.get()).filter(failure -> failure.gap() != null);
    }

    PendingAckLog observing(PendingAckLog replayed) {
        return new ForwardingLog(replayed) {
            @Override
            public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
                AtomicReference<LogException> ofRead = new AtomicReference<>();
                latest = ofRead;
                return Stages.classified(
                        super.read(from, maxEntries, maxBytes).whenComplete((batch, failure) -> {
                            if (failure != null && Causes.unwrap(failure) instanceof LogException failed) {
                                ofRead.set(failed);
                            }
                        }),
                        FailureContext.of(name(), "read from " + from));
            }

            @Override
            public CompletionStage<Set<LogPosition>> unreadableFrom(
                    LogPosition entry, boolean orUnavailable, Duration patience) {
                AtomicReference<LogException> ofRead = latest;
                return Stages.classified(
                        super.unreadableFrom(entry, orUnavailable, patience).thenApply(entries -> {
                            if (!orUnavailable && entries.size() > 1 && ofRead.get() instanceof EntryLost lost) {
                                ofRead.set(lost.extendedTo(entries));
                            }
                            return entries;
                        }),
                        FailureContext.of(name(), "find the unreadable entries from " + entry));
            }
        };
    }
}
