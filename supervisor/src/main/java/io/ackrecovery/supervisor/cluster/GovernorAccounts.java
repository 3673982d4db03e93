package io.ackrecovery.supervisor.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tracks how many permits each node may be using, and computes the leases. The sum for each {@link PermitKind} never exceeds {@code
 * max-attempts}, even if messages are lost or late or nodes are cut off, as long as {@code max-attempts} covers the fallback of every
 * node. A node that the cluster has removed keeps its lease for one more {@code lease-term}: it must have noticed by
 * its removal that it is cut off, and then its attempts end with the lease. Not thread-safe; the caller passes the time.
 *
 * <p>That holds for nodes with fixed limits. The others use only {@link NodeLease#start}, which needs no accounts. A
 * lease has both, because each node has its own {@code fixed-limits}.
 */
final class GovernorAccounts {
    /** The retries that a cluster starts with: what three stock brokers with eight replay threads read at once. */
    private static final int START = 24;

    private final GovernorSettings settings;
    private final long id;
    private final long beganAt;
    private final TreeMap<String, NodeAccount> accounts = new TreeMap<>();
    private final Map<String, Long> departed = new HashMap<>();
    private Set<String> members = Set.of();
    private final Map<PermitKind, Integer> initialPermits = new EnumMap<>(PermitKind.class);
    private boolean settled;
    private long epoch;
    private long lastGrant;

    /** @param id a random number that distinguishes governors of the same epoch */
    GovernorAccounts(GovernorSettings settings, long id, long now) {
        this.settings = settings;
        this.id = id;
        this.beganAt = now;
    }

    /** The nodes with an account. */
    Set<String> nodes() {
        return accounts.keySet();
    }

    /**
     * Returns whether the accounts cover all permits in use, so that the rest is free. A lease of the previous governor may still be in
     * use until every node has accepted a lease of this governor or has been out of the cluster for a term, or until all earlier leases
     * have expired.
     */
    boolean isSettled(long now) {
        // Twice the term: a previous governor that was cut off may have sent leases for one more term.
        settled = settled
                || now - beganAt
                        >= settings.aftermath().plus(settings.leaseTerm()).toNanos()
                || unconfirmed(now).isEmpty();
        return settled;
    }

    private Set<String> unconfirmed(long now) {
        Set<String> addresses = new HashSet<>(members);
        departed.keySet().stream()
                .filter(address -> !hasOnlyFallback(address, now))
                .forEach(addresses::add);
        accounts.values().stream()
                .map(NodeAccount::report)
                .filter(this::isMine)
                .forEach(report -> addresses.remove(report.address()));
        return addresses;
    }

    /** Whether the node has left so long ago that its last lease has ended. */
    private boolean hasOnlyFallback(String address, long now) {
        Long leftAt = departed.get(address);
        return leftAt != null && now - leftAt >= settings.leaseTerm().toNanos();
    }

    /** Whether the last lease that the node accepted is from this governor. The node then rejects leases of earlier ones. */
    private boolean isMine(NodeReport report) {
        return report.epoch() == epoch && report.governor() == id;
    }

    /** Sets the addresses of all cluster members, reachable or not. Nodes that have left may still be running attempts. */
    void members(Set<String> addresses, long now) {
        members.forEach(address -> departed.putIfAbsent(address, now));
        members = Set.copyOf(addresses);
        departed.keySet().removeAll(members);
    }

    void onReport(NodeReport report, long now) {
        boolean mine = isMine(report);
        if (!mine && report.epoch() >= epoch) {
            epoch = report.epoch() + 1;
        }
        NodeAccount account = accounts.get(report.node());
        boolean isNew = account == null;
        if (account == null) {
            account = new NodeAccount(settings);
            accounts.put(report.node(), account);
        }
        if (!account.onReport(report, mine, now)) {
            return;
        }
        report.departed().stream()
                .filter(address -> !members.contains(address))
                .forEach(address -> departed.putIfAbsent(address, now));
        if (isNew) {
            for (PermitKind kind : PermitKind.values()) {
                initialPermits.merge(kind, account.committed(kind, now), Integer::sum);
            }
        }
    }

    /** Returns the leases to send now. */
    List<NodeLease> nextLeases(long now) {
        removeExpired(now);
        List<NodeAccount> reporting = accounts.values().stream()
                .filter(account -> account.isReporting(now))
                .toList();
        List<NodeLease> leases = new ArrayList<>();
        if (!hasMajority(reporting)) {
            return leases;
        }
        int[] permits = grants(PermitKind.FIRST, reporting, now);
        int[] retries = grants(PermitKind.RETRIES, reporting, now);
        int retrying = (int) reporting.stream().filter(NodeAccount::isRetrying).count();
        for (int i = 0; i < permits.length; i++) {
            NodeAccount account = reporting.get(i);
            int start = Math.max(1, START / (account.isRetrying() ? retrying : retrying + 1));
            if (account.needsLease(permits[i], retries[i], start)) {
                NodeLease lease = lease(account.report(), permits[i], retries[i], start);
                account.sent(lease, now);
                leases.add(lease);
            }
        }
        return leases;
    }

    private NodeLease lease(NodeReport report, int permits, int retries, int start) {
        return new NodeLease(
                report.node(),
                epoch,
                id,
                ++lastGrant,
                report.number(),
                permits,
                retries,
                settings.retriesPerSecond(retries),
                start);
    }

    /** Computes the permits of each node: its share, as far as permits are already free. */
    private int[] grants(PermitKind kind, List<NodeAccount> reporting, long now) {
        int free = limit(kind, now) - committed(kind, now);
        int[] committed = reporting.stream()
                .mapToInt(account -> account.committed(kind, now))
                .toArray();
        int[] grants = shares(kind, reporting, free + Arrays.stream(committed).sum(), now);
        for (int i = 0; i < grants.length; i++) {
            grants[i] = Math.min(grants[i], committed[i] + Math.max(0, free));
            free -= Math.max(0, grants[i] - committed[i]);
        }
        return grants;
    }

    /** @param pool permits that are free or committed to the reporting nodes */
    private int[] shares(PermitKind kind, List<NodeAccount> reporting, int pool, long now) {
        // A lease is never below the fallback.
        int base = settings.fallbackPermits();
        int[] beyond = reporting.stream()
                .mapToInt(account -> Math.max(0, kind.wanted(account.report().use()) - base))
                .toArray();
        int rest = pool - base * reporting.size();
        long turn = now / settings.leaseTerm().toNanos();
        return Arrays.stream(FairShares.maxMin(rest, beyond, (int) (turn % Math.max(1, beyond.length))))
                .map(share -> base + share)
                .toArray();
    }

    /**
     * Returns how many permits may be in use in the cluster: {@code max-attempts}. Until {@link #isSettled} returns true, at most as many
     * as were committed when the nodes first reported.
     */
    private int limit(PermitKind kind, long now) {
        int reported = initialPermits.getOrDefault(kind, 0) + unreported() * settings.fallbackPermits();
        return isSettled(now) ? settings.maxAttempts() : Math.min(settings.maxAttempts(), reported);
    }

    /** Upper bound for the permits in use in the whole cluster, including nodes that have not reported. */
    int committed(PermitKind kind, long now) {
        int known = accounts.values().stream()
                .mapToInt(account -> account.committed(kind, now))
                .sum();
        return known + unreported() * settings.fallbackPermits();
    }

    /** Number of nodes without a report: new members, and nodes lost before this governor started. */
    private int unreported() {
        Set<String> unreported = new HashSet<>(members);
        unreported.addAll(departed.keySet());
        accounts.values().forEach(account -> unreported.remove(account.report().address()));
        return unreported.size();
    }

    /** Without reports from most members, this node may be cut off while another governor is active. */
    private boolean hasMajority(List<NodeAccount> reporting) {
        Set<String> addresses = new HashSet<>();
        reporting.forEach(account -> addresses.add(account.report().address()));
        addresses.retainAll(members);
        return addresses.size() * 2 > members.size();
    }

    private void removeExpired(long now) {
        long remembered = settings.rememberFor().toNanos();
        departed.values().removeIf(at -> now - at >= remembered);
        accounts.values()
                .removeIf(account -> hasOnlyFallback(account.report().address(), now)
                        || (account.isSettled(now) && isGone(account, now)));
    }

    /**
     * Returns whether the node has left the cluster or was replaced by another one at the same address. Its fallback permits stay reserved:
     * for {@code remember-for} after it has left, or by the account of the new node.
     */
    private boolean isGone(NodeAccount account, long now) {
        String address = account.report().address();
        if (!members.contains(address)) {
            departed.putIfAbsent(address, now);
            return true;
        }
        return accounts.values().stream()
                .anyMatch(other -> other != account
                        && other.isReporting(now)
                        && other.report().address().equals(address));
    }
}
