package io.ackrecovery.it.support;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;

/**
 * The pending-ack log that a real client leaves behind a stuck message. Messages come in batches of 25, and each
 * transaction acknowledges ten of them. The last transaction stays open.
 */
public record ClientLog(int entries, List<Long> ledgers) {
    private static final int BATCH_SIZE = 25;
    public static final int ACKS = 10;
    private static final int AT_ONCE = 128;

    /** Writes about this many records to the log of {@link TransactionClient#SUBSCRIPTION}. Blocking. */
    public static ClientLog write(RunningBroker owner, String topic, int records) throws Exception {
        TransactionClient client = owner.client();
        int transactions = records / (ACKS + 1);
        ExecutorService workers = Executors.newFixedThreadPool(AT_ONCE);
        try (Consumer<Integer> consumer = client.subscribeToBatches(topic)) {
            client.produceBatches(topic, 1 + transactions * ACKS, BATCH_SIZE);
            TransactionClient.receive(consumer, 1);
            List<Callable<Void>> commits = new ArrayList<>();
            for (int i = 1; i < transactions; i++) {
                List<Message<Integer>> messages = TransactionClient.receive(consumer, ACKS);
                commits.add(() -> commit(client.begin(), consumer, messages));
            }
            for (Future<Void> commit : workers.invokeAll(commits)) {
                commit.get();
            }
            TransactionClient.ack(consumer, client.begin(), ACKS);
        } finally {
            workers.shutdownNow();
        }
        ManagedLedger log = owner.cursorOfLog(topic).getManagedLedger();
        return new ClientLog(
                (int) log.getNumberOfEntries(), List.copyOf(log.getLedgersInfo().keySet()));
    }

    private static Void commit(Transaction transaction, Consumer<Integer> consumer, List<Message<Integer>> messages)
            throws Exception {
        return CompletableFuture.allOf(messages.stream()
                        .map(message -> consumer.acknowledgeAsync(message.getMessageId(), transaction))
                        .toArray(CompletableFuture<?>[]::new))
                .thenCompose(acknowledged -> transaction.commit())
                .get(1, TimeUnit.MINUTES);
    }
}
