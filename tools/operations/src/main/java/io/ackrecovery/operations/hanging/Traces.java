package io.ackrecovery.operations.hanging;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.MessageRecord;
import io.ackrecovery.store.record.MessageRecordReader;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Follows some transactions through the entries of one topic or pending-ack log. Not thread-safe. */
public final class Traces {

    private static final int MAX_OTHERS = 10_000;

    private final LogKind kind;
    private final Predicate<TxnId> wanted;
    private final MessageRecordReader messages = new MessageRecordReader();
    private final Map<TxnId, Trace> found = new HashMap<>();
    private final Set<TxnId> othersOpen = new HashSet<>();
    private boolean hasGap;

    public Traces(LogKind kind, Set<TxnId> wanted) {
        this(wanted::contains, kind);
    }

    private Traces(Predicate<TxnId> wanted, LogKind kind) {
        this.kind = kind;
        this.wanted = wanted;
    }

    /** Keeps a trace of each transaction that matches, so the caller must limit the entries. */
    public static Traces matching(LogKind kind, Predicate<TxnId> wanted) {
        return new Traces(wanted, kind);
    }

    /** Entries must arrive in log order. */
    public void add(LogEntry entry) {
        if (kind == LogKind.TRANSACTION_BUFFER) {
            add(messages.read(entry));
            return;
        }
        try {
            PendingAckRecordFormat.decode(entry.payload()).forEach(this::add);
        } catch (MalformedRecord unreadable) {
            // Like a lost entry, this one can never show a decision.
            onGap();
        }
    }

    public void add(MessageRecord record) {
        if (record.txnId() != null) {
            add(record.txnId(), record.kind() == MessageRecord.Kind.COMMIT, record.kind() == MessageRecord.Kind.ABORT);
        }
    }

    public void add(PendingAckRecord record) {
        add(record.txnId(), record instanceof PendingAckRecord.Commit, record instanceof PendingAckRecord.Abort);
    }

    private void add(TxnId transaction, boolean isCommit, boolean isAbort) {
        if (wanted.test(transaction)) {
            Trace before = of(transaction);
            found.put(
                    transaction,
                    isCommit || isAbort
                            ? before.withMarker(isCommit ? Decision.COMMIT : Decision.ABORT)
                            : before.withRecord());
        } else if (isCommit || isAbort) {
            othersOpen.remove(transaction);
        } else if (othersOpen.size() < MAX_OTHERS) {
            othersOpen.add(transaction);
        }
    }

    /** The log has lost or skipped entries, so a missing marker proves nothing. */
    public void onGap() {
        hasGap = true;
    }

    public boolean hasGap() {
        return hasGap;
    }

    /** Whether a transaction that was not wanted has records that no marker follows. */
    public boolean hasOtherOpen() {
        return !othersOpen.isEmpty();
    }

    /** The wanted transactions of which the entries have anything. */
    public Set<TxnId> seen() {
        return Set.copyOf(found.keySet());
    }

    public Trace of(TxnId transaction) {
        return found.getOrDefault(transaction, Trace.NONE);
    }

    /** The markers do not depend on the order of the entries, or on repetitions. */
    public Map<TxnId, Set<Decision>> markers() {
        return found.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().markers()));
    }
}
