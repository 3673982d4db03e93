package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Lets one broker search all logs for a transaction. Blocking. The broker ends a search that makes no progress. */
record LogSearch(BrokerApi api, Output out, String transaction) {

    /** Half of what a broker accepts by default. */
    private static final int MAX_INCIDENT_BYTES = 4096;

    /** Returns the last answer. Prints the progress to the standard error, so that JSON stays valid. */
    JsonNode run() throws Exception {
        String broker = api.brokers().get(0);
        String body = new ObjectMapper().writeValueAsString(Map.of("incident", incident()));
        JsonNode progress;
        do {
            progress = api.onBroker(broker, EndHanging.path(transaction, "search"), path -> api.post(path, body));
            System.err.printf(
                    "Searched %s of %s logs, %s entries%n",
                    progress.path("searchedLogs"), progress.path("logs"), progress.path("entries"));
        } while (!progress.path("done").asBoolean(true));
        progress.path("found").forEach(out::participant);
        progress.path("unreadable").forEach(log -> System.err.println(Output.escaped("Not searched: " + log.asText())));
        return progress;
    }

    /** The hanging transactions that their coordinators do not have, this one first. One search serves them all. */
    private Set<String> incident() throws Exception {
        Set<String> forgotten = new LinkedHashSet<>();
        for (String broker : api.brokers()) {
            for (JsonNode hanging : api.onBroker(broker, "hanging", api::get).path("transactions")) {
                for (JsonNode fact : hanging.path("facts")) {
                    if (List.of("forgotten", "erased", "never_assigned").contains(fact.asText())) {
                        forgotten.add(hanging.path("transaction").asText());
                    }
                }
            }
        }
        Set<String> incident = new LinkedHashSet<>();
        int bytes = 0;
        if (forgotten.contains(transaction)) {
            incident.add(transaction);
        }
        for (String other : forgotten) {
            bytes += other.length() + "\"\",".length();
            if (bytes <= MAX_INCIDENT_BYTES) {
                incident.add(other);
            }
        }
        return incident;
    }
}
