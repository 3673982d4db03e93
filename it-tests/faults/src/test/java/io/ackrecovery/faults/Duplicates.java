package io.ackrecovery.faults;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Attributes each further result of an input to its cause. */
final class Duplicates {

    /** A stock broker has all of them but the last. */
    enum Cause {
        /** The producer lost its connection before the receipt, and sent the same message again. */
        RESENT,
        /** Flink's source reconnected, and emitted again what it had not acknowledged yet, without a restore. */
        SOURCE_RECONNECTED,
        /** A transaction acknowledged a message again that had completed its batch. Pulsar misses that conflict. */
        LAST_OF_BATCH,
        UNKNOWN
    }

    private Duplicates() {}

    /** @param results in the order of the output topic */
    static Map<Cause, List<Result>> of(RealApplication application, Set<MessageKey> inputs, List<Result> results) {
        Map<Cause, List<Result>> duplicates = new EnumMap<>(Cause.class);
        Map<MessageKey, List<Result>> earlier = new HashMap<>();
        for (Result result : results) {
            List<Result> ofInput = earlier.computeIfAbsent(result.input(), input -> new ArrayList<>());
            if (!ofInput.isEmpty()) {
                Cause cause = Cause.UNKNOWN;
                if (ofInput.stream().anyMatch(result::isCopyOf)) {
                    cause = Cause.RESENT;
                } else if (application == RealApplication.FLINK) {
                    cause = isAgainFromSource(result, results) ? Cause.SOURCE_RECONNECTED : cause;
                } else if (ofInput.get(0).transaction().equals(result.transaction())
                        && isBatchComplete(result, inputs, results)) {
                    cause = Cause.LAST_OF_BATCH;
                }
                duplicates.computeIfAbsent(cause, unused -> new ArrayList<>()).add(result);
            }
            ofInput.add(result);
        }
        return duplicates;
    }

    /**
     * Whether the source went back within one run. A restore from a checkpoint that lies after such a step continues
     * from there, so the next run repeats the rest.
     */
    private static boolean isAgainFromSource(Result duplicate, List<Result> results) {
        Result previous = null;
        boolean wentBack = false;
        MessageKey highest = null;
        for (Result result : results) {
            if (highest == null || result.input().compareTo(highest) > 0) {
                highest = result.input();
                wentBack = false;
            } else if (result.input().compareTo(previous.input()) <= 0) {
                wentBack = result.run().equals(previous.run());
            }
            if (result.equals(duplicate)) {
                break;
            }
            previous = result;
        }
        return wentBack;
    }

    /** Whether each message of the batch has a result in this transaction, or in an earlier one. */
    private static boolean isBatchComplete(Result duplicate, Set<MessageKey> inputs, List<Result> results) {
        MessageKey batch = duplicate.input().firstOfBatch();
        return inputs.stream()
                .filter(input -> input.firstOfBatch().equals(batch))
                .allMatch(input -> results.stream()
                        .filter(result -> result.input().equals(input))
                        .anyMatch(result -> result.at() <= duplicate.at()
                                || result.transaction().equals(duplicate.transaction())));
    }
}
