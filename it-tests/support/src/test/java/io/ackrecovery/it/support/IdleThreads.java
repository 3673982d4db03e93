package io.ackrecovery.it.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Asks Linux which threads of this process have work. The JVM cannot say that: it calls a thread waiting until the
 * thread has got a processor, which can take long on a busy machine.
 */
final class IdleThreads {
    private static final Path THREADS = Path.of("/proc/self/task");
    private static final Path OWN_THREAD = Path.of("/proc/thread-self");

    /** Nothing waits for the JVM's compilers, and they work for seconds. Linux cuts their names. */
    private static final String COMPILER = " CompilerThre)";

    private IdleThreads() {}

    static boolean isAvailable() {
        return Files.exists(OWN_THREAD);
    }

    /** Returns when it has seen each other thread sleep once. */
    static void await(Duration timeout) throws IOException, InterruptedException, TimeoutException {
        long began = System.nanoTime();
        Path own = OWN_THREAD.toRealPath().getFileName();
        List<Path> others;
        try (Stream<Path> threads = Files.list(THREADS)) {
            others = threads.filter(thread -> !thread.endsWith(own)).toList();
        }
        for (Path thread : others) {
            while (hasWork(thread)) {
                if (System.nanoTime() - began > timeout.toNanos()) {
                    throw new TimeoutException("the thread " + thread + " does not stop working");
                }
                TimeUnit.MILLISECONDS.sleep(1);
            }
        }
    }

    private static boolean hasWork(Path thread) {
        try {
            String status = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
            // The state follows the name: R runs or waits for a processor, and D waits for a disk.
            char state = status.charAt(status.lastIndexOf(')') + 2);
            return (state == 'R' || state == 'D') && !status.contains(COMPILER);
        } catch (IOException ended) {
            return false;
        }
    }
}
