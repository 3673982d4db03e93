package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.Output.texts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.operations.text.EndCommands;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pulsar.common.naming.TopicName;

/**
 * Adds to an answer the fields that a broker of 1.7.0 lacks. This is the only place that recognizes a broker's sentences
 * and commands, which is safe because those of that release cannot change.
 */
final class Release17 {

    private static final String PLAIN = "Caution: ";
    private static final String LASTING = "Lasting caution: ";

    private Release17() {}

    static JsonNode completed(JsonNode answer) {
        lacking("paragraphs", "details", answer).forEach(Release17::completeFinding);
        lacking("paragraphs", "command", answer).forEach(Release17::completeStep);
        lacking("paragraphs", "explanation", answer)
                .forEach(advice -> setParagraphs(advice, texts(advice.get("explanation"))));
        lacking("lastingCautions", "cautions", answer.path("advice"))
                .forEach(end -> lasting(end.get("cautions")).forEach(end.putArray("lastingCautions")::add));
        lacking("commandParts", "commands", answer).forEach(Release17::completeHanging);
        answer.findValues("participants").stream()
                .flatMap(participants -> lacking("holds", "state", participants))
                .forEach(each -> each.put("holds", each.get("state").asText().matches("(?s)holds(?! back nothing).*")));
        if (answer instanceof ObjectNode object) {
            if (object.has("preview") && !object.has("paragraphs")) {
                setParagraphs(object, texts(object.path("notes")));
            }
            // Only that release has a caution without a finding.
            lasting(object.path("checked"))
                    .forEach(caution -> object.withArray("/cautions").add(caution));
        }
        return answer;
    }

    /** The objects at any depth that have the released field, and not the new one. */
    private static Stream<ObjectNode> lacking(String added, String released, JsonNode root) {
        return root.findParents(released).stream()
                .filter(each -> !each.has(added))
                .map(ObjectNode.class::cast);
    }

    private static void completeFinding(ObjectNode finding) {
        List<String> details = texts(finding.get("details"));
        finding.put("reason", details.get(0).replaceFirst("^Cause: ", ""));
        finding.put("section", details.get(details.size() - 1).replaceFirst("^More: ", ""));
        setParagraphs(finding, details.subList(0, details.size() - 1));
    }

    private static void completeStep(ObjectNode step) {
        String text = step.path("text").asText();
        setParagraphs(step, List.of(text));
        step.put("reference", text.startsWith("The steps above"));
    }

    private static void completeHanging(ObjectNode hanging) {
        List<String> commands = texts(hanging.get("commands"));
        // The names in a command are encoded, so they contain no option.
        String first = commands.stream().findFirst().orElse("");
        CommandParts.set(
                hanging,
                new EndCommands(
                        hanging.path("transaction").asText(),
                        commands.stream()
                                .map(command -> command.contains(" --commit") ? EndHanging.COMMIT : EndHanging.ABORT)
                                .toList(),
                        hanging.path("participants").findValuesAsText("topic").stream()
                                .filter(TopicName::isValid)
                                .toList(),
                        first.contains(" --give-up"),
                        first.contains(" --search"),
                        first.endsWith(" --yes")));
    }

    private static void setParagraphs(ObjectNode owner, List<String> texts) {
        ArrayNode paragraphs = owner.putArray("paragraphs");
        texts.stream()
                .flatMap(text -> Stream.of(text.split(" (?=" + PLAIN + "|" + LASTING + ")")))
                .forEach(text -> paragraphs.addObject().put("kind", kind(text)).put("text", text));
    }

    private static String kind(String text) {
        if (text.startsWith(LASTING)) {
            return Paragraph.LASTING_CAUTION;
        }
        return text.startsWith(PLAIN) ? Paragraph.CAUTION : Paragraph.NOTE;
    }

    private static List<String> lasting(JsonNode texts) {
        return texts(texts).stream().filter(text -> text.startsWith(LASTING)).toList();
    }
}
