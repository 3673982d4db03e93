package io.ackrecovery.simulation.invariant;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.simulation.world.Event;
import io.ackrecovery.simulation.world.SimulatedLog;
import io.ackrecovery.simulation.world.Trace;
import io.ackrecovery.simulation.world.World;
import io.ackrecovery.store.PendingAckEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * I2: each target applies each entry once, in order and unchanged, one batch at a time. It receives nothing after a
 * failure at an unknown position.
 */
final class ExactlyOnce implements Trace.Watcher {

    private static final class Target {
        LogPosition last = LogPosition.EARLIEST;
        boolean applying;
        boolean failed;
    }

    private final World world;
    private final Map<Integer, Target> targets = new HashMap<>();

    ExactlyOnce(World world) {
        this.world = world;
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Applying applying) {
            onApplying(applying, targets.computeIfAbsent(applying.commandId(), none -> new Target()));
        } else if (event instanceof Event.Applied applied) {
            Target target = targets.get(applied.commandId());
            target.applying = false;
            target.failed |= applied.failure() != null;
        } else if (event instanceof Event.Rejected rejected) {
            Target target = targets.get(rejected.commandId());
            target.applying = false;
            target.last = rejected.resumeAfter();
        }
    }

    private void onApplying(Event.Applying applying, Target target) {
        SimulatedLog log = world.log(applying.log());
        if (target.applying) {
            broken(log, "its target receives a batch before it has applied the previous one");
        }
        if (target.failed) {
            broken(log, "its target receives entries after a failure");
        }
        target.applying = true;
        for (PendingAckEntry entry : applying.entries()) {
            LogPosition position = entry.position();
            if (!position.isAfter(target.last)) {
                broken(log, "entry " + position + " is applied after " + target.last);
            }
            int index = log.firstAtOrAfter(position);
            if (index == log.size() || !log.position(index).equals(position)) {
                broken(log, "entry " + position + " was never written");
            } else if (!entry.records().equals(List.of(SimulatedLog.record(index)))) {
                broken(log, "entry " + position + " is not applied unchanged");
            }
            target.last = position;
        }
    }

    private void broken(SimulatedLog log, String what) {
        world.trace().broken("I2", log.name() + ": " + what);
    }
}
