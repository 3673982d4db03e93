package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.AckRecoveryCommands.refusal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.operations.text.Escapes;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pulsar.client.admin.PulsarAdminException;
import org.apache.pulsar.common.naming.TopicName;

/** The command {@code end-transaction}: asks one broker to run it on all, and waits for the report. Blocking. */
record EndTransactions(BrokerApi api) {

    private static final String PATH = "ends";
    private static final Pattern ID = Pattern.compile("\\(\\s*(-?\\d+)\\s*,\\s*(-?\\d+)\\s*\\)");
    private static final Pattern SEPARATORS = Pattern.compile("[\\s,;\\uFEFF]*");

    /** Parses ids that are separated by commas or white space, as in a file with one on each line. */
    static List<String> parseIds(String list) throws PulsarAdminException {
        List<String> ids = ID.matcher(list)
                .results()
                .map(id -> "(" + id.group(1) + "," + id.group(2) + ")")
                .distinct()
                .toList();
        if (ids.isEmpty()
                || !SEPARATORS.matcher(ID.matcher(list).replaceAll("")).matches()) {
            throw refusal("A transaction id has the form (0,12). Separate several by commas or spaces");
        }
        return ids;
    }

    /** Parses names that are separated by commas and may be percent-encoded. */
    static List<String> parseTopics(String list) throws PulsarAdminException {
        try {
            return Stream.of(list.split(","))
                    .filter(name -> !name.isEmpty())
                    .map(name -> URLDecoder.decode(name.replace("+", "%2B"), StandardCharsets.UTF_8))
                    .map(name -> TopicName.get(name).toString())
                    .toList();
        } catch (RuntimeException invalid) {
            throw refusal("--topics needs topic names separated by commas; write a comma or % in a name as %2C or %25");
        }
    }

    /**
     * Prints the progress to the standard error, so that JSON stays valid.
     *
     * @param command the fields of the request
     */
    JsonNode run(Map<String, Object> command) throws Exception {
        JsonNode report = start(Escapes.asciiJson(new ObjectMapper().writeValueAsString(command)));
        String printed = "";
        while (!report.path("done").asBoolean(true)) {
            String progress = report.path("summary").asText();
            if (!progress.equals(printed)) {
                printProgress(progress);
                printed = progress;
            }
            report = poll(report);
        }
        JsonNode search = report.path("search");
        if (search.isObject()) {
            printProgress("Searched %s of %s logs, %s entries"
                    .formatted(search.path("searchedLogs"), search.path("logs"), search.path("entries")));
            search.path("unreadable").forEach(log -> printProgress("Not searched: " + log.asText()));
            search.path("withGaps").forEach(log -> printProgress("Passed over lost entries: " + log.asText()));
        }
        return report;
    }

    /** Always on the same broker, which has the last search, and a run that an interrupted command has left behind. */
    private JsonNode start(String body) throws Exception {
        try {
            return api.post(BrokerApi.at(api.brokers().get(0), PATH), body);
        } catch (PulsarAdminException failed) {
            if ("no such path".equals(failed.getMessage())
                    || String.valueOf(failed.getMessage()).contains("runs an earlier version")) {
                throw refusal("Nothing was ended, because a broker runs an earlier release of the plug-in. Finish the"
                        + " upgrade, or use the extension of that release");
            }
            throw failed;
        }
    }

    private JsonNode poll(JsonNode running) throws Exception {
        String broker = running.path("broker").asText();
        try {
            return api.get(BrokerApi.at(
                    broker, PATH + "/" + Recoveries.encode(running.path("id").asText())));
        } catch (PulsarAdminException failed) {
            throw refusal(
                    "The result is not known: " + failed.getMessage(),
                    "With --yes, the command goes on while broker " + broker
                            + " runs. In any case, repeat the command.");
        }
    }

    private static void printProgress(String line) {
        System.err.println(Output.escaped(line));
    }
}
