package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.Output.elements;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.operations.text.CheckResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints a diagnosis. Findings with the same cause and steps are one block, which says once what they have in common. */
record DiagnosisText(Output out) {

    static CheckResult resultOf(JsonNode diagnosis) {
        return CheckResult.of(
                diagnosis.path("findings").size(),
                elements(diagnosis.path("incomplete")).stream()
                        .map(JsonNode::asText)
                        .toList());
    }

    void print(JsonNode diagnosis, boolean isOfTopic) {
        out.note(diagnosis.path("topic").asText("Pulsar cluster") + " at "
                + diagnosis.path("checkedAt").asText());
        List<List<JsonNode>> blocks = blocks(diagnosis.path("findings"));
        CheckResult result = resultOf(diagnosis);
        if (result instanceof CheckResult.Clear) {
            out.paragraph("Found nothing " + (isOfTopic ? "that holds back its consumers" : "wrong")
                    + " in what was examined:");
        } else if (result instanceof CheckResult.NotExamined) {
            out.paragraph("Whether anything " + (isOfTopic ? "holds back its consumers" : "is wrong")
                    + " is not known, because some checks could not run. The others have no finding:");
        }
        if (blocks.isEmpty()) {
            diagnosis.path("checked").forEach(line -> out.wrap("  ", line.asText()));
        }
        List<Step> all = blocks.stream()
                .filter(block -> !endsSeveralTransactions(block))
                .flatMap(block -> steps(block).stream())
                .toList();
        List<Step> numbered = new ArrayList<>();
        boolean needsHeading = isOfTopic;
        for (List<JsonNode> block : blocks) {
            if (needsHeading && block.get(0).path("scope").asText().equals("cluster")) {
                needsHeading = false;
                out.paragraph("The Pulsar cluster is not healthy, which can affect this topic and its clients:");
            }
            if (endsSeveralTransactions(block)) {
                printEachTransaction(block);
            } else {
                explain(block);
                steps(block).forEach(step -> printStep(step, Collections.frequency(all, step) > 1, numbered));
            }
            block.stream()
                    .flatMap(
                            finding -> Stream.ofNullable(finding.path("section").textValue()))
                    .distinct()
                    .forEach(section -> out.wrap("  ", "More: " + section));
        }
        if (!blocks.isEmpty()) {
            Output.texts(diagnosis.path("cautions")).forEach(out::paragraph);
        }
    }

    private static boolean endsSeveralTransactions(List<JsonNode> block) {
        return block.get(0).hasNonNull("transaction")
                && steps(block).stream().anyMatch(step -> step.commands().size() > 1);
    }

    /** Each transaction has its own paragraph after the explanation, so that no block of commands ends several. */
    private void printEachTransaction(List<JsonNode> block) {
        List<Paragraph> shared = shared(block);
        out.note("");
        block.stream().map(each -> each.path("summary").asText()).distinct().forEach(out::note);
        out.note("  For each of the " + block.size() + " transactions below:");
        shared.forEach(this::print);
        steps(block).stream().filter(step -> step.commands().isEmpty()).forEach(step -> step.print(out));
        for (JsonNode finding : block) {
            out.note("");
            printOwnDetails(finding, shared);
            elements(finding.path("steps")).stream()
                    .filter(step -> step.hasNonNull("command"))
                    .forEach(step -> Step.of(step).print(out));
        }
        Cautions.remind(out, shared);
    }

    private static List<List<JsonNode>> blocks(JsonNode findings) {
        return List.copyOf(elements(findings).stream()
                .collect(Collectors.groupingBy(
                        finding -> List.of(finding.path("scope"), finding.path("cause"), stepTexts(finding)),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values());
    }

    private static List<List<String>> stepTexts(JsonNode finding) {
        return elements(finding.path("steps")).stream()
                .map(step -> Step.of(step).paragraphs())
                .toList();
    }

    private static List<Paragraph> shared(List<JsonNode> block) {
        return Paragraph.of(block.get(0)).stream()
                .filter(each ->
                        block.stream().allMatch(other -> Paragraph.of(other).contains(each)))
                .toList();
    }

    private void printOwnDetails(JsonNode finding, List<Paragraph> shared) {
        Paragraph.of(finding).stream().filter(each -> !shared.contains(each)).forEach(this::print);
    }

    private void print(Paragraph paragraph) {
        out.wrap("  ", paragraph.text());
    }

    private void explain(List<JsonNode> block) {
        List<Paragraph> shared = shared(block);
        out.note("");
        String effect = "";
        for (JsonNode finding : block) {
            if (!effect.equals(finding.path("summary").asText())) {
                effect = finding.path("summary").asText();
                out.note(effect);
            }
            printOwnDetails(finding, shared);
        }
        if (block.size() > 1) {
            out.note("For each of these:");
        }
        shared.forEach(this::print);
    }

    private static List<Step> steps(List<JsonNode> block) {
        List<Step> steps = new ArrayList<>();
        for (JsonNode step : block.get(0).path("steps")) {
            String command = "/steps/" + steps.size() + "/command";
            steps.add(Step.of(step)
                    .with(block.stream()
                            .map(finding -> finding.at(command).textValue())
                            .filter(Objects::nonNull)
                            .distinct()
                            .toList()));
        }
        return steps;
    }

    /** A step that blocks share gets a number. Later blocks refer to it in its place, because the order matters. */
    private void printStep(Step step, boolean isShared, List<Step> numbered) {
        if (numbered.contains(step)) {
            out.note("  - Step [" + (numbered.indexOf(step) + 1) + "] above.");
        } else if (isShared && !step.isReference()) {
            numbered.add(step);
            step.print(out, "[" + numbered.size() + "] ");
        } else {
            step.print(out);
        }
    }
}
