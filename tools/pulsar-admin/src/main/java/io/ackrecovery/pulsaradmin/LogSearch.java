package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;

/** Lets one broker search all logs for a transaction. Blocking. The broker ends a search that makes no progress. */
record LogSearch(BrokerApi api, Output out, String transaction) {

    /** Returns the last answer. Prints the progress to the standard error, so that JSON stays valid. */
    JsonNode run() throws Exception {
        String broker = api.brokers().get(0);
        JsonNode progress;
        do {
            progress = api.onBroker(broker, EndHanging.path(transaction, "search"), path -> api.post(path, ""));
            System.err.printf(
                    "Searched %s of %s logs, %s entries%n",
                    progress.path("searchedLogs"), progress.path("logs"), progress.path("entries"));
        } while (!progress.path("done").asBoolean(true));
        progress.path("found").forEach(out::participant);
        progress.path("unreadable").forEach(log -> System.err.println(Output.escaped("Not searched: " + log.asText())));
        return progress;
    }
}
