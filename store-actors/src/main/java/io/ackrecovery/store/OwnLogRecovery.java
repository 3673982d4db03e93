package io.ackrecovery.store;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.store.replay.StoreSettings;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/** A request that knows the skips of its recovery. The replay's actor adds to them, and any thread may read them. */
final class OwnLogRecovery implements LogRecovery {

    private final String logName;
    private final RecordHandler<?> handler;
    private final AtomicReference<ApprovedGaps> approved;
    private final boolean logKeepsSkips;

    /** @param logKeepsSkips false if the program stores them instead */
    OwnLogRecovery(String logName, RecordHandler<?> handler, ApprovedGaps earlier, boolean logKeepsSkips) {
        this.logKeepsSkips = logKeepsSkips;
        this.logName = Objects.requireNonNull(logName, "logName");
        this.handler = Objects.requireNonNull(handler, "handler");
        approved = new AtomicReference<>(Objects.requireNonNull(earlier, "skips"));
    }

    @Override
    public String logName() {
        return logName;
    }

    @Override
    public ApprovedGaps approved() {
        return Objects.requireNonNull(approved.get());
    }

    @Override
    public RecordHandler<?> records(StoreSettings settings) {
        return handler;
    }

    void onSkipped(ApprovedGaps skip) {
        approved.accumulateAndGet(skip, ApprovedGaps::and);
    }

    /** Skips that the program stores stay out of the log, so that one in a test cannot remember what the real one forgets. */
    PendingAckLogs withSkips(PendingAckLogs logs) {
        if (logKeepsSkips) {
            return logs;
        }
        return new PendingAckLogs() {
            @Override
            public CompletionStage<PendingAckLog> open(String name, Set<Long> abandoned) {
                return logs.open(name, abandoned).thenApply(OwnLogRecovery.this::withSkips);
            }

            @Override
            public CompletionStage<PendingAckLog> reopen(
                    String name, Set<Long> abandoned, PendingAckLog.Scope earlier) {
                return logs.reopen(name, abandoned, earlier).thenApply(OwnLogRecovery.this::withSkips);
            }
        };
    }

    private PendingAckLog withSkips(PendingAckLog opened) {
        return new ForwardingLog(opened) {
            @Override
            public ApprovedGaps approved() {
                return OwnLogRecovery.this.approved();
            }

            @Override
            public CompletionStage<Void> approve(ApprovedGaps gaps) {
                return CompletableFuture.completedFuture(null);
            }
        };
    }
}
