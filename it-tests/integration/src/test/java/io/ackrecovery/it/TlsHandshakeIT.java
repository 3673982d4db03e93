package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ackrecovery.it.support.Bookies;
import io.ackrecovery.it.support.Expect;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecordingTarget;
import io.ackrecovery.it.support.TestSupervisor;
import io.ackrecovery.it.support.WrittenEntries;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.log.embedded.TlsBookies;
import io.ackrecovery.supervisor.status.Outcome;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bookies drop connections during the TLS handshake, as happens when a bookie restarts. */
@Tag("long")
class TlsHandshakeIT {

    @Test
    void aLogIsReplayedOnceHandshakesSucceedAgain(@TempDir Path folder) throws Exception {
        try (TlsBookies tls = new TlsBookies(folder);
                Bookies bookies = new Bookies(tls.bookKeeper())) {
            WrittenEntries written = bookies.write(100, 50);
            BookKeeper client = tls.newTlsClient();
            ManagedLedgerLogs logs = new ManagedLedgerLogs(
                    tls.bookKeeper().newManagedLedgerFactory(client),
                    client,
                    name -> bookies.config(),
                    ReadSettings.DEFAULT);
            RecordingTarget target = new RecordingTarget();
            tls.interruptHandshakes(true);
            try (TestSupervisor supervisor = new TestSupervisor(logs)) {
                CompletableFuture<Outcome> recovery = supervisor.recover(written.log(), target);
                await().atMost(Pause.TIMEOUT)
                        .untilAsserted(() -> assertThat(supervisor.observed().failed(written.log()))
                                .isNotEmpty());

                tls.interruptHandshakes(false);

                Expect.outcome(recovery, Outcome.Complete.class);
                Expect.allApplied(target, written);
            }
        }
    }
}
