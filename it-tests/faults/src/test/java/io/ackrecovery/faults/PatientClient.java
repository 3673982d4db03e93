package io.ackrecovery.faults;

import io.ackrecovery.faults.Event.History;
import io.ackrecovery.faults.Event.What;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.Transaction;

/**
 * A client whose operation timeout outlasts every fault, so that it gets the answers that the {@link Application} has
 * stopped waiting for. Each of its transactions sends a result, by which the {@link Checker} sees the true outcome.
 */
final class PatientClient implements AutoCloseable {

    private static final Duration OPERATION_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** How long {@link #close} waits for the answer to the last of the steady commits. */
    private static final Duration LAST_ANSWER = Duration.ofSeconds(15);

    private final ScheduledExecutorService steady = Executors.newSingleThreadScheduledExecutor();
    private final PulsarClient client;
    private final History history;
    private final Commits commits;
    private final Producer<String> results;

    PatientClient(String serviceUrl, History history) throws PulsarClientException {
        this.history = history;
        client = Application.client(serviceUrl, OPERATION_TIMEOUT);
        commits = new Commits(client, history);
        results = producer(Application.RESULTS);
    }

    /** Without batches, a producer sends each message to the next partition. */
    Producer<String> producer(String topic) throws PulsarClientException {
        return client.newProducer(Schema.STRING)
                .topic(topic)
                .enableBatching(false)
                .sendTimeout(0, TimeUnit.SECONDS)
                .create();
    }

    ConsumerBuilder<String> newConsumer() {
        return client.newConsumer(Schema.STRING);
    }

    /** Completes when the result of the new transaction is stored. */
    CompletableFuture<Transaction> begin(Duration timeout) {
        return client.newTransaction()
                .withTransactionTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .build()
                .thenCompose(this::sendResult);
    }

    private CompletableFuture<Transaction> sendResult(Transaction transaction) {
        String name = transaction.getTxnID().toString();
        return results.newMessage(transaction)
                .value(name + " patient")
                .sendAsync()
                .thenApply(stored -> {
                    history.addAcknowledgement(What.SENT, Application.RESULTS, MessageKey.of(stored), name);
                    return transaction;
                });
    }

    /** Completes with whether the commit was confirmed, and never fails. */
    CompletableFuture<Boolean> commit(Transaction transaction) {
        return commits.commit(transaction).handle((committed, failure) -> failure == null);
    }

    /** Commits one transaction after the other in the background, until this client is closed. */
    @SuppressWarnings("FutureReturnValueIgnored") // The history shows what was committed.
    void commitSteadily() {
        steady.scheduleWithFixedDelay(this::commitOne, 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void commitOne() {
        try {
            commit(begin(Duration.ofSeconds(Application.TRANSACTION_SECONDS)).get())
                    .get();
        } catch (ExecutionException notBegun) {
            // Faults cause this, and the transaction times out.
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws PulsarClientException {
        steady.shutdown();
        try {
            steady.awaitTermination(LAST_ANSWER.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        steady.shutdownNow();
        client.shutdown();
    }
}
