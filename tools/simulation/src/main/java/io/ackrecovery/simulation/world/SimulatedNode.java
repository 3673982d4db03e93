package io.ackrecovery.simulation.world;

import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.supervisor.RecoveryFactory;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.status.RecoveryLogger;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;

/** A broker with its supervisor, shared thread and logger. */
public final class SimulatedNode {

    private final int number;
    private final World world;
    private final NodeLogs logs;
    private final NodeReads reads;
    private final SharedThread thread;
    private final Logger lines;
    private final Deque<RecoverySupervisor.Command> pendingCommands = new ArrayDeque<>();
    private ActorRef<RecoverySupervisor.Command> supervisor;
    private boolean dead;

    SimulatedNode(int number, World world) {
        this.number = number;
        this.world = world;
        this.logs = new NodeLogs(this, world);
        this.reads = new NodeReads(world);
        this.thread = new SharedThread(
                world.loop(),
                held -> ifAlive(() ->
                        world.trace().add(new Event.ThreadHeld(world.loop().nanos(), number, held))));
        this.lines = new LineLogger((level, line) ->
                ifAlive(() -> world.trace().add(new Event.Logged(world.loop().nanos(), number, level, line))));
    }

    void start() {
        RecoverySettings settings = world.settings();
        RecoveryObserver observer = RecoveryObserver.all(
                new RecoveryLogger(settings.supervisor().warningsPerSecond(), world.loop()::nanos, lines),
                new NodeObserver(this, world));
        world.system()
                .spawn(
                        RecoverySupervisor.create(
                                new CrashingRecoveries(recoveries(), world),
                                world.scenario().failurePolicy(),
                                settings.supervisor(),
                                observer,
                                world.loop()::nanos,
                                new SplittableRandom(world.scenario().seed() * 31 + number)),
                        "node-" + number,
                        this::started);
    }

    private RecoveryFactory<PendingAckRecovery> recoveries() {
        if (world.scenario().workload().isEmpty()) {
            return world.scenario().policy().recoveries(this, world);
        }
        RecoveryFactory<LogRecovery> replays =
                LogRecovery.factory(logs, world.settings().store());
        return (id, request, reports) ->
                replays.create(id, LogRecovery.of(id, ((SimulatedTarget) request.target()).ownHandler()), reports);
    }

    private void started(ActorRef<RecoverySupervisor.Command> ref) {
        supervisor = ref;
        pendingCommands.forEach(ref::tell);
        pendingCommands.clear();
    }

    void tell(RecoverySupervisor.Command command) {
        if (supervisor == null) {
            pendingCommands.add(command);
        } else {
            supervisor.tell(command);
        }
    }

    /** Kills the node: its calls are not answered and its events are not recorded any more. */
    void die() {
        dead = true;
        world.system().stop(supervisor);
    }

    public int number() {
        return number;
    }

    public NodeLogs logs() {
        return logs;
    }

    NodeReads reads() {
        return reads;
    }

    public SharedThread thread() {
        return thread;
    }

    Logger lines() {
        return lines;
    }

    boolean isAlive() {
        return !dead;
    }

    void ifAlive(Runnable action) {
        if (!dead) {
            action.run();
        }
    }
}
