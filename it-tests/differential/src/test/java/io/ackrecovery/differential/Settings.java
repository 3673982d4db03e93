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

    private static final String CURSOR_WRITE_RATE = "managedLedgerDefaultMarkDeleteRateLimit";
    private static final boolean BATCH_INDEXES_BY_DEFAULT =
            new ServiceConfiguration().isAcknowledgmentAtBatchIndexLevelEnabled();

    /** Any three rounds in a row have the defaults, batch-index acknowledgement off, and on. */
    static Settings ofRound(long round) {
        if (round % 3 == 0) {
            return DEFAULTS;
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
        return new Settings(lines);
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
