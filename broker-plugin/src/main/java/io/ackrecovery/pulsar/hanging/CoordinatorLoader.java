package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.log.bookkeeper.Stages;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.impl.ClientCnx;
import org.apache.pulsar.client.impl.PulsarClientImpl;
import org.apache.pulsar.client.impl.TransactionMetaStoreHandler;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a coordinator as a client does, which is the only way to load one on any broker. Does not use the
 * broker's shared client, because a late answer closes the connection for all its users. Thread-safe.
 */
final class CoordinatorLoader implements AutoCloseable {

    private final PulsarService broker;
    private final Calls calls;
    /** Created on the thread of {@link Calls}. Runs on the broker's threads. */
    private volatile @Nullable PulsarClientImpl client;

    CoordinatorLoader(PulsarService broker, Calls calls) {
        this.broker = broker;
        this.calls = calls;
    }

    CompletableFuture<Void> load(long id) {
        String topic = SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN
                .getPartition((int) id)
                .toString();
        CompletableFuture<Void> connected = new CompletableFuture<>();
        return calls.make(() -> CompletableFuture.completedFuture(
                        new TransactionMetaStoreHandler(id, client(), topic, connected)))
                .thenCompose(handler -> calls.make(() -> {
                            handler.start();
                            return connected;
                        })
                        .whenComplete((none, failure) -> Stages.closeQuietly(handler)));
    }

    private PulsarClientImpl client() throws PulsarClientException {
        if (client == null) {
            client = broker.createClientImpl(null, null);
        }
        return client;
    }

    /** Only the connections: on Pulsar 4.2, closing a client also closes a DNS resolver that the broker shares. */
    @Override
    public void close() {
        if (client != null) {
            client.getCnxPool().getConnections().forEach(connection -> connection.thenAccept(ClientCnx::close));
        }
    }
}
