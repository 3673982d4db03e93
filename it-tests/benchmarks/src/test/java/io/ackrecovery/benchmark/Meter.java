package io.ackrecovery.benchmark;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/** Adds up the time of repeated work in a process with brokers and their storage. Not thread-safe. */
final class Meter {
    /** The threads of bookies, ZooKeeper's server and the fixtures. */
    private static final Pattern NOT_OF_BROKER = Pattern.compile(
            "[Bb]ookie|db-storage|GarbageCollector|SyncThread|NIO|ProcessThread|RequestThrottler|tcp-relay|main$");

    private final Options options;
    private final Map<String, Double> byThread = new TreeMap<>();
    private long elapsedNanos;
    private long processNanos;
    private int runs;

    Meter(Options options) {
        this.options = options;
    }

    /** Shorter work mostly measures the JVM's compilers and collector. */
    boolean needsMore() {
        return runs == 0 || elapsedNanos < options.number("--min-seconds", 5) * 1e9;
    }

    <T> T measure(Callable<T> work) throws Exception {
        ThreadUse threads = ThreadUse.now();
        long process = ThreadUse.nanosOfProcess();
        long began = System.nanoTime();
        T result = work.call();
        elapsedNanos += System.nanoTime() - began;
        processNanos += ThreadUse.nanosOfProcess() - process;
        ThreadUse.now().since(threads).forEach((kind, use) -> byThread.merge(kind, use.nanos(), Double::sum));
        runs++;
        return result;
    }

    /** Means of the runs. The broker's time leaves out the JVM's own threads, and those that have ended. */
    Map<String, Double> cpuSeconds() {
        double broker = 0;
        for (Map.Entry<String, Double> kind : byThread.entrySet()) {
            broker += NOT_OF_BROKER.matcher(kind.getKey()).lookingAt() ? 0 : kind.getValue();
            if (Boolean.parseBoolean(options.text("--threads", "false")) && kind.getValue() > processNanos / 500.0) {
                System.err.printf("    %.3f s %s%n", kind.getValue() / runs / 1e9, kind.getKey());
            }
        }
        return new TreeMap<>(Map.of("broker CPU s", broker / runs / 1e9, "process CPU s", processNanos / 1e9 / runs));
    }
}
