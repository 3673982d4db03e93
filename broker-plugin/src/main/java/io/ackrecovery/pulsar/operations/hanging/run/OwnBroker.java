package io.ackrecovery.pulsar.operations.hanging.run;

import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import io.ackrecovery.pulsar.operations.hanging.ending.LocalEnds;
import io.ackrecovery.pulsar.operations.hanging.evidence.Searched;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.pulsar.transactions.CleanUps;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.common.naming.TopicName;

/**
 * What a command needs only from the broker that runs it. The methods that ask Pulsar block, and throw a {@link Refusal}.
 *
 * @param thread the one on which {@code ends} runs
 * @param timeout of one step
 * @param maxBodyBytes what the admin API accepts, presumably in every broker
 */
public record OwnBroker(LocalEnds ends, ScheduledExecutorService thread, Duration timeout, int maxBodyBytes) {

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

    String id() {
        return broker().getBrokerId();
    }

    Clocks clocks() {
        return ends.clocks();
    }

    CleanUp cleanUp() {
        return CleanUps.of(broker());
    }

    Future<?> schedule(Duration delay, Runnable task) {
        return thread.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns after a second at most. Call it again until the search is done. */
    Searched search(Set<TxnId> transactions, Set<TxnId> incident, boolean takesEarlierResult) {
        return call(() -> ends.searches().progress(transactions, incident, takesEarlierResult, PROGRESS_INTERVAL));
    }

    void loadCoordinator(long coordinator, List<TxnId> toCommit) {
        call(() -> ends.loadCoordinator(coordinator, toCommit).thenApply(loaded -> coordinator));
    }

    /** Empty unless the topic is partitioned. */
    List<String> partitions(String topic) {
        TopicName name = TopicName.get(topic);
        int count = name.isPartitioned()
                ? 0
                : call(() -> broker().getBrokerService().fetchPartitionedTopicMetadataAsync(name)).partitions;
        return IntStream.range(0, count)
                .mapToObj(index -> name.getPartition(index).toString())
                .toList();
    }

    private PulsarService broker() {
        return ends.coordinators().broker();
    }

    private <T> T call(Supplier<CompletableFuture<T>> call) {
        return await(CompletableFuture.completedFuture(call)
                .thenComposeAsync(Supplier::get, thread)
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** @param bounded has its own timeout */
    static <T> T await(CompletableFuture<T> bounded) {
        try {
            return bounded.get();
        } catch (ExecutionException failed) {
            throw Requests.refusal(failed);
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
            throw new Refusal(503, "the broker that runs the command is shutting down; repeat the command");
        }
    }
}
