package io.ackrecovery.log.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.ackrecovery.log.internal.Read.Result;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The reads of a node at one bookie, and what their answers say about it. Guarded by {@link ReadWindows}. */
final class Window {
    /** A bookie with Pulsar's settings refuses a read if 2,500 wait for one of its threads. */
    static final int MAX_MESSAGES = 800;

    /** So many reads fit into a window, and the bookie has work while an answer travels. */
    private static final int READS = 4;

    private static final long MIN_PATIENCE = MILLISECONDS.toNanos(500);
    static final long MAX_PATIENCE = SECONDS.toNanos(10);

    /** How long a window must be idle until it forgets its growth, that its bookie was down, and all the rest. */
    private static final long KEEPS_GROWTH = MILLISECONDS.toNanos(200);

    private static final long KEEPS_DOWN = SECONDS.toNanos(5);
    private static final long KEEPS_ALL = SECONDS.toNanos(60);

    /** More than any wait. A bookie that fails at once is still better than one that hangs. */
    private static final long COST_OF_FAILING = Long.MAX_VALUE / 16;

    private static final long COST_OF_SILENCE = Long.MAX_VALUE / 4;

    final String bookie;
    private final Limit limit;
    private final NavigableSet<Turn> waiting = new TreeSet<>(Turn.ORDER);

    /** The oldest first. */
    private final Set<Turn> inFlight = new LinkedHashSet<>();

    private long waitingWeight;
    private long weight;
    private int messages;

    /** The duration of the slowest recent answer, in nanoseconds. */
    private long latency;

    private long usedAt;
    private boolean failing;

    /** Whether the latest request has ended without a response, or has not ended. */
    private boolean owesResponse;

    private volatile long silentSince;

    Window(String bookie, long now) {
        this.bookie = bookie;
        limit = new Limit(now);
        usedAt = now;
    }

    void add(Turn turn) {
        waiting.add(turn);
        waitingWeight += turn.weight;
    }

    void remove(Turn turn) {
        waiting.remove(turn);
        waitingWeight -= turn.weight;
    }

    /** Moves the first waiting turn into the window if it fits. An empty window has room for a read of any size. */
    Optional<Turn> admit(int share, long now) {
        if (waiting.isEmpty()) {
            return Optional.empty();
        }
        Turn next = waiting.first();
        boolean fits = weight + next.weight <= limit.get(share) && messages + next.request.messages() <= MAX_MESSAGES;
        if (!fits && !inFlight.isEmpty()) {
            return Optional.empty();
        }
        remove(next);
        inFlight.add(next);
        weight += next.weight;
        messages += next.request.messages();
        next.sentAt = now;
        next.testsLimit = weight >= limit.get(share) / (READS + 1);
        if (!owesResponse) {
            owesResponse = true;
            silentSince = now;
        }
        return Optional.of(next);
    }

    /** May be called without the monitor. */
    void onResponse(long now) {
        silentSince = now;
    }

    void onEnded(Turn turn, Result result, int share, long now) {
        release(turn, now);
        failing = result == Result.UNREACHABLE;
        if (failing) {
            if (now - turn.sentAt > MIN_PATIENCE) {
                limit.onOverloaded(turn, share, now);
            }
            return;
        }
        owesResponse = !inFlight.isEmpty();
        silentSince = now;
        if (result == Result.REFUSED) {
            limit.onOverloaded(turn, share, now);
        } else {
            latency = Math.max(now - turn.sentAt, latency - latency / 4);
            limit.onAnswered(turn, share, now);
        }
    }

    /** No longer counts the turn. */
    void release(Turn turn, long now) {
        if (inFlight.remove(turn)) {
            weight -= turn.weight;
            messages -= turn.request.messages();
        }
        usedAt = now;
    }

    /** Forgets what is outdated after a pause. Returns false if the window's whole state is outdated. */
    boolean age(long now) {
        long idle = isIdle() ? now - usedAt : 0;
        if (idle > KEEPS_GROWTH) {
            limit.startOver();
        }
        if (idle > KEEPS_DOWN) {
            failing = false;
            owesResponse = false;
        }
        return idle <= KEEPS_ALL;
    }

    boolean isIdle() {
        return inFlight.isEmpty() && waiting.isEmpty();
    }

    /** After this time without a response, the bookie is not merely busy. */
    long patience() {
        return Math.max(MIN_PATIENCE, Math.min(MAX_PATIENCE, usualWait()));
    }

    /** A read that takes longer is slow even for this bookie. */
    long usualWait() {
        return 3 * latency;
    }

    private boolean isSilent(long now) {
        return owesResponse && now - silentSince > patience();
    }

    boolean isAnswering(long now) {
        return !failing && !isSilent(now);
    }

    /** Whether a further read can be expected to take less than this time. */
    boolean answersWithin(long nanos, long now) {
        return isAnswering(now) && (isIdle() || latency(now) < nanos);
    }

    private long latency(long now) {
        return inFlight.isEmpty()
                ? latency
                : Math.max(latency, now - inFlight.iterator().next().sentAt);
    }

    /** Estimates the nanoseconds until all waiting reads are answered. */
    long cost(int share, long now) {
        if (!isAnswering(now)) {
            return isSilent(now) ? COST_OF_SILENCE : COST_OF_FAILING;
        }
        return latency(now) * (1 + waitingWeight / limit.get(share));
    }

    int entriesPerRead(int share) {
        return (int) Math.max(Limit.MIN, limit.get(share) / READS);
    }

    List<Turn> waiting() {
        return List.copyOf(waiting);
    }

    List<Turn> inFlight() {
        return List.copyOf(inFlight);
    }

    ReadWindows.Use use() {
        return new ReadWindows.Use(bookie, entries(inFlight), entries(waiting));
    }

    private static long entries(Set<Turn> turns) {
        return turns.stream().mapToLong(turn -> turn.request.entries()).sum();
    }
}
