package io.ackrecovery.it.support;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.SystemTopicTxnBufferSnapshotService;
import org.apache.pulsar.broker.systopic.SystemTopicClient;

/** Lets a broker's reads of the snapshots of transaction buffers fail or wait. Affects only new readers. */
public final class SnapshotReaders {

    private final AtomicInteger failures = new AtomicInteger();
    private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);
    private final AtomicInteger catchUps = new AtomicInteger();
    private volatile CompletableFuture<Void> mayEnd = CompletableFuture.completedFuture(null);
    private volatile Function<String, CompletableFuture<Void>> gates = namespace -> released;

    public SnapshotReaders(PulsarService broker) throws ReflectiveOperationException {
        var services = broker.getTransactionBufferSnapshotServiceFactory();
        for (Object service :
                List.of(services.getTxnBufferSnapshotService(), services.getTxnBufferSnapshotIndexService())) {
            Interception.setField(SystemTopicTxnBufferSnapshotService.class, "clients", service, new Clients());
        }
    }

    public void fail(int reads) {
        failures.set(reads);
    }

    /** Reads that do not fail wait until {@link #heal}. */
    public void hold() {
        released = new CompletableFuture<>();
    }

    /** Waits until a read is held, and lets it fail. The next one is held again. */
    public void failHeld() {
        CompletableFuture<Void> held = released;
        Pause.until(() -> held.getNumberOfDependents() > 0);
        hold();
        held.completeExceptionally(new TimeoutException("no answer"));
    }

    /** Instead of {@link #hold}: each read waits for the future of its namespace, and fails with it. */
    public void gate(Function<String, CompletableFuture<Void>> byNamespace) {
        gates = byNamespace;
    }

    /** A reader that has found the end of the snapshots learns of that only at {@link #heal}. */
    public void holdAtEnd() {
        mayEnd = new CompletableFuture<>();
    }

    /** How often a reader has found the end of the snapshots. */
    public int catchUps() {
        return catchUps.get();
    }

    private CompletableFuture<Boolean> onAnswer(boolean hasMore) {
        if (hasMore) {
            return CompletableFuture.completedFuture(true);
        }
        catchUps.incrementAndGet();
        return mayEnd.thenApply(none -> false);
    }

    public void heal() {
        mayEnd.complete(null);
        failures.set(0);
        released.complete(null);
    }

    private final class Clients extends ConcurrentHashMap<Object, Object> {
        private static final long serialVersionUID = 1L;

        @Override
        public Object computeIfAbsent(Object namespace, Function<? super Object, ?> create) {
            return Interception.wrap(
                    SystemTopicClient.class,
                    super.computeIfAbsent(namespace, create),
                    SnapshotReaders.this::onClientCall);
        }
    }

    private Object onClientCall(Object client, Method method, Object[] arguments) throws Throwable {
        Object answer = Interception.proceed(client, method, arguments);
        return method.getName().equals("newReaderAsync")
                ? ((CompletableFuture<?>) answer)
                        .thenApply(
                                reader -> Interception.wrap(SystemTopicClient.Reader.class, reader, this::onReaderCall))
                : answer;
    }

    private Object onReaderCall(Object reader, Method method, Object[] arguments) throws Throwable {
        if (!method.getName().equals("hasMoreEventsAsync")) {
            return Interception.proceed(reader, method, arguments);
        }
        SystemTopicClient.Reader<?> real = (SystemTopicClient.Reader<?>) reader;
        return failures.getAndDecrement() > 0
                ? CompletableFuture.failedFuture(new TimeoutException("no answer"))
                : gates.apply(real.getSystemTopic().getTopicName().getNamespace())
                        .thenCompose(none -> real.hasMoreEventsAsync())
                        .thenCompose(this::onAnswer);
    }
}
