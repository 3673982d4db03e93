package io.ackrecovery.log.bookkeeper;

import com.google.common.reflect.Reflection;
import io.ackrecovery.log.internal.ReadWindows;
import io.ackrecovery.log.internal.VirtualTiming;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.BookkeeperInternalCallbacks.ReadEntryCallback;
import org.apache.commons.lang3.reflect.FieldUtils;

/**
 * A client of real bookies whose opens and single reads a test can count, hold back or fail. Its windows see only the
 * time that the test lets pass, so a busy machine neither shrinks them nor causes hedges. Thread-safe.
 */
final class GatedClient implements AutoCloseable {
    private static final CompletableFuture<Void> OPEN = CompletableFuture.completedFuture(null);

    final BookKeeper client;
    final VirtualTiming time = new VirtualTiming();

    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger opens = new AtomicInteger();
    private final AtomicLong highestEntry = new AtomicLong(-1);

    /** An open ledger listens to its metadata. */
    private final Set<Object> listeners = ConcurrentHashMap.newKeySet();

    private volatile CompletableFuture<Void> reads = OPEN;
    private volatile CompletableFuture<Void> lookups = OPEN;
    private volatile boolean fails;

    GatedClient(BookKeeper client) throws IllegalAccessException {
        this.client = client;
        BookieClient bookies = client.getClientCtx().getBookieClient();
        LedgerManager ledgers = client.getLedgerManager();
        FieldUtils.writeField(
                client,
                "bookieClient",
                Reflection.newProxy(BookieClient.class, (self, method, given) -> onBookieCall(bookies, method, given)),
                true);
        FieldUtils.writeField(
                client,
                "ledgerManager",
                Reflection.newProxy(LedgerManager.class, (self, method, given) -> onLedgerCall(ledgers, method, given)),
                true);
    }

    BatchReads batches(ReadSettings settings) {
        return new BatchReads(
                settings, Optional.empty(), properties -> CompletableFuture.completedFuture(client), time);
    }

    boolean isIdle() {
        return ReadWindows.of(client, time).use().stream().allMatch(use -> use.inFlight() + use.waiting() == 0);
    }

    int requests() {
        return requests.get();
    }

    long highestEntry() {
        return highestEntry.get();
    }

    int opens() {
        return opens.get();
    }

    int openLedgers() {
        return listeners.size();
    }

    void failReads(boolean fail) {
        fails = fail;
    }

    /** Reads wait from now on, until the result is completed. */
    CompletableFuture<Void> holdReads() {
        reads = new CompletableFuture<>();
        return reads;
    }

    /** Those that wait already keep waiting. */
    void passNewReads() {
        reads = OPEN;
    }

    CompletableFuture<Void> holdOpens() {
        lookups = new CompletableFuture<>();
        return lookups;
    }

    private Object onBookieCall(BookieClient real, Method method, Object[] arguments) {
        if (!method.getName().equals("readEntry") || arguments[2].equals(BookieProtocol.LAST_ADD_CONFIRMED)) {
            return proceed(real, method, arguments);
        }
        long entry = (Long) arguments[2];
        boolean failsThis = fails;
        CompletableFuture<Void> gate = reads;
        highestEntry.accumulateAndGet(entry, Math::max);
        requests.incrementAndGet();
        if (failsThis) {
            ((ReadEntryCallback) arguments[3])
                    .readEntryComplete(BKException.Code.ReadException, (Long) arguments[1], entry, null, arguments[4]);
            return null;
        }
        return gate.thenRun(() -> proceed(real, method, arguments));
    }

    private Object onLedgerCall(LedgerManager real, Method method, Object[] arguments) {
        switch (method.getName()) {
            case "readLedgerMetadata" -> {
                opens.incrementAndGet();
                return lookups.thenCompose(open -> real.readLedgerMetadata((Long) arguments[0]));
            }
            case "registerLedgerMetadataListener" -> listeners.add(arguments[1]);
            case "unregisterLedgerMetadataListener" -> listeners.remove(arguments[1]);
            default -> {}
        }
        return proceed(real, method, arguments);
    }

    private static Object proceed(Object real, Method method, Object[] arguments) {
        try {
            return method.invoke(real, arguments);
        } catch (IllegalAccessException | InvocationTargetException failed) {
            throw new CompletionException(failed);
        }
    }

    @Override
    public void close() {
        Stages.closeQuietly(client);
    }
}
