package io.ackrecovery.pulsar.repair;

import io.ackrecovery.admin.TermNames;
import io.ackrecovery.admin.diagnose.Diagnosis;
import io.ackrecovery.store.internal.Advice;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The answer about a repair; openapi.json describes the fields. Lists are cut off at {@link #MAX_LISTED}.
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
        List<String> consequences,
        List<String> steps,
        List<String> problems,
        List<Diagnosis.Step> next) {

    private static final int MAX_LISTED = 1_000;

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

        static Loss of(Damage damage, String topic) {
            return new Loss(
                    TermNames.of(damage.kind()),
                    topic,
                    1,
                    damage.entries().stream()
                            .mapToLong(ledger -> ledger.gone().cardinality())
                            .sum(),
                    damage.entries().stream()
                            .filter(ledger -> ledger.end() == LedgerLoss.End.LOST)
                            .count(),
                    damage.cursors().size(),
                    damage.compacted().isPresent() ? 1 : 0,
                    damage.schemas().size());
        }

        Loss plus(Loss other) {
            return new Loss(
                    kind,
                    topic,
                    logs + other.logs,
                    entries + other.entries,
                    ends + other.ends,
                    cursors + other.cursors,
                    compacted + other.compacted,
                    schemas + other.schemas);
        }
    }

    static RepairReport running(String id, String progress) {
        return new RepairReport(
                id,
                TermNames.of(State.RUNNING),
                progress,
                0,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of());
    }

    static RepairReport of(String id, State state, int logs, Plan plan, List<String> problems, List<Advice.Step> next) {
        return new RepairReport(
                id,
                TermNames.of(state),
                "",
                logs,
                sum(plan, all -> "").toList(),
                sum(plan, Damage::topic)
                        .sorted(Comparator.comparingLong(Loss::entries).reversed())
                        .limit(MAX_LISTED)
                        .toList(),
                plan.consequences(),
                plan.steps(),
                problems.stream().limit(MAX_LISTED).toList(),
                next.stream()
                        .limit(MAX_LISTED)
                        .map(step -> new Diagnosis.Step(step.text(), step.command()))
                        .toList());
    }

    private static Stream<Loss> sum(Plan plan, Function<Damage, String> topic) {
        Map<List<String>, Loss> sums = new LinkedHashMap<>();
        plan.damaged().stream()
                .filter(Damage::isAny)
                .sorted(Comparator.comparing(Damage::kind))
                .map(damage -> Loss.of(damage, topic.apply(damage)))
                .forEach(loss -> sums.merge(List.of(loss.kind(), loss.topic()), loss, Loss::plus));
        return sums.values().stream();
    }
}
