package io.ackrecovery.simulation.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** The state of the bookies, and the ledgers on each of them. */
final class SimulatedBookies {

    /** Copies of each entry, and size of an ensemble. */
    static final int COPIES = 2;

    enum State {
        UP,
        REFUSING,
        HANGING
    }

    private final State[] bookies;
    private final long seed;

    SimulatedBookies(int count, long seed) {
        this.seed = seed;
        bookies = new State[count];
        set(0, count, State.UP);
    }

    void set(int first, int count, State state) {
        for (int i = first; i < first + count; i++) {
            bookies[i % bookies.length] = state;
        }
    }

    void allUp() {
        set(0, bookies.length, State.UP);
    }

    /** The result of reading this ledger, for which one available bookie is enough. */
    State toRead(long ledger) {
        List<Integer> ensemble = ensemble(ledger);
        if (ensemble.stream().anyMatch(bookie -> bookies[bookie] == State.UP)) {
            return State.UP;
        }
        return ensemble.stream().anyMatch(bookie -> bookies[bookie] == State.HANGING) ? State.HANGING : State.REFUSING;
    }

    /** The result of creating a ledger. */
    State toCreate() {
        int up = 0;
        boolean hanging = false;
        for (State bookie : bookies) {
            up += bookie == State.UP ? 1 : 0;
            hanging |= bookie == State.HANGING;
        }
        return up >= Math.min(COPIES, bookies.length) ? State.UP : hanging ? State.HANGING : State.REFUSING;
    }

    /** Whether all copies of a ledger are on these bookies. */
    boolean allOn(long ledger, int first, int count) {
        return ensemble(ledger).stream().allMatch(bookie -> bookie >= first && bookie < first + count);
    }

    /** Numbers beyond the last bookie continue with the first. */
    String name(int bookie) {
        return "bookie-" + bookie % bookies.length;
    }

    Set<String> namesOf(long ledger) {
        return ensemble(ledger).stream().map(this::name).collect(Collectors.toSet());
    }

    private List<Integer> ensemble(long ledger) {
        SplittableRandom random = new SplittableRandom(seed ^ ledger);
        List<Integer> ensemble = new ArrayList<>(COPIES);
        while (ensemble.size() < Math.min(COPIES, bookies.length)) {
            int bookie = random.nextInt(bookies.length);
            if (!ensemble.contains(bookie)) {
                ensemble.add(bookie);
            }
        }
        return ensemble;
    }
}
