package io.ackrecovery.pulsar.operations.hanging.access;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.brokers.WebLink;
import io.ackrecovery.pulsar.compat.Provider;
import io.ackrecovery.pulsar.topics.Namespaces;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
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
public final class CoordinatorLoader implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final PulsarService broker;
    private final PulsarCalls calls;
    private final UnloadedLogs unloaded;
    private final WebLink link;
    /** Created on the thread of {@link PulsarCalls}. Runs on the broker's threads. */
    private volatile @Nullable PulsarClientImpl client;

    public CoordinatorLoader(PulsarService broker, PulsarCalls calls, UnloadedLogs unloaded, WebLink link) {
        this.broker = broker;
        this.calls = calls;
        this.unloaded = unloaded;
        this.link = link;
    }

    /** A coordinator with transactions in doubt is loaded only at an operator's command, never by a check. */
    CompletableFuture<Void> loadUnlessInDoubt(long id) {
        return unloaded.hasDoubts(id)
                .thenCompose(hasDoubts -> hasDoubts
                        ? CompletableFuture.failedFuture(new IllegalStateException(
                                "it has transactions in doubt; audit lists them, and end-transaction --yes loads it"))
                        : load(id));
    }

    CompletableFuture<Void> load(long id) {
        TopicName topic = SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN.getPartition((int) id);
        return ownerOf(topic)
                .thenCompose(
                        owner -> hasOurProvider(owner)
                                .thenCompose(
                                        isSupervised -> isSupervised
                                                ? connect(id, topic, owner)
                                                : CompletableFuture.failedFuture(
                                                        new IllegalStateException(
                                                                "its broker has Pulsar's own provider, so a client with transactions must connect first"))));
    }

    CompletableFuture<Boolean> isOwnedElsewhere(long id) {
        return findOwner(SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN.getPartition((int) id))
                .thenApply(owner -> owner.isPresent() && !isThisBroker(owner.get()));
    }

    private CompletableFuture<NamespaceEphemeralData> ownerOf(TopicName assignment) {
        return findOwner(assignment)
                .thenApply(owner -> owner.orElseThrow(() -> new IllegalStateException("no broker owns it")));
    }

    private CompletableFuture<Optional<NamespaceEphemeralData>> findOwner(TopicName assignment) {
        return calls.make(() -> Namespaces.ownerOf(broker, assignment));
    }

    private boolean isThisBroker(NamespaceEphemeralData owner) {
        return Objects.equals(owner.getHttpUrl(), broker.getWebServiceAddress())
                && Objects.equals(owner.getHttpUrlTls(), broker.getWebServiceAddressTls());
    }

    /** Pulsar's own replay of a damaged log never ends. */
    private CompletableFuture<Boolean> hasOurProvider(NamespaceEphemeralData owner) {
        if (isThisBroker(owner)) {
            return CompletableFuture.completedFuture(Provider.COORDINATORS.isActive(broker.getConfiguration()));
        }
        return calls.make(() -> link.configurationOf(owner))
                .thenCompose(answer -> calls.make(() -> {
                    if (answer.status() != 200) {
                        throw new IOException(
                                "its broker has answered " + answer.status() + " to a request for its settings");
                    }
                    String provider = JSON.readTree(answer.body())
                            .path(Provider.COORDINATORS.key())
                            .asText();
                    return CompletableFuture.completedFuture(
                            Provider.COORDINATORS.ownClass().equals(provider));
                }));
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
            return ownerOf(assignment)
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
