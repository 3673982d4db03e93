package io.ackrecovery.pulsar.checkpoint;

import static io.ackrecovery.pulsar.checkpoint.TestRecords.decode;
import static io.ackrecovery.pulsar.checkpoint.TestSummaries.addAll;
import static io.ackrecovery.pulsar.checkpoint.TestSummaries.summary;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.pulsar.checkpoint.LogSummary.SeekFilter;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pulsar's own handle replays logs with many conflicts, and their checkpoints. */
@Tag("slow")
class LogSummarySimulationTest {
    private static final long SEEDS =
            Long.getLong("simulation.seeds", Boolean.getBoolean("long.tests") ? 100_000 : 10_000);
    private static final Long SINGLE_SEED = Long.getLong("simulation.seed");

    private int compared;

    @Test
    void checkpointsChangeNoReplayEvenIfTheyAreInterrupted() throws Exception {
        for (long seed : seeds()) {
            checkpoints(seed);
        }
        assertThat(compared).isGreaterThanOrEqualTo(seeds().length / 2);
    }

    static long[] seeds() {
        return SINGLE_SEED == null ? LongStream.range(0, SEEDS).toArray() : new long[] {SINGLE_SEED};
    }

    private void checkpoints(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        ConflictingRecords records = new ConflictingRecords(random);
        int durable = random.nextInt(4) == 0 ? records.entry() : -1;
        List<PendingAckRecord> stock = new ArrayList<>();
        List<PendingAckRecord> ours = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            List<PendingAckRecord> appended = records.next(random.nextInt(1, 12));
            stock.addAll(appended);
            ours.addAll(appended);
            LogSummary summary = summary(durable, SeekFilter.NONE, random.nextBoolean() ? 200 : 1 << 20);
            addAll(summary, ours, () -> random.nextInt(6) == 0);
            List<byte[]> checkpoint = summary.finish().orElse(List.of());
            boolean isTrimmed = !checkpoint.isEmpty() && random.nextBoolean();
            if (isTrimmed) {
                // If the log's own cursor is rewound, the trimmed entries in its remaining ledgers come back.
                ours.subList(0, random.nextBoolean() ? ours.size() : random.nextInt(ours.size()))
                        .clear();
            }
            ours.addAll(decode(isTrimmed ? checkpoint : checkpoint.subList(0, random.nextInt(checkpoint.size() + 1))));

            FakeCursor cursor = new FakeCursor();
            cursor.hasBatchIndexes = seed % 2 == 0;
            new StockHandle(cursor).replay(stock.subList(0, random.nextInt(stock.size() + 1)));
            cursor.deleteUpTo(durable);
            while (random.nextInt(3) == 0) {
                AckedPosition ordinary = records.position();
                cursor.delete(ordinary.entryId(), ordinary.ackSet());
            }
            compare(seed, cursor, stock, ours);
        }
    }

    private void compare(long seed, FakeCursor cursor, List<PendingAckRecord> stock, List<PendingAckRecord> ours)
            throws Exception {
        StockHandle expected = new StockHandle(cursor.copy());
        if (!ours.equals(stock) && expected.replay(stock)) {
            StockHandle actual = new StockHandle(cursor.copy());
            assertThat(actual.replay(ours) ? actual.state() : null)
                    .as(() -> "seed %d, cursor %s%nstock: %s%nours: %s".formatted(seed, cursor, stock, ours))
                    .isEqualTo(expected.state());
            compared++;
        }
    }
}
