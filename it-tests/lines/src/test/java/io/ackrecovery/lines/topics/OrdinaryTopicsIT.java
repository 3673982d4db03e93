package io.ackrecovery.lines.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SnapshotReaders;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Release;
import io.ackrecovery.pulsar.compat.Compatibility;
import io.ackrecovery.pulsar.compat.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Topics without transactions share a read of the snapshots. A topic that is mistaken for one delivers aborted messages. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("version")
class OrdinaryTopicsIT {
    private static final int TOPICS = 20;

    @ParameterizedTest
    @CsvSource({"false, false", "true, true", "false, true"})
    void oneReadServesAllButATopicWithAFreshSnapshot(boolean stockSegments, boolean ourSegments, BrokerCluster cluster)
            throws Exception {
        String namespace = "public/ordinary-" + stockSegments + "-" + ourSegments;
        String prefix = "persistent://" + namespace + "/";
        String fresh = prefix + "fresh";
        try (RunningBroker ours = cluster.runOwnerOf(
                namespace, conf -> conf.setTransactionBufferSegmentedSnapshotEnabled(stockSegments))) {
            SnapshotReaders readers = new SnapshotReaders(ours.broker());
            TransactionClient client = ours.client();
            ours.withStockBuffers(() -> {
                client.subscribe(fresh).close();
                ready(ours, fresh).get();
            });
            ours.broker().getConfiguration().setTransactionBufferSegmentedSnapshotEnabled(ourSegments);

            // This read has seen all snapshots, and is still running when the stock buffer writes its first.
            int before = readers.catchUps();
            readers.holdAtEnd();
            List<CompletableFuture<Void>> loads = new ArrayList<>(List.of(ready(ours, prefix + "first")));
            Pause.until(() -> readers.catchUps() > before);
            abortOneMessage(client, fresh);
            ours.unload(fresh);
            IntStream.range(0, TOPICS).forEach(number -> loads.add(ready(ours, prefix + number)));
            Pause.until(() -> waiting(ours, namespace) == TOPICS);
            loads.add(ready(ours, fresh));
            Pause.until(() -> waiting(ours, namespace) == TOPICS + 1);
            readers.heal();
            CompletableFuture.allOf(loads.toArray(CompletableFuture<?>[]::new)).get();

            assertNothingIsDelivered(client, fresh);
            // One table needs a read for the first topic, one for the ordinary ones, and one for the fresh one.
            // Tables for each thread need two for the ordinary ones, and share none with segments.
            int withMoreTables = ourSegments ? TOPICS + 2 : 4;
            int reads = Release.hasSnapshotTablesForEachThread() ? withMoreTables : 3;
            int formats = stockSegments == ourSegments ? 1 : 2;
            assertThat(readers.catchUps() - before).isEqualTo(reads * formats);
            assertThat(Compatibility.ofBroker().unsupportedParts(Feature.BUFFER_RECOVERY))
                    .isEmpty();

            String shared = prefix + (TOPICS - 1);
            client.subscribe(shared).close();
            abortOneMessage(client, shared);
            ours.unload(shared);
            assertNothingIsDelivered(client, shared);
        }
    }

    private static void abortOneMessage(TransactionClient client, String topic) throws Exception {
        Transaction transaction = client.begin();
        client.produce(topic, transaction, 0, 1);
        TransactionClient.abort(transaction);
    }

    private static void assertNothingIsDelivered(TransactionClient client, String topic) throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            assertThat(client.deliveredBeforeNext(consumer)).isEmpty();
        }
    }

    private static CompletableFuture<Void> ready(RunningBroker broker, String topic) {
        return broker.broker()
                .getBrokerService()
                .getOrCreateTopic(topic)
                .thenCompose(Topic::checkIfTransactionBufferRecoverCompletely);
    }

    private static int waiting(RunningBroker broker, String namespace) throws ReflectiveOperationException {
        Object reads = field(field(broker.broker().getTransactionBufferProvider(), "plugin"), "snapshots");
        synchronized (reads) {
            return ((Map<?, ?>) field(reads, "waiting")).get(namespace) instanceof Queue<?> queue ? queue.size() : 0;
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        return Interception.field(owner.getClass(), name, owner);
    }
}
