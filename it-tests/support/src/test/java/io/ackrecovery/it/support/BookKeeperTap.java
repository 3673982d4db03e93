package io.ackrecovery.it.support;

import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.pulsar.broker.PulsarService;

/** Intercepts the requests of BookKeeper clients to their metadata and bookies: counts them, and lets some of them fail. */
public final class BookKeeperTap {

    private static final int UNAVAILABLE = BKException.Code.BookieHandleNotAvailableException;
    private static final CompletableFuture<Void> OPEN = CompletableFuture.completedFuture(null);

    /**
     * Argument indexes of a request's entry id and callback. The ledger id is the second argument, and the callback's context follows the
     * callback.
     */
    private record Request(int entry, int callback) {}

    private static final Map<String, Request> REQUESTS = Map.of(
            "readEntry", new Request(2, 3),
            "batchReadEntries", new Request(2, 5),
            "addEntry", new Request(3, 5));

    private final BookKeeper client;
    private final BookieClient untapped;
    private final Set<BookKeeper> tapped = ConcurrentHashMap.newKeySet();
    private final Map<Long, AtomicInteger> requests = new ConcurrentHashMap<>();
    private final Map<Long, AtomicInteger> lookups = new ConcurrentHashMap<>();
    private final Queue<String> created = new ConcurrentLinkedQueue<>();
    private final Queue<String> createdForEntries = new ConcurrentLinkedQueue<>();
    private final AtomicInteger failedReads = new AtomicInteger();
    private final AtomicInteger failedProbes = new AtomicInteger();
    private final Map<Long, AtomicInteger> readsToFail = new ConcurrentHashMap<>();
    private final Map<Long, AtomicInteger> addsToFail = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> creationsToFail = new ConcurrentHashMap<>();
    private final Map<Long, CompletableFuture<Void>> addGates = new ConcurrentHashMap<>();
    private final Set<Long> unconfirmed = ConcurrentHashMap.newKeySet();
    private volatile LongFunction<CompletableFuture<Void>> readGates = ledger -> OPEN;
    private volatile LongFunction<CompletableFuture<Void>> lookupGates = ledger -> OPEN;

    private BookKeeperTap(BookKeeper client) {
        this.client = client;
        untapped = client.getClientCtx().getBookieClient();
    }

    public static BookKeeperTap on(BookKeeper client) throws ReflectiveOperationException {
        BookKeeperTap tap = new BookKeeperTap(client);
        tap.add(client);
        return tap;
    }

    /** Intercepts the broker's client, that of the plug-in, and those that the broker creates later. */
    public static BookKeeperTap on(PulsarService broker) throws ReflectiveOperationException {
        BookKeeperTap tap = on(broker.getBookKeeperClient());
        Interception.wrapField(PulsarService.class, "bkClientFactory", broker, (real, method, arguments) -> {
            Object answer = Interception.proceed(real, method, arguments);
            return answer instanceof CompletableFuture<?> created ? created.thenApply(tap::addCreated) : answer;
        });
        BatchClient.of(broker).ifPresent(tap::addCreated);
        return tap;
    }

    /** Stops intercepting the first client's requests to bookies. Returns what sends them. */
    public BookieClient untapBookies() throws ReflectiveOperationException {
        Interception.setField(BookKeeper.class, "bookieClient", client, untapped);
        return untapped;
    }

    private synchronized void add(BookKeeper another) throws ReflectiveOperationException {
        if (!tapped.add(another)) {
            return;
        }
        Interception.wrapField(BookKeeper.class, "ledgerManager", another, this::onMetadataCall);
        Interception.wrapField(BookKeeper.class, "bookieClient", another, this::onBookieCall);
    }

    private Object addCreated(Object another) {
        try {
            add((BookKeeper) another);
            return another;
        } catch (ReflectiveOperationException impossible) {
            throw new LinkageError("unexpected implementation of the BookKeeper client", impossible);
        }
    }

    /** Number of times this ledger's metadata was read. Every open starts with such a read. */
    public int lookups(long ledger) {
        return lookups.getOrDefault(ledger, new AtomicInteger()).get();
    }

    /** Number of requests to bookies for entries of this ledger. A batch read is one. */
    public int readRequests(long ledger) {
        return requests.getOrDefault(ledger, new AtomicInteger()).get();
    }

    /** Number of metadata reads of all ledgers. */
    public int lookups() {
        return lookups.values().stream().mapToInt(AtomicInteger::get).sum();
    }

    /** Number of ledgers created for entries of this managed ledger. Opening it creates one. */
    public long createdForEntries(String managedLedger) {
        return createdForEntries.stream().filter(managedLedger::equals).count();
    }

    /** The managed ledgers for which ledgers were created, including cursor ledgers, in order. */
    public List<String> created() {
        return List.copyOf(created);
    }

    /** Number of failed reads: all batch reads, and single reads of a ledger's first entry. */
    public int failedReads() {
        return failedReads.get();
    }

    /** Number of probes for the return of a bookie that got no response. */
    public int failedProbes() {
        return failedProbes.get();
    }

    /** Lets the next reads of this ledger fail as if its bookie were unavailable. */
    public void failReads(long ledger, int times) {
        readsToFail.put(ledger, new AtomicInteger(times));
    }

    /** Each read of entries, and of metadata, waits for the future of its ledger. It is unavailable if that fails. */
    public void gate(LongFunction<CompletableFuture<Void>> entries, LongFunction<CompletableFuture<Void>> metadata) {
        readGates = entries;
        lookupGates = metadata;
    }

    /** Each add to this ledger waits for the future. */
    public void gateAdds(long ledger, CompletableFuture<Void> gate) {
        addGates.put(ledger, gate);
    }

