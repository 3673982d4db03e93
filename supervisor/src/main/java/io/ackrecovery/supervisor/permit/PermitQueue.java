package io.ackrecovery.supervisor.permit;

import io.ackrecovery.supervisor.policy.Ticker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * The permits for one kind of recovery, and the queue for them. The recovery with the fewest failures is served first. If it has passed
 * the one that has waited longest, that one is next, so that new arrivals starve none. Contains each recovery at most once, either waiting
 * or holding a permit.
 */
public final class PermitQueue {

    /** In order of arrival. */
    private final Map<String, Waiting> waiting = new LinkedHashMap<>();

    private final NavigableSet<Waiting> queue =
            new TreeSet<>(Comparator.comparingInt(Waiting::failures).thenComparingLong(Waiting::number));
    /** In the order in which the permits were granted. */
    private final Map<String, Holder> held = new LinkedHashMap<>();

    /** Former holders whose attempts go on. Each holds a permit again when its log responds, even beyond the limit. */
    private final Set<String> parked = new HashSet<>();

    private final LeaseGrowth growth = new LeaseGrowth();
    private final LeaseLimit leased;
    private final long stalledAfter;
    private final LongSupplier openStalledAfter;
    private final Ticker ticker;
    private final int limit;
    private long lastNumber;
    private boolean oldestIsNext;

    private record Waiting(String id, int failures, long number) {}

    /** @param respondedAt when the log last responded, or when the permit was granted; on the ticker */
    private record Holder(long respondedAt, boolean opening) {}

    /**
     * @param limit number of permits
     * @param stalledAfter nanoseconds without a report after which a holder counts as stalled
     * @param openStalledAfter the same while the log is being opened
     */
    public PermitQueue(int limit, LeaseLimit leased, long stalledAfter, LongSupplier openStalledAfter, Ticker ticker) {
        this.limit = limit;
        this.leased = leased;
        this.stalledAfter = stalledAfter;
        this.openStalledAfter = openStalledAfter;
        this.ticker = ticker;
    }

    public int waiting() {
        return waiting.size();
    }

    public int held() {
        return held.size();
    }

    public int leased() {
        return leased.leased();
    }

    public void lease(PermitLease lease) {
        leased.lease(lease);
    }

    /** Takes back the permits that a growing lease has gained. Their holders keep them. */
    void restartGrowth() {
        growth.startOver();
    }

    public void add(String id, int failures) {
        remove(id);
        if (held.isEmpty() && waiting.isEmpty()) {
            growth.startOver();
        }
        Waiting last = new Waiting(id, failures, ++lastNumber);
        waiting.put(id, last);
        queue.add(last);
    }

    /** Returns whether the recovery was waiting or held a permit. */
    public boolean remove(String id) {
        growth.remove(id);
        parked.remove(id);
        Waiting waited = waiting.remove(id);
        if (waited != null) {
            queue.remove(waited);
        }
        return waited != null | held.remove(id) != null;
    }

    /** The log is open and has responded. */
    void responded(String id) {
        if (parked.remove(id) || held.containsKey(id)) {
            held.put(id, new Holder(ticker.nanos(), false));
        }
    }

    /** The holder has replayed more entries. */
    public void progressed(String id) {
        responded(id);
        if (held.containsKey(id)) {
            growth.progressed(id, ticker.nanos(), wantsGrowth());
        }
    }

    /** The holder has replayed its log, and is removed next. */
    public void completed(String id) {
        if (held.containsKey(id)) {
            growth.completed(id, wantsGrowth());
        }
    }

    /** A read of the holder has waited noticeably, for its turn or for a silent server. */
    public void waited(String id, boolean isQueued) {
        if (held.containsKey(id)) {
            growth.waited(id, isQueued);
        }
        if (isQueued) {
            responded(id);
        }
    }

    private boolean wantsGrowth() {
        return grownLease() < Math.min(limit, held.size() + waiting.size());
    }

    private int grownLease() {
        int start = leased.growsFrom();
        return start > 0 ? start + growth.permits(ticker.nanos()) : limit;
    }

    /** The lowest of the limits that apply now. */
    int currentLimit() {
        return Math.min(permits(), grownLease());
    }

    /** Returns whether this has freed a permit. */
    boolean park(String id) {
        growth.remove(id);
        return held.remove(id) != null && parked.add(id);
    }

    /** Whether a waiting recovery can get a permit, if the rate of starts allows it. */
    boolean hasRoomForNext() {
        if (waiting.isEmpty()) {
            return false;
        }
        int mostActive = grownLease();
        return held.size() < permits() && (held.size() < mostActive || active() < mostActive);
    }

    /** Grants the available permits and returns the recoveries that got one. */
    public List<String> grant() {
        List<String> granted = new ArrayList<>();
        while (hasRoomForNext() && leased.tryStart()) {
            String next = takeNext();
            held.put(next, new Holder(ticker.nanos(), true));
            growth.began(next, ticker.nanos());
            granted.add(next);
        }
        return granted;
    }

    private String takeNext() {
        Waiting oldest = waiting.values().iterator().next();
        Waiting next = oldestIsNext ? oldest : queue.first();
        oldestIsNext = !next.equals(oldest);
        queue.remove(next);
        waiting.remove(next.id());
        return next.id();
    }

    /**
     * Returns the holders whose attempts must end because they have stalled and others wait; those that stalled first come first. Returns
     * none if that would free no permit. A holder that is reading or applying loses its permit immediately; one that is opening its log
     * keeps it until it is removed.
     */
    public List<String> revokeStalled(int most) {
        int permits = permits();
        int missing = held.size() + Math.min(waiting.size(), permits) - permits;
        if (missing <= 0) {
            return List.of();
        }
        List<String> taken = held.entrySet().stream()
                .filter(holder -> untilStalled(holder.getValue()) <= 0)
                .sorted(Comparator.comparingLong(holder -> holder.getValue().respondedAt()))
                .limit(Math.min(missing, most))
                .map(Map.Entry::getKey)
                .toList();
        if (held.size() - taken.size() >= permits) {
            return List.of();
        }
        // An attempt that is opening its log ends quickly once given up, so it keeps its permit until then.
        taken.forEach(id -> held.computeIfPresent(
                id, (same, holder) -> holder.opening() ? new Holder(ticker.nanos(), false) : null));
        return taken;
    }

    /** Returns the holders beyond the fallback permits: the latest ones, which have the least work to lose. */
    public List<String> aboveFallback() {
        return held.keySet().stream().skip(leased.fallbackPermits()).toList();
    }

    /** Nanoseconds until a permit may become available without a further event; {@link Long#MAX_VALUE} for never. */
    public long nanosToNextPermit() {
        if (waiting.isEmpty()) {
            return Long.MAX_VALUE;
        }
        // A holder may have stalled since the last revocation, or could not be revoked then.
        long untilStalled = held.values().stream()
                .mapToLong(this::untilStalled)
                .map(left -> left > 0 ? left : stalledAfter)
                .min()
                .orElse(Long.MAX_VALUE);
        return held.size() < limit || hasRoomForNext()
                ? Math.min(untilStalled, leased.nanosToNextPermit())
                : untilStalled;
    }

    private int permits() {
        return Math.min(limit, leased.permits());
    }

    private long active() {
        return held.values().stream().filter(holder -> untilStalled(holder) > 0).count();
    }

    private long untilStalled(Holder holder) {
        return holder.respondedAt() + (holder.opening() ? openStalledAfter.getAsLong() : stalledAfter) - ticker.nanos();
    }
}
