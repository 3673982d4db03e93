package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.pulsar.cluster.BrokerPeers;
import io.ackrecovery.pulsar.compat.InstalledServlet;
import io.ackrecovery.pulsar.logs.BrokerLogs;
import io.ackrecovery.pulsar.logs.LogContext;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.RecoveryService;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.cluster.GovernorSettings;
import io.ackrecovery.supervisor.cluster.OutcomeGauge;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pulsar.broker.PulsarService;

/**
 * The actors of one broker.
 *
 * @param system its guardian is the supervisor
 * @param logs the parent of the actors of all logs
 * @param peers empty unless the brokers form a cluster
 */
record BrokerActors(ActorSystem<Command> system, ActorRef<BrokerLogs.Command> logs, Optional<BrokerPeers> peers) {

    static BrokerActors start(
            BrokerSettings settings, PulsarService broker, RecoveryObserver observer, BrokerServices services) {
        AtomicReference<ActorRef<BrokerLogs.Command>> logs = new AtomicReference<>();
        ActorSystem<Command> system;
        Optional<BrokerPeers> peers = Optional.empty();
        if (settings.cluster().enabled()) {
            GovernorSettings governor = settings.cluster().governor();
            OutcomeGauge gauge = new OutcomeGauge(
                    PendingAckFailurePolicy.standard(),
                    settings.recovery().supervisor().outage().window(),
                    Ticker.system());
            system = system(settings, broker, logs, RecoveryObserver.all(observer, gauge), governor.fallback());
            peers = Optional.of(BrokerPeers.start(
                    broker, system, gauge, settings.cluster(), settings.discovery(), settings.config()));
            ExitHook.install(peers.get()::leave, system.getWhenTerminated());
        } else {
            system = system(settings, broker, logs, observer, PermitShare.UNLIMITED);
        }
        ActorRef<BrokerLogs.Command> parent =
                system.systemActorOf(logsBehavior(system, settings, services), "logs", Props.empty());
        logs.set(parent);
        return new BrokerActors(system, parent, peers);
    }

    private static ActorSystem<Command> system(
            BrokerSettings settings,
            PulsarService broker,
            AtomicReference<ActorRef<BrokerLogs.Command>> logs,
            RecoveryObserver observer,
            PermitShare share) {
        RecoveryService.Builder service = RecoveryService.of(
                        settings.config(), (log, abandoned) -> BrokerLogs.open(logs.get(), log, abandoned))
                .inBroker(InstalledServlet.afterStop(broker))
                .observe(observer);
        return (settings.leaseFirstAttempts() ? service.withoutLease(share) : service.leaseOnlyRetries(share))
                .start()
                .system();
    }

    private static Behavior<BrokerLogs.Command> logsBehavior(
            ActorSystem<Command> system, BrokerSettings settings, BrokerServices services) {
        RecoverySettings recovery = settings.recovery();
        return BrokerLogs.create(
                (outcomes, closes, parent) -> new LogContext.Shared(
                        system,
                        outcomes,
                        closes,
                        parent,
                        recovery.store(),
                        recovery.skipLostData(),
                        recovery.supervisor().pacing().backoff(),
                        settings.watchInterval(),
                        Ticker.system(),
                        new SplittableRandom(),
                        services.orphans,
                        services.working),
                recovery.supervisor().housekeepingInterval());
    }
}
