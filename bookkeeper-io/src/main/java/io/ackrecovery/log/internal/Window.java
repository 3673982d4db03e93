package io.ackrecovery.log.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.ackrecovery.log.internal.LedgerProbes.Probe;
import io.ackrecovery.log.internal.Pace.Speed;
import io.ackrecovery.log.internal.Read.Result;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.function.Predicate;

/**
 * The reads of a node at one bookie, and what their answers say about it. Guarded by {@link ReadWindows}.
 *
 * <p>One rule admits reads. The reads <i>ahead</i> of a read are those in flight, and those that wait in front of it. <b>A
 * read is sent if it fits into the window with all reads ahead, or into a quarter of the window with those of its
 * group.</b> A group has the logs of a similar {@linkplain Priority#sizeClass size} and {@linkplain Pace speed}. So the
 * window serves its queue in order, but slow logs cannot hold up faster ones, nor long logs short ones. The rule applies to
 * entries, messages and bytes, each on its own. A read of any size fits if its group has none ahead.
 *
 * <p>When the bookie falls silent, the reads in flight count as hanging. The cause can be one stuck thread, so hanging
 * reads count for no group. That leaves a quarter to the ledgers for which the bookie answers a {@link LedgerProbes probe}.
 * An answer to a hanging read shows that the bookie was only slow, and ends this state.
 */
final class Window {
    /** A bookie with Pulsar's settings refuses a read if 2,500 wait for one of its threads. */
    static final int MAX_MESSAGES = 800;

    /** At most so many reads of the usual size fit into a window, and the bookie has work while an answer travels. */
    static final int READS = 4;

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
    final Interleaving interleaving;
    private final Limit limit;
    private final NavigableSet<Turn> waiting = new TreeSet<>(Turn.ORDER);

    /** The oldest first. */
    private final Set<Turn> inFlight = new LinkedHashSet<>();

    /** A subset of {@link #inFlight}. */
    private final Set<Turn> hanging = new HashSet<>();

    private final LedgerProbes probes = new LedgerProbes();

    /** Weak, because a window does not learn that a log was closed. */
    private final Map<Priority, Pace> paces = new WeakHashMap<>();

    /** Until then, logs are known to be late here. */
    private long lateUntil;

    private long waitingWeight;
    private long weight;

    /** The duration of the slowest recent answer, in nanoseconds. */
    private long latency;

    private long usedAt;
    private boolean failing;

    /** Whether the latest request has ended without a response, or has not ended. */
    private boolean owesResponse;

    private volatile long silentSince;

    Window(String bookie, Interleaving interleaving, long now) {
        this.bookie = bookie;
        limit = new Limit(now);
        this.interleaving = interleaving;
        usedAt = now;
        lateUntil = now;
    }

    Pace paceOf(Ticket ticket) {
        return paces.computeIfAbsent(ticket.priority, first -> new Pace(ticket.submittedAt));
    }

    void add(Turn turn) {
        waiting.add(turn);
        waitingWeight += turn.entries();
    }

    void remove(Turn turn) {
        waiting.remove(turn);
        waitingWeight -= turn.entries();
    }

    /** Only a read can show that a bookie works again, so none waits for a place after a failure or a long silence. */
    boolean hasPlaceFor(Turn turn, int places, long now) {
        return failing || (owesResponse && now - silentSince > MAX_PATIENCE) || interleaving.allows(turn, places);
    }

    /** Whether one more log with large entries would be read at once. */
    boolean hasFreePlace(int places, long now) {

        return isAnswering(now)
                && interleaving.hasFreePlace(places)
                && waiting.stream().allMatch(interleaving::lags);
    }

    /** Moves the first waiting turn into the window that is allowed, needs no probe, and fits by the rule above. */
    Optional<Turn> admit(Predicate<Turn> isAllowed, int share, long maxBytes, long now) {
        if (waiting.isEmpty()) {
            return Optional.empty();
        }
        Load all = new Load();
        // While all answers are prompt, a new log has no reason to begin before the older ones.
        Groups groups = new Groups(hasLateLogs(now) ? Speed.UNKNOWN : Speed.PROMPT);
        for (Turn turn : inFlight) {
            all.add(turn);
            if (!hangs(turn)) {
                groups.of(turn.sizeClass, turn.speed).add(turn);
            }
        }
        for (Turn turn : waiting) {
            Load ofGroup = groups.of(turn.sizeClass, turn.pace.speed());
            if (ofGroup.isFull) {
                // It cannot fit either.
                all.add(turn);
            } else if (!needsProbe(turn) && isAllowed.test(turn)) {
                ofGroup.add(turn);
                all.add(turn);
                if (fits(all, ofGroup, limit.get(share), maxBytes)) {
                    begin(turn, share, now);
                    return Optional.of(turn);
                }
                ofGroup.isFull = true;
            }
        }
        return Optional.empty();
    }

