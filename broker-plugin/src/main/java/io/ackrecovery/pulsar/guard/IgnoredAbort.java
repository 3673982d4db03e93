package io.ackrecovery.pulsar.guard;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;

/**
 * A transaction buffer ignores an abort, and reports success, while its topic is being closed or it writes its first
 * snapshot. The transaction stays open, and holds back all later messages. This has the coordinator repeat it.
 */
public record IgnoredAbort(TopicTransactionBuffer buffer, String topic) {

    public CompletableFuture<Void> abort(Supplier<CompletableFuture<Void>> abort) {
        return buffer.getTransactionBufferFuture()
                .thenCompose(
                        recovered -> buffer.checkIfNoSnapshot() || buffer.checkIfReady() ? abort.get() : notReady())
                .thenCompose(aborted -> buffer.checkIfClosed() ? notReady() : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Void> notReady() {
        return CompletableFuture.failedFuture(
                new ServiceUnitNotReadyException("Topic " + topic + " is being opened or closed"));
    }
}
