package io.ackrecovery.cli;

import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.OfflineAdvice;

/**
 * The advice for a failure as one text, without commands.
 *
 * @deprecated read the field {@code remedy} of a report
 */
@Deprecated
public final class Remedy {

    /** For a gap that was skipped. */
    public static final String OF_A_GAP = Advice.AFTER_A_GAP;

    private Remedy() {}

    /** For the log of a subscription. Returns null unless the failure is one of a log. */
    public static String of(Throwable cause) {
        return cause instanceof LogException ? of(cause, LogKind.PENDING_ACKS) : null;
    }

    public static String of(Throwable cause, LogKind kind) {
        return OfflineAdvice.of(cause, kind);
    }
}
