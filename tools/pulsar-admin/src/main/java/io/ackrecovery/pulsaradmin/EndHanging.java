package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.AckRecoveryCommands.refusal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.operations.text.Escapes;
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
 * The command {@code end-transaction} for a hanging transaction. It collects the facts of all brokers before it ends
 * the transaction on any.
 *
 * @param topics full names of topics to load
 */
record EndHanging(
        Recoveries recoveries,
        Output out,
        String transaction,
        List<String> topics,
        boolean giveUp,
        boolean search,
        boolean acceptLoss) {

    static final String COMMIT = "commit";
    static final String ABORT = "abort";
    static final String NO_SAFE_END =
            "No end is safe now. Without --yes, end-transaction shows what --commit or --abort needs.";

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
        Set<String> names = new TreeSet<>(topics);
        Set<String> facts = new TreeSet<>(acceptLoss ? Set.of("loss_accepted") : Set.of());
        EndPreviews previews = previewsOfAllParticipants(names);
        boolean searchFailed = false;
        List<JsonNode> found = new ArrayList<>();
        if (search) {
            JsonNode searched = new LogSearch(api(), transaction).run();
            searchFailed = !searched.path("unreadable").isEmpty();
            searched.path("facts").forEach(fact -> facts.add(fact.asText()));
            searched.path("found").forEach(found::add);
            found.forEach(each -> names.add(Name.of(each).topic()));
            previews = previewsOfAllParticipants(names);
        }
        if (confirmed && previews.isCoordinatorUnloaded()) {
            post(api().brokers().get(0), "load-coordinator", Map.of("decision", decision.orElseThrow()));
            previews = previewsOfAllParticipants(names);
        }
        facts.addAll(previews.texts("facts"));
        out.document(previews.all().stream().map(Preview::answer).toList());
        if (!confirmed && previews.isCoordinatorUnloaded()) {
            print(previews, found);
            out.note(
                    "Nothing was ended. Its coordinator is not loaded, so its decision is not known. With --yes, the command"
                            + " loads the coordinator, and Pulsar then aborts all its transactions that have timed out.");
        } else {
            decide(previews, found, facts, searchFailed, decision, confirmed);
        }
    }

    /** Prints the evidence with a preview or a refusal. After an end, it prints only the result. */
    private void decide(
            EndPreviews previews,
            List<JsonNode> found,
            Set<String> facts,
            boolean searchFailed,
            Optional<String> decision,
            boolean confirmed)
            throws Exception {
        JsonNode ruling = ruling(facts, searchFailed);
        RulingText text = new RulingText(ruling);
        boolean isOpen;
        try {
            isOpen = check(previews, ruling, decision, confirmed);
        } catch (PulsarAdminException refused) {
            print(previews, found);
            text.printEvidence(out);
            printCautions(ruling, decision);
            text.printLink(out);
            throw refused;
        }
        if (isOpen && confirmed) {
            end(previews, facts, searchFailed, decision.orElseThrow());
            return;
        }
        print(previews, found);
        text.printEvidence(out);
        printCautions(ruling, decision);
        if (isOpen) {
            printEnds(ruling, facts, decision);
        } else {
            out.note("Transaction " + transaction + " is no longer open in a loaded topic or in its coordinator.");
        }
    }

    /** Fails if the command is refused. Otherwise returns whether the transaction is still open. */
    private boolean check(EndPreviews previews, JsonNode ruling, Optional<String> decision, boolean confirmed)
            throws PulsarAdminException {
        if (previews.all().stream().noneMatch(each -> each.hasCoordinator() || each.says("coordinator", "forgotten"))) {
            throw refusal("It is not known whether the coordinator is still running transaction " + transaction);
        }
        Optional<String> recorded = Optional.ofNullable(ruling.path("decision").textValue());
        if (decision.isPresent() && (confirmed || (recorded.isPresent() && !recorded.equals(decision)))) {
            requireAllowed(ruling, decision.get());
        }
        if (previews.all().stream().noneMatch(Preview::hasWork)) {
            requireRecovered(previews.names("notRecovered"));
            if (recorded.isEmpty() && previews.values("examinedTopics").isEmpty()) {
                throw refusal("Transaction " + transaction
                        + " is not in doubt, and not open in a loaded topic; name its topics with --topics");
            }
            return false;
        }
        if (confirmed) {
            refuseIfObstructed(previews);
        }
        return true;
    }

    /** An operator can be about to force the named end, or to follow a refusal to an offered one. */
    private void printCautions(JsonNode ruling, Optional<String> decision) {
        List<String> offered = offered(ruling);
        List<String> ends = Stream.of(COMMIT, ABORT)
                .filter(end -> offered.isEmpty() || offered.contains(end) || decision.equals(Optional.of(end)))
                .toList();
        new RulingText(ruling).cautions(ends).forEach(paragraph -> out.wrap("  ", paragraph));
    }

    private void printEnds(JsonNode ruling, Set<String> facts, Optional<String> decision) {
        RulingText text = new RulingText(ruling);
        List<String> offered = offered(ruling);
        // A commit that releases is not quite what was asked for, so the operator gets the choice again.
        boolean offersBoth = decision.equals(Optional.of(COMMIT)) && offered.size() > 1 && releases(ruling, facts);
        List<String> ends = offersBoth ? offered : decision.map(List::of).orElse(offered);
        for (String end : ends) {
            JsonNode refusal = ruling.path(end).path("refusal");
            Step.of(text.action(end) + " " + text.cost(end)
                            + (refusal.isTextual()
                                    ? " The " + end + " would be refused: " + refusal.asText() + "."
                                    : ""))
                    .print(out);
        }
        String next = ends.isEmpty()
                ? NO_SAFE_END
                : "Repeat the command with --" + String.join(" or --", ends) + " and --yes. That cannot be undone.";
        out.note("  Nothing was ended. " + (idMayBeReused(ruling) ? "Read the manual before you go on." : next));
        text.printLink(out);
    }

    /** Whether a commit releases acknowledgements that are open. */
    private static boolean releases(JsonNode ruling, Set<String> facts) {
        return ruling.at("/commit/acknowledgements").asText().equals(ABORT)
                && (facts.contains("acks_open") || facts.contains("acks_late"));
    }

    static boolean idMayBeReused(JsonNode ruling) {
        return ruling.path("idMayBeReused").asBoolean();
    }

    static boolean isConflict(JsonNode ruling) {
        return ruling.path("outcome").asText().equals("conflict");
    }

    /** The ends that may be right. */
    static List<String> offered(JsonNode ruling) {
        return ruling.hasNonNull("decision")
                ? List.of(ruling.get("decision").asText())
                : Stream.of(COMMIT, ABORT)
                        .filter(end -> !ruling.path(end).path("withheld").asBoolean())
                        .toList();
    }

    private JsonNode ruling(Set<String> facts, boolean searchFailed) throws Exception {
        Set<String> all = new TreeSet<>(facts);
        if (searchFailed) {
            all.add("search_failed");
        }
        return api().ruling(all);
    }

    private void requireAllowed(JsonNode ruling, String decision) throws PulsarAdminException {
        JsonNode reason = ruling.path(decision).path("refusal");
        if (reason.isTextual()) {
            throw refusal("Cannot " + decision + " transaction " + transaction + ": " + reason.asText());
        }
    }

    /**
     * A participant in which the transaction is no longer open may have the only record of its commit.
     *
     * @param names receives the topics of the participants, and partitions in place of their topic
     */
    private EndPreviews previewsOfAllParticipants(Set<String> names) throws Exception {
        EndPreviews first = previews(names);
        boolean hasChanged = names.addAll(first.topics());
        for (Map.Entry<String, List<String>> each :
                api().forEach(first.texts("missingTopics"), topic -> Map.entry(topic, recoveries.partitions(topic)))) {
            String missing = each.getKey();
            List<String> partitions = each.getValue();
            if (!partitions.isEmpty() && !partitions.contains(missing)) {
                names.remove(missing);
                names.addAll(partitions);
                hasChanged = true;
            }
        }
        return hasChanged ? previews(names) : first;
    }

    private EndPreviews previews(Set<String> names) throws Exception {
        EndPreviews previews =
                new EndPreviews(api().forEach(api().brokers(), broker -> previews(broker, names)).stream()
                        .flatMap(List::stream)
                        .toList());
        Set<String> unseen = new TreeSet<>(names);
        previews.texts("examinedTopics").forEach(unseen::remove);
        previews.texts("missingTopics").forEach(unseen::remove);
        if (!unseen.isEmpty()) {
            throw refusal("Nothing was ended, because no broker has examined " + String.join(", ", unseen));
        }
        return previews;
    }

    /** One request after the other, because each loads many topics at once. */
    private List<Preview> previews(String broker, Set<String> names) throws Exception {
        List<Preview> answers = new ArrayList<>();
        try {
            for (List<String> some : perRequest(names)) {
                Preview preview = send(broker, "preview", some, Map.of());
                if (!preview.answer().has("facts")) {
                    // The version of a broker that only a redirect reaches was not read.
                    throw BrokerReleases.tooOld();
                }
                answers.add(preview);
            }
        } catch (PulsarAdminException failed) {
            throw refusal("Nothing was ended. Broker " + broker + ": " + failed.getMessage());
        }
        return answers;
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
            bytes += Escapes.asciiJson(topic).length();
        }
        requests.add(current);
        return requests;
    }

    /** @param found the participants that a search has found */
    private void print(EndPreviews previews, List<JsonNode> found) {
        out.note(
                previews.all().stream().anyMatch(Preview::hasWork)
                        ? RulingText.effectOnUsers(previews.values("participants"), "transaction " + transaction)
                        : "Transaction " + transaction);
        FirstMessageText.of(previews.all().stream().map(Preview::answer))
                .ifPresent(first -> out.wrap(
                        "  ", (first.ageInMillis() < 0 ? "" : "Open for " + first.age() + ". ") + first.sentences()));
        found.stream()
                .filter(each -> !previews.names("participants").contains(Name.of(each)))
                .forEach(out::participant);
        previews.values("participants").forEach(out::participant);
        previews.values("notRecovered").forEach(out::participant);
        previews.names("abortedIn").forEach(name -> out.note("  It was aborted in " + name));
        previews.texts("missingTopics").forEach(topic -> out.note("  There is no topic " + topic));
        previews.texts("obstacles").forEach(obstacle -> out.note("  It cannot end now: " + obstacle));
        for (Preview preview : previews.all()) {
            if (preview.says("coordinator", "not_known")) {
                preview.answer()
                        .path("notes")
                        .forEach(note -> out.note("  Broker " + preview.broker() + ": " + note.asText()));
            }
        }
    }

    private void refuseIfObstructed(EndPreviews previews) throws PulsarAdminException {
        List<String> obstacles = previews.texts("obstacles");
        if (!obstacles.isEmpty()) {
            throw refusal("Nothing was ended: " + obstacles.get(0));
        }
        for (JsonNode participant : previews.values("participants")) {
            if (participant.path("terminated").asBoolean() && !giveUp) {
                throw refusal("Nothing was ended: " + Name.of(participant)
                        + " is terminated; use --give-up to end it without this topic");
            }
        }
    }

    /** An interrupted commit must not leave an input acknowledged without its result, so all messages go first. */
    private void end(EndPreviews previews, Set<String> facts, boolean searchFailed, String decision) throws Exception {
        List<Name> notRecovered = previews.names("notRecovered");
        if (decision.equals(COMMIT)) {
            List<Name> waiting = notRecovered.stream()
                    .filter(name -> name.subscription() == null)
                    .toList();
            if (previews.all().stream().anyMatch(Preview::hasCoordinator)) {
                // A coordinator ends the subscriptions in the same request.
                requireRecovered(waiting);
            }
            endOnEachBroker(previews, facts, decision, true);
            requireRecovered(waiting);
        }
        EndPreviews answers = endOnEachBroker(previews, facts, decision, false);
        requireRecovered(notRecovered);
        JsonNode ruling = ruling(facts, searchFailed);
        if (isConflict(ruling)) {
            out.note(new RulingText(ruling).cost(decision));
            printLasting(ruling, decision);
            List<Name> aborted = Stream.of(previews, answers)
                    .flatMap(each -> each.names("abortedIn").stream())
                    .distinct()
                    .toList();
            throw refusal("Transaction " + transaction + " has ended, and is committed only in part: "
                    + ruling.path("reason").asText() + (aborted.isEmpty() ? "" : ". It was aborted in " + aborted));
        }
        out.note("Transaction " + transaction + (decision.equals(COMMIT) ? " is committed" : " is aborted")
                + (facts.contains("terminated") ? " without its terminated topics" : "")
                + (ruling.hasNonNull("unexamined") ? " where it was found." : "."));
        printWhatIsLeft(ruling, facts, decision);
    }

    private void printWhatIsLeft(JsonNode ruling, Set<String> facts, String decision) {
        if ((decision.equals(COMMIT) && releases(ruling, facts)) || facts.contains("terminated")) {
            // The result differs from what its name promises.
            out.wrap("  ", new RulingText(ruling).cost(decision));
        }
        if (ruling.hasNonNull("unexamined") && !facts.contains("searched_all") && !facts.contains("never_assigned")) {
            out.wrap("  ", "Topics that are not loaded may still hold it: bin/ack-recovery audit reads them.");
        }
        printLasting(ruling, decision);
    }

    private void printLasting(JsonNode ruling, String decision) {
        new RulingText(ruling).lasting(decision).forEach(caution -> out.wrap("  ", caution));
    }

    /** Each broker examines the transaction again, and adds to the facts for the next one. */
    private EndPreviews endOnEachBroker(EndPreviews previews, Set<String> facts, String decision, boolean messagesOnly)
            throws Exception {
        List<Preview> answers = new ArrayList<>();
        for (Preview preview : previews.inOrderOfEnd()) {
            List<Name> unlisted = preview.hasCoordinator() ? previews.unlisted() : List.of();
            Preview ended = send(
                    preview.broker(),
                    decision,
                    preview.topics(),
                    Map.of(
                            "unlisted",
                            unlisted,
                            "giveUp",
                            giveUp,
                            "facts",
                            new TreeSet<>(facts),
                            "messagesOnly",
                            messagesOnly));
            if (ended.hasSeenLessThan(preview)) {
                throw refusal("Topics were unloaded meanwhile; repeat the command");
            }
            ended.answer().path("facts").forEach(fact -> facts.add(fact.asText()));
            answers.add(ended);
        }
        return new EndPreviews(answers);
    }

    private void requireRecovered(List<Name> notRecovered) throws PulsarAdminException {
        if (!notRecovered.isEmpty()) {
            throw refusal("Transaction " + transaction
                    + " may still be open in what is not recovered; repeat the command after the recovery");
        }
    }

    private BrokerApi api() {
        return recoveries.api();
    }

    static String path(String transaction, String command) {
        return "transactions/" + Recoveries.encode(transaction) + "/" + command;
    }

    private Preview send(String broker, String command, List<String> some, Map<String, Object> more) throws Exception {
        Map<String, Object> fields = new TreeMap<>(more);
        fields.put("topics", some);
        return new Preview(broker, some, post(broker, command, fields));
    }

    private JsonNode post(String broker, String command, Map<String, Object> fields) throws Exception {
        String body = Escapes.asciiJson(new ObjectMapper().writeValueAsString(fields));
        for (int attempt = 1; ; attempt++) {
            try {
                return api().onBroker(broker, path(transaction, command), path -> api().post(path, body));
            } catch (PulsarAdminException failed) {
                if (failed.getStatusCode() != 503 || attempt == ATTEMPTS) {
                    throw failed;
                }
            }
        }
    }
}
