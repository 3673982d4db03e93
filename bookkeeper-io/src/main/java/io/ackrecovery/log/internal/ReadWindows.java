package io.ackrecovery.log.internal;

import com.google.common.collect.MapMaker;
import io.ackrecovery.log.internal.LedgerProbes.Probe;
import io.ackrecovery.log.internal.Read.Result;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One {@link Window} for each bookie, which all reads of a node pass. A read waits in the window of one of its copies,
 * and counts there from its sending until its answer, even if it is no longer needed. It moves to another copy if that
 * is much faster, or after a failure. A slow read is hedged: repeated on a copy that answers promptly.
 *
 * <p>The queues are bounded by the callers, each of which has one read and what it reads in advance.
 *
 * <p>Thread-safe. Sends requests and completes tickets without its monitor, one after the other.
 */
public final class ReadWindows {
    /** The entries that a stock broker has in flight for each of its replay threads. */
    public static final int STOCK_ENTRIES_PER_THREAD = 100;

    private static final long DEFAULT_MAX_BYTES = 32 << 20;

    /** About one read of a stock broker, with entries of 100 kB. */
    private static final long BUDGET_PER_LARGE_LOG = 8 << 20;

    private static final long TICK = TimeUnit.MILLISECONDS.toNanos(100);

    /** A read leaves its copy only to save this much, because each bookie reads ahead in its ledger. */
    private static final long WORTH_MOVING = TimeUnit.MILLISECONDS.toNanos(500);

    /** A read that is never answered must not take room for good. A read without a timeout leaves its window sooner. */
    static final long PRESUMED_LOST = TimeUnit.MINUTES.toNanos(1);

    /** A hedge that wins gets its tokens back. Any other hedge is paid for by this many completed reads. */
    private static final int TOKENS_PER_HEDGE = 20;

    private static final int MAX_TOKENS = 10 * TOKENS_PER_HEDGE;

    private static final Map<Object, ReadWindows> OF_CLIENT =
            new MapMaker().weakKeys().makeMap();

    /** The entries that a node has requested from a bookie, and those that wait for room in its window. */
    public record Use(String bookie, long inFlight, long waiting) {}

    private final Timing timing;
    private final Map<String, Window> windows = new LinkedHashMap<>();
    private final Set<Window> busy = new LinkedHashSet<>();
    private final Queue<Runnable> effects = new ArrayDeque<>();

    /** See {@link Interleaving}. Weak, because a log can be closed while it lags. */
    private final Map<Priority, Interleaving.Lag> lagging = new WeakHashMap<>();

    private final StockReplays stock = new StockReplays();

    private long maxBytes = DEFAULT_MAX_BYTES;
    private long budgetBytes = Long.MAX_VALUE;

    /** The most windows that were in use at once since all were forgotten. The last busy bookie is likely the slowest. */
    private int mostBusy = 1;

    private int tokens = MAX_TOKENS;
    private long lastNumber;
    private boolean ticking;
    private boolean runningEffects;

    public ReadWindows(Timing timing) {
        this.timing = timing;
    }

    /** The windows of all reads that use this BookKeeper client, whichever recovery or tool makes them. */
    public static ReadWindows of(Object client) {
        return of(client, Timing.SYSTEM);
    }

    /** @param timing has an effect only in the first call for a client */
    public static ReadWindows of(Object client, Timing timing) {
        return OF_CLIENT.computeIfAbsent(client, first -> new ReadWindows(timing));
    }

    /**
     * Sets the heap that the logs share for their reads.
     *
     * @param bytes {@link Long#MAX_VALUE} changes nothing, because tools without a budget use the client of the replays
     */
    public synchronized void matchBudget(long bytes) {
        if (bytes != Long.MAX_VALUE) {
            budgetBytes = bytes;
        }
    }

    /** Lets the windows together begin with the load of a stock broker that has so many replay threads. */
    public synchronized void matchStockThreads(int threads) {
        stock.setThreads(threads);
    }

    /** Lowers the limit in bytes to what a stock broker has in flight if it reads in batches of up to this size. */
    public synchronized void matchStockBatches(long bytes) {
        stock.setMaxBatchBytes(bytes);
    }

    /** Sets the most bytes that the windows in use divide among them. They do not grow beyond that. */
    public synchronized void limitBytes(long most) {
        maxBytes = most;
    }

    /** How many bytes a read should have at most, so that several fit into a window. */
    public synchronized long bytesPerRead() {
        return bytesPerWindow() / Window.READS;
    }

