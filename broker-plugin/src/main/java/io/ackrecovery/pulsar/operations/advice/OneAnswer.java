package io.ackrecovery.pulsar.operations.advice;

import io.ackrecovery.admin.Paragraph;
import io.ackrecovery.admin.diagnose.Diagnosis.Finding;
import io.ackrecovery.admin.diagnose.Diagnosis.Step;
import io.ackrecovery.operations.advice.Caution;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The same clients serve all findings of a diagnosis. If one finding needs them stopped, no other says that they can run. */
public final class OneAnswer {

    private static final String MAY_RUN = Caution.CLIENTS_MAY_RUN.line();
    private static final String STOP = Caution.STOP_CLIENTS.line();
    private static final Set<String> STOPS = Stream.of(Caution.values())
            .filter(Caution::stopsClients)
            .map(Caution::line)
            .collect(Collectors.toSet());

    private OneAnswer() {}

    public static List<Finding> in(List<Finding> findings) {
        boolean mustStop = findings.stream()
                .flatMap(finding -> Stream.concat(
                        finding.paragraphs().stream(),
                        finding.steps().stream().flatMap(step -> step.paragraphs().stream())))
                .anyMatch(paragraph -> STOPS.contains(paragraph.text()));
        return mustStop ? findings.stream().map(OneAnswer::stopping).toList() : findings;
    }

    private static Finding stopping(Finding found) {
        return new Finding(
                found.cause(),
                found.topics(),
                found.subscription(),
                found.transaction(),
                found.summary(),
                found.details().stream().map(OneAnswer::stopping).distinct().toList(),
                found.since(),
                found.entries(),
                found.endsByItself(),
                found.endsAt(),
                found.steps().stream().map(OneAnswer::stopping).toList(),
                found.scope(),
                found.count(),
                found.reason(),
                stopping(found.paragraphs()),
                found.section());
    }

    private static Step stopping(Step step) {
        return new Step(
                step.text().contains(STOP) ? step.text().replace(" " + MAY_RUN, "") : stopping(step.text()),
                step.command(),
                stopping(step.paragraphs()),
                step.preview(),
                step.skips(),
                step.runs(),
                step.reference());
    }

    private static List<Paragraph> stopping(List<Paragraph> paragraphs) {
        return paragraphs.stream()
                .map(each -> new Paragraph(each.kind(), stopping(each.text())))
                .distinct()
                .toList();
    }

    private static String stopping(String text) {
        return text.replace(MAY_RUN, STOP);
    }
}
