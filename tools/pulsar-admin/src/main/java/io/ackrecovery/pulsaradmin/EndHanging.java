package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.AckRecoveryCommands.refusal;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.pulsaradmin.EndPreviews.Name;
import io.ackrecovery.pulsaradmin.EndPreviews.Preview;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.pulsar.client.admin.PulsarAdminException;
import org.apache.pulsar.common.naming.TopicName;

/**
 * The command {@code end-transaction} for a hanging transaction. It compares the previews of all brokers before it ends
 * the transaction on any.
 *
 * @param topics full names of topics to load
 */
record EndHanging(BrokerApi api, Output out, String transaction, List<String> topics, boolean giveUp) {

    static final String COMMIT = "commit";
    static final String ABORT = "abort";

    /** Half of what a broker accepts by default. */
    private static final int MAX_TOPIC_BYTES = 4096;

    private static final int ATTEMPTS = 3;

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
        EndPreviews previews = previewsOfAllParticipants();
        print(previews);
        if (!previews.hasAnswerOfCoordinator()) {
            throw refusal("It is not known whether the coordinator is still running transaction " + transaction);
        }
        Optional<String> recorded = previews.decision();
        if (decision.isPresent() && recorded.isPresent() && !decision.equals(recorded)) {
            throw refusal("Cannot " + decision.get() + " transaction " + transaction + ": the recorded decision is "
                    + recorded.get());
        }
        if (previews.all().stream().noneMatch(Preview::hasWork)) {
            requireRecovered(previews);
            if (recorded.isEmpty() && previews.values("examinedTopics").isEmpty()) {
                throw refusal("Transaction " + transaction
                        + " is not in doubt, and not open in a loaded topic; name its topics with --topics");
            }
            out.note("Transaction " + transaction + " is no longer open in a loaded topic or in its coordinator.");
        } else if (confirmed) {
            refuseIfUnsafe(previews, decision.orElseThrow());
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

    /** A participant in which the transaction is no longer open may have the only record of its commit. */
    private EndPreviews previewsOfAllParticipants() throws Exception {
        Set<String> names = new TreeSet<>(topics);
        EndPreviews first = previews(names);
        return names.addAll(
                        first.names("participants").stream().map(Name::topic).toList())
                ? previews(names)
                : first;
    }

    private EndPreviews previews(Set<String> names) throws Exception {
        List<Preview> answers = new ArrayList<>();
        for (String broker : api.brokers()) {
            try {
                for (List<String> some : perRequest(names)) {
                    answers.add(send(broker, "preview", some, List.of()));
                }
            } catch (PulsarAdminException failed) {
                throw refusal("Nothing was ended. Broker " + broker + ": " + failed.getMessage());
            }
        }

        EndPreviews previews = new EndPreviews(answers);
        Set<String> unseen = new TreeSet<>(names);
        previews.texts("examinedTopics").forEach(unseen::remove);
        previews.texts("missingTopics").forEach(unseen::remove);
        if (!unseen.isEmpty()) {
            throw refusal("Nothing was ended, because no broker has examined " + String.join(", ", unseen));
        }
        return previews;
    }

    private static List<List<String>> perRequest(Set<String> topics) {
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

    private void print(EndPreviews previews) {
        out.document(previews.all().stream().map(Preview::answer).toList());
        out.note("Transaction " + transaction);
        previews.values("participants").forEach(out::participant);
        previews.values("notRecovered").forEach(out::participant);
        previews.names("abortedIn").forEach(name -> out.note("  It was aborted in " + name));
        previews.texts("missingTopics").forEach(topic -> out.note("  There is no topic or single partition " + topic));
        previews.texts("obstacles").forEach(obstacle -> out.note("  It cannot end now: " + obstacle));
        for (Preview preview : previews.all()) {
            preview.answer()
                    .path("notes")
                    .forEach(note -> out.note("  Broker " + preview.broker() + ": " + note.asText()));
        }
    }

    private void refuseIfUnsafe(EndPreviews previews, String decision) throws PulsarAdminException {
        List<String> obstacles = previews.texts("obstacles");
        if (!obstacles.isEmpty()) {
            throw refusal("Nothing was ended: " + obstacles.get(0));
        }
        if (previews.decision().isPresent()) {
            return;
        }

        if (!previews.values("notRecovered").isEmpty()) {
            throw refusal("Nothing was ended: what is not recovered may have the decision; repair it first");
        }
        if (decision.equals(ABORT) && !previews.mayHaveCommitted().isEmpty()) {
            throw refusal(
                    "Nothing was ended: it may have been committed in "
                            + String.join(", ", previews.mayHaveCommitted()),
                    "If the application shows that it was not, end all older hanging transactions, then use"
                            + " pulsar-admin transactions abort-transaction");
        }
    }

    private void end(EndPreviews previews, String decision) throws Exception {
        List<Preview> answers = new ArrayList<>(previews.all());
        for (Preview preview : previews.inOrderOfEnd(decision)) {
            List<Name> unlisted = preview.hasCoordinator() ? previews.unlisted() : List.of();
            Preview ended = send(preview.broker(), decision, preview.topics(), unlisted);
            if (ended.hasSeenLessThan(preview)) {
                throw refusal("Topics were unloaded meanwhile; repeat the command");
            }
            answers.add(ended);
        }

        requireRecovered(previews);
        List<Name> aborted = new EndPreviews(answers).names("abortedIn");
        if (decision.equals(COMMIT) && !aborted.isEmpty()) {
            throw refusal(
                    "Transaction " + transaction + " is committed only in part: Pulsar had aborted it in " + aborted);
        }
        out.note("Transaction " + transaction + (decision.equals(COMMIT) ? " is committed." : " is aborted."));
    }

    private void requireRecovered(EndPreviews previews) throws PulsarAdminException {
        if (!previews.values("notRecovered").isEmpty()) {
            throw refusal("Transaction " + transaction
                    + " may still be open in what is not recovered; repeat the command after the recovery");
        }
    }

    private Preview send(String broker, String command, List<String> some, List<Name> unlisted) throws Exception {
        String path = "transactions/" + Recoveries.encode(transaction) + "/" + command + "?broker="
                + Recoveries.encode(broker);
        String body = Output.ascii(new ObjectMapper()
                .writeValueAsString(new TreeMap<>(Map.of("topics", some, "unlisted", unlisted, "giveUp", giveUp))));
        for (int attempt = 1; ; attempt++) {
            try {
                return new Preview(broker, some, api.post(path, body));
            } catch (PulsarAdminException failed) {
                if (failed.getStatusCode() != 503 || attempt == ATTEMPTS) {
                    throw failed;
                }
            }
        }
    }
}
