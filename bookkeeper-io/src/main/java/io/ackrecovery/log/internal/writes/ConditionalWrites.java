package io.ackrecovery.log.internal.writes;

import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * Looks at the metadata store after a write has failed. A caller needs this if it has more to do after the write, and a
 * retry would skip that because it finds nothing left to write.
 */
public final class ConditionalWrites {

    private ConditionalWrites() {}

    /** Succeeds if the write does, or the path has these bytes afterwards. */
    public static CompletableFuture<?> put(MetadataStore store, String path, byte[] bytes, long version) {
        return checked(
                store.put(path, bytes, Optional.of(version)),
                () -> store.get(path),
                found -> found.isPresent() && Arrays.equals(found.get().getValue(), bytes));
    }

    /** Like {@link #orStored}, for a write without a result. */
    public static <T> CompletableFuture<Void> checked(
            CompletableFuture<?> write, Supplier<CompletableFuture<T>> read, Predicate<T> isWritten) {
        return write.<Void>thenApply(written -> null)
                .exceptionallyCompose(failure -> orStored(CompletableFuture.failedFuture(failure), read, isWritten)
                        .thenRun(() -> {}));
    }

    /** After a failure, returns what is stored if that shows the write. Otherwise keeps the write's own failure. */
    public static <T> CompletableFuture<T> orStored(
            CompletableFuture<T> write, Supplier<CompletableFuture<T>> read, Predicate<T> isWritten) {
        return write.exceptionallyCompose(failure -> read.get().handle((stored, unread) -> {
            if (unread == null && isWritten.test(stored)) {
                return stored;
            }
            throw failure instanceof CompletionException wrapped ? wrapped : new CompletionException(failure);
        }));
    }
}
