package io.ackrecovery.operations.advice;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice.Log;
import io.ackrecovery.operations.advice.Advice.Step;
import io.ackrecovery.operations.advice.BookieAdvice.Disks;
import io.ackrecovery.store.internal.CleanUp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of {@link Advice} about a recovery that has failed. */
public final class FailureAdvice {

    /**
     * What is known about a failure.
     *
     * @param isRetrying whether a broker keeps trying by itself
     */
    public record Known(
            boolean isRetrying,
            boolean isSkippable,
            @Nullable Long ledger,
            Disks disks,
            CleanUp cleanUp) {
        public Known(boolean isRetrying, boolean isSkippable, @Nullable Long ledger) {
            this(isRetrying, isSkippable, ledger, Disks.UNKNOWN, CleanUp.UNKNOWN);
        }

        /** For a tool that has read the log itself, and has no status of a recovery. */
        public static Known offline(Problem problem, @Nullable Long ledger) {
            return new Known(false, problem == Problem.LOST || problem == Problem.MALFORMED, ledger);
        }
    }

    private static final String INSTEAD_OF_REPAIR =
            "If the bookies have lost only single entries, or the repair refuses, skip the data for good.";

    private static final Step SKIP_LATER = Step.of(
            "If the bookies have lost only single entries, diagnose again for a skip. It is possible after ten attempts"
                    + " by default, but never in the last ledger of a log.");

    private FailureAdvice() {}

    /** For a recovery that has failed, or would fail. */
    public static Advice of(Problem problem, Log log, Known known) {
        if (known.isRetrying()) {
            return new Advice(whileRetrying(problem, log, known));
        }
        List<Step> steps = new ArrayList<>();
        steps.add(new Step(
                        problem == Problem.UNAVAILABLE && known.disks().areBroken()
                                ? BookieAdvice.toRestore(known.disks()).action() + " Then retry."
                                : beforeRetry(
                                        problem, known.ledger() == null ? "the ledger" : "ledger " + known.ledger()),
                        log.kind() == LogKind.PENDING_ACKS && log.topic() != null
                                ? List.of(Advice.RECONNECT)
                                : List.of(),
                        log.command("retry"))
                .running(Action.on(Action.Name.RETRY, log)));
        if (known.disks().callForRepair(problem)) {
            steps.add(BookieAdvice.REPAIR);
            if (known.disks() == Disks.UNREADABLE && known.isSkippable()) {
                steps.add(Step.toSkip(INSTEAD_OF_REPAIR, log, false, known.cleanUp()));
            }
        } else if (known.isSkippable()) {
            steps.add(Step.toSkip("If no retry can help, skip the data for good.", log, false, known.cleanUp()));
        }
        return new Advice(steps);
    }

    private static String beforeRetry(Problem problem, String ledger) {
        return switch (problem) {
            case LOST ->
                "If you can restore " + ledger
                        + ", do that and retry (a deleted ledger needs a backup of both the metadata store and the bookies).";
            case DAMAGED -> "If you have an intact copy of " + ledger + ", restore it on its bookies and retry.";
            case MALFORMED ->
                "Save the entry with inspect --entry. If a newer broker has written it, upgrade and retry.";
            case REFUSED -> "Correct managedLedgerPassword, the digest type or the path, then retry.";
            case UNAVAILABLE, SNAPSHOT_UNAVAILABLE ->
                "Restore access to the bookies and the metadata store, then retry.";
            case MOVED -> "If the new owner of the log does not serve the topic, retry.";
            case OTHER ->
                "This failure is unknown. If the error names a setting, correct it; otherwise report a bug. Then retry.";
        };
    }

    private static List<Step> whileRetrying(Problem problem, Log log, Known known) {
        return switch (problem) {
            case SNAPSHOT_UNAVAILABLE -> {
                String command = log.command("skip --snapshot");
                yield List.of(
                        new Step(
                                        "If that takes too long, read the whole topic instead.",
                                        Advice.beforeSkipOfSnapshot(),
                                        command == null ? null : command + " --yes",
                                        List.of(),
                                        log,
                                        null)
                                .running(Action.on(Action.Name.SKIP, log)),
                        BookieAdvice.REPAIR);
            }
            case UNAVAILABLE -> whileUnavailable(log, known);
            default -> List.of(Advice.forBlockedThread());
        };
    }

    private static List<Step> whileUnavailable(Log log, Known known) {
        Step restore = BookieAdvice.toRestore(known.disks());
        if (known.disks() == Disks.UNREADABLE) {
            return List.of(
                    restore,
                    BookieAdvice.REPAIR,
                    known.isSkippable() ? Step.toSkip(INSTEAD_OF_REPAIR, log, true, known.cleanUp()) : SKIP_LATER);
        }
        return List.of(
                restore,
                known.isSkippable() && known.disks() == Disks.UNKNOWN
                        ? Step.toSkip(
                                "If its storage is gone for good, skip the unavailable entries.",
                                log,
                                true,
                                known.cleanUp())
                        : BookieAdvice.REPAIR);
    }
}
