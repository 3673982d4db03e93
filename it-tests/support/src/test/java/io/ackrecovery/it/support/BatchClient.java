package io.ackrecovery.it.support;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.pulsar.broker.PulsarService;

/** The BookKeeper client that the plug-in of a broker creates for its batch reads. Blocking. */
public final class BatchClient {

    private BatchClient() {}

    /** Waits for a client that is being created. Empty if its creation has not begun, or the broker has no plug-in. */
    static Optional<BookKeeper> of(PulsarService broker) throws ReflectiveOperationException {
        Object holder = batchReads(broker).isEmpty() ? null : holder(broker);
        if (holder == null) {
            return Optional.empty();
        }
        synchronized (holder) {
            return ((Optional<?>) FieldUtils.readField(holder, "client", true))
                    .map(created -> (BookKeeper) ((CompletableFuture<?>) created)
                            .exceptionally(failure -> null)
                            .join());
        }
    }

    /** Waits until the plug-in, which must have started, knows that so many bookies support batch reads. */
    public static void awaitProbes(PulsarService broker, int bookies) throws ReflectiveOperationException {
        Map<?, ?> probes = (Map<?, ?>) FieldUtils.readField(batchReads(broker).orElseThrow(), "bookies", true);
        Pause.until(() -> probes.values().stream()
                        .filter(answer -> Boolean.TRUE.equals(((CompletableFuture<?>) answer).getNow(null)))
                        .count()
                == bookies);
    }

    /** Closes the plug-in's client, and gives it this one. */
    public static void replace(PulsarService broker, BookKeeper next) throws Exception {
        Pause.until(() -> of(broker).isPresent());
        BookKeeper old = of(broker).orElseThrow();
        Object holder = holder(broker);
        synchronized (holder) {
            FieldUtils.writeField(holder, "client", Optional.of(CompletableFuture.completedFuture(next)), true);
            ((Map<?, ?>) FieldUtils.readField(batchReads(broker).orElseThrow(), "bookies", true)).clear();
        }
        old.close();
    }

    private static Object holder(PulsarService broker) throws ReflectiveOperationException {
        return FieldUtils.readField(batchReads(broker).orElseThrow(), "client", true);
    }

    private static Optional<Object> batchReads(PulsarService broker) throws ReflectiveOperationException {
        Object provider = broker.getTransactionPendingAckStoreProvider();
        Object plugin = provider == null || FieldUtils.getField(provider.getClass(), "plugin", true) == null
                ? null
                : FieldUtils.readField(provider, "plugin", true);
        if (plugin == null) {
            return Optional.empty();
        }
        Class<?> supervisions;
        try {
            supervisions =
                    plugin.getClass().getClassLoader().loadClass("io.ackrecovery.pulsar.runtime.BrokerSupervisions");
        } catch (ClassNotFoundException earlierRelease) {
            return Optional.empty();
        }
        Object services = FieldUtils.getField(supervisions, "SERVICES", true) == null
                ? null
                : ((Map<?, ?>) FieldUtils.readStaticField(supervisions, "SERVICES", true)).get(broker);
        return services == null || FieldUtils.getField(services.getClass(), "batches", true) == null
                ? Optional.empty()
                : Optional.of(FieldUtils.readField(services, "batches", true));
    }
}
