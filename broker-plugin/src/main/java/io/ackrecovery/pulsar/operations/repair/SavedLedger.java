package io.ackrecovery.pulsar.operations.repair;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerMetadataSerDe;

/** The metadata of a ledger that a repair saves, in BookKeeper's own format. */
final class SavedLedger {

    private SavedLedger() {}

    static byte[] of(LedgerMetadata ledger) {
        try {
            return new LedgerMetadataSerDe().serialize(ledger);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /**
     * Whether the bytes are those of another ledger with this id, which a deleted Pulsar cluster has had. BookKeeper
     * never changes the creation time of a ledger, so it serves as a second id. False if they cannot be read.
     */
    static boolean isOfAnother(byte[] saved, LedgerMetadata ledger) {
        try {
            // The format can leave out the creation time, so both pass through it.
            return createdAt(saved, ledger.getLedgerId()) != createdAt(of(ledger), ledger.getLedgerId());
        } catch (IOException | IllegalArgumentException unreadable) {
            return false;
        }
    }

    private static long createdAt(byte[] metadata, long id) throws IOException {
        return new LedgerMetadataSerDe()
                .parseConfig(metadata, id, Optional.empty())
                .getCtime();
    }
}
