package io.ackrecovery.supervisor;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import io.ackrecovery.supervisor.status.SupervisorStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import scala.runtime.Nothing$;

/**
 * A supervisor without threads. The test sends the reports of its child actors, and advances the time. The random value is always zero, so
 * the first backoff is 50 ms.
 */
public final class SupervisorHarness {
    final RecordingObserver observed = new RecordingObserver();
    final List<String> spawnedIds = new ArrayList<>();
    RuntimeException factoryFailure;
    private final BehaviorTestKit<Command> supervisor;
    private final VirtualTimers<Command> timers = new VirtualTimers<>();
    private final Map<String, ActorRef<RecoveryCommand>> children = new LinkedHashMap<>();
    private final List<ActorRef<?>> stopped = new ArrayList<>();
    private ActorRef<RecoveryReport> reports;

    private SupervisorHarness(String settings, RecoveryObserver more, PermitShare share, PermitShare retries) {
        RandomGenerator zero = () -> 0;
        RecoveryFactory<String> factory = (id, request, replyTo) -> {
            if (factoryFailure != null) {
                throw factoryFailure;
            }
            reports = replyTo;
            spawnedIds.add(id);
            return Behaviors.ignore();
        };
        supervisor = BehaviorTestKit.create(RecoverySupervisor.create(
                factory,
                TestFailures.POLICY,
                SupervisorSettings.create(ConfigFactory.parseString("ack-recovery.supervisor { " + settings + " }")
                        .withFallback(ConfigFactory.defaultReference())),
                RecoveryObserver.all(more, observed),
                timers::nanos,
                zero,
                share,
                retries));
        runPending();
    }

    public static SupervisorHarness open() {
        return open("");
    }

    /** With these settings in {@code ack-recovery.supervisor}. */
    public static SupervisorHarness open(String settings) {
        return open(settings, new RecoveryObserver() {});
    }

    public static SupervisorHarness open(String settings, RecoveryObserver more) {
        return new SupervisorHarness(settings, more, PermitShare.UNLIMITED, PermitShare.UNLIMITED);
    }

    /** @param share limit without a lease; {@code retries} applies to recoveries that have failed */
    static SupervisorHarness inCluster(String settings, PermitShare share, PermitShare retries) {
        return new SupervisorHarness(settings, new RecoveryObserver() {}, share, retries);
    }

    public TestInbox<Outcome> recover(String id) {
        return recover(id, false);
    }

    public TestInbox<Outcome> recover(String id, boolean skipAllowed) {
        return ask(replyTo -> new RecoverySupervisor.Recover<>(id, "request", skipAllowed, replyTo));
    }

    TestInbox<Outcome> recoverUrgently(String id) {
        return ask(replyTo -> new RecoverySupervisor.Recover<>(id, "request", false, true, replyTo));
    }

    public TestInbox<RecoverySupervisor.Closed> close(String id) {
        return ask(replyTo -> new RecoverySupervisor.Close(id, replyTo));
    }

    public RecoverySupervisor.CommandReply retry(String id) {
        TestInbox<RecoverySupervisor.CommandReply> reply = ask(replyTo -> new RecoverySupervisor.Retry(id, replyTo));
        return reply.receiveMessage();
    }

    RecoverySupervisor.CommandReply skip(String id) {
        TestInbox<RecoverySupervisor.CommandReply> reply = ask(replyTo -> new RecoverySupervisor.Skip(id, replyTo));
        return reply.receiveMessage();
    }

    SupervisorStatus status(String after, int limit) {
        TestInbox<SupervisorStatus> reply = ask(replyTo -> new RecoverySupervisor.Status(after, limit, replyTo));
        return reply.receiveMessage();
    }

    /** The status of an existing recovery. */
    RecoveryStatus status(String id) {
        return status("", 1000).recoveries().stream()
                .filter(recovery -> recovery.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    <T> TestInbox<T> ask(Function<ActorRef<T>, Command> message) {
        TestInbox<T> inbox = TestInbox.create();
        run(message.apply(inbox.getRef()));
        return inbox;
    }

    void run(Command message) {
        supervisor.run(message);
        runPending();
    }

    /** Returns the commands sent to this recovery's latest actor since the last call. */
    List<RecoveryCommand> commandsTo(String id) {
        TestInbox<RecoveryCommand> inbox = supervisor.childInbox(children.get(id));
        return inbox.getAllReceived();
    }

    public void report(RecoveryReport report) {
        reports.tell(report);
        runPending();
    }

    public void fail(String id, int attempt, Throwable cause) {
        report(new RecoveryReport.Failed(id, attempt, cause, false, false));
    }

    void failSkippable(String id, int attempt, Throwable cause) {
        report(new RecoveryReport.Failed(id, attempt, cause, false, true));
    }

    void failApproved(String id, int attempt, Throwable cause) {
        report(new RecoveryReport.Failed(id, attempt, cause, false, true, true, Set.of()));
    }

    /** Reports that the log is open. */
    void open(String id, int attempt) {
        report(new RecoveryReport.PhaseEntered(id, attempt, RecoveryPhase.RECOVERING));
    }

    public void progress(String id, int attempt, long applied) {
        report(new RecoveryReport.Progressed(id, attempt, new Progress(applied, applied, 100)));
    }

    public void recovered(String id, int attempt, Gap... gaps) {
        report(new RecoveryReport.Recovered(id, attempt, new Progress(100, 100, 100), List.of(gaps)));
    }

    void childEnds(String id) {
        supervisor.signal(new Terminated(children.get(id).<Nothing$>unsafeUpcast()));
        runPending();
    }

    void childThrows(String id, Throwable thrown) {
        supervisor.signal(new ChildFailed(children.get(id).<Nothing$>unsafeUpcast(), thrown));
        runPending();
    }

    boolean isChildStopped(String id) {
        return stopped.contains(children.get(id));
    }

    boolean isBackoffTimerSet(String id) {
        return timers.has(id);
    }

    int timersSet() {
        return timers.size();
    }

    long nanos() {
        return timers.nanos();
    }

    public void advance(Duration time) {
        long end = timers.nanos() + time.toNanos();
        Optional<Command> fired = timers.next(end);
        while (fired.isPresent()) {
            run(fired.get());
            fired = timers.next(end);
        }
    }

    /** Runs the supervisor until it has handled all messages to itself. */
    private void runPending() {
        recordEffects(supervisor.getAllEffects());
        while (supervisor.selfInbox().hasMessages()) {
            supervisor.runOne();
            recordEffects(supervisor.getAllEffects());
        }
    }

    private void recordEffects(List<Effect> effects) {
        timers.apply(effects);
        for (Effect effect : effects) {
            if (effect instanceof Effect.Spawned<?> spawned
                    && spawned.childName().startsWith("recovery-")) {
                children.put(
                        spawnedIds.get(spawnedIds.size() - 1), spawned.ref().unsafeUpcast());
            } else if (effect instanceof Effect.Stopped halted) {
                children.values().stream()
                        .filter(child -> child.path().name().equals(halted.childName()))
                        .forEach(stopped::add);
            }
        }
    }
}
