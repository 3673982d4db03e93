package io.ackrecovery.cli.audit;

import io.ackrecovery.cli.audit.SnapshotReport.Loss;
import io.ackrecovery.log.bookkeeper.SnapshotDamage.Part;
import io.ackrecovery.operations.advice.AdminCommands;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.advice.SnapshotAdvice;
import io.ackrecovery.operations.advice.SnapshotAdvice.Procedure;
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
        List<String> toRepair = LogReport.toRepair(logs);
        List<DamagedSnapshots> all = new ArrayList<>();
        affected.forEach((loss, topics) -> {
            Procedure next = nextStep(
                    loss,
                    topics,
                    wholeNamespaces && !undecidedNamespaces.contains(namespaceOf(loss.topic())),
                    toRepair);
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

    private static Procedure nextStep(Loss loss, List<LogReport> topics, boolean isComplete, List<String> toRepair) {
        if (topics.stream().anyMatch(log -> !log.snapshot().toRepair().isEmpty())) {
            return new Procedure(BookieAdvice.toRepair(toRepair).text(), List.of(AdminCommands.repair(toRepair)));
        }
        return SnapshotAdvice.next(
                new SnapshotAdvice.Damage(
                        loss.topic(),
                        namespaceOf(loss.topic()),
                        loss.part(),
                        needingMark(topics, false),
                        needingMark(topics, true)),
                isComplete);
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
