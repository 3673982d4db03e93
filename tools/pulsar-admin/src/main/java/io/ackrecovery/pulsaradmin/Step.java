package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One thing to do, with a command for each finding that shares it.
 *
 * @param paragraphs the action with its cost, and then its cautions
 * @param isReference whether it stands for the steps of an earlier finding
 */
record Step(List<String> paragraphs, List<String> commands, boolean isReference) {

    static Step of(String text, String... commands) {
        return new Step(List.of(text), List.of(commands), false);
    }

    static Step of(JsonNode step) {
        List<String> paragraphs =
                new ArrayList<>(Paragraph.of(step).stream().map(Paragraph::text).toList());
        if (step.hasNonNull("preview")) {
            paragraphs.add(paragraphs.remove(paragraphs.size() - 1) + " Omit --yes for a preview.");
        }
        return new Step(
                List.copyOf(paragraphs),
                Stream.ofNullable(step.path("command").textValue()).toList(),
                step.path("reference").asBoolean());
    }

    Step with(List<String> others) {
        return new Step(paragraphs, others, isReference);
    }

    /** The text has the cost of the commands, so nothing comes between them. */
    void print(Output out, String label) {
        out.wrap("  - ", label + paragraphs.get(0));
        paragraphs.stream().skip(1).forEach(caution -> out.wrap("    ", caution));
        commands.forEach(command -> out.line("      " + command));
    }

    void print(Output out) {
        print(out, "");
    }
}
