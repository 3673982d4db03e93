package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.admin.PrometheusText;
import io.ackrecovery.admin.RecoveryHistory;
import io.ackrecovery.log.bookkeeper.BatchReads;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.checkpoint.CheckpointSchedule;
import io.ackrecovery.pulsar.logs.Orphans;
import io.ackrecovery.pulsar.logs.WorkingLogs;
import io.ackrecovery.pulsar.subscriptions.AwaitingStore;
import io.ackrecovery.pulsar.subscriptions.FoundLogs;
import io.ackrecovery.pulsar.subscriptions.LogUsers;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.pulsar.broker.PulsarService;
import org.jspecify.annotations.Nullable;

/** What the logs of one broker need until it closes, also while its actor system is down. Thread-safe. */
final class BrokerServices {

    final CallThreads threads = new CallThreads(Ticker.system());
    final Orphans orphans = new Orphans();
    final WorkingLogs working = new WorkingLogs();
    final LogUsers users = new LogUsers();
    final FoundLogs<AwaitingStore> found = new FoundLogs<>();
    final InstantSource clock = InstantSource.system();
    final RecoveryHistory history;
    final BatchReads batches;
    final CheckpointSchedule checkpoints;

    /** The supervision that has the actors of the working logs, unless it has ended. */
    volatile @Nullable BrokerSupervision latest;

    private final PrometheusText prometheus = new PrometheusText();

    BrokerServices(BrokerSettings settings, PulsarService broker) {
        history = new RecoveryHistory(settings.admin().maxHistory(), clock);
        batches = new BatchReads(
                settings.recovery().log(),
                Optional.of(settings.failover()),
                properties -> newClient(broker, properties));
        checkpoints = new CheckpointSchedule(
                settings.checkpoints(),
                threads::after,
                threads,
                Ticker.system(),
                history,
                List.of(broker.getOpenTelemetry().getMeter(), prometheus.meter()));
        broker.addPrometheusRawMetricsProvider(new BrokerMetrics(prometheus));
        threads.every(settings.checkpoints().interval(), checkpoints::check);
        threads.every(settings.recovery().supervisor().housekeepingInterval(), working::endGivenUp);
        threads.every(settings.watchInterval(), () -> found.removeIf(AwaitingStore::answerIfClosed));
        threads.execute(() -> prepareBatches(broker));
    }

    /** Any other client than BookKeeper's own may be a mock, whose factory hands out the same one again. */
    @SuppressWarnings("FutureReturnValueIgnored") // No read waits for it, and the first ledger tries again.
    private void prepareBatches(PulsarService broker) {
        Stages.call(() -> broker.getBookKeeperClient().getClass() == BookKeeper.class
                ? batches.prepare()
                : CompletableFuture.completedFuture(null));
    }

    /** Uses the broker's settings for TLS and authentication, and as few connections and threads as possible. */
    static CompletableFuture<BookKeeper> newClient(PulsarService broker, Map<String, Object> overrides) {
        Map<String, Object> properties = new HashMap<>(overrides);
        properties.put("numChannelsPerBookie", 1);
        properties.put("numWorkerThreads", 1);
        properties.put("numIOThreads", 1);
        // The client exists from the broker's start, and would spin on a core of its own while it is idle.
        properties.put("enableBusyWait", false);
        return broker.getBookKeeperClientFactory()
                .create(
                        broker.getConfiguration(),
                        broker.getLocalMetadataStore(),
                        broker.getIoEventLoopGroup(),
                        Optional.empty(),
                        properties);
    }

    void close() {
        found.removeIf(AwaitingStore::answerIfClosed);
        threads.close();
        prometheus.close();
        batches.close();
    }
}
