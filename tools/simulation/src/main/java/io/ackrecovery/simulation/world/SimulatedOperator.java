package io.ackrecovery.simulation.world;

import io.ackrecovery.simulation.Command;
import io.ackrecovery.simulation.Disaster;
import io.ackrecovery.simulation.Disaster.TargetFault;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.supervisor.RecoverySupervisor;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/** Sends commands to the supervisors and records the answers. */
final class SimulatedOperator {

    private static final int STATUS_LIMIT = 3;

    private final World world;
    private final Map<Integer, Map<Integer, TargetFault>> badTargets = new HashMap<>();
    private final Set<Integer> requested = new HashSet<>();
    private int lastCommandId;
    private final Map<SimulatedNode, Integer> unanswered = new HashMap<>();

    SimulatedOperator(World world) {
        this.world = world;
    }

    /** The next target of this log misbehaves. */
    void addTargetFault(Disaster.BadTarget bad) {
        badTargets.computeIfAbsent(bad.log(), none -> new HashMap<>()).put(bad.nth(), bad.fault());
    }

    void heal() {
        badTargets.clear();
    }

    /** Whether any node was told to recover this log. */
    boolean hasRequested(SimulatedLog log) {
        return requested.contains(log.number());
    }

    /** Whether all living nodes have answered all commands. */
    boolean hasNoOpenCommands() {
        return unanswered.entrySet().stream().noneMatch(node -> node.getKey().isAlive() && node.getValue() > 0);
    }

    /** @param skipAllowed used for a Recover only */
    void command(Command command, SimulatedNode node, SimulatedLog log, boolean skipAllowed) {
        if (command == Command.RECOVER && world.phases().isStopped(log)) {
            // As a broker does before it loads a log again.
            command(Command.CLOSE, node, log, false);
        }
        String id = log.name();
        int commandId = ++lastCommandId;
        switch (command) {
            case RECOVER -> {
                requested.add(log.number());
                Map<Integer, TargetFault> faults = badTargets.remove(log.number());
                SimulatedTarget target =
                        new SimulatedTarget(node, log, commandId, world, faults == null ? Map.of() : faults);
                PendingAckRecovery request = new PendingAckRecovery(id, target);
                send(
                        command,
                        commandId,
                        node,
                        log.number(),
                        replyTo -> new RecoverySupervisor.Recover<>(id, request, skipAllowed, replyTo.narrow()));
            }
            case CLOSE ->
                send(
                        command,
                        commandId,
                        node,
                        log.number(),
                        replyTo -> new RecoverySupervisor.Close(id, replyTo.narrow()));
            case RETRY ->
                send(
                        command,
                        commandId,
                        node,
                        log.number(),
                        replyTo -> new RecoverySupervisor.Retry(id, replyTo.narrow()));
            case SKIP ->
                send(
                        command,
                        commandId,
                        node,
                        log.number(),
                        replyTo -> new RecoverySupervisor.Skip(id, replyTo.narrow()));
            case STATUS ->
                send(
                        command,
                        commandId,
                        node,
                        log.number(),
                        replyTo -> new RecoverySupervisor.Status("", STATUS_LIMIT, replyTo.narrow()));
            case CLOSE_ALL -> closeAll(node);
        }
    }

    void closeAll(SimulatedNode node) {
        send(
                Command.CLOSE_ALL,
                ++lastCommandId,
                node,
                Event.NONE,
                replyTo -> new RecoverySupervisor.CloseAll(replyTo.narrow()));
    }

    private void send(
            Command command,
            int commandId,
            SimulatedNode node,
            int log,
            Function<ActorRef<Object>, RecoverySupervisor.Command> message) {
        unanswered.merge(node, 1, Integer::sum);
        world.system()
                .<Object>inbox(
                        reply -> node.ifAlive(() -> replied(command, commandId, node, log, reply)),
                        replyTo -> node.ifAlive(() -> {
                            world.trace()
                                    .add(new Event.Commanded(
                                            world.loop().nanos(), node.number(), log, commandId, command));
                            node.tell(message.apply(replyTo));
                        }));
    }

    private void replied(Command command, int commandId, SimulatedNode node, int log, Object reply) {
        unanswered.merge(node, -1, Integer::sum);
        world.trace().add(new Event.Replied(world.loop().nanos(), node.number(), log, commandId, command, reply));
    }
}
