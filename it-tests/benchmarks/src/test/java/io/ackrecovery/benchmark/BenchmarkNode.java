package io.ackrecovery.benchmark;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.log.bookkeeper.BookieWatch;
import io.ackrecovery.log.bookkeeper.ReadOnlyLogs;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.store.FoldingTarget;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.RecoveryService;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.SupervisorSettings;
import io.ackrecovery.supervisor.cluster.ClusterNode;
import io.ackrecovery.supervisor.cluster.ClusterSettings;
import io.ackrecovery.supervisor.cluster.OutcomeGauge;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.permit.PermitUse;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pulsar.broker.PulsarService;

/** A supervisor with its own BookKeeper client and the permits of a broker. It notices returning bookies as a broker does. */
final class BenchmarkNode {
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);

    private final BookKeeper client;
    private final RecoveryService service;
    private final Optional<ClusterNode> member;
    private final List<String> logs;

    /** @param settings HOCON */
    BenchmarkNode(PulsarService broker, List<String> logs, String settings, RecoveryObserver observer)
            throws Exception {
        this.logs = logs;
        Config config = ConfigFactory.parseString(settings)
                .withFallback(ConfigFactory.parseString("""
                ack-recovery.supervisor { max-permits = 128, max-retry-permits = 64 }
                pekko { loggers = [], stdout-loglevel = OFF }
                """))
                .withFallback(ConfigFactory.load());
        client = broker.getBookKeeperClientFactory()
                .create(
                        broker.getConfiguration(),
                        broker.getLocalMetadataStore(),
                        broker.getIoEventLoopGroup(),
                        Optional.empty(),
                        Map.of("numChannelsPerBookie", 1, "numWorkerThreads", 1))
                .get();
        ClusterSettings cluster = ClusterSettings.create(config);
        OutcomeGauge gauge = new OutcomeGauge(
                PendingAckFailurePolicy.standard(),
                SupervisorSettings.create(config).outage().window(),
                Ticker.system());
        ReadOnlyLogs stored = new ReadOnlyLogs(
                ((ManagedLedgerFactoryImpl) broker.getDefaultManagedLedgerFactory()).getMetaStore(),
                client,
                new ManagedLedgerConfig(),
                ReadSettings.DEFAULT);
        service = RecoveryService.of(config, stored)
                .observe(RecoveryObserver.all(gauge, observer))
                .silent()
                .leaseOnlyRetries(cluster.enabled() ? cluster.governor().fallback() : PermitShare.UNLIMITED)
                .start();
        member = cluster.enabled()
                ? Optional.of(ClusterNode.start(
                        service.system(),
                        service.system(),
                        gauge,
                        cluster,
                        config,
                        Ticker.system(),
                        new SplittableRandom()))
                : Optional.empty();
    }

    ClusterNode member() {
        return member.orElseThrow();
    }

    boolean hasLease() {
        return AskPattern.<RecoverySupervisor.Command, PermitUse>ask(
                                service.system(),
                                RecoverySupervisor.TellUse::new,
                                Pause.TIMEOUT,
                                service.system().scheduler())
                        .toCompletableFuture()
                        .join()
                        .retriesLeased()
                > 0;
    }

    /** Fails unless each log is replayed with this many entries. */
    CompletableFuture<Void> recover(int entries) {
        ActorSystem<RecoverySupervisor.Command> system = service.system();
        BookieWatch watch =
                BookieWatch.of(client, bookie -> system.tell(new RecoverySupervisor.StorageReturned(Set.of(bookie))));
        watch.start().join();
        Cancellable ticks = system.scheduler()
                .scheduleWithFixedDelay(PROBE_INTERVAL, PROBE_INTERVAL, watch::tick, system.executionContext());
        return CompletableFuture.allOf(
                        logs.stream().map(log -> recover(log, entries)).toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> {
                    ticks.cancel();
                    watch.close();
                });
    }

    private CompletableFuture<?> recover(String log, int entries) {
        return service.recover(log, new FoldingTarget())
                .thenCompose(outcome -> {
                    if (!(outcome instanceof Outcome.Complete complete
                            && complete.progress().applied() == entries)) {
                        throw new IllegalStateException("unexpected outcome: " + outcome);
                    }
                    return service.recoveries(Pause.TIMEOUT).close(log);
                })
                .toCompletableFuture();
    }
}
