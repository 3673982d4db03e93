package io.ackrecovery.pulsar.operations.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SavedLedgerTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # the saved ledger                  | created | the current one | stores the time | is another
            is the same, before it was closed   | 1000    | 1000            | true            | false
            has the id in an earlier cluster    | 1000    | 2000            | true            | true
            shows no difference                 | 1000    | 2000            | false           | false
            """)
    void onlyTheMetadataOfAnotherLedgerIsReplaced(
            String name, long saved, long current, boolean storesTime, boolean isAnother) {
        LedgerMetadata closed = LedgerMetadataBuilder.from(ledger(current, storesTime))
                .withClosedState()
                .withLastEntryId(4)
                .withLength(50)
                .build();

        assertThat(SavedLedger.isOfAnother(SavedLedger.of(ledger(saved, storesTime)), closed))
                .isEqualTo(isAnother);
    }

    @Test
    void unreadableBytesStay() {
        assertThat(SavedLedger.isOfAnother(new byte[] {1, 2}, ledger(1000, true)))
                .isFalse();
    }

    private static LedgerMetadata ledger(long createdAt, boolean storesTime) {
        return LedgerMetadataBuilder.create()
                .withId(7)
                .withEnsembleSize(1)
                .withWriteQuorumSize(1)
                .withAckQuorumSize(1)
                .withDigestType(DigestType.CRC32C)
                .withPassword(new byte[0])
                .newEnsembleEntry(0, List.of(BookieId.parse("bookie")))
                .withCreationTime(createdAt)
                .storingCreationTime(storesTime)
                .build();
    }
}
