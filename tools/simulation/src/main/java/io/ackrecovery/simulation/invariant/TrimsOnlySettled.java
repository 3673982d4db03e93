package io.ackrecovery.simulation.invariant;

import io.ackrecovery.log.memory.Call;
import io.ackrecovery.simulation.world.Event;
import io.ackrecovery.simulation.world.SimulatedLog;
import io.ackrecovery.simulation.world.SimulatedTarget;
import io.ackrecovery.simulation.world.World;
import java.util.BitSet;

/** I3 for trimming: a trim never removes entries that a later replay would need. */
final class TrimsOnlySettled extends LogWatcher<BitSet> {

    private final World world;

    TrimsOnlySettled(World world) {
        super(BitSet::new);
        this.world = world;
    }

    /** @param applied the entries that this recovery applied, less those that a user's handler has settled; skipped entries are not needed */
    @Override
    void on(Event event, BitSet applied) {
        if (event instanceof Event.Applying applying) {
            SimulatedLog log = world.log(applying.log());
            applying.entries().forEach(entry -> applied.set(log.firstAtOrAfter(entry.position())));
        } else if (event instanceof Event.Rejected rejected) {
            SimulatedLog log = world.log(rejected.log());
            applied.clear(log.firstAtOrAfter(rejected.position()), log.size());
        } else if (event instanceof Event.Settled settled) {
            applied.clear(
                    0, world.log(settled.log()).firstAtOrAfter(settled.upTo().next()));
        } else if (event instanceof Event.Called trim && trim.call() == Call.TRIM) {
            onTrim(trim, world.log(trim.log()), applied);
        }
    }

    private void onTrim(Event.Called trim, SimulatedLog log, BitSet applied) {
        int last = applied.previousSetBit(log.firstAtOrAfter(trim.from().next()) - 1);
        boolean pendingAcks = world.scenario().workload().isEmpty();
        while (pendingAcks && last >= 0 && !SimulatedLog.isAcknowledgement(last)) {
            last = applied.previousSetBit(last - 1);
        }
        if (last > (pendingAcks ? SimulatedTarget.settledAt(log, trim.at()).entryId() : -1)) {
            world.trace()
                    .broken("I3", log.name() + " is trimmed up to " + trim.from() + ", but that entry is not settled");
        }
    }
}
