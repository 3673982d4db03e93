package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.RandomCoordinatorLog;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.CoordinatorTransactions;
import io.ackrecovery.store.record.CoordinatorRecord;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.replay.RecordHandler.Decoder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.EntryImpl;
import org.apache.pulsar.broker.transaction.recover.TransactionRecoverTrackerImpl;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionLogReplayCallback;
import org.apache.pulsar.transaction.coordinator.TransactionTimeoutTracker;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.impl.DisabledTxnLogBufferedWriterMetricsStats;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriterConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Pulsar's own store of a coordinator gets the same state from our replay of a log as from its own. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class CoordinatorHistoriesTest {

    private static final int HISTORIES = Boolean.getBoolean("long.tests") ? 10_000 : 2_000;
    private static final TransactionCoordinatorID ID = TransactionCoordinatorID.get(3);

    /**
     * @param unfinished number, status, partitions and the positions of the records
     * @param timeouts when open transactions are aborted
     * @param deleted records that the replay has deleted
     */
    private record State(
            Map<Long, List<Object>> unfinished, Map<Long, Long> timeouts, Set<String> deleted, long lastId) {}

    @Test
    void everyHistoryLeadsToTheSameState() throws Exception {
        int unfinished = 0;
        for (long seed = 0; seed < HISTORIES; seed++) {
            RandomCoordinatorLog log = new RandomCoordinatorLog(seed);
            State expected = new StockReplay(log).state();
            assertThat(new OurReplay(log).state()).as("seed %d", seed).isEqualTo(expected);
            unfinished += expected.unfinished().size();
        }
        assertThat(unfinished).isGreaterThan(HISTORIES);
    }

    /** Gives the records to the store one by one, as Pulsar does. */
    private static class StockReplay extends MLTransactionLogImpl {
        final RandomCoordinatorLog log;
        private final Set<String> deletions = new HashSet<>();

        StockReplay(RandomCoordinatorLog log) {
            super(
                    ID,
                    null,
                    new ManagedLedgerConfig(),
                    new TxnLogBufferedWriterConfig(),
                    null,
                    DisabledTxnLogBufferedWriterMetricsStats.DISABLED_BUFFERED_WRITER_METRICS);
            this.log = log;
        }

        @Override
        public void replayAsync(TransactionLogReplayCallback callback) {
            for (int entry = 0; entry < log.size(); entry++) {
                for (int index = 0; index < log.records(entry).size(); index++) {
                    if (!log.isDeleted(entry, index)) {
                        publish(callback, entry, index);
                    }
                }
            }
            callback.replayComplete();
        }

        final void publish(TransactionLogReplayCallback callback, int entry, int index) {
            callback.handleMetadataEntry(
                    log.position(entry, index), log.records(entry).get(index));
        }

        @Override
        public CompletableFuture<Void> deletePosition(List<Position> positions) {
            positions.forEach(position -> deletions.add(position.toString()));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> closeAsync() {
            return CompletableFuture.completedFuture(null);
        }

        /** The highest transaction number that the replay has found. */
        long highestId() {
            return 0;
        }

        State state() throws Exception {
            Timeouts timeouts = new Timeouts();
            MLTransactionSequenceIdGenerator ids = new MLTransactionSequenceIdGenerator();
            byte[] last = log.payload(log.size() - 1);
            ids.onManagedLedgerLastLedgerInitialize(
                            "log", () -> CompletableFuture.completedFuture(Optional.of(EntryImpl.create(7, 0, last))))
                    .get();
            MLTransactionMetadataStore store = new MLTransactionMetadataStore(ID, this, timeouts, ids, 0);
            store.init(new TransactionRecoverTrackerImpl(null, timeouts, ID.getId()))
                    .get();
            Map<Long, List<Object>> unfinished = new TreeMap<>();
            store.getTxnMetaMap()
                    .forEach((id, transaction) ->
                            unfinished.put(id, describe(transaction.getLeft(), transaction.getRight())));
            long lastId = Math.max(store.getCoordinatorStats().leastSigBits, highestId());
            store.closeAsync().get();
            return new State(unfinished, timeouts.byTransaction, deletions, lastId);
        }

        private static List<Object> describe(TxnMeta transaction, List<Position> records) {
            return List.of(
                    transaction.status(),
                    transaction.producedPartitions(),
                    transaction.ackedPartitions(),
                    transaction.getOpenTimestamp(),
                    transaction.getTimeoutAt(),
                    records.toString());
        }
    }

    /** Gives the store only the unfinished transactions. */
    private static final class OurReplay extends StockReplay implements CoordinatorTransactions.Owner {
        private final CoordinatorTransactions transactions = new CoordinatorTransactions(this);

        OurReplay(RandomCoordinatorLog log) {
            super(log);
        }

        @Override
        public void replayAsync(TransactionLogReplayCallback callback) {
            Decoder<List<CoordinatorRecord>> decoder = transactions.decoder();
            List<List<CoordinatorRecord>> entries = new ArrayList<>();
            for (int entry = 0; entry < log.size(); entry++) {
                if (log.records(entry).size() > 1 || !log.isDeleted(entry, 0)) {
                    entries.add(decode(decoder, entry));
                }
            }
            transactions.apply(entries);
            transactions
                    .finish()
                    .forEach(transaction -> transaction
                            .records()
                            .forEach(record -> publish(callback, entryOf(record), record.index())));
            callback.replayComplete();
        }

        private List<CoordinatorRecord> decode(Decoder<List<CoordinatorRecord>> decoder, int entry) {
            try {
                return decoder.decode(new LogEntry(new LogPosition(7, entry), log.payload(entry)));
            } catch (MalformedRecord impossible) {
                throw new AssertionError(impossible);
            }
        }

        private static int entryOf(CoordinatorRecord record) {
            return (int) record.entry().position().entryId();
        }

        @Override
        public boolean isDeleted(CoordinatorRecord record) {
            return log.isDeleted(entryOf(record), record.index());
        }

        @Override
        public void delete(List<CoordinatorRecord> records) {
            deletePosition(records.stream()
                    .map(record -> log.position(entryOf(record), record.index()))
                    .toList());
        }

        @Override
        public void deleteBefore(LogPosition needed) {
            for (int entry = 0; entry < needed.entryId(); entry++) {
                for (int index = 0; index < log.records(entry).size(); index++) {
                    if (!log.isDeleted(entry, index)) {
                        deletePosition(List.of(log.position(entry, index)));
                    }
                }
            }
        }

        @Override
        long highestId() {
            return transactions.highestId();
        }
    }

    private static final class Timeouts implements TransactionTimeoutTracker {
        private final Map<Long, Long> byTransaction = new TreeMap<>();

        @Override
        public void addTransaction(long id, long timeout) {
            throw new AssertionError("no transaction begins");
        }

        @Override
        public void replayAddTransaction(long id, long timeout) {
            byTransaction.put(id, timeout);
        }

        @Override
        public void start() {}

        @Override
        public void close() {}
    }
}
