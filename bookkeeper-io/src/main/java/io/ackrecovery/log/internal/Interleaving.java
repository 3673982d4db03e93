package io.ackrecovery.log.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.common.collect.Maps;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;

/**
 * Lets only a few logs with large entries read from one bookie at a time. A bookie reads ahead in each ledger, and such a
 * log fetches little of that in one read. If many of them alternated, the bookie would evict the rest from its cache, and
 * read it from disk again and again. The same holds for small entries that precede a few very large ones.
 *
 * <p>A log keeps its place until the end of its ledger, or a failure. If its reads or its target hang or stay slow, it
 * <i>lags</i>: for a while, it gets only the places that other logs leave. Another log replaces it and none is added, so
 * a bookie that is slow for all logs does not get more of them. Guarded by {@link ReadWindows}.
 */
final class Interleaving {

    /** From this size on, a batch of the default size has fewer entries than a read of a stock broker. */
    private static final int LARGE_ENTRY_BYTES = 2_600;

    /** A small cache keeps this much for each of two logs. */
    private static final long SHORT_READ_AHEAD_BYTES = 4 << 20;

    /** For the log to ask again, and for the answer. Even a bookie with a slow disk answers promptly from its cache. */
    private static final long PROMPT = MILLISECONDS.toNanos(100);

    private static final long MAX_PAUSE = MILLISECONDS.toNanos(500);
    private static final long MAX_SLOW_TURN = SECONDS.toNanos(3);
    private static final long LAGS_FOR = SECONDS.toNanos(30);

    /** In the order in which logs get places. A pause can be an accident, which only another turn shows. */
    enum Lag {
        NONE,
        PAUSED,
        SLOW
    }

    private static final class Place {
        final long takenAt;
        long activeAt;
        long sentAt;
        long answeredAt;
        boolean isAnswered;

        /** False while the log only expects them. */
        boolean hadLargeEntries;

        /** Whether the log has had a read, possibly at another bookie, since its latest answer here. */
        boolean hasReadOn;

        long neededPatience = MAX_PAUSE;

        /** The first of the answers that were not prompt; empty if the latest was. */
        OptionalLong slowSince = OptionalLong.empty();

        Place(long now) {
            takenAt = now;
            answeredAt = now;
        }
    }

    /** Can have more logs than there are places, because a log with a higher priority does not wait. */
    private final Map<Priority, Place> placed = new HashMap<>();

    private final Map<Priority, Lag> lagging;

    /** When this bookie has made each log lag. */
    private final Map<Priority, Long> laggingSince = new WeakHashMap<>();

    private final Comparator<Priority> order = Comparator.comparing(this::lag).thenComparing(Priority.ORDER);

    /** How long a read may be unanswered. Follows the bookie's recent silences, such as a miss on a slow disk. */
    private long patience = MAX_PAUSE;

    /** How long a log may stay slow. Grows while one log after the other is, because the bookie may be the cause. */
    private long slowTurn = MAX_PAUSE;

    private long servedAt;

    /** @param lagging shared by all bookies, so that a slow log does not hold up each of its copies in turn */
    Interleaving(Map<Priority, Lag> lagging, long now) {
        this.lagging = lagging;
        servedAt = now;
    }

    /** @param places at least 1. Short logs get 2, so that the bookie has work while one of them begins or ends */
    boolean allows(Turn turn, int places) {
        if (placed.size() < places || !applies(turn)) {
            return true;
        }
        Priority log = turn.ticket.priority;
        int ahead = 0;
        for (Priority other : placed.keySet()) {
            ahead += order.compare(other, log) < 0 ? 1 : 0;
        }
        return ahead < Math.max(places, turn.readAheadBytes() <= SHORT_READ_AHEAD_BYTES ? 2 : 1);
    }

    /** For a log that does not lag. */
    boolean hasFreePlace(int places) {
        return placed.keySet().stream().filter(log -> lag(log) == Lag.NONE).count() < places;
    }

    boolean lags(Turn turn) {
        return lag(turn.ticket.priority) != Lag.NONE && applies(turn);
    }

    private Lag lag(Priority log) {
        return lagging.isEmpty() ? Lag.NONE : lagging.getOrDefault(log, Lag.NONE);
    }

    static boolean applies(Turn turn) {
        return turn.readAheadBytes() > 0 && (turn.ticket.precedesLargeEntries || hasLargeEntries(turn));
    }

