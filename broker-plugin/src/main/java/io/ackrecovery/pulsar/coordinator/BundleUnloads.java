package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.pulsar.logs.OwnerCalls;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.namespace.NamespaceBundleOwnershipListener;
import org.apache.pulsar.common.naming.NamespaceBundle;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.naming.TopicName;

/**
 * Counts how often a broker has unloaded the bundle of each coordinator. Pulsar closes only the coordinators that are ready. One that
 * is retrying or has stopped would miss the unload if its bundle returns before the next check of the ownership. Thread-safe.
 */
final class BundleUnloads implements NamespaceBundleOwnershipListener {

    private final AtomicBoolean listens = new AtomicBoolean();
    private final Map<TopicName, AtomicLong> unloads = new ConcurrentHashMap<>();

    /** Returns whether the bundle of this partition has been unloaded since this call. */
    BooleanSupplier watch(PulsarService broker, TopicName partition, OwnerCalls calls) {
        AtomicLong count = unloads.computeIfAbsent(partition, first -> new AtomicLong());
        long before = count.get();
        if (!listens.getAndSet(true)) {
            // With the extensible load manager, this call waits for the list of bundles.
            calls.run(() -> broker.getNamespaceService().addNamespaceBundleOwnershipListener(this))
                    .whenComplete((none, failure) -> listens.set(failure == null));
        }
        return () -> count.get() != before;
    }

    @Override
    public boolean test(NamespaceBundle bundle) {
        return bundle.getNamespaceObject().equals(NamespaceName.SYSTEM_NAMESPACE);
    }

    @Override
    public void onLoad(NamespaceBundle bundle) {}

    @Override
    public void unLoad(NamespaceBundle bundle) {
        unloads.forEach((partition, count) -> {
            if (bundle.includes(partition)) {
                count.incrementAndGet();
            }
        });
    }
}
