package io.ackrecovery.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.LocalZooKeeper;
import io.ackrecovery.it.support.TestSupervisor;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.store.FoldingTarget;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.commons.io.FileUtils;

/**
 * Skips ledgers with the quorums 3/2/2 after two bookies are wiped, and again after the third. The replay runs in a
 * separate process with a small heap, and without backoff, which would hide how its time grows.
 */
final class SkipBenchmark {

    private static final int ROUNDS = 3;
    private static final String SIZES = "5000,15000,50000";

    private SkipBenchmark() {}

    static void run(Options options) throws Exception {
        Path data = Files.createTempDirectory("skip-benchmark");
        try (LocalZooKeeper zooKeeper = new LocalZooKeeper();
                EmbeddedBookKeeper bookKeeper = EmbeddedBookKeeper.builder()
                        .bookies(3)
                        .dataDirectory(data)
                        .metadataUrl(zooKeeper.url("/skip"))
                        .start()) {
            for (String size : options.list("--entries", SIZES)) {
                LongLog.write(bookKeeper, LongLog.config(bookKeeper).setEnsembleSize(3), size, Integer.parseInt(size));
            }
            wipe(bookKeeper, data, 0);
            for (int bookie = 1; bookie < 3; bookie++) {
                wipe(bookKeeper, data, bookie);
                int heap = options.number("--heap", 64);
                int exit = HeapBenchmark.child(
                        heap,
                        "skip-child",
                        "--metadata",
                        zooKeeper.url("/skip"),
                        "--entries",
                        options.text("--entries", SIZES));
                System.out.printf(
                        "%d wiped bookies with a heap of %d MiB: %s%n", bookie + 1, heap, exit == 0 ? "ran" : "FAILED");
            }
        } finally {
            FileUtils.deleteDirectory(data.toFile());
        }
    }

    private static void wipe(EmbeddedBookKeeper bookKeeper, Path data, int bookie) throws Exception {
        bookKeeper.stopBookie(bookie);
        FileUtils.deleteDirectory(data.resolve("bookie-" + bookie).toFile());
        bookKeeper
                .metadataStore()
                .delete("/ledgers/cookies/bookie-" + bookie, Optional.empty())
                .get();
        bookKeeper.startBookie(bookie);
    }

    static void child(Options options) throws Exception {
        PendingAckLogs stored = HeapBenchmark.connect(options.text("--metadata", ""));
        PendingAckLogs logs = (name, abandoned) -> stored.open(name, abandoned).thenApply(NeverApproved::new);
        List<String> sizes = options.list("--entries", SIZES);
        for (String warmUp : sizes) {
            replay(logs, warmUp);
        }
        double ofFirst = 0;
        for (String size : sizes) {
            List<Run> runs = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                runs.add(replay(logs, size));
            }
            runs.sort(Comparator.comparingDouble(Run::seconds));
            Run median = runs.get(ROUNDS / 2);
            double perEntry = median.seconds() / Integer.parseInt(size);
            ofFirst = ofFirst == 0 ? perEntry : ofFirst;
            System.out.printf(
                    "%6s entries: %.2f s, %.2f times the first size's time per entry, %d attempts, %s%n",
                    size,
                    median.seconds(),
                    perEntry / ofFirst,
                    median.status().attempts(),
                    median.status().gaps());
        }
    }

    private record Run(double seconds, RecoveryStatus status) {}

    private static Run replay(PendingAckLogs logs, String size) throws Exception {
        String name = LongLog.nameOf(size);
        try (TestSupervisor supervisor = TestSupervisor.unobserved(logs, "ack-recovery.supervisor.backoff.min = 1ms")) {
            FoldingTarget target = new FoldingTarget();
            long began = System.nanoTime();
            supervisor.recover(name, target, true).get();
            Run run = new Run(
                    (System.nanoTime() - began) / 1e9, supervisor.status(name).orElseThrow());
            assertThat(run.status().gaps())
                    .extracting(Gap::entries)
                    .containsExactly(Long.parseLong(size) - target.entriesApplied());
            return run;
        }
    }

    /** Each round decides and stores its skip again. */
    private static final class NeverApproved extends ForwardingLog {
        NeverApproved(PendingAckLog log) {
            super(log);
        }

        @Override
        public ApprovedGaps approved() {
            return ApprovedGaps.NONE;
        }
    }
}
