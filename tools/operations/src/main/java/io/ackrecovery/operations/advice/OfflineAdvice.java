package io.ackrecovery.operations.advice;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.internal.PartitionedSegments;
import io.ackrecovery.log.internal.offload.TieredStorage;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BKException;

/** Advice in reports that are made without a broker. */
public final class OfflineAdvice {

    /** Takes the place of the step for bookies if nothing shows a fault of one. */
    public static final String UNKNOWN_CAUSE = "The cause is not known: no bookie was found down or silent."
            + " The error ends with its innermost message. Correct what that names, then retry.";

    private static final Set<Integer> OF_SILENT_BOOKIE =
            Set.of(BKException.Code.BookieHandleNotAvailableException, BKException.Code.TimeoutException);

    private static final int MAX_CAUSES = 20;

    private OfflineAdvice() {}

    /** The advice for a failure as one text, without commands. */
    public static String of(Throwable cause, LogKind kind) {
        return text(steps(cause, kind));
    }

    public static String text(List<String> steps) {
        return String.join(" ", steps);
    }

    /** The text of each step. */
    public static List<String> steps(Throwable cause, LogKind kind) {
        return steps(cause, kind, false);
    }

    /** @param isBookieDown whether the bookies have shown that one is down or does not answer */
    public static List<String> steps(Throwable cause, LogKind kind, boolean isBookieDown) {
        if (cause.getCause() instanceof PartitionedSegments) {
            return List.of("Load the topic with pulsar-admin ack-recovery skip --snapshot.");
        }
        if (!isBookieDown && isUnexplained(cause)) {
            return List.of(UNKNOWN_CAUSE);
        }
        Problem problem = Problem.of(cause);
        Optional<String> tiered = TieredStorage.of(cause);
        if (tiered.isPresent()) {
            return List.of(
                    problem == Problem.REFUSED
                            ? TieredStorageAdvice.WITHOUT_BROKER
                            : new TieredStorageAdvice(tiered.get()).toRestore().text());
        }
        Long ledger = cause instanceof LogLoss loss && loss.gap() != null
                ? (Long) loss.gap().first().ledgerId()
                : null;
        return FailureAdvice.of(problem, Advice.Log.unnamed(kind), FailureAdvice.Known.offline(problem, ledger))
                .steps()
                .stream()
                .map(Advice.Step::text)
                .toList();
    }

    /** Whether data is unavailable, and the failure shows neither tiered storage nor a bookie that does not answer. */
    public static boolean isUnexplained(Throwable failure) {
        return Problem.of(failure) == Problem.UNAVAILABLE
                && TieredStorage.of(failure).isEmpty()
                && Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .noneMatch(cause ->
                                cause instanceof BKException read && OF_SILENT_BOOKIE.contains(read.getCode()));
    }

    /** The text of a failure, with the innermost message if {@link #UNKNOWN_CAUSE} can refer to that. */
    public static String error(Throwable failure) {
        return isUnexplained(failure) ? Causes.textWithInnermost(failure) : Causes.text(failure);
    }

    /** Deletes a log that nothing uses; empty if Pulsar's tools cannot address it, because it is in no namespace. */
    public static Optional<String> deleteLog(String log) {
        return TopicNames.topicOf(log)
                .filter(topic -> !TopicNames.localName(topic).contains("/"))
                .map(topic -> AdminCommands.onTopic("topics delete", topic));
    }
}
