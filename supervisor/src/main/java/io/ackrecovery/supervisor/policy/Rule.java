package io.ackrecovery.supervisor.policy;

/**
 * The rule for one class of failure.
 *
 * @param kind the verdict once the failure is confirmed
 * @param confirmations how many further failures of the same class, in a row and without progress, confirm it; until then the recovery
 *     restarts with backoff. 0: no confirmation needed
 * @param targetUnknown whether the failure leaves the target in an unknown state. The recovery then refuses Retry and Skip and can only be
 *     closed
 */
public record Rule(Kind kind, int confirmations, boolean targetUnknown) {

    /** The verdict of a rule. */
    public enum Kind {
        COMPLETE("complete (partial)"),
        RESTART("restart with backoff"),
        STOP("stop"),
        STOP_OR_SKIP("stop; where skipping is allowed: skip, record the gap, continue"),
        RESTART_OR_SKIP("restart with backoff; where skipping is allowed: skip, record the gap, continue");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    public Rule {
        if (confirmations < 0) {
            throw new IllegalArgumentException("confirmations must be 0 or more: " + confirmations);
        }
        if (targetUnknown && (kind != Kind.STOP || confirmations > 0)) {
            throw new IllegalArgumentException("withTargetUnknown requires a stop rule without confirmations");
        }
    }

    /** End as partial: the rest belongs to another owner or is no longer needed. */
    public static Rule complete() {
        return new Rule(Kind.COMPLETE, 0, false);
    }

    /** Retry after a backoff, within the restart budget. */
    public static Rule restart() {
        return new Rule(Kind.RESTART, 0, false);
    }

    /** Stop: a retry cannot help. */
    public static Rule stop() {
        return new Rule(Kind.STOP, 0, false);
    }

    /** Data is lost: skip it if skipping is allowed and the recovery supports it; otherwise stop. */
    public static Rule stopOrSkip() {
        return new Rule(Kind.STOP_OR_SKIP, 0, false);
    }

    /** Data is missing, but may return: like {@link #stopOrSkip}, but retries instead of stopping. Counts towards no outage. */
    public static Rule restartOrSkip() {
        return new Rule(Kind.RESTART_OR_SKIP, 0, false);
    }

    public Rule withConfirmations(int furtherFailures) {
        return new Rule(kind, furtherFailures, targetUnknown);
    }

    public Rule withTargetUnknown() {
        return new Rule(kind, confirmations, true);
    }

    /** The verdict as shown in tables and logs. */
    public String text() {
        return targetUnknown ? kind.text + "; no retry, the target's state is unknown" : kind.text;
    }
}
