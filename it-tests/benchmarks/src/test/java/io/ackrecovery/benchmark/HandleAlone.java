package io.ackrecovery.benchmark;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.TransactionPendingAckStoreProvider;
import org.apache.pulsar.broker.transaction.pendingack.impl.InMemoryPendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.proto.BatchedPendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter;

/** Replays records from memory, so that a load takes only the time of Pulsar's handle. */
record HandleAlone(List<PendingAckMetadataEntry> records) implements TransactionPendingAckStoreProvider {

    /** Decodes the entries of a log. */
    static HandleAlone of(List<byte[]> entries) {
        return new HandleAlone(entries.stream()
                .flatMap(entry -> decode(Unpooled.wrappedBuffer(entry)).stream())
                .toList());
    }

    private static List<PendingAckMetadataEntry> decode(ByteBuf entry) {
        if (entry.getShort(0) == TxnLogBufferedWriter.BATCHED_ENTRY_DATA_PREFIX_MAGIC_NUMBER) {
            // The magic number and a version.
            entry.skipBytes(2 * Short.BYTES);
            BatchedPendingAckMetadataEntry batch = new BatchedPendingAckMetadataEntry();
            batch.parseFrom(entry, entry.readableBytes());
            return batch.getPendingAckLogsList();
        }
        PendingAckMetadataEntry single = new PendingAckMetadataEntry();
        single.parseFrom(entry, entry.readableBytes());
        return List.of(single);
    }

    @Override
    public CompletableFuture<Boolean> checkInitializedBefore(PersistentSubscription subscription) {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<PendingAckStore> newPendingAckStore(PersistentSubscription subscription) {
        return CompletableFuture.completedFuture(new InMemoryPendingAckStore() {
            @Override
            public void replayAsync(PendingAckHandleImpl handle, ExecutorService executor) {
                executor.execute(() -> {
                    MLPendingAckReplyCallBack replay = new MLPendingAckReplyCallBack(handle);
                    records.forEach(replay::handleMetadataEntry);
                    replay.replayComplete();
                });
            }
        });
    }
}
