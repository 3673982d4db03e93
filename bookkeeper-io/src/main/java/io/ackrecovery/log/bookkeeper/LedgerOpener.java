package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.LedgerReader.Lane;
import io.ackrecovery.log.internal.Priority;
import io.ackrecovery.log.internal.ReadWindows;
import io.ackrecovery.log.internal.bookie.BookieSource;
import io.ackrecovery.log.internal.bookie.Digests;
import io.ackrecovery.log.internal.bookie.EntrySource;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Offloaded;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.bookkeeper.client.api.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.OpenBuilder;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.proto.checksum.DigestManager;
import org.apache.pulsar.common.protocol.Commands;

/**
 * Opens ledgers for reading. Only {@link #recoverEntryCount} recovers one, which fences its writer.
 *
 * @param currentConfig asked at each use, because an update of policies replaces the configuration of a topic
 * @param keepsHeaders whether the entries are messages, whose payloads are not copied
 */
record LedgerOpener(
        BookKeeper client, Supplier<ManagedLedgerConfig> currentConfig, BatchReads batches, boolean keepsHeaders) {

    private static final String BOOKKEEPERS_HANDLE = "org.apache.bookkeeper.client.ReadOnlyLedgerHandle";

    /** Copies whole entries. */
    LedgerOpener(BookKeeper client, ManagedLedgerConfig config, BatchReads batches) {
        this(client, () -> config, batches, false);
    }

    /** Copies messages without their payloads. */
    static LedgerOpener ofMessages(BookKeeper client, Supplier<ManagedLedgerConfig> config, BatchReads batches) {
        return new LedgerOpener(client, config, batches, true);
    }

    ManagedLedgerConfig config() {
        return currentConfig.get();
    }

    /** The length of a message up to the end of its metadata; 0 if it has none. */
    private static int headerBytes(ByteBuf entry) {
        int start = entry.readerIndex();
        int at = start;
        if (startsWith(entry, at, Commands.magicBrokerEntryMetadata)) {
            at += Short.BYTES + Integer.BYTES + intAt(entry, at + Short.BYTES);
        }
        if (startsWith(entry, at, Commands.magicCrc32c)) {
            at += Short.BYTES + Integer.BYTES;
        }
        long end = (long) at + Integer.BYTES + intAt(entry, at);
        return end > at && end <= entry.writerIndex() ? (int) end - start : 0;
    }

    private static boolean startsWith(ByteBuf entry, int at, short magic) {
        return at >= 0 && entry.writerIndex() - at >= Short.BYTES && entry.getShort(at) == magic;
    }

    private static int intAt(ByteBuf entry, int at) {
        return at >= 0 && entry.writerIndex() - at >= Integer.BYTES ? entry.getInt(at) : 0;
    }

    /** How the reads of a log with this many bytes pass the windows of its client. */
    Lane lane(String log, long bytes) {
        ReadWindows windows = ReadWindows.of(client, batches.timing());
        windows.matchBudget(batches.budget().shared());
        // Up to the last slash, the managed ledgers of all topics in a namespace have the same name.
        Priority priority = keepsHeaders
                ? windows.priorityOfTopic(log.substring(0, log.lastIndexOf('/') + 1), bytes)
                : windows.priority(LogKind.of(log) == LogKind.COORDINATOR, bytes);
        return new Lane(windows, priority, batches.hedgeAfter());
    }

    CompletableFuture<LedgerReader> open(Ledger ledger, Lane lane) {
        return Stages.call(() -> handle(client, config(), ledger.id()))
                .thenApply(handle -> reader(ledger, handle, source(ledger, handle), lane));
    }

    /** Any other handle than BookKeeper's own may do more than read from bookies, so it is not bypassed. */
    private EntrySource source(Ledger ledger, ReadHandle handle) {
        if (client instanceof org.apache.bookkeeper.client.BookKeeper own
                && handle.getClass().getName().equals(BOOKKEEPERS_HANDLE)) {
            LedgerMetadata metadata = handle.getLedgerMetadata();
            Optional<DigestManager> digests = Digests.of(ledger.id(), metadata, config());
            if (digests.isPresent()) {
                CompletableFuture<Optional<org.apache.bookkeeper.client.BookKeeper>> batchClient =
                        batches.clientFor(ledger, metadata, own);
                return new BookieSource(
                        handle,
                        new ClientLedger(ledger.id(), own, digests.get(), batches, batchClient, new AtomicLong(-1)),
                        this::keptBytes,
                        keepsHeaders);
            }
        }
        return new HandleSource(handle, HandleSource.UNKNOWN_BOOKIES, this::keptBytes);
    }

    int keptBytes(ByteBuf entry) {
        return keepsHeaders ? headerBytes(entry) : entry.readableBytes();
    }

    static CompletableFuture<ReadHandle> handle(BookKeeper client, ManagedLedgerConfig config, long ledger) {
        return openOp(client, config, ledger).withRecovery(false).execute();
    }

    /** Closes the ledger if its writer has not, as a managed ledger does before it reads one. */
    CompletableFuture<Long> recoverEntryCount(long ledger) {
        return Stages.call(() ->
                        openOp(client, config(), ledger).withRecovery(true).execute())
                .thenApply(handle -> {
                    long entries = handle.getLastAddConfirmed() + 1;
                    Stages.call(handle::closeAsync);
                    return entries;
                });
    }

    private static OpenBuilder openOp(BookKeeper client, ManagedLedgerConfig config, long ledger) {
        return client.newOpenLedgerOp()
                .withLedgerId(ledger)
                .withDigestType(config.getDigestType())
                .withPassword(config.getPassword());
    }

    CompletableFuture<ReadHandle> openOffloaded(String log, Ledger ledger, Offloaded copy) {
        Map<String, String> metadata = new HashMap<>(copy.driverMetadata());
        metadata.put("ManagedLedgerName", log);
        return Stages.call(() -> config().getLedgerOffloader().readOffloaded(ledger.id(), copy.id(), metadata));
    }

    private LedgerReader reader(Ledger ledger, ReadHandle handle, EntrySource source, Lane lane) {
        long average = ledger.entries() > 0 ? (ledger.bytes() + ledger.entries() - 1) / ledger.entries() : 0;
        return new LedgerReader(handle, source, average, lane);
    }

    /** Omits the configuration, which contains the ledger password. */
    @Override
    public String toString() {
        return "LedgerOpener";
    }
}
