package io.ackrecovery.cli;

import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.store.internal.Advice;
import io.ackrecovery.store.internal.Problem;

/** The advice for a failure as one text, without commands. */
public final class Remedy {

    /** For a gap that was skipped. */
    public static final String OF_A_GAP = Advice.AFTER_A_GAP;

    private Remedy() {}

    /** For the log of a subscription. Returns null unless the failure is one of a log. */
    public static String of(Throwable cause) {
        return cause instanceof LogException ? of(cause, LogKind.PENDING_ACKS) : null;
    }

    public static String of(Throwable cause, LogKind kind) {
        Problem problem = Problem.of(cause);
        Long ledger = cause instanceof LogLoss loss && loss.gap() != null
                ? (Long) loss.gap().first().ledgerId()
                : null;
        return Advice.of(problem, Advice.Log.unnamed(kind), Advice.Known.offline(problem, ledger))
                .text();
    }
}
