package io.ackrecovery.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.bookkeeper.client.api.DigestType.CRC32C;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.PlainLedgerLogs;
import io.ackrecovery.log.bookkeeper.PlainLedgerLogs.LastLedger;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.RecoveryService;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.status.Outcome;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerHandle;

/** Replays a write-ahead log into a database three times. Each writer has died without closing its ledger. */
public final class PlainLedgers {

    private static final byte[] PASSWORD = "secret".getBytes(UTF_8);

    private PlainLedgers() {}

    public static void main(String[] arguments) throws Exception {
        try (var bookies = EmbeddedBookKeeper.builder().bookies(1).start();
                var db = DriverManager.getConnection("jdbc:h2:mem:")) {
            db.createStatement()
                    .execute(
                            "CREATE TABLE wal (ledger BIGINT, entry BIGINT, data VARBINARY, PRIMARY KEY (ledger, entry))");
            BookKeeper client = bookies.newClient();
            List<Long> ledgers = new ArrayList<>();
            for (List<String> words : List.of(List.of("one", "two"), List.<String>of(), List.of("three"))) {
                LedgerHandle ledger = client.createLedger(1, 1, BookKeeper.DigestType.CRC32C, PASSWORD);
                ledgers.add(ledger.getId());
                for (String word : words) {
                    ledger.addEntry(word.getBytes(UTF_8));
                }
                Outcome outcome = replay(client, ledgers, db);
                if (!(outcome instanceof Outcome.Complete)) {
                    throw new IllegalStateException("not recovered: " + outcome);
                }
            }

            List<String> replayed = new ArrayList<>();
            var rows = db.createStatement().executeQuery("SELECT data FROM wal ORDER BY ledger, entry");
            while (rows.next()) {
                replayed.add(new String(rows.getBytes(1), UTF_8));
            }
            System.out.println("Replayed: " + replayed);
        }
    }

    static Outcome replay(BookKeeper client, List<Long> ledgers, Connection db) throws Exception {
        var last = db.createStatement().executeQuery("SELECT ledger, entry FROM wal ORDER BY 1 DESC, 2 DESC LIMIT 1");
        var stored = last.next() ? new LogPosition(last.getLong(1), last.getLong(2)) : LogPosition.EARLIEST;
        var insert = db.prepareStatement("INSERT INTO wal VALUES (?, ?, ?)");
        RecordHandler.Applier<LogEntry> applier = entry -> {
            insert.setLong(1, entry.position().ledgerId());
            insert.setLong(2, entry.position().entryId());
            insert.setBytes(3, entry.payload());
            insert.executeUpdate();
        };
        var request = LogRecovery.of("wal", RecordHandler.blocking(entry -> entry, applier, ForkJoinPool.commonPool()));
        var logs = new PlainLedgerLogs(client, CRC32C, PASSWORD, LastLedger.FENCE, name -> ledgers);
        var service = RecoveryService.of(ConfigFactory.load(), logs).start();
        var outcome = service.recoverStoppingAtLoss("wal", request.after(stored))
                .toCompletableFuture()
                .join();
        service.stop(Duration.ofSeconds(10)).toCompletableFuture().join();
        return outcome;
    }
}
