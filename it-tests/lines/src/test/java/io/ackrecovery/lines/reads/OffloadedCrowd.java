package io.ackrecovery.lines.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.OffloadedTopics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.AsyncCallbacks.ReadEntryCallback;
import org.apache.bookkeeper.mledger.Entry;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.client.admin.Namespaces;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.policies.data.OffloadPoliciesImpl;

/**
 * Topics that replay from tiered storage together, and other readers of the same offloader. Each replay begins 60 read
 * buffers into a block, as near the end of a block of 64 MiB, with buffers of 4 KiB in place of 1 MiB. Blocking.
 */
final class OffloadedCrowd {
    private static final int BUFFER_BYTES = 4096;
    private static final int BUFFERS = 60;

    /** Enough to have ledgers on each thread of the offloader. */
    private static final int READERS = 8;

    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(200);
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    /**
     * In seconds.
     *
     * @param firstMessage of a topic without transactions that loads during the replays
     * @param meanRead of one entry of a topic that was loaded before
     */
    record Waits(double firstMessage, double meanRead, double allLoaded) {
        void printBeside(Waits ours) {
            print("first message of another topic", firstMessage, ours.firstMessage);
            print("mean read of a loaded topic", meanRead, ours.meanRead);
            print("all loaded", allLoaded, ours.allLoaded);
        }

        private static void print(String what, double stock, double ours) {
            System.out.printf("Measured: %s: stock %.2f s, ours %.2f s, ratio %.2f%n", what, stock, ours, ours / stock);
        }
    }

    private final OffloadedTopics topics;
    private final RunningBroker broker;
    private final S3Gateway gateway;
    private final List<String> replayed;
    private final List<String> read;
    private final String late;

    OffloadedCrowd(OffloadedTopics topics, S3Gateway gateway, String namespace, int replays) throws Exception {
        this.topics = topics;
        this.gateway = gateway;
        broker = topics.broker();
        Properties settings = S3Server.offloaderSettings(gateway.url());
        settings.setProperty("managedLedgerOffloadReadBufferSizeInBytes", Integer.toString(BUFFER_BYTES));
        Namespaces namespaces = broker.broker().getAdminClient().namespaces();
        namespaces.createNamespace(namespace);
        namespaces.setOffloadPolicies(namespace, OffloadPoliciesImpl.create(settings));

        String prefix = "persistent://" + namespace;
        replayed = IntStream.range(0, replays)
                .mapToObj(i -> prefix + "/replayed-" + i)
                .toList();
        read = IntStream.range(0, READERS).mapToObj(i -> prefix + "/read-" + i).toList();
        late = prefix + "/late";
        Transaction open = broker.client().begin();
        Random random = new Random(1);
        for (String topic : replayed) {
            skipLedgerIds(random.nextInt(4));
            topics.write(topic, open, BUFFERS, 0, BUFFER_BYTES);
        }
        for (String topic : read) {
            skipLedgerIds(random.nextInt(4));
            topics.writePlain(topic);
        }
        topics.writePlain(late);
    }

    /** A ledger's id selects the offloader's thread, so ids at equal distances could all select the same one. */
    private void skipLedgerIds(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            broker.broker()
                    .getBookKeeperClient()
                    .createLedger(1, 1, BookKeeper.DigestType.CRC32C, new byte[0])
                    .close();
        }
    }

    Waits load() throws Exception {
        for (String topic : read) {
            topics.load(topic).get();
            timedRead(topic).get();
        }
        try (TransactionClient patient = new TransactionClient(broker.broker(), PATIENCE)) {
            S3Gateway.Traffic start = gateway.traffic();
            CompletableFuture<Double> all = timed(
                    CompletableFuture.allOf(replayed.stream().map(topics::load).toArray(CompletableFuture<?>[]::new)));
            Pause.until(() -> gateway.traffic().since(start).gets() > BUFFERS);
            CompletableFuture<Double> first = timed(patient.subscribeAsync(late).thenCompose(Consumer::receiveAsync));
            // At fixed intervals: a reader that waits for each answer would sample mostly the idle moments.
            List<CompletableFuture<Double>> reads = new ArrayList<>();
            while (!all.isDone()) {
                reads.add(timedRead(read.get(reads.size() % READERS)));
                Pause.of(SAMPLE_INTERVAL);
            }
            assertThat(replayed)
                    .allMatch(
                            topic -> broker.loaded(topic).getTransactionBuffer().getOngoingTxnCount() == 1);
            System.out.println("Measured: " + gateway.traffic().since(start));
            return new Waits(
                    first.get(),
                    reads.stream()
                            .mapToDouble(CompletableFuture::join)
                            .average()
                            .orElseThrow(),
                    all.get());
        }
    }

    private CompletableFuture<Double> timedRead(String topic) {
        ManagedLedger log = broker.loaded(topic).getManagedLedger();
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        log.asyncReadEntry(
                PositionFactory.create(log.getLedgersInfo().firstKey(), 0),
                new ReadEntryCallback() {
                    @Override
                    public void readEntryComplete(Entry entry, Object context) {
                        answered.complete(entry.release());
                    }

                    @Override
                    public void readEntryFailed(ManagedLedgerException failure, Object context) {
                        answered.completeExceptionally(failure);
                    }
                },
                null);
        return timed(answered);
    }

    private static CompletableFuture<Double> timed(CompletableFuture<?> work) {
        long began = System.nanoTime();
        return work.thenApply(done -> (System.nanoTime() - began) / 1e9);
    }
}
