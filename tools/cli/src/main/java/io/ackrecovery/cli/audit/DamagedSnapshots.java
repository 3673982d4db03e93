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
 * @param affectedTopics how many of the examined topics depend on it
 */
record DamagedSnapshots(
        String topic, long ledger, int affectedTopics, String effect, String remedy, List<String> commands) {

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
        List<String> unmarked = needingMark(topics, false);
        if (!unmarked.isEmpty()) {
            List<String> commands = new ArrayList<>();
            for (String topic : unmarked) {
                commands.add(PulsarAdminCommand.mark(topic));
                if (loss.part() == Part.LAST_LEDGER) {
                    // The first command may have loaded the topic as one without transactions.
                    commands.add(PulsarAdminCommand.unload(topic));
                }
            }
            String first = loss.part() == Part.LAST_LEDGER ? "stop the consumers, " : "";
            return new Step(first + "mark the topics that have transactions, then audit again", commands);
        }
        List<String> terminated = needingMark(topics, true);
        if (!terminated.isEmpty()) {
            return new Step(
                    "terminated topics cannot be marked; consume and delete them, then audit again: "
                            + String.join(", ", terminated),
                    List.of());
        }
        if (!isComplete) {
            return new Step(
                    "the repair needs a verdict on every topic: audit the whole namespace " + namespaceOf(loss.topic()),
                    List.of());
        }
        return loss.part() == Part.LAST_LEDGER
                ? new Step(
                        "no topic needs a mark; the next load of the snapshot topic removes the ledger",
                        List.of(PulsarAdminCommand.unload(loss.topic())))
                : new Step(
                        "delete the snapshot topic, but only if every broker has the plug-in's transaction buffer:"
                                + " a stock broker would deliver aborted messages",
                        List.of(PulsarAdminCommand.deleteSnapshots(loss.topic())));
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
