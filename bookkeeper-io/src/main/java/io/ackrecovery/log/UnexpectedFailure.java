package io.ackrecovery.log;

import org.jspecify.annotations.Nullable;

/** An exception whose meaning is unknown, so that no retry is known to help and no setting is known to be wrong. */
public final class UnexpectedFailure extends LogRefused {
    private static final long serialVersionUID = 1L;

    public UnexpectedFailure(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
