package io.ackrecovery.log.internal.loss;

import com.google.common.collect.Sets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.discover.RegistrationClient;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.versioning.Versioned;

/** The bookies as the metadata store lists them. A bookie that hangs stays registered. */
public record RegisteredBookies(Set<BookieId> withCookie, Set<BookieId> writable, Set<BookieId> readOnly) {

    public static CompletableFuture<RegisteredBookies> of(BookKeeper client) {
        return read(client, registry(client).getAllBookies().thenApply(Versioned::getValue));
    }

    /** Like {@link #running()}, and does not list the cookies. */
    public static CompletableFuture<Set<BookieId>> running(BookKeeper client) {
        return read(client, CompletableFuture.completedFuture(Set.of())).thenApply(found -> found.running());
    }

    /** Writable or read-only. */
    public Set<BookieId> running() {
        return Sets.union(writable, readOnly);
    }

    /** The ids of the bookies that have a cookie and do not run, sorted. */
    public List<String> down() {
        return Sets.difference(withCookie, running()).stream()
                .map(BookieId::getId)
                .sorted()
                .toList();
    }

    public static RegistrationClient registry(BookKeeper client) {
        return client.getMetadataClientDriver().getRegistrationClient();
    }

    private static CompletableFuture<RegisteredBookies> read(
            BookKeeper client, CompletableFuture<Set<BookieId>> cookies) {
        RegistrationClient registry = registry(client);
        CompletableFuture<Versioned<Set<BookieId>>> writable = registry.getWritableBookies();
        CompletableFuture<Versioned<Set<BookieId>>> readOnly = registry.getReadOnlyBookies();
        return cookies.thenCompose(withCookie -> writable.thenCombine(
                readOnly,
                (writing, reading) -> new RegisteredBookies(
                        withCookie, Set.copyOf(writing.getValue()), Set.copyOf(reading.getValue()))));
    }
}
