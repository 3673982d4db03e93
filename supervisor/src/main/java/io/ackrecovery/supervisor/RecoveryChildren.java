package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Spawns and watches the child actors, and maps each to the id of its recovery. */
final class RecoveryChildren<R> {

    /** Pekko does not log the exception: the supervisor receives it in ChildFailed, and the observer logs it once. */
    private static final SupervisorStrategy STOP_WITHOUT_LOGGING =
            SupervisorStrategy.stop().withLoggingEnabled(false);

    private final ActorContext<Command> context;
    private final RecoveryFactory<R> factory;
    private final ActorRef<RecoveryReport> reports;
    private final Map<ActorRef<?>, String> ids = new HashMap<>();
    private long spawned;

    RecoveryChildren(ActorContext<Command> context, RecoveryFactory<R> factory) {
        this.context = context;
        this.factory = factory;
        this.reports = context.messageAdapter(RecoveryReport.class, RecoverySupervisor.Reported::new);
    }

    /**
     * Throws whatever the factory throws. Children have numbered names, since an id may contain characters that actor names do not allow.
     */
    ActorRef<RecoveryCommand> spawn(String id, R request) {
        return start(id, FatalErrorGuard.of(factory.create(id, request, reports)));
    }

    /**
     * Spawns a child that fails with the factory's exception at its first command. That failure then belongs to an
     * attempt, and is paced, counted and logged like any other.
     */
    ActorRef<RecoveryCommand> spawnFailing(String id, Throwable failure) {
        return start(id, Behaviors.receiveMessage(command -> {
            throw new FatalErrorGuard.Caught(failure);
        }));
    }

    private ActorRef<RecoveryCommand> start(String id, Behavior<RecoveryCommand> behavior) {
        ActorRef<RecoveryCommand> child = context.spawn(
                Behaviors.supervise(behavior).onFailure(Throwable.class, STOP_WITHOUT_LOGGING),
                "recovery-" + ++spawned);
        context.watch(child);
        ids.put(child, id);
        return child;
    }

    void stop(ActorRef<RecoveryCommand> child) {
        context.stop(child);
    }

    /** Removes a child that has ended and returns the id of its recovery; null if it is unknown. */
    String ended(ActorRef<?> child) {
        return ids.remove(child);
    }
}
