package io.ackrecovery.simulation.world;

import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;

/** Records the events of a node's supervisor in the trace. */
final class NodeObserver implements RecoveryObserver {

    private final SimulatedNode node;
    private final World world;

    NodeObserver(SimulatedNode node, World world) {
        this.node = node;
        this.world = world;
    }

    @Override
    public void phaseChanged(String id, RecoveryPhase from, RecoveryPhase to) {
        if (to != null) {
            add(new Event.PhaseEntered(now(), node.number(), SimulatedLog.numberOf(id), to));
        }
    }

    @Override
    public void attemptBegan(String id, int attempt) {
        add(new Event.AttemptBegan(now(), node.number(), SimulatedLog.numberOf(id), attempt));
    }

    @Override
    public void attemptFailed(String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        add(new Event.AttemptFailed(now(), node.number(), SimulatedLog.numberOf(id), attempt, cause, verdict));
    }

    @Override
    public void rowDecided(String id, Class<?> row) {
        node.ifAlive(() -> world.outcomes().onDecided(row));
    }

    @Override
    public void stalled(String id, int attempt) {
        add(new Event.Stalled(now(), node.number(), SimulatedLog.numberOf(id), attempt));
    }

    @Override
    public void revived(String id, int attempt) {
        add(new Event.Revived(now(), node.number(), SimulatedLog.numberOf(id), attempt));
    }

    @Override
    public void waiting(String id, String storage, boolean queued) {
        if (queued) {
            add(new Event.Queued(now(), node.number(), SimulatedLog.numberOf(id), storage));
        }
    }

    @Override
    public void woken(String id) {
        add(new Event.Woken(now(), node.number(), SimulatedLog.numberOf(id)));
    }

    @Override
    public void skipped(String id, Gap gap) {
        add(new Event.GapSkipped(now(), node.number(), SimulatedLog.numberOf(id), gap));
    }

    @Override
    public void ended(String id, Outcome outcome, int attempts, Duration took) {
        add(new Event.Ended(now(), node.number(), SimulatedLog.numberOf(id), outcome));
    }

    @Override
    public void closeOverdue(String id) {
        add(new Event.CloseOverdue(now(), node.number(), SimulatedLog.numberOf(id)));
    }

    @Override
    public void outageBegan(int failing) {
        add(new Event.OutageBegan(now(), node.number(), failing));
    }

    @Override
    public void outageEnded(Duration lasted) {
        add(new Event.OutageEnded(now(), node.number()));
    }

    private long now() {
        return world.loop().nanos();
    }

    private void add(Event event) {
        node.ifAlive(() -> world.trace().add(event));
    }
}
