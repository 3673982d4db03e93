package io.ackrecovery.pulsaradmin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.Caution;
import io.ackrecovery.operations.advice.FailureAdvice;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.store.internal.CleanUp;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.admin.cli.extensions.ParameterDescriptor;
import org.apache.pulsar.admin.cli.extensions.ParameterType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Walks the table of advice: every cause, every kind of log, and all that can be known. */
class AdviceCommandsTest {

    @ParameterizedTest
    @EnumSource(Problem.class)
    void everyCommandParsesAndEverySkipHasItsWarnings(Problem problem) {
        for (LogKind kind : LogKind.values()) {
            Advice.Log log = new Advice.Log(kind, "persistent://t/n/orders", kind == LogKind.PENDING_ACKS ? "s" : null);
            for (int known = 0; known < 4; known++) {
                boolean isRetrying = known < 2;
                List<Advice.Step> steps = FailureAdvice.of(
                                problem, log, new FailureAdvice.Known(isRetrying, known % 2 == 0, 7L))
                        .steps();

                assertThat(steps).isNotEmpty().doesNotHaveDuplicates();
                for (Advice.Step step : steps) {
                    List<String> words = step.command() == null ? List.of() : parse(step.command());
                    if (words.contains("skip")) {
                        assertThat(Stream.concat(
                                                step.warnings().stream(),
                                                step.cautions().stream().map(Caution::line))
                                        .toList())
                                .isEqualTo(
                                        words.contains("--snapshot")
                                                ? Advice.beforeSkipOfSnapshot()
                                                : Advice.beforeSkip(kind, isRetrying, CleanUp.UNKNOWN));
                        assertThat(step.skipped()).isEqualTo(log);
                        assertThat(step.preview() + " --yes").isEqualTo(step.command());
                        assertThat(step.text()).contains(step.warnings()).endsWith("Omit --yes for a preview.");
                    }
                }
            }
        }
    }

    private static List<String> parse(String command) {
        List<String> words = List.of(command.split(" "));
        assertThat(words).startsWith("pulsar-admin", "ack-recovery");
        Map<String, ParameterType> options = new AckRecoveryCommands()
                .commands(null).stream()
                        .filter(each -> each.name().equals(words.get(2)))
                        .flatMap(each -> each.parameters().stream())
                        .collect(Collectors.toMap(option -> option.getNames().get(0), ParameterDescriptor::getType));
        for (Iterator<String> rest = words.listIterator(3); rest.hasNext(); ) {
            String option = rest.next();
            assertThat(options).as(command).containsKey(option);
            if (options.get(option) != ParameterType.BOOLEAN_FLAG) {
                assertThat(rest.next()).as(command).doesNotStartWith("-");
            }
        }
        return words;
    }
}
