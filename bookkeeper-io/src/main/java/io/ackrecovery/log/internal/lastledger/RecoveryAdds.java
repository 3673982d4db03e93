package io.ackrecovery.log.internal.lastledger;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.bookie.Striping;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCounted;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.client.api.LedgerEntry;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.WriteFlag;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.checksum.DigestManager;

/** Writes entries of a closed ledger to one of its bookies again, with the requests of BookKeeper's own recovery. */
record RecoveryAdds(BookKeeper client, LedgerMetadata ledger, BookieId bookie) {

    private static final int AT_ONCE = 4;
    private static final int FLAGS = BookieProtocol.FLAG_RECOVERY_ADD | BookieProtocol.FLAG_HIGH_PRIORITY;

    /** Writes the bookie's entries from this one to the end, and stops after a failure. */
    CompletableFuture<Void> writeFrom(long first) {
        List<Long> entries = LongStream.rangeClosed(first, ledger.getLastEntryId())
                .filter(entry -> Striping.bookiesOf(ledger, entry).contains(bookie))
                .boxed()
                .toList();
        return client.newOpenLedgerOp()
                .withLedgerId(ledger.getLedgerId())
                .withRecovery(false)
                .withDigestType(ledger.getDigestType())
                .withPassword(ledger.getPassword())
                .execute()
                .thenCompose(handle -> Stages.forEach(entries, AT_ONCE, entry -> copy((LedgerHandle) handle, entry))
                        .whenComplete((all, failure) -> Stages.call(handle::closeAsync)))
                .thenRun(() -> {});
    }

    private CompletableFuture<Void> copy(LedgerHandle handle, long entry) {
        return handle.readUnconfirmedAsync(entry, entry).thenCompose(read -> {
            try (read) {
                return write(handle, read.getEntry(entry));
            } catch (ReflectiveOperationException changed) {
                return CompletableFuture.failedFuture(changed);
            }
        });
    }

    private CompletableFuture<Void> write(LedgerHandle handle, LedgerEntry entry) throws ReflectiveOperationException {
        // Only the handle knows the wire protocol of its client, on which the request depends.
        Method digests = LedgerHandle.class.getDeclaredMethod("getDigestManager");
        digests.setAccessible(true);
        long id = entry.getEntryId();
        byte[] key = handle.getLedgerKey();
        ReferenceCounted request = ((DigestManager) digests.invoke(handle))
                .computeDigestAndPackageForSending(
                        id, id - 1, entry.getLength(), Unpooled.wrappedBuffer(entry.getEntryBytes()), key, FLAGS);
        CompletableFuture<Integer> answer = new CompletableFuture<>();
        try {
            client.getClientCtx()
                    .getBookieClient()
                    .addEntry(
                            bookie,
                            handle.getId(),
                            key,
                            id,
                            request,
                            (code, ledgerId, entryId, address, context) -> answer.complete(code),
                            null,
                            FLAGS,
                            false,
                            WriteFlag.NONE);
        } finally {
            request.release();
        }
        return answer.thenCompose(code -> code == BKException.Code.OK
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(BKException.create(code)));
    }
}
