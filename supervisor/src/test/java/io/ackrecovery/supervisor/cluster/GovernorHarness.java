package io.ackrecovery.supervisor.cluster;

import io.ackrecovery.supervisor.permit.PermitUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The accounts of a governor and the nodes that report to it. The test controls time and messages. */
final class GovernorHarness {
    static final NodeReport.Outcomes FINE = NodeReport.Outcomes.NONE;

    final GovernorSettings settings;
    GovernorAccounts accounts;
    private final Map<String, NodeLeases> nodes = new LinkedHashMap<>();
    private final Map<String, NodeLease> last = new HashMap<>();
    private long now;
    private long governors;

    GovernorHarness(GovernorSettings settings, String... names) {
        this.settings = settings;
        for (String name : names) {
            nodes.put(name, new NodeLeases(name, settings, () -> now));
        }
        replaceGovernor();
        accounts.members(Set.of(names), now);
    }

    /** Replaces the governor. */
    void replaceGovernor() {
        accounts = new GovernorAccounts(settings, ++governors, now);
        last.clear();
    }

    void advance(Duration time) {
        now += time.toNanos();
    }

    long now() {
        return now;
    }

    /** Advances the time until all earlier leases and their attempts have ended. */
    void expireAllLeases() {
        advance(settings.aftermath().plus(settings.leaseTerm()));
    }

    NodeReport report(String node, int inUse, int waiting) {
        return report(node, inUse, waiting, FINE);
    }

    /** The same numbers for both kinds of permits. */
    NodeReport report(String node, int inUse, int waiting, NodeReport.Outcomes outcomes) {
        return report(node, inUse, waiting, inUse, waiting, outcomes);
    }

    NodeReport report(
            String node, int inUse, int waiting, int retries, int retriesWaiting, NodeReport.Outcomes outcomes) {
        NodeLease held = last.get(node);
        PermitUse use = new PermitUse(
                inUse,
                waiting,
                held == null ? 0 : held.permits(),
                retries,
                retriesWaiting,
                held == null ? 0 : held.retries());
        NodeReport report = nodes.get(node).report(node, use, outcomes, List.of());
        accounts.onReport(report, now);
        return report;
    }

    /** Sends the next leases and lets each node confirm its own. Returns the permits for recoveries that have not failed, by node. */
    Map<String, Integer> round() {
        return round(PermitKind.FIRST);
    }

    Map<String, Integer> round(PermitKind kind) {
        List<NodeLease> leases = nextLeases();
        leases.forEach(this::deliver);
        Map<String, Integer> permits = new LinkedHashMap<>();
        leases.forEach(lease -> permits.put(lease.node(), kind.permits(lease)));
        return permits;
    }

    List<NodeLease> nextLeases() {
        return new ArrayList<>(accounts.nextLeases(now));
    }

    boolean deliver(NodeLease lease) {
        NodeLeases nodeLeases = nodes.get(lease.node());
        boolean accepted = nodeLeases.accept(lease) != null;
        if (accepted) {
            nodeLeases.inForce(lease);
            last.put(lease.node(), lease);
        }
        return accepted;
    }
}
