package io.ackrecovery.differential;

import io.ackrecovery.differential.TopicOperation.Fault;
import io.ackrecovery.differential.TopicOperation.Part;
import io.ackrecovery.it.support.BookKeeperTap;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.SnapshotReaders;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.bookkeeper.mledger.ManagedLedgerException.MetaStoreException;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.bookkeeper.mledger.impl.MetaStore.MetaStoreCallback;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.metadata.api.MetadataStoreException;

/**
 * Makes parts of one broker's storage unavailable. The time of a fault runs from the first request that meets it, so a
 * busy machine does not miss it. It ends by the clock, whatever the broker does. Thread-safe.
 */
final class Outages {

    /** @param name of a namespace or a log, or the id of a ledger */
    private record Target(Part part, Object name) {}

    private record Running(Fault fault, CompletableFuture<Void> end) {}

    private final Map<Target, Running> running = new ConcurrentHashMap<>();
    private final AtomicLong requests = new AtomicLong();

    Outages(PulsarService broker) throws ReflectiveOperationException {
        BookKeeperTap.on(broker)
                .gate(ledger -> gate(Part.LEDGER, ledger, true), ledger -> gate(Part.LEDGER_METADATA, ledger, true));
        new SnapshotReaders(broker).gate(namespace -> gate(Part.SNAPSHOTS, namespace, true));
        Interception.wrapField(
                ManagedLedgerFactoryImpl.class, "store", broker.getDefaultManagedLedgerFactory(), this::onMetadataCall);
    }

    /** Completes when the part is available again. Complete it to end the fault early. */
    CompletableFuture<Void> start(Fault fault, List<?> names) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        Part part = fault.part() == Part.SEGMENTS ? Part.LEDGER : fault.part();
        names.forEach(name -> running.put(new Target(part, name), new Running(fault, end)));
        return end;
    }

    /** How many have met an outage. */
    long requests() {
        return requests.get();
    }

    private CompletableFuture<Void> gate(Part part, Object name, boolean mayFail) {
        Running outage = running.get(new Target(part, name));
        if (outage == null || outage.end().isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        requests.incrementAndGet();
        outage.end().completeOnTimeout(null, outage.fault().millis(), TimeUnit.MILLISECONDS);
        CompletableFuture<Void> gate = outage.end().copy();
        if (mayFail) {
            gate.orTimeout(outage.fault().failAfterMillis(), TimeUnit.MILLISECONDS);
        }
        // After an error without a message, Pulsar's coordinator drops its connection, which all sequences share.
        return gate.exceptionallyCompose(late -> CompletableFuture.failedFuture(new TimeoutException("no answer")));
    }

    private Object onMetadataCall(Object store, Method method, Object[] arguments) throws Throwable {
        if (arguments == null || !(arguments[arguments.length - 1] instanceof MetaStoreCallback<?> callback)) {
            return Interception.proceed(store, method, arguments);
        }
        gate(Part.LOG_METADATA, arguments[0], method.getName().equals("getManagedLedgerInfo"))
                .whenComplete((open, failure) -> {
                    try {
                        if (failure == null) {
                            method.invoke(store, arguments);
                        } else {
                            callback.operationFailed(
                                    new MetaStoreException(new MetadataStoreException("connection lost")));
                        }
                    } catch (ReflectiveOperationException failed) {
                        callback.operationFailed(new MetaStoreException(failed));
                    }
                });
        return null;
    }
}
