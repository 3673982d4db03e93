package io.ackrecovery.cli.node;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.RecoverySupervisor.Close;
import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Scans for logs periodically. Starts recoveries of new logs, closes recoveries of deleted logs, and repeats a complete replay after
 * {@code recheck-interval}. Recoveries that stopped, are partial or were closed by an operator are not repeated.
 */
final class LogWatch extends AbstractBehavior<LogWatch.Message> {

    sealed interface Message {}

    record ScanDue() implements Message {}

    record ScanSucceeded(List<String> names) implements Message {}

    record ScanFailed(Throwable cause) implements Message {}

    record Ended(Outcome outcome) implements Message {}

    private final TimerScheduler<Message> timers;
    private final WatchedLogs watched;
    private final NodeSettings settings;
    private final boolean skipLostData;
    private final CompletionTimes completed;
    private final ActorRef<RecoverySupervisor.Command> supervisor;
    private final ActorRef<Outcome> outcomes;
    private final Set<String> known = new HashSet<>();

    private LogWatch(
            ActorContext<Message> context,
            TimerScheduler<Message> timers,
            WatchedLogs watched,
            NodeSettings settings,
            boolean skipLostData,
            CompletionTimes completed,
            ActorRef<RecoverySupervisor.Command> supervisor) {
        super(context);
        this.timers = timers;
        this.watched = watched;
        this.settings = settings;
        this.skipLostData = skipLostData;
        this.completed = completed;
        this.supervisor = supervisor;
        this.outcomes = context.messageAdapter(Outcome.class, Ended::new);
    }

    static Behavior<Message> create(
            WatchedLogs watched,
            NodeSettings settings,
            boolean skipLostData,
            CompletionTimes completed,
            ActorRef<RecoverySupervisor.Command> supervisor) {
        Behavior<Message> watch = Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            context.getSelf().tell(new ScanDue());
            return new LogWatch(context, timers, watched, settings, skipLostData, completed, supervisor);
        }));
        // A restart would forget which recoveries to close.
        return Behaviors.supervise(watch).onFailure(SupervisorStrategy.resume());
    }

    @Override
    public Receive<Message> createReceive() {
        return newReceiveBuilder()
                .onMessage(ScanDue.class, this::onScanDue)
                .onMessage(ScanSucceeded.class, this::onScanSucceeded)
                .onMessage(ScanFailed.class, this::onScanFailed)
                .onMessage(Ended.class, this::onEnded)
                .build();
    }

    private Behavior<Message> onScanDue(ScanDue due) {
        getContext()
                .pipeToSelf(
                        Stages.call(watched.names()),
                        (names, failure) -> failure == null ? new ScanSucceeded(names) : new ScanFailed(failure));
        return this;
    }

    private Behavior<Message> onScanSucceeded(ScanSucceeded scan) {
        scheduleScan();
        Set<String> current = new HashSet<>(scan.names());
        known.stream().filter(name -> !current.contains(name)).forEach(this::close);
        known.retainAll(current);
        for (String name : scan.names()) {
            if (known.add(name)) {
                recover(name);
            } else if (completed.isOlderThan(settings.recheckInterval(), name)) {
                close(name);
                recover(name);
            }
        }
        return this;
    }

    private Behavior<Message> onScanFailed(ScanFailed scan) {
        getContext()
                .getLog()
                .warn(
                        "Cannot list logs, retrying in {} s: {}",
                        settings.scanInterval().toSeconds(),
                        Causes.text(scan.cause()));
        return scheduleScan();
    }

    private Behavior<Message> scheduleScan() {
        timers.startSingleTimer(new ScanDue(), settings.scanInterval());
        return this;
    }

    /** The next scan tries a refused log again. */
    private Behavior<Message> onEnded(Ended ended) {
        if (ended.outcome() instanceof Outcome.Refused refused) {
            getContext().getLog().warn("Cannot watch log {}: {}", refused.id(), refused.reason());
            known.remove(refused.id());
        }
        return this;
    }

    private void recover(String name) {
        // Like a broker, which never skips lost data of coordinators without asking.
        boolean maySkip = skipLostData && LogKind.of(name) == LogKind.PENDING_ACKS;
        supervisor.tell(new Recover<>(name, watched.recoveries().apply(name), maySkip, outcomes));
    }

    private void close(String name) {
        supervisor.tell(new Close(name, getContext().getSystem().ignoreRef()));
    }
}
