package io.ackrecovery.benchmark;

import com.google.common.collect.Lists;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.pulsar.ActorPendingAckStoreProvider;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckHandle;
import org.apache.pulsar.broker.transaction.pendingack.TransactionPendingAckStoreProvider;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;

/**
 * The log of an application behind a stuck message. Transactions acknowledge ten messages of the topic one by one, 32
 * at once. Every tenth aborts, and a later one takes its messages. The last ones stay open.
 */
final class RealLog {

    private static final int ACKS = 10;
    private static final int AT_ONCE = 32;
    private static final int ABORT_EVERY = 10;
    private static final int BATCHED_BYTES = 1024;
    private static final long TIMEOUT_SECONDS = 600;

    private final BenchmarkBroker broker;
    private final List<Position> entries;
    private final int batchSize;
    private final BrokerLog log;
    private int committed;

    /**
     * @param entries of the topic, at least as many as records
     * @param batchSize messages per entry of the topic, 1 or 10
     */
    private RealLog(BenchmarkBroker broker, List<Position> entries, int batchSize, int records, boolean batchedWrites)
            throws Exception {
        this.broker = broker;
        this.entries = entries;
        this.batchSize = batchSize;
        List<PendingAckRecord> all = records(records);
        List<byte[]> encoded = batchedWrites
                ? Lists.transform(Lists.partition(all, recordsPerEntry(all)), PendingAckRecordFormat::encodeBatch)
                : Lists.transform(all, PendingAckRecordFormat::encode);
        log = broker.write(encoded.stream(), new ServiceConfiguration().getManagedLedgerMaxEntriesPerLedger());
    }

    /** @param isBatched whether both the messages and the writes of the log are */
    static RealLog write(BenchmarkBroker broker, int records, boolean isBatched) throws Exception {
        int batchSize = isBatched ? ACKS : 1;
        List<Position> entries = Messages.publish(broker.topic(), records / batchSize + AT_ONCE * ACKS + 1);
        return new RealLog(broker, entries, batchSize, records, isBatched);
    }

    private static int recordsPerEntry(List<PendingAckRecord> all) {
        return (int) ((long) BATCHED_BYTES * all.size() / PendingAckRecordFormat.encodeBatch(all).length);
    }

    private List<PendingAckRecord> records(int count) {
        List<PendingAckRecord> records = new ArrayList<>();
        int[] firstMessages =
                IntStream.range(0, AT_ONCE).map(slot -> slot * ACKS).toArray();
        for (long firstId = 1_000_000; ; firstId += AT_ONCE) {
            for (int i = 0; i < AT_ONCE * ACKS; i++) {
                records.add(new PendingAckRecord.IndividualAck(
                        new TxnId(0, firstId + i % AT_ONCE),
                        List.of(position(firstMessages[i % AT_ONCE] + i / AT_ONCE))));
            }
            if (records.size() >= count) {
                return records;
            }

            for (int slot = 0; slot < AT_ONCE; slot++) {
                TxnId transaction = new TxnId(0, firstId + slot);
                if (transaction.leastBits() % ABORT_EVERY == 0) {
                    records.add(new PendingAckRecord.Abort(transaction, AckType.INDIVIDUAL));
                } else {
                    records.add(new PendingAckRecord.Commit(transaction, AckType.INDIVIDUAL));
                    firstMessages[slot] = (AT_ONCE + committed++) * ACKS;
                }
            }
        }
    }

    private AckedPosition position(int message) {
        Position entry = entries.get(1 + message / batchSize);
        long[] ackSet =
                batchSize == 1 ? new long[0] : new long[] {((1L << batchSize) - 1) ^ (1L << (message % batchSize))};
        return new AckedPosition(entry.getLedgerId(), entry.getEntryId(), batchSize, ackSet);
    }

    List<Long> ledgers() {
        return log.ledgers();
    }

    /** @param isCursorLost whether the replay has to acknowledge all committed messages again */
    double seconds(TransactionPendingAckStoreProvider provider, boolean isCursorLost) throws Exception {
        if (isCursorLost) {
            log.subscription().getCursor().resetCursor(entries.get(0));
            check("acknowledged", acknowledged(), 0, false);
        }
        PendingAckHandle unused = log.subscription().getPendingAckHandle();
        Loading loading = broker.begin(provider, List.of(log));
        try {
            PendingAckHandleImpl handle = loading.handles().get(0);
            install(log.subscription(), handle);
            double seconds = loading.untilReplayed(TIMEOUT_SECONDS);
            boolean isStock = !(provider instanceof ActorPendingAckStoreProvider);
            check("held", handle.getIndividualAckPositions().size(), AT_ONCE * ACKS / batchSize, isStock);
            check("acknowledged", acknowledged(), committed * ACKS / batchSize, isStock);
            return seconds;
        } finally {
            install(log.subscription(), unused);
            loading.close();
        }
    }

    /**
     * A commit releases its entries only in the subscription's own handle. Replace a handle before you close it, or the
     * plug-in can take that for a failed deletion, and reload the subscription.
     */
    static void install(PersistentSubscription subscription, PendingAckHandle handle)
            throws ReflectiveOperationException {
        Interception.setField(PersistentSubscription.class, "pendingAckHandle", subscription, handle);
    }

    private long acknowledged() {
        return entries.stream()
                .filter(log.subscription().getCursor()::isMessageDeleted)
                .count();
    }

    /** Pulsar's own replay can miss a few commits, which does not change its speed. */
    private static void check(String state, long found, int expected, boolean isStock) {
        if (found == expected) {
            return;
        }
        String wrong = found + " entries are " + state + " instead of " + expected;
        if (!isStock) {
            throw new IllegalStateException(wrong);
        }
        System.out.println("  stock: " + wrong);
    }
}
