package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.logs.BrokerLog.Check;
import io.ackrecovery.pulsar.logs.BrokerLog.Command;
import io.ackrecovery.pulsar.logs.BrokerLog.TimerExpired;
import io.ackrecovery.pulsar.logs.BrokerLog.TimerKey;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.store.replay.StoreSettings;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** The setup that the phases of a log's actor share, and the state that outlives a load. Used only by that actor. */
public final class LogContext {

    /**
     * The setup that all logs of a broker share.
     *
     * @param outcomes receives the outcome of each recovery
     * @param closes receives a reply for each recovery that was closed
     * @param reloads backoff before a topic is reloaded because its log was fenced
     * @param watchInterval how often to check a subscription whose log is being loaded
     */
    public record Shared(
            ActorRef<RecoverySupervisor.Command> supervisor,
            ActorRef<Outcome> outcomes,
            ActorRef<RecoverySupervisor.Closed> closes,
            ActorRef<BrokerLogs.Command> parent,
            StoreSettings settings,
            boolean skipLostData,
            Backoff reloads,
            Duration watchInterval,
            Ticker ticker,
            RandomGenerator random,
            Orphans orphans,
            WorkingLogs working) {}

    private record AfterSkip(LogRecovery request, ApprovedGaps approvedIfLost) implements LogRecovery {
        @Override
        public String logName() {
            return request.logName();
        }

        @Override
        public ApprovedGaps approved() {
            return request.approved();
        }

        @Override
        public RecordHandler<?> records(StoreSettings settings) {
            return request.records(settings);
        }
    }

    /** Each reload disconnects the consumers of the topic's other subscriptions too. */
    private static final int MAX_RELOADS_AFTER_EXCEPTIONS = 3;

    private final String log;
    private final Shared shared;
    private final ActorContext<Command> context;
    private final TimerScheduler<Command> timers;
    private ApprovedGaps approved = ApprovedGaps.NONE;
    private ApprovedGaps approvedIfLost = ApprovedGaps.NONE;
    private boolean skipAllowed;
    private int reloads;
    private long lastReload;
    private long lastLoad;
    private boolean hasReported;
    private long lastReport;

    /** The exception that has ended the previous load; null if there was none. */
    private Throwable thrown;

    private int thrownInARow;

    LogContext(String log, Shared shared, ActorContext<Command> context, TimerScheduler<Command> timers) {
        this.log = log;
        this.shared = shared;
        this.context = context;
        this.timers = timers;
    }

    String log() {
        return log;
    }

    /** Whether this is the log of a transaction coordinator, on which all applications with transactions depend. */
    boolean isCoordinator() {
        return LogKind.of(log) == LogKind.COORDINATOR;
    }

    StoreSettings settings() {
        return shared.settings();
    }

    /** Sends exactly one message with the call's result or failure, even if the call throws. */
    <T> void pipe(Supplier<CompletionStage<T>> call, BiFunction<T, Throwable, Command> toMessage) {
        ActorRef<Command> self = context.getSelf();
        Stages.call(call).whenComplete((value, failure) -> self.tell(toMessage.apply(value, Causes.unwrap(failure))));
    }

    /** Like {@link #pipe}, for a result that must be {@linkplain BrokerLog#refuse refused} if this actor has ended. */
    <T> void pipeThroughParent(Supplier<CompletionStage<T>> call, BiFunction<T, Throwable, Command> toMessage) {
        Stages.call(call)
                .handle((value, failure) -> toMessage.apply(value, Causes.unwrap(failure)))
                .thenAccept(message -> shared.parent().tell(new BrokerLogs.ToLog(log, message)));
    }

    /** Runs a step without which the load cannot go on. A failure returns as a message. */
    CompletableFuture<Void> step(LoadRequest load, Runnable step) {
        ActorRef<Command> self = context.getSelf();
        return load.calls().run(step).whenComplete((none, failure) -> {
            if (failure != null) {
                self.tell(new BrokerLog.StepFailed(load, Causes.unwrap(failure)));
            }
        });
    }

