package io.ackrecovery.supervisor.policy;

import java.util.concurrent.TimeoutException;

/** An attempt of a program's own actor made no progress for {@code attempt-timeout}. The policy gives the verdict. */
public final class AttemptTimedOut extends TimeoutException {
    private static final long serialVersionUID = 1;

    public AttemptTimedOut(String message) {
        super(message);
    }
}
