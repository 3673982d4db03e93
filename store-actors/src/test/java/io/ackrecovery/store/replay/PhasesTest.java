package io.ackrecovery.store.replay;

import static io.ackrecovery.store.replay.StoreDriver.LOG;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends every message to every phase, because Java 17 has no exhaustive pattern switch. */
class PhasesTest {

    private static final int OTHER_ATTEMPT = 99;
    private static final Throwable FAILURE = new LogUnavailable("", null);

    private static final Map<String, Supplier<StoreDriver>> PHASES = new LinkedHashMap<>();

    static {
        PHASES.put("AwaitingPermit", () -> StoreDriver.create().write(4));
        PHASES.put("AwaitingTarget", PhasesTest::awaitingTarget);
        PHASES.put("Opening", () -> after(Call.OPEN, Fault.stall()).begin());
        PHASES.put("GatheringEvidence", PhasesTest::gathering);
        PHASES.put("Recovering", () -> after(Call.READ, Fault.stall()).begin());
        PHASES.put(
                "ConfirmingOwnership", () -> after(Call.CONFIRM, Fault.stall()).begin());
        PHASES.put("MeasuringGap", PhasesTest::measuring);
        PHASES.put("StoringApprovals", PhasesTest::storing);
        PHASES.put(
                "AwaitingVerdict", () -> after(Call.READ, Fault.fail(FAILURE)).begin());
        PHASES.put("Halted", () -> after(Call.READ, Fault.fail(FAILURE)).begin().command(new RecoveryCommand.Halt()));
        PHASES.put("Recovered", () -> StoreDriver.create().write(4).begin());
        PHASES.put("Closing", () -> after(Call.CLOSE, Fault.stall()).begin().close());
    }

    static Stream<String> phases() {
        return PHASES.keySet().stream();
    }

    @ParameterizedTest
    @MethodSource("phases")
    void ignoresOutdatedMessages(String phase) {
        StoreDriver store = PHASES.get(phase).get();
        int reports = store.reports.size();
        int reads = store.logs.calls(LOG, Call.READ);
        outdated()
                .filter(message -> !(message instanceof Message.LateAnswer && phase.equals("AwaitingTarget")))
                .forEach(store::receive);
        assertThat(store.isAlive()).isTrue();
        assertThat(store.reports).hasSize(reports);
        assertThat(store.logs.calls(LOG, Call.READ)).isEqualTo(reads);
        assertThat(store.target.received()).hasSizeLessThanOrEqualTo(4);
    }

