package io.ackrecovery.log.internal.budget;

import io.ackrecovery.log.internal.Priority;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/** One read of a log, until its replay has the result or has given it up. Thread-safe. */
public final class Claim {

    /** The order in which waiting reads get room. */
    static final Comparator<Claim> ORDER = Comparator.<Claim, Boolean>comparing(claim -> claim.hasYielded)
            .thenComparing(claim -> claim.account.priority(), Priority.ORDER)
            .thenComparingLong(claim -> claim.number);

    private final Account account;
    private final long number;

    /** False for a read that no replay has announced, such as that of a tool. */
    private final boolean isLimited;

    /** The log's target may be blocked, so its reads come last. */
    private final boolean hasYielded;

    /** Completes when the read has room for {@link #awaitedBytes}. Done unless the read waits. */
    private volatile CompletableFuture<Void> resumption = CompletableFuture.completedFuture(null);

    private long awaitedBytes;

    private final ReadBudget budget;
    private final List<Room> rooms = new ArrayList<>(1);

    Claim(Account account, boolean isLimited) {
        this.account = account;
        this.isLimited = isLimited;
        budget = account.budget();
        hasYielded = account.hasYielded();
        number = budget.nextClaimNumber();
    }

    /** Whether a replay waits for this read. */
    public boolean isOpen() {
        synchronized (budget) {
            return account.awaits(this);
        }
    }

    /** For a request that this read waits for. */
    public Room newRoom() {
        Room created = new Room(account, isLimited, false);
        adopt(created);
        return created;
    }

    /**
     * For a request in advance; empty if the bytes do not fit.
     *
     * @param hasInAdvance what the log has in advance already
     */
    public Optional<Room> roomInAdvance(long bytes, long hasInAdvance) {
        synchronized (budget) {
            Room created = new Room(account, isLimited, true);
            return created.tryPrepayInAdvance(bytes, hasInAdvance) ? Optional.of(created) : Optional.empty();
        }
    }

    /** This read now waits for an earlier request. Its entries count at least until this read ends. */
    public void adopt(Room earlier) {
        synchronized (budget) {
            if (isOpen() && earlier.tryRetainFor(this)) {
                rooms.add(earlier);
            }
        }
    }

    /** Before the first request: waits if an entry with this payload would be dropped, or would overtake others. */
    public CompletableFuture<Void> awaitRoomFor(long payloadBytes) {
        long bytes = payloadBytes + ReadBudget.ENTRY_BYTES;
        synchronized (budget) {
            if (account.fits(bytes) || (account.mayOverdraw() && !budget.isOverdraftAwaited())) {
                return CompletableFuture.completedFuture(null);
            }
        }
        return await(bytes);
    }

    /** After a request whose first entry was dropped. Fails if the read is given up. */
    public CompletableFuture<Void> awaitRoomForDropped() {
        long bytes;
        synchronized (budget) {
            bytes = rooms.stream().mapToLong(Room::largestDropped).max().orElse(0);
        }
        return await(bytes);
    }

    private CompletableFuture<Void> await(long bytes) {
        if (!isLimited) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> awaited = new CompletableFuture<>();
        synchronized (budget) {
            if (!isOpen()) {
                return CompletableFuture.failedFuture(abandoned());
            }
            leave();
            account.cancelReservation();
            awaitedBytes = bytes;
            resumption = awaited;
            budget.enqueue(this);
        }
        budget.resume();
        return awaited;
    }

    Account account() {
        return account;
    }

    long awaitedBytes() {
        return awaitedBytes;
    }

    CompletableFuture<Void> resumption() {
        return resumption;
    }

    /** Whether the read waits for room. */
    public boolean isWaiting() {
        return !resumption.isDone();
    }

    /** Leaves the queue and the rooms. Returns how much of the shared part that has freed. The caller must settle. */
    long leave() {
        budget.dequeue(this);
        long freed = 0;
        for (Room left : rooms) {
            freed += left.removeHolder();
        }
        rooms.clear();
        return freed;
    }

    /** Call this without the monitor. */
    void cancelWait() {
        if (isWaiting()) {
            resumption.completeExceptionally(abandoned());
        }
    }

    private static RuntimeException abandoned() {
        return new RejectedExecutionException("the read was abandoned while it waited for memory");
    }
}
