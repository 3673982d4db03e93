package io.ackrecovery.it.support;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.bookkeeper.mledger.impl.MetaStoreImpl;
import org.apache.pulsar.broker.PulsarService;

/** Delays the uncached reads that a broker and its managed ledgers send to the metadata store, or lets them fail. */
public final class MetadataReads {

    private volatile Function<String, CompletableFuture<Void>> gates = path -> null;

    private MetadataReads() {}

    public static MetadataReads of(PulsarService broker) throws ReflectiveOperationException {
        MetadataReads reads = new MetadataReads();
        Object ofLedgers = ((ManagedLedgerFactoryImpl) broker.getDefaultManagedLedgerFactory()).getMetaStore();
        Interception.wrapField(MetaStoreImpl.class, "store", ofLedgers, reads::onCall);
        Interception.wrapField(PulsarService.class, "localMetadataStore", broker, reads::onCall);
        return reads;
    }

    /** Each read waits for the future of its path, unless that is null, and fails with it. */
    public void gate(Function<String, CompletableFuture<Void>> next) {
        gates = next;
    }

    private Object onCall(Object store, Method method, Object[] arguments) throws Throwable {
        CompletableFuture<Void> gate = method.getName().equals("get") ? gates.apply((String) arguments[0]) : null;
        if (gate == null) {
            return Interception.proceed(store, method, arguments);
        }
        return gate.thenCompose(open -> {
            try {
                return (CompletableFuture<?>) Interception.proceed(store, method, arguments);
            } catch (Throwable thrown) {
                return CompletableFuture.failedFuture(thrown);
            }
        });
    }
}
