package io.ackrecovery.supervisor.cluster;

import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node's cluster system, and restarts it with backoff whenever it terminates. Needs a dispatcher for blocking work, since
 * starting an actor system blocks.
 */
final class ClusterRestarter extends AbstractBehavior<ClusterRestarter.Command> {
    private static final Logger log = LoggerFactory.getLogger(ClusterRestarter.class);

    private final Starter starter;
    private final AtomicReference<ActorSystem<ClusterGuardian.Ask>> current;
    private final TimerScheduler<Command> timers;
    private final Backoff backoff;
    private final ClusterSettings settings;
    private final Duration endTimeout;
    private final Ticker ticker;
    private final RandomGenerator random;
    private final AtomicBoolean hasStarted;
    private int failures;
    private long startedAt;
    private CompletableFuture<Void> leaving;

    /** Starts a cluster system. May throw. */
    interface Starter {

        /** @param restart whether this process has run a cluster system before */
        ActorSystem<ClusterGuardian.Ask> start(boolean restart);
    }

    sealed interface Command {}

    record Leave(CompletableFuture<Void> left) implements Command {}

    private record StartDue() implements Command {}

    private record Ending(ActorSystem<?> system) implements Command {}

    private record Ended(ActorSystem<?> system, boolean inTime) implements Command {}

    private ClusterRestarter(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            Starter starter,
            AtomicReference<ActorSystem<ClusterGuardian.Ask>> current,
            ClusterSettings settings,
            Ticker ticker,
            RandomGenerator random,
            AtomicBoolean hasStarted) {
        super(context);
        this.hasStarted = hasStarted;
        this.timers = timers;
        this.starter = starter;
        this.current = current;
        this.backoff = new Backoff(
                settings.restartBackoff().min(), settings.restartBackoff().max());
        this.settings = settings;
        this.endTimeout = settings.endTimeout();
        this.ticker = ticker;
        this.random = random;
    }

    static Behavior<Command> create(
            Starter starter,
            AtomicReference<ActorSystem<ClusterGuardian.Ask>> current,
            ClusterSettings settings,
            Ticker ticker,
            RandomGenerator random) {
        // Outlives a restart of this actor: a node that starts again must not found a second cluster.
        AtomicBoolean hasStarted = new AtomicBoolean();
        Behavior<Command> restarter = Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            context.getSelf().tell(new StartDue());
            return new ClusterRestarter(context, timers, starter, current, settings, ticker, random, hasStarted);
        }));
        return Behaviors.supervise(restarter)
                .onFailure(SupervisorStrategy.restartWithBackoff(
                        settings.restartBackoff().min(),
                        settings.restartBackoff().max(),
                        0));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(StartDue.class, due -> onStartDue())
                .onMessage(Ending.class, this::onEnding)
                .onMessage(Ended.class, this::onEnded)
                .onMessage(Leave.class, this::onLeave)
                .onSignal(PostStop.class, stopped -> onPostStop())
                .onSignal(PreRestart.class, failed -> onPreRestart())
                .build();
    }

    /** The supervisor's actor system is terminating. Terminates the cluster system too, so that it releases its port. */
    private Behavior<Command> onPostStop() {
        ActorSystem<ClusterGuardian.Ask> system = current.getAndSet(null);
        if (system != null) {
            system.terminate();
        }
        return this;
    }

    private Behavior<Command> onPreRestart() {
        if (leaving != null) {
            getContext().getSelf().tell(new Leave(leaving));
        }
        return onPostStop();
    }

    private Behavior<Command> onStartDue() {
        try {
            boolean restart = hasStarted.get();
            ActorSystem<ClusterGuardian.Ask> system = starter.start(restart);
            if (!restart && settings.isUnprotected()) {
                log.warn(
                        "Cluster port accepts nodes without TLS, set ack-recovery.cluster.tls: address={}",
                        settings.bindAddress());
            }
            hasStarted.set(true);
            startedAt = ticker.nanos();
            current.set(system);
            getContext().pipeToSelf(system.getWhenTerminated(), (done, failure) -> new Ended(system, true));
            reportShutdown(system);
        } catch (RuntimeException | Error failed) {
            scheduleStart("start failed: " + Causes.text(failed));
        }
        return this;
    }

    private void reportShutdown(ActorSystem<?> system) {
        ActorRef<Command> self = getContext().getSelf();
        CoordinatedShutdown.get(system)
                .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "notify-restarter", () -> {
                    self.tell(new Ending(system));
                    return CompletableFuture.completedFuture(Done.done());
                });
    }

    /** Starts a timeout, since a system whose remoting has failed may never terminate. */
    private Behavior<Command> onEnding(Ending ending) {
        timers.startSingleTimer(new Ended(ending.system(), false), endTimeout);
        return this;
    }

    private Behavior<Command> onEnded(Ended ended) {
        if (current.get() != ended.system()) {
            return this;
        }
        if (!ended.inTime()) {
            log.warn("Cluster system did not terminate within ack-recovery.cluster.end-timeout, starting a new one");
        }
        current.set(null);
        if (leaving != null) {
            leaving.complete(null);
            return Behaviors.stopped();
        }
        if (ticker.nanos() - startedAt > backoff.max().toNanos()) {
            failures = 0;
        }
        scheduleStart(cause(ended.system()));
        return this;
    }

    private static String cause(ActorSystem<?> ended) {
        return CoordinatedShutdown.get(ended)
                .getShutdownReason()
                .filter(CoordinatedShutdown.incompatibleConfigurationDetectedReason()::equals)
                .map(reason -> "the other nodes run an incompatible version or other Pekko settings;"
                        + " upgrade all of them, see docs/upgrading.md")
                .orElse("removed from the cluster");
    }

    private void scheduleStart(String reason) {
        Duration delay = backoff.delay(++failures, random.nextDouble());
        log.warn(
                "Cluster system is down, restarting in {} ms; recoveries continue without a lease: cause={}",
                delay.toMillis(),
                reason);
        timers.startSingleTimer(new StartDue(), delay);
    }

    private Behavior<Command> onLeave(Leave message) {
        ActorSystem<ClusterGuardian.Ask> system = current.get();
        if (system == null) {
            message.left().complete(null);
            return Behaviors.stopped();
        }
        leaving = message.left();
        system.terminate();
        return this;
    }
}
