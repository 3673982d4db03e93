package io.ackrecovery.store.internal;

import io.ackrecovery.store.record.TxnId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The only rule for which cumulative acknowledgements of a log count, in a broker and in {@code audit}. A subscription
 * accepts them from one transaction at a time. It logs those of others before it refuses them, and may log no end for
 * those transactions. Takes the records in log order. Not thread-safe.
 *
 * @param <A> an acknowledgement, which must not change afterwards
 */
public final class CumulativeHolder<A> {

    private final Comparator<A> order;
    private final Predicate<A> isPassed;

    /** The last acknowledgement of each transaction that has not ended. */
    private final Map<TxnId, A> open = new HashMap<>();

    /** Transactions whose acknowledgement the cursor has passed, before or after the broker checked it. */
    private final Set<TxnId> passed = new HashSet<>();

    private @Nullable TxnId holder;
    private @Nullable A committed;

    /** Whether the holder may be a transaction whose acknowledgement was trimmed: no holder has ended yet. */
    private boolean isAtStart = true;

    /** Whether such a transaction may have aborted, so that the next acknowledgement was accepted. */
    private boolean mayBeFree;

    /** @param isPassed whether the subscription's mark-delete position has reached an acknowledgement */
    public CumulativeHolder(Comparator<A> order, Predicate<A> isPassed) {
        this.order = order;
        this.isPassed = isPassed;
    }

    public void onAck(TxnId transaction, A ack) {
        if (committed != null && order.compare(ack, committed) <= 0) {
            return; // Was refused.
        }
        if (isPassed.test(ack)) {
            if (holder == null) {
                passed.add(transaction);
                // An earlier one beyond the cursor was refused: otherwise this transaction would be the holder.
                open.computeIfPresent(transaction, (same, earlier) -> isPassed.test(earlier) ? earlier : null);
            }
        } else if (holder == null || (mayBeFree && !is(transaction))) {
            mayBeFree = false;
            holder = transaction;
            open.remove(transaction); // Was refused.
        }
        open.merge(transaction, ack, (earlier, later) -> order.compare(later, earlier) > 0 ? later : earlier);
    }

    /**
     * Takes the end of any transaction. Returns the acknowledgement that it commits.
     *
     * @param isCumulative as in the record. After a refused acknowledgement, an end can be written as an individual one
     */
    public Optional<A> onEnd(TxnId transaction, boolean isCommit, boolean isCumulative) {
        A ended = open.remove(transaction);
        // As in Pulsar's replay, such a transaction then counts as the holder, and the others as refused.
        boolean wasHolder = passed.remove(transaction) && isCumulative;
        if (isCommit && isCumulative) {
            committed = ended == null ? committed : ended;
            // Only the transaction whose acknowledgement was accepted can commit, so all others were refused.
            open.clear();
            passed.clear();
            release();
            return Optional.ofNullable(ended);
        }
        if (wasHolder || is(transaction)) {
            release();
        } else if (isAtStart && ended == null && isCumulative) {
            isAtStart = false;
            mayBeFree = true;
        }
        return Optional.empty();
    }

    private void release() {
        holder = null;
        isAtStart = false;
    }

    public boolean is(TxnId transaction) {
        return transaction.equals(holder);
    }

    /** The accepted acknowledgement of the transaction that is still open. */
    public Optional<A> held() {
        return Optional.ofNullable(holder).map(open::get);
    }
}
