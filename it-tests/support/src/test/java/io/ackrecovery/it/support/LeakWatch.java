package io.ackrecovery.it.support;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Collects the reports of Netty's leak detector while open. Every buffer is tracked, which is slow. */
public final class LeakWatch extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    /** Number of garbage collections without a report after which there is no leak. */
    private static final int ROUNDS = 10;

    private final Logger detector = (Logger) LoggerFactory.getLogger(ResourceLeakDetector.class);
    private final Level levelBefore = detector.getLevel();
    private final ResourceLeakDetector.Level watchBefore = ResourceLeakDetector.getLevel();
    private final long pinnedBefore = PooledByteBufAllocator.DEFAULT.pinnedDirectMemory();
    private final List<String> leaks = new CopyOnWriteArrayList<>();

    public LeakWatch() {
        setContext(detector.getLoggerContext());
        start();
        detector.setLevel(Level.ERROR);
        detector.setAdditive(false);
        detector.addAppender(this);
        // Buffers that earlier tests in this process have leaked are reported only now.
        leaks();
        leaks.clear();
        watch();
    }

    /** Enables the detector. Call this again after starting a bookie or client, because each of them disables it. */
    public void watch() {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    }

    @Override
    protected void append(ILoggingEvent event) {
        leaks.add(event.getFormattedMessage());
    }

    /** The leaks found so far, with the last access to each buffer. Netty reports a leak when the next buffer is allocated. */
    public List<String> leaks() {
        for (int round = 0; round < ROUNDS && leaks.isEmpty(); round++) {
            System.gc();
            Pause.of(Duration.ofMillis(50));
            ByteBufAllocator.DEFAULT.buffer().release();
            PooledByteBufAllocator.DEFAULT.directBuffer().release();
        }
        return List.copyOf(leaks);
    }

    /** Growth of the memory in use in the buffer pool since this object was created. */
    public long pinnedBytes() {
        return PooledByteBufAllocator.DEFAULT.pinnedDirectMemory() - pinnedBefore;
    }

    @Override
    public void close() {
        detector.detachAppender(this);
        detector.setAdditive(true);
        detector.setLevel(levelBefore);
        ResourceLeakDetector.setLevel(watchBefore);
        stop();
    }
}
