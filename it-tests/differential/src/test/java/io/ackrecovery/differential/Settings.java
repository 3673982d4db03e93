package io.ackrecovery.differential;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.pulsar.broker.ServiceConfiguration;

/** The lines of {@code broker.conf} that differ from the defaults of the Pulsar line on the class path. */
record Settings(Map<String, String> lines) {

    static final Settings DEFAULTS = new Settings(Map.of());

    static final String BATCH_INDEXES = "acknowledgmentAtBatchIndexLevelEnabled";
    static final String MAX_RANGES = "managedLedgerMaxUnackedRangesToPersist";

    static final String REPLAY_ONLY = "ackRecoveryBrokerReplayOnly";
    private static final String CHECKPOINT_INTERVAL = "ackRecoveryCheckpointInterval";
    private static final String CURSOR_WRITE_RATE = "managedLedgerDefaultMarkDeleteRateLimit";
    private static final boolean BATCH_INDEXES_BY_DEFAULT =
            new ServiceConfiguration().isAcknowledgmentAtBatchIndexLevelEnabled();

    /** Twelve rounds in a row have each combination. The first has the defaults of both Pulsar and the plug-in. */
    static Settings ofRound(long round) {
        Map<String, String> lines = new TreeMap<>(ofPulsar(round));
        lines.putAll(ofPlugin(round));
        return new Settings(lines);
    }

    private static Map<String, String> ofPlugin(long round) {
        return switch ((int) (round % 4)) {
            case 0 -> Map.of();
            case 1 ->
                Map.ofEntries(
                        Map.entry("ackRecoveryCheckpointForSize", "true"),
                        Map.entry("ackRecoveryCheckpointMinEntries", "100"),
                        Map.entry(CHECKPOINT_INTERVAL, "100ms"));
            case 2 -> Map.of(REPLAY_ONLY, "true");
            // The default features, with the repair of a seek among the steps that follow it.
            default -> Map.of(CHECKPOINT_INTERVAL, "100ms");
        };
    }

    /** Any three rounds in a row have the defaults, batch-index acknowledgement off, and on. */
    private static Map<String, String> ofPulsar(long round) {
        if (round % 3 == 0) {
            return Map.of();
        }
        SplittableRandom random = new SplittableRandom(round);
        Map<String, String> lines = new TreeMap<>();
        lines.put(BATCH_INDEXES, Boolean.toString(round % 3 == 2));
        if (random.nextInt(3) > 0) {
            // Each acknowledgement is written, or only the first after a load.
            lines.put(CURSOR_WRITE_RATE, random.nextBoolean() ? "0" : "0.0001");
        }
        if (random.nextBoolean()) {
            lines.put("transactionPendingAckBatchedWriteEnabled", "true");
        }
        if (random.nextBoolean()) {
            lines.put(MAX_RANGES, "1");
            lines.put("managedLedgerMaxBatchDeletedIndexToPersist", "1");
        }
        if (random.nextInt(3) == 0) {
            lines.put("managedLedgerMaxEntriesPerLedger", "10");
            lines.put("managedLedgerMinLedgerRolloverTimeMinutes", "0");
        }
        return lines;
    }

    /** Whether the guards and the repair of seeks are off. */
    boolean replayOnly() {
        return lines.containsKey(REPLAY_ONLY);
    }

    boolean batchIndexes() {
        return lines.containsKey(BATCH_INDEXES)
                ? Boolean.parseBoolean(lines.get(BATCH_INDEXES))
                : BATCH_INDEXES_BY_DEFAULT;
    }

    boolean smallCursorLimits() {
        return lines.containsKey(MAX_RANGES);
    }

    boolean cursorWritesDependOnTime() {
        return !lines.containsKey(CURSOR_WRITE_RATE);
    }

    @Override
    public String toString() {
        return lines.isEmpty() ? "defaults" : lines.toString();
    }
}
