package io.ackrecovery.pulsar.checkpoint;

import com.google.common.collect.Maps;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.objenesis.Objenesis;
import org.objenesis.ObjenesisStd;

/** Pulsar's own handle and replay callback on a {@link FakeCursor}. Skips their constructors, which need a broker. */
final class StockHandle implements HeldAcks {
    private static final Field SUBSCRIPTION =
            FieldUtils.getDeclaredField(PendingAckHandleImpl.class, "persistentSubscription", true);
    /** The shared instance caches classes by name, and each mutation loads them again. */
    private static final Objenesis OBJENESIS = new ObjenesisStd();

    private final PendingAckHandleImpl handle = OBJENESIS.newInstance(PendingAckHandleImpl.class);
    private final FakeCursor cursor;
    private final ManagedCursor managed;

    StockHandle(FakeCursor cursor) throws IllegalAccessException {
        this.cursor = cursor;
        managed = cursor.cursor();
        Subscription subscription = OBJENESIS.newInstance(Subscription.class);
        subscription.owner = this;
        SUBSCRIPTION.set(handle, subscription);
    }

    /** Returns false if Pulsar's replay throws, as it does at a part of an entry that is held whole. */
    boolean replay(List<PendingAckRecord> records) {
        MLPendingAckReplyCallBack callback = new MLPendingAckReplyCallBack(handle);
        for (PendingAckRecord record : records) {
            PendingAckMetadataEntry entry = new PendingAckMetadataEntry();
            entry.parseFrom(PendingAckRecordFormat.encode(record));
            try {
                callback.handleMetadataEntry(entry);
            } catch (IllegalStateException noAckSet) {
                return false;
            }
        }
        return true;
    }

    /** All that later requests depend on. */
    List<Object> state() {
        return List.of(
                cursor.toString(), String.valueOf(StockInternals.cumulativeAck(handle)), Set.copyOf(pending()), held());
    }

    boolean isAcknowledged(AckedPosition message) {
        return covers(new SubscriptionCursor(managed).acknowledged(message.position()).stream(), message);
    }

    /** Whether consumers do not get the message. */
    boolean isWithheld(AckedPosition message) {
        return isAcknowledged(message) || covers(pending().stream(), message);
    }

    /** The transactions whose commit would acknowledge the message. */
    Set<TxnId> holders(AckedPosition message) {
        return isAcknowledged(message)
                ? Set.of()
                : transactions().stream()
                        .filter(id -> covers(of(id).stream(), message))
                        .collect(Collectors.toSet());
    }

    /** Pulsar can give a part of a batch to two transactions. No result of a replay is right after that. */
    boolean hasSingleHolders(List<AckedPosition> messages) {
        return messages.stream().allMatch(message -> holders(message).size() <= 1);
    }

    static boolean covers(Stream<AckedPosition> acks, AckedPosition message) {
        return acks.anyMatch(ack -> ack.entryId() == message.entryId() && AckSets.covers(ack, message));
    }

    private List<AckedPosition> pending() {
        return handle.getIndividualAckPositions() == null
                ? List.of()
                : handle.getIndividualAckPositions().values().stream()
                        .filter(held -> !managed.isMessageDeleted(held.left))
                        .map(held -> acked(held.left, held.right))
                        .toList();
    }

    private Map<TxnId, Set<AckedPosition>> held() {
        return Maps.toMap(transactions(), id -> Set.copyOf(of(id)));
    }

    private int batchSize(Position position) {
        var pending = handle.getIndividualAckPositions().get(position);
        return pending == null ? AckedPosition.NO_BATCH_SIZE : pending.right;
    }

    private static AckedPosition acked(Position position, int batchSize) {
        long[] ackSet = AckSetStateUtil.getAckSetArrayOrNull(position);
        return new AckedPosition(
                1,
                position.getEntryId(),
                batchSize,
                ackSet == null ? new long[0] : Arrays.copyOf(ackSet, Math.max(1, ackSet.length)));
    }

    Set<TxnId> transactions() {
        return StockInternals.individualAcks(handle).keySet().stream()
                .map(TxnIds::fromPulsar)
                .collect(Collectors.toSet());
    }

    @Override
    public boolean contains(TxnId transaction) {
        return transactions().contains(transaction);
    }

    @Override
    public List<AckedPosition> of(TxnId transaction) {
        return StockInternals.individualAcks(handle)
                .getOrDefault(TxnIds.toPulsar(transaction), Map.of())
                .values()
                .stream()
                .map(position -> acked(position, batchSize(position)))
                .toList();
    }

    @Override
    public Optional<TxnId> cumulativeHolder() {
        return Optional.ofNullable(StockInternals.cumulativeAck(handle)).map(held -> TxnIds.fromPulsar(held.getKey()));
    }

    @Override
    public Optional<AckedPosition> highestOf(TxnId transaction) {
        return cumulativeHolder().equals(Optional.of(transaction))
                ? Optional.of(acked(StockInternals.cumulativeAck(handle).getValue(), AckedPosition.NO_BATCH_SIZE))
                : of(transaction).stream().max(Comparator.comparing(AckedPosition::position));
    }

    private static final class Subscription extends PersistentSubscription {
        private StockHandle owner;

        Subscription() {
            super(null, null, null, null);
        }

        @Override
        public ManagedCursor getCursor() {
            return owner.managed;
        }

        @Override
        public void acknowledgeMessage(List<Position> positions, AckType type, Map<String, Long> properties) {
            if (type == AckType.Cumulative) {
                owner.cursor.deleteUpTo(positions.get(0).getEntryId());
                return;
            }
            positions.forEach(position ->
                    owner.cursor.delete(position.getEntryId(), AckSetStateUtil.getAckSetArrayOrNull(position)));
            positions.stream().filter(owner.managed::isMessageDeleted).forEach(owner.handle::clearIndividualPosition);
        }
    }
}
