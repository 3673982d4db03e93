package io.ackrecovery.faults;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.apache.pulsar.broker.ServiceConfiguration;

/**
 * Chooses lines for {@code broker.conf}, without drawing from the random numbers of the {@link Schedule}. Of the seeds
 * 1 to 3, 4 to 6 and so on, the first keeps the defaults of the Pulsar line, and the others divide the variations
 * between them.
 */
final class SeededSettings {

    private static final String BATCH_INDEXES = "acknowledgmentAtBatchIndexLevelEnabled=";

    private static final List<String> BATCHED_COORDINATOR =
            List.of("transactionLogBatchedWriteEnabled=true", "transactionLogBatchedWriteMaxDelayInMillis=20");

    /** Delays are such that the slow application fills batches. */
    private static final List<List<String>> VARIATIONS = List.of(
            BATCHED_COORDINATOR,
            List.of(
                    "transactionPendingAckBatchedWriteEnabled=true",
                    "transactionPendingAckBatchedWriteMaxDelayInMillis=20"),
            // No segment gets full: Pulsar can read one only on the broker that owns it. See ForeignSegmentIT.
            List.of("transactionBufferSegmentedSnapshotEnabled=true"),
            List.of("transactionBufferSnapshotMinTimeInMillis=120000"),
            List.of("brokerDeduplicationEnabled=true"),
            List.of("bookkeeperUseV2WireProtocol=false"),
            List.of("ackRecoveryBrokerKeepIdleLogsClosed=true"),
            List.of("ackRecoveryCheckpointForSize=false"));

    private SeededSettings() {}

    /** @param changesProvider with batched writes, the stock coordinators of that fault abort committed transactions */
    static List<String> of(long seed, boolean changesProvider) {
        long place = (seed - 1) % 3;
        if (place == 0) {
            return List.of();
        }
        List<List<String>> variations = new ArrayList<>(VARIATIONS);
        // The first numbers of a Random hardly differ between small seeds.
        Collections.shuffle(variations, new Random(new SplittableRandom(seed - place).nextLong()));
        int half = variations.size() / 2;
        List<String> lines = new ArrayList<>(List.of(BATCH_INDEXES + (place == 1)));
        variations.stream().skip((place - 1) * half).limit(half).forEach(lines::addAll);
        if (changesProvider) {
            lines.removeAll(BATCHED_COORDINATOR);
        }
        return lines;
    }

    /** Whether brokers of this line with these settings remember acknowledgements of parts of a batch. */
    static boolean storesBatchIndexes(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(BATCH_INDEXES))
                .map(line -> Boolean.parseBoolean(
                        line.substring(BATCH_INDEXES.length()).strip()))
                .reduce((earlier, later) -> later)
                .orElseGet(() -> new ServiceConfiguration().isAcknowledgmentAtBatchIndexLevelEnabled());
    }
}
