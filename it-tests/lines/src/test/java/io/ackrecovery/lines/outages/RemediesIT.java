package io.ackrecovery.lines.outages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.lines.fixtures.FaultScene;
import io.ackrecovery.lines.fixtures.Release;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Logs are retrying, and an operator uses a remedy of Pulsar. Where a stock broker then serves clients, the plug-in does so with its next
 * attempt, and skips nothing. {@code -Dackrecovery.it.remedies=PATTERN} selects rows by their names.
 */
@Tag("slow")
@Tag("version")
class RemediesIT {

    private static final Pattern SELECTED = Pattern.compile(System.getProperty("ackrecovery.it.remedies", ""));

    private static final Duration ROW_TIMEOUT = Duration.ofMinutes(3);

    /** One attempt may have looked up its settings just before the remedy. */
    private static final int MAX_ATTEMPTS_AFTER_REMEDY = 2;

    /** The last row leaves an outage behind, which would slow down the retries of later ones. */
    private static Stream<Remedy> rows() {
        return Stream.of(BookieRemedies.ALL, OffloadRemedies.all(), List.of(FailingLogs.ROW))
                .flatMap(List::stream);
    }

    /** Each row has its own broker, because a replay that is stuck blocks its thread for all later rows. */
    @Tag("control")
    @TestFactory
    Stream<DynamicTest> onStock() {
        return table(row -> {
            assumeTrue(
                    Release.endsReplaysAtAnUnload() || !row.name().endsWith("an unload"),
                    "in this release, an unload can leave a replay waiting forever");
            try (FaultScene scene = new FaultScene(BrokerCluster.STOCK, conf -> {})) {
                playAndReset(row, scene, false);
            }
        });
    }

    @TestFactory
    Stream<DynamicTest> withThePlugIn() throws Exception {
        FaultScene scene = new FaultScene(BrokerCluster.OURS, conf -> {});
        DynamicTest advice =
                DynamicTest.dynamicTest("each step for a full disk has a row", () -> assertStepsHaveRows(scene));
        return Stream.concat(Stream.of(advice), table(row -> playAndReset(row, scene, true)))
                .onClose(scene::close);
    }

    /** The name of a row ends with that of its step, in lower case. */
    private static void assertStepsHaveRows(FaultScene scene) throws Exception {
        Class<?> advice = scene.broker().pluginLoader().loadClass("io.ackrecovery.operations.advice.NewLedgerAdvice");
        Stream<String> steps = Stream.of(advice.getFields())
                .filter(field -> field.getType().getSimpleName().equals("Step"))
                .map(field -> field.getName().toLowerCase(Locale.ROOT).replace('_', ' '));

        assertThat(steps)
                .isNotEmpty()
                .allMatch(step -> rows().anyMatch(row -> row.name().endsWith(step)));
    }

    /** A send in a transaction has no timeout, and JUnit gives a dynamic test none either. */
    private static Stream<DynamicTest> table(ThrowingConsumer<Remedy> test) {
        return DynamicTest.stream(
                rows().filter(row -> SELECTED.matcher(row.name()).find()),
                Remedy::name,
                row -> assertTimeoutPreemptively(ROW_TIMEOUT, () -> test.accept(row)));
    }

    private static void playAndReset(Remedy row, FaultScene scene, boolean isSupervised) throws Exception {
        try {
            play(row, scene, isSupervised);
        } finally {
            scene.reset();
        }
    }

    private static void play(Remedy row, FaultScene scene, boolean isSupervised) throws Exception {
        List<WaitingLog> logs = row.fault().cause(scene);
        for (WaitingLog log : logs) {
            await(row, log, "is tried again", () -> {
                assertThat(log.isServed().call() && row.cure() != Remedy.NONE)
                        .as("%s: %s is served without the remedy", row.name(), log.name())
                        .isFalse();
                return log.attempts().getAsInt() > 1;
            });
        }

        row.cure().apply(scene);

        List<Integer> before =
                logs.stream().map(log -> log.attempts().getAsInt()).toList();
        for (WaitingLog log : logs) {
            await(row, log, "is served", log.isServed());
        }
        for (int i = 0; i < logs.size(); i++) {
            WaitingLog log = logs.get(i);
            if (isSupervised) {
                assertThat(log.attempts().getAsInt() - before.get(i))
                        .as("%s: attempts of %s after the remedy", row.name(), log.name())
                        .isLessThanOrEqualTo(MAX_ATTEMPTS_AFTER_REMEDY);
                JsonNode recovery = new RecoveryResource(scene.broker(), log.name()).awaitRecovered();
                assertThat(recovery.get("gapCount").asInt())
                        .as("gaps of %s", recovery)
                        .isZero();
            }
            log.verify().run();
        }
    }

    private static void await(Remedy row, WaitingLog log, String what, Callable<Boolean> condition) {
        Awaitility.await(row.name() + ": " + log.name() + " " + what)
                .atMost(Pause.TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(condition);
    }
}
