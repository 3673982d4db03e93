package io.ackrecovery.cli.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.cli.hanging.ParticipantState.Hold;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.HangingKind;
import io.ackrecovery.operations.text.EndCommands;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.KeptIds;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class HangingCheckTest {

    private static final TxnId ID = new TxnId(3, 7);
    private static final ParticipantId TOPIC = new ParticipantId("persistent://t/n/out", null);
    private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");
    private static final Duration GRACE = Duration.ofMinutes(1);

    private final List<CoordinatedTransaction> coordinator = new ArrayList<>();
    private final Map<TxnId, Hold> holds =
            new HashMap<>(Map.of(ID, new Hold("5:1", "holds", Optional.empty(), Optional.empty())));
    private final Map<TxnId, Set<Decision>> markers = new HashMap<>();
    /** Each look has three steps: connect, read the coordinator, read the topic. */
    private final Map<Integer, Runnable> beforeStep = new HashMap<>();

    private Instant now = START;
    private Optional<Decision> stored = Optional.empty();
    private CompletionStage<Set<Fact>> scalable = CompletableFuture.completedFuture(Set.of());
    private int steps;
    private int pauses;

    @Test
    void noEndIsOfferedWhileAScalableRecordCannotBeRead() throws Exception {
        scalable = CompletableFuture.failedFuture(new IllegalStateException("no answer"));

        HangingComparison report = check();

        assertThat(report.transactions()).isEmpty();
        assertThat(report.notKnown()).singleElement().asString().contains("no answer");
    }

    @ParameterizedTest
    @CsvSource({"OPEN, OVERDUE, ABORT", "COMMITTING, STUCK_COMMITTING, COMMIT", "ABORTING, STUCK_ABORTING, ABORT"})
    void aLateTransactionHasOneCommand(Status status, HangingKind kind, Decision decision) throws Exception {
        log(status, false, 61);

        assertThat(check().transactions()).singleElement().satisfies(found -> {
            assertThat(found.kind()).isEqualTo(kind);
            assertThat(found.atLeastSeconds()).isEqualTo(905);
            assertThat(found.commands()).containsExactly(command(decision));
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN", "COMMITTING", "ABORTING"})
    void aSlowReadMakesNoTransactionLate(Status status) throws Exception {
        log(status, false, 59);
        beforeStep.put(1, () -> now = now.plusSeconds(600));

        assertThat(check()).isEqualTo(HangingComparison.NONE);
        assertThat(pauses).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aForgottenOrDoubtfulTransactionIsNotDecided(boolean inDoubt) throws Exception {
        if (inDoubt) {
            log(Status.OPEN, true, 61);
        }

        assertThat(check().transactions().get(0).commands())
                .containsExactly(command(Decision.COMMIT), command(Decision.ABORT));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void aStepOfTheWallClockHidesNoForgottenTransaction(int hours) throws Exception {
        beforeStep.put(2, () -> now = now.plus(Duration.ofHours(hours)));

        assertThat(check().transactions()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"-10000, IN_DOUBT", "30, OVERDUE"})
    void aTransactionInDoubtHangsWhateverItsTimeout(int dueSecondsAgo, HangingKind kind) throws Exception {
        log(Status.OPEN, true, dueSecondsAgo);

        assertThat(check().transactions()).extracting(HangingTransaction::kind).containsExactly(kind);
    }

    @Test
    void aStoredDecisionLeavesOneCommand() throws Exception {
        stored = Optional.of(Decision.COMMIT);

        assertThat(check().transactions().get(0).commands()).containsExactly(command(Decision.COMMIT));
    }

    @Test
    void aCommitMarkerCountsMoreThanATimeout() throws Exception {
        log(Status.OPEN, false, 61);
        markers.put(ID, Set.of(Decision.COMMIT));

        HangingTransaction found = check().transactions().get(0);

        assertThat(found.commands())
                .as("the open message follows the marker")
                .containsExactly(command(Decision.COMMIT).replace(" --yes", ""));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void aTransactionThatEndsDuringTheCheckIsNoFinding(int step) throws Exception {
        log(Status.COMMITTING, false, 61);
        beforeStep.put(step, () -> {
            holds.clear();
            coordinator.clear();
        });

        assertThat(check()).isEqualTo(HangingComparison.NONE);
    }

    @Test
    void aLeftoverThatTheBrokerRemovesBeforeTheSecondLookIsNoFinding() throws Exception {
        beforeStep.put(5, holds::clear);

        assertThat(check()).isEqualTo(HangingComparison.NONE);
        assertThat(pauses).isOne();
    }

    @Test
    void looksThatDisagreeConfirmNothing() throws Exception {
        log(Status.ABORTING, false, 61);
        beforeStep.put(3, coordinator::clear);

        assertNotKnown(check(), "(3,7), which has changed");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void aFailureAtAnyStepMeansNotKnown(int step) throws Exception {
        beforeStep.put(step, () -> {
            throw CommandFailed.unreachable("bookies are down", null);
        });

        assertNotKnown(check(), "bookies are down");
    }

    @Test
    void suspectsBeyondTheLimitAreNotKnown() throws Exception {
        Suspects full = new Suspects(1);
        full.add(new TxnId(3, 6), List.of(TOPIC));

        assertNotKnown(check(full), "beyond the first 1;");
    }

    @Test
    void findingsBeyondTheLimitAreNotKnown() throws Exception {
        Suspects many = new Suspects();
        for (int i = 0; i < 10_000; i++) {
            many.add(new TxnId(4, i), List.of(TOPIC));
            holds.put(new TxnId(4, i), holds.get(ID));
        }

        HangingComparison report = check(many);

        assertThat(report.transactions()).hasSize(10_000);
        assertThat(report.notKnown()).singleElement().asString().contains("beyond the first 10000");
    }

    private static void assertNotKnown(HangingComparison report, String why) {
        assertThat(report.transactions()).isEmpty();
        assertThat(report.notKnown()).singleElement().asString().contains(why);
    }

    private static String command(Decision decision) {
        return new EndCommands(ID.toString(), List.of(), List.of(TOPIC.topic()), false, true)
                .command(decision.toString());
    }

    private void log(Status status, boolean inDoubt, int dueSecondsAgo) {
        coordinator.add(new CoordinatedTransaction(
                ID,
                status,
                inDoubt,
                new LogPosition(1, 0),
                Optional.of(START.minusSeconds(900)),
                Optional.of(START.minusSeconds(dueSecondsAgo)),
                Set.of(TOPIC)));
    }

    private HangingComparison check() throws InterruptedException {
        return check(new Suspects());
    }

    private HangingComparison check(Suspects suspects) throws InterruptedException {
        suspects.add(ID, List.of(TOPIC));
        HangingCheck.Pause pause = () -> {
            pauses++;
            now = now.plusSeconds(5);
        };
        return new HangingCheck(() -> step(ScriptedLogs::new), 1, GRACE, GRACE, pause, () -> now).run(suspects);
    }

    private <T> T step(Supplier<T> result) {
        beforeStep.getOrDefault(steps++, () -> {}).run();
        return result.get();
    }

    private final class ScriptedLogs implements TransactionLogs {

        @Override
        public CompletionStage<KeptIds> kept(long coordinator) {
            return CompletableFuture.completedFuture(KeptIds.NONE);
        }

        @Override
        public CompletionStage<List<CoordinatedTransaction>> coordinator(
                long id, Predicate<CoordinatedTransaction> wanted) {
            return read(() -> coordinator.stream().filter(wanted).toList());
        }

        @Override
        public CompletionStage<TransactionCounter> counter(long id) {
            return CompletableFuture.completedFuture(new TransactionCounter(1_000_000));
        }

        @Override
        public CompletionStage<ParticipantState> participant(ParticipantId participant, Set<TxnId> wanted) {
            return read(
                    () -> new ParticipantState.Read(Map.copyOf(holds), Map.copyOf(markers), false, false, Set.of()));
        }

        @Override
        public CompletionStage<Optional<Decision>> decision(TxnId transaction) {
            return CompletableFuture.completedFuture(stored);
        }

        @Override
        public CompletionStage<Set<Fact>> scalable(TxnId transaction) {
            return scalable;
        }

        private <T> CompletionStage<T> read(Supplier<T> result) {
            return CompletableFuture.supplyAsync(() -> step(result), Runnable::run);
        }

        @Override
        public void close() {}
    }
}
