package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeper.DigestType;
import org.apache.bookkeeper.client.LedgerHandle;
import org.junit.jupiter.api.Test;

/** With one bookie of four down, a reader finds the end of an open ledger if and where BookKeeper's recovery does. */
class LastEntryQuorumTest {

    private static final int[][] QUORUMS = {{1, 1, 1}, {2, 2, 1}, {2, 2, 2}, {3, 2, 2}, {3, 3, 1}, {3, 3, 2}, {3, 3, 3}
    };

    @Test
    void agreesWithTheRecoveryOfTheLedger() throws Exception {
        try (EmbeddedBookKeeper bookKeeper =
                EmbeddedBookKeeper.builder().bookies(4).start()) {
            BookKeeper writer = bookKeeper.newClient();
            List<LedgerHandle> ledgers = new ArrayList<>();
            for (int[] quorums : QUORUMS) {
                for (int entries = 0; entries < 6; entries++) {
                    LedgerHandle ledger =
                            writer.createLedger(quorums[0], quorums[1], quorums[2], DigestType.CRC32C, new byte[0]);
                    for (int i = 0; i < entries; i++) {
                        ledger.addEntry(new byte[1]);
                    }
                    ledgers.add(ledger);
                }
            }
            bookKeeper.stopBookie(0);
            BookKeeper reader = bookKeeper.newClient();
            StoredMetadata stored = new StoredMetadata(null, reader, bookKeeper.config(10));
            LedgerOpener owner = new LedgerOpener(reader, bookKeeper.config(10), null);

            for (LedgerHandle ledger : ledgers) {
                Optional<Long> found =
                        Answers.of(stored.entries(ledger.getId()).exceptionally(failure -> Optional.empty()));
                Optional<Long> recovered = Answers.of(owner.recoverEntryCount(ledger.getId())
                        .handle((entries, failure) -> Optional.ofNullable(entries)));

                assertThat(found).as("%s", ledger.getLedgerMetadata()).isEqualTo(recovered);
                if (ledger.getLedgerMetadata().getAckQuorumSize() > 1) {
                    assertThat(found).contains(ledger.getLastAddConfirmed() + 1);
                }
            }
        }
    }
}
