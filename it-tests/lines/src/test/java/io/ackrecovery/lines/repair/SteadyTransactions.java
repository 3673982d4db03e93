package io.ackrecovery.lines.repair;

import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.awaitility.Awaitility;

/** Sends one number per transaction, acknowledges an earlier one in it, and aborts each fourth. Goes on after failures. */
final class SteadyTransactions implements AutoCloseable {

    final Set<Integer> committed = ConcurrentHashMap.newKeySet();
    final Set<Integer> aborted = ConcurrentHashMap.newKeySet();

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final TransactionClient client;
    private final Producer<Integer> producer;
    private final Consumer<Integer> consumer;
    private final Future<?> running;
    private int next;

    SteadyTransactions(String serviceUrl, String topic) throws Exception {
        client = new TransactionClient(serviceUrl, Pause.TIMEOUT);
        consumer = client.subscribe(topic);
        producer = client.producer(topic);
        running = thread.scheduleWithFixedDelay(() -> transact(next++), 0, 50, TimeUnit.MILLISECONDS);
    }

    private void transact(int number) {
        try {
            Transaction transaction = client.begin(Duration.ofSeconds(15));
            producer.newMessage(transaction)
                    .key("" + number)
                    .value(number)
                    .sendAsync()
                    .get(15, TimeUnit.SECONDS);
            TransactionClient.ack(
                    consumer,
                    transaction,
                    Stream.ofNullable(consumer.receive(1, TimeUnit.MILLISECONDS))
                            .toList());
            if (number % 4 == 0) {
                aborted.add(number);
                TransactionClient.abort(transaction);
            } else {
                TransactionClient.commit(transaction);
                committed.add(number);
            }
        } catch (Exception failed) {
            System.out.println("The outcome of transaction " + number + " is not known: " + failed);
        }
    }

    void awaitCommits() {
        int before = committed.size();
        Awaitility.await().atMost(Duration.ofMinutes(3)).until(() -> committed.size() > before + 3);
    }

    @Override
    public void close() throws PulsarClientException {
        running.cancel(false);
        thread.shutdown();
        Pause.until(thread::isTerminated);
        client.close();
    }
}
