package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;

/**
 * The CPU time of the check for hanging transactions, with its default settings. Its thread does all the work if the
 * coordinator is in the same broker.
 */
final class HangingBenchmark {

    private static final String THREAD = "ack-recovery-hanging";
    private static final int PER_TOPIC = 100;

    /** At least four checks. */
    private static final Duration MEASURED = Duration.ofSeconds(62);

    private HangingBenchmark() {}

    static void run(Options options) throws Exception {
        int topics = Math.max(1, options.number("--subscriptions", 10_000) / PER_TOPIC);
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker =
                        cluster.run(BrokerCluster.OURS, conf -> conf.setManagedLedgerMaxEntriesPerLedger(50_000))) {
            List<List<PersistentSubscription>> all = new ArrayList<>();
            for (int i = 0; i < topics; i++) {
                all.add(subscribe(broker, "persistent://public/default/hanging-" + i));
            }
            Findings findings = new Findings(options);
            int active = Math.min(PER_TOPIC, options.number("--percent-open", 10));
            for (List<PersistentSubscription> subscriptions : all) {
                joinAll(subscriptions.stream().limit(active).map(each -> acknowledge(broker, each)));
            }
            findings.add(
                    "%,d subscriptions, %,d with a long transaction".formatted(topics * PER_TOPIC, topics * active),
                    measure());
            findings.write();
        }
    }

    private static List<PersistentSubscription> subscribe(RunningBroker broker, String name) throws Exception {
        broker.client().produce(name, 1);
        PersistentTopic topic = broker.loaded(name);
        joinAll(IntStream.range(0, PER_TOPIC)
                .mapToObj(i -> topic.createSubscription("sub-" + i, InitialPosition.Earliest, false, null)));
        return List.copyOf(topic.getSubscriptions().values());
    }

    private static CompletableFuture<Void> acknowledge(RunningBroker broker, PersistentSubscription subscription) {
        Position message = subscription.getTopic().getLastPosition();
        return broker.broker()
                .getTransactionMetadataStoreService()
                .newTransaction(
                        TransactionCoordinatorID.get(0), Duration.ofHours(1).toMillis(), null)
                .thenCompose(
                        id -> subscription.transactionIndividualAcknowledge(id, List.of(MutablePair.of(message, 0))));
    }

    private static void joinAll(Stream<CompletableFuture<?>> calls) throws Exception {
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).get(5, TimeUnit.MINUTES);
    }

    private static Map<String, Double> measure() {

        ThreadUse before = ThreadUse.now();
        Pause.of(MEASURED);
        double nanos = ThreadUse.now().since(before).get(THREAD).nanos();
        return new TreeMap<>(Map.of(
                "percent of a core",
                100 * nanos / MEASURED.toNanos(),
                "CPU ms per minute",
                nanos / 1e6 * 60 / MEASURED.toSeconds()));
    }
}
