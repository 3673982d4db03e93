package io.ackrecovery.supervisor.policy;

import static io.ackrecovery.supervisor.TestFailures.POLICY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.supervisor.TestFailures.Corrupt;
import io.ackrecovery.supervisor.TestFailures.Fenced;
import io.ackrecovery.supervisor.TestFailures.Lost;
import io.ackrecovery.supervisor.TestFailures.TargetBroken;
import io.ackrecovery.supervisor.TestFailures.Unavailable;
import io.ackrecovery.supervisor.TestFailures.UnconfirmedLoss;
import io.ackrecovery.supervisor.TestFailures.Unlisted;
import io.ackrecovery.supervisor.TestFailures.VeryUnavailable;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class FailurePolicyTest {
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(60));
    private static final Verdict FIRST_RESTART = new Verdict.Restart(Duration.ofMillis(50));

    @Test
    void withReplacesARowInPlaceAndLeavesTheOriginal() {
        FailurePolicy original = FailurePolicy.builder()
                .on(Error.class, Rule.stop(), "old")
                .on(Exception.class, Rule.stop(), "kept")
                .build();
        FailurePolicy changed =
                original.with(Throwable.class, Rule.stop(), "added").with(Error.class, Rule.restart(), "new");
        assertThat(changed.describe()).extracting(FailurePolicy.Row::why).containsExactly("new", "kept", "added");
        assertThat(changed.ruleFor(new Error())).isEqualTo(Rule.restart());
        assertThat(original.ruleFor(new Error())).isEqualTo(Rule.stop());
    }

    @Test
    void restartsOnRestartRule() {
        assertThat(verdictAfter(new Unavailable(), 1, true)).isEqualTo(FIRST_RESTART);
    }

    @Test
    void backsOffLongerWithEachFailureWithoutProgress() {
        assertThat(verdictAfter(new Unavailable(), 4, true)).isEqualTo(new Verdict.Restart(Duration.ofMillis(400)));
    }

    @Test
    void completesOnCompleteRule() {
        assertThat(verdictAfter(new Fenced(), 1, true)).isEqualTo(new Verdict.Complete());
    }

    @ParameterizedTest
    @CsvSource({"1, true, Restart", "2, true, Skip", "2, false, Restart", "1000, false, Restart"})
    void dataThatMayReturnIsRetriedUnlessItMayBeSkipped(int failures, boolean maySkip, String verdict) {
        FailurePolicy policy = POLICY.with(Lost.class, Rule.restartOrSkip().withConfirmations(1), "may return");
        FailureHistory history = new FailureHistory(failures, failures, failures, Lost.class);

        assertThat(policy.decide(new Lost(), history, maySkip, new Pacing(BACKOFF, 0), 0)
                        .getClass()
                        .getSimpleName())
                .isEqualTo(verdict);
    }

    @Test
    void skipsOnlyIfAllowed() {
        assertThat(verdictAfter(new Lost(), 1, true)).isEqualTo(new Verdict.Skip());
        assertThat(verdictAfter(new Lost(), 1, false)).isEqualTo(new Verdict.Stop());
    }

    @Test
    void confirmsALossBeforeSkippingOrStopping() {
        assertThat(verdictAfter(new UnconfirmedLoss(), 1, true)).isEqualTo(FIRST_RESTART);
        assertThat(verdictAfter(new UnconfirmedLoss(), 2, true)).isEqualTo(new Verdict.Skip());
        assertThat(verdictAfter(new UnconfirmedLoss(), 2, false)).isEqualTo(new Verdict.Stop());
    }

    @Test
    void anotherFailureResetsTheConfirmations() {
        FailureHistory history = FailureHistory.NONE
                .after(new Corrupt(), false)
                .after(new Corrupt(), false)
                .after(new Unavailable(), false)
                .after(new Corrupt(), false);
        assertThat(POLICY.decide(new Corrupt(), history, false, unlimited(), 0)).isInstanceOf(Verdict.Restart.class);
        assertThat(verdictAfter(new Corrupt(), 3, false)).isEqualTo(new Verdict.Stop());
    }

    @Test
    void stopsWhenTheRestartBudgetIsUsedUp() {
        Pacing three = new Pacing(BACKOFF, 3);
        assertThat(POLICY.decide(new Unavailable(), history(new Unavailable(), 2), true, three, 0))
                .isInstanceOf(Verdict.Restart.class);
        assertThat(POLICY.decide(new Unavailable(), history(new Unavailable(), 3), true, three, 0))
                .isEqualTo(new Verdict.Stop());
    }

    @Test
    void stopsWhenTheBudgetEndsBeforeTheLossIsConfirmed() {
        Pacing one = new Pacing(BACKOFF, 1);
        assertThat(POLICY.decide(new UnconfirmedLoss(), history(new UnconfirmedLoss(), 1), true, one, 0))
                .isEqualTo(new Verdict.Stop());
    }

    @Test
    void zeroBudgetMeansNoLimit() {
        assertThat(verdictAfter(new Unavailable(), 10_000, true)).isInstanceOf(Verdict.Restart.class);
    }

    @Test
    void nearestListedSuperclassApplies() {
        FailurePolicy policy = FailurePolicy.builder()
                .on(RuntimeException.class, Rule.complete(), "")
                .on(Unavailable.class, Rule.restart(), "")
                .build();
        assertThat(policy.ruleFor(new VeryUnavailable())).isEqualTo(Rule.restart());
        assertThat(policy.ruleFor(new Lost())).isEqualTo(Rule.complete());
        assertThat(policy.ruleFor(new Unlisted())).isEqualTo(Rule.stop());
    }

    @Test
    void unwrapsCompletionWrappers() {
        Throwable wrapped = new CompletionException(new ExecutionException(new Unavailable()));
        assertThat(POLICY.ruleFor(wrapped)).isEqualTo(Rule.restart());
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(classes = {Unlisted.class, Exception.class, Error.class, StackOverflowError.class, LinkageError.class})
    void stopsOnUnlistedClass(Class<? extends Throwable> type) throws ReflectiveOperationException {
        Throwable failure = type == null ? null : type.getDeclaredConstructor().newInstance();
        assertThat(verdictAfter(failure, 1, true)).isEqualTo(new Verdict.Stop());
    }

    @Test
    void rejectsDuplicateClass() {
        FailurePolicy.Builder builder = FailurePolicy.builder().on(Lost.class, Rule.stop(), "");
        assertThatThrownBy(() -> builder.on(Lost.class, Rule.restart(), ""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(Lost.class.getName());
    }

    @Test
    void builtPolicyIsIndependentOfItsBuilder() {
        FailurePolicy.Builder builder = FailurePolicy.builder();
        FailurePolicy policy = builder.build();
        builder.on(Lost.class, Rule.restart(), "");
        assertThat(policy.ruleFor(new Lost())).isEqualTo(Rule.stop());
    }

    @Test
    void unknownTargetRequiresAnImmediateStop() {
        assertThatThrownBy(() -> Rule.restart().withTargetUnknown()).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Rule.stop().withConfirmations(1).withTargetUnknown())
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Rule.stop().withConfirmations(-1)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void formatsMarkdownTable() {
        FailurePolicy policy = FailurePolicy.builder()
                .on(UnconfirmedLoss.class, Rule.stopOrSkip().withConfirmations(1), "lost")
                .on(TargetBroken.class, Rule.stop().withTargetUnknown(), "half applied")
                .build();
        assertThat(policy.toMarkdown()).isEqualTo("""
                        | failure | verdict | confirmations | why |
                        |---|---|---|---|
                        | UnconfirmedLoss | stop; where skipping is allowed: skip, record the gap, continue | 1 | lost |
                        | TargetBroken | stop; no retry, the target's state is unknown | 0 | half applied |
                        | any other Throwable | stop | 0 | unknown failure; a retry is not known to help |
                        """);
    }

    @Test
    void hasNoDefaultRowIfThrowableIsListed() {
        FailurePolicy policy = FailurePolicy.builder()
                .on(Throwable.class, Rule.restart(), "always retry")
                .build();
        assertThat(policy.describe())
                .containsExactly(new FailurePolicy.Row("Throwable", Rule.restart(), "always retry"));
        assertThat(policy.ruleFor(new Unlisted())).isEqualTo(Rule.restart());
    }

    private static Verdict verdictAfter(Throwable failure, int times, boolean maySkip) {
        return POLICY.decide(failure, history(failure, times), maySkip, unlimited(), 0);
    }

    private static FailureHistory history(Throwable failure, int times) {
        FailureHistory history = FailureHistory.NONE;
        for (int i = 0; i < times; i++) {
            history = history.after(failure, false);
        }
        return history;
    }

    private static Pacing unlimited() {
        return new Pacing(BACKOFF, 0);
    }
}
