package io.ackrecovery.pulsar.checkpoint;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/** Checkpoints for the size of short logs, and after seeks. */
final class TestSettings {
    static final CheckpointSettings EAGER = new CheckpointSettings(
            true,
            true,
            true,
            100,
            1 << 20,
            Duration.ofSeconds(1),
            Duration.ofMillis(50),
            20_000,
            Duration.ofMinutes(1));

    private TestSettings() {}

    static CheckpointSetup setup(BiConsumer<Duration, Runnable> timer, Executor worker) {
        return new CheckpointSetup(EAGER, timer, worker, () -> 0, new AtomicLong(), new AtomicLong());
    }
}
