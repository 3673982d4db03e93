package io.ackrecovery.pulsar.checkpoint;

import static io.ackrecovery.pulsar.checkpoint.TestRecords.txn;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.upTo;

import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Abort;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.TxnId;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An endless log of three transactions at a time, on so few entries that they often conflict. */
final class ConflictingRecords {
    private static final int NONE = -1;

    private final SplittableRandom random;
    private final int entries;
    private final int batches;
    private final int batchSize;
    private final int maxList;
    private final double withoutBatchSize;
    private final boolean hasWholeBatches;
    private final double cumulativeShare;
    private final long[] ids = {0, 1, 2};
    private int cumulativeHolder = NONE;

    ConflictingRecords(SplittableRandom random) {
        this.random = random;
        entries = random.nextInt(3, 20);
        batches = random.nextInt(entries / 2 + 1);
        batchSize = random.nextInt(4) == 0 ? 96 : 3;
        maxList = random.nextInt(1, 4);
        withoutBatchSize = random.nextInt(3) / 2.0;
        hasWholeBatches = random.nextInt(3) == 0;
        cumulativeShare = random.nextInt(4) == 0 ? random.nextInt(1, 4) / 3.0 : 0;
    }

    List<PendingAckRecord> next(int records) {
        return Stream.generate(this::next).limit(records).toList();
    }

    private PendingAckRecord next() {
        int slot = random.nextInt(ids.length);
        if (random.nextInt(10) < 4) {
            return cumulativeHolder == NONE ? end(slot, AckType.INDIVIDUAL) : end(cumulativeHolder, AckType.CUMULATIVE);
        }
        if (random.nextDouble() < cumulativeShare) {
            cumulativeHolder = cumulativeHolder == NONE ? slot : cumulativeHolder;
            return upTo(txn(ids[cumulativeHolder]), entry());
        }
        return new IndividualAck(
                txn(ids[slot]),
                Stream.generate(this::position)
                        .limit(1 + random.nextInt(maxList))
                        .toList());
    }

    private PendingAckRecord end(int slot, AckType type) {
        TxnId id = txn(ids[slot]);
        ids[slot] += ids.length;
        cumulativeHolder = NONE;
        return random.nextBoolean() ? new Commit(id, type) : new Abort(id, type);
    }

    int entry() {
        return random.nextInt(entries);
    }

    /** A whole entry, or one or two thirds of a batch. */
    AckedPosition position() {
        int entry = entry();
        if (entry % 2 == 0 || entry / 2 >= batches || hasWholeBatches && random.nextInt(4) == 0) {
            return new AckedPosition(1, entry);
        }
        int sentSize = random.nextDouble() < withoutBatchSize ? AckedPosition.NO_BATCH_SIZE : batchSize;
        return part(entry, sentSize, random.ints(random.nextInt(1, 3), 0, 3));
    }

    /** The smallest parts that records tell apart. */
    List<AckedPosition> messages() {
        return IntStream.range(0, 3 * entries)
                .mapToObj(i -> part(i / 3, batchSize, IntStream.of(i % 3)))
                .toList();
    }

    private AckedPosition part(int entry, int sentSize, IntStream thirds) {
        BitSet ackSet = new BitSet();
        ackSet.set(0, batchSize);
        thirds.forEach(third -> ackSet.clear(third * batchSize / 3, (third + 1) * batchSize / 3));
        return new AckedPosition(1, entry, sentSize, ackSet.toLongArray());
    }
}