    private static boolean hasLargeEntries(Turn turn) {
        return turn.entries() < ReadWindows.STOCK_ENTRIES_PER_THREAD
                && turn.request.bytes() > turn.entries() * LARGE_ENTRY_BYTES;
    }

    /** Also for a probe, which makes the bookie read ahead too. */
    void onSent(Turn turn, long now) {
        if (applies(turn)) {
            Place place = placed.computeIfAbsent(turn.ticket.priority, log -> new Place(now));
            place.activeAt = now;
            place.sentAt = now;
            place.isAnswered = false;
            place.hadLargeEntries |= hasLargeEntries(turn);
        } else if (!turn.ticket.precedesLargeEntries) {
            // The small entries were followed by ordinary ones.
            placed.computeIfPresent(turn.ticket.priority, (log, place) -> place.hadLargeEntries ? place : null);
        }
    }

    /** The bookie has answered a read or a probe that was sent at this time. */
    void onServed(Ticket read, long sentAt, long now) {
        Priority log = read.priority;
        long needed = Math.min(Window.MAX_PATIENCE, 2 * Math.min(now - sentAt, now - servedAt));
        patience = Math.max(patience, needed);
        servedAt = now;
        for (Place later : placed.values()) {
            if (!later.isAnswered && later.sentAt - sentAt >= 0) {
                // It may have been queued behind that read.
                later.activeAt = now;
            }
        }
        Place place = placed.get(log);
        boolean isPrompt = now - sentAt <= PROMPT && (place == null || read.submittedAt - place.answeredAt <= PROMPT);
        if (isPrompt && (place == null || place.slowSince.isEmpty())) {
            lagging.remove(log);
            laggingSince.remove(log);
        }
        if (place != null) {
            judgeSpeed(log, place, isPrompt, sentAt, now);
            place.hasReadOn = false;
            place.isAnswered |= sentAt == place.sentAt;
            place.answeredAt = now;
            place.neededPatience = Math.max(place.neededPatience, needed);
        }
    }

    /** One miss delays all reads in flight, so only a read that was sent after a slow answer confirms it. */
    private void judgeSpeed(Priority log, Place place, boolean isPrompt, long sentAt, long now) {
        long since = place.slowSince.orElse(now);
        place.slowSince = isPrompt ? OptionalLong.empty() : OptionalLong.of(since);
        if (!isPrompt && sentAt - since >= 0 && now - since > slowTurn && lagging.put(log, Lag.SLOW) != Lag.SLOW) {
            laggingSince.put(log, now);
            slowTurn = Math.min(MAX_SLOW_TURN, slowTurn + slowTurn / 2);
        }
        if (isPrompt && now - place.takenAt > MAX_SLOW_TURN) {
            endOldLags(now);
        }
    }

    /** So that no log waits for good behind a very long one. If time alone ended a lag, slow logs could take all turns. */
    private void endOldLags(long now) {
        Set<Priority> old =
                Maps.filterValues(laggingSince, since -> now - since > LAGS_FOR).keySet();
        old.forEach(lagging::remove);
        old.clear();
    }

    /** Returns whether that can let another log read. */
    boolean onLedgerEnded(Priority log) {
        lagging.remove(log);
        laggingSince.remove(log);
        Place place = placed.remove(log);
        if (place == null) {
            return false;
        }
        patience = Math.max(place.neededPatience, patience / 2);
        slowTurn = place.slowSince.isEmpty() ? MAX_PAUSE : slowTurn;
        return true;
    }

    void onFailed(Priority log) {
        placed.remove(log);
    }

    /** @param isReading whether a log has a read at any bookie. Without one, it waits for its target or for memory */
    void forgetPaused(Predicate<Priority> isReading, long now) {

        placed.entrySet().removeIf(entry -> {
            Place place = entry.getValue();
            place.hasReadOn |= isReading.test(entry.getKey());
            boolean isPaused = now - place.activeAt > (place.isAnswered && !place.hasReadOn ? MAX_PAUSE : patience);
            if (isPaused && !(place.isAnswered && place.hasReadOn)) {
                lagging.merge(entry.getKey(), Lag.PAUSED, (before, again) -> Lag.SLOW);
                laggingSince.put(entry.getKey(), now);
                patience = Math.max(MAX_PAUSE, patience / 2);
            }
            return isPaused;
        });
    }
}
