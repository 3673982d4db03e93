package io.ackrecovery.operations.survey;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;

/** Wraps a metadata store and rejects every call that may write. */
final class ReadOnlyMetadata {

    private static final Set<String> READ_METHODS = Set.of(
            "get",
            "sync",
            "getChildren",
            "getChildrenFromStore",
            "exists",
            "registerListener",
            "registerSessionListener",
            "getMetadataCache",
            "getDefaultMetadataCacheConfig",
            "invalidateCaches",
            "getMetadataEventSynchronizer",
            "close",
            "toString",
            "hashCode",
            "equals");

    private ReadOnlyMetadata() {}

    static MetadataStoreExtended of(MetadataStoreExtended store) {
        return (MetadataStoreExtended) Proxy.newProxyInstance(
                ReadOnlyMetadata.class.getClassLoader(),
                new Class<?>[] {MetadataStoreExtended.class},
                (proxy, method, arguments) -> call(store, method, arguments));
    }

    private static Object call(MetadataStoreExtended store, Method method, Object[] arguments) throws Throwable {
        if (!READ_METHODS.contains(method.getName())) {
            return reject(method);
        }
        try {
            return method.invoke(store, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    private static Object reject(Method method) {
        MetadataStoreException rejection = new MetadataStoreException.InvalidImplementationException(
                "'" + method.getName() + "' rejected: this connection to the metadata store is read-only");
        if (method.getReturnType().isAssignableFrom(CompletableFuture.class)) {
            return CompletableFuture.failedFuture(rejection);
        }
        throw new UnsupportedOperationException(rejection);
    }
}
