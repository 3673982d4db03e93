package io.ackrecovery.pulsar.operations.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.diagnose.Diagnosis;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.operations.advice.FailureAdvice;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.advice.SkipAdvice;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The field {@code runs} of a step must say the same as its command. */
class AdviceViewsTest {

    private static final String TOPIC = "persistent://shop/live/orders";

    private static final Map<String, String> COMMANDS = Map.of(
            "retry", "retry --topic",
            "retry_all", "retry --all-stopped",
            "skip", "skip (--\\w+ )?--topic",
            "skip_all", "skip --all-stopped",
            "commit", "end-transaction .* --commit",
            "abort", "end-transaction .* --abort",
            "repair", "repair --bookies",
            "diagnose", "diagnose",
            "find_hanging", "find-hanging",
            "list", "list");

    @Test
    void eachCommandOfThePlugInSaysWhatItRuns() {
        List<Diagnosis.Step> steps = steps().stream().map(AdviceViews::step).toList();

        assertThat(steps).allSatisfy(step -> {
            Diagnosis.Action runs = step.runs();
            String command = Objects.toString(step.command());
            assertThat(runs != null).as(command).isEqualTo(command.startsWith("pulsar-admin ack-recovery "));
            if (runs != null) {
                assertThat(command).containsPattern("ack-recovery " + COMMANDS.get(runs.name()));
                Stream.of(runs.topic(), runs.subscription(), runs.transaction(), String.join(",", runs.bookies()))
                        .filter(Objects::nonNull)
                        .forEach(name -> assertThat(command).contains(name));
                assertThat(runs.subscription() != null).isEqualTo(command.contains("--subscription"));
                if (command.contains("--kind")) {
                    assertThat(command).contains("--kind " + runs.kind());
                }
            }
        });
        assertThat(steps.stream()
                        .flatMap(step -> Stream.ofNullable(step.runs()))
                        .map(Diagnosis.Action::name))
                .containsAll(COMMANDS.keySet());
    }

    private static List<Advice.Step> steps() {
        List<Advice.Step> steps = new ArrayList<>();
        for (Advice.Log log : List.of(
                new Advice.Log(LogKind.PENDING_ACKS, TOPIC, "billing"),
                new Advice.Log(LogKind.PENDING_ACKS, TOPIC, "shipping"),
                new Advice.Log(LogKind.TRANSACTION_BUFFER, TOPIC, null),
                Advice.Log.of(LogKind.logOfCoordinator(3), null, null),
                Advice.Log.unnamed(LogKind.PENDING_ACKS))) {
            for (Problem problem : Problem.values()) {
                for (boolean isRetrying : List.of(false, true)) {
                    steps.addAll(FailureAdvice.of(problem, log, new FailureAdvice.Known(isRetrying, true, 7L))
                            .steps());
                }
            }
            steps.add(SkipAdvice.toSkipAll(log.kind(), CleanUp.KEEPS));
        }
        List<Advice.Step> skips = SkipAdvice.sorted(
                steps.stream().filter(Advice.Step::skipsEntries).toList());
        steps.addAll(SkipAdvice.around(skips, List.of()).steps());
        Ruling undecided = Ruling.of(Set.of(Fact.IN_DOUBT, Fact.MESSAGES_OPEN));
        steps.addAll(
                EndAdvice.of(undecided).steps("(0,17)", undecided.commands(new TxnId(0, 17), List.of(TOPIC), false)));
        steps.addAll(List.of(
                Advice.toRetryAll(steps.get(0)),
                Advice.toListRecoveries(),
                Advice.toDiagnose(TOPIC),
                Advice.toFindHanging(),
                Advice.toAbort(new TxnId(0, 17)),
                BookieAdvice.toRepair(List.of("b2", "b1"))));
        return steps;
    }
}
