package io.ackrecovery.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.replay.PartlyApplied;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import io.ackrecovery.store.replay.StoreSettings;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.RecoverySupervisor.Accepted;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.RecoverySupervisor.CommandReply;
import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.RecoverySupervisor.Retry;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays the entries a, b and c with real actors, and fails at one of them in each way and under each rule. */
class VerdictTableTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.parseString(
                    "ack-recovery.supervisor { backoff { min = 1ms, max = 1ms }, restart-budget = 5 }")
            .withFallback(ConfigFactory.load()));
    private static final FailurePolicy STANDARD = PendingAckFailurePolicy.standard();
    private static final FailurePolicy REPEATING =
            STANDARD.with(ReplayTargetFailed.class, Rule.restart(), "idempotent");
    private static final Map<String, FailurePolicy> POLICIES = Map.of(
            "restart", policy(Rule.restart()),
            "complete", policy(Rule.complete()),
            "stop", policy(Rule.stop()),
            "confirm", policy(Rule.stop().withConfirmations(1)),
            "unknown", policy(Rule.stop().withTargetUnknown()),
            "skip", policy(Rule.stopOrSkip()),
            "no row", STANDARD);

    enum Way {
        /** The actor reports the failure, here that of a decoder. */
        REPORTED,
        /** The actor throws. */
        THROWN,
        /** The handler fails, and says how far it got. */
        RETURNED,
        /** The handler fails, and does not say how far it got. */
        RETURNED_BARE
    }

    private static final class Own extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final InMemoryLogs logs = new InMemoryLogs();
    private final List<String> applied = new CopyOnWriteArrayList<>();
    private final AtomicInteger failures = new AtomicInteger();
    private final Own own = new Own();
    private int failuresUntilHealed = 2;
    private ActorRef<Command> supervisor;

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    /**
     * The failure heals after its second occurrence. "Ended" is a stop that cannot be retried, and "Disobeyed" is
     * such a stop against the rule.
     */
    @ParameterizedTest(name = "{0} at {2} under {1}")
    @CsvSource(delimiter = '|', textBlock = """
            # way         | rule     | at | outcome   | failures | applied
            REPORTED      | restart  | a  | Complete  | 2        | abc
            REPORTED      | complete | a  | Partial   | 1        | ''
            REPORTED      | stop     | a  | Stopped   | 1        | ''
            REPORTED      | confirm  | a  | Stopped   | 2        | ''
            REPORTED      | unknown  | a  | Ended     | 1        | ''
            REPORTED      | skip     | a  | Stopped   | 1        | ''
            REPORTED      | no row   | a  | Stopped   | 1        | ''
            REPORTED      | restart  | b  | Complete  | 2        | abc
            REPORTED      | complete | b  | Partial   | 1        | a
            REPORTED      | stop     | b  | Stopped   | 1        | a
            REPORTED      | confirm  | b  | Stopped   | 2        | a
            REPORTED      | unknown  | b  | Ended     | 1        | a
            REPORTED      | skip     | b  | Stopped   | 1        | a
            REPORTED      | no row   | b  | Stopped   | 1        | a
            THROWN        | restart  | a  | Complete  | 2        | abc
            THROWN        | complete | a  | Partial   | 1        | ''
            THROWN        | stop     | a  | Ended     | 1        | ''
            THROWN        | confirm  | a  | Ended     | 2        | ''
            THROWN        | unknown  | a  | Ended     | 1        | ''
            THROWN        | skip     | a  | Ended     | 1        | ''
            THROWN        | no row   | a  | Ended     | 2        | ''
            THROWN        | restart  | b  | Disobeyed | 1        | a
            THROWN        | complete | b  | Disobeyed | 1        | a
            THROWN        | stop     | b  | Ended     | 1        | a
            THROWN        | confirm  | b  | Disobeyed | 1        | a
            THROWN        | unknown  | b  | Ended     | 1        | a
            THROWN        | skip     | b  | Ended     | 1        | a
            THROWN        | no row   | b  | Ended     | 1        | a
            RETURNED      | restart  | a  | Complete  | 2        | abc
            RETURNED      | complete | a  | Partial   | 1        | ''
            RETURNED      | stop     | a  | Stopped   | 1        | ''
            RETURNED      | confirm  | a  | Stopped   | 2        | ''
            RETURNED      | unknown  | a  | Ended     | 1        | ''
            RETURNED      | skip     | a  | Skipped   | 1        | bc
            RETURNED      | no row   | a  | Ended     | 1        | ''
            RETURNED      | restart  | b  | Complete  | 2        | abc
            RETURNED      | complete | b  | Partial   | 1        | a
            RETURNED      | stop     | b  | Stopped   | 1        | a
            RETURNED      | confirm  | b  | Stopped   | 2        | a
            RETURNED      | unknown  | b  | Ended     | 1        | a
            RETURNED      | skip     | b  | Skipped   | 1        | ac
            RETURNED      | no row   | b  | Ended     | 1        | a
            RETURNED_BARE | restart  | a  | Disobeyed | 1        | ''
            RETURNED_BARE | complete | a  | Disobeyed | 1        | ''
            RETURNED_BARE | stop     | a  | Ended     | 1        | ''
            RETURNED_BARE | confirm  | a  | Disobeyed | 1        | ''
            RETURNED_BARE | unknown  | a  | Ended     | 1        | ''
            RETURNED_BARE | skip     | a  | Ended     | 1        | ''
            RETURNED_BARE | no row   | a  | Ended     | 1        | ''
            RETURNED_BARE | restart  | b  | Disobeyed | 1        | a
            RETURNED_BARE | complete | b  | Disobeyed | 1        | a
            RETURNED_BARE | stop     | b  | Ended     | 1        | a
            RETURNED_BARE | confirm  | b  | Disobeyed | 1        | a
            RETURNED_BARE | unknown  | b  | Ended     | 1        | a
            RETURNED_BARE | skip     | b  | Ended     | 1        | a
            RETURNED_BARE | no row   | b  | Ended     | 1        | a
            """)
    void theRuleOfTheClassDecides(Way way, String rule, String at, String outcome, int failed, String records) {
        assertThat(describe(recover(POLICIES.get(rule), handler(way, at))))
                .isEqualTo(outcome.replace("Ended", "Stopped"));
        assertThat(failures).hasValue(failed);
        assertThat(String.join("", applied)).isEqualTo(records);

        failures.set(failuresUntilHealed);
        assertThat(retry() instanceof Accepted).isEqualTo(outcome.equals("Stopped"));
    }

    @Test
    void saysWhyItCannotRestartAnActor() {
        assertThat(causeOfStop(policy(Rule.restart()), handler(Way.THROWN, "b")))
                .hasMessage(
                        "cannot restart, because the recovery's actor ended after the target had received entries: Own")
                .hasCause(own);
    }

    @Test
    void saysWhyItCannotCompleteAfterABatchInDoubt() {
        assertThat(causeOfStop(policy(Rule.complete()), atomic(own)))
                .hasMessage("cannot complete, because the target did not say how much of its batch it had applied."
                        + " Fail with PartlyApplied. Cause: Own")
                .hasCause(own);
    }

    @Test
    void aStopNamesTheClassWithoutARow() {
        assertThat(causeOfStop(STANDARD, handler(Way.RETURNED, "b")))
                .isInstanceOf(ReplayTargetFailed.class)
                .hasMessage("the policy has no row for Own; target failed to apply entries of log log: Own")
                .hasCause(own);
    }

    @Test
    void advisesPartlyAppliedBeforeARepeatedBatch() {
        assertThat(Causes.text(causeOfStop(policy(Rule.restart()), atomic(own))))
                .containsSubsequence("Fail with PartlyApplied", "If batches are atomic", "Cause: Own");
    }

    /** With 1.1.0, the last one stopped with a {@link ReplayTargetFailed}, and the others repeated the batch. */
    static Stream<Arguments> policiesOfRelease110() {
        FailurePolicy catchAll = FailurePolicy.builder()
                .on(Exception.class, Rule.restart(), "all")
                .build();
        FailurePolicy stopsAtBugs = REPEATING.with(RuntimeException.class, Rule.stop(), "bugs");
        return Stream.of(
                arguments(catchAll, new Own(), ReplayTargetFailed.class),
                arguments(stopsAtBugs, new Own(), Own.class),
                arguments(stopsAtBugs, new RuntimeException(), RuntimeException.class),
                arguments(STANDARD, new LogUnavailable("long ".repeat(100), null), ReplayTargetFailed.class));
    }

    @ParameterizedTest
    @MethodSource("policiesOfRelease110")
    void aStopNamesTheRowThatRepeatsTheBatch(FailurePolicy policy, Throwable failure, Class<? extends Throwable> row) {
        Throwable cause = causeOfStop(policy, atomic(failure));
        assertThat(cause).isInstanceOf(ReplayTargetFailed.class).cause().isSameAs(failure);
        assertThat(Causes.text(cause))
                .contains("policy.with(" + row.getSimpleName() + ".class, Rule.restart(), \"atomic\")");
        assertThat(applied).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("policiesOfRelease110")
    void theNamedRowRepeatsTheBatch(FailurePolicy policy, Throwable failure, Class<? extends Throwable> row) {
        assertThat(recover(policy.with(row, Rule.restart(), "atomic"), atomic(failure)))
                .isInstanceOf(Outcome.Complete.class);
        assertThat(applied).containsExactly("a", "b", "c");
    }

    @Test
    void aStopByTheRowOfExactlyThatClassNeedsNoRemedy() {
        assertThat(causeOfStop(REPEATING.with(Own.class, Rule.stop(), "permanent"), atomic(own)))
                .isSameAs(own);
    }

    @Test
    void aGeneralRowCanForbidARetry() {
        causeOfStop(REPEATING.with(RuntimeException.class, Rule.stop().withTargetUnknown(), "bugs"), atomic(own));
        assertThat(retry()).isInstanceOf(RecoverySupervisor.Rejected.class);
    }

    @Test
    void theServiceSkipsOnlyWhereThatIsAllowed() {
        logs.append("log", "a".getBytes(UTF_8));
        RecoveryService service = RecoveryService.of(ConfigFactory.load(), logs)
                .policy(policy(Rule.stopOrSkip()))
                .start();
        try {
            assertThat(service.recoverStoppingAtLoss("log", LogRecovery.of("log", handler(Way.RETURNED, "a"))))
                    .succeedsWithin(TIMEOUT)
                    .isInstanceOf(Outcome.Stopped.class);
            assertThat(service.recoverAllowingSkips("log", LogRecovery.of("log", handler(Way.RETURNED, "a"))))
                    .succeedsWithin(TIMEOUT)
                    .isInstanceOf(Outcome.Partial.class);
        } finally {
            service.stop(TIMEOUT).toCompletableFuture().join();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REPORTED", "THROWN", "RETURNED"})
    void theRestartBudgetEndsAFailureThatNeverHeals(Way way) {
        failuresUntilHealed = Integer.MAX_VALUE;
        assertThat(recover(policy(Rule.restart()), handler(way, "a"))).isInstanceOf(Outcome.Stopped.class);
        assertThat(failures).hasValue(5);
    }

    @Test
    void aRetryResumesAtTheRecordThatFailed() {
        failuresUntilHealed = 1;
        Outcome.Stopped stopped = (Outcome.Stopped) recover(policy(Rule.stop()), handler(Way.RETURNED, "b"));
        assertThat(stopped.cause()).isSameAs(own);
        assertThat(stopped.progress()).isEqualTo(new Progress(1, 1, 3));
        retry();
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(applied).containsExactly("a", "b", "c"));
    }

    @Test
    void skipsOnlyTheLastRecordOfABatch() {
        Outcome.Partial partial = (Outcome.Partial) recover(policy(Rule.stopOrSkip()), handler(Way.RETURNED, "c"));
        assertThat(partial.gaps()).extracting(Gap::entries).containsExactly(1L);
        assertThat(applied).containsExactly("a", "b");
    }

    static Stream<Arguments> policiesForABatchInDoubt() {
        return Stream.of(
                arguments(REPEATING, "aaabc"),
                arguments(REPEATING.with(Own.class, Rule.restart(), "heals"), "aaabc"),
                arguments(REPEATING.with(Throwable.class, Rule.stop(), "all others"), "aaabc"),
                arguments(REPEATING.with(Own.class, Rule.stop(), "permanent"), "a"),
                arguments(STANDARD.with(Throwable.class, Rule.restart(), "all others"), "a"),
                arguments(STANDARD.with(ReplayTargetFailed.class, Rule.restartOrSkip(), "may heal"), "a"),
                arguments(STANDARD.with(ReplayTargetFailed.class, Rule.stop().withConfirmations(1), "twice"), "a"),
                arguments(
                        STANDARD.with(ReplayTargetFailed.class, Rule.complete().withConfirmations(1), "twice"), "a"),
                arguments(
                        FailurePolicy.builder()
                                .on(Throwable.class, Rule.restart(), "all")
                                .build(),
                        "a"));
    }

    @ParameterizedTest
    @MethodSource("policiesForABatchInDoubt")
    void onlyAnExplicitRestartRepeatsABatch(FailurePolicy policy, String records) {
        recover(policy, handler(Way.RETURNED_BARE, "b"));
        assertThat(String.join("", applied)).isEqualTo(records);
    }

    @Test
    void aRowThatStopsAllowsNoRetryOfABatchInDoubt() {
        causeOfStop(STANDARD.with(ReplayTargetFailed.class, Rule.stop(), "ask"), handler(Way.RETURNED_BARE, "b"));
        assertThat(retry()).isInstanceOf(RecoverySupervisor.Rejected.class);
    }

    @Test
    void aRowCanAcceptABatchInDoubtAsPartial() {
        FailurePolicy accepting = STANDARD.with(ReplayTargetFailed.class, Rule.complete(), "enough");
        assertThat(recover(accepting, handler(Way.RETURNED_BARE, "b"))).isInstanceOf(Outcome.Partial.class);
    }

    @Test
    void anExplicitRestartRepeatsNothingIfThePositionIsKnown() {
        assertThat(recover(REPEATING, handler(Way.RETURNED, "b"))).isInstanceOf(Outcome.Complete.class);
        assertThat(applied).containsExactly("a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 3, 4})
    void aNumberOutsideTheBatchIsNoPosition(int count) {
        Outcome outcome = recover(policy(Rule.restart()), new Letters() {
            @Override
            public CompletionStage<Void> apply(List<String> records) {
                throw new PartlyApplied(count, own);
            }
        });
        assertThat(describe(outcome)).isEqualTo("Disobeyed");
    }

    private static FailurePolicy policy(Rule rule) {
        return STANDARD.with(Own.class, rule, "under test");
    }

    private Outcome recover(FailurePolicy policy, RecordHandler<String> handler) {
        Stream.of("a", "b", "c").forEach(letter -> logs.append("log", letter.getBytes(UTF_8)));
        supervisor = KIT.spawn(RecoverySupervisor.create(
                LogRecovery.factory(logs, StoreSettings.create(ConfigFactory.load())), policy));
        TestProbe<Outcome> outcomes = KIT.createTestProbe();
        supervisor.tell(new Recover<>("log", LogRecovery.of("log", handler), true, outcomes.ref()));
        return outcomes.receiveMessage(TIMEOUT);
    }

    private Throwable causeOfStop(FailurePolicy policy, RecordHandler<String> handler) {
        return ((Outcome.Stopped) recover(policy, handler)).cause();
    }

    /** Returns a handler whose first batch fails without any effect. */
    private RecordHandler<String> atomic(Throwable failure) {
        return new Letters() {
            @Override
            public CompletionStage<Void> apply(List<String> records) {
                return failures.getAndIncrement() == 0 ? CompletableFuture.failedFuture(failure) : super.apply(records);
            }
        };
    }

    private CommandReply retry() {
        TestProbe<CommandReply> replies = KIT.createTestProbe();
        supervisor.tell(new Retry("log", replies.ref()));
        return replies.receiveMessage(TIMEOUT);
    }

    private static String describe(Outcome outcome) {
        if (outcome instanceof Outcome.Stopped stopped
                && Causes.text(stopped.cause()).contains(": cannot ")) {
            return "Disobeyed";
        }
        boolean skipped = outcome instanceof Outcome.Partial partial && partial.cause() == null;
        return skipped ? "Skipped" : outcome.getClass().getSimpleName();
    }

    private RecordHandler<String> handler(Way way, String at) {
        Consumer<String> fail = letter -> {
            if (letter.equals(at) && failures.get() < failuresUntilHealed) {
                failures.incrementAndGet();
                throw own;
            }
        };
        UnaryOperator<String> check = letter -> {
            fail.accept(letter);
            return letter;
        };
        return switch (way) {
            case REPORTED -> RecordHandler.of(entry -> check.apply(letterOf(entry)), applied::add);
            case RETURNED -> RecordHandler.of(VerdictTableTest::letterOf, letter -> applied.add(check.apply(letter)));
            case RETURNED_BARE ->
                new Letters() {
                    @Override
                    public CompletionStage<Void> apply(List<String> records) {
                        return CompletableFuture.runAsync(
                                () -> records.forEach(letter -> applied.add(check.apply(letter))));
                    }
                };
            case THROWN -> throwingInTheActor(fail);
        };
    }

    /** The actor does not catch the exceptions of these two methods. Its first batch has only one entry. */
    private RecordHandler<String> throwingInTheActor(Consumer<String> fail) {
        logs.on("log", Call.READ, 1, Fault.atMost(1));
        return new Letters() {
            @Override
            public Decoder<String> decoder() {
                fail.accept("a");
                return super.decoder();
            }

            @Override
            public void onApplied(List<String> records) {
                fail.accept("b");
            }
        };
    }

    private static String letterOf(LogEntry entry) {
        return new String(entry.payload(), UTF_8);
    }

    private class Letters implements RecordHandler<String> {
        @Override
        public Decoder<String> decoder() {
            return VerdictTableTest::letterOf;
        }

        @Override
        public CompletionStage<Void> apply(List<String> records) {
            applied.addAll(records);
            return CompletableFuture.completedFuture(null);
        }
    }
}
