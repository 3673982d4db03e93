package io.ackrecovery.log.bookkeeper;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.bookkeeper.client.BookKeeper;

/** A BookKeeper client that is created when it is first needed, and again only if that has failed. Thread-safe. */
final class LazyClient {

    private final Supplier<? extends CompletionStage<BookKeeper>> connect;
    private Optional<CompletableFuture<BookKeeper>> client = Optional.empty();
    private boolean closed;

    LazyClient(Supplier<? extends CompletionStage<BookKeeper>> connect) {
        this.connect = connect;
    }

    synchronized CompletableFuture<BookKeeper> get() {
        if (closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("closed"));
        }
        if (client.map(CompletableFuture::isCompletedExceptionally).orElse(true)) {
            client = Optional.of(Stages.call(connect));
        }
        return client.orElseThrow().copy();
    }

    /** May block for several seconds. */
    void close() {
        Optional<CompletableFuture<BookKeeper>> created;
        synchronized (this) {
            closed = true;
            created = client;
        }
        created.ifPresent(connecting -> connecting.thenAccept(Stages::closeQuietly));
    }
}
