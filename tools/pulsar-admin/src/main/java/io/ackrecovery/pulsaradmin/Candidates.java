package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/** Prints the compacted ledgers that {@code repair} has found without a pointer, as one table for each topic. */
record Candidates(Output out) {

    private static final List<String> COLUMNS =
            List.of("LEDGER", "CREATED", "READABLE", "LOST", "LAST MESSAGE", "COMPACTED TO", "IN TOPIC", "CHOICE");

    void print(JsonNode candidates) {
        if (candidates.isEmpty()) {
            return;
        }
        StreamSupport.stream(candidates.spliterator(), false)
                .collect(Collectors.groupingBy(each -> each.path("topic").asText(), TreeMap::new, Collectors.toList()))
                .forEach((topic, ledgers) -> {
                    out.paragraph("Compacted ledgers with the name of " + topic + ":");
                    out.columns("  ", COLUMNS, ledgers.stream().map(Candidates::row));
                });
        out.note("READABLE and LOST count entries. An entry can hold a batch of keys.");
        out.note(
                "LAST MESSAGE is before COMPACTED TO if the last keys were deleted, or the compaction was interrupted.");
        out.note("IN TOPIC: the topic still has the ledger of COMPACTED TO. No is normal once the topic is trimmed.");
    }

    private static List<String> row(JsonNode candidate) {
        return List.of(
                candidate.path("ledger").asText(),
                candidate.path("created").asText(),
                candidate.path("readableEntries").asText(),
                candidate.path("lostEntries").asText(),
                candidate.path("lastMessage").asText("-"),
                candidate.path("compactedTo").asText(),
                candidate.path("inTopic").asBoolean() ? "yes" : "no",
                candidate.path("choice").asText().replace('_', ' '));
    }
}
