package io.ackrecovery.it.support;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;

/** Stops the thread of a subscription's loaded log, so that a test decides whether appends complete before or after the handle's next steps. */
public final class HeldAppends {
    private final PersistentSubscription subscription;
    private final ManagedLedgerImpl log;
    private final Executor logThread;
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    public HeldAppends(RunningBroker broker, String topic) throws Exception {
        subscription = broker.subscription(topic);
        log = (ManagedLedgerImpl) broker.cursorOfLog(topic).getManagedLedger();
        // Each Pulsar line has another return type.
        logThread = (Executor) ManagedLedgerImpl.class.getMethod("getExecutor").invoke(log);
        // A callback of the last append may still be running, and would see the test's next request.
        CompletableFuture.runAsync(() -> {}, logThread).get(15, TimeUnit.SECONDS);
        logThread.execute(released::join);
    }

    /** The appends complete after the handle has taken up all requests so far. */
    public void releaseAfterRequests() {
        PendingAckHandleImpl handle = (PendingAckHandleImpl) subscription.getPendingAckHandle();
        released.completeAsync(() -> null, handle.getInternalPinnedExecutor());
    }

    /**
     * The next appends complete after the handle has checked a commit or abort, but before it passes that to the store.
     *
     * @param overtaken which of the next commits and aborts, counted from 1
     */
    public void overtakeEnd(int overtaken, int appends) throws ReflectiveOperationException {
        long entries = log.getEntriesAddedCounter() + appends;
        AtomicInteger ends = new AtomicInteger();
        SubscriptionRequests.interceptStore(subscription, (store, method, arguments) -> {
            if (method.getName().endsWith("Mark") && ends.incrementAndGet() == overtaken) {
                released.complete(null);
                Pause.until(() -> log.getEntriesAddedCounter() == entries);
                // The log's thread also runs the callbacks.
                CompletableFuture.runAsync(() -> {}, logThread).get(15, TimeUnit.SECONDS);
            }
            return Interception.proceed(store, method, arguments);
        });
    }
}
