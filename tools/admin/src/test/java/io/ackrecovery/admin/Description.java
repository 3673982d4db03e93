package io.ackrecovery.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The content of openapi.json. */
public final class Description {
    public static final JsonNode ROOT = read();

    private Description() {}

    private static JsonNode read() {
        try (InputStream in = AdminContext.class.getResourceAsStream("openapi.json")) {
            return new ObjectMapper().readTree(in);
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    public static void assertHasFieldsOf(String schema, Class<? extends Record> view) {
        assertThat(fields(schema))
                .as(schema)
                .containsExactlyInAnyOrderElementsOf(Stream.of(view.getRecordComponents())
                        .map(RecordComponent::getName)
                        .toList());
    }

    /** Checks the types, constants and required fields of a successful answer of a path below {@code /api/v1/}. */
    public static void assertDescribes(String path, JsonNode answer) {
        JsonNode operation = ROOT.get("paths").get("/api/v1/" + path).elements().next();
        JsonNode content = operation.requiredAt("/responses/200/content/application~1json");
        // The released schema stays the only "schema", so that generated clients keep their types.
        List<JsonNode> schemas = new ArrayList<>(List.of(content.get("schema")));
        content.path("x-variants").forEach(schemas::add);
        assertThat(schemas)
                .as("%s: %s", path, answer)
                .anySatisfy(schema -> assertThat(mismatches(schema, answer)).isEmpty());
    }

    private static List<String> mismatches(JsonNode schema, JsonNode value) {
        if (schema.has("$ref")) {
            return mismatches(ROOT.requiredAt(schema.get("$ref").asText().substring(1)), value);
        }
        List<String> found = new ArrayList<>();
        List<List<String>> alternatives = new ArrayList<>();
        schema.path("anyOf").forEach(each -> alternatives.add(mismatches(each, value)));
        if (!alternatives.contains(List.of())) {
            alternatives.forEach(found::addAll);
        }
        schema.path("allOf").forEach(each -> found.addAll(mismatches(each, value)));
        String type = value.isIntegralNumber()
                ? "integer"
                : value.getNodeType().name().toLowerCase(Locale.ROOT);
        if (schema.has("type") && !schema.get("type").toString().contains(type)) {
            found.add(value + " is no " + schema.get("type"));
        }
        if (schema.has("enum") && !schema.get("enum").toString().contains(value.toString())) {
            found.add(value + " is not in " + schema.get("enum"));
        }
        for (JsonNode field : schema.path("required")) {
            if (value.isObject() && !value.has(field.asText())) {
                found.add(field + " is missing");
            }
        }
        value.properties()
                .forEach(field ->
                        found.addAll(mismatches(schema.path("properties").path(field.getKey()), field.getValue())));
        if (value.isArray()) {
            value.forEach(item -> found.addAll(mismatches(schema.path("items"), item)));
        }
        return found;
    }

    public static List<String> fields(String schema) {
        List<String> fields = new ArrayList<>();
        ROOT.at("/components/schemas/" + schema + "/properties").fieldNames().forEachRemaining(fields::add);
        return fields;
    }
}
