package io.ackrecovery.it.support;

import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.bookkeeper.mledger.Position;

/** Generates random logs with all kinds of records, duplicates, and both plain and batched entries. */
public final class RandomRecords {

    private static final int BATCH = 8;

    private final SplittableRandom random;
    private final List<Position> positions;
    /** The only transaction that acknowledges cumulatively. With several, a stock broker can replay a wrong state, and ours does not. */
    private TxnId holder;

    private TxnId ending;
    private final long[] ids = {0, 1, 2, 3, 4, 5};
    private int idStep;
    private boolean hasCumulativeAcks = true;

    /** @param positions the topic's entries; every second one counts as a batch of eight messages */
    public RandomRecords(long seed, List<Position> positions) {
        random = new SplittableRandom(seed);
        this.positions = positions;
    }

    /** The payloads of the entries of one log. */
    public List<byte[]> log() {
        List<byte[]> log = new ArrayList<>();
        int entries = random.nextInt(1, 60);
        for (int i = 0; i < entries; i++) {
            if (random.nextInt(3) > 0) {
                log.add(PendingAckRecordFormat.encode(record()));
            } else {
                log.add(PendingAckRecordFormat.encodeBatch(random.ints(random.nextInt(1, 6), 0, 1)
                        .mapToObj(any -> record())
                        .toList()));
            }
        }
        return log;
    }

    /** A log without an open cumulative acknowledgement, in which no id is used again after its end. */
    public List<byte[]> withFreshIds(boolean hasCumulativeAcks) {
        this.hasCumulativeAcks = hasCumulativeAcks;
        idStep = ids.length;
        List<byte[]> log = log();
        if (holder != null) {
            log.add(PendingAckRecordFormat.encode(new PendingAckRecord.Abort(holder, AckType.CUMULATIVE)));
        }
        return log;
    }

    private PendingAckRecord record() {
        TxnId txn = new TxnId(0, ids[random.nextInt(ids.length)]);
        int kind = random.nextInt(8);
        return switch (kind == 2 && !hasCumulativeAcks ? 0 : kind) {
            case 0 -> new PendingAckRecord.Commit(endOf(txn), typeOf());
            case 1 -> new PendingAckRecord.Abort(endOf(txn), typeOf());
            case 2 -> {
                holder = holder == null ? txn : holder;
                yield new PendingAckRecord.CumulativeAck(holder, whole(position(), AckedPosition.NO_BATCH_SIZE));
            }
            default ->
                new PendingAckRecord.IndividualAck(
                        txn,
                        random.ints(random.nextInt(1, 4), 0, positions.size())
                                .mapToObj(this::acked)
                                .toList());
        };
    }

    /** Ends the transaction that acknowledges cumulatively, if there is one. */
    private TxnId endOf(TxnId other) {
        ending = holder;
        holder = null;
        TxnId ended = ending == null ? other : ending;
        ids[(int) ended.leastBits() % ids.length] += idStep;
        return ended;
    }

    private AckType typeOf() {
        return ending == null ? AckType.INDIVIDUAL : AckType.CUMULATIVE;
    }

    private Position position() {
        return positions.get(random.nextInt(positions.size()));
    }

    private AckedPosition acked(int index) {
        Position position = positions.get(index);
        return index % 2 == 0
                ? whole(position, 1)
                : new AckedPosition(
                        position.getLedgerId(), position.getEntryId(), BATCH, new long[] {random.nextLong(1, 1 << BATCH)
                        });
    }

    private static AckedPosition whole(Position position, int batchSize) {
        return new AckedPosition(position.getLedgerId(), position.getEntryId(), batchSize, new long[0]);
    }
}
