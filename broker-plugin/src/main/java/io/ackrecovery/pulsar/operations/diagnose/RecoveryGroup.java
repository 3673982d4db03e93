package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recoveries with the same cause, in a size that does not grow with their number. Brokers exchange this as JSON.
 *
 * @param problem null if the recoveries are slow, and have not failed
 * @param since the earliest beginning, in milliseconds since 1970
 * @param examples the first recoveries by the name of the log, so that each broker gives the same steps
 * @param further the next ones, which get their commands too
 * @param bookies the bookies that store the unavailable entries, if known
 */
record RecoveryGroup(
        boolean stopped,
        @Nullable Problem problem,
        int count,
        long since,
        List<RecoveryFacts> examples,
        List<RecoveryFacts> further,
        List<String> bookies) {

    static final int MAX_EXAMPLES = 3;
    static final int MAX_LISTED = LedgerChecks.MAX_RECOVERIES;

    private static final Comparator<RecoveryGroup> WORST_FIRST = Comparator.comparing(
                    (RecoveryGroup group) -> !group.stopped)
            .thenComparing(RecoveryGroup::problem, Comparator.nullsLast(Comparator.naturalOrder()))
            .thenComparing(RecoveryGroup::concernsTieredStorage)
            .thenComparing(RecoveryGroup::waitsForOwner)
            .thenComparing(RecoveryGroup::lacksBookies)
            .thenComparing(RecoveryGroup::lacksPolicies)
            .thenComparing(RecoveryGroup::servesConsumers);

    static RecoveryGroup of(RecoveryFacts recovery) {
        RecoveryFacts.Failure failure = recovery.failure();
        return new RecoveryGroup(
                recovery.phase() == RecoveryPhase.STOPPED,
                failure == null ? null : failure.problem(),
                1,
                recovery.since(),
                List.of(recovery),
                List.of(),
                failure == null ? List.of() : failure.bookies());
    }

    /** One group for each cause, the worst first. */
    static List<RecoveryGroup> merge(Stream<RecoveryGroup> groups) {
        Map<RecoveryGroup, RecoveryGroup> byCause = new TreeMap<>(WORST_FIRST);
        groups.forEach(group -> byCause.merge(group, group, RecoveryGroup::and));
        return List.copyOf(byCause.values());
    }

    /** The examples, and then the further recoveries. */
    List<RecoveryFacts> listed() {
        return Stream.concat(examples.stream(), further.stream()).toList();
    }

    /** Replaces what is {@link #listed}. */
    RecoveryGroup with(List<RecoveryFacts> listed) {
        return new RecoveryGroup(
                stopped,
                problem,
                count,
                since,
                listed.stream().limit(MAX_EXAMPLES).toList(),
                listed.stream().limit(MAX_LISTED).skip(MAX_EXAMPLES).toList(),
                bookies);
    }

    /** A group has either only coordinators, or topics and subscriptions. */
    boolean hasCoordinators() {
        return LogKind.of(examples.get(0).log()) == LogKind.COORDINATOR;
    }

    boolean waitsForOwner() {
        return examples.stream().anyMatch(RecoveryFacts::waitsForOwner);
    }

    boolean lacksBookies() {
        return examples.stream()
                .allMatch(each -> each.failure() != null && each.failure().lacksBookies());
    }

    boolean lacksPolicies() {
        return examples.stream().allMatch(RecoveryFacts::lacksPolicies);
    }

    boolean servesConsumers() {
        return examples.stream().allMatch(RecoveryFacts::servesConsumers);
    }

    private boolean concernsTieredStorage() {
        return examples.stream()
                .anyMatch(each -> each.failure() == null
                        ? each.waitsForTieredStorage()
                        : each.failure().tieredStorage() != null);
    }

    private RecoveryGroup and(RecoveryGroup other) {
        return new RecoveryGroup(
                        stopped,
                        problem,
                        count + other.count,
                        Math.min(since, other.since),
                        List.of(),
                        List.of(),
                        Stream.concat(bookies.stream(), other.bookies.stream())
                                .distinct()
                                .sorted()
                                .toList())
                .with(Stream.concat(listed().stream(), other.listed().stream())
                        .sorted(Comparator.comparing(RecoveryFacts::log))
                        .toList());
    }
}