    /** For a log that is being opened. */
    public synchronized Priority priority(boolean urgent, long bytes) {
        return new Priority(urgent, bytes, ++lastNumber);
    }

    /** For the messages of a topic that are being opened as a log. */
    public synchronized Priority priorityOfTopic(String namespace, long bytes) {
        return new Priority(false, bytes, ++lastNumber, Optional.of(namespace));
    }

    /** How many entries a read of these copies should have at most. A larger one would hold up other readers. */
    public synchronized int entriesPerRead(List<String> copies) {
        long now = timing.nanos();
        Window window = choose(copies, now);
        return window.entriesPerRead(share(busy.size() + (busy.contains(window) ? 0 : 1)), stock.logs());
    }

    /**
     * @param awaited false for a read in advance
     * @param hedgeAfter how long a copy may take at least before a second one is asked
     */
    public Ticket submit(Read read, Priority priority, boolean awaited, Duration hedgeAfter) {
        return submit(read, priority, awaited, hedgeAfter, false);
    }

    /** For small entries behind which the bookie will read large ones ahead. They need a place, see {@link Interleaving}. */
    public Ticket submitBeforeLargeEntries(Read read, Priority priority, boolean awaited, Duration hedgeAfter) {
        return submit(read, priority, awaited, hedgeAfter, true);
    }

    private Ticket submit(
            Read read, Priority priority, boolean awaited, Duration hedgeAfter, boolean precedesLargeEntries) {
        Ticket ticket;
        synchronized (this) {
            long now = timing.nanos();
            ticket = new Ticket(this, read, priority, awaited, hedgeAfter.toNanos(), ++lastNumber);
            ticket.submittedAt = now;
            ticket.precedesLargeEntries = precedesLargeEntries;
            stock.onSubmitted(priority, read.requestTo(ticket.notAsked.get(0)));

            enqueue(ticket, choose(ticket.notAsked, now), false, now);
        }
        runEffects();
        return ticket;
    }

    /** The log has read a ledger to its end, so others need not wait for its next read at those bookies. */
    public void onLedgerEnded(Priority log) {
        synchronized (this) {
            long now = timing.nanos();
            for (Window window : windows.values()) {
                if (window.interleaving.onLedgerEnded(log)) {
                    admit(window, now);
                }
            }
        }
        runEffects();
    }

    /** The use of the bookies that were read in the last minute. */
    public synchronized List<Use> use() {
        forgetIdle(timing.nanos());
        return windows.values().stream().map(Window::use).toList();
    }

    synchronized void promote(Ticket ticket) {
        Optional<Turn> waiting = Optional.ofNullable(ticket.waiting);
        waiting.ifPresent(turn -> turn.window.remove(turn));
        ticket.awaited = true;
        waiting.ifPresent(turn -> turn.window.add(turn));
    }

    void abandon(Ticket ticket) {
        synchronized (this) {
            ticket.needed = false;
            withdraw(ticket);
            if (ticket.inFlight.isEmpty()) {
                finish(ticket, false);
            }
        }
        runEffects();
    }

    synchronized boolean isQueued(Ticket ticket) {
        long now = timing.nanos();
        Turn waiting = ticket.waiting;
        return (waiting != null && waiting.window.isAnswering(now) && !waiting.window.hangsFor(ticket.read, now))
                || (ticket.needed && ticket.inFlight.stream().anyMatch(turn -> isQueuedAtBookie(turn, now)));
    }

    private static boolean isQueuedAtBookie(Turn turn, long now) {
        return turn.window.isAnswering(now) && !turn.window.hangs(turn) && now - turn.sentAt < Window.MAX_PATIENCE;
    }

    synchronized boolean isHeldBack(Ticket ticket) {
        return ticket.waiting != null && !ticket.waiting.window.isProbing(ticket.read, timing.nanos());
    }

    private int share() {
        return share(busy.size());
    }

    private long bytesPerWindow() {
        return Math.min(maxBytes, stock.bytesInFlight()) / Math.max(1, busy.size());
    }

    /**
     * How many logs with large entries may read from one bookie. More threads add places only as far as the budget lets
     * each log fetch what its bookie has read ahead.
     */
    private int places() {
        long logs = Math.max(2, Math.min(stock.threads(), budgetBytes / BUDGET_PER_LARGE_LOG));
        return (int) Math.max(1, logs / mostBusy);
    }

    private boolean hasPlace(Turn turn, long now) {
        return turn.window.hasPlaceFor(turn, places(), now);
    }

