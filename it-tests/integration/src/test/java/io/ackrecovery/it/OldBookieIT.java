package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OldBookie;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Long logs on a bookie that does not support batch reads. */
@Tag("long")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class OldBookieIT {

    private static final int ENTRIES = 5_000;
    private static final int ENTRIES_PER_LEDGER = 10_000_000;
    private static final String TOPIC = "persistent://public/default/old-bookie";

    @TempDir
    Path folder;

    @Test
    void aBrokerAndAnAuditReadTheLogWithoutDisturbingOtherWrites() throws Exception {
        Path data = Files.createDirectory(folder.resolve("bookie"));
        try (BrokerCluster cluster = new BrokerCluster(0);
                OldBookie bookie = new OldBookie(data, cluster.metadataUrl().substring("zk:".length()))) {
            Pause.until(() -> cluster.sessionOf("/ledgers/available/old").isPresent());
            try (RunningBroker ours = cluster.run(BrokerCluster.OURS, conf -> {
                conf.setManagedLedgerMaxEntriesPerLedger(ENTRIES_PER_LEDGER);
                conf.setBookkeeperNumberOfChannelsPerBookie(1);
                // The audit reads the whole log later.
                conf.getProperties().setProperty("ackRecoveryCheckpointEnabled", "false");
            })) {
                ours.client().subscribe(TOPIC).close();
                SubscriptionLogs.write(
                        ours.broker(),
                        TOPIC,
                        TransactionClient.SUBSCRIPTION,
                        ENTRIES_PER_LEDGER,
                        Acks.distinct(ENTRIES));

                loadWhileOthersWrite(ours);

                assertThat(bookie.closedConnections()).isEqualTo(1);
            }
            audit(cluster);
            // The audit reconnects twice to check the hanging transaction, and probes the bookie each time.
            assertThat(bookie.closedConnections()).isEqualTo(4);
        }
    }

    private static void loadWhileOthersWrite(RunningBroker ours) throws Exception {
        CountDownLatch writing = new CountDownLatch(5_000);
        CompletableFuture<Void> loaded = new CompletableFuture<>();
        CompletableFuture<List<Position>> written = CompletableFuture.supplyAsync(() -> write(ours, writing, loaded));
        writing.await();
        PendingAckHandleImpl handle = new PendingAckHandleImpl(ours.subscription(TOPIC));
        handle.pendingAckHandleFuture().get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        loaded.complete(null);

        assertThat(handle.getIndividualAckPositions()).hasSize(ENTRIES);
        assertThat(written.get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS).stream()
                        .map(Position::getLedgerId)
                        .distinct())
                .as("ledgers written (a failed write starts a new ledger)")
                .hasSize(1);
    }

    /** Writes through the broker's own BookKeeper client until {@code end} is complete. */
    private static List<Position> write(RunningBroker broker, CountDownLatch writing, CompletableFuture<Void> end) {
        Stream<byte[]> messages = Stream.generate(() -> {
                    writing.countDown();
                    return new byte[100];
                })
                .takeWhile(next -> !end.isDone());
        try {
            return SubscriptionLogs.write(broker.broker(), TOPIC, "messages", ENTRIES_PER_LEDGER, messages);
        } catch (Exception failed) {
            throw new IllegalStateException("cannot write", failed);
        }
    }

    private void audit(BrokerCluster cluster) throws Exception {
        try (JavaProcess audit = JavaProcess.audit(
                Files.createDirectory(folder.resolve("audit")), "--metadata-url", cluster.metadataUrl())) {
            audit.awaitExit();
            JsonNode log = AuditDocument.of(audit.out()).log(SubscriptionLogs.name(TOPIC));
            assertThat(log.get("verdict").asText()).isEqualTo("loads");
            assertThat(log.get("entries").asInt()).isEqualTo(ENTRIES);
        }
    }
}