    /** At most once per maximum backoff, because a check that throws is repeated several times a second. */
    void report(Throwable failure) {
        long now = shared.ticker().nanos();
        if (!hasReported || now - lastReport >= shared.reloads().max().toNanos()) {
            hasReported = true;
            lastReport = now;
            OwnerCalls.report(log, failure);
        }
    }

    void loadEndedBy(Throwable failure) {
        thrown = failure;
    }

    /** The exception with which the next recovery of a subscription must stop, because reloads have not helped. */
    Optional<Throwable> takeLastingFailure() {
        thrownInARow = thrown == null ? 0 : thrownInARow + 1;
        Optional<Throwable> lasting = Optional.ofNullable(thrown)
                .filter(any -> thrownInARow >= MAX_RELOADS_AFTER_EXCEPTIONS && LogKind.of(log) == LogKind.PENDING_ACKS);
        thrown = null;
        return lasting;
    }

    void startTimer(TimerKey key, Duration delay) {
        timers.startSingleTimer(key, new TimerExpired(key), delay);
    }

    void startChecks() {
        timers.startTimerWithFixedDelay(new Check(), shared.watchInterval());
    }

    void cancelTimers() {
        timers.cancelAll();
    }

    void recover(LoadRequest load) {
        skipAllowed = load.isAutoSkipEnabled() || shared.skipLostData() && LogKind.of(log) == LogKind.PENDING_ACKS;
        LogRecovery request = load.recovery(approved);
        shared.supervisor()
                .tell(new RecoverySupervisor.Recover<>(
                        log,
                        approvedIfLost.isEmpty() ? request : new AfterSkip(request, approvedIfLost),
                        skipAllowed,
                        isCoordinator(),
                        shared.outcomes()));
    }

    /** Whether the last recovery was allowed to skip lost data. */
    boolean wasSkipAllowed() {
        return skipAllowed;
    }

    /** A recovery that retries a missing object never stops, so no reload would apply a changed setting to it. */
    void followAutoSkip(LoadRequest load) {
        if (!skipAllowed && load.isAutoSkipEnabled()) {
            shared.supervisor().tell(new RecoverySupervisor.AllowSkips(log));
        }
    }

    void endBackoff() {
        shared.supervisor().tell(new RecoverySupervisor.EndBackoff(log));
    }

    void closeRecovery() {
        shared.supervisor().tell(new RecoverySupervisor.Close(log, shared.closes()));
    }

    /** Remembers the gaps that an operator has approved, until a replay has stored them with the log. */
    void approve(ApprovedGaps gaps) {
        approved = approved.and(gaps);
    }

    /** Like {@link #approve}, but a replay that finds these gaps unavailable waits for them. */
    void approveIfLost(ApprovedGaps gaps) {
        approvedIfLost = approvedIfLost.and(gaps);
    }

    void clearApprovedGaps() {
        approvedIfLost = ApprovedGaps.NONE;
        approved = ApprovedGaps.NONE;
    }

    void loadReceived(long number) {
        lastLoad = number;
    }

    /** The backoff before the next reload of the topic. Starts over after twice its maximum without a reload. */
    Duration nextReloadDelay() {
        long now = shared.ticker().nanos();
        if (now - lastReload > 2 * shared.reloads().max().toNanos()) {
            reloads = 0;
        }
        lastReload = now;
        return shared.reloads().delay(++reloads, shared.random().nextDouble());
    }

    /** How long the actor of an unloaded log is kept: its backoff and approved gaps must survive until the topic is loaded again. */
    Duration idleTimeout() {
        return reloads == 0 && approved.isEmpty() && approvedIfLost.isEmpty()
                ? Duration.ZERO
                : shared.reloads().max().multipliedBy(2);
    }

    /** The providers of coordinators and transaction buffers know the storage at once, and report it themselves. */
    void reportUnknownStorage() {
        if (LogKind.of(log) == LogKind.PENDING_ACKS) {
            shared.parent().tell(new BrokerLogs.UnknownStorageFound(log));
        }
    }

    WorkingLogs working() {
        return shared.working();
    }

    Orphans orphans() {
        return shared.orphans();
    }

    void reportIdle() {
        shared.parent().tell(new BrokerLogs.Idle(log, lastLoad));
    }
}
