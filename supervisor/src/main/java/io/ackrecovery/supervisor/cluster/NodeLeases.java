package io.ackrecovery.supervisor.cluster;

import io.ackrecovery.supervisor.permit.PermitLease;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.permit.PermitUse;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The node's record of sent reports and received leases. Survives a restart of the cluster system. Not thread-safe. */
final class NodeLeases {
    private final String node;
    private final long term;
    private final Duration attemptLimit;
    private final boolean fixedLimits;
    private final PermitShare fallback;
    private final Ticker ticker;
    private final NavigableMap<Long, Long> sentAt = new TreeMap<>();
    private long number;
    private long epoch;
    private long governor;
    private long lastGrant;
    private long grantInForce;
    private PermitLease last;

    NodeLeases(String node, GovernorSettings settings, Ticker ticker) {
        this.node = node;
        this.term = settings.leaseTerm().toNanos();
        this.attemptLimit = settings.attemptLimit();
        this.fixedLimits = settings.fixedLimits();
        this.fallback = settings.fallback();
        this.ticker = ticker;
    }

    /** Creates the next report; its send time is now. */
    NodeReport report(String address, PermitUse use, NodeReport.Outcomes outcomes, List<String> departed) {
        long now = ticker.nanos();
        sentAt.values().removeIf(at -> now - at >= term);
        sentAt.put(++number, now);
        return new NodeReport(node, address, number, use, epoch, governor, grantInForce, outcomes, departed);
    }

    /** Returns the permits of a lease; null if it is outdated or from an earlier governor. */
    PermitLease accept(NodeLease lease) {
        boolean sameGovernor = lease.epoch() == epoch && lease.governor() == governor;
        boolean isNewer = sameGovernor ? lease.grant() > lastGrant : lease.epoch() > epoch;
        Long sent = sentAt.get(lease.answers());
        if (!isNewer || sent == null || !node.equals(lease.node())) {
            return null;
        }
        if (!sameGovernor) {
            epoch = lease.epoch();
            governor = lease.governor();
            grantInForce = 0;
        }
        lastGrant = lease.grant();
        if (!fixedLimits) {
            int start = Math.max(1, lease.start());
            return new PermitLease(PermitShare.unpaced(0), PermitShare.unpaced(start), sent + term, attemptLimit, true);
        }
        last = new PermitLease(
                PermitShare.unpaced(lease.permits()),
                new PermitShare(lease.retries(), lease.retriesPerSecond()),
                sent + term,
                attemptLimit);
        return last;
    }

    /**
     * The node has lost contact with the majority, which may remove it and then give its permits to other nodes. Returns
     * the last lease with attempts that end at its expiry, or nothing if there is no such lease to shorten.
     */
    Optional<PermitLease> cutOff() {
        Optional<PermitLease> shortened = Optional.ofNullable(last)
                .map(lease -> new PermitLease(lease.share(), lease.retries(), lease.expiresAt(), Duration.ZERO));
        last = null;
        return shortened;
    }

    /** The supervisor has confirmed this lease. */
    void inForce(NodeLease lease) {
        if (lease.epoch() == epoch && lease.governor() == governor) {
            grantInForce = Math.max(grantInForce, lease.grant());
        }
    }
}
