package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.TransactionReplay;
import io.ackrecovery.cli.hanging.ParticipantState.Hold;
import io.ackrecovery.cli.internal.TopicEntries;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.operations.account.MessageOrigin;
import io.ackrecovery.operations.hanging.Traces;
import io.ackrecovery.operations.survey.LedgerFacts;
import io.ackrecovery.operations.survey.ReadOnlyCluster;
import io.ackrecovery.store.BufferTransactions;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.record.MessageRecord;
import io.ackrecovery.store.record.MessageRecord.Kind;
import io.ackrecovery.store.record.MessageRecordReader;
import io.ackrecovery.store.record.TxnId;
import io.netty.buffer.Unpooled;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds what some transactions hold back in a topic. */
final class TopicReading {

    /** How many entries before an open transaction are searched for its marker, which a snapshot may hide. */
    static final int LOOK_BACK = 10_000;

    private final String log;
    private final Set<TxnId> wanted;
    private final BufferTransactions transactions = new BufferTransactions(aborted -> false);
    private final MessageRecordReader reader = new MessageRecordReader();
    private final Traces traces;
    private final Map<TxnId, MessageOrigin> origins = new HashMap<>();
    private final Map<TxnId, LogPosition> open = new HashMap<>();

    TopicReading(String log, Set<TxnId> wanted, Traces traces) {
        this.traces = traces;
        this.log = log;
        this.wanted = wanted;
    }

    LogRecovery recovery() {
        return TransactionReplay.recovery(log, transactions, traces::add);
    }

    /** Call this after the replay, like {@link #lookBack}. */
    boolean hasOpen() {
        return wanted.stream().anyMatch(transactions.open()::containsKey);
    }

    CompletionStage<Void> lookBack(List<LedgerFacts> ledgers, ReadOnlyCluster cluster) {
        open.putAll(transactions.open());
        open.keySet().retainAll(wanted);
        if (open.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        LogPosition last = Collections.max(open.values());
        return cluster.history(log, back(Collections.min(open.values()), LOOK_BACK, ledgers), entry -> {
            onEarlier(entry);
            return last.isAfter(entry.position());
        });
    }

    private void onEarlier(LogEntry entry) {
        MessageRecord record = reader.read(entry);
        traces.add(record);
        if (record.kind() == Kind.ABORT) {
            // A broker hides the later messages of an aborted transaction, and does not wait for them.
            open.remove(record.txnId());
        } else if (open.containsKey(record.txnId())) {
            origins.computeIfAbsent(
                    record.txnId(),
                    first -> MessageOrigin.of(Unpooled.wrappedBuffer(entry.payload()))
                            .orElse(null));
        }
    }

    /** The position so many entries earlier. Does not enter tiered storage, which the command line cannot read. */
    static LogPosition back(LogPosition from, int entries, List<LedgerFacts> ledgers) {
        long ledger = from.ledgerId();
        long entry = from.entryId() - entries;
        for (int i = ledgers.size() - 1; i >= 0 && entry < 0 && !ledgers.get(i).offloaded(); i--) {
            if (ledgers.get(i).id() < ledger) {
                ledger = ledgers.get(i).id();
                entry += Math.max(0, ledgers.get(i).entries());
            }
        }
        return new LogPosition(ledger, Math.max(0, entry));
    }

    ParticipantState result(boolean isTerminated) {
        if (open.isEmpty() && transactions.hasMetUnreadable()) {
            return new ParticipantState.Unreadable("it has " + TopicEntries.UNDECODED);
        }
        Map<TxnId, Hold> holds = new HashMap<>();
        open.forEach((transaction, first) -> {
            Optional<MessageOrigin> origin = Optional.ofNullable(origins.get(transaction));
            Optional<Instant> time = origin.map(MessageOrigin::sentAt);
            holds.put(
                    transaction,
                    new Hold(first.toString(), "consumers get no message from " + first + " on", time, time, origin));
        });
        return new ParticipantState.Read(
                holds,
                traces.markers(),
                isTerminated,
                traces.hasGap() || !transactions.gaps().isEmpty(),
                transactions.inDoubt());
    }
}
