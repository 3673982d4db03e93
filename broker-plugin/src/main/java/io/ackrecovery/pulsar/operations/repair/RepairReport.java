package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.admin.TermNames;
import io.ackrecovery.admin.diagnose.Diagnosis;
import io.ackrecovery.log.LogPosition;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The answer about a repair; openapi.json describes the fields. It names every topic with a loss or a candidate. Other lists are cut off.
 *
 * @param problems why the repair has not begun, has stopped, or is incomplete
 */
record RepairReport(
        String id,
        String state,
        String progress,
        int logs,
        List<Loss> totals,
        List<Loss> losses,
        List<String> mayBeCut,
        List<String> repairedEarlier,
        List<CandidateRow> candidates,
        List<String> consequences,
        List<String> steps,
        List<String> unrepaired,
        List<String> problems,
        List<Diagnosis.Step> next) {

    private static final int MAX_LISTED = 1_000;

    RepairReport {
        unrepaired = unrepaired.stream().limit(MAX_LISTED).toList();
        problems = problems.stream().limit(MAX_LISTED).toList();
        next = next.stream().limit(MAX_LISTED).toList();
    }

    enum State {
        RUNNING,
        PREVIEWED,
        /** Nothing was changed. */
        REFUSED,
        INCOMPLETE,
        REPAIRED
    }

    /**
     * The losses of one kind of log, in one topic or in all.
     *
     * @param topic empty in a total
     * @param ends the open ledgers after whose last known entry more may be lost
     */
    record Loss(String kind, String topic, int logs, long entries, long ends, int cursors, int compacted, int schemas) {

        /** Adds up parts of the same kind. A log can occur in several. */
        static Loss of(List<Damage> parts, String topic) {
            List<LedgerLoss> ledgers =
                    parts.stream().flatMap(part -> part.entries().stream()).toList();
            return new Loss(
                    TermNames.of(parts.get(0).kind()),
                    topic,
                    (int) parts.stream().map(Damage::log).distinct().count(),
                    ledgers.stream()
                            .mapToLong(ledger -> ledger.gone().cardinality())
                            .sum(),
                    ledgers.stream()
                            .filter(ledger -> ledger.end() == LedgerLoss.End.LOST)
                            .map(LedgerLoss::ledger)
                            .distinct()
                            .count(),
                    parts.stream().mapToInt(part -> part.cursors().size()).sum(),
                    (int) parts.stream().filter(Damage::hasLostCompacted).count(),
                    (int) parts.stream()
                            .flatMap(part -> part.schemas().stream())
                            .distinct()
                            .count());
        }

        private boolean hasKnownSize() {
            return ends == 0 && compacted == 0;
        }
    }

    /** A {@link Candidate}, and what the repair does with it. */
    record CandidateRow(
            String topic,
            long ledger,
            String created,
            long readableEntries,
            long lostEntries,
            @Nullable String lastMessage,
            String compactedTo,
            boolean inTopic,
            String choice) {

        static CandidateRow of(Damage topic, Candidate candidate) {
            return new CandidateRow(
                    topic.topic(),
                    candidate.id(),
                    candidate.created().truncatedTo(ChronoUnit.SECONDS).toString(),
                    candidate.readableEntries(),
                    candidate.ledger().gone().cardinality(),
                    candidate.lastMessage().map(LogPosition::toString).orElse(null),
                    candidate.compactedTo().toString(),
                    candidate.isListed(),
                    choiceOf(topic, candidate));
        }

        private static String choiceOf(Damage topic, Candidate candidate) {
            if (topic.is(Damage.Trait.CHOSEN)) {
                return new Choice(topic).adopts(candidate) ? "use" : "give_up";
            }
            return topic.compacted().isPresent() ? "replaced" : "open";
        }
    }

    static RepairReport running(String id, String progress) {
        List<String> none = List.of();
        String state = TermNames.of(State.RUNNING);
        return new RepairReport(
                id, state, progress, 0, List.of(), List.of(), none, none, List.of(), none, none, none, none, List.of());
    }

    static List<Loss> byKind(Plan plan) {
        return sum(plan, all -> "").toList();
    }

    /** Losses of unknown size come first, because a topic may have lost everything. */
    static List<Loss> byTopic(Plan plan) {
        return sum(plan, Damage::topic)
                .sorted(Comparator.comparing(Loss::hasKnownSize)
                        .thenComparing(Loss::entries, Comparator.reverseOrder()))
                .toList();
    }

    private static Stream<Loss> sum(Plan plan, Function<Damage, String> topic) {
        return plan.damaged().stream()
                .filter(Damage::isAny)
                .sorted(Comparator.comparing(Damage::kind).thenComparing(topic))
                .collect(Collectors.groupingBy(
                        each -> Map.entry(each.kind(), topic.apply(each)), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(parts -> Loss.of(parts, topic.apply(parts.get(0))));
    }
}
