package io.ackrecovery.simulation.world;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.simulation.Disaster.BookiesDown;
import io.ackrecovery.simulation.Disaster.StuckReadThread;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** The state of the bookies, and the ledgers on each of them. */
final class SimulatedBookies {

    /** Copies of each entry, and size of an ensemble. */
    static final int COPIES = 2;

    /** Entries per second. */
    static final int FULL_RATE = 50_000;

    /** In entries: eight threads with 2,500 each, as in Pulsar's bookkeeper.conf. */
    private static final int QUEUE = 20_000;

    private static final String PREFIX = "bookie-";

    enum State {
        UP,
        REFUSING,
        HANGING
    }

    private final State[] bookies;
    /** When each bookie will have read all that it has accepted. */
    private final long[] busyUntil;

    private final List<StuckReadThread> stuck = new ArrayList<>();
    private final Set<LogPosition> corrupt = new HashSet<>();
    private final long seed;
    private long nanosPerEntry;

    SimulatedBookies(int count, long seed) {
        this.seed = seed;
        bookies = new State[count];
        busyUntil = new long[count];
        setRate(FULL_RATE);
        setDown(List.of());
    }

    /** A bookie hangs if any of its outages is a hanging one. */
    void setDown(List<BookiesDown> outages) {
        Arrays.fill(bookies, State.UP);
        for (BookiesDown down : outages) {
            for (int i = 0; i < down.count(); i++) {
                int bookie = (down.first() + i) % bookies.length;
                bookies[bookie] = down.hanging() || bookies[bookie] == State.HANGING ? State.HANGING : State.REFUSING;
            }
        }
    }

    boolean isUp(String name) {
        return bookies[numberOf(name)] == State.UP;
    }

    void setStuck(List<StuckReadThread> threads) {
        stuck.clear();
        stuck.addAll(threads);
    }

    void corruptFirstCopy(LogPosition entry) {
        corrupt.add(entry);
    }

    /** The reply of a bookie that reads its copy of the entry. */
    Reply copyOn(String name, LogPosition entry) {
        return corrupt.contains(entry) && copiesOf(entry.ledgerId()).get(0).equals(name)
                ? Reply.WRONG_DIGEST
                : Reply.INTACT;
    }

    void allUp() {
        stuck.clear();
        setDown(List.of());
        setRate(FULL_RATE);
    }

    /** If the rate changes, reads that were accepted before keep their times, and no longer count as queued. */
    void setRate(int entriesPerSecond) {
        long next = Math.max(1, TimeUnit.SECONDS.toNanos(1) / entriesPerSecond);
        if (next != nanosPerEntry) {
            nanosPerEntry = next;
            Arrays.fill(busyUntil, 0);
        }
    }

    /** The state of a bookie for the reads of one ledger. */
    State stateOf(String name, long ledger) {
        int bookie = numberOf(name);
        boolean isStuck = stuck.stream().anyMatch(one -> affects(one, name, ledger));
        return isStuck && bookies[bookie] == State.UP ? State.HANGING : bookies[bookie];
    }

    boolean affects(StuckReadThread thread, String name, long ledger) {
        return thread.bookie() == numberOf(name) && thread.thread() == ledger % StuckReadThread.THREADS;
    }

    boolean affects(BookiesDown down, String name) {
        return Math.floorMod(numberOf(name) - down.first(), bookies.length) < down.count();
    }

    /** Returns the nanoseconds until the bookie has read the entries; empty if its queue is full. */
    OptionalLong accept(String name, int entries, long now) {
        long wait = Math.max(0, busyUntil[numberOf(name)] - now) + entries * nanosPerEntry;
        if (wait > QUEUE * nanosPerEntry) {
            return OptionalLong.empty();
        }
        busyUntil[numberOf(name)] = now + wait;
        return OptionalLong.of(wait);
    }

    private static int numberOf(String name) {
        return Integer.parseInt(name.substring(PREFIX.length()));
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
        return PREFIX + bookie % bookies.length;
    }

    Set<String> namesOf(long ledger) {
        return Set.copyOf(copiesOf(ledger));
    }

    List<String> copiesOf(long ledger) {
        return ensemble(ledger).stream().map(this::name).toList();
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
