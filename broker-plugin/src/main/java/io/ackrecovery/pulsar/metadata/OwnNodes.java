package io.ackrecovery.pulsar.metadata;

import com.google.common.reflect.AbstractInvocationHandler;
import com.google.common.reflect.Reflection;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.metadata.MetadataRequests.Kind;
import io.ackrecovery.pulsar.metadata.MetadataRequests.Request;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;
import org.jspecify.annotations.Nullable;

/** The local metadata store of a broker, for the nodes below {@link #ROOT}. A proxy, because each line has other methods. */
public final class OwnNodes extends AbstractInvocationHandler {

    public static final String ROOT = "/ack-recovery";

    private final MetadataStoreExtended store;
    private final MetadataRequests requests;

    private OwnNodes(MetadataStoreExtended store, MetadataRequests requests) {
        this.store = store;
        this.requests = requests;
    }

    /** Its requests are among the broker's {@link MetadataRequests}. */
    public static MetadataStoreExtended of(PulsarService broker) {
        return Reflection.newProxy(
                MetadataStoreExtended.class, new OwnNodes(broker.getLocalMetadataStore(), MetadataRequests.of(broker)));
    }

    @Override
    protected @Nullable Object handleInvocation(Object proxy, Method method, @Nullable Object[] arguments)
            throws Throwable {
        if (method.getReturnType() != CompletableFuture.class
                || arguments.length == 0
                || !(arguments[0] instanceof String path)) {
            return proceed(method, arguments);
        }
        String name = method.getName();
        CompletableFuture<?> answer = name.equals("sync")
                ? StockInternals.sync(store, path)
                : (CompletableFuture<?>) Objects.requireNonNull(proceed(method, arguments));
        return requests.watch(new Request(kindOf(name), path), answer);
    }

    private static Kind kindOf(String method) {
        if (method.startsWith("delete")) {
            return Kind.DELETION;
        }
        return method.equals("put") ? Kind.WRITE : Kind.READ;
    }

    private @Nullable Object proceed(Method method, @Nullable Object[] arguments) throws Throwable {
        try {
            return method.invoke(store, arguments);
        } catch (InvocationTargetException thrown) {
            throw Objects.requireNonNull(thrown.getCause());
        }
    }
}
