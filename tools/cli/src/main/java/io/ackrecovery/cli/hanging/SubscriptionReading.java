package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.hanging.ParticipantState.Hold;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.StoredCursor;
import io.ackrecovery.operations.hanging.Traces;
import io.ackrecovery.operations.survey.LedgerFacts;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.PendingAckTarget;
import io.ackrecovery.store.internal.CumulativeHolder;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.OpenTransaction;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckState;
import io.ackrecovery.store.record.TxnId;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds what some transactions hold back in a subscription. */
final class SubscriptionReading implements PendingAckTarget {

    private final Set<TxnId> wanted;
    private final PendingAckState state = new PendingAckState();
    private final Traces traces;
    private final StoredCursor subscription;
    private CumulativeHolder<AckedPosition> holder;

    SubscriptionReading(Set<TxnId> wanted, Traces traces, StoredCursor subscription) {
        this.traces = traces;
        this.subscription = subscription;
        this.wanted = wanted;
        holder = newHolder(subscription);
    }

    private static CumulativeHolder<AckedPosition> newHolder(StoredCursor subscription) {
        return new CumulativeHolder<>(
                Comparator.comparing(AckedPosition::position)
                        .thenComparingInt(SubscriptionReading::firstUnacknowledged),
                acked -> !entry(acked).isAfter(subscription.markDelete()));
    }

    @Override
    public CompletionStage<Void> apply(List<PendingAckEntry> entries) {
        for (PendingAckEntry entry : entries) {
            entry.records().forEach(record -> apply(entry.position(), record));
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void onOvertaken() {
        state.clear();
        holder = newHolder(subscription);
    }

    private void apply(LogPosition at, PendingAckRecord record) {
        if (record instanceof PendingAckRecord.CumulativeAck ack) {
            holder.onAck(ack.txnId(), ack.position());
        } else if (record instanceof PendingAckRecord.Commit commit) {
            holder.onEnd(commit.txnId(), true, commit.ackType() == AckType.CUMULATIVE);
        } else if (record instanceof PendingAckRecord.Abort abort) {
            holder.onEnd(abort.txnId(), false, abort.ackType() == AckType.CUMULATIVE);
        }
        traces.add(record);
        if (wanted.contains(record.txnId())) {
            state.apply(at, record);
        }
    }

    /** Call this after the replay, like {@link #result}. */
    boolean hasOpen() {
        return !state.openTransactions().isEmpty();
    }

    /** A broker logs the acknowledgement of a deleted message before it refuses it, and may log no end for it. */
    ParticipantState result(List<LedgerFacts> ledgers) {
        Map<Long, LedgerFacts> byId = ledgers.stream().collect(Collectors.toMap(LedgerFacts::id, ledger -> ledger));
        Map<TxnId, Hold> holds = new HashMap<>();
        for (OpenTransaction open : state.openTransactions()) {
            List<AckedPosition> individual = open.individual().stream()
                    .filter(acked -> !isDeleted(acked, subscription))
                    .toList();
            Optional<AckedPosition> cumulative = holder.held().filter(acked -> holder.is(open.txnId()));
            Optional<LedgerFacts> ledger =
                    Optional.ofNullable(byId.get(open.first().ledgerId()));
            if (cumulative.isPresent() || !individual.isEmpty()) {
                String position =
                        cumulative.orElseGet(() -> individual.get(0)).position().toString();
                String text = cumulative.isPresent()
                        ? "holds a cumulative acknowledgement up to " + position
                        : text(position, individual.size());
                holds.put(
                        open.txnId(),
                        new Hold(
                                position,
                                text,
                                ledger.flatMap(LedgerFacts::created),
                                ledger.flatMap(LedgerFacts::closed)));
            }
        }
        return new ParticipantState.Read(holds, traces.markers(), false, traces.hasGap(), Set.of());
    }

    private static String text(String first, int entries) {
        return "holds entry " + first + (entries == 1 ? "" : " and " + (entries - 1) + " more");
    }

    private static boolean isDeleted(AckedPosition acked, StoredCursor subscription) {
        LogPosition entry = entry(acked);
        BitSet others = BitSet.valueOf(acked.ackSet());
        return subscription.isDeleted(entry)
                || !acked.isWholeEntry()
                        && acked.batchSize() != AckedPosition.NO_BATCH_SIZE
                        && IntStream.range(0, acked.batchSize())
                                .allMatch(index -> others.get(index) || subscription.isDeleted(entry, index));
    }

    /** Pulsar orders the cumulative acknowledgements of one batch by this index. */
    private static int firstUnacknowledged(AckedPosition acked) {
        return BitSet.valueOf(acked.ackSet()).stream().findFirst().orElse(Integer.MAX_VALUE);
    }

    private static LogPosition entry(AckedPosition acked) {
        return new LogPosition(acked.ledgerId(), acked.entryId());
    }
}