    private int share(int windowsInUse) {
        int stockLoad = STOCK_ENTRIES_PER_THREAD * stock.logs();
        return Math.max(Limit.MIN_SHARE, Math.min(Window.MAX_MESSAGES, stockLoad / Math.max(1, windowsInUse)));
    }

    private Window window(String bookie, long now) {
        Window window = windows.get(bookie);
        if (window == null || !window.age(now)) {
            forgetIdle(now);
            mostBusy = windows.isEmpty() ? 1 : mostBusy;
            window = new Window(bookie, new Interleaving(lagging, now), now);
            windows.put(bookie, window);
        }
        return window;
    }

    private void forgetIdle(long now) {
        windows.values().removeIf(window -> !window.age(now));
    }

    private Window choose(List<String> copies, long now) {
        return choose(window(copies.get(0), now), copies, now);
    }

    private Window choose(Window preferred, List<String> copies, long now) {
        Window best = preferred;
        for (String copy : copies) {
            Window other = window(copy, now);
            if (other != best && 2 * other.cost(share(), now) + WORTH_MOVING < best.cost(share(), now)) {
                best = other;
            }
        }
        return best;
    }

    private void enqueue(Ticket ticket, Window window, boolean isHedge, long now) {
        Turn turn = new Turn(ticket, window, isHedge);
        ticket.waiting = turn;
        window.add(turn);
        busy.add(window);
        mostBusy = Math.max(mostBusy, busy.size());
        admit(window, now);
        keepTicking();
    }

    private void withdraw(Ticket ticket) {
        Turn turn = ticket.waiting;
        if (turn != null) {
            ticket.waiting = null;
            turn.window.remove(turn);
        }
    }

    private void admit(Window window, long now) {
        admit(window, turn -> !window.interleaving.lags(turn) && hasPlace(turn, now), now);
        if (!lagging.isEmpty()) {
            admit(window, turn -> hasPlace(turn, now), now);
        }
        if (window.isIdle()) {
            busy.remove(window);
        }
    }

    private void admit(Window window, Predicate<Turn> isAllowed, long now) {
        for (Optional<Turn> next = window.admit(isAllowed, share(), bytesPerWindow(), now);
                next.isPresent();
                next = window.admit(isAllowed, share(), bytesPerWindow(), now)) {
            Turn turn = next.get();
            turn.ticket.waiting = null;
            turn.ticket.notAsked.remove(window.bookie);
            turn.ticket.inFlight.add(turn);
            effects.add(() -> send(turn));
        }
        for (Probe probe : window.beginProbes(isAllowed, now)) {
            effects.add(() -> send(probe, window));
        }
    }

    private void send(Turn turn) {
        try {
            turn.request
                    .send()
                    .apply(() -> turn.onResponse(timing.nanos()))
                    .whenComplete((result, failure) -> onEnded(turn, failure == null ? result : Result.INCOMPLETE));
        } catch (RuntimeException | Error thrown) {
            turn.ticket.done.completeExceptionally(thrown);
            onEnded(turn, Result.INCOMPLETE);
        }
    }

    private void send(Probe probe, Window window) {
        try {
            probe.read()
                    .probe(window.bookie)
                    .whenComplete((result, failure) ->
                            onProbed(probe, window, failure == null ? result : Result.UNREACHABLE));
        } catch (RuntimeException | Error thrown) {
            probe.ticket().done.completeExceptionally(thrown);
            onProbed(probe, window, Result.UNREACHABLE);
        }
    }

    /** If the probe has failed, the copy has failed for the read that waits for the probe. */
    private void onProbed(Probe probe, Window window, Result result) {
        synchronized (this) {
            long now = timing.nanos();
            Ticket ticket = probe.ticket();
            window.onProbed(probe, result, now);
            if (!result.isServed() && ticket.waiting != null && ticket.waiting.window == window) {
                withdraw(ticket);
                ticket.notAsked.remove(window.bookie);
                if (ticket.inFlight.isEmpty()) {
                    askNextCopy(ticket, now);
                }
            }
            admit(window, now);
        }
        runEffects();
    }

    private void onEnded(Turn turn, Result result) {
        synchronized (this) {
            long now = timing.nanos();
            Ticket ticket = turn.ticket;
            turn.window.onEnded(turn, result, share(), now);
            ticket.inFlight.remove(turn);
            admit(turn.window, now);
            if (result == Result.COMPLETE) {
                onCompleted(turn);
            } else if (result == Result.PARTIAL && turn.isHedge && ticket.hasCopyToAsk()) {
                // The same hedge goes on, because the slow copy has still not answered.
                enqueue(ticket, choose(ticket.notAsked, now), true, now);
            } else if (ticket.inFlight.isEmpty() && ticket.waiting == null) {
                askNextCopy(ticket, now);
            }
        }
        runEffects();
    }

