package io.ackrecovery.simulation.world;

import io.ackrecovery.simulation.Disaster;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryFactory;
import io.ackrecovery.supervisor.RecoveryReport;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Creates recoveries; those with a {@link Disaster.Crash} throw when they receive their n-th command. */
public final class CrashingRecoveries implements RecoveryFactory<PendingAckRecovery> {

    private final RecoveryFactory<PendingAckRecovery> recoveries;
    private final World world;

    CrashingRecoveries(RecoveryFactory<PendingAckRecovery> recoveries, World world) {
        this.recoveries = recoveries;
        this.world = world;
    }

    @Override
    public Behavior<RecoveryCommand> create(
            String id, PendingAckRecovery request, ActorRef<RecoveryReport> supervisor) {
        Behavior<RecoveryCommand> behavior = recoveries.create(id, request, supervisor);
        Disaster.Crash crash = world.takeCrash(SimulatedLog.numberOf(id));
        return crash == null ? behavior : Behaviors.intercept(() -> new Crashing(crash), behavior);
    }

    private final class Crashing extends BehaviorInterceptor<RecoveryCommand, RecoveryCommand> {

        private final Disaster.Crash crash;
        private int received;

        Crashing(Disaster.Crash crash) {
            super(RecoveryCommand.class);
            this.crash = crash;
        }

        @Override
        public Behavior<RecoveryCommand> aroundReceive(
                TypedActorContext<RecoveryCommand> context,
                RecoveryCommand command,
                ReceiveTarget<RecoveryCommand> target) {
            if (++received == crash.nth()) {
                world.unfired().onFired(crash);
                throw new SimulatedCrash();
            }
            return target.apply(context, command);
        }
    }

    /** Simulates a bug in the recovery actor. */
    public static final class SimulatedCrash extends RuntimeException {
        private static final long serialVersionUID = 1L;

        SimulatedCrash() {
            super("simulated crash", null, false, false);
        }
    }
}
