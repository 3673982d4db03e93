package org.apache.pulsar.broker.transaction.buffer.impl;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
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
    static final int KEPT_AT_REST = 8;

    private final long keptNanos;
    private final LongSupplier nanoTime;
    private final Executor afterKept;
    private boolean isSweepDue;
    /** By transaction: when it was aborted. The oldest first. */
    private Map<TxnID, Long> aborted = new LinkedHashMap<>();

    RecentAborts(Duration kept, LongSupplier nanoTime) {
        this(kept, nanoTime, CompletableFuture.delayedExecutor(kept.toSeconds() + 1, TimeUnit.SECONDS, Runnable::run));
    }

    /** @param afterKept runs a task later than {@code kept} from now */
    RecentAborts(Duration kept, LongSupplier nanoTime, Executor afterKept) {
        this.afterKept = afterKept;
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
        scheduleSweep();
    }

    private void scheduleSweep() {
        if (!isSweepDue && aborted.size() > KEPT_AT_REST) {
            isSweepDue = true;
            afterKept.execute(this::sweep);
        }
    }

    private synchronized void sweep() {
        long now = nanoTime.getAsLong();
        Iterator<Long> oldest = aborted.values().iterator();
        while (aborted.size() > KEPT_AT_REST && now - oldest.next() > keptNanos) {
            oldest.remove();
        }
        if (aborted.size() <= KEPT_AT_REST) {
            // A table keeps its largest size.
            aborted = new LinkedHashMap<>(aborted);
        }
        isSweepDue = false;
        scheduleSweep();
    }

    public synchronized boolean remove(TxnID transaction) {
        return aborted.remove(transaction) != null;
    }

    public synchronized boolean contains(TxnID transaction) {
        return aborted.containsKey(transaction);
    }
}
