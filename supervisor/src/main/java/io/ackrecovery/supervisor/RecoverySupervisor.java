package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.permit.OutageBreaker;
import io.ackrecovery.supervisor.permit.OutageWatch;
import io.ackrecovery.supervisor.permit.PermitLease;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.permit.PermitUse;
import io.ackrecovery.supervisor.permit.Permits;
import io.ackrecovery.supervisor.permit.Reminder;
import io.ackrecovery.supervisor.permit.RetryProbes;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.PhaseCounts;
import io.ackrecovery.supervisor.status.RecoveryLogger;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import io.ackrecovery.supervisor.status.SupervisorStatus;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Supervises recoveries. Each recovery is a child actor. Each attempt needs a permit.
 *
 * <p>The next step after a failed attempt is decided as follows:
 * <ol>
 * <li>The child sends {@link RecoveryReport.Failed}, or throws. Either is passed to its {@link SupervisedRecovery}.
 * <li>{@link SupervisedRecovery} calls {@link FailurePolicy#decide} and carries out the {@link Verdict}: complete, restart after a
 * backoff, skip, or stop.
 * <li>The {@link FailurePolicy} is a parameter of {@link #create}. The one for pending-ack logs is {@code PendingAckFailurePolicy} in the
 * module store-actors.
 * </ol>
 */
public final class RecoverySupervisor {
    private RecoverySupervisor() {}

    /** Creates a supervisor that takes its settings from its actor system, and logs with {@link RecoveryLogger}. */
    public static <R> Behavior<Command> create(RecoveryFactory<R> factory, FailurePolicy policy) {
        return Behaviors.setup(context -> {
            SupervisorSettings settings =
                    SupervisorSettings.create(context.getSystem().settings().config());
            RecoveryLogger logger = new RecoveryLogger(settings.warningsPerSecond(), Ticker.system());
            return create(factory, policy, settings, logger, Ticker.system(), new SplittableRandom());
        });
    }

    /**
     * Creates a supervisor that is not in a cluster.
     *
     * @param factory creates the behavior of each recovery
     * @param observer called on the supervisor's thread; must not block; exceptions are ignored
     * @param ticker the supervisor's clock; delays use the timers of the actor system instead
     * @param random jitter of the backoff; used on the supervisor's thread only
     */
    public static <R> Behavior<Command> create(
            RecoveryFactory<R> factory,
            FailurePolicy policy,
            SupervisorSettings settings,
            RecoveryObserver observer,
            Ticker ticker,
            RandomGenerator random) {
        return create(
                factory, policy, settings, observer, ticker, random, PermitShare.UNLIMITED, PermitShare.UNLIMITED);
    }

    /**
     * Creates a supervisor in a cluster. Its {@link Lease} limits how many attempts may run.
     *
     * @param share limit for recoveries that have not failed, while there is no valid lease
     * @param retries limit for recoveries that have failed, while there is no valid lease
     */
    public static <R> Behavior<Command> create(
            RecoveryFactory<R> factory,
            FailurePolicy policy,
            SupervisorSettings settings,
            RecoveryObserver observer,
            Ticker ticker,
            RandomGenerator random,
            PermitShare share,
            PermitShare retries) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            context.getLog().debug("Failure policy:\n{}", policy.toMarkdown());
            PhaseCounts phases = new PhaseCounts();
            RecoveryObserver guarded = RecoveryObserver.all(phases, observer);
            Permits permits = new Permits(
                    new Reminder<>(context.getSelf(), timers, new PermitsDue()),
                    new Reminder<>(context.getSelf(), timers, new LeaseExceeded()),
                    new Permits.Settings(
                            settings.maxPermits(),
                            settings.maxRetryPermits(),
                            settings.stalledAfter(),
                            settings.paceRetries()),
                    share,
                    retries,
                    ticker);
            OutageBreaker breaker = new OutageBreaker(settings.outage(), settings.maxRecoveries());
            RetryProbes probes = new RetryProbes(
                    new Reminder<>(context.getSelf(), timers, new ProbesDue()),
                    settings.outage().probeInterval());
            OutageWatch outage = new OutageWatch(breaker, permits, guarded, probes, ticker);
            WakeUps wakeUps = new WakeUps(timers, settings.pacing().backoff(), ticker);
            RecoveryChildren<R> children = new RecoveryChildren<>(context, factory);
            timers.startTimerWithFixedDelay(new HousekeepingDue(), settings.housekeepingInterval());
            return new SupervisorBehavior<>(
                    context,
                    new SupervisorSetup<>(
                            children, timers, permits, outage, wakeUps, phases, policy, settings, guarded, ticker,
                            random));
        }));
    }

    /** The protocol of the supervisor. Every command with a {@code replyTo} gets a reply. */
    public sealed interface Command {}

    /**
     * Starts a recovery. The reply is its final outcome. Since transient failures are retried, the reply can take as long as an outage
     * lasts. Refused while another recovery has this id, unless that one has stopped before its target received an entry: it is then
     * replaced. If the earlier recovery is closing, waits until it has closed.
     *
     * @param id any text, unique among the recoveries of this supervisor
     * @param request passed to the {@link RecoveryFactory}; must have the type that the factory expects
     * @param skipAllowed whether lost data is skipped without asking, where the policy permits it
     * @param urgent for the few recoveries that many users wait for. They have permits of their own, outside any lease. Their
     *     backoff is at most 5 s, or {@code backoff.min} if that is longer, and an outage does not extend it
     */
    public record Recover<R>(String id, R request, boolean skipAllowed, boolean urgent, ActorRef<Outcome> replyTo)
            implements Command {
        public Recover {
            Objects.requireNonNull(id, "id");
            Objects.requireNonNull(replyTo, "replyTo");
        }

        /** A recovery that is not urgent. */
        public Recover(String id, R request, boolean skipAllowed, ActorRef<? super Outcome> replyTo) {
            this(
                    id,
                    request,
                    skipAllowed,
                    false,
                    Objects.requireNonNull(replyTo, "replyTo").unsafeUpcast());
        }

        /** A recovery that is not urgent, and skips nothing without an approval. */
        public static <R> Recover<R> of(String id, R request, ActorRef<? super Outcome> replyTo) {
            return new Recover<>(id, request, false, replyTo);
        }

        /** Returns a copy that lets the rule {@code stopOrSkip()} skip. */
        public Recover<R> allowingSkips() {
            return new Recover<>(id, request, true, urgent, replyTo);
        }
    }

    /**
     * Closes a recovery in any phase. No new work starts for it after this message is handled. A pending {@link Recover} is answered with
     * {@link Outcome.Closed}. The reply is sent when the recovery's actor has ended, or after {@code close-timeout}; immediately if there
     * is no such recovery.
     */
    public record Close(String id, ActorRef<Closed> replyTo) implements Command {
        public Close {
            Objects.requireNonNull(id, "id");
        }
    }

    /**
     * Closes all recoveries and refuses every later {@link Recover}. The reply is sent when all are closed, or after {@code
     * close-timeout}.
     */
    public record CloseAll(ActorRef<AllClosed> replyTo) implements Command {}

    /**
     * Requests one page of recoveries, sorted by id.
     *
     * @param after the last id of the previous page; empty for the first page
     * @param limit page size, limited to between 1 and {@code status-page-size}
     */
    public record Status(String after, int limit, ActorRef<SupervisorStatus> replyTo) implements Command {
        public Status {
            Objects.requireNonNull(after, "after");
        }
    }

    /** Requests the status of one recovery. */
    public record Find(String id, ActorRef<Found> replyTo) implements Command {
        public Find {
            Objects.requireNonNull(id, "id");
        }
    }

    /** From its next failure on, treats a recovery as if it had begun with {@link Recover#allowingSkips}. */
    public record AllowSkips(String id) implements Command {
        public AllowSkips {
            Objects.requireNonNull(id, "id");
        }
    }

    /** The cause of the last failure is gone. Unlike {@link Retry}, this never restarts a stopped recovery. */
    public record EndBackoff(String id) implements Command {
        public EndBackoff {
            Objects.requireNonNull(id, "id");
        }
    }

    /**
     * Storage that was unavailable answers again. Ends the backoff of recoveries whose transient failure has named that
     * storage, or none. They still need permits, and repetitions of this message take effect after growing pauses.
     *
     * @param storage names as in {@link RecoveryReport.Failed#storage}, of which at least one is back; empty for storage
     *     that all recoveries need, such as the metadata store
     */
    public record StorageReturned(Set<String> storage) implements Command {
        public StorageReturned {
            storage = Set.copyOf(storage);
        }
    }

    /** Retries now: ends a backoff, or restarts a stopped recovery. */
    public record Retry(String id, ActorRef<CommandReply> replyTo) implements Command {
        public Retry {
            Objects.requireNonNull(id, "id");
        }
    }

    /**
     * Continues without the unreadable data that caused the last failure. Accepted during a backoff and after a stop.
     *
     * @param lastCause the {@link RecoveryStatus#lastCause()} that the operator saw; the command is rejected if the last
     *     failure is now a different one. Null accepts any failure
     */
    public record Skip(String id, String lastCause, ActorRef<CommandReply> replyTo) implements Command {
        public Skip {
            Objects.requireNonNull(id, "id");
        }

        public Skip(String id, ActorRef<CommandReply> replyTo) {
            this(id, null, replyTo);
        }
    }

    /**
     * Retries or skips after exactly this stop. The reply is the next outcome of the recovery, or {@link
     * Outcome.Refused} if the command has changed nothing.
     */
    public record Resume(Outcome.Stopped stopped, boolean skip, ActorRef<Outcome> replyTo) implements Command {
        public Resume {
            Objects.requireNonNull(stopped, "stopped");
            Objects.requireNonNull(replyTo, "replyTo");
        }
    }

    /**
     * Replaces the supervisor's lease. Attempts start only within both the lease and the supervisor's own settings. The reply is sent once
     * the new lease is in force.
     */
    public record Lease(PermitLease lease, ActorRef<PermitUse> replyTo) implements Command {
        public Lease {
            Objects.requireNonNull(lease, "lease");
        }
    }

    /** Requests how many permits are in use and how many are wanted. */
    public record TellUse(ActorRef<PermitUse> replyTo) implements Command {}

    /** The reply to {@link Find}; empty if there is no such recovery. */
    public record Found(Optional<RecoveryStatus> recovery) {}

    /** The reply to {@link Close}. After {@code close-timeout}, the id stays in use until the recovery's actor has ended. */
    public record Closed(String id) {}

    /** The reply to {@link CloseAll}. */
    public record AllClosed() {}

    /** The reply to {@link Retry} and {@link Skip}. */
    public sealed interface CommandReply {
        String id();
    }

    /** The next attempt waits for a permit. Its result is shown in the status. */
    public record Accepted(String id) implements CommandReply {}

    /** The command changed nothing. */
    public record Rejected(String id, String reason) implements CommandReply {}

    public record PermitsDue() implements Command {}

    public record LeaseExceeded() implements Command {}

    record Reported(RecoveryReport report) implements Command {}

    record BackoffPassed(String id, int attempt) implements Command {}

    public record ProbesDue() implements Command {}

    record WakeUpDue(WakeUps.Evidence evidence) implements Command {}

    record AttemptOverdue(String id) implements Command {}

    record CloseOverdue(String id) implements Command {}

    record HousekeepingDue() implements Command {}
}
