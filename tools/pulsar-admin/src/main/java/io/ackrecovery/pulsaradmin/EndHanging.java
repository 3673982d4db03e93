package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.AckRecoveryCommands.refusal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pulsar.client.admin.PulsarAdminException;
import org.apache.pulsar.common.naming.TopicName;

/**
 * The command {@code end-transaction} for a hanging transaction. It compares the previews of all brokers before it ends
 * the transaction on any, because each sees only the decisions that its own topics have recorded.
 *
 * @param topics full names of topics to load
 */
record EndHanging(BrokerApi api, Output out, String transaction, List<String> topics, boolean giveUp) {

    static final String COMMIT = "commit";
    static final String ABORT = "abort";

    /** Half of what a broker accepts by default. */
    private static final int MAX_TOPIC_BYTES = 4096;

    private static final int ATTEMPTS = 3;

    /** The answer of one broker for some of the topics. */
    private record Preview(String broker, List<String> topics, JsonNode answer) {

        boolean says(String field, String value) {
            return answer.path(field).asText().equals(value);
        }

        boolean hasWork() {
            return says("coordinator", "here") || !answer.path("participants").isEmpty();
        }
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

    void run(Optional<String> decision, boolean confirmed) throws Exception {
        List<Preview> previews = previews();
        print(previews);
        if (previews.stream()
                .noneMatch(each -> each.says("coordinator", "here") || each.says("coordinator", "forgotten"))) {
            throw refusal("It is not known whether the coordinator is still running transaction " + transaction);
        }
        // A commit counts first: Pulsar aborts what arrives after a commit.
        Optional<String> recorded = Stream.of(COMMIT, ABORT)
                .filter(end -> previews.stream().anyMatch(each -> each.says("decision", end)))
                .findFirst();
        if (decision.isPresent() && recorded.isPresent() && !decision.equals(recorded)) {
            throw refusal("Cannot " + decision.get() + " transaction " + transaction + ": the recorded decision is "
                    + recorded.get());
        }
        if (previews.stream().noneMatch(Preview::hasWork)) {
            requireRecovered(previews);
            if (recorded.isEmpty()
                    && values(previews, "examinedTopics").findAny().isEmpty()) {
                throw refusal("Transaction " + transaction
                        + " is not in doubt, and not open in a loaded topic; name its topics with --topics");
            }
            out.note("Transaction " + transaction + " is no longer open in a loaded topic or in its coordinator.");
        } else if (confirmed) {
            end(previews, decision.orElseThrow());
        } else {
            out.note(
                    "A commit delivers all messages that it has sent, also late ones, and applies its acknowledgements.");
            out.note(
                    "An abort hides all messages that it has sent to these topics, and releases those it has acknowledged.");
            out.note("Nothing was ended. Repeat the command with --"
                    + decision.or(() -> recorded).orElse("commit or --abort") + " and --yes.");
        }
    }

    /** A broker without an answer is tolerated only if the others have all the named topics. */
    private List<Preview> previews() throws Exception {
        List<Preview> previews = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (String broker : api.brokers()) {
            try {
                for (List<String> some : topicsPerRequest()) {
                    previews.add(new Preview(broker, some, send(broker, "preview", some)));
                }
            } catch (PulsarAdminException failed) {
                if (topics.isEmpty() || (failed.getStatusCode() / 100 == 4 && failed.getStatusCode() != 404)) {
                    throw failed;
                }
                failures.add("Broker " + broker + " was not examined: " + failed.getMessage());
            }
        }
        Set<String> unseen = new TreeSet<>(topics);
        Stream.concat(values(previews, "examinedTopics"), values(previews, "missingTopics"))
                .forEach(topic -> unseen.remove(topic.asText()));
        if (!unseen.isEmpty()) {
            failures.add("Nothing was ended, because no broker has examined " + String.join(", ", unseen));
            throw refusal(failures.toArray(String[]::new));
        }
        failures.forEach(failure -> System.err.println(Output.escaped(failure)));
        return previews;
    }

    private List<List<String>> topicsPerRequest() {
        List<List<String>> requests = new ArrayList<>();
        List<String> current = new ArrayList<>();
        int bytes = 0;
        for (String topic : topics) {
            if (bytes > MAX_TOPIC_BYTES) {
                requests.add(current);
                current = new ArrayList<>();
                bytes = 0;
            }
            current.add(topic);
            bytes += Output.ascii(topic).length();
        }
        requests.add(current);
        return requests;
    }

    private void print(List<Preview> previews) {
        out.document(previews.stream().map(Preview::answer).toList());
        out.note("Transaction " + transaction);
        Stream.concat(values(previews, "participants"), values(previews, "notRecovered"))
                .forEach(out::participant);
        values(previews, "missingTopics")
                .forEach(topic -> out.note("  There is no topic or single partition " + topic.asText()));
        for (Preview preview : previews) {
            preview.answer()
                    .path("notes")
                    .forEach(note -> out.note("  Broker " + preview.broker() + ": " + note.asText()));
        }
    }

    /** First the coordinator, for which the others wait, then the brokers that store the decision that they found. */
    private void end(List<Preview> previews, String decision) throws Exception {
        List<Preview> ordered = previews.stream()
                .filter(each -> each.hasWork() || each.says("decision", decision))
                .sorted(Comparator.comparing((Preview each) -> !each.says("coordinator", "here"))
                        .thenComparing(each -> !each.says("decision", decision)))
                .toList();
        for (Preview preview : ordered) {

            JsonNode ended = send(preview.broker(), decision, preview.topics());
            if (!ended.path("examinedTopics").equals(preview.answer().path("examinedTopics"))
                    || ended.path("notRecovered").size()
                            > preview.answer().path("notRecovered").size()) {
                throw refusal("Topics were unloaded meanwhile; repeat the command");
            }
        }
        requireRecovered(previews);
        out.note("Transaction " + transaction + (decision.equals(COMMIT) ? " is committed." : " is aborted."));
    }

    private void requireRecovered(List<Preview> previews) throws PulsarAdminException {
        if (values(previews, "notRecovered").findAny().isPresent()) {
            throw refusal("Transaction " + transaction
                    + " may still be open in what is not recovered; repeat the command after the recovery");
        }
    }

    private static Stream<JsonNode> values(List<Preview> previews, String field) {
        return previews.stream()
                .flatMap(each -> StreamSupport.stream(each.answer().path(field).spliterator(), false))
                .distinct();
    }

    private JsonNode send(String broker, String command, List<String> some) throws Exception {
        String path = "transactions/" + Recoveries.encode(transaction) + "/" + command + "?broker="
                + Recoveries.encode(broker);
        String body = Output.ascii(
                new ObjectMapper().writeValueAsString(new TreeMap<>(Map.of("topics", some, "giveUp", giveUp))));
        for (int attempt = 1; ; attempt++) {
            try {
                return api.post(path, body);
            } catch (PulsarAdminException failed) {
                if (failed.getStatusCode() != 503 || attempt == ATTEMPTS) {
                    throw failed;
                }
            }
        }
    }
}
