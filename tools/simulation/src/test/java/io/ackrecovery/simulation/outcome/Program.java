package io.ackrecovery.simulation.outcome;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.simulation.time.EventLoop;
import io.ackrecovery.simulation.time.VirtualSystem;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import io.ackrecovery.store.replay.StoreSettings;
import io.ackrecovery.supervisor.RecoveryFactory;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.RecoverySupervisor.Resume;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A random program that follows the manual. It recovers one log into a {@link Table}, answers each stop with a retry, a
 * skip or the same request, and checks the table against each outcome.
 */
final class Program {
    static final int RECORDS = 12;

    private static final int RECORDS_PER_LEDGER = 4;
    private static final int MAX_COMMANDS = 12;
    private static final List<Rule> RULES = List.of(
            Rule.restart(),
            Rule.complete(),
            Rule.stop(),
            Rule.stopOrSkip(),
            Rule.restartOrSkip(),
            Rule.stop().withTargetUnknown(),
            Rule.stop().withConfirmations(1),
            Rule.complete().withConfirmations(1));

    private final String id;
    private final EventLoop loop;
    private final SplittableRandom random;
    private final List<String> story = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final FailurePolicy policy;
    private final Table table;
    private final boolean skipAllowed;
    private int commands;
    private boolean hasEnded;
    private boolean hasTimedOut;
    private boolean isCompleteAfterTimeout;

    Program(String id, EventLoop loop, SplittableRandom random) {
        this.id = id;
        this.loop = loop;
        this.random = random;
        policy = drawPolicy();
        boolean mayRepeat = policy.ruleFor(new ReplayTargetFailed("any", null)).kind() == Rule.Kind.RESTART;
        table = new Table(loop, random, mayRepeat, violations::add);
        skipAllowed = random.nextBoolean();
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Whether a batch has outlasted its timeout and stopped the recovery, which then became complete. */
    boolean isCompleteAfterTimeout() {
        return isCompleteAfterTimeout;
    }

    List<String> violations() {
        return violations;
    }

    void start(VirtualSystem system, RecoverySettings settings) {
        system.spawn(
                RecoverySupervisor.create(
                        drawFactory(settings.store()),
                        policy,
                        settings.supervisor(),
                        new RecoveryObserver() {},
                        loop::nanos,
                        random.split()),
                id,
                supervisor -> new Operator(system, supervisor).recover());
    }

    private FailurePolicy drawPolicy() {
        FailurePolicy drawn = PendingAckFailurePolicy.standard();
        for (Class<? extends Throwable> type : List.of(ReplayTargetFailed.class, SQLException.class, Exception.class)) {
            if (random.nextInt(3) >= (type == Exception.class ? 2 : 1)) {
                Rule rule = random.nextInt(4) == 0 ? Rule.restart() : draw(RULES);
                story.add(type.getSimpleName() + "=" + rule);
                drawn = drawn.with(type, rule, "drawn");
            }
        }
        return drawn;
    }

    private RecoveryFactory<String> drawFactory(StoreSettings settings) {
        if (random.nextInt(4) == 0) {
            OwnActor.Account account = draw(List.of(OwnActor.Account.values()));
            story.add("own actor that reports " + account);
            return (name, request, reports) -> new OwnActor(name, table, account, reports).behavior();
        }
        Table.Style style = draw(List.of(Table.Style.values()));
        story.add(style.name());
        RecoveryFactory<LogRecovery> replays = LogRecovery.factory(drawLog(), settings);
        return (name, request, reports) -> replays.create(name, LogRecovery.of(name, table.handler(style)), reports);
    }

    private InMemoryLogs drawLog() {
        InMemoryLogs logs = new InMemoryLogs(loop);
        for (int record = 0; record < RECORDS; record++) {
            LogPosition position = logs.append(id, new byte[] {(byte) record});
            if (random.nextInt(30) == 0) {
                story.add("lost " + record);
                logs.loseEntry(id, position);
            }
            if (record % RECORDS_PER_LEDGER == RECORDS_PER_LEDGER - 1) {
                logs.roll(id);
            }
        }
        return logs.faults((name, call, nth) -> call == Call.READ && random.nextInt(10) == 0
                ? Fault.fail(new LogUnavailable("a bookie is away", null))
                : Fault.none());
    }

    private <T> T draw(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void checkEnd(Outcome outcome) {
        if (table.isWriting()) {
            violations.add("the recovery has ended while a batch may still take effect");
        }
        int missing = RECORDS - table.rows().size();
        if (outcome instanceof Outcome.Partial partial) {
            checkGaps(partial, missing);
        } else if (missing > 0) {
            violations.add("Complete, although a record is missing");
        }
        isCompleteAfterTimeout = hasTimedOut && outcome instanceof Outcome.Complete;
    }

    /** Each skip here leaves out one record. */
    private void checkGaps(Outcome.Partial partial, int missing) {
        long skipped = partial.gaps().stream()
                .mapToLong(gap -> gap.entries() == Gap.UNKNOWN ? 1 : gap.entries())
                .sum();
        if (partial.cause() == null ? skipped != missing || missing == 0 : skipped > missing) {
            violations.add("the gaps of Partial are not the missing records");
        }
    }

    private static boolean isTimeout(Outcome.Stopped stopped) {
        return stopped.cause() instanceof ReplayTargetFailed && stopped.cause().getCause() == null;
    }

    @Override
    public String toString() {
        return id + " " + story + " has the rows " + table.rows();
    }

    private final class Operator {
        private final VirtualSystem system;
        private final ActorRef<Command> supervisor;

        Operator(VirtualSystem system, ActorRef<Command> supervisor) {
            this.system = system;
            this.supervisor = supervisor;
        }

        void recover() {
            system.<Outcome>inbox(this::onOutcome, this::recover);
        }

        private void recover(ActorRef<Outcome> replyTo) {
            story.add("recover");
            supervisor.tell(new Recover<>(id, "request", skipAllowed, replyTo));
        }

        private void onOutcome(Outcome outcome) {
            story.add(outcome.getClass().getSimpleName());
            if (outcome instanceof Outcome.Stopped stopped) {
                hasTimedOut |= isTimeout(stopped);
                answerLater(stopped);
                return;
            }
            hasEnded = true;
            if (outcome instanceof Outcome.Complete || outcome instanceof Outcome.Partial) {
                checkEnd(outcome);
            } else {
                violations.add("unexpected outcome");
            }
        }

        private void answerLater(Outcome.Stopped stopped) {
            hasEnded = ++commands > MAX_COMMANDS;
            if (!hasEnded) {
                loop.after(random.nextLong(2 * Table.APPLY_TIMEOUT.toNanos()), () -> answer(stopped));
            }
        }

        private void answer(Outcome.Stopped stopped) {
            String command = draw(List.of("retry", "retry", "skip", "skip", "recover"));
            system.<Outcome>inbox(outcome -> onAnswer(stopped, command, outcome), replyTo -> {
                if (command.equals("recover")) {
                    recover(replyTo);
                } else {
                    story.add(command);
                    supervisor.tell(new Resume(stopped, command.equals("skip"), replyTo));
                }
            });
        }

        private void onAnswer(Outcome.Stopped stopped, String command, Outcome outcome) {
            if (!(outcome instanceof Outcome.Refused)) {
                onOutcome(outcome);
                return;
            }
            story.add("Refused");
            if (command.equals("retry") && isTimeout(stopped)) {
                violations.add("a slow batch is final");
            }
            answerLater(stopped);
        }
    }
}
