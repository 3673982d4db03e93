package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parent of a broker's {@link BrokerLog} actors. Creates one when its log is first loaded, and routes messages by log
 * name. Resumes after an exception, because a restart would end all loads.
 */
public final class BrokerLogs extends AbstractBehavior<BrokerLogs.Command> {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerLogs.class);

    private final LogContext.Shared shared;
    private final Map<String, Child> children = new HashMap<>();
    private boolean reportedStorage;

    private BrokerLogs(ActorContext<Command> context, LogContext.Shared shared) {
        super(context);
        this.shared = shared;
    }

    /** Creates the children's shared setup from the parent's own references. */
    public interface SharedSetup {
        public LogContext.Shared create(
                ActorRef<Outcome> outcomes, ActorRef<RecoverySupervisor.Closed> closes, ActorRef<Command> parent);
    }

    /** @param checkInterval how often loaded logs are checked */
    public static Behavior<Command> create(SharedSetup setup, Duration checkInterval) {
        Behavior<Command> routing = Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(new CheckAll(), checkInterval);
            return new BrokerLogs(
                    context,
                    setup.create(
                            context.messageAdapter(
                                    Outcome.class, outcome -> new ToLog(outcome.id(), new BrokerLog.Ended(outcome))),
                            context.messageAdapter(
                                    RecoverySupervisor.Closed.class,
                                    closed -> new ToLog(closed.id(), new BrokerLog.RecoveryClosed())),
                            context.getSelf()));
        }));
        return Behaviors.supervise(routing).onFailure(SupervisorStrategy.resume());
    }

    public sealed interface Command {}

    public record Load(String log, LoadRequest load) implements Command {}

    public record ToLog(String log, BrokerLog.Command message) implements Command {}

    /** The log's actor is idle. It is stopped unless it was sent another load after {@code lastLoad}. */
    record Idle(String log, long lastLoad) implements Command {}

    record UnknownStorageFound(String log) implements Command {}

    record CheckAll() implements Command {}

    /** Gives one of the {@link WorkingLogs} a new actor. */
    record Adopt(String log, LoadRequest load, LoadRequest.OpenLog open) implements Command {}

    private static final class Child {
        final ActorRef<BrokerLog.Command> actor;
        long loads;

        Child(ActorRef<BrokerLog.Command> actor) {
            this.actor = actor;
        }
    }

    /** Opens the log for its recovery. Called by the log's replay. */
    public static CompletionStage<PendingAckLog> open(ActorRef<Command> logs, String log, Set<Long> abandoned) {
        CompletableFuture<PendingAckLog> answer = new CompletableFuture<>();
        logs.tell(new ToLog(log, new BrokerLog.Open(abandoned, answer)));
        return answer;
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Load.class, this::onLoad)
                .onMessage(ToLog.class, this::onToLog)
                .onMessage(Idle.class, this::onIdle)
                .onMessage(Adopt.class, this::onAdopt)
                .onMessage(UnknownStorageFound.class, this::onUnknownStorage)
                .onMessage(CheckAll.class, check -> onCheckAll())
                .onSignal(Terminated.class, ended -> onChildDied())
                .build();
    }

    private Behavior<Command> onLoad(Load message) {
        Child child = children.computeIfAbsent(message.log(), log -> spawn(log, Unloaded::enter));
        child.actor.tell(new BrokerLog.Load(message.load(), ++child.loads));
        return this;
    }

    private Behavior<Command> onAdopt(Adopt message) {
        children.put(message.log(), spawn(message.log(), setup -> Loaded.adopt(setup, message.load(), message.open())));
        return this;
    }

    private Child spawn(String log, Function<LogContext, Behavior<BrokerLog.Command>> firstPhase) {
        ActorRef<BrokerLog.Command> actor = getContext().spawnAnonymous(BrokerLog.create(shared, log, firstPhase));
        getContext().watch(actor);
        return new Child(actor);
    }

    /** Escalates: the requests in the child's mailbox are lost, and only the end of the actor system answers them. */
    private Behavior<Command> onChildDied() {
        getContext().getSystem().terminate();
        return this;
    }

    private Behavior<Command> onToLog(ToLog message) {
        Child child = children.get(message.log());
        if (child != null) {
            child.actor.tell(message.message());
        } else {
            BrokerLog.refuse(message.log(), message.message());
        }
        return this;
    }

    private Behavior<Command> onIdle(Idle message) {
        Child child = children.get(message.log());
        if (child != null && child.loads == message.lastLoad()) {
            getContext().unwatch(child.actor);
            child.actor.tell(new BrokerLog.Retire());
            children.remove(message.log());
        }
        return this;
    }

    private Behavior<Command> onUnknownStorage(UnknownStorageFound found) {
        if (!reportedStorage) {
            reportedStorage = true;
            LOG.warn("Pending-ack logs are not supervised: logs such as {} are not stored in BookKeeper", found.log());
        }
        return this;
    }

    private Behavior<Command> onCheckAll() {
        children.values().forEach(child -> child.actor.tell(new BrokerLog.Check()));
        return this;
    }
}
