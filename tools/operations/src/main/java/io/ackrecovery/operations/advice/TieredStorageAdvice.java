package io.ackrecovery.operations.advice;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of {@link Advice} about offloaded ledgers.
 *
 * @param storage as {@code tiered-storage/BUCKET}
 */
public record TieredStorageAdvice(String storage) {
    /** For the command line. */
    public static final String WITHOUT_BROKER = "Only a broker can read tiered storage, so this is no sign of damage."
            + " To check the log, let a broker load it, and diagnose its topic.";

    private static final String SHARED =
            "All buckets share the broker's offloader threads, so one that hangs holds up the"
                    + " others: docs/storage.md#a-bucket-hangs.";

    /** For a read that has not failed. A healthy one can take long, too. */
    public static Step whileWaiting() {
        return Step.of("If the replay does not advance within a minute, check every bucket that this broker reads. "
                + SHARED + " An unload would start the replay over.");
    }

    public Step toRestore() {
        return Step.of("Restore access to " + storage + ", unless the read has only timed out: check the offloader's"
                + " driver, endpoint and credentials, and that the ledger's objects exist. After a timeout, check every bucket. "
                + SHARED);
    }

    public Advice forRecovery(Problem problem, Advice.Log log, FailureAdvice.Known known) {
        List<Step> steps = new ArrayList<>();
        if (known.isRetrying()) {
            String afterChange = log.kind() == LogKind.TRANSACTION_BUFFER
                    ? " No retry is needed, also after a change of offload policies."
                    : " No retry is needed, but this log uses changed offload policies only after an unload.";
            steps.add(Step.of(toRestore().action() + afterChange));
        } else {
            String action = problem == Problem.REFUSED
                    ? "Give the brokers or the namespace an offloader that can read " + storage + "."
                    : toRestore().action();
            steps.add(new Step(
                    action + " Then retry.",
                    log.kind() == LogKind.PENDING_ACKS ? List.of(Advice.RECONNECT) : List.of(),
                    log.command("retry")));
        }
        if (known.isSkippable()) {
            steps.add(Step.toSkip(
                    "If the objects are gone for good, skip their entries.", log, known.isRetrying(), known.cleanUp()));
        }
        return new Advice(steps);
    }

    /** Why a search is incomplete, and how to complete it. */
    public String forSearch(String failure) {
        return "its offloaded ledgers and all later entries were left out (" + failure + "). "
                + toRestore().action() + " If only the topic has offload policies, set them for its namespace too,"
                + " but with the thresholds at -1, so that no other topic is offloaded."
                + " Then search again.";
    }
}
