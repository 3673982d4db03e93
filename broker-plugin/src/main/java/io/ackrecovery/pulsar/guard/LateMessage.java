package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.transactions.LowWaterMarks.KEEP_OTHERS;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pulsar.broker.transaction.buffer.impl.RecentAborts;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * A topic that never had a transactional message writes no abort marker. A message that the network has delayed then
 * opens its transaction again, which holds back all later messages. This repeats the abort after the message.
 *
 * @param unrecorded the aborts without a marker
 */
public record LateMessage(TopicTransactionBuffer buffer, RecentAborts unrecorded) {

    public CompletableFuture<Void> abort(TxnID txn, Supplier<CompletableFuture<Void>> abort) {
        return buffer.getTransactionBufferFuture()
                .thenCompose(recovered -> buffer.checkIfReady() ? abort.get() : unrecorded.add(txn, abort));
    }

    /** If this abort fails, the low-water mark ends the transaction, as in Pulsar. */
    public void onStored(TxnID txn) {
        if (unrecorded.remove(txn)) {
            buffer.abortTxn(txn, KEEP_OTHERS);
        }
    }
}
