package io.ackrecovery.store;

import io.ackrecovery.log.LogClosed;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryLogger;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does not warn about a replay that ends because its own side has closed the log, as the unload of a topic does. */
final class ReplayLogger extends RecoveryLogger {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryLogger.class);

    private final @Nullable String ofBroker;

    /** @param ofBroker the remedy for every stop, or null outside a broker */
    ReplayLogger(int warningsPerSecond, Ticker ticker, @Nullable String ofBroker) {
        super(warningsPerSecond, ticker, LOG);
        this.ofBroker = ofBroker;
    }

    @Override
    protected String remedy(boolean canRetry, boolean canSkip) {
        return ofBroker == null ? super.remedy(canRetry, canSkip) : ofBroker;
    }

    @Override
    public void ended(String id, Outcome outcome, int attempts, Duration took) {
        if (outcome instanceof Outcome.Partial partial
                && partial.cause() instanceof LogClosed
                && partial.gaps().isEmpty()) {
            LOG.info(
                    "Recovery closed: id={}, entries={}, attempts={}, cause={}",
                    id,
                    partial.progress().applied(),
                    attempts,
                    Causes.text(partial.cause()));
        } else {
            super.ended(id, outcome, attempts, took);
        }
    }
}
