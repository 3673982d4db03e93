package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.TopicWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.TransactionBufferProvider;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBufferProvider;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Our recovery of a topic's transaction buffer leads to the same state as Pulsar's own. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slow")
class BufferHistoriesIT {

    private static final int HISTORIES = Boolean.getBoolean("long.tests") ? 300 : 50;

    /**
     * @param readable the last position that consumers may read
     * @param transactions whether each transaction was aborted, and its first message if it is open
     */
    private record State(Position readable, long open, long aborted, List<String> transactions) {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyHistoryLeadsToTheSameState(boolean segmentedSnapshots, BrokerCluster cluster) throws Exception {
        try (PulsarService broker = cluster.start(BrokerCluster.OURS, conf -> {
            conf.setTransactionBufferSnapshotMaxTransactionCount(4);
            conf.setTransactionBufferSegmentedSnapshotEnabled(segmentedSnapshots);
            conf.setTransactionBufferSnapshotSegmentSize(200);
        })) {
            TransactionBufferProvider ours = broker.getTransactionBufferProvider();
            TransactionBufferProvider stock = new TopicTransactionBufferProvider();
            Interception.setField(PulsarService.class, "transactionBufferProvider", broker, stock);
            long open = 0;
            for (int seed = 0; seed < HISTORIES; seed++) {
                String name = "persistent://public/default/history-" + segmentedSnapshots + "-" + seed;
                PersistentTopic topic = (PersistentTopic)
                        broker.getBrokerService().getOrCreateTopic(name).get(15, TimeUnit.SECONDS);
                // Keeps the messages.
                topic.createSubscription("sub", InitialPosition.Earliest, false, null)
                        .get(15, TimeUnit.SECONDS);
                int transactions = write(new TopicWriter(topic), new SplittableRandom(seed));
                State expected = recover(stock, topic, transactions);
                assertThat(recover(ours, topic, transactions))
                        .as("seed %d", seed)
                        .isEqualTo(expected);
                open += expected.open();
            }
            assertThat(open).isGreaterThan(HISTORIES / 2);
        }
    }

    /** Up to four transactions send at the same time. Rarely, a message arrives after the end of its transaction. */
    private static int write(TopicWriter topic, SplittableRandom random) throws Exception {
        List<TxnID> open = new ArrayList<>();
        List<CompletableFuture<?>> written = new ArrayList<>();
        int transactions = 0;
        int steps = random.nextInt(1, 80);
        for (int step = 0; step < steps; step++) {
            int choice = random.nextInt(10);
            if (open.isEmpty() || choice == 0 && open.size() < 4) {
                open.add(transaction(transactions++));
            } else if (choice < 3) {
                written.add(topic.send(null));
            } else if (choice < 8) {
                written.add(topic.send(open.get(random.nextInt(open.size()))));
            } else {
                await(written);
                TxnID ended = open.get(random.nextInt(open.size()));
                written.add(topic.end(ended, random.nextBoolean()));
                if (random.nextInt(20) > 0) {
                    open.remove(ended);
                }
            }
        }
        await(written);
        return transactions;
    }

    private static TxnID transaction(int number) {
        return new TxnID(number % 2, number);
    }

    private static void await(List<CompletableFuture<?>> written) throws Exception {
        CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).get(15, TimeUnit.SECONDS);
        written.clear();
    }

    /** Recovers another buffer of the topic, which remains loaded. */
    private static State recover(TransactionBufferProvider provider, PersistentTopic topic, int transactions)
            throws Exception {
        TopicTransactionBuffer buffer = (TopicTransactionBuffer) provider.newTransactionBuffer(topic);
        buffer.getTransactionBufferFuture().get(30, TimeUnit.SECONDS);
        List<String> states = new ArrayList<>();
        for (int i = 0; i < transactions; i++) {
            var stats = buffer.getTransactionInBufferStats(transaction(i));
            states.add(stats.aborted + " " + stats.startPosition);
        }
        State state = new State(
                buffer.getMaxReadPosition(),
                buffer.getOngoingTxnCount(),
                buffer.getStats(false).totalAbortedTransactions,
                states);
        buffer.closeAsync().get(15, TimeUnit.SECONDS);
        return state;
    }
}
