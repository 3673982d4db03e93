package io.ackrecovery.simulation.invariant;

import io.ackrecovery.simulation.world.Event;
import io.ackrecovery.simulation.world.Trace;
import io.ackrecovery.simulation.world.World;

/** I13: recoveries never fill the queue of a bookie. The simulated bookies have no other readers. */
final class Considerate implements Trace.Watcher {
    private final World world;

    Considerate(World world) {
        this.world = world;
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.ReadRefused refused) {
            world.trace().broken("I13", "log-" + refused.log() + ": " + refused.text());
        }
    }
}
