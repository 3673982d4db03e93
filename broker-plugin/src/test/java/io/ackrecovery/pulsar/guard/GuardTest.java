package io.ackrecovery.pulsar.guard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.CaseFormat;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Keeps the package, its tests and the page about the changes to Pulsar complete. */
class GuardTest {

    private static final Path SOURCES = Path.of("src/main/java/io/ackrecovery/pulsar/guard");
    private static final List<String> NO_GUARDS = List.of(
            "AppendGuard",
            "Appends",
            "BypassedGuards",
            "CoordinatorQueries",
            "FixedInPulsar",
            "Guard",
            "GuardSettings",
            "GuardedSubscription",
            "HandleCallbacks",
            "KeptAcks",
            "LeftoverParts",
            "Redeliveries",
            "SurroundedAnswer",
            "TransactionCopy",
            "TransactionReader",
            "UnrecordedEnds",
            "package-info");

    @Test
    void everyClassIsAGuard() {
        assertThat(Stream.of(SOURCES.toFile().list()).map(file -> file.replace(".java", "")))
                .filteredOn(name -> !NO_GUARDS.contains(name))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(Guard.values()).map(GuardTest::className).toList());
    }

    @ParameterizedTest
    @EnumSource
    void hasAUnitTestAndARowInTheManual(Guard guard) {
        assertThat(getClass().getResource(className(guard) + "Test.class")).isNotNull();
        assertThat(Path.of("../docs/changes-to-pulsar.md")).content().contains("| `" + guard + "` |");
    }

    @Test
    void guardsThatEndTransactionsNeedRepeatedEnd() {
        assertThat(Guard.allExcept(List.of("repeated-end")))
                .doesNotContain(Guard.LATE_ACK, Guard.ENDED_HOLDER, Guard.GIVEN_UP_END)
                .contains(Guard.LOGGED_REFUSAL);
    }

    private static String className(Guard guard) {
        return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, guard.name());
    }
}
