package io.ackrecovery.pulsar.operations.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Streams;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.recoveries.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The content of a record's node. Format 1 is the JSON of a {@link HistoryRecord}, with the field {@code format}. */
final class HistoryFormat {

    static final int MAX_BYTES = 16 << 10;

    private static final String FORMAT = "format";
    private static final int VERSION = 1;
    private static final String OMITTED = "omitted";

    private HistoryFormat() {}

    /** Shortens the largest list or text until the record fits. The account counts the elements that it has lost. */
    static byte[] write(HistoryRecord record) {
        ObjectNode tree = ((ObjectNode) Json.tree(record)).put(FORMAT, VERSION);
        byte[] bytes = Json.bytes(tree);
        while (bytes.length > MAX_BYTES) {
            shorten(tree);
            bytes = Json.bytes(tree);
        }
        return bytes;
    }

    private static void shorten(ObjectNode object) {
        String largest = Streams.stream(object.fieldNames())
                .max(Comparator.comparingInt(field -> Json.bytes(object.get(field)).length))
                .orElseThrow();
        JsonNode value = object.get(largest);
        if (value instanceof ObjectNode inner) {
            shorten(inner);
        } else if (value instanceof ArrayNode list) {
            int kept = list.size() * 3 / 4;
            List<JsonNode> first = Streams.stream(list.elements()).limit(kept).toList();
            object.put(OMITTED, object.path(OMITTED).asInt() + list.size() - kept);
            object.putArray(largest).addAll(first);
        } else {
            String text = value.asText();
            int half = text.offsetByCodePoints(0, text.codePointCount(0, text.length()) / 2);
            object.put(largest, text.substring(0, half) + "...");
        }
    }

    /** Empty if the record is damaged, or has another format. Ignores unknown fields. */
    static Optional<HistoryRecord> read(byte[] bytes) {
        try {
            JsonNode tree = Json.object(bytes);
            return tree.path(FORMAT).isInt() && tree.path(FORMAT).intValue() == VERSION
                    ? Json.read(tree, HistoryRecord.class)
                    : Optional.empty();
        } catch (RuntimeException damaged) {
            return Optional.empty();
        }
    }
}
