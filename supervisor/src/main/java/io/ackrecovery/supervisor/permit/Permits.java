package io.ackrecovery.supervisor.permit;

import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Grants the permits for attempts. Recoveries that have failed have separate permits, so that they never delay one that has not.
 * Urgent recoveries have as many permits of both kinds to themselves, which no lease limits or counts.
 *
 * <p>A part of the supervisor; only used on its thread. Permits are granted only by {@link #grant}. This class sends {@code PermitsDue} to
 * the supervisor when a permit may be available, and the supervisor then calls {@code grant}. So no permit is granted while the supervisor
 * is still handling the message that released one.
 */
public final class Permits {

    /** The supervisor's settings of the same names. */
    public record Settings(int maxPermits, int maxRetryPermits, Duration stalledAfter, boolean paceRetries) {}

    private final Reminder<?> permitsDue;
    private final Reminder<?> leaseExceeded;
    private final Ticker ticker;
    private final PermitQueue first;
    private final PermitQueue retries;
    private final PermitQueue urgentFirst;
    private final PermitQueue urgentRetries;
    private final List<PermitQueue> queues;
    private final OpenTimes openTimes;
    private final int maxEnding;
    /** Attempts that have lost their permit and have not ended yet. */
    private final Set<String> ending = new HashSet<>();

    private final boolean leasesOnlyRetries;
    private boolean due;

    /**
     * @param share limit for recoveries that have not failed, without a lease. If only this one is {@link
     *     PermitShare#UNLIMITED}, leases do not limit these recoveries either
     * @param retryShare limit for recoveries that have failed, without a lease
     */
    public Permits(
            Reminder<?> permitsDue,
            Reminder<?> leaseExceeded,
            Settings settings,
            PermitShare share,
            PermitShare retryShare,
            Ticker ticker) {
        long stalledAfter = settings.stalledAfter().toNanos();
        this.permitsDue = permitsDue;
        this.leaseExceeded = leaseExceeded;
        this.ticker = ticker;
        this.leasesOnlyRetries = share.equals(PermitShare.UNLIMITED) && !retryShare.equals(PermitShare.UNLIMITED);
        this.maxEnding = settings.maxPermits();
        this.openTimes = new OpenTimes(stalledAfter, settings.maxPermits());
        this.first = new PermitQueue(
                settings.maxPermits(), new LeaseLimit(share, ticker), stalledAfter, openTimes::stalledAfter, ticker);
        this.retries = new PermitQueue(
                settings.maxRetryPermits(),
                new LeaseLimit(retryShare, settings.paceRetries(), ticker),
                stalledAfter,
                () -> stalledAfter,
                ticker);
        this.urgentFirst = new PermitQueue(
                settings.maxPermits(),
                new LeaseLimit(PermitShare.UNLIMITED, ticker),
                stalledAfter,
                openTimes::stalledAfter,
                ticker);
        this.urgentRetries = new PermitQueue(
                settings.maxRetryPermits(),
                new LeaseLimit(PermitShare.UNLIMITED, ticker),
                stalledAfter,
                () -> stalledAfter,
                ticker);
        this.queues = List.of(urgentFirst, urgentRetries, first, retries);
    }

    /**
     * Enqueues a recovery.
     *
     * @param retry whether the recovery has failed or stalled since its Recover
     * @param failures in a row without progress; see {@link PermitQueue} for the order
     */
    public void request(String id, boolean urgent, boolean retry, int failures) {
        if (urgent) {
            (retry ? urgentRetries : urgentFirst).add(id, failures);
        } else {
            (retry ? retries : first).add(id, failures);
        }
        notifySupervisor();
    }

    /** Releases the permit or leaves the queue; no effect if the recovery has neither. */
    public void release(String id) {
        if (queues.stream().anyMatch(queue -> queue.remove(id)) | ending.remove(id)) {
            notifySupervisor();
        }
    }

    /** A log was opened, possibly by an attempt that has lost its permit. */
    public void opened(long nanos) {
        openTimes.add(nanos, queues.stream().mapToInt(PermitQueue::held).sum());
    }

    /** The log of this recovery has responded, so its attempt has not stalled. */
    public void responded(String id) {
        queues.forEach(queue -> queue.responded(id));
    }

    /**
     * A read has waited noticeably.
     *
     * @param queued whether its server keeps answering. Then the attempt has not stalled
     */
    public void waited(String id, boolean queued) {
        queues.forEach(queue -> queue.waited(id, queued));
        notifyIfRoom();
    }

    /** Like {@link #responded}, for a log that has returned entries. */
    public void progressed(String id) {
        queues.forEach(queue -> queue.progressed(id));
        notifyIfRoom();
    }

    /** The attempt has reached the end of its log. To be called before {@link #release}. */
    public void completed(String id) {
        queues.forEach(queue -> queue.completed(id));
    }

    private void notifyIfRoom() {
        if (queues.stream().anyMatch(PermitQueue::hasRoomForNext)) {
            notifySupervisor();
        }
    }

    /** The attempt needs no permit until its log has {@link #responded}. */
    public void park(String id) {
        if (queues.stream().anyMatch(queue -> queue.park(id))) {
            notifySupervisor();
        }
    }

    /** Paced retries begin with their first permits again, because the storage may be slow when it returns. */
    void restartPacing() {
        retries.restartGrowth();
    }

    /** Replaces the lease. Running attempts may continue until {@code attemptLimit} after the new lease expires. */
    public void lease(PermitLease lease) {
        if (!leasesOnlyRetries) {
            first.lease(lease);
        }
        retries.lease(lease.ofRetries());
        long until = lease.expiresAt() + lease.attemptLimit().toNanos() - ticker.nanos();
        leaseExceeded.sendAfter(Duration.ofNanos(Math.max(1, until)));
    }

    /** Returns the attempts that must end because their lease has expired. They hold their permits until they have ended. */
    public List<String> aboveFallback() {
        return Stream.of(first, retries)
                .flatMap(queue -> queue.aboveFallback().stream())
                .toList();
    }

    /**
     * Revokes permits of stalled attempts if other recoveries wait for them, and returns the recoveries whose attempts must end. Most end
     * immediately. Some first wait for their target, so at most {@code max-permits} may be ending at the same time.
     */
    public List<String> revokeStalled() {
        List<String> taken = new ArrayList<>();
        for (PermitQueue queue : List.of(urgentFirst, first)) {
            taken.addAll(queue.revokeStalled(maxEnding - ending.size() - taken.size()));
        }
        ending.addAll(taken);
        taken.forEach(id -> openTimes.onRevoked());
        return taken;
    }

    /** Grants the available permits and returns the recoveries that got one. */
    public List<String> grant() {
        due = false;
        List<String> granted =
                queues.stream().flatMap(queue -> queue.grant().stream()).toList();
        long until =
                queues.stream().mapToLong(PermitQueue::nanosToNextPermit).min().orElseThrow();
        if (until == Long.MAX_VALUE) {
            permitsDue.cancelTimer();
        } else {
            permitsDue.sendAfter(Duration.ofNanos(until));
        }
        return granted;
    }

    /** How many recoveries that have not failed may run now, by the settings and the lease. */
    public int limit() {
        return first.currentLimit();
    }

    /** How many retries may run now, by the settings and the lease. */
    public int retryLimit() {
        return retries.currentLimit();
    }

    public PermitUse use() {
        return new PermitUse(
                first.held(), first.waiting(), first.leased(), retries.held(), retries.waiting(), retries.leased());
    }

    private void notifySupervisor() {
        if (!due) {
            due = true;
            permitsDue.sendNow();
        }
    }
}
