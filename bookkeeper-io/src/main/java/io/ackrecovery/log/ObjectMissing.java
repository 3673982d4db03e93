package io.ackrecovery.log;

/**
 * Tiered storage has not found an offloaded ledger. It can be skipped like any lost ledger, but it may return: a gateway
 * without a route gives the same answer as a bucket without the object.
 */
public final class ObjectMissing extends LedgerLost {
    private static final long serialVersionUID = 1L;

    public ObjectMissing(String message, LogGap gap, Throwable cause) {
        super(message, gap, cause);
    }
}
