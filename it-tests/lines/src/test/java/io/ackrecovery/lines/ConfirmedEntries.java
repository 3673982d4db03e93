package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieProtocol;

/** Ledgers with the quorums 2/2/2 that stay open, as after a broker's crash, and the count of their confirmed entries. */
final class ConfirmedEntries {

    private static final int LEDGERS = 40;
    private static final BookKeeper.DigestType DIGEST = BookKeeper.DigestType.CRC32C;

    private final BookKeeper client;
    private final int perLedger;
    private final List<Long> ledgers = new ArrayList<>();

    /** Each ledger has a copy on this bookie. */
    ConfirmedEntries(BookKeeper client, BookieId bookie, int perLedger, int bytes) throws Exception {
        this.client = client;
        this.perLedger = perLedger;
        byte[] entry = new byte[bytes];
        while (ledgers.size() < LEDGERS) {
            LedgerHandle ledger = retry(() -> client.createLedger(2, 2, 2, DIGEST, new byte[0]));
            if (!ledger.getLedgerMetadata().getEnsembleAt(0).contains(bookie)) {
                client.deleteLedger(ledger.getId());
                continue;
            }
            List<CompletableFuture<Long>> writes = new ArrayList<>();
            for (int i = 0; i < perLedger; i++) {
                writes.add(ledger.appendAsync(entry));
                writes.get(Math.max(0, i - 100)).get();
            }
            writes.get(perLedger - 1).get();
            ledgers.add(ledger.getId());
        }
    }

    /** Recovers the ledgers as a broker's load does, and counts the confirmed entries that this cuts off. */
    long cut() {
        return ledgers.stream().mapToLong(this::cut).sum();
    }

    private long cut(long ledger) {
        return perLedger - 1 - recover(ledger).getLastAddConfirmed();
    }

    /** Tries to recover each ledger once, as brokers do during an outage. Returns how many are unavailable. */
    int tryToRecover() throws InterruptedException {
        int failed = 0;
        for (long ledger : ledgers) {
            try {
                client.openLedger(ledger, DIGEST, new byte[0]).close();
            } catch (BKException unavailable) {
                failed++;
            }
        }
        return failed;
    }

    /** Nothing is cut, and two bookies return each entry. */
    void assertTwoCopies() {
        assertThat(cut()).as("entries that were cut off").isZero();
        for (long id : ledgers) {
            LedgerHandle ledger = recover(id);
            for (long entry = 0; entry < perLedger; entry++) {
                List<BookieId> ensemble = ledger.getLedgerMetadata().getEnsembleAt(entry);
                assertThat(ensemble).doesNotHaveDuplicates();
                for (BookieId bookie : ensemble) {
                    assertThat(read(bookie, id, entry))
                            .as("%d:%d on %s", id, entry, bookie)
                            .isEqualTo(BKException.Code.OK);
                }
            }
        }
    }

    private int read(BookieId bookie, long ledger, long entry) {
        CompletableFuture<Integer> result = new CompletableFuture<>();
        client.getClientCtx()
                .getBookieClient()
                .readEntry(
                        bookie,
                        ledger,
                        entry,
                        (code, ledgerId, entryId, buffer, context) -> result.complete(code),
                        result,
                        BookieProtocol.FLAG_NONE);
        return result.join();
    }

    private LedgerHandle recover(long ledger) {
        return retry(() -> client.openLedger(ledger, DIGEST, new byte[0]));
    }

    private static <T> T retry(Callable<T> request) {
        return BookiePod.await()
                .pollInterval(Duration.ofSeconds(1))
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(request, result -> true);
    }
}
