package io.ackrecovery.store;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.record.MessageRecord;
import io.ackrecovery.store.record.MessageRecord.Kind;
import io.ackrecovery.store.record.MessageRecordReader;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.store.replay.RecordHandler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The transactions that have written to a topic, computed from its messages. Uses memory for open and aborted transactions only. Not
 * thread-safe; read the result only after the replay.
 */
public final class BufferTransactions implements RecordHandler<MessageRecord> {

    private final Predicate<TxnId> isAborted;
    private final BooleanSupplier ignoresKafka;
    private final Map<TxnId, LogPosition> open = new LinkedHashMap<>();
    private final Map<TxnId, LogPosition> aborted = new LinkedHashMap<>();
    private final List<LogGap> gaps = new ArrayList<>();
    private final MessageRecordReader reader = new MessageRecordReader();
    private boolean found;
    private long advances;

    /** @param isAborted whether the transaction was aborted before the first message, according to the snapshot of the buffer */
    public BufferTransactions(Predicate<TxnId> isAborted) {
        this(isAborted, () -> false);
    }

    /** @param ignoresKafka whether to ignore the transactions of Kafka protocol handlers; asked for each entry */
    public BufferTransactions(Predicate<TxnId> isAborted, BooleanSupplier ignoresKafka) {
        this.isAborted = isAborted;
        this.ignoresKafka = ignoresKafka;
    }

    @Override
    public Decoder<MessageRecord> decoder() {
        return entry -> reader.read(entry, ignoresKafka.getAsBoolean());
    }

    @Override
    public synchronized CompletionStage<Void> apply(List<MessageRecord> records) {
        for (MessageRecord record : records) {
            if (record.txnId() != null) {
                apply(record);
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    private void apply(MessageRecord record) {
        found = true;
        TxnId transaction = record.txnId();
        if (record.kind() == Kind.ABORT) {
            aborted.put(transaction, record.position());
        }
        if (record.kind() != Kind.MESSAGE) {
            if (!open.isEmpty() && open.keySet().iterator().next().equals(transaction)) {
                advances++;
            }
            open.remove(transaction);
        } else if (!aborted.containsKey(transaction) && !isAborted.test(transaction)) {
            open.putIfAbsent(transaction, record.position());
        }
    }

    @Override
    public void onSkipped(LogGap gap) {
        gaps.add(gap);
    }

    @Override
    public synchronized void onOvertaken() {
        open.clear();
    }

    /** The parts of the topic that were not read. */
    public List<LogGap> gaps() {
        return List.copyOf(gaps);
    }

    /** Whether any message or marker belonged to a transaction. */
    public boolean foundAny() {
        return found;
    }

    /** Whether an entry had no readable metadata. It counts as a plain message, but may be one of a transaction. */
    public boolean hasMetUnreadable() {
        return reader.hasMetUnreadable();
    }

    /** How often the oldest open transaction has ended, which lets consumers read further. */
    public long advances() {
        return advances;
    }

    /** The first message of each transaction that has not ended, in log order. */
    public Map<TxnId, LogPosition> open() {
        return Collections.unmodifiableMap(open);
    }

    /** The keys of {@link #open} between two batches. Any thread may call this during the replay. */
    public synchronized List<TxnId> openSoFar() {
        return List.copyOf(open.keySet());
    }

    /** The abort marker of each transaction that was aborted since the snapshot, in log order. */
    public Map<TxnId, LogPosition> aborted() {
        return Collections.unmodifiableMap(aborted);
    }

    /** The open transactions that may have ended in a part of the topic that was skipped. */
    public Set<TxnId> inDoubt() {
        Set<TxnId> doubtful = new HashSet<>();
        LogPosition end = gaps.stream()
                .map(LogGap::resumeAt)
                .max(Comparator.naturalOrder())
                .orElse(LogPosition.EARLIEST);
        open.forEach((transaction, first) -> {
            if (end.isAfter(first)) {
                doubtful.add(transaction);
            }
        });
        return doubtful;
    }
}
