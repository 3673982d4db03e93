package org.apache.pulsar.broker.transaction.buffer.impl;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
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

    private final long keptNanos;
    private final LongSupplier nanoTime;
    /** By transaction: when it was aborted. The oldest first. */
    private final Map<TxnID, Long> aborted = new LinkedHashMap<>();

    RecentAborts(Duration kept, LongSupplier nanoTime) {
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
        Iterator<Long> oldest = aborted.values().iterator();
        while (oldest.hasNext() && (now - oldest.next() > keptNanos || aborted.size() >= MOST)) {
            oldest.remove();
        }
        aborted.remove(transaction);
        aborted.put(transaction, now);
    }

    public synchronized boolean remove(TxnID transaction) {
        return aborted.remove(transaction) != null;
    }

    public synchronized boolean contains(TxnID transaction) {
        return aborted.containsKey(transaction);
    }
}
