package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.operations.text.CheckResult;
import io.ackrecovery.operations.text.EndCommands;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** The command {@code find-hanging}: lets each broker look, and combines their facts. */
record FindHanging(BrokerApi api, Output out) {

    /** Fails after its output if a broker has no result, because an empty list is then no all-clear. */
    void run() throws Exception {
        Map<String, JsonNode> reports = new ConcurrentSkipListMap<>();
        List<String> missing = new ArrayList<>();
        api.forEach(api.brokers(), broker -> look(broker, reports)).forEach(reason -> reason.ifPresent(missing::add));
        Map<String, JsonNode> rulings = new HashMap<>();
        try {
            combine(reports.values(), rulings);
        } catch (PulsarAdminException failed) {
            missing.add("The findings of the brokers were not combined: " + failed.getMessage());
        }
        out.document(reports);
        CheckResult answered = reports.entrySet().stream()
                .map(each -> resultOf(each.getKey(), each.getValue()))
                .reduce(CheckResult.clear(), CheckResult::and);
        if (answered instanceof CheckResult.Finding) {
            out.note("Without --yes, the commands below only show what they would do.");
        }
        new HangingText(out).print(reports, rulings);
        answered.notExamined().forEach(out::note);
        if (answered.and(CheckResult.of(0, missing)) instanceof CheckResult.Clear) {
            out.note("No hanging transaction was found in the loaded topics and coordinators.");
        } else if (answered instanceof CheckResult.NotExamined) {
            missing.add("For some transactions, it is not known whether they hang");
        }
        out.note("Not examined: scalable topics, and what is not loaded. bin/ack-recovery audit reads the latter.");
        if (!missing.isEmpty()) {
            throw AckRecoveryCommands.refusal(missing.toArray(String[]::new));
        }
    }

    /** Adds the report of a broker. Returns why it has no result. */
    private Optional<String> look(String broker, Map<String, JsonNode> reports) throws Exception {
        try {
            JsonNode report = api.onBroker(broker, "hanging/now", api::get);
            reports.put(broker, report);
            return report.hasNonNull("checkedAt")
                    ? Optional.empty()
                    : Optional.of("Broker " + broker + " has not checked: "
                            + report.path("off").asText("it has just started"));
        } catch (PulsarAdminException failed) {
            return Optional.of("Broker " + broker + " did not answer: " + failed.getMessage());
        }
    }

    /**
     * One broker may have the marker of a transaction that another holds.
     *
     * @param combined receives the ruling of each transaction
     */
    private void combine(Collection<JsonNode> reports, Map<String, JsonNode> combined) throws Exception {
        Map<String, List<ObjectNode>> byTransaction = new HashMap<>();
        for (JsonNode report : reports) {
            for (JsonNode hanging : report.path("transactions")) {
                if (hanging.has("facts") && hanging instanceof ObjectNode finding) {
                    byTransaction
                            .computeIfAbsent(finding.path("transaction").asText(), first -> new ArrayList<>())
                            .add(finding);
                }
            }
        }
        Map<String, Set<String>> facts = new HashMap<>();
        byTransaction.forEach((transaction, findings) -> findings.stream()
                .filter(finding -> finding.path("pending").asBoolean())
                .findFirst()
                .ifPresentOrElse(
                        pending -> findings.forEach(finding -> withhold(pending, finding)),
                        () -> facts.put(transaction, factsOf(findings))));
        Map<Set<String>, JsonNode> rulings = rulings(facts.values(), List.of());
        if (rulings.size() > 1
                && rulings.values().stream()
                        .anyMatch(ruling -> ruling.path("stopsClients").asBoolean())) {
            rulings = rulings(facts.values(), List.of("others_at_risk"));
        }
        for (Map.Entry<String, Set<String>> each : facts.entrySet()) {
            JsonNode ruling = Objects.requireNonNull(rulings.get(each.getValue()));
            List<ObjectNode> findings = byTransaction.getOrDefault(each.getKey(), List.of());
            boolean giveUp = findings.stream()
                    .anyMatch(finding -> CommandParts.of(finding).giveUp());
            findings.forEach(finding -> apply(ruling, giveUp, finding));
            combined.put(each.getKey(), ruling);
        }
    }

    private static Set<String> factsOf(List<ObjectNode> findings) {
        return findings.stream()
                .flatMap(finding -> Stream.of(finding.path("facts"), finding.path("hints")))
                .flatMap(names -> Output.texts(names).stream())
                .collect(Collectors.toSet());
    }

    private Map<Set<String>, JsonNode> rulings(Collection<Set<String>> facts, List<String> ofAll) throws Exception {
        Map<Set<String>, JsonNode> rulings = new HashMap<>();
        for (Set<String> each : Set.copyOf(facts)) {
            rulings.put(
                    each,
                    api.ruling(Stream.concat(each.stream(), ofAll.stream()).toList()));
        }
        return rulings;
    }

    /** The logs that one broker has yet to search can contradict what the others have found. */
    private static void withhold(ObjectNode pending, ObjectNode finding) {
        Stream.of("pending", "decision", "outcome", "reason", "warnings", "commands", "commandParts")
                .forEach(field -> finding.set(field, pending.get(field)));
    }

    private static void apply(JsonNode ruling, boolean giveUp, ObjectNode finding) {
        EndCommands own = CommandParts.of(finding);
        RulingText text = new RulingText(ruling);
        CommandParts.set(
                finding,
                new EndCommands(own.transaction(), text.offered(), own.topics(), giveUp, !text.idMayBeReused()));
        Stream.of("decision", "outcome", "reason", "evidence", "unexamined")
                .forEach(field -> finding.set(field, ruling.get(field)));
    }

    private static CheckResult resultOf(String broker, JsonNode report) {
        List<String> lines = new ArrayList<>();
        int omitted = report.path("count").asInt() - report.path("transactions").size();
        if (omitted > 0) {
            lines.add("Broker " + broker + " has " + omitted + " more.");
        }
        for (JsonNode each : report.path("notKnown")) {
            lines.add("Not known on broker %s: %s open transactions of coordinator %s: %s"
                    .formatted(
                            broker,
                            each.path("transactions"),
                            each.path("coordinator"),
                            each.path("reason").asText()));
        }
        if (report.path("pending").asInt() > 0) {
            lines.add(
                    "Not examined yet on broker " + broker + ": " + report.path("pending")
                            + " transactions that are still ending, or were not reached or searched; repeat the command in a minute");
        }
        report.path("notExamined")
                .forEach(what -> lines.add("Not examined on broker " + broker + ": " + what.asText()));
        if (report.path("incomplete").asBoolean()) {
            lines.add(
                    "Broker " + broker + " has not checked all transactions; raise ackRecoveryHangingMaxTransactions.");
        }
        return CheckResult.of(report.path("count").asInt(), lines);
    }
}
