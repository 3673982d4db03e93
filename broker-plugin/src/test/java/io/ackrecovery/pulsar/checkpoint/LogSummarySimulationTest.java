package io.ackrecovery.pulsar.checkpoint;

import static io.ackrecovery.pulsar.checkpoint.TestRecords.decode;
import static io.ackrecovery.pulsar.checkpoint.TestSummaries.addAll;
import static io.ackrecovery.pulsar.checkpoint.TestSummaries.seekFilter;
import static io.ackrecovery.pulsar.checkpoint.TestSummaries.summary;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.ackrecovery.pulsar.checkpoint.LogSummary.SeekFilter;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Pulsar's own handle replays logs with many conflicts, and their checkpoints. */
class LogSummarySimulationTest {
    private static final long SEEDS =
            Long.getLong("simulation.seeds", Boolean.getBoolean("long.tests") ? 200_000 : 20_000);
    private static final Long SINGLE_SEED = Long.getLong("simulation.seed");

    private int compared;

    @Test
    void checkpointsChangeNoReplayEvenIfTheyAreInterrupted() throws Exception {
        for (long seed : seeds()) {
            checkpoints(seed);
        }
        assertThat(compared).isGreaterThanOrEqualTo(seeds().length / 2);
    }

    @Test
    void aRepairKeepsTheSeekAndTheOpenTransactionsAndDoesNoHarmBeforeItsTrim() throws Exception {
        for (long seed : seeds()) {
            repair(seed);
        }
        assertThat(compared).isGreaterThanOrEqualTo(seeds().length / 3);
    }

    private static long[] seeds() {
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
            addAll(summary, ours);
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

    private void repair(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        ConflictingRecords records = new ConflictingRecords(random);
        List<AckedPosition> messages = records.messages();
        List<PendingAckRecord> log = records.next(random.nextInt(2, 20));
        FakeCursor cursor = new FakeCursor();
        cursor.hasBatchIndexes = seed % 2 == 0;
        StockHandle live = new StockHandle(cursor);
        boolean isLoaded = live.replay(log);
        cursor.seek(random.nextBoolean() ? 0 : records.entry());
        // If Pulsar has given one message to two transactions, no state is right.
        if (!isLoaded
                || messages.stream().anyMatch(message -> live.holders(message).size() > 1)) {
            return;
        }
        List<PendingAckRecord> repair = repair(log, new SubscriptionCursor(cursor.cursor()), live);
        StockHandle stock = new StockHandle(cursor.copy());
        if (repair.isEmpty() || !stock.replay(log)) {
            return;
        }

        StockHandle trimmed = new StockHandle(cursor.copy());
        StockHandle crashed = new StockHandle(cursor.copy());
        Supplier<String> description =
                () -> "seed %d, cursor %s%nlog: %s%nrepair: %s".formatted(seed, cursor, log, repair);
        assertThat(trimmed.replay(repair) && crashed.replay(log) && crashed.replay(repair))
                .as(description)
                .isTrue();
        for (AckedPosition message : messages) {
            boolean isAcknowledged = live.isAcknowledged(message);
            Set<TxnId> holders = live.holders(message);
            boolean isWithheld = isAcknowledged || !holders.isEmpty();
            assertThat(trimmed.isAcknowledged(message)).as(description).isEqualTo(isAcknowledged);
            assertThat(trimmed.holders(message)).as(description).isEqualTo(holders);
            assertThat(trimmed.isWithheld(message)).as(description).isEqualTo(isWithheld);
            assertThat(crashed.isAcknowledged(message)).as(description).isEqualTo(stock.isAcknowledged(message));
            assertThat(crashed.holders(message))
                    .as(description)
                    .isIn(stock.holders(message), Sets.union(holders, stock.holders(message)));
            assertThat(crashed.isWithheld(message)).as(description).isIn(isWithheld, stock.isWithheld(message));
        }
        compared++;
    }

    /** Empty if there is nothing to repair, or the repair has to wait. */
    private static List<PendingAckRecord> repair(
            List<PendingAckRecord> log, SubscriptionCursor subscription, HeldAcks held) throws MalformedRecord {
        LogSummary summary = summary(-1, seekFilter(subscription), 1 << 20);
        addAll(summary, log);
        summary.dropRefused(held);
        return summary.hasUndone() ? decode(summary.finish().orElse(List.of())) : List.of();
    }
}
