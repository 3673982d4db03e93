package io.ackrecovery.supervisor.cluster;

import io.ackrecovery.supervisor.SupervisorSettings;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Nodes and governors on virtual time. The network loses, delays and duplicates messages, and can be partitioned. Membership follows the
 * keep-majority strategy: after some time the larger side removes the smaller one.
 */
final class SimulatedCluster {
    static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Duration DOWNING = Duration.ofSeconds(12);

    final GovernorSettings settings;
    final SupervisorSettings supervisor;
    final SplittableRandom random;
    final Map<String, SimulatedNode> nodes = new LinkedHashMap<>();
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final List<Governor> governors = new ArrayList<>();
    final Set<String> cutOff = new TreeSet<>();
    final Set<String> departed = new TreeSet<>();
    Set<String> members;
    double loss;
    long now;
    Mutation mutation = Mutation.NONE;
    /** The highest number of concurrent attempts of one kind. */
    int peak;

    /** Time from arrival to recovery of each healthy log. */
    final List<Duration> healthy = new ArrayList<>();

    long messages;
    /** Processor time of all governors in nanoseconds. */
    long governing;

    private final Map<PermitKind, Integer> running = new EnumMap<>(PermitKind.class);
    private long order;
    private long governorIds;

    /** Deliberate bugs that let failing logs delay healthy ones. */
    enum Mutation {
        NONE,
        ONE_QUEUE
    }

    private record Event(long at, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
        }
    }

    /** A governor on one node. */
    static final class Governor {
        final String host;
        final GovernorAccounts accounts;
        boolean over;
        boolean frozen;

        Governor(String host, GovernorAccounts accounts) {
            this.host = host;
            this.accounts = accounts;
        }
    }

    /** With supervisors whose own limits never apply. */
    SimulatedCluster(GovernorSettings settings, int count, long seed) {
        this(
                settings,
                TestSettings.supervisor("max-permits = 10000, max-retry-permits = 10000, stalled-after = 1h"),
                count,
                seed);
    }

    SimulatedCluster(GovernorSettings settings, SupervisorSettings supervisor, int count, long seed) {
        this.settings = settings;
        this.supervisor = supervisor;
        this.random = new SplittableRandom(seed);
        for (int i = 0; i < count; i++) {
            String name = "n%03d".formatted(i);
            nodes.put(name, new SimulatedNode(this, name));
        }
        members = new TreeSet<>(nodes.keySet());
        nodes.values().forEach(SimulatedNode::start);
        elect();
    }

    void after(long nanos, Runnable action) {
        events.add(new Event(now + nanos, order++, action));
    }

    void run(Duration time) {
        long end = now + time.toNanos();
        while (!events.isEmpty() && events.peek().at() <= end) {
            Event next = events.poll();
            now = next.at();
            next.action().run();
        }
        now = end;
    }

    int running(PermitKind kind) {
        return running.getOrDefault(kind, 0);
    }

    void runMore(PermitKind kind, int more) {
        peak = Math.max(peak, running.merge(kind, more, Integer::sum));
    }

    void recoveredHealthy(long nanos) {
        healthy.add(Duration.ofNanos(nanos));
    }

    long done() {
        return nodes.values().stream().mapToLong(node -> node.done).sum();
    }

    /** Starts a governor on the oldest member. */
    void elect() {
        String host = members.iterator().next();
        Governor governor = new Governor(host, new GovernorAccounts(settings, ++governorIds, now));
        governors.add(governor);
        decide(governor);
    }

    private void decide(Governor governor) {
        if (governor.over) {
            return;
        }
        if (!governor.frozen) {
            long began = threads.getCurrentThreadCpuTime();
            governor.accounts.members(members, now);
            List<NodeLease> leases = governor.accounts.nextLeases(now);
            governing += threads.getCurrentThreadCpuTime() - began;
            leases.forEach(lease -> send(
                    governor.host, lease.node(), () -> nodes.get(lease.node()).onLease(lease)));
        }
        after(settings.reportInterval().toNanos(), () -> decide(governor));
    }

    /** Sends the report to the governor that this node can reach. */
    void report(String from, NodeReport report) {
        for (Governor governor : governors) {
            if (!governor.over && governor == governorOf(from)) {
                send(from, governor.host, () -> {
                    if (!governor.over && !governor.frozen) {
                        long began = threads.getCurrentThreadCpuTime();
                        governor.accounts.onReport(report, now);
                        governing += threads.getCurrentThreadCpuTime() - began;
                    }
                });
            }
        }
    }

    /** A node that is cut off uses the governor on its own side, if there is one. */
    private Governor governorOf(String node) {
        for (int i = governors.size() - 1; i >= 0; i--) {
            Governor governor = governors.get(i);
            if (!governor.over && reaches(node, governor.host)) {
                return governor;
            }
        }
        return null;
    }

    private boolean reaches(String from, String to) {
        return cutOff.contains(from) == cutOff.contains(to);
    }

    private void send(String from, String to, Runnable arrival) {
        messages++;
        int copies = random.nextDouble() < loss ? 0 : random.nextDouble() < loss / 4 ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            long delay = random.nextDouble() < 0.02 ? random.nextLong(3_000 * MILLI) : random.nextLong(20 * MILLI);
            after(delay, () -> {
                if (reaches(from, to) && nodes.get(from).alive && nodes.get(to).alive) {
                    arrival.run();
                }
            });
        }
    }

    void kill(String node) {
        nodes.get(node).die();
        remove(Set.of(node));
    }

    /** Disconnects these nodes. The others remove them after some time, and a governor among them stops then. */
    void cutOff(Set<String> side) {
        cutOff.addAll(side);
        remove(side);
    }

    private void remove(Set<String> side) {
        after(DOWNING.toNanos() + random.nextLong(3_000 * MILLI), () -> {
            Set<String> lost = side.stream()
                    .filter(node -> cutOff.contains(node) || !nodes.get(node).alive)
                    .collect(Collectors.toSet());
            members.removeAll(lost);
            departed.addAll(lost);
            lost.forEach(node -> nodes.get(node).onRemoved());
            boolean governorLost = governors.stream().anyMatch(g -> !g.over && lost.contains(g.host));
            // The removed side may detect this later than the other side.
            governors.stream()
                    .filter(g -> lost.contains(g.host))
                    .forEach(g -> after(random.nextLong(20_000 * MILLI), () -> g.over = true));
            if (governorLost) {
                elect();
            }
        });
    }

    void heal() {
        after(0, () -> {
            cutOff.clear();
            // A removed node restarts its cluster system before it rejoins.
            governors.stream()
                    .filter(governor -> !members.contains(governor.host))
                    .forEach(governor -> governor.over = true);
            nodes.values().stream().filter(node -> node.alive).forEach(node -> {
                members.add(node.name);
                departed.remove(node.name);
            });
        });
    }

    /** Suspends the governor's process for this time. */
    void freezeGovernor(Duration time) {
        Governor governor = governors.get(governors.size() - 1);
        governor.frozen = true;
        after(time.toNanos(), () -> governor.frozen = false);
    }

    /** Moves the governor to another node, as after a graceful leave. */
    void handOver() {
        governors.forEach(governor -> governor.over = true);
        elect();
    }
}
