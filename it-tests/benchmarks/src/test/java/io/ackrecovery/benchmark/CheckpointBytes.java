package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionRequests;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;

/**
 * The bytes that a stock broker and one with the plug-in write to a log behind a message that stays unacknowledged.
 * The application pauses regularly, because an idle log gets its checkpoints much earlier.
 */
final class CheckpointBytes {
    private static final int ACKS_PER_TRANSACTION = 10;
    private static final int TRANSACTIONS_AT_ONCE = 50;
    private static final int PAUSES = 10;
    private static final Duration PAUSE = Duration.ofMillis(2_500);

    private record Case(int acks, int batchSize) {}

    private record Measured(long bytes, long entriesLeft, long slowestNanos) {}

    private CheckpointBytes() {}

    static void run(Options options, Findings findings) throws Exception {
        List<Case> cases = Stream.of(options.text("--acks", "100000,1000000").split(","))
                .map(Integer::parseInt)
                .flatMap(acks -> Stream.of(new Case(acks, 1), new Case(acks, options.number("--batch-size", 500))))
                .toList();
        Map<Case, Measured> stock = measure(BrokerCluster.STOCK, cases);
        measure(BrokerCluster.OURS, cases).forEach((one, ours) -> {
            Map<String, Double> found = new LinkedHashMap<>();
            found.put("stock MB", stock.get(one).bytes() / 1e6);
            found.put("ours/stock bytes", (double) ours.bytes() / stock.get(one).bytes());
            found.put("entries left", (double) ours.entriesLeft());
            found.put("slowest transaction ms, stock", stock.get(one).slowestNanos() / 1e6);
            found.put("ours", ours.slowestNanos() / 1e6);
            findings.add("%,d acknowledgements, batches of %d".formatted(one.acks(), one.batchSize()), found);
        });
    }

    private static Map<Case, Measured> measure(String provider, List<Case> cases) throws Exception {
        Map<Case, Measured> measured = new LinkedHashMap<>();
        int entriesPerLedger = new ServiceConfiguration().getManagedLedgerMaxEntriesPerLedger();
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(provider, conf -> {
                    conf.setManagedLedgerMaxEntriesPerLedger(entriesPerLedger);
                    conf.getProperties().setProperty("ackRecoveryCheckpointForSize", "true");
                })) {
            for (Case one : cases) {
                measured.put(one, measure(broker, one, provider.equals(BrokerCluster.OURS) ? PAUSE : Duration.ZERO));
            }
        }
        return measured;
    }

    private static Measured measure(RunningBroker broker, Case one, Duration pause) throws Exception {
        String name = "bytes-" + one.acks() + "-" + one.batchSize();
        PersistentSubscription subscription =
                CheckpointBenchmark.create(broker, name, one.acks() / one.batchSize() + 2);
        List<Position> entries = CheckpointBenchmark.positions.remove(name);
        AtomicLong slowest = new AtomicLong();
        Queue<CompletableFuture<Void>> running = new ArrayDeque<>();
        for (int first = 0; first < one.acks(); first += ACKS_PER_TRANSACTION) {
            long began = System.nanoTime();
            running.add(commit(subscription, entries, first, one.batchSize())
                    .thenRun(() -> slowest.accumulateAndGet(System.nanoTime() - began, Math::max)));
            boolean pauses = (first + ACKS_PER_TRANSACTION) % (one.acks() / PAUSES) < ACKS_PER_TRANSACTION;
            while (running.size() > (pauses ? 0 : TRANSACTIONS_AT_ONCE)) {
                DirectSubscription.await(running.remove());
            }
            if (pauses) {
                Pause.of(pause);
            }
        }
        // For a checkpoint that has just begun.
        Pause.of(pause.multipliedBy(4));
        ManagedCursor log = broker.cursorOfLog(subscription.getTopicName());
        Measured measured = new Measured(
                log.getManagedLedger().getStats().getAddEntryBytesTotal(),
                log.getNumberOfEntriesInBacklog(false),
                slowest.get());
        broker.unload(subscription.getTopicName());
        return measured;
    }

    /** Leaves out the first entry. */
    private static CompletableFuture<Void> commit(
            PersistentSubscription subscription, List<Position> entries, int first, int batchSize) {
        TxnID transaction = new TxnID(0, first + 1L);
        return CompletableFuture.allOf(IntStream.range(first, first + ACKS_PER_TRANSACTION)
                        .mapToObj(message -> SubscriptionRequests.part(
                                entries.get(1 + message / batchSize), batchSize, message % batchSize, 1))
                        .map(part -> subscription.transactionIndividualAcknowledge(
                                transaction, List.of(MutablePair.of(part, batchSize))))
                        .toArray(CompletableFuture<?>[]::new))
                .thenCompose(acknowledged -> SubscriptionRequests.end(subscription, transaction, TxnAction.COMMIT));
    }
}
