package io.ackrecovery.store.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.Records;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Runs a {@link PendingAckRecovery} without threads or time: with an in-memory log, a scripted target, and deadlines that pass when
 * the test says so.
 */
final class StoreDriver {

    static final String LOG = "log";

    final InMemoryLogs logs;
    final ScriptedTarget target = new ScriptedTarget();
    final List<RecoveryReport> reports = new ArrayList<>();

    final List<Message> unhandled = new ArrayList<>();
    private final TestInbox<RecoveryReport> supervisor = TestInbox.create();
    private final Set<Message.Awaited> deadlines = EnumSet.noneOf(Message.Awaited.class);
    private final List<LogPosition> written = new ArrayList<>();
    private BehaviorTestKit<Message> store;
    private int attempt;

    private StoreDriver(InMemoryLogs logs) {
        this.logs = logs;
    }

    /** Uses batches of three entries. */
    static StoreDriver create() {
        return create("max-batch-entries = 3");
    }

    static StoreDriver create(String settings) {
        return create(settings, new InMemoryLogs(), ApprovedGaps.NONE);
    }

    /** Uses existing logs. */
    static StoreDriver create(String settings, InMemoryLogs logs, ApprovedGaps approved) {
        return create(settings, logs, approved, UnaryOperator.identity());
    }

    /** @param through changes how the actor sees the logs */
    static StoreDriver create(
            String settings, InMemoryLogs logs, ApprovedGaps approved, UnaryOperator<PendingAckLogs> through) {
        StoreDriver driver = new StoreDriver(logs);
        return driver.start(settings, new PendingAckRecovery(LOG, driver.target, approved), through);
    }

    /** Replays into this handler instead of {@link #target}. */
    static StoreDriver create(String settings, RecordHandler<?> handler, UnaryOperator<PendingAckLogs> through) {
        return new StoreDriver(new InMemoryLogs()).start(settings, LogRecovery.of(LOG, handler), through);
    }

    private StoreDriver start(String settings, LogRecovery request, UnaryOperator<PendingAckLogs> through) {
        StoreSettings read = StoreSettings.create(ConfigFactory.parseString("ack-recovery.store { " + settings + " }")
                .withFallback(ConfigFactory.load()));
        store = BehaviorTestKit.create(
                inside(LogRecovery.factory(through.apply(logs), read).create("id", request, supervisor.getRef())));
        return run();
    }

    /** The actor with its internal message type, which it also receives. */
    @SuppressWarnings("unchecked")
    static Behavior<Message> inside(Behavior<RecoveryCommand> replay) {
        return (Behavior<Message>) (Behavior<?>) replay;
    }

    /** Appends entries that acknowledge topic entries 0, 1, 2 and so on. */
    StoreDriver write(int entries) {
        for (int i = 0; i < entries; i++) {
            write(PendingAckRecordFormat.encode(Records.ack(1, written.size())));
        }
        return this;
    }

    LogPosition write(byte[] payload) {
        LogPosition position = logs.append(LOG, payload);
        written.add(position);
        return position;
    }

    StoreDriver roll() {
        logs.roll(LOG);
        return this;
    }

    List<LogPosition> written() {
        return written;
    }

    List<LogPosition> writtenWithout(int... indexes) {
        List<LogPosition> rest = new ArrayList<>(written);
        for (int index : indexes) {
            rest.remove(written.get(index));
        }
        return rest;
    }

    StoreDriver begin() {
        return command(new RecoveryCommand.BeginAttempt(++attempt, false));
    }

    StoreDriver skip() {
        return command(new RecoveryCommand.BeginAttempt(++attempt, true));
    }

    StoreDriver close() {
        return command(new RecoveryCommand.CloseRecovery());
    }

    StoreDriver command(RecoveryCommand command) {
        return receive(new Message.FromSupervisor(command));
    }

    StoreDriver receive(Message message) {
        handle(message);
        return run();
    }

    private void handle(Message message) {
        if (message instanceof Message.Overdue overdue) {
            deadlines.remove(overdue.what());
        }
        store.run(message);
        trackDeadlines();
        if (Behaviors.unhandled().equals(store.returnedBehavior())) {
            unhandled.add(message);
        }
    }

    /** Lets a running deadline pass. */
    StoreDriver overdue(Message.Awaited what) {
        assertThat(deadlines).contains(what);
        receive(new Message.Overdue(what));
        assertThat(unhandled).doesNotContain(new Message.Overdue(what));
        return this;
    }

    /** Stops the actor without a close command. */
    void stopActor() {
        store.signal(PostStop.instance());
    }

    /** Handles all pending messages. */
    StoreDriver run() {
        int before = unhandled.size();
        while (store.isAlive() && store.selfInbox().hasMessages()) {
            handle(store.selfInbox().receiveMessage());
            assertThat(unhandled).as("unhandled answers").hasSize(before);
        }
        reports.addAll(supervisor.getAllReceived());
        return this;
    }

    private void trackDeadlines() {
        for (Effect effect : store.getAllEffects()) {
            if (effect instanceof Effect.TimerScheduled<?> scheduled) {
                deadlines.add((Message.Awaited) scheduled.key());
            } else if (effect instanceof Effect.TimerCancelled cancelled) {
                deadlines.remove((Message.Awaited) cancelled.key());
            }
        }
        if (deadlines.size() > 1) {
            assertThat(deadlines)
                    .as("no deadline outlives its phase")
                    .isSubsetOf(Message.Awaited.READ, Message.Awaited.WAIT_REPORT, Message.Awaited.APPLY);
        }
    }

    Set<Message.Awaited> deadlines() {
        return deadlines;
    }

    boolean isAlive() {
        return store.isAlive();
    }

    <T extends RecoveryReport> List<T> reports(Class<T> type) {
        return reports.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** The latest report, which must be a failure. */
    RecoveryReport.Failed failed() {
        return last(RecoveryReport.Failed.class);
    }

    RecoveryReport.Recovered recovered() {
        return last(RecoveryReport.Recovered.class);
    }

    private <T extends RecoveryReport> T last(Class<T> type) {
        RecoveryReport last = reports.get(reports.size() - 1);
        assertThat(last).isInstanceOf(type);
        return type.cast(last);
    }
}
