package io.ackrecovery.pulsar.checkpoint;

import static io.ackrecovery.pulsar.checkpoint.TestRecords.commit;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.commitUpTo;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.decode;
import static io.ackrecovery.pulsar.checkpoint.TestSummaries.addAfterSeek;
import static io.ackrecovery.pulsar.checkpoint.TestSummaries.addAll;
import static io.ackrecovery.pulsar.checkpoint.TestSummaries.seekFilter;
import static io.ackrecovery.pulsar.checkpoint.TestSummaries.summary;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.ackrecovery.pulsar.checkpoint.LogSummary.SeekFilter;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pulsar's own handle replays the repair of a seek, alone and behind the entries that it replaces. */
@Tag("slow")
class SeekRepairSimulationTest {
    @Test
    void aRepairKeepsWhatTheHandleHadAndDoesNoHarmBeforeItsTrim() throws Exception {
        long[] seeds = LogSummarySimulationTest.seeds();
        int compared = 0;
        for (long seed : seeds) {
            compared += repair(seed) ? 1 : 0;
        }
        assertThat(compared).isGreaterThanOrEqualTo(seeds.length / 3);
    }

    /** Returns whether there was a repair to compare. */
    private static boolean repair(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        ConflictingRecords records = new ConflictingRecords(random);
        List<AckedPosition> messages = records.messages();
        List<PendingAckRecord> log = new ArrayList<>();
        FakeCursor cursor = new FakeCursor();
        cursor.hasBatchIndexes = seed % 2 == 0;
        StockHandle live = new StockHandle(cursor);
        boolean isSound = true;
        for (PendingAckRecord request : records.next(random.nextInt(2, 20))) {
            List<PendingAckRecord> logged = logged(request, live, cursor);
            isSound &= live.replay(logged);
            log.addAll(logged);
        }
        cursor.seek(random.nextBoolean() ? 0 : records.entry());
        FakeCursor stored = cursor.copy();
        CommitsAfterSeek commits = TestSummaries.noCommits();
        SeekFilter seek = seekFilter(new SubscriptionCursor(stored.cursor()), commits);
        LogSummary summary = summary(-1, seek, 1 << 20);
        addAll(summary, log, () -> random.nextInt(6) == 0);
        isSound &= live.hasSingleHolders(messages);
        Set<AckedPosition> committed = new HashSet<>();
        for (PendingAckRecord request : records.next(random.nextInt(6))) {
            TxnId id = request.txnId();
            List<PendingAckRecord> logged = logged(request, live, cursor);
            if (logged.contains(commit(id))) {
                commits.add(id, live.of(id));
                messages.stream()
                        .filter(message -> live.holders(message).contains(id))
                        .forEach(committed::add);
            }
            isSound &= live.replay(logged)
                    && live.hasSingleHolders(messages)
                    && committed.stream()
                            .allMatch(message -> live.holders(message).isEmpty());
            addAfterSeek(summary, logged);
            log.addAll(logged);
        }
        summary.dropRefused(live);
        List<PendingAckRecord> repair =
                summary.hasUndone() ? decode(summary.finish().orElse(List.of())) : List.of();
        FakeCursor loaded = random.nextBoolean() ? stored : cursor;
        StockHandle stock = new StockHandle(loaded.copy());
        if (!isSound || repair.isEmpty() || !stock.replay(log)) {
            return false;
        }

        boolean dropsList = repair.stream().anyMatch(record -> isOvertaken(record, messages, loaded));
        StockHandle trimmed = new StockHandle(loaded.copy());
        StockHandle crashed = new StockHandle(loaded.copy());
        Supplier<String> description =
                () -> "seed %d, cursor %s%nlog: %s%nrepair: %s".formatted(seed, loaded, log, repair);
        assertThat(trimmed.replay(repair) && crashed.replay(log) && crashed.replay(repair))
                .as(description)
                .isTrue();
        for (AckedPosition message : messages) {
            Fate right = Fate.of(message, live).right(committed.contains(message));
            if (!dropsList) {
                assertThat(Fate.of(message, trimmed)).as(description).isEqualTo(right);
            }
            assertThat(Fate.of(message, crashed))
                    .as(description)
                    .matches(fate -> fate.isBetween(right, Fate.of(message, stock)));
        }
        return true;
    }

    /** What a broker writes with the guard {@code logged-refusal}. Without a holder, a commit is individual. */
    private static List<PendingAckRecord> logged(PendingAckRecord request, StockHandle live, FakeCursor cursor) {
        if (request instanceof PendingAckRecord.CumulativeAck ack
                && ack.position().entryId() <= cursor.markDelete) {
            return List.of();
        }
        TxnId id = request.txnId();
        return List.of(request.equals(commitUpTo(id)) && live.cumulativeHolder().isEmpty() ? commit(id) : request);
    }

    /** Pulsar drops a record of which the cursor has only some messages. */
    private static boolean isOvertaken(PendingAckRecord record, List<AckedPosition> messages, FakeCursor cursor) {
        SubscriptionCursor subscription = new SubscriptionCursor(cursor.cursor());
        return messages.stream()
                        .filter(message -> StockHandle.covers(AckSets.positionsOf(record).stream(), message))
                        .map(message ->
                                StockHandle.covers(subscription.acknowledged(message.position()).stream(), message))
                        .distinct()
                        .count()
                > 1;
    }

    private record Fate(boolean isAcknowledged, boolean isWithheld, Set<TxnId> holders) {
        static Fate of(AckedPosition message, StockHandle handle) {
            return new Fate(handle.isAcknowledged(message), handle.isWithheld(message), handle.holders(message));
        }

        /** The live handle also withholds parts that were aborted, or that the seek has brought back. */
        Fate right(boolean isCommitted) {
            return new Fate(isAcknowledged, isAcknowledged || isCommitted || !holders.isEmpty(), holders);
        }

        boolean isBetween(Fate right, Fate stock) {
            return (isAcknowledged == right.isAcknowledged || isAcknowledged == stock.isAcknowledged)
                    && (isWithheld == right.isWithheld || isWithheld == stock.isWithheld)
                    && holders.containsAll(Sets.intersection(right.holders, stock.holders))
                    && Sets.union(right.holders, stock.holders).containsAll(holders);
        }
    }
}
