package io.ackrecovery.faults;

import java.util.List;
import java.util.stream.Stream;

/**
 * How two bookies lose their disks in a {@link Drill}. Any six seeds in a row have each fate with and without a crash.
 *
 * @param brokerCrashes whether a broker dies with them, and so leaves its ledgers open
 * @param hasSegments whether snapshots have segments
 * @param repairIsKilled whether the broker that runs the repair dies after the first change
 */
record Disaster(Fate fate, boolean brokerCrashes, boolean hasSegments, boolean repairIsKilled) {

    /** Lines of {@code broker.conf}. Topics retain all messages, so that they can be read again. */
    static final List<String> RETENTION = List.of("defaultRetentionTimeInMinutes=60", "defaultRetentionSizeInMB=100");

    enum Fate {
        /** Their machines return under new ids, after the repair. */
        GONE,
        /** Under their old ids, before the repair. */
        BACK_EMPTY,
        /** After the repair. */
        BACK_WITH_DATA,
        /** Empty and under their old ids, after the repair and a restart of the brokers. */
        BACK_AFTER_RESTART,
        /** Empty, with their cookies and the data integrity check, before the diagnosis. */
        BACK_WITH_CHECK
    }

    static Disaster of(long seed, Loss loss) {
        int turn = (int) ((seed - 1) % 6);
        return new Disaster(
                switch (loss) {
                    case TWO_VOLUMES -> Fate.BACK_AFTER_RESTART;
                    case TWO_CHECKED_VOLUMES -> Fate.BACK_WITH_CHECK;
                    default -> Fate.values()[turn % 3];
                },
                turn % 2 == 0,
                turn == 2 || turn == 3,
                turn == 5);
    }

    /** Lines of {@code broker.conf}. */
    List<String> settings() {
        return Stream.concat(
                        RETENTION.stream(),
                        Stream.of(
                                "transactionBufferSegmentedSnapshotEnabled=" + hasSegments,
                                // A compaction lets Pulsar delete segments that are in use, which the final audit would
                                // report.
                                "brokerServiceCompactionMonitorIntervalInSeconds=" + (hasSegments ? 0 : 60),
                                // Two aborts fill a segment.
                                "transactionBufferSnapshotSegmentSize=" + (8 + Application.RESULTS.length() + 2 * 3)))
                .toList();
    }
}
