package org.apache.pulsar.broker.transaction.buffer.impl;

import io.ackrecovery.pulsar.compat.internal.SweptTable;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * The transactions that were aborted lately on one topic or subscription. A request that the network has delayed can arrive after the abort. Pulsar
 * would open the transaction again, and nothing would end it until all older transactions of the coordinator have ended. After a commit this cannot
 * happen, because clients commit when they have all responses. Thread-safe. In this package because {@link SupervisedTransactionBuffer} is.
 */
public final class RecentAborts {

    /** More are not remembered, so that each topic and subscription needs less than 2 MB. */
    static final int MOST = 10_000;

    /** The latest aborts stay after their time, until another one comes. */
    static final int KEPT_AT_REST = SweptTable.KEPT_AT_REST;

    private final long keptNanos;
    private final LongSupplier nanoTime;
    /** By transaction: when it was aborted. The oldest first. */
    private final SweptTable<TxnID, Long> aborted;

    RecentAborts(Duration kept, LongSupplier nanoTime) {
        this(kept, nanoTime, CompletableFuture.delayedExecutor(kept.toSeconds() + 1, TimeUnit.SECONDS, Runnable::run));
    }

    /** @param afterKept runs a task later than {@code kept} from now */
    RecentAborts(Duration kept, LongSupplier nanoTime, Executor afterKept) {
        aborted = new SweptTable<>(this, afterKept, this::removeOutdated);
        keptNanos = kept.toNanos();
        this.nanoTime = nanoTime;
    }

    /** A broker closes a connection on which it received nothing for two keep-alive intervals. A request cannot arrive later than that. */
    public static RecentAborts of(PulsarService broker) {
        return new RecentAborts(
                Duration.ofSeconds(2L * broker.getConfiguration().getKeepAliveIntervalSeconds()), System::nanoTime);
    }

    /** Aborts a transaction. Its requests are late from now on, unless this fails. */
    public CompletableFuture<Void> add(TxnID transaction, Supplier<CompletableFuture<Void>> abort) {
        add(transaction);
        return abort.get().whenComplete((none, failure) -> {
            if (failure != null) {
                remove(transaction);
            }
        });
    }

    private synchronized void add(TxnID transaction) {
        long now = nanoTime.getAsLong();
        Map<TxnID, Long> rows = aborted.rows();
        Iterator<Long> oldest = rows.values().iterator();
        while (oldest.hasNext() && (now - oldest.next() > keptNanos || rows.size() >= MOST)) {
            oldest.remove();
        }
        aborted.putLast(transaction, now);
    }

    private void removeOutdated(Map<TxnID, Long> rows) {
        long now = nanoTime.getAsLong();
        Iterator<Long> oldest = rows.values().iterator();
        while (rows.size() > KEPT_AT_REST && now - oldest.next() > keptNanos) {
            oldest.remove();
        }
    }

    public synchronized boolean remove(TxnID transaction) {
        return aborted.rows().remove(transaction) != null;
    }

    public synchronized boolean contains(TxnID transaction) {
        return aborted.rows().containsKey(transaction);
    }
}
