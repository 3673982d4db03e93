package io.ackrecovery.supervisor.cluster;

import java.util.Arrays;
import java.util.Iterator;
import java.util.TreeMap;

/**
 * Upper bound for the permits that one node may be using: its reported use, and every lease that may be in force there. A lease counts
 * until the node confirms a later one, or until it has expired and its attempts have ended.
 */
final class NodeAccount {
    private final GovernorSettings settings;
    private final TreeMap<Long, Sent> sent = new TreeMap<>();
    private NodeReport report;
    private long reportedAt;
    private boolean followsOtherGovernor;
    private boolean answered;

    private record Sent(NodeLease lease, long at) {}

    NodeAccount(GovernorSettings settings) {
        this.settings = settings;
    }

    /** Returns false for a late report that is older than the last one. */
    boolean onReport(NodeReport next, boolean ofThisGovernor, long now) {
        if (report != null && next.number() <= report.number()) {
            return false;
        }
        report = next;
        reportedAt = now;
        answered = false;
        followsOtherGovernor = !ofThisGovernor;
        if (ofThisGovernor) {
            sent.headMap(next.grant()).clear();
        }
        return true;
    }

    NodeReport report() {
        return report;
    }

    /** Whether the last report is recent enough that a lease in reply would still be valid. */
    boolean isReporting(long now) {
        return now - reportedAt < settings.leaseTerm().toNanos();
    }

    /** Whether the node has retries that run, wait or have failed recently. */
    boolean isRetrying() {
        return PermitKind.RETRIES.wanted(report.use()) > 0 || report.outcomes().failing() > 0;
    }

    /** Whether the node can use at most its fallback. */
    boolean isSettled(long now) {
        return now - reportedAt >= settings.aftermath().toNanos()
                && Arrays.stream(PermitKind.values())
                        .allMatch(kind -> committed(kind, now) == settings.fallbackPermits());
    }

    /** Permits that must not be leased to other nodes; at least the fallback. */
    int committed(PermitKind kind, long now) {
        long over = now - settings.aftermath().toNanos();
        Iterator<Sent> eldestFirst = sent.values().iterator();
        int max = settings.fallbackPermits();
        while (eldestFirst.hasNext()) {
            Sent lease = eldestFirst.next();
            if (lease.at() <= over) {
                eldestFirst.remove();
            } else {
                max = Math.max(max, kind.permits(lease.lease()));
            }
        }
        if (reportedAt <= over) {
            return max;
        }
        int leasedByOther = followsOtherGovernor ? kind.leased(report.use()) : 0;
        return Math.max(max, Math.max(kind.inUse(report.use()), leasedByOther));
    }

    /** Whether the node needs a new lease: the numbers have changed, or its last report is unanswered. */
    boolean needsLease(int permits, int retries, int start) {
        return !answered
                || sent.isEmpty()
                || sent.lastEntry().getValue().lease().permits() != permits
                || sent.lastEntry().getValue().lease().retries() != retries
                || sent.lastEntry().getValue().lease().start() != start;
    }

    void sent(NodeLease lease, long now) {
        sent.put(lease.grant(), new Sent(lease, now));
        answered = true;
    }
}
