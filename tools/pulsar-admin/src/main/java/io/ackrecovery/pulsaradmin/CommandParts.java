package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.operations.text.EndCommands;

/** Reads and writes the commands in the JSON of a hanging transaction. */
final class CommandParts {

    private static final ObjectMapper JSON = new ObjectMapper();

    private CommandParts() {}

    static EndCommands of(JsonNode hanging) {
        JsonNode parts = hanging.path("commandParts");
        return new EndCommands(
                hanging.path("transaction").asText(),
                Output.texts(parts.path("decisions")),
                Output.texts(parts.path("topics")),
                parts.path("giveUp").asBoolean(),
                parts.path("confirmed").asBoolean());
    }

    static void set(ObjectNode hanging, EndCommands ends) {
        hanging.set("commands", JSON.valueToTree(ends.commands()));
        ObjectNode parts = hanging.putObject("commandParts");
        parts.set("decisions", JSON.valueToTree(ends.decisions()));
        parts.set("topics", JSON.valueToTree(ends.topics()));
        parts.put("giveUp", ends.giveUp()).put("search", false).put("confirmed", ends.confirmed());
        parts.set("previews", JSON.valueToTree(ends.previews()));
    }
}