    /** The load of each group. Quick for turns in the order of the queue, because each admission passes them all. */
    private static final class Groups {
        private final Map<Integer, Map<Speed, Load>> bySize = new HashMap<>();
        private final Speed ofNewLogs;
        private Map<Speed, Load> current = Map.of();
        private int currentSize;

        Groups(Speed ofNewLogs) {
            this.ofNewLogs = ofNewLogs;
        }

        Load of(int sizeClass, Speed speed) {
            if (current.isEmpty() || sizeClass != currentSize) {
                currentSize = sizeClass;
                current = bySize.computeIfAbsent(sizeClass, first -> new EnumMap<>(Speed.class));
            }
            return current.computeIfAbsent(speed == Speed.UNKNOWN ? ofNewLogs : speed, first -> new Load());
        }
    }

    private boolean hasLateLogs(long now) {
        return now - lateUntil < 0;
    }

    /** Takes a read together with all reads ahead of it, and together with those of its group. */
    private static boolean fits(Load all, Load ofGroup, long maxEntries, long maxBytes) {
        return ofGroup.reads == 1
                || ((all.entries <= maxEntries || ofGroup.entries <= maxEntries / READS)
                        && (all.messages <= MAX_MESSAGES || ofGroup.messages <= MAX_MESSAGES / READS)
                        && (all.bytes <= maxBytes || ofGroup.bytes <= maxBytes / READS));
    }

    /** What some reads ask of a bookie. */
    private static final class Load {
        int reads;
        long entries;
        long messages;
        long bytes;
        boolean isFull;

        void add(Turn turn) {
            reads++;
            entries += turn.entries();
            messages += turn.request.messages();
            bytes += turn.request.bytes();
        }
    }

    private void begin(Turn next, int share, long now) {
        remove(next);
        inFlight.add(next);
        weight += next.entries();
        next.sentAt = now;
        next.speed = next.pace.speed();
        interleaving.onSent(next, now);
        next.testsLimit = weight >= limit.get(share) / (READS + 1);
        if (!owesResponse) {
            owesResponse = true;
            silentSince = now;
        }
    }

    private boolean needsProbe(Turn turn) {
        return !hanging.isEmpty() && turn.ticket.read instanceof Read.OfLedger read && !probes.isServed(read);
    }

    /** Returns the probes to send. */
    List<Probe> beginProbes(Predicate<Turn> isAllowed, long now) {
        if (!hanging.isEmpty()) {
            return probeForHangs(isAllowed, now);
        }
        return hasLateLogs(now) && isAnswering(now) ? probeForSpeed(now) : List.of();
    }

    /** A log that has not been measured, or not since it has healed, would wait for the whole replays of its group. */
    private List<Probe> probeForSpeed(long now) {
        List<Probe> begun = new ArrayList<>();
        for (Turn turn : waiting) {
            if (turn.ticket.awaited
                    && !turn.isHedge
                    && turn.pace.isProbeDue(turn.ticket.submittedAt, now)
                    && turn.isCheapToProbe()
                    && turn.ticket.read instanceof Read.Probed read
                    && probes.mayProbe(read)) {
                begun.add(probes.begin(turn, read, now));
            }
        }
        return begun;
    }

    /** The turns behind one that only lacks room need no probe yet. */
    private List<Probe> probeForHangs(Predicate<Turn> isAllowed, long now) {
        List<Probe> begun = new ArrayList<>();
        for (Turn turn : waiting) {
            if (!needsProbe(turn) && isAllowed.test(turn)) {
                break;
            }
            if (needsProbe(turn)
                    && turn.ticket.read instanceof Read.OfLedger read
                    && probes.mayProbe(read)
                    && isAllowed.test(turn)) {
                interleaving.onSent(turn, now);
                begun.add(probes.begin(turn, read, now));
            }
        }
        return begun;
    }

