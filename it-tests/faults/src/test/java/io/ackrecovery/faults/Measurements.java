package io.ackrecovery.faults;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** Connects consumers to the subscriptions that the application does not use, and measures the brokers and bookies once per second. */
final class Measurements {

    private static final int PROBES_PER_SECOND = 2;
    private static final int RECONNECT_SECONDS = 5;

    /** A bookie has one counter for successful reads and one for failed ones. */
    private static final Pattern READS = Pattern.compile("(?m)^bookkeeper_server_READ_ENTRY_count\\{.*} (\\d+)");

    /**
     * One second.
     *
     * @param at milliseconds since 1970
     * @param logLines written by the brokers
     * @param reads requests for entries that the bookies have reported in this second
     */
    record Second(long at, long logLines, long reads) {}

    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final PulsarCluster cluster;
    private final Writer writer;
    private final long[] read = new long[PulsarCluster.BROKERS.size()];
    /** By bookie: the last value of its counter. */
    private final Map<String, Long> counted = new ConcurrentHashMap<>();

    private final AtomicLong reads = new AtomicLong();

    Measurements(PulsarCluster cluster, Path file, IdleSubscriptions idle, DamagedLog damaged) throws IOException {
        this.cluster = cluster;
        writer = Files.newBufferedWriter(file);
        logLines();
        timer.scheduleAtFixedRate(idle::probe, 0, 1_000 / PROBES_PER_SECOND, TimeUnit.MILLISECONDS);
        // An application keeps trying, so a damaged log follows its topic to each new owner.
        timer.scheduleAtFixedRate(damaged::connect, 0, RECONNECT_SECONDS, TimeUnit.SECONDS);
        timer.scheduleAtFixedRate(this::measure, 1, 1, TimeUnit.SECONDS);
        countReads();
        // In the last second of each step.
        timer.scheduleAtFixedRate(this::countReads, Timeline.STEP - 1, Timeline.STEP, TimeUnit.SECONDS);
    }

    private void measure() {
        try {
            Second second = new Second(System.currentTimeMillis(), logLines(), reads.getAndSet(0));
            writer.write(new ObjectMapper().writeValueAsString(second) + "\n");
        } catch (IOException failed) {
            System.err.println("Not measured: " + failed);
        }
    }

    /** The reads of a bookie that does not answer are counted when it does. A restart resets its counter. */
    private void countReads() {
        for (String bookie : PulsarCluster.BOOKIES) {
            cluster.get(bookie, "/metrics").thenAccept(metrics -> {
                long count = READS.matcher(metrics.body())
                        .results()
                        .mapToLong(match -> Long.parseLong(match.group(1)))
                        .sum();
                Long before = counted.put(bookie, count);
                if (before != null) {
                    reads.addAndGet(count < before ? count : count - before);
                }
            });
        }
    }

    private long logLines() throws IOException {
        long lines = 0;
        for (int i = 0; i < read.length; i++) {
            try (InputStream log = Files.newInputStream(cluster.log(PulsarCluster.BROKERS.get(i)))) {
                log.skipNBytes(read[i]);
                byte[] added = log.readAllBytes();
                read[i] += added.length;
                for (byte each : added) {
                    lines += each == '\n' ? 1 : 0;
                }
            }
        }
        return lines;
    }

    void end() throws IOException, InterruptedException {
        timer.shutdown();
        timer.awaitTermination(10, TimeUnit.SECONDS);
        writer.close();
    }
}
