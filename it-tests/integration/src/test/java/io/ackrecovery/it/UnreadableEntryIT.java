package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Bookies;
import io.ackrecovery.it.support.Expect;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecordingObserver;
import io.ackrecovery.it.support.RecordingTarget;
import io.ackrecovery.it.support.TappedLogs;
import io.ackrecovery.it.support.TestSupervisor;
import io.ackrecovery.it.support.WrittenEntries;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.BookieDisk;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All reads of one entry fail. It counts as lost if its bookies work, and is retried while one of them is down. */
@Tag("slow")
class UnreadableEntryIT {

    private static final String[] FAST_RETRIES = {
        "ack-recovery.supervisor.backoff { min = 5ms, max = 20ms }",
        "ack-recovery.store { max-batch-entries = 20, suspect-after = 3 }"
    };

    private final Map<BookieId, BookieDisk> disks = new HashMap<>();
    private Bookies bookies;
    private WrittenEntries written;
    private LogPosition bad;
    private TappedLogs logs;

    @BeforeEach
    void makeAnEntryUnreadable() throws Exception {
        bookies = new Bookies();
        written = bookies.write(120, 50);
        bad = written.positions().get(33);
        logs = bookies.broker().onReadsOf(bad, Fault.fail(new LogUnavailable("out", null)));
        for (BookieServer bookie : Bookies.running(bookies.bookKeeper())) {
            BookieDisk disk = new BookieDisk(bookie);
            disk.makeUnreadable(bad.ledgerId(), bad.entryId());
            disks.put(bookie.getBookieId(), disk);
        }
    }

    @AfterEach
    void stop() {
        bookies.close();
    }

    private List<BookieId> bookiesOfTheEntry() throws Exception {
        return bookies.client().getLedgerMetadata(bad.ledgerId()).get().getEnsembleAt(bad.entryId());
    }

    @Test
    @Tag("I1")
    void theReplayStopsAtTheEntryAndReportsTheEvidence() throws Exception {
        RecordingTarget target = new RecordingTarget();
        try (TestSupervisor supervisor = new TestSupervisor(logs, FAST_RETRIES)) {
            Outcome.Stopped stopped = Expect.outcome(supervisor.recover(written.log(), target), Outcome.Stopped.class);

            assertThat(stopped.cause())
                    .isInstanceOf(EntryLost.class)
                    .hasMessageContaining("entry " + bad + " could not be read in 5 attempts in a row without progress")
                    .hasMessageContaining("on the same bookies")
                    .hasMessageContaining("all are registered");
            for (BookieId bookie : bookiesOfTheEntry()) {
                assertThat(stopped.cause()).hasMessageContaining(bookie.getId());
            }
            Expect.applied(target, written, bad::isAfter);
            assertThat(logs.failed(written.log(), Call.READ))
                    .hasSameSizeAs(supervisor.observed().failed(written.log()));
            assertThat(logs.calls(written.log(), Call.EVIDENCE)).hasSize(2);
        }
    }

    @Test
    @Tag("I3")
    void ifSkippingIsAllowedOnlyThatEntryIsMissing() throws Exception {
        RecordingTarget target = new RecordingTarget();
        try (TestSupervisor supervisor = new TestSupervisor(bookies.broker(), FAST_RETRIES)) {
            Outcome.Partial partial =
                    Expect.outcome(supervisor.recover(written.log(), target, true), Outcome.Partial.class);

            assertThat(partial.cause()).isNull();
            assertThat(partial.gaps()).containsExactly(new Gap("entry " + bad, 1));
            Expect.applied(target, written, position -> !position.equals(bad));
        }
    }

    @Test
    void theEntryIsNotLostWhileOneOfItsBookiesIsDown() throws Exception {
        String stopped = bookiesOfTheEntry().get(0).getId();
        bookies.bookKeeper().stopBookie(Integer.parseInt(stopped.substring("bookie-".length())));

        assertNeverLost();
    }

    /** The replay's reads of the entry fail without reaching a bookie. */
    @Test
    @Tag("I14")
    void theEntryIsNotLostWhileOneCopyIsIntact() throws Exception {
        disks.get(bookiesOfTheEntry().get(1)).close();

        assertNeverLost();
    }

    private void assertNeverLost() throws Exception {
        try (TestSupervisor supervisor = new TestSupervisor(logs, FAST_RETRIES)) {
            CompletableFuture<Outcome> recovery = supervisor.recover(written.log(), new RecordingTarget(), true);
            Pause.until(() -> supervisor.observed().failed(written.log()).size() >= 20);

            assertThat(recovery).isNotDone();
            assertThat(supervisor.observed().failed(written.log()))
                    .extracting(RecordingObserver.FailedAttempt::cause)
                    .allSatisfy(cause -> assertThat(cause).isInstanceOf(LogUnavailable.class));
            assertThat(logs.calls(written.log(), Call.EVIDENCE)).hasSizeGreaterThanOrEqualTo(4);
        }
    }
}
