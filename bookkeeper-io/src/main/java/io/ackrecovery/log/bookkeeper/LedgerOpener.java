package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Offloaded;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import org.apache.bookkeeper.client.api.BookKeeper;
import org.apache.bookkeeper.client.api.OpenBuilder;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.mledger.LedgerOffloader;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.NullLedgerOffloader;
import org.apache.pulsar.common.policies.data.OffloadPolicies;
import org.apache.pulsar.common.policies.data.OffloadedReadPriority;
import org.apache.pulsar.common.protocol.Commands;

/**
 * Opens ledgers for reading. Only {@link #recoverEntryCount} recovers one, which fences its writer.
 *
 * @param neededBytes how many bytes of an entry are needed; the rest is not copied
 */
record LedgerOpener(
        BookKeeper client, ManagedLedgerConfig config, BatchReads batches, ToIntFunction<ByteBuf> neededBytes) {

    /** Copies whole entries. */
    LedgerOpener(BookKeeper client, ManagedLedgerConfig config, BatchReads batches) {
        this(client, config, batches, ByteBuf::readableBytes);
    }

    /** Copies messages without their payloads. */
    static LedgerOpener ofMessages(BookKeeper client, ManagedLedgerConfig config, BatchReads batches) {
        return new LedgerOpener(client, config, batches, LedgerOpener::headerBytes);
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

    /** @param entriesPerRead a ledger with at most this many entries is not read in batches */
    CompletableFuture<LedgerReader> open(Ledger ledger, int entriesPerRead) {
        return ledger.entries() <= entriesPerRead
                ? open(ledger, client, withoutBatches())
                : batches.clientFor(ledger.id(), client)
                        .thenCompose(found -> found.isPresent()
                                ? open(ledger, found.get(), batches.settings())
                                : open(ledger, client, withoutBatches()));
    }

    private CompletableFuture<LedgerReader> open(Ledger ledger, BookKeeper reader, ReadSettings reads) {
        return Stages.call(() -> handle(reader, config, ledger.id()))
                .thenApply(handle -> reader(
                        ledger,
                        handle,
                        reads,
                        batches.hedge(handle, other -> handle(other, config, ledger.id())),
                        batches.budget()));
    }

    private ReadSettings withoutBatches() {
        return batches.settings().withoutBatches();
    }

    static CompletableFuture<ReadHandle> handle(BookKeeper client, ManagedLedgerConfig config, long ledger) {
        return openOp(client, config, ledger).withRecovery(false).execute();
    }

    /** Closes the ledger if its writer has not, as a managed ledger does before it reads one. */
    CompletableFuture<Long> recoverEntryCount(long ledger) {
        return Stages.call(
                        () -> openOp(client, config, ledger).withRecovery(true).execute())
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

    /** The copy in tiered storage, if a managed ledger would read it instead of the bookies. */
    Optional<Offloaded> preferredCopy(Ledger ledger) {
        return ledger.offloaded().filter(copy -> copy.only() || prefersTieredStorage());
    }

    private boolean prefersTieredStorage() {
        LedgerOffloader offloader = config.getLedgerOffloader();
        if (offloader == null || offloader == NullLedgerOffloader.INSTANCE) {
            return false;
        }
        OffloadPolicies policies = offloader.getOffloadPolicies();
        return policies == null
                || policies.getManagedLedgerOffloadedReadPriority() != OffloadedReadPriority.BOOKKEEPER_FIRST;
    }

    CompletableFuture<LedgerReader> openOffloaded(String log, Ledger ledger, Offloaded copy) {
        if (config.getLedgerOffloader() == NullLedgerOffloader.INSTANCE) {
            return CompletableFuture.failedFuture(new LogRefused(
                    "ledger " + ledger.id()
                            + " is in tiered storage only, and there is no offloader here: read it on a broker with an offloader",
                    null));
        }
        Map<String, String> metadata = new HashMap<>(copy.driverMetadata());
        metadata.put("ManagedLedgerName", log);
        return Stages.call(() -> config.getLedgerOffloader().readOffloaded(ledger.id(), copy.id(), metadata))
                // Such a handle reads a stream, and has its own buffer for reading ahead.
                .thenApply(handle -> reader(ledger, handle, withoutBatches(), Optional.empty(), new ReadBudget(0)));
    }

    private LedgerReader reader(
            Ledger ledger, ReadHandle handle, ReadSettings reads, Optional<HedgedReads> hedge, ReadBudget budget) {
        long average = ledger.entries() > 0 ? (ledger.bytes() + ledger.entries() - 1) / ledger.entries() : 0;
        return new LedgerReader(handle, average, reads, neededBytes, hedge, budget);
    }

    /** Omits the configuration, which contains the ledger password. */
    @Override
    public String toString() {
        return "LedgerOpener";
    }
}
