package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Bookies;
import io.ackrecovery.it.support.Expect;
import io.ackrecovery.it.support.LeakWatch;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecordingObserver.FailedAttempt;
import io.ackrecovery.it.support.RecordingTarget;
import io.ackrecovery.it.support.TappedLogs;
import io.ackrecovery.it.support.TestSupervisor;
import io.ackrecovery.it.support.WrittenEntries;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerHandle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Checks with Netty's leak detector that read buffers are released on every code path. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class BuffersIT {

    private static final int LOGS = 6;

    /** Memory that connections opened or lost during a test may use. The replays read ten times as much. */
    private static final long CONNECTION_BYTES = 64 * 1024;

    private static final String SMALL_BATCHES = "ack-recovery.store.max-batch-entries = 20";
    private static final String SHORT_TIMEOUT = "ack-recovery.store.read-timeout = 700ms";
    private static final String SHORT_BACKOFF = "ack-recovery.supervisor.backoff.max = 500ms";
    private static final ReadSettings READS = new ReadSettings(true, Duration.ofMillis(300));

    private Bookies bookies;
    private TappedLogs logs;

    @BeforeEach
    void start() throws Exception {
        bookies = new Bookies();
        logs = bookies.broker(READS);
    }

    @AfterEach
    void stop() {
        bookies.close();
    }

    private List<WrittenEntries> write(int entries) throws Exception {
        List<WrittenEntries> written = new ArrayList<>();
        for (int i = 0; i < LOGS; i++) {
            written.add(bookies.write(entries, 301));
        }
        return written;
    }

    @Test
    @Tag("I7")
    void anOutageDuringAReadLeaksNoBuffer() throws Exception {
        List<WrittenEntries> written = write(1_500);
        try (LeakWatch watch = new LeakWatch();
                TestSupervisor supervisor = new TestSupervisor(logs, SMALL_BATCHES, SHORT_TIMEOUT, SHORT_BACKOFF)) {
            List<RecordingTarget> targets = new ArrayList<>();
            List<CompletableFuture<Outcome>> recoveries = new ArrayList<>();
            CompletableFuture<Void> down = new CompletableFuture<>();
            for (WrittenEntries log : written) {
                RecordingTarget target = new RecordingTarget().holdUntil(10, down);
                targets.add(target);
                recoveries.add(supervisor.recover(log.log(), target));
                target.held().get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
            down.complete(null);
            bookies.bookKeeper().stopAllBookies();
            Pause.of(Duration.ofSeconds(2));
            bookies.bookKeeper().startAllBookies();
            watch.watch();

            for (int i = 0; i < LOGS; i++) {
                Expect.outcome(recoveries.get(i), Outcome.Complete.class);
                Expect.allApplied(targets.get(i), written.get(i));
            }
            assertThat(supervisor.observed().events(FailedAttempt.class)).isNotEmpty();
            assertAllReleased(watch);
        }
    }

    @Test
    @Tag("I7")
    void aCloseDuringAReplayLeaksNoBuffer() throws Exception {
        List<WrittenEntries> written = write(1_500);
        try (LeakWatch watch = new LeakWatch();
                TestSupervisor supervisor = new TestSupervisor(logs, SMALL_BATCHES)) {
            for (WrittenEntries log : written) {
                RecordingTarget target = new RecordingTarget().holdUntil(3, new CompletableFuture<>());
                CompletableFuture<Outcome> recovery = supervisor.recover(log.log(), target);
                target.held().get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                supervisor.closeRecovery(log.log());
                Expect.outcome(recovery, Outcome.Closed.class);
            }

            assertAllReleased(watch);
        }
    }

    /** Reads entry by entry: up to version 4.17.3, BookKeeper's client itself leaks a batch with a damaged entry. */
    @Test
    @Tag("I7")
    void damagedDigestsLeakNoBuffer() throws Exception {
        WrittenEntries written = bookies.write(1_500, 301);
        LedgerDamage.breakDigests(bookies.client(), written.ledgers().get(2));
        TappedLogs withoutBatchReads = bookies.broker(new ReadSettings(false, READS.batchTimeout()));
        RecordingTarget target = new RecordingTarget();
        try (LeakWatch watch = new LeakWatch();
                TestSupervisor supervisor = new TestSupervisor(withoutBatchReads, SMALL_BATCHES)) {
            Expect.outcome(supervisor.recover(written.log(), target), Outcome.Stopped.class);

            assertAllReleased(watch);
        }
    }

    private static void assertAllReleased(LeakWatch watch) {
        assertThat(watch.leaks()).isEmpty();
        Pause.until(() -> watch.pinnedBytes() < CONNECTION_BYTES);
    }

    /** Control: shows that the leak detector works. Runs last, because its leaks can be reported late. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aBufferThatIsNotReleasedIsDetected() throws Exception {
        WrittenEntries written = bookies.write(100, 301);
        try (LeakWatch watch = new LeakWatch()) {
            for (int i = 0; i < 100; i++) {
                readWithoutReleasing(written.ledgers().get(0));
            }

            assertThat(watch.leaks()).isNotEmpty();
            assertThat(watch.pinnedBytes()).isGreaterThan(CONNECTION_BYTES);
        }
    }

    private void readWithoutReleasing(long ledger) throws Exception {
        LedgerHandle handle = bookies.client().openLedgerNoRecovery(ledger, BookKeeper.DigestType.CRC32C, new byte[0]);
        handle.batchReadAsync(0, 50, 1 << 20).get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        handle.close();
    }
}