    /** Lets the next add to this last ledger of the log, and the next creation of one, fail as if bookies were unavailable. */
    public void failAddAndCreation(String log, long ledger) {
        failCreations(log, 1);
        addsToFail.put(ledger, new AtomicInteger(1));
    }

    /** Lets the next creations of a ledger for this log fail. */
    public void failCreations(String log, int times) {
        creationsToFail.put(log, new AtomicInteger(times));
    }

    /**
     * Lets the bookie store the next entry of this ledger, but loses its response, and ZooKeeper fails when the writer closes the ledger. The managed
     * ledger does not count the entry and writes it again, to its next ledger. A reader that recovers the ledger finds it.
     */
    public void leaveUncountedEntry(long ledger) {
        unconfirmed.add(ledger);
    }

    private Object onMetadataCall(Object real, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("readLedgerMetadata")) {
            lookups.computeIfAbsent((Long) arguments[0], first -> new AtomicInteger())
                    .incrementAndGet();
            long ledger = (Long) arguments[0];
            CompletableFuture<Void> gate = lookupGates.apply(ledger);
            if (isClosed(gate)) {
                CompletableFuture<Object> answer = new CompletableFuture<>();
                gate.thenCompose(open -> ((LedgerManager) real).readLedgerMetadata(ledger))
                        .whenComplete((metadata, failure) -> {
                            if (failure == null) {
                                answer.complete(metadata);
                            } else {
                                answer.completeExceptionally(
                                        isClosed(gate) ? new BKException.ZKException() : failure.getCause());
                            }
                        });
                return answer;
            }
        } else if (method.getName().equals("writeLedgerMetadata") && unconfirmed.contains(arguments[0])) {
            if (((LedgerMetadata) arguments[1]).getState() != LedgerMetadata.State.IN_RECOVERY) {
                return CompletableFuture.failedFuture(new BKException.ZKException());
            }
            unconfirmed.remove(arguments[0]);
        } else if (method.getName().equals("createLedgerMetadata")) {
            Map<String, byte[]> purpose = ((LedgerMetadata) arguments[1]).getCustomMetadata();
            byte[] managedLedger = purpose.get("pulsar/managed-ledger");
            String name = managedLedger == null ? "" : new String(managedLedger, StandardCharsets.UTF_8);
            if (takeOne(creationsToFail.get(name))) {
                return CompletableFuture.failedFuture(new BKException.BKNotEnoughBookiesException());
            }
            created.add(name);
            if (!purpose.containsKey("pulsar/cursor")) {
                createdForEntries.add(name);
            }
        }
        return Interception.proceed(real, method, arguments);
    }

    private Object onBookieCall(Object real, Method method, Object[] arguments) throws Throwable {
        Request request = REQUESTS.get(method.getName());
        if (request == null) {
            return Interception.proceed(real, method, arguments);
        }
        Class<?> answers = method.getParameterTypes()[request.callback()];
        boolean add = method.getName().equals("addEntry");
        if (method.getName().equals("readEntry") && arguments[1].equals(Long.MAX_VALUE)) {
            arguments[request.callback()] = Interception.wrap(answers, arguments[request.callback()], this::countProbe);
        } else if (method.getName().equals("batchReadEntries") || !add && arguments[request.entry()].equals(0L)) {
            arguments[request.callback()] =
                    Interception.wrap(answers, arguments[request.callback()], this::countFailure);
        }
        long ledger = (Long) arguments[1];
        if (!add) {
            requests.computeIfAbsent(ledger, first -> new AtomicInteger()).incrementAndGet();
        }
        if (add && unconfirmed.contains(ledger)) {
            arguments[request.callback()] =
                    Interception.wrap(answers, arguments[request.callback()], BookKeeperTap::loseResponse);
        }
        boolean fails = takeOne((add ? addsToFail : readsToFail).get(ledger));
        CompletableFuture<Void> gate = add ? addGates.getOrDefault(ledger, OPEN) : readGates.apply(ledger);
        if (!fails && !isClosed(gate)) {
            return Interception.proceed(real, method, arguments);
        }
        Object bookie = add ? arguments[0] : null;
        Runnable answer = () -> {
            try {
                if (!fails && !isClosed(gate)) {
                    method.invoke(real, arguments);
                    return;
                }
                answers.getMethods()[0].invoke(
                        arguments[request.callback()],
                        UNAVAILABLE,
                        ledger,
                        arguments[request.entry()],
                        bookie,
                        arguments[request.callback() + 1]);
            } catch (ReflectiveOperationException impossible) {
                throw new LinkageError("unexpected callback of the BookKeeper client", impossible);
            }
        };
        gate.whenComplete((open, failure) -> client.getMainWorkerPool().executeOrdered(ledger, answer));
        return null;
    }

    private static boolean isClosed(CompletableFuture<Void> gate) {
        return !gate.isDone() || gate.isCompletedExceptionally();
    }

    private Object countFailure(Object callback, Method method, Object[] answer) throws Throwable {
        if (answer != null && answer.length > 0 && !answer[0].equals(BKException.Code.OK)) {
            failedReads.incrementAndGet();
        }
        return Interception.proceed(callback, method, answer);
    }

    private Object countProbe(Object callback, Method method, Object[] answer) throws Throwable {
        if (answer != null && !answer[0].equals(BKException.Code.NoSuchLedgerExistsException)) {
            failedProbes.incrementAndGet();
        }
        return Interception.proceed(callback, method, answer);
    }

    private static Object loseResponse(Object callback, Method method, Object[] answer) throws Throwable {
        answer[0] = UNAVAILABLE;
        return Interception.proceed(callback, method, answer);
    }

    private static boolean takeOne(AtomicInteger left) {
        return left != null && left.getAndUpdate(count -> Math.max(0, count - 1)) > 0;
    }
}
