package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.log.bookkeeper.Stages;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.namespace.NamespaceEphemeralData;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.impl.ClientCnx;
import org.apache.pulsar.client.impl.PulsarClientImpl;
import org.apache.pulsar.client.impl.TransactionMetaStoreHandler;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a coordinator as a client does, which is the only way to load one on any broker. Does not use the
 * broker's shared client, because a late answer closes the connection for all its users. Thread-safe.
 */
final class CoordinatorLoader implements AutoCloseable {

    private final PulsarService broker;
    private final Calls calls;
    private final UnloadedLogs unloaded;
    private final CoordinatorOwners owners;
    /** Created on the thread of {@link Calls}. Runs on the broker's threads. */
    private volatile @Nullable PulsarClientImpl client;

    CoordinatorLoader(PulsarService broker, Calls calls, UnloadedLogs unloaded) {
        this.broker = broker;
        this.calls = calls;
        this.unloaded = unloaded;
        owners = new CoordinatorOwners(broker, calls);
    }

    /** The owner may run an earlier version of the plug-in, which lets such transactions time out. */
    CompletableFuture<Void> loadUnlessInDoubt(long id) {
        return unloaded.hasDoubts(id)
                .thenCompose(hasDoubts -> hasDoubts
                        ? CompletableFuture.failedFuture(new IllegalStateException(
                                "it has transactions in doubt; audit lists them, and end-transaction --yes loads it"))
                        : load(id));
    }

    CompletableFuture<Void> load(long id) {
        TopicName topic = SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN.getPartition((int) id);
        return owners.supervising(topic).thenCompose(owner -> connect(id, topic, owner));
    }

    private CompletableFuture<Void> connect(long id, TopicName topic, NamespaceEphemeralData owner) {
        CompletableFuture<Void> connected = new CompletableFuture<>();
        return calls.make(() -> CompletableFuture.completedFuture(new Handler(id, topic, owner, connected)))
                .thenCompose(handler -> calls.make(() -> {
                            handler.start();
                            return connected;
                        })
                        .whenComplete((none, failure) -> Stages.closeQuietly(handler)));
    }

    /** Pulsar's handler would follow the coordinator to its next owner, which may be a stock broker. */
    private final class Handler extends TransactionMetaStoreHandler {

        private final TopicName assignment;
        private final NamespaceEphemeralData owner;

        Handler(long id, TopicName assignment, NamespaceEphemeralData owner, CompletableFuture<Void> connected)
                throws PulsarClientException {
            super(id, CoordinatorLoader.this.client(), assignment.toString(), connected);
            this.assignment = assignment;
            this.owner = owner;
        }

        @Override
        public CompletableFuture<Void> connectionOpened(ClientCnx connection) {
            return owners.of(assignment)
                    .thenCompose(now -> now.equals(owner)
                            ? super.connectionOpened(connection)
                            : CompletableFuture.failedFuture(
                                    new PulsarClientException("the coordinator has another owner")));
        }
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
