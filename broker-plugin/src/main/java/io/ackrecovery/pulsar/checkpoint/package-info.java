/**
 * Checkpoints of pending-ack logs: a shorter log with the same effect is appended, and the old entries are trimmed.
 *
 * <p>Start with {@code LogSummary}, which decides what is written, and {@code CheckpointAttempt}, which reads, writes
 * and trims. {@code CheckpointedLog} is what a store sees, and {@code CheckpointSchedule} paces all logs of a broker.
 */
@NullMarked
package io.ackrecovery.pulsar.checkpoint;

import org.jspecify.annotations.NullMarked;
