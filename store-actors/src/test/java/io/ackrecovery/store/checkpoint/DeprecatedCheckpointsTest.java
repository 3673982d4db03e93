package io.ackrecovery.store.checkpoint;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Abort;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shows that the released class {@code Checkpoints}, which no broker uses, still works. */
@SuppressWarnings("deprecation")
class DeprecatedCheckpointsTest {
    private static final IndividualAck COMMITTED = ack(1);
    private static final IndividualAck ABORTED = ack(2);
    private static final IndividualAck OPEN = ack(3);

    private final Subscription subscription = new Subscription();
    private final Checkpoints checkpoints = new Checkpoints(subscription, Runnable::run);

    @BeforeEach
    void writeThreeTransactions() {
        for (IndividualAck ack : List.of(COMMITTED, ABORTED, OPEN)) {
            checkpoints.acknowledge(ack.positions(), () -> write(ack));
        }
        AckedPosition committed = COMMITTED.positions().get(0);
        subscription.acknowledged.add(committed.position());
        checkpoints.commit(Optional.of(committed), () -> write(new Commit(COMMITTED.txnId(), AckType.INDIVIDUAL)));
        checkpoints.abort(() -> write(new Abort(ABORTED.txnId(), AckType.INDIVIDUAL)));
    }

    @Test
    void replacesTheLogByWhatIsOpenOrCommitted() throws MalformedRecord {
        assertThat(checkpoint()).isCompletedWithValueMatching(Checkpoint.Result::shortened);

        assertThat(records())
                .containsExactly(
                        OPEN,
                        new IndividualAck(Checkpoint.TRANSACTION, COMMITTED.positions()),
                        new Commit(Checkpoint.TRANSACTION, AckType.INDIVIDUAL));
    }

    @Test
    void keepsTheLogUnlessTheCheckpointIsStored() throws MalformedRecord {
        List<PendingAckRecord> before = records();
        subscription.appended = CompletableFuture.failedFuture(new IllegalStateException("no bookies"));

        assertThat(checkpoint())
                .isCompletedWithValueMatching(result -> result.reason().contains("no bookies"));
        assertThat(records()).containsSequence(before);
    }

    @Test
    void omitsACommitThatASeekHasUndone() throws MalformedRecord {
        assertThat(checkpoints.wasMovedBack()).isFalse();
        subscription.acknowledged.clear();

        assertThat(checkpoints.wasMovedBack()).isTrue();
        assertThat(checkpoint()).isCompletedWithValueMatching(Checkpoint.Result::shortened);
        assertThat(records()).containsExactly(OPEN);
    }

    private static IndividualAck ack(int number) {
        return new IndividualAck(new TxnId(0, number), List.of(new AckedPosition(1, number, 0, new long[0])));
    }

    private CompletionStage<Void> write(PendingAckRecord record) {
        return subscription.append(PendingAckRecordFormat.encode(record));
    }

    private CompletionStage<Checkpoint.Result> checkpoint() {
        return checkpoints.start(Duration.ofSeconds(1), Duration.ofMinutes(1), (delay, task) -> {}, Runnable::run);
    }

    private List<PendingAckRecord> records() throws MalformedRecord {
        List<PendingAckRecord> records = new ArrayList<>();
        for (byte[] entry : subscription.log.values()) {
            records.addAll(PendingAckRecordFormat.decode(entry));
        }
        return records;
    }

    private static final class Subscription implements CheckpointedSubscription {
        final NavigableMap<Long, byte[]> log = new TreeMap<>();
        final NavigableSet<TopicPosition> acknowledged = new TreeSet<>();
        CompletionStage<Void> appended = completedFuture(null);

        @Override
        public Map<TxnId, List<AckedPosition>> open() {
            return Map.of(OPEN.txnId(), OPEN.positions());
        }

        @Override
        public boolean hasCumulativeAck() {
            return false;
        }

        @Override
        public boolean isAcknowledged(TopicPosition position) {
            return position.compareTo(stored()) <= 0 || acknowledged.contains(position);
        }

        @Override
        public long[] ackSet(TopicPosition position) {
            return null;
        }

        @Override
        public TopicPosition highestAcknowledged() {
            return acknowledged.isEmpty() ? stored() : acknowledged.last();
        }

        @Override
        public TopicPosition stored() {
            return new TopicPosition(1, -1);
        }

        @Override
        public boolean isStored() {
            return true;
        }

        @Override
        public LogPosition last() {
            return new LogPosition(1, log.isEmpty() ? -1 : log.lastKey());
        }

        @Override
        public CompletionStage<Void> append(byte[] entry) {
            log.put(last().entryId() + 1, entry);
            return appended;
        }

        @Override
        public CompletionStage<Void> trim(LogPosition upTo) {
            log.headMap(upTo.entryId(), true).clear();
            return completedFuture(null);
        }
    }
}
