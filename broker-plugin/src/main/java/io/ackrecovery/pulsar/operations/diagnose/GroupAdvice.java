package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.advice.SkipAdvice;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The steps for all recoveries of a group that have failed. */
record GroupAdvice(RecoveryGroup group, ClusterFacts seen) {

    Advice advice() {
        List<RecoveryFacts> listed = group.listed();
        List<Advice.Step> steps = new ArrayList<>(ofFirst(listed.get(0)));
        listed.stream()
                .skip(1)
                .flatMap(each -> stepsOf(each, failure(each)).stream())
                .filter(step -> step.skipsEntries() || step.equals(BookieAdvice.REPAIR))
                .forEach(steps::add);
        long skips = steps.stream().filter(Advice.Step::skipsEntries).count();
        // With a bookie that is down or broken, a log that is not listed may need a repair.
        boolean needOnlySkips =
                group.stopped() && skips == listed.size() && seen.suspects().isEmpty();
        if (needOnlySkips && group.hasCoordinators() && group.count() > RecoveryGroup.MAX_EXAMPLES) {
            // No client starts before all coordinators are back, so there is nothing to decide for each.
            steps.removeIf(Advice.Step::skipsEntries);
            steps.addAll(toSkipAll());
        } else if (skips > 0 && group.count() > listed.size()) {
            steps.addAll(needOnlySkips ? toSkipAll() : List.of(SkipAdvice.FOR_THE_REST));
        }
        return new Advice(steps);
    }

    /** The first step for a stopped recovery is its retry. */
    private List<Advice.Step> ofFirst(RecoveryFacts first) {
        if (!group.stopped() || group.count() == 1) {
            return stepsOf(first, failure(first));
        }
        List<Advice.Step> steps = new ArrayList<>(stepsOf(first, failure(first).withoutLedger()));
        steps.set(0, Advice.toRetryAll(steps.get(0)));
        return steps;
    }

    private List<Advice.Step> toSkipAll() {
        return SkipAdvice.ORDER.stream()
                .filter(kind -> (kind == LogKind.COORDINATOR) == group.hasCoordinators())
                .map(kind -> SkipAdvice.toSkipAll(kind, seen.cleanUp()))
                .toList();
    }

    private List<Advice.Step> stepsOf(RecoveryFacts recovery, RecoveryFacts.Failure failure) {
        return RecoveryFindings.advice(recovery, failure, seen.cleanUp()).steps();
    }

    private static RecoveryFacts.Failure failure(RecoveryFacts recovery) {
        return Objects.requireNonNull(recovery.failure());
    }
}
