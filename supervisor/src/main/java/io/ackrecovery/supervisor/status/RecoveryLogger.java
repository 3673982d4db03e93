package io.ackrecovery.supervisor.status;

import io.ackrecovery.supervisor.internal.TargetFailure;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.policy.Verdict;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs recoveries: a WARN for each failed attempt that is retried, an ERROR for each stop, a WARN for each partial and an INFO for each
 * complete recovery. During an outage the WARNs for attempts are rate-limited across all recoveries. Stack traces are logged at DEBUG.
 */
public class RecoveryLogger implements RecoveryObserver {
    private final Logger log;
    private final LineLimit limit;
    private final Map<String, Class<?>> missingRows = new HashMap<>();
    private final Map<String, String> remedies = new HashMap<>();
    private boolean outage;

    /**
     * Creates the observer of one supervisor. It logs to the logger of this class.
     *
     * @param warningsPerSecond limit for WARNs of failed attempts during an outage
     */
    public RecoveryLogger(int warningsPerSecond, Ticker ticker) {
        this(warningsPerSecond, ticker, LoggerFactory.getLogger(RecoveryLogger.class));
    }

    public RecoveryLogger(int warningsPerSecond, Ticker ticker, Logger log) {
        this.limit = new LineLimit(warningsPerSecond, Duration.ofSeconds(1), ticker);
        this.log = log;
    }

    @Override
    public void attemptFailed(String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        boolean failed = !(cause instanceof AttemptGivenUp);
        if (failed && verdict instanceof Verdict.Restart restart && (!outage || limit.tryAcquire())) {
            log.warn(
                    "Recovery attempt failed, retrying in {}: id={}, attempt={}, cause={}{}",
                    text(restart.after()),
                    id,
                    attempt,
                    Causes.text(cause),
                    suppressed());
        }
        log.debug("Recovery attempt failed: id={}, attempt={}, verdict={}", id, attempt, verdict, cause);
    }

    @Override
    public void rowMissing(String id, Class<?> type) {
        missingRows.put(id, type);
    }

    @Override
    public void stopping(String id, boolean canRetry, boolean canSkip) {
        remedies.put(id, remedy(canRetry, canSkip));
    }

    /** The last sentence of the line about a stop. */
    protected String remedy(boolean canRetry, boolean canSkip) {
        return canSkip
                ? "Retry or skip it"
                : canRetry ? "Correct the cause, and retry it" : "Close it, and start a new recovery with a new target";
    }

    @Override
    public void skipped(String id, Gap gap) {
        log.debug("Recovery skipped a gap: id={}, gap={}", id, gap);
    }

    @Override
    public void ended(String id, Outcome outcome, int attempts, Duration took) {
        Class<?> withoutRow = missingRows.remove(id);
        if (outcome instanceof Outcome.Complete complete) {
            log.info(
                    "Recovery complete: id={}, entries={}, attempts={}, duration={}",
                    id,
                    complete.progress().applied(),
                    attempts,
                    text(took));
        } else if (outcome instanceof Outcome.Partial partial) {
            log.warn(
                    "Recovery partial: id={}, entries={}, gaps={}{}, attempts={}, duration={}, cause={}",
                    id,
                    partial.progress().applied(),
                    partial.gaps().size(),
                    partial.gaps().isEmpty()
                            ? ""
                            : " (first: " + partial.gaps().get(0).where() + ")",
                    attempts,
                    text(took),
                    partial.cause() == null ? "skipped gaps" : Causes.text(partial.cause()));
        } else if (outcome instanceof Outcome.Stopped stopped) {
            // The failure of a target names its missing row itself.
            log.error(
                    "Recovery stopped: id={}, entries={}, attempts={}, cause={}.{} {}",
                    id,
                    stopped.progress().applied(),
                    attempts,
                    Causes.text(stopped.cause()),
                    withoutRow == null || stopped.cause() instanceof TargetFailure
                            ? ""
                            : " The policy has no row for " + Causes.nameOf(withoutRow) + ".",
                    Objects.requireNonNullElse(remedies.remove(id), remedy(true, true)));
        } else {
            log.debug("Recovery ended: id={}, attempts={}, outcome={}", id, attempts, outcome);
        }
    }

    @Override
    public void closeOverdue(String id) {
        log.warn("Recovery did not close within ack-recovery.supervisor.close-timeout, stopped its actor: id={}", id);
    }

    @Override
    public void outageBegan(int failing) {
        outage = true;
        log.warn(
                "Outage detected: {} recoveries are failing. Until it ends, each is retried at least once per"
                        + " backoff.max; others are not limited",
                failing);
    }

    @Override
    public void outageEnded(Duration lasted) {
        outage = false;
        log.info("Outage ended after {}{}", text(lasted), suppressed());
    }

    private String suppressed() {
        int count = limit.takeSuppressed();
        return count == 0 ? "" : " (" + count + " more warnings suppressed)";
    }

    private static String text(Duration duration) {
        return duration.toMillis() + " ms";
    }
}
