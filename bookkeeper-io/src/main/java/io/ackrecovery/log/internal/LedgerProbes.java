package io.ackrecovery.log.internal;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds out which ledgers a bookie still serves while other reads hang there, or how fast while others are late. A probe
 * requests a single entry, so it adds little to the queue of a bookie that is only slow.
 * Guarded by {@link ReadWindows}.
 */
final class LedgerProbes {
    /** A probe weighs one unit, or one for each such part of a large entry. */
    private static final int BYTES_PER_UNIT = 64 << 10;

    /** A tick adds at most this much weight to the unanswered probes. */
    private static final int WEIGHT_PER_TICK = 8;

    private static final int MAX_WEIGHT = Window.MAX_MESSAGES;

    record Probe(Ticket ticket, Read.Probed read, long weight, long sentAt) {}

    private final Map<Long, Probe> unanswered = new HashMap<>();
    private final Set<Long> served = new HashSet<>();
    private long weight;
    private long allowedWeight = WEIGHT_PER_TICK;

    boolean mayProbe(Read.Probed read) {
        return weight < allowedWeight && !unanswered.containsKey(read.ledger());
    }

    Probe begin(Turn turn, Read.Probed read, long now) {
        long ofOneEntry = Math.max(1, turn.request.bytes() / BYTES_PER_UNIT / Math.max(1, turn.request.entries()));
        Probe probe = new Probe(turn.ticket, read, ofOneEntry, now);
        unanswered.put(read.ledger(), probe);
        weight += probe.weight();
        return probe;
    }

    /** @param isServed whether the bookie has answered while other reads hang */
    void onEnded(Probe probe, boolean isServed) {
        if (unanswered.remove(probe.read().ledger(), probe)) {
            weight -= probe.weight();
        }
        if (isServed) {
            served.add(probe.read().ledger());
        }
    }

    void onTick(long now) {
        unanswered.values().removeIf(probe -> now - probe.sentAt() > ReadWindows.PRESUMED_LOST);
        weight = unanswered.values().stream().mapToLong(Probe::weight).sum();
        allowedWeight = Math.min(MAX_WEIGHT, weight + WEIGHT_PER_TICK);
    }

    boolean isServed(Read.OfLedger read) {
        return served.contains(read.ledger());
    }

    void forgetAnswers() {
        served.clear();
    }

    /** Whether the read's ledger has an unanswered probe that was sent at this time or before. */
    boolean isUnansweredSince(Read read, long time) {
        Probe probe = read instanceof Read.OfLedger ofLedger ? unanswered.get(ofLedger.ledger()) : null;
        return probe != null && time - probe.sentAt() >= 0;
    }

    int inFlight() {
        return unanswered.size();
    }
}
