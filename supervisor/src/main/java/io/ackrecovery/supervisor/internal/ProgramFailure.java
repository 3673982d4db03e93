package io.ackrecovery.supervisor.internal;

/**
 * Reports that a function of the program has thrown while the log called it. The policy's row for that exception applies
 * first. The supervisor shows this wrapper to no observer.
 */
public final class ProgramFailure extends Exception {
    private static final long serialVersionUID = 1L;

    private final Throwable thrown;
    private final Throwable classified;

    /** @param classified what the log has made of it */
    public ProgramFailure(Throwable thrown, Throwable classified) {
        super(classified.getMessage(), classified, false, false);
        this.thrown = thrown;
        this.classified = classified;
    }

    public Throwable thrown() {
        return thrown;
    }

    public Throwable classified() {
        return classified;
    }
}
