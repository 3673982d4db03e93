package io.ackrecovery.faults;

import io.ackrecovery.faults.Event.History;
import io.ackrecovery.faults.Event.What;
import io.ackrecovery.it.support.Interception;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException.TransactionHasOperationFailedException;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TransactionCoordinatorClientException.InvalidTxnStatusException;
import org.apache.pulsar.client.api.transaction.TransactionCoordinatorClientException.TransactionNotFoundException;
import org.apache.pulsar.client.impl.ClientCnx;
import org.apache.pulsar.client.impl.ConnectionHandler;
import org.apache.pulsar.client.impl.PulsarClientImpl;
import org.apache.pulsar.client.impl.TransactionMetaStoreHandler;

/** Commits the transactions of one client, and writes each request and its answer to a history. Thread-safe. */
final class Commits {

    private final PulsarClient client;
    private final History history;

    Commits(PulsarClient client, History history) {
        this.client = client;
        this.history = history;
    }

    /** Completes like {@link Transaction#commit}, when the history has the answer. */
    CompletableFuture<Void> commit(Transaction transaction) {
        String name = transaction.getTxnID().toString();
        Optional<ClientCnx> before = connectionOf(transaction);
        history.addTransaction(What.COMMITTING, name);
        return transaction.commit().whenComplete((committed, failure) -> {
            if (failure == null) {
                history.addTransaction(What.COMMITTED, name);
            } else if (isDefinite(failure)) {
                if (!connectionOf(transaction).equals(before)) {
                    history.addTransaction(What.RECONNECTED, name);
                }
                history.addTransaction(What.COMMIT_FAILED, name);
            }
        });
    }

    /** After these failures, the client does not let an application repeat the commit. */
    static boolean isDefinite(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof TransactionNotFoundException
                || cause instanceof InvalidTxnStatusException
                || cause instanceof TransactionHasOperationFailedException;
    }

    /** The client's connection to the coordinator of this transaction. It is empty while the client reconnects. */
    private Optional<ClientCnx> connectionOf(Transaction transaction) {
        try {
            for (Object handler : handlers()) {
                if (field("transactionCoordinatorId", handler)
                        .equals(transaction.getTxnID().getMostSigBits())) {
                    return Optional.ofNullable(((ConnectionHandler) field("connectionHandler", handler)).cnx());
                }
            }
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("this client keeps its connections elsewhere", changed);
        }
        throw new IllegalStateException("the client has no coordinator for " + transaction.getTxnID());
    }

    private Collection<?> handlers() throws ReflectiveOperationException {
        Object coordinators = ((PulsarClientImpl) client).getTcClient();
        try {
            return List.of((Object[]) Interception.field(coordinators.getClass(), "handlers", coordinators));
        } catch (NoSuchFieldException sincePulsar5) {
            return (Collection<?>)
                    coordinators.getClass().getMethod("getHandlers").invoke(coordinators);
        }
    }

    private static Object field(String name, Object handler) throws ReflectiveOperationException {
        return Interception.field(TransactionMetaStoreHandler.class, name, handler);
    }
}
