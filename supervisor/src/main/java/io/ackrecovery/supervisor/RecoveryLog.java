package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.RecoveryLogger;
import org.slf4j.Logger;

/** @deprecated use {@link RecoveryLogger} */
@Deprecated
public final class RecoveryLog extends RecoveryLogger {

    public RecoveryLog(int warningsPerSecond, Ticker ticker) {
        super(warningsPerSecond, ticker);
    }

    public RecoveryLog(int warningsPerSecond, Ticker ticker, Logger log) {
        super(warningsPerSecond, ticker, log);
    }
}
