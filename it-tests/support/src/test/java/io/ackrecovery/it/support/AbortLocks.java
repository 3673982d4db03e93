package io.ackrecovery.it.support;

import static io.ackrecovery.it.support.SubscriptionRequests.end;
import static io.ackrecovery.it.support.SubscriptionRequests.interceptStore;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.service.Dispatcher;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.api.proto.TxnAction;

/** Shows the order in which an abort takes its locks, without a deadlock. */
public final class AbortLocks {

    private AbortLocks() {}

    /**
     * What an abort has locked when it waits for the dispatcher. Consumers are added, and topics are closed, with the
     * subscription locked before the dispatcher, and the pending-ack handle after it.
     */
    public static List<String> of(RunningBroker broker, String name, boolean isSlow) throws Exception {
        String topic = "persistent://public/default/" + name;
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 1);
            Transaction transaction = broker.client().begin();
            TransactionClient.ack(consumer, transaction, 1);
            PersistentSubscription subscription = broker.subscription(topic);
            Dispatcher dispatcher = subscription.getDispatcher();
            Runnable abort = () -> end(subscription, transaction.getTxnID(), TxnAction.ABORT);
            Runnable next = isSlow ? pauseAfterAppend(subscription, abort) : abort;
            synchronized (dispatcher) {
                next.run();
                Pause.until(() -> waitingAbort(dispatcher).isPresent());
                return Arrays.stream(waitingAbort(dispatcher).orElseThrow().getLockedMonitors())
                        .map(lock -> lock.getClassName().replaceAll(".*\\.", ""))
                        .filter(Set.of("PersistentSubscription", "PendingAckHandleImpl")::contains)
                        .toList();
            }
        }
    }

    /** Makes the request, and stops the handle before it has the completed append. Returns what lets it continue. */
    private static Runnable pauseAfterAppend(PersistentSubscription subscription, Runnable request) throws Exception {
        CompletableFuture<Void> paused = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        interceptStore(subscription, (store, method, arguments) -> {
            if (!method.getName().startsWith("append")) {
                return Interception.proceed(store, method, arguments);
            }
            CompletableFuture<?> appended = (CompletableFuture<?>) Interception.proceed(store, method, arguments);
            appended.get(15, TimeUnit.SECONDS);
            paused.complete(null);
            resumed.get(15, TimeUnit.SECONDS);
            return appended;
        });
        request.run();
        paused.get(15, TimeUnit.SECONDS);
        return () -> resumed.complete(null);
    }

    /** The thread that ends a transaction and waits for this lock. */
    private static Optional<ThreadInfo> waitingAbort(Object lock) {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(true, false))
                .filter(thread -> thread.getLockInfo() != null
                        && thread.getLockInfo().getIdentityHashCode() == System.identityHashCode(lock))
                .filter(thread -> Arrays.stream(thread.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().matches(".*(PendingAck|GuardedSubscription).*")))
                .findFirst();
    }
}
