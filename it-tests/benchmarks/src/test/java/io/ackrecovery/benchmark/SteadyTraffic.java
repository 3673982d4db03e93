package io.ackrecovery.benchmark;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.SubscriptionType;

/** An application whose transactions acknowledge ten messages and send one, 32 at once. Blocking. */
final class SteadyTraffic implements AutoCloseable {

    private static final int AT_ONCE = 32;
    private static final byte[] RESULT = new byte[100];

    private final SteadyBroker broker;
    private final PersistentTopic input;
    private final PersistentTopic output;
    private final Consumer<byte[]> consumer;
    private final Producer<byte[]> producer;

    private final List<Long> latencies = new ArrayList<>();
    private long nanos;
    private long cpuNanos;
    private long bytes;

    /** @param transactions how many will be run */
    SteadyTraffic(SteadyBroker broker, int history, boolean isStuck, int transactions) throws Exception {
        this.broker = broker;
        input = broker.newTopic();
        output = broker.newTopic();
        String subscription =
                broker.subscribe(input, 1, history, isStuck).get(0).getName();
        Messages.publish(input, transactions * SteadyBroker.ACKS_PER_TRANSACTION);

        consumer = broker.client()
                .newConsumer()
                .topic(input.getName())
                .subscriptionName(subscription)
                .subscriptionType(SubscriptionType.Shared)
                .subscribe();
        producer = broker.client()
                .newProducer()
                .topic(output.getName())
                .enableBatching(false)
                .create();
        if (isStuck) {
            receive();
        }
        bytes = broker.bytesWritten();
    }

    /** Returns when all have been committed. */
    void run(int transactions) throws Exception {
        long cpuBefore = ThreadUse.nanosOfProcess();
        long began = System.nanoTime();
        Queue<CompletableFuture<Long>> running = new ArrayDeque<>();
        for (int left = transactions - 1; left >= 0; left--) {
            running.add(transact());
            while (running.size() >= (left == 0 ? 1 : AT_ONCE)) {
                latencies.add(running.remove().get(1, TimeUnit.MINUTES));
            }
        }
        nanos += System.nanoTime() - began;
        cpuNanos += ThreadUse.nanosOfProcess() - cpuBefore;
    }

    /** Completes with the nanoseconds from the begin to the confirmed commit. */
    private CompletableFuture<Long> transact() throws PulsarClientException {
        List<MessageId> messages = new ArrayList<>();
        while (messages.size() < SteadyBroker.ACKS_PER_TRANSACTION) {
            messages.add(receive());
        }

        long began = System.nanoTime();
        return broker.client()
                .newTransaction()
                .build()
                .thenCompose(transaction -> {
                    List<CompletableFuture<?>> requests = new ArrayList<>();
                    messages.forEach(message -> requests.add(consumer.acknowledgeAsync(message, transaction)));
                    requests.add(producer.newMessage(transaction).value(RESULT).sendAsync());
                    return CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new))
                            .thenCompose(answered -> transaction.commit());
                })
                .thenApply(committed -> System.nanoTime() - began);
    }

    private MessageId receive() throws PulsarClientException {
        return Objects.requireNonNull(consumer.receive(1, TimeUnit.MINUTES), "no message within a minute")
                .getMessageId();
    }

    /** The figures since the last call. CPU time and bytes are per transaction. */
    Map<String, Double> takeFigures() {
        Collections.sort(latencies);
        double transactions = latencies.size();
        long written = broker.bytesWritten();
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("transactions/s", transactions * 1e9 / nanos);
        figures.put("p99 ms", latencies.isEmpty() ? 0 : latencies.get((int) (transactions * 0.99)) / 1e6);
        figures.put("CPU us", cpuNanos / 1e3 / transactions);
        figures.put("bytes", (written - bytes) / transactions);

        latencies.clear();
        nanos = 0;
        cpuNanos = 0;
        bytes = written;
        return figures;
    }

    /** Unloads the topics. A checkpoint or the deletion of an idle topic would change the bytes of the next case. */
    @Override
    public void close() throws PulsarClientException {
        consumer.close();
        producer.close();
        input.close(false).orTimeout(1, TimeUnit.MINUTES).join();
        output.close(false).orTimeout(1, TimeUnit.MINUTES).join();
    }
}