    private void onCompleted(Turn turn) {
        Ticket ticket = turn.ticket;
        if (ticket.needed) {
            tokens = Math.min(MAX_TOKENS, tokens + (turn.isHedge ? TOKENS_PER_HEDGE : 1));
        }
        ticket.needed = false;
        withdraw(ticket);
        finish(ticket, true);
    }

    private void askNextCopy(Ticket ticket, long now) {
        if (ticket.hasCopyToAsk()) {
            enqueue(ticket, choose(ticket.notAsked, now), false, now);
        } else {
            finish(ticket, false);
        }
    }

    private void finish(Ticket ticket, boolean complete) {
        if (!ticket.finished) {
            ticket.finished = true;
            stock.onDone(ticket.priority);
            effects.add(() -> ticket.done.complete(complete));
        }
    }

    private void keepTicking() {
        if (!ticking && !busy.isEmpty()) {
            ticking = true;
            timing.after(TICK, this::tick);
        }
    }

    private void tick() {
        synchronized (this) {
            // First, so that a failure below does not end the ticks.
            ticking = false;
            keepTicking();
            long now = timing.nanos();
            windows.values().forEach(window -> window.interleaving.forgetPaused(stock::isReading, now));
            for (Window window : List.copyOf(busy)) {
                window.inFlight().forEach(turn -> checkInFlight(turn, now));
                window.waiting().forEach(turn -> moveIfFaster(turn, now));
                window.onTick(now);
                admit(window, now);
            }
        }
        runEffects();
    }

    private void checkInFlight(Turn turn, long now) {
        Ticket ticket = turn.ticket;
        if (now - turn.sentAt > (ticket.read.timesOut() ? PRESUMED_LOST : Window.MAX_PATIENCE)) {
            turn.window.release(turn, now);
        }
        if (ticket.needed
                && ticket.waiting == null
                && tokens >= TOKENS_PER_HEDGE
                && ticket.inFlight.stream().allMatch(asked -> isSlow(asked, now))) {
            hedge(ticket, now);
        }
    }

    private static boolean isSlow(Turn turn, long now) {
        long waited = now - turn.sentAt;
        return waited > turn.ticket.hedgeAfterNanos
                && (waited > turn.window.usualWait() || !turn.window.isAnswering(now));
    }

    /** If every copy is slow, the cause is load, and a second request would add to it. Any answer beats none. */
    private void hedge(Ticket ticket, long now) {
        boolean hangs = ticket.inFlight.stream().noneMatch(asked -> asked.window.isAnswering(now));
        for (String copy : ticket.notAsked) {
            Window other = window(copy, now);
            if (other.answersWithin(hangs ? Long.MAX_VALUE : ticket.hedgeAfterNanos, now)) {
                tokens -= TOKENS_PER_HEDGE;
                enqueue(ticket, other, true, now);
                return;
            }
        }
    }

    private void moveIfFaster(Turn turn, long now) {
        List<String> copies = turn.ticket.notAsked.stream()
                .filter(copy -> !window(copy, now).hangsFor(turn.ticket.read, now))
                .toList();
        boolean mayStay = copies.isEmpty() || copies.contains(turn.window.bookie);
        Window best = mayStay ? choose(turn.window, copies, now) : choose(copies, now);
        if (best == turn.window && !best.interleaving.lags(turn) && !hasPlace(turn, now)) {
            best = copies.stream()
                    .map(copy -> window(copy, now))
                    .filter(other -> other.hasFreePlace(places(), now))
                    .findFirst()
                    .orElse(best);
        }
        if (best != turn.window && turn.ticket.waiting == turn) {
            withdraw(turn.ticket);
            enqueue(turn.ticket, best, turn.isHedge, now);
        }
    }

    /** A loop on one thread at a time: requests that end at once would otherwise recurse through the whole queue. */
    private void runEffects() {
        synchronized (this) {
            if (runningEffects) {
                return;
            }
            runningEffects = true;
        }
        try {
            for (Runnable effect = nextEffect(); effect != null; effect = nextEffect()) {
                effect.run();
            }
        } catch (RuntimeException | Error thrown) {
            synchronized (this) {
                runningEffects = false;
            }
            throw thrown;
        }
    }

    private synchronized @Nullable Runnable nextEffect() {
        runningEffects = !effects.isEmpty();
        return effects.poll();
    }
}
