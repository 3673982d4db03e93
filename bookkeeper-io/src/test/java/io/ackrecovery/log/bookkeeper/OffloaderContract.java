package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.client.api.LedgerEntries;
import org.apache.bookkeeper.client.api.LedgerEntry;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.mledger.LedgerOffloader;
import org.apache.bookkeeper.mledger.ManagedLedgerException.OffloadReadHandleClosedException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the read path assumes of an offloader. Pulsar's jclouds offloader and the one in memory both pass it. */
@SuppressWarnings("try") // BookKeeper declares that closing a handle can be interrupted.
public abstract class OffloaderContract {
    public static final String BUCKET = "ledgers";

    private static final Duration ANSWER = Duration.ofMinutes(1);
    private static final int ENTRIES = 5;

    private final UUID copy = UUID.randomUUID();
    private final Map<String, String> metadata = new HashMap<>(Map.of("ManagedLedgerName", "t/n/persistent/topic"));
    private long ledger;

    protected abstract LedgerOffloader offloader();

    protected abstract BookKeeper client();

    @BeforeEach
    protected void offloadALedger() throws Exception {
        LedgerHandle written = client().createLedger(1, 1, BookKeeper.DigestType.CRC32C, new byte[0]);
        for (byte entry = 0; entry < ENTRIES; entry++) {
            written.addEntry(new byte[] {entry});
        }
        written.close();
        ledger = written.getId();
        assertThat(offloader().offload(written, copy, metadata)).succeedsWithin(ANSWER);
        metadata.putAll(offloader().getOffloadDriverMetadata());
        client().deleteLedger(ledger);
    }

    @Test
    protected void namesItsBucket() {
        assertThat(metadata).containsEntry("bucket", BUCKET);
    }

    @Test
    protected void returnsTheRequestedEntriesInAnyOrderOfCalls() throws Exception {
        try (ReadHandle handle = open().get()) {
            assertThat(handle.getId()).isEqualTo(ledger);
            assertThat(handle.getLastAddConfirmed()).isEqualTo(ENTRIES - 1);
            for (long first : new long[] {3, 0, 2}) {
                try (LedgerEntries entries = handle.read(first, first + 1)) {
                    assertThat(entries).extracting(LedgerEntry::getEntryId).containsExactly(first, first + 1);
                    assertThat(entries.getEntry(first).getEntryBytes()).containsExactly((byte) first);
                }
            }
        }
    }

    @Test
    protected void refusesAReadBeyondTheEnd() throws Exception {
        try (ReadHandle handle = open().get()) {
            assertFails(handle.readUnconfirmedAsync(0, ENTRIES), BKException.BKIncorrectParameterException.class);
        }
    }

    @Test
    protected void refusesAReadOfAClosedHandle() throws Exception {
        ReadHandle handle = open().get();
        handle.close();

        assertFails(handle.readAsync(0, 0), OffloadReadHandleClosedException.class);
    }

    @Test
    protected void reportsAMissingObjectAsALedgerThatTheBookiesLack() throws Exception {
        try (ReadHandle handle = open().get()) {
            assertThat(offloader().deleteOffloaded(ledger, copy, metadata)).succeedsWithin(ANSWER);

            assertFails(handle.readAsync(0, 0), BKException.BKNoSuchLedgerExistsException.class);
            assertFails(open(), BKException.BKNoSuchLedgerExistsException.class);
        }
    }

    private CompletableFuture<ReadHandle> open() {
        return offloader().readOffloaded(ledger, copy, metadata);
    }

    private static void assertFails(CompletableFuture<?> call, Class<? extends Throwable> type) {
        assertThat(call).failsWithin(ANSWER).withThrowableThat().withCauseInstanceOf(type);
    }
}
