package io.ackrecovery.cli.audit;

import io.ackrecovery.cli.PulsarAdminCommand;
import io.ackrecovery.cli.audit.SnapshotReport.Loss;
import io.ackrecovery.log.bookkeeper.SnapshotDamage.Part;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A damaged snapshot topic and the next step of its repair; the components are fields of the JSON document, see {@code
 * docs/json.md}.
 *
 * @param affectedTopics how many of the examined topics depend on the snapshot topic
 */
record DamagedSnapshots(
        String topic, long ledger, int affectedTopics, String effect, String remedy, List<String> commands) {

    /** Unless this condition holds, a broker ignores the property that marks a topic as having transactions. */
    private static final String PRECONDITION = "every broker has the plug-in's transaction buffer, none has logged"
            + " \"Ack Recovery is not active\", and none sets brokerEntryPayloadProcessors";

    private record Step(String remedy, List<String> commands) {}

    /** @param wholeNamespaces whether the logs include every topic of their namespaces */
    static List<DamagedSnapshots> of(List<LogReport> logs, boolean wholeNamespaces) {
        Map<Loss, List<LogReport>> affected = new LinkedHashMap<>();
        Set<String> undecidedNamespaces = new HashSet<>();
        for (LogReport log : logs) {
            if (log.kind() != LogReport.Kind.topic) {
                continue;
            }
            if (log.snapshot() != null) {
                log.snapshot()
                        .losses()
                        .forEach(loss -> affected.computeIfAbsent(loss, first -> new ArrayList<>())
                                .add(log));
            } else if (log.verdict() == LogVerdict.UNKNOWN) {
                undecidedNamespaces.add(namespaceOf(log.topic()));
            }
        }
        List<DamagedSnapshots> all = new ArrayList<>();
        affected.forEach((loss, topics) -> {
            Step next =
                    nextStep(loss, topics, wholeNamespaces && !undecidedNamespaces.contains(namespaceOf(loss.topic())));
            all.add(new DamagedSnapshots(
                    loss.topic(), loss.ledger(), topics.size(), effect(loss.part()), next.remedy(), next.commands()));
        });
        return all;
    }

    private static String effect(Part part) {
        return switch (part) {
            case MESSAGES -> "the plug-in reads them whole at each load; a stock broker cannot load them";
            case LAST_LEDGER ->
                "Pulsar drops this last ledger with its snapshots, and can then deliver aborted messages";
            case SEGMENT -> "the plug-in reads them whole; a stock broker cannot load them";
        };
    }

    /** A topic with neither a snapshot nor the mark delivers its aborted messages, so the marks must come first. */
    private static Step nextStep(Loss loss, List<LogReport> topics, boolean isComplete) {
        if (loss.part() == Part.SEGMENT) {
            return new Step("load these topics on a broker with the plug-in, which writes new snapshots", List.of());
        }
        // A mark loads the snapshot topic. Pulsar may then drop the lost ledger, and no later audit finds the damage.
        if (!isComplete) {
            return new Step(
                    "the repair needs a verdict on every topic: load none of them, and audit the whole namespace "
                            + namespaceOf(loss.topic()),
                    List.of());
        }
        List<String> remedies = new ArrayList<>();
        List<String> commands = new ArrayList<>();
        for (String topic : needingMark(topics, false)) {
            commands.add(PulsarAdminCommand.mark(topic));
            // If Pulsar drops or skips the ledger, the mark has loaded the topic as one without transactions.
            commands.add(PulsarAdminCommand.unload(topic));
        }
        if (!commands.isEmpty()) {
            remedies.add("make sure that " + PRECONDITION);
            remedies.add("stop the producers and consumers of the namespace, run all commands, then audit again");
        }
        List<String> terminated = needingMark(topics, true);
        if (!terminated.isEmpty()) {
            remedies.add(adviceOnTerminated(loss.part()) + ": " + String.join(", ", terminated));
        }
        if (!remedies.isEmpty()) {
            remedies.add(
                    "save this list first: it cannot be printed again once a load has made Pulsar drop the ledger");
            return new Step(String.join("; ", remedies), commands);
        }
        return loss.part() == Part.LAST_LEDGER
                ? new Step(
                        "no topic needs a mark; the next load of the snapshot topic removes the ledger",
                        List.of(PulsarAdminCommand.unload(loss.topic())))
                : new Step(
                        "delete the snapshot topic, but only if " + PRECONDITION
                                + ": any other broker would deliver aborted messages",
                        List.of(PulsarAdminCommand.deleteSnapshots(loss.topic())));
    }

    private static String adviceOnTerminated(Part part) {
        return part == Part.LAST_LEDGER
                ? "DO NOT consume these terminated topics, which cannot be marked and would deliver aborted messages"
                : "consume and delete these terminated topics, which cannot be marked (with"
                        + " autoSkipNonRecoverableData=true, they can deliver aborted messages)";
    }

    private static List<String> needingMark(List<LogReport> topics, boolean terminated) {
        return topics.stream()
                .filter(log -> log.snapshot().needsMark() && log.snapshot().terminated() == terminated)
                .map(LogReport::topic)
                .toList();
    }

    private static String namespaceOf(String topic) {
        return topic.replaceFirst("(?s)^persistent://([^/]+/[^/]+)/.*", "$1");
    }
}
