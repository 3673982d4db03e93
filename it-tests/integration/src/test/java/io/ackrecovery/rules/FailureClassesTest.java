package io.ackrecovery.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.UnexpectedFailure;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.FailureAdvice;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.replay.ReplayTargetBusy;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Finds a step of docs/development/new-exception.md that was left out. */
class FailureClassesTest {

    private static final FailurePolicy POLICY = PendingAckFailurePolicy.standard();

    /** These are no known failures of storage, so the general advice is theirs. It must contain this step. */
    private static final Map<Class<?>, String> GENERAL = Map.of(
            ReplayTargetBusy.class,
            "take a thread dump",
            ReplayTargetFailed.class,
            "report a bug",
            UnexpectedFailure.class,
            "report a bug");

    private static Stream<Class<?>> known() {
        return Stream.concat(withSubclasses(LogException.class), GENERAL.keySet().stream())
                .distinct();
    }

    static Stream<Class<?>> concrete() {
        return known().filter(type -> !Modifier.isAbstract(type.getModifiers()));
    }

    @Test
    void everyClassOfThePolicyIsChecked() {
        assertThat(POLICY.describe())
                .extracting(FailurePolicy.Row::failure)
                .filteredOn(
                        name -> known().noneMatch(type -> type.getSimpleName().equals(name)))
                .as("a class of the policy must extend LogException, or be listed in this test")
                .containsExactly("any other Throwable");
    }

    /** A class that restarts needs advice for a recovery that retries, which its parent may not have. */
    @ParameterizedTest
    @MethodSource("concrete")
    void hasAdviceForItsVerdict(Class<?> type) throws ReflectiveOperationException {
        Throwable failure = instanceOf(type);
        String advice = advice(Problem.of(failure), restarts(failure));

        if (GENERAL.containsKey(type)) {
            assertThat(advice).contains(GENERAL.get(type));
        } else {
            assertThat(advice)
                    .withFailMessage("%s gets the advice for unknown failures: add it to Problem.of", type)
                    .isNotEqualTo(advice(Problem.OTHER, restarts(failure)));
        }
    }

    @ParameterizedTest
    @MethodSource("concrete")
    void hasItsRowsInTheManual(Class<?> type) throws ReflectiveOperationException {
        assertRow(type, "docs/failure-policy.md", "Classification");
        if (restarts(instanceOf(type))) {
            assertRow(type, "docs/operations.md", "AckRecoveryStuck");
        }
    }

    private static void assertRow(Class<?> type, String page, String heading) {
        assertThat(Project.read(page)
                        .lines()
                        .dropWhile(line -> !line.endsWith("# " + heading))
                        .skip(1)
                        .takeWhile(line -> !line.startsWith("#")))
                .withFailMessage("%s has no row under '%s' in %s", type, heading, page)
                .anyMatch(line -> line.startsWith("| `" + type.getSimpleName() + "`"));
    }

    private static String advice(Problem problem, boolean isRetrying) {
        return FailureAdvice.of(
                        problem,
                        Advice.Log.unnamed(LogKind.PENDING_ACKS),
                        new FailureAdvice.Known(isRetrying, false, null))
                .text();
    }

    private static boolean restarts(Throwable failure) {
        Rule.Kind kind = POLICY.ruleFor(failure).kind();
        return kind == Rule.Kind.RESTART || kind == Rule.Kind.RESTART_OR_SKIP;
    }

    /** Passes null for each parameter of the shortest public constructor. */
    private static Throwable instanceOf(Class<?> type) throws ReflectiveOperationException {
        Constructor<?> shortest = Stream.of(type.getConstructors())
                .min(Comparator.comparingInt(Constructor::getParameterCount))
                .orElseThrow();
        return (Throwable) shortest.newInstance(new Object[shortest.getParameterCount()]);
    }

    private static Stream<Class<?>> withSubclasses(Class<?> type) {
        Stream<Class<?>> below = type.isSealed() ? Stream.of(type.getPermittedSubclasses()) : Stream.empty();
        return Stream.concat(Stream.of(type), below.flatMap(FailureClassesTest::withSubclasses));
    }
}
