package io.ackrecovery.admin.brokers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.SortedMap;

/**
 * The answers of all brokers to one question, by broker id.
 *
 * @param missing a sentence for each broker without an answer; {@value #UNLISTED} stands for all other brokers if
 *     Pulsar's list is unavailable
 */
public record Gathered(SortedMap<String, JsonNode> answers, SortedMap<String, String> missing) {

    public static final String UNLISTED = "*";

    /** Adds the fields that every gathered answer has to this object. */
    public ObjectNode mark(ObjectNode merged) {
        merged.put("complete", missing.isEmpty());
        missing.forEach(merged.putObject("missing")::put);
        answers.keySet().stream()
                .filter(broker -> !missing.containsKey(broker))
                .forEach(merged.putArray("answered")::add);
        return merged;
    }
}
