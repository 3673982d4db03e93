package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.SnapshotDecoder.Snapshot;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SnapshotDecoderTest {

    private static final String TOPIC = "t/n/persistent/orders";

    private final Map<String, Snapshot> snapshots = new HashMap<>();

    private static ByteBuf message(String hex) {
        return SnapshotMessages.message(
                "persistent://t/n/orders", HexFormat.of().parseHex(hex));
    }

    /** Encoded by Pulsar 4.2.4, with two aborted transactions. */
    @Test
    void decodesTheSnapshotOfATopic() {
        SnapshotDecoder decoder = new SnapshotDecoder(false, snapshots);
        String snapshot = "0204a006060402100e0c0a00aab4de75f80a022e70657273697374656e743a2f2f742f6e2f6f7264657273";

        decoder.add(message(snapshot));
        assertThat(snapshots)
                .containsExactly(
                        Map.entry(TOPIC, new Snapshot(new LogPosition(700, 123_456_789), List.of(), Set.of(3L, 7L))));

        snapshots.clear();
        decoder.addCompacted(SnapshotMessages.compacted(message(snapshot)));
        assertThat(snapshots)
                .containsExactly(
                        Map.entry(TOPIC, new Snapshot(new LogPosition(700, 123_456_789), List.of(), Set.of(3L, 7L))));
    }

    /** Encoded by Pulsar 4.2.4. */
    @Test
    void decodesASnapshotWithoutAbortedTransactions() {
        new SnapshotDecoder(false, snapshots)
                .add(message("020001f80a022e70657273697374656e743a2f2f742f6e2f6f7264657273"));

        assertThat(snapshots)
                .containsExactly(Map.entry(TOPIC, new Snapshot(new LogPosition(700, -1), List.of(), Set.of())));
    }

    /** Encoded by Pulsar 4.2.4, with one segment and one aborted transaction. */
    @Test
    void decodesTheIndexesOfASegmentedSnapshot() {
        new SnapshotDecoder(true, snapshots)
                .add(message(
                        "020206040a080200020202040200aab4de75f80a022e70657273697374656e743a2f2f742f6e2f6f7264657273"));

        assertThat(snapshots)
                .containsExactly(Map.entry(
                        TOPIC,
                        new Snapshot(
                                new LogPosition(700, 123_456_789),
                                List.of(new SnapshotDecoder.Segment(new LogPosition(4, 5), 2)),
                                Set.of(2L))));
    }

    @Test
    void forgetsADeletedSnapshot() {
        snapshots.put(TOPIC, new Snapshot(new LogPosition(1, 1), List.of(), Set.of()));

        new SnapshotDecoder(false, snapshots).add(message(""));

        assertThat(snapshots).isEmpty();
    }
}
