package io.ackrecovery.simulation.invariant;

import io.ackrecovery.simulation.world.Event;
import io.ackrecovery.simulation.world.Trace;
import io.ackrecovery.simulation.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The checks of the architecture's invariants, which receive every event. I7 is about buffers, which the simulation does not have. */
public final class Invariants {

    private Invariants() {}

    public static List<Trace.Watcher> all(World world) {
        return List.of(
                new Paced(world),
                new Outages(world),
                new Isolated(world),
                new ExactlyOnce(world),
                new NeverSilentlyPartial(world),
                new TrimsOnlySettled(world),
                new AnsweredOnce(world),
                new CloseWins(world),
                new NothingBlocks(world),
                new Total(world),
                new Quiet(world),
                new Bounded(world),
                new Considerate(world),
                new Evidence(world));
    }

    /** The state of a check for each log on each node. */
    static final class PerLog<S> {

        private record Key(int node, int log) {}

        private final Map<Key, S> states = new HashMap<>();
        private final Supplier<S> fresh;

        PerLog(Supplier<S> fresh) {
            this.fresh = fresh;
        }

        S of(Event event) {
            return states.computeIfAbsent(new Key(event.node(), event.log()), none -> fresh.get());
        }

        void remove(Event event) {
            states.remove(new Key(event.node(), event.log()));
        }
    }
}
