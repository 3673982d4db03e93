package io.ackrecovery.pulsar.logs;

import com.typesafe.config.Config;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import org.apache.pekko.actor.typed.ActorRef;

/** The plug-in's actors of one broker, in virtual time. */
final class SimulatedBroker {

    private final VirtualWorld world;
    private final RecoverySettings settings;
    private final Queue<BrokerLogs.Command> early = new ArrayDeque<>();
    private ActorRef<BrokerLogs.Command> logs;

    SimulatedBroker(String name, VirtualWorld world, Config config) {
        this.world = world;
        this.settings = RecoverySettings.create(config);
        world.spawn(
                RecoverySupervisor.create(
                        LogRecovery.factory(
                                (log, abandoned) -> BrokerLogs.open(logs, log, abandoned), settings.store()),
                        PendingAckFailurePolicy.standard(),
                        settings.supervisor(),
                        new RecoveryObserver() {},
                        world::nanos,
                        new SplittableRandom(1)),
                name + "-supervisor",
                supervisor -> world.spawn(
                        BrokerLogs.create(
                                (outcomes, closes, parent) -> new LogContext.Shared(
                                        supervisor,
                                        outcomes,
                                        closes,
                                        parent,
                                        settings.store(),
                                        false,
                                        settings.supervisor().pacing().backoff(),
                                        Duration.ofMillis(250),
                                        world::nanos,
                                        new SplittableRandom(2),
                                        new Orphans(),
                                        new WorkingLogs()),
                                settings.supervisor().housekeepingInterval()),
                        name + "-logs",
                        this::started));
    }

    private void started(ActorRef<BrokerLogs.Command> ref) {
        logs = ref;
        early.forEach(ref::tell);
    }

    void tell(BrokerLogs.Command command) {
        if (logs == null) {
            early.add(command);
        } else {
            logs.tell(command);
        }
    }

    VirtualWorld world() {
        return world;
    }
}
