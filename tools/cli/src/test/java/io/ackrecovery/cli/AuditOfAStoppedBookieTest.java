package io.ackrecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import java.nio.file.Path;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees before giving up a bookie that is already down. */
class AuditOfAStoppedBookieTest {

    @Test
    void aTopicThatCannotBeExaminedStillCountsAsAtRisk(@TempDir Path data) throws Exception {
        try (EmbeddedBookKeeper bookKeeper =
                EmbeddedBookKeeper.builder().bookies(1).dataDirectory(data).start()) {
            ManagedLedgerFactoryImpl factory = bookKeeper.newManagedLedgerFactory(bookKeeper.newClient());
            for (String name : new String[] {"orders", "__transaction_buffer_snapshot"}) {
                ManagedLedger topic = factory.open("t/n/persistent/" + name, bookKeeper.config(100));
                topic.openCursor("sub");
                topic.addEntry(new byte[] {1});
                topic.close();
            }
            bookKeeper.stopAllBookies();

            Ran ran = Ran.of("audit", "--metadata-url", "rocksdb:" + data.resolve("metadata"), "--bookie", "bookie-0");

            assertThat(ran.out())
                    .contains("1 unknown", "Logs at risk without bookie-0: 1 (counts only transaction logs")
                    .contains("Restore access to the bookies")
                    .doesNotContain("The cause is not known");
        }
    }
}
