package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stops the demo with signals, and starts it with unreachable metadata. */
@Tag("long")
@Tag("weekly")
class DemoProcessIT {

    private static final Duration SHUTDOWN_LIMIT = Duration.ofSeconds(5);

    @TempDir
    private Path folder;

    @Test
    void stopsWhileStarting() throws Exception {
        try (JavaProcess demo = JavaProcess.demo(folder)) {
            Pause.until(() -> hasFile(demo, "current"));

            assertStops(demo, "TERM", 143);
        }
    }

    @Test
    void stopsWhileWriting() throws Exception {
        try (JavaProcess demo = JavaProcess.demo(folder, "--entries", "1000000")) {
            Pause.until(() -> hasFile(demo, "0.log"));

            assertStops(demo, "TERM", 143);
        }
    }

    @Test
    void stopsDuringTheOutage() throws Exception {
        try (JavaProcess demo = JavaProcess.demo(folder, "--logs", "8", "--entries", "200", "--outage", "600")) {
            Pause.until(() -> demo.err().stream().anyMatch(line -> line.startsWith("All bookies are down")));

            assertStops(demo, "TERM", 143);
        }
    }

    @Test
    void stopsOnCtrlC() throws Exception {
        assumeFalse(interruptsAreIgnored(), "started in the background of a shell, so SIGINT is ignored");
        try (JavaProcess demo = JavaProcess.demo(folder, "--entries", "1000000")) {
            Pause.until(() -> hasFile(demo, "metadata"));

            assertStops(demo, "INT", 130);
        }
    }

    @Test
    void reportsUnreachableMetadataInOneLine() throws Exception {
        long start = System.nanoTime();
        try (JavaProcess demo = JavaProcess.demo(
                folder, "--metadata-url", "zk:127.0.0.1:1/x", "--set", "ack-recovery.store.open-timeout=2s")) {
            assertThat(demo.awaitExit()).isEqualTo(3);

            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(20));
            assertThat(demo.out()).isEmpty();
            assertThat(demo.err()).hasSize(2).last().asString().contains("zk:127.0.0.1:1/x");
            assertThat(demo.temporary()).isEmptyDirectory();
        }
    }

    private static void assertStops(JavaProcess demo, String signal, int code) throws Exception {
        long signalledAt = System.nanoTime();
        demo.signal(signal);

        assertThat(demo.awaitExit()).isEqualTo(code);
        assertThat(Duration.ofNanos(System.nanoTime() - signalledAt)).isLessThan(SHUTDOWN_LIMIT);
        assertThat(demo.temporary()).isEmptyDirectory();
        assertThat(demo.out()).isEmpty();
        assertThat(demo.err()).first().asString().startsWith("Starting embedded bookies");
    }

    private static boolean hasFile(JavaProcess demo, String name) throws IOException {
        try (Stream<Path> files = Files.walk(demo.temporary())) {
            return files.anyMatch(file -> file.endsWith(name));
        } catch (UncheckedIOException vanished) {
            return false;
        }
    }

    /** Whether this process, and so the demo, ignores SIGINT. Only Linux provides this information. */
    private static boolean interruptsAreIgnored() throws IOException {
        Path status = Path.of("/proc/self/status");
        if (!Files.exists(status)) {
            return false;
        }
        return Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("SigIgn:"))
                .anyMatch(line -> (Long.parseUnsignedLong(line.substring(7).strip(), 16) & 2) != 0);
    }
}
