package io.ackrecovery.pulsar.guard;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * A transaction buffer ignores an abort, and reports success, while its topic is being closed or it writes its first
 * snapshot. The transaction stays open, and holds back all later messages. This has the coordinator repeat it.
 */
public final class IgnoredAbort {

    private final TopicTransactionBuffer buffer;
    private final String topic;

    /** The transactions with a message in the buffer's queue. Pulsar stores or fails all of the queue at once. */
    private final Set<TxnID> waiting = ConcurrentHashMap.newKeySet();

    public IgnoredAbort(TopicTransactionBuffer buffer, String topic) {
        this.buffer = buffer;
        this.topic = topic;
    }

    public void onAppend(TxnID txn, CompletableFuture<?> stored) {
        if (!buffer.checkIfReady() && waiting.add(txn)) {
            stored.whenComplete((position, failure) -> waiting.remove(txn));
        }
    }

    public CompletableFuture<Void> abort(TxnID txn, Supplier<CompletableFuture<Void>> abort) {
        return buffer.getTransactionBufferFuture()
                .thenCompose(recovered -> canAbort(txn) ? abort.get() : notReady())
                .thenCompose(aborted -> buffer.checkIfClosed() ? notReady() : CompletableFuture.completedFuture(null));
    }

    /** Before the first snapshot, a transaction needs a marker only for a message that waits. */
    private boolean canAbort(TxnID txn) {
        return buffer.checkIfNoSnapshot()
                || buffer.checkIfFirstSnapshotting() && !waiting.contains(txn)
                || buffer.checkIfReady();
    }

    private CompletableFuture<Void> notReady() {
        return CompletableFuture.failedFuture(
                new ServiceUnitNotReadyException("Topic " + topic + " is being opened or closed"));
    }
}
