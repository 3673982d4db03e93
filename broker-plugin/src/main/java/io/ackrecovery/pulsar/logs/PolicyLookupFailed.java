package io.ackrecovery.pulsar.logs;

/** The cause of an attempt that has failed before it asked any bookie, because Pulsar gave no configuration for its log. */
public final class PolicyLookupFailed extends Exception {
    private static final long serialVersionUID = 1L;

    PolicyLookupFailed(Throwable cause) {
        super(null, cause, false, false);
    }
}
