package io.ackrecovery.log.bookkeeper;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.versioning.Versioned;

/** Damages ledgers on real bookies by changing their metadata. For tests; methods block. */
public final class LedgerDamage {
    private static final int SECONDS = 10;

    private LedgerDamage() {}

    /** A configuration that {@link #loseEntry} requires: each entry is on only one of two bookies. */
    public static ManagedLedgerConfig fragile(ManagedLedgerConfig config) {
        return config.setEnsembleSize(2).setWriteQuorumSize(1).setAckQuorumSize(1);
    }

    /**
     * Makes the metadata point to a bookie that does not have this entry. The ledger must be closed and {@link
     * #fragile}.
     */
    public static void loseEntry(BookKeeper client, long ledger, long entry) {
        change(client, ledger, metadata -> {
            List<BookieId> bookies = metadata.getEnsembleAt(entry);
            List<BookieId> swapped = List.of(bookies.get(1), bookies.get(0));
            LedgerMetadataBuilder changed = LedgerMetadataBuilder.from(metadata);
            if (entry == 0) {
                changed.replaceEnsembleEntry(0, swapped);
            } else {
                changed.newEnsembleEntry(entry, swapped);
            }
            return entry == metadata.getLastEntryId() ? changed : changed.newEnsembleEntry(entry + 1, bookies);
        });
    }

    /**
     * Makes the metadata point to a bookie that has no entry of this ledger. The ledger must be closed and {@link
     * #fragile}.
     */
    public static void loseAllEntries(BookKeeper client, long ledger) {
        change(client, ledger, metadata -> {
            List<BookieId> bookies = metadata.getEnsembleAt(0);
            return LedgerMetadataBuilder.from(metadata)
                    .replaceEnsembleEntry(0, List.of(bookies.get(1), bookies.get(0)));
        });
    }

    /** Replaces the first bookie of this ledger by one that does not have its entries. */
    public static void loseFirstCopy(BookKeeper client, long ledger, BookieId elsewhere) {
        change(client, ledger, metadata -> {
            List<BookieId> bookies = new ArrayList<>(metadata.getEnsembleAt(0));
            bookies.set(0, elsewhere);
            return LedgerMetadataBuilder.from(metadata).replaceEnsembleEntry(0, bookies);
        });
    }

    /** Makes every entry of this ledger fail its digest check. The ledger must be written with CRC32C. */
    public static void breakDigests(BookKeeper client, long ledger) {
        change(client, ledger, metadata -> LedgerMetadataBuilder.from(metadata).withDigestType(DigestType.CRC32));
    }

    /** Gives a closed ledger the metadata that a crash of its writer leaves. */
    public static void reopen(BookKeeper client, long ledger) {
        change(client, ledger, closed -> {
            LedgerMetadataBuilder open = LedgerMetadataBuilder.create()
                    .withId(ledger)
                    .withEnsembleSize(closed.getEnsembleSize())
                    .withWriteQuorumSize(closed.getWriteQuorumSize())
                    .withAckQuorumSize(closed.getAckQuorumSize())
                    .withDigestType(closed.getDigestType())
                    .withPassword(closed.getPassword());
            closed.getAllEnsembles().forEach(open::newEnsembleEntry);
            return open;
        });
    }

    /** The ids of the bookies to which the entry was written. */
    public static Stream<String> copiesOf(LedgerMetadata ledger, long entry) {
        List<BookieId> ensemble = new ArrayList<>(ledger.getEnsembleAt(entry));
        Collections.rotate(ensemble, (int) -entry);
        return ensemble.stream().limit(ledger.getWriteQuorumSize()).map(BookieId::getId);
    }

    private interface Change {
        LedgerMetadataBuilder apply(LedgerMetadata metadata);
    }

    private static void change(BookKeeper client, long ledger, Change change) {
        try {
            Versioned<LedgerMetadata> now =
                    client.getLedgerManager().readLedgerMetadata(ledger).get(SECONDS, TimeUnit.SECONDS);
            client.getLedgerManager()
                    .writeLedgerMetadata(ledger, change.apply(now.getValue()).build(), now.getVersion())
                    .get(SECONDS, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
