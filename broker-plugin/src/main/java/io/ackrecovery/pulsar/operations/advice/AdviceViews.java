package io.ackrecovery.pulsar.operations.advice;

import io.ackrecovery.admin.Paragraph;
import io.ackrecovery.admin.TermNames;
import io.ackrecovery.admin.diagnose.Diagnosis;
import io.ackrecovery.operations.advice.Action;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.Caution;
import io.ackrecovery.operations.advice.EndAdvice;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns advice into fields, so that no client has to recognize a sentence or take a command apart. */
public final class AdviceViews {

    private static final String SEE_ABOVE = "The steps above for the same cause also apply here.";

    /** Stands for the steps that an earlier finding has. */
    public static final Diagnosis.Step REFERENCE =
            new Diagnosis.Step(SEE_ABOVE, null, List.of(Paragraph.note(SEE_ABOVE)), null, null, null, true);

    private AdviceViews() {}

    public static Diagnosis.Step step(Advice.Step step) {
        Advice.Log log = step.skipped();
        return new Diagnosis.Step(
                step.text(),
                step.command(),
                Stream.concat(Stream.of(Paragraph.note(step.actionAndWarnings())), paragraphs(step.cautions()).stream())
                        .toList(),
                step.preview(),
                log == null || log.topic() == null ? null : new Diagnosis.Skipped(log.topic(), log.subscription()),
                step.runs() == null ? null : view(step.runs()),
                false);
    }

    private static Diagnosis.Action view(Action action) {
        return new Diagnosis.Action(
                TermNames.of(action.name()),
                action.kind() == null ? null : Advice.Log.option(action.kind()),
                action.topic(),
                action.subscription(),
                action.transaction(),
                action.bookies());
    }

    /** A step that only has cautions to read. */
    public static Diagnosis.Step step(String action, List<Paragraph> cautions) {
        List<Paragraph> paragraphs = Stream.concat(Stream.of(Paragraph.note(action)), cautions.stream())
                .toList();
        String text = paragraphs.stream().map(Paragraph::text).collect(Collectors.joining(" "));
        return new Diagnosis.Step(text, null, paragraphs, null, null, null, false);
    }

    public static List<Paragraph> explanation(EndAdvice advice) {
        return Paragraph.of(advice.explanation(), paragraphs(advice.cautions()));
    }

    public static List<Paragraph> paragraphs(List<Caution> cautions) {
        return cautions.stream()
                .map(caution -> Paragraph.caution(caution.line(), caution.lasts()))
                .toList();
    }
}
