package io.ackrecovery.store.replay;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.status.Gap;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The actor that replays one log under a {@link io.ackrecovery.supervisor.RecoverySupervisor}. It reads the log in order, from
 * its mark-delete position to the end that it had when it was opened, and has each entry applied exactly once, even across failed
 * attempts. Then it trims the log. A {@link RecordHandler} decodes and applies the records, so that one replay serves every kind
 * of log.
 *
 * <p>The actor reports failures of the log as {@link io.ackrecovery.log.LogException}s, failures of the target as {@link
 * ReplayTargetFailed} or {@link ReplayTargetBusy}, and violations of the log's contract as other exceptions.
 */
public final class LogReplay {

    private static final String MISSING = "missing last ledger %s, which may be lost";
    private static final Pattern MISSING_LEDGER = Pattern.compile(MISSING.formatted("(\\d{1,18})"));

    private LogReplay() {}

    /**
     * Creates the actor.
     *
     * @param logName passed to {@code logs}; two replays must not use the same log at the same time
     * @param approved gaps that may be skipped without asking, in addition to those stored with the log
     * @param approvedIfLost the same, unless they are only unavailable
     * @param skips gets the approval of each skip, on the actor's thread
     * @param records must not be shared with another replay
     */
    public static Behavior<RecoveryCommand> create(
            String id,
            String logName,
            ApprovedGaps approved,
            ApprovedGaps approvedIfLost,
            Consumer<ApprovedGaps> skips,
            RecordHandler<?> records,
            PendingAckLogs logs,
            StoreSettings settings,
            ActorRef<RecoveryReport> supervisor) {
        Behavior<Message> replay = Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            Setup setup = new Setup(id, logName, records, skips, logs, settings, supervisor, context.getSelf(), timers);
            return AwaitingPermit.initial(
                    setup,
                    new Replay(
                            new LogSlot(setup), new SuspectEntry(settings.suspectAfter()), approved, approvedIfLost));
        }));
        return Behaviors.intercept(() -> Commands.INSTANCE, replay);
    }

    /** Describes a gap for the status and for previews. */
    public static Gap describe(LogGap gap) {
        String where = gap.isSingleEntry()
                ? "entry " + gap.first()
                : "ledger " + gap.first().ledgerId() + " from entry "
                        + gap.first().entryId();
        return new Gap(where, gap.entries());
    }

    static Gap describeMissing(long ledger) {
        return new Gap(MISSING.formatted(ledger), Gap.UNKNOWN);
    }

    /** The ledger, if the gap is a last one without which the log was opened. */
    public static OptionalLong missingLedger(Gap gap) {
        Matcher missing = MISSING_LEDGER.matcher(gap.where());
        return missing.matches() ? OptionalLong.of(Long.parseLong(missing.group(1))) : OptionalLong.empty();
    }

    /**
     * Wraps commands into messages. A shared interceptor, because {@code transformMessages} would keep several objects for each
     * replay.
     */
    private static final class Commands extends BehaviorInterceptor<RecoveryCommand, Message> {

        static final Commands INSTANCE = new Commands();

        private Commands() {
            super(RecoveryCommand.class);
        }

        @Override
        public Behavior<Message> aroundReceive(
                TypedActorContext<RecoveryCommand> context, RecoveryCommand command, ReceiveTarget<Message> target) {
            return target.apply(context, new Message.FromSupervisor(command));
        }
    }
}
