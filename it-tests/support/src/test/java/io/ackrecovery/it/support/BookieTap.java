package io.ackrecovery.it.support;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.BookieServer;

/**
 * Records the ledger and time of every request that bookies receive. Supports clients of the wire protocol v2. Blocking, but not on threads
 * of a bookie.
 */
public final class BookieTap {
    private final BookKeeper client;
    private final Queue<RawRequest> requests = new ConcurrentLinkedQueue<>();
    private final Map<Long, CompletableFuture<String>> logs = new ConcurrentHashMap<>();

    private record RawRequest(long ledger, long at) {}

    /** A request for a log. A ledger that belongs to no log counts as a log. */
    public record Request(String log, long at) {}

    /** @param client looks up the log of a ledger at its first request, because the ledger may be deleted later */
    public BookieTap(BookKeeper client) {
        this.client = client;
    }

    /** Starts the bookies and records their requests from the first milliseconds on. */
    public void startAllBookies(EmbeddedBookKeeper bookKeeper) throws LogUnavailable, ReflectiveOperationException {
        for (int i = 0; i < bookKeeper.bookies(); i++) {
            bookKeeper.startBookie(i);
            on(bookKeeper);
        }
    }

    /** Starts to record the requests of all running bookies. */
    public void on(EmbeddedBookKeeper bookKeeper) throws ReflectiveOperationException {
        for (BookieServer bookie : Bookies.running(bookKeeper)) {
            BookieLink.intercept(bookie, this::onCall);
        }
    }

    private Object onCall(Object real, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("processRequest") && arguments[0] instanceof BookieProtocol.Request request) {
            long ledger = (Long) Interception.field(BookieProtocol.Request.class, "ledgerId", request);
            if (ledger != Long.MAX_VALUE) { // a check for batch read support
                requests.add(new RawRequest(ledger, System.nanoTime()));
                logs.computeIfAbsent(ledger, this::logOf);
            }
        }
        return Interception.proceed(real, method, arguments);
    }

    /** All requests so far. */
    public List<Request> requests() {
        return requests.stream()
                .map(request -> new Request(logs.get(request.ledger()).join(), request.at()))
                .toList();
    }

    private CompletableFuture<String> logOf(long ledger) {
        String none = "ledger " + ledger;
        return client.getLedgerManager()
                .readLedgerMetadata(ledger)
                .thenApply(found -> {
                    byte[] name = found.getValue().getCustomMetadata().get("pulsar/managed-ledger");
                    return name == null ? none : new String(name, StandardCharsets.UTF_8);
                })
                .completeOnTimeout(none, 10, TimeUnit.SECONDS)
                .exceptionally(gone -> none);
    }
}
