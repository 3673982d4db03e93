package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * What the checkpoints of one broker share.
 *
 * @param timer runs a task after a delay
 * @param worker decodes and summarises entries
 * @param bufferedBytes the memory that all running attempts take
 * @param commitBytes the memory that all {@link CommitsAfterSeek} take
 */
record CheckpointSetup(
        CheckpointSettings settings,
        BiConsumer<Duration, Runnable> timer,
        Executor worker,
        Ticker ticker,
        AtomicLong bufferedBytes,
        AtomicLong commitBytes) {}
