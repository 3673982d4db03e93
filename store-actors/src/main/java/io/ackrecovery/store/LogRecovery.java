package io.ackrecovery.store;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.store.replay.LogReplay;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.store.replay.StoreSettings;
import io.ackrecovery.supervisor.RecoveryFactory;
import io.ackrecovery.supervisor.internal.OwnDeadlines;

/** A request to replay one log. Each kind of log has its own records. */
public interface LogRecovery extends OwnDeadlines {

    /** The name with which the log is opened. Two requests must not use the same log at the same time. */
    String logName();

    /** Gaps that may be skipped without asking, in addition to those stored with the log. */
    ApprovedGaps approved();

    /** Like {@link #approved()}, but these gaps are not skipped while they are only unavailable. */
    default ApprovedGaps approvedIfLost() {
        return ApprovedGaps.NONE;
    }

    /** Decodes and applies the records. Called for each actor of the recovery. */
    RecordHandler<?> records(StoreSettings settings);

    /**
     * The same request for only the entries after this one. Earlier ones are not read. A log that begins later is replayed from
     * its beginning. The recovery stops if the log ends before this position, or if it lists its ledger and that is lost.
     * Call this last: a request that wraps the result stops its recovery.
     *
     * @param applied the last entry that the program has applied; {@link LogPosition#EARLIEST} if there is none
     */
    default LogRecovery after(LogPosition applied) {
        return new LaterRecovery(this, applied);
    }

    /**
     * Like {@link #of(String, RecordHandler)}, but the program stores the skips, and the log neither keeps nor adds any.
     * {@link #approved()} returns these skips and those that the recovery has made since.
     *
     * @param skips what earlier recoveries have skipped; {@link ApprovedGaps#NONE} at first
     */
    static LogRecovery of(String logName, RecordHandler<?> handler, ApprovedGaps skips) {
        return new OwnLogRecovery(logName, handler, skips, false);
    }

    /**
     * Returns a request to replay the log into this handler, which must not be shared with another request. {@link #approved()}
     * returns the skips that the recovery has made. A log that keeps skips stores them too.
     */
    static LogRecovery of(String logName, RecordHandler<?> handler) {
        return new OwnLogRecovery(logName, handler, ApprovedGaps.NONE, true);
    }

    /**
     * Creates the factory of the actors that replay the logs, for a {@link io.ackrecovery.supervisor.RecoverySupervisor}. {@link
     * PendingAckFailurePolicy} has a verdict for each failure that they report.
     */
    static <R extends LogRecovery> RecoveryFactory<R> factory(PendingAckLogs logs, StoreSettings settings) {
        return (id, request, supervisor) -> {
            LogRecovery whole = request instanceof LaterRecovery later ? later.whole() : request;
            PendingAckLogs all = whole instanceof OwnLogRecovery own ? own.withSkips(logs) : logs;
            return LogReplay.create(
                    id,
                    whole.logName(),
                    whole.approved(),
                    whole.approvedIfLost(),
                    skip -> {
                        if (whole instanceof OwnLogRecovery own) {
                            own.onSkipped(skip);
                        }
                    },
                    whole.records(settings),
                    request instanceof LaterRecovery later ? new LogsAfter(all, later.applied()) : all,
                    settings,
                    supervisor);
        };
    }
}
