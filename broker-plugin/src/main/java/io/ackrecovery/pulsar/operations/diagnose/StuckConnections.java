package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.compat.StockInternals;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieAddressResolver.BookieIdNotResolvedException;

/**
 * Finds the bookies that accept connections, and to which this broker's client still does not connect. If the client
 * cannot create a socket, as without a free file descriptor, that connection stays in the state {@code CONNECTING} for
 * good, and its requests have no timeout.
 *
 * <p>Sends nothing through that client: during such a shortage, each request would break one more connection.
 * Thread-safe.
 */
final class StuckConnections {

    /** The time for a bookie to accept a connection, and then for the client to finish its own. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = PATIENCE.multipliedBy(3);
    private static final int MAX_BOOKIES = 8;

    private final Supplier<Set<BookieId>> connecting;
    private final Predicate<BookieId> accepts;
    private final Executor threads;

    /** Guarded by this object. Concurrent requests share it, which limits the threads. */
    private CompletableFuture<List<String>> latest = completedFuture(List.of());

    /**
     * @param accepts blocks
     * @param threads runs each task on a thread of its own
     */
    StuckConnections(Supplier<Set<BookieId>> connecting, Predicate<BookieId> accepts, Executor threads) {
        this.connecting = connecting;
        this.accepts = accepts;
        this.threads = threads;
    }

    static StuckConnections of(Supplier<BookKeeper> client, Executor threads) {
        return new StuckConnections(() -> connecting(client), bookie -> accepts(client.get(), bookie), threads);
    }

    private static Set<BookieId> connecting(Supplier<BookKeeper> client) {
        try {
            return StockInternals.connectingTo(client.get().getClientCtx().getBookieClient());
        } catch (UnsupportedOperationException otherStorage) {
            return Set.of();
        }
    }

    /**
     * Their sorted ids. Answers at once unless the client is connecting. A bookie that cannot be reached is not stuck.
     * Fails if the search takes too long.
     */
    synchronized CompletableFuture<List<String>> find() {
        if (latest.isDone()) {
            latest = Stages.forEach(
                            connecting.get().stream()
                                    .sorted(Comparator.comparing(BookieId::getId))
                                    .limit(MAX_BOOKIES)
                                    .toList(),
                            MAX_BOOKIES,
                            this::ifStuck)
                    .thenApply(found -> found.stream().flatMap(List::stream).toList());
        }
        return LedgerChecks.within(TIMEOUT, latest::copy);
    }

    private CompletableFuture<List<String>> ifStuck(BookieId bookie) {
        return CompletableFuture.supplyAsync(() -> accepts.test(bookie), threads)
                .thenApplyAsync(
                        isUp -> isUp && connecting.get().contains(bookie) ? List.of(bookie.getId()) : List.of(),
                        CompletableFuture.delayedExecutor(PATIENCE.toMillis(), TimeUnit.MILLISECONDS, threads));
    }

    private static boolean accepts(BookKeeper client, BookieId bookie) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(
                    client.getBookieAddressResolver().resolve(bookie).getSocketAddress(), (int) PATIENCE.toMillis());
            return true;
        } catch (IOException | BookieIdNotResolvedException unreachable) {
            return false;
        }
    }
}
