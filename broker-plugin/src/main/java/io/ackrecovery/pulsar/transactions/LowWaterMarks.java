package io.ackrecovery.pulsar.transactions;

/** With the end of a transaction, Pulsar aborts the open ones of its coordinator up to the given low-water mark. */
public final class LowWaterMarks {

    /** Below every id, so it ends no other transaction. */
    public static final long KEEP_OTHERS = Long.MIN_VALUE;

    private LowWaterMarks() {}
}
