package io.ackrecovery.pulsar.logs;

import com.typesafe.config.Config;
import io.ackrecovery.simulation.time.EventLoop;
import io.ackrecovery.simulation.time.VirtualSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.UnhandledMessage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The simulation's virtual time and actor system, for tests of the plug-in. Runs with the same seed are identical. */
final class VirtualWorld implements AutoCloseable {

    private final EventLoop loop;
    private final VirtualSystem system;
    private final List<Object> unhandled = new ArrayList<>();

    public VirtualWorld(long seed, Config config) {
        loop = new EventLoop(seed);
        system = new VirtualSystem(loop, config);
        spawn(listener(unhandled), "unhandled", started -> {});
        run(Duration.ZERO);
        loop.begin();
    }

    public List<Object> unhandled() {
        return unhandled;
    }

    public Executor executor() {
        return loop;
    }

    public long nanos() {
        return loop.nanos();
    }

    public SplittableRandom random() {
        return loop.random();
    }

    public void after(Duration delay, Runnable task) {
        loop.after(delay.toNanos(), task);
    }

    /** Spawns an actor asynchronously and passes its reference to {@code andThen}. */
    public <T> void spawn(Behavior<T> behavior, String name, Consumer<ActorRef<T>> andThen) {
        system.spawn(behavior, name, andThen);
    }

    /** Advances virtual time and runs all tasks due within this duration. */
    public void run(Duration duration) {
        long limit = loop.nanos() + duration.toNanos();
        do {
            while (loop.runOne()) {
                // Run all due tasks before time advances.
            }
        } while (loop.advance(limit));
        while (loop.runOne()) {
            // Tasks due at the limit.
        }
    }

    @Override
    public void close() {
        system.close();
        loop.close();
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
