package io.ackrecovery.operations.bookies;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.BookieDisk;
import io.ackrecovery.log.bookkeeper.BookieServers;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.loss.Copies;
import io.ackrecovery.log.internal.loss.Copy;
import io.ackrecovery.log.internal.loss.LedgerCopies;
import java.time.Duration;
import java.util.List;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeper.DigestType;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Corrupt copies on real bookies. */
class CopyReadsTest {

    @AutoClose
    private static EmbeddedBookKeeper bookKeeper;

    private static BookKeeper client;

    @BeforeAll
    static void start() throws Exception {
        bookKeeper = EmbeddedBookKeeper.builder().bookies(2).start();
        client = bookKeeper.newClient();
    }

    @ParameterizedTest
    @EnumSource(names = {"CRC32C", "CRC32", "MAC"})
    void aCorruptCopyIsNoCopyButShowsThatTheEntryWasWritten(DigestType digest) throws Exception {
        LedgerHandle ledger = client.createLedger(2, 2, 2, digest, new byte[] {7});
        for (int entry = 0; entry < 3; entry++) {
            ledger.addEntry(new byte[100]);
        }
        ledger.close();
        LogPosition middle = new LogPosition(ledger.getId(), 1);
        CopyChecks checks = new CopyChecks(client, bookKeeper.metadataStore(), Duration.ofSeconds(30));
        Copies copies = new LedgerCopies(client, ledger.getLedgerMetadata());
        List<BookieServer> bookies = BookieServers.running(bookKeeper);
        BookieId bookie = bookies.get(0).getBookieId();

        try (BookieDisk first = new BookieDisk(bookies.get(0));
                BookieDisk second = new BookieDisk(bookies.get(1))) {
            first.corrupt(ledger.getId(), 1);
            assertThat(checks.entry(middle).get().that(Reply.INTACT)).hasSize(1);

            second.corrupt(ledger.getId(), 1);
            assertThat(checks.entry(middle).get().hasNoCopy()).isTrue();
            assertThat(copies.of(bookie, 1).get().exists()).isTrue();
            assertThat(copies.last(bookie).get()).isEqualTo(new Copy(Reply.INTACT, 2, 1, 300));
        }
    }
}