    @ParameterizedTest
    @MethodSource("phases")
    void acceptsEveryCommandAndCloses(String phase) {
        for (RecoveryCommand command : commands()) {
            StoreDriver store = PHASES.get(phase).get().command(command).close();
            if (store.isAlive()) {
                store.overdue(Message.Awaited.CLOSE);
            }
            assertThat(store.isAlive()).isFalse();
            assertThat(store.logs.openHandles()).isZero();
            assertThat(store.logs.violations()).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("phases")
    void dropsLateMessages(String phase) {
        StoreDriver store = PHASES.get(phase).get();

        outdated()
                .filter(message -> message instanceof Message.AttemptAnswer || message instanceof Message.SlotAnswer)
                .forEach(store::receive);
        store.command(new RecoveryCommand.GiveUp(OTHER_ATTEMPT));

        assertThat(store.unhandled).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"AwaitingVerdict", "Halted", "Recovered", "Closing"})
    void dropsLateMessagesOfTheAttemptThatHasEnded(String phase) {
        StoreDriver store = PHASES.get(phase).get();

        store.receive(new Message.ReadFailed(1, FAILURE))
                .receive(new Message.Applied(1))
                .command(new RecoveryCommand.GiveUp(1));

        assertThat(store.unhandled).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("phases")
    void leavesUnexpectedMessagesUnhandled(String phase) {
        StoreDriver store = PHASES.get(phase).get();
        List<Message> unexpected = switch (phase) {
            case "Closing" -> List.of(new Message.Overdue(Message.Awaited.READ));
            case "Recovered" ->
                List.of(
                        new Message.Overdue(Message.Awaited.READ),
                        new Message.FromSupervisor(new RecoveryCommand.BeginAttempt(2, false)));
            default ->
                List.of(
                        new Message.Overdue(Message.Awaited.TRIM),
                        new Message.TrimFailed(1, FAILURE),
                        new Message.FromSupervisor(new RecoveryCommand.Housekeep()));
        };

        unexpected.forEach(store::receive);

        assertThat(store.unhandled).isEqualTo(unexpected);
    }

    @Test
    void anAttemptThatIsGivenUpLeavesTheLateBatchToTheNextOne() {
        StoreDriver store = awaitingTarget().command(new RecoveryCommand.GiveUp(2));
        assertThat(store.failed().cause()).isInstanceOf(AttemptGivenUp.class);

        store.begin();

        assertThat(store.deadlines()).containsExactly(Message.Awaited.APPLY);
        assertThat(store.target.batchSizes()).containsExactly(3);
    }

    @Test
    void coversEveryPhase() {
        assertThat(phases()).hasSize(12);
    }

    @Test
    void coversEveryMessage() {
        assertThat(outdated().map(Object::getClass).map(Class::getSimpleName))
                .containsExactlyInAnyOrderElementsOf(concrete(Message.class)
                        .filter(name -> !"FromSupervisor".equals(name))
                        .distinct()
                        .toList());
        assertThat(commands().stream().map(Object::getClass).map(Class::getSimpleName))
                .containsExactlyInAnyOrderElementsOf(
                        concrete(RecoveryCommand.class).toList());
    }

    private static List<RecoveryCommand> commands() {
        return List.of(
                new RecoveryCommand.BeginAttempt(2, true),
                new RecoveryCommand.GiveUp(1),
                new RecoveryCommand.AcceptPartial(),
                new RecoveryCommand.Halt(),
                new RecoveryCommand.Housekeep(),
                new RecoveryCommand.CloseRecovery());
    }

    /** One message of each type, for an earlier attempt or call, or for a deadline that is not running. */
    private static Stream<Message> outdated() {
        LogPosition position = new LogPosition(77, 0);
        return Stream.of(
                new Message.Overdue(Message.Awaited.TRIM),
                new Message.Opened(OTHER_ATTEMPT, null),
                new Message.OpenFailed(OTHER_ATTEMPT, FAILURE),
                new Message.CloseEnded(OTHER_ATTEMPT),
                new Message.BatchRead(OTHER_ATTEMPT, new LogBatch(List.of(), position)),
                new Message.ReadFailed(OTHER_ATTEMPT, FAILURE),
                new Message.Applied(OTHER_ATTEMPT),
                new Message.ApplyFailed(OTHER_ATTEMPT, FAILURE),
                new Message.LateAnswer(Optional.empty()),
                new Message.OwnershipConfirmed(OTHER_ATTEMPT),
                new Message.ConfirmFailed(OTHER_ATTEMPT, FAILURE),
                new Message.EvidenceGathered(OTHER_ATTEMPT, Optional.of("")),
                new Message.GatheringFailed(OTHER_ATTEMPT, FAILURE),
                new Message.GapMeasured(OTHER_ATTEMPT, Set.of()),
                new Message.ApprovalStored(OTHER_ATTEMPT),
                new Message.ApprovalFailed(OTHER_ATTEMPT, FAILURE),
                new Message.Trimmed(1, position),
                new Message.TrimFailed(1, FAILURE));
    }

    private static StoreDriver awaitingTarget() {
        StoreDriver store = StoreDriver.create().write(4);
        store.target.hold();
        return store.begin().overdue(Message.Awaited.APPLY).begin();
    }

    private static StoreDriver gathering() {
        StoreDriver store = StoreDriver.create("suspect-after = 1").write(4);
        store.logs.on(LOG, Call.READ, 1, Fault.fail(FAILURE)).on(LOG, Call.EVIDENCE, 1, Fault.stall());
        return store.begin().begin();
    }

    private static StoreDriver measuring() {
        MeasuringGapTest striped = new MeasuringGapTest();
        striped.loseEveryThird();
        return striped.store.begin();
    }

    private static StoreDriver storing() {
        StoreDriver store = after(Call.APPROVE, Fault.stall());
        store.logs.loseEntry(LOG, store.written().get(3));
        return store.begin().begin().skip();
    }

    private static StoreDriver after(Call call, Fault fault) {
        StoreDriver store = StoreDriver.create().write(4);
        store.logs.on(LOG, call, 1, fault);
        return store;
    }

    private static Stream<String> concrete(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(PhasesTest::concrete)
                : Stream.of(type.getSimpleName());
    }
}
