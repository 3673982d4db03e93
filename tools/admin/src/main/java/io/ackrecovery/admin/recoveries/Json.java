package io.ackrecovery.admin.recoveries;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Reads and writes JSON. Request bodies are parsed strictly; messages from other nodes may have unknown fields. */
public final class Json {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .build();

    private static final JsonMapper LENIENT = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private Json() {}

    public static byte[] bytes(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException("cannot serialize as JSON: " + value.getClass(), impossible);
        }
    }

    static String text(Object value) {
        return new String(bytes(value), StandardCharsets.UTF_8);
    }

    public static JsonNode tree(Object value) {
        return MAPPER.valueToTree(value);
    }

    /** Adds a field if the value is an object. */
    public static JsonNode with(JsonNode object, String field, String value) {
        return object instanceof ObjectNode fields ? fields.put(field, value) : object;
    }

    /** Parses a message from another node, possibly of a later version; empty if it is malformed. */
    public static <T> Optional<T> read(String text, Class<T> type) {
        try {
            return Optional.ofNullable(LENIENT.readValue(text, type));
        } catch (JsonProcessingException malformed) {
            return Optional.empty();
        }
    }

    /** Like the other {@code read}, for a parsed message. */
    public static <T> Optional<T> read(JsonNode tree, Class<T> type) {
        try {
            return Optional.ofNullable(LENIENT.treeToValue(tree, type));
        } catch (JsonProcessingException malformed) {
            return Optional.empty();
        }
    }

    /** Parses an object that must have exactly this field, a string. */
    public static String onlyField(byte[] body, String name) {
        JsonNode object = object(body);
        JsonNode field = object.path(name);
        if (!field.isTextual() || object.size() != 1) {
            throw new Refusal(400, "the body must be a JSON object with exactly one field, the string " + name);
        }
        return field.textValue();
    }

    /** Parses an object that may have only the fields of this record, with their types. */
    public static <T> T body(byte[] body, Class<T> type) {
        JsonNode object = object(body);
        try {
            if (object.isObject()) {
                return MAPPER.treeToValue(object, type);
            }
        } catch (JsonProcessingException malformed) {
            // Jackson's message would repeat the client's text.
        }
        throw new Refusal(400, "the body must be a JSON object with the fields and types that openapi.json lists");
    }

    public static JsonNode object(byte[] body) {
        try {
            return MAPPER.readTree(body);
        } catch (IOException malformed) {
            throw new Refusal(400, "the body is not JSON");
        }
    }
}