    void onProbed(Probe probe, Result result, long now) {
        probes.onEnded(probe, result.isServed() && !hanging.isEmpty());
        usedAt = now;
        if (result.isServed()) {
            onAnswer(now);
            interleaving.onServed(probe.ticket(), probe.sentAt(), now);
            paceOf(probe.ticket()).onProbed(now - probe.sentAt(), now);
        } else {
            interleaving.onFailed(probe.ticket().priority);
        }
    }

    void onTick(long now) {
        probes.onTick(now);
        if (hanging.stream().anyMatch(turn -> turn.resumed)) {
            hanging.clear();
        }
        if (!isSilent(now)) {
            return;
        }
        for (Turn turn : inFlight) {
            if (turn.ticket.read instanceof Read.OfLedger && now - turn.sentAt > MIN_PATIENCE && hanging.add(turn)) {
                turn.resumed = false;
                probes.forgetAnswers();
            }
        }
    }

    boolean hangs(Turn turn) {
        return hanging.contains(turn);
    }

    /** Whether the read waits for a probe that is overdue. */
    boolean hangsFor(Read read, long now) {
        return !hanging.isEmpty() && probes.isUnansweredSince(read, now - patience());
    }

    boolean isProbing(Read read, long now) {
        return probes.isUnansweredSince(read, now);
    }

    /** May be called without the monitor. */
    void onResponse(long now) {
        silentSince = now;
    }

    void onEnded(Turn turn, Result result, int share, long now) {
        if (turn.request.entries() == 0) {
            // The bookie stores none of the missing entries, and was not asked.
            release(turn, now);
            owesResponse &= !inFlight.isEmpty();
            return;
        }
        if (result == Result.COMPLETE || result == Result.PARTIAL) {
            interleaving.onServed(turn.ticket, turn.sentAt, now);
            turn.pace.onAnswered(now - turn.sentAt, now);
            if (turn.pace.speed().isSlowerThan(Speed.PROMPT)) {
                lateUntil = now + patience() + now - turn.sentAt;
            }
        } else {
            interleaving.onFailed(turn.ticket.priority);
        }
        if (result.isServed() && hangs(turn)) {
            hanging.clear();
        }
        release(turn, now);
        if (result == Result.UNREACHABLE) {
            failing = true;
            if (now - turn.sentAt > MIN_PATIENCE) {
                limit.onOverloaded(turn, share, now);
            }
            return;
        }
        onAnswer(now);
        if (result == Result.REFUSED) {
            limit.onOverloaded(turn, share, now);
        } else {
            latency = Math.max(now - turn.sentAt, latency - latency / 4);
            limit.onAnswered(turn, share, now);
        }
    }

    private void onAnswer(long now) {
        failing = false;
        owesResponse = !inFlight.isEmpty();
        silentSince = now;
    }

    /** No longer counts the turn. */
    void release(Turn turn, long now) {
        if (inFlight.remove(turn)) {
            hanging.remove(turn);
            weight -= turn.entries();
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
        return inFlight.isEmpty() && waiting.isEmpty() && probes.inFlight() == 0;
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

    /**
     * The reads of a single log wait for one thread of the bookie, so two delay other readers no more than four. Reads
     * are smaller than a stock broker's only if two would not fit, because each costs CPU time on both sides.
     */
    int entriesPerRead(int share, int logs) {
        long half = limit.get(share) / 2;
        long wanted = logs == 1
                ? half
                : Math.max(limit.get(share) / READS, Math.min(half, ReadWindows.STOCK_ENTRIES_PER_THREAD));
        return (int) Math.max(Limit.MIN, Math.min(Limit.MAX / READS, wanted));
    }

    List<Turn> waiting() {
        return List.copyOf(waiting);
    }

    List<Turn> inFlight() {
        return List.copyOf(inFlight);
    }

    ReadWindows.Use use() {
        return new ReadWindows.Use(bookie, entries(inFlight) + probes.inFlight(), entries(waiting));
    }

    private static long entries(Set<Turn> turns) {
        return turns.stream().mapToLong(turn -> turn.request.entries()).sum();
    }
}
