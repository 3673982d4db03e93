package io.ackrecovery.operations.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.operations.bookies.EmptiedBookies;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class BookieAdviceTest {

    @Test
    void aBookieThatIsDownIsDecommissionedBeforeItStartsEmpty() {
        Advice advice = BookieAdvice.forBookiesDown(2);

        assertThat(text(advice))
                .containsSubsequence(
                        "mounts", "#after-a-loss in its order", "Keep a bookie's disks until", "decommissionbookie")
                .doesNotContain("dataIntegrity", "shell recover", "cookie_delete");
        assertThat(advice.steps())
                .as("nothing to paste while its disk may be intact")
                .allMatch(step -> step.command() == null);
    }

    @Test
    void oneEmptyBookieGetsTheSameStepsWithAndWithoutTheIntegrityCheck() {
        assertThat(emptied(List.of("a"), List.of(), 0))
                .endsWith(emptied(List.of("a"), List.of("a"), 0))
                .containsSubsequence(
                        "only if you can keep it down",
                        "Stop a now",
                        "as down",
                        "restart all brokers, even if it gets a new bookieId",
                        "decommissionbookie -bookieid a")
                .doesNotContain("repair");
    }

    @Test
    void theMountsOfSeveralBookiesComeBeforeTheRepair() {
        List<String> both = List.of("a", "b");

        assertThat(emptied(both, List.of(), 1)).startsWith("Check the mounts").contains("repair --bookies");
        assertThat(emptied(both, both, 0)).startsWith("Check the mounts").contains("repair --bookies");
        assertThat(BookieAdvice.toRepair(both).text()).startsWith("Check the mounts");
    }

    @Test
    void aCheckingBookieThatMayHaveTheLastCopyKeepsRunning() {
        assertThat(emptied(List.of("a", "b"), List.of("b"), 1))
                .contains("Stop b now", "do not restart", "new ids, or restart all brokers")
                .endsWith("--skipUnrecoverableLedgers b");
    }

    @Test
    void afterARepairNoOldIdReturnsWithoutARestartOfTheBrokers() {
        Advice.Step step = RepairAdvice.toCopyTheRest(List.of("a", "b"), true);

        assertThat(step.text()).contains("new ids, or restart all brokers");
        assertThat(step.command()).endsWith("a,b").doesNotContain("deleteCookie");
    }

    private static String emptied(List<String> bookies, List<String> withoutCheck, int withoutCopy) {
        EmptiedBookies found = new EmptiedBookies(bookies, withoutCheck, 1, withoutCopy, List.of(), List.of(), null);
        return text(new EmptiedBookieAdvice(found).advice(BookieAdvice.toRepair(bookies)));
    }

    private static String text(Advice advice) {
        return advice.steps().stream()
                .map(step -> step.text() + " " + Objects.toString(step.command(), ""))
                .collect(Collectors.joining("\n"));
    }
}
