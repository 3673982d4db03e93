package io.ackrecovery.distribution;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.Yaml;

/** Runs the programs for jq in {@code deploy}. */
final class Jq {

    static final ObjectMapper JSON = new ObjectMapper();
    static final Path DEPLOY = Path.of("src/main/deploy").toAbsolutePath();

    private Jq() {}

    static void assumeInstalled() throws Exception {
        assumeTrue(Ran.in(DEPLOY, "sh", "-c", "command -v jq").code() == 0, "jq is not installed");
    }

    static Ran run(JsonNode input, Map<String, JsonNode> variables, List<String> arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("sh", "-c", "printf %s \"$0\" | jq \"$@\"", input.toString(), "-L", "."));
        variables.forEach((name, value) -> command.addAll(List.of("--argjson", name, value.toString())));
        command.addAll(arguments);
        return Ran.in(DEPLOY, command.toArray(String[]::new));
    }

    static JsonNode result(Ran ran) throws Exception {
        ran.succeeded();
        return JSON.readTree(ran.output());
    }

    /** As Helm does: maps are merged, and all else is replaced. */
    static JsonNode merge(JsonNode values, JsonNode changes) {
        if (!values.isObject() || !changes.isObject()) {
            return changes;
        }
        ObjectNode merged = values.deepCopy();
        changes.properties()
                .forEach(change -> merged.set(change.getKey(), merge(values.path(change.getKey()), change.getValue())));
        return merged;
    }

    static JsonNode yaml(String text) {
        return JSON.valueToTree(new Yaml().load(text));
    }
}
