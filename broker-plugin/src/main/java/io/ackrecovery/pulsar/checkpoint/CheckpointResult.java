package io.ackrecovery.pulsar.checkpoint;

/** How a {@link CheckpointAttempt} has ended. The log is usable after each of these. */
sealed interface CheckpointResult {
    /** The checkpoint and the trim are durable. */
    record Shortened(long entriesBefore, long entriesAfter, long positions) implements CheckpointResult {}

    /** The log has no acknowledgement that the seek has undone. */
    record Unchanged() implements CheckpointResult {}

    /** Nothing was written, and another attempt with the same entries would end in the same way. */
    record Declined(String reason) implements CheckpointResult {}

    /** Nothing was written, for a reason that passes. */
    record Postponed(String reason) implements CheckpointResult {}

    /** Any part of the checkpoint may have been written. */
    record Failed(String reason) implements CheckpointResult {}
}
