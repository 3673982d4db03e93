package io.ackrecovery.supervisor.policy;

import io.ackrecovery.supervisor.RecoveryCommand;

/**
 * The attempt ended because the supervisor sent {@link RecoveryCommand.GiveUp}. Handled by the supervisor, not by a {@link FailurePolicy};
 * the next attempt resumes.
 *
 * <p>As the cause of another failure, it says that the attempt has given up by itself because it must wait for other
 * recoveries. The next attempt then begins when the backoff is ended, or after the longest backoff.
 */
public final class AttemptGivenUp extends Exception {
    private static final long serialVersionUID = 1;

    public AttemptGivenUp(String message) {
        super(message);
    }

    /** Whether this is the direct cause of the failure. Safe for an exception whose methods throw. */
    public static boolean isCauseOf(Throwable failure) {
        return Causes.causeOf(failure) instanceof AttemptGivenUp;
    }
}
