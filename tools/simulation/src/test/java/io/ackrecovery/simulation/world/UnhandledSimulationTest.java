package io.ackrecovery.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.simulation.Chaos;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.UnhandledMessage;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

class UnhandledSimulationTest {
    private static final int SEEDS = Integer.getInteger("simulation.seeds", 50);

    /** Shows that the listener works. */
    private static final String CONTROL = "control";

    @Test
    void noFaultMakesAMessageUnexpected() {
        for (int seed = 0; seed < SEEDS; seed++) {
            try (World world = new World(Chaos.scenario(seed), false, true)) {
                List<Object> unhandled = new ArrayList<>();
                world.system().spawn(listener(unhandled), "unhandled", started -> {});
                world.run(Duration.ZERO, () -> true);
                world.system().<String>spawn(Behaviors.empty(), "empty", empty -> empty.tell(CONTROL));

                world.run();

                assertThat(unhandled).as("seed %d", seed).containsExactly(CONTROL);
            }
        }
    }

    private static Behavior<UnhandledMessage> listener(List<Object> unhandled) {
        return Behaviors.setup(context -> {
            Adapter.toClassic(context.getSystem())
                    .eventStream()
                    .subscribe(Adapter.toClassic(context.getSelf()), UnhandledMessage.class);
            return Behaviors.receiveMessage(event -> {
                unhandled.add(event.message());
                return Behaviors.same();
            });
        });
    }
}
