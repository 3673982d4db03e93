package io.ackrecovery.supervisor.cluster;

import io.ackrecovery.supervisor.LocalSupervision;
import io.ackrecovery.supervisor.SupervisorSettings;
import io.ackrecovery.supervisor.permit.PermitLease;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.permit.PermitUse;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Simulates many brokers that start while the bookies are down, with real breakers, backoffs, leases and governor accounts. Attempts fail
 * after 20 ms during the outage. After it, they open their log for 100 ms and read it from the {@link Storage}. Each broker
 * notices the return within 500 ms. Messages take 1 ms.
 */
final class OutageModel {
    private static final long MILLI = 1_000_000;
    private static final long WAIT_REPORT_INTERVAL = 200 * MILLI;

    /** On a busy bookie, the read windows give each log this many entries, for up to eight logs of a broker. */
    private static final int ENTRIES_PER_READ = 100;

    private static final int READS_PER_BROKER = 8;
    private static final FailurePolicy POLICY = FailurePolicy.builder()
            .on(IOException.class, Rule.restart(), "transient")
            .build();

    final Map<Long, Integer> startsPerSecond = new TreeMap<>();
    int failedInOutage;
    int recovered;
    int peakConcurrency;
    long lastAt;
    long messages;
    /** The longest queue of the storage in nanoseconds, which another reader would wait for. */
    long longestQueue;

    /** The longest time from a failure to the next attempt of that log, in nanoseconds. */
    long longestWait;

    /** Processor time of the governor in nanoseconds. */
    long governing;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final GovernorSettings governor;
    private final SupervisorSettings settings = TestSettings.supervisor("max-permits = 128, max-retry-permits = 64");
    private final Storage storage;
    private final Limits limits;
    private final long outage;
    private final int logs;
    private final SplittableRandom random = new SplittableRandom(1);
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Map<String, Broker> brokers = new TreeMap<>();
    private int atWork;
    private long now;
    private long order;
    private long busyUntil;

    private record Event(long at, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
        }
    }

    /** What limits the brokers: their own settings only, the fallback of a cluster without a governor, or a governor. */
    enum Limits {
        OWN,
        FALLBACK,
        GOVERNOR
    }

    /** All bookies as one queue without a bound. */
    record Storage(int entriesPerLog, double entriesPerSecond) {
        static final Storage EMPTY_LOGS = new Storage(0, 1);
    }

    OutageModel(GovernorSettings governor, Limits limits, int count, int logs, Duration outage, Storage storage) {
        this.storage = storage;
        this.governor = governor;
        this.limits = limits;
        this.outage = outage.toNanos();
        this.logs = count * logs;
        for (int i = 0; i < count; i++) {
            String name = "b%04d".formatted(i);
            brokers.put(name, new Broker(name, logs));
        }
    }

    OutageModel run() {
        brokers.values().forEach(broker -> after(random.nextLong(200 * MILLI), broker::start));
        if (limits == Limits.GOVERNOR) {
            GovernorAccounts accounts = new GovernorAccounts(governor, 1, now);
            Set<String> members = new TreeSet<>(brokers.keySet());
            accounts.members(members, now);
            brokers.values().forEach(broker -> broker.accounts = accounts);
            after(0, () -> round(accounts));
        }
        while (recovered < logs && !events.isEmpty()) {
            Event next = events.poll();
            now = next.at();
            next.action().run();
        }
        lastAt = now;
        return this;
    }

    private void after(long nanos, Runnable action) {
        events.add(new Event(now + nanos, order++, action));
    }

    private void round(GovernorAccounts accounts) {
        long began = threads.getCurrentThreadCpuTime();
        List<NodeLease> leases = accounts.nextLeases(now);
        governing += threads.getCurrentThreadCpuTime() - began;
        for (NodeLease lease : leases) {
            messages++;
            after(MILLI, () -> brokers.get(lease.node()).onLease(lease));
        }
        after(governor.reportInterval().toNanos(), () -> round(accounts));
    }

    private final class Broker {
        final String name;
        final Deque<String> awaitingProbe = new ArrayDeque<>();
        final Map<String, Integer> failures = new TreeMap<>();
        final Map<String, Long> failedAt = new TreeMap<>();
        final Set<String> backingOff = new TreeSet<>();
        final Deque<Runnable> awaitingWindow = new ArrayDeque<>();
        final Map<String, Integer> reading = new TreeMap<>();
        final LocalSupervision local;
        final OutcomeGauge gauge = new OutcomeGauge(POLICY, settings.outage().window(), () -> now);
        final NodeLeases nodeLeases;
        GovernorAccounts accounts;
        long lastProbe = Long.MIN_VALUE / 2;
        long wakesAt = Long.MAX_VALUE;
        PermitUse lastUse;
        int inWindow;

        Broker(String name, int logs) {
            this.name = name;
            local = new LocalSupervision(
                    settings, limits == Limits.OWN ? PermitShare.UNLIMITED : governor.fallback(), () -> now);
            nodeLeases = new NodeLeases(name, governor, () -> now);
            for (int i = 0; i < logs; i++) {
                local.request(name + "-" + i, false, 0);
            }
        }

        void start() {
            after(Math.max(0, outage - now) + random.nextLong(500 * MILLI), this::onStorageReturned);
            begin();
            probe();
            if (limits == Limits.GOVERNOR) {
                report();
            }
        }

        private void report() {
            PermitUse use = local.use();
            long third = governor.leaseTerm().toNanos() / 3;
            if (!use.equals(lastUse) || now % third < governor.reportInterval().toNanos()) {
                lastUse = use;
                messages++;
                NodeReport report = nodeLeases.report(name, use, gauge.read(), List.of());
                after(MILLI, () -> deliver(report));
            }
            after(governor.reportInterval().toNanos(), this::report);
        }

        private void deliver(NodeReport report) {
            long began = threads.getCurrentThreadCpuTime();
            accounts.onReport(report, now);
            governing += threads.getCurrentThreadCpuTime() - began;
        }

        void onLease(NodeLease offered) {
            PermitLease lease = nodeLeases.accept(offered);
            if (lease != null) {
                local.lease(lease);
                nodeLeases.inForce(offered);
                begin();
            }
        }

        private void begin() {
            for (String log : local.grant()) {
                peakConcurrency = Math.max(peakConcurrency, ++atWork);
                startsPerSecond.merge(now / 1_000_000_000, 1, Integer::sum);
                longestWait = Math.max(longestWait, now - failedAt.getOrDefault(log, now));
                boolean out = now < outage;
                if (out) {
                    after(20 * MILLI, () -> end(log, true));
                } else {
                    after(100 * MILLI, () -> read(log, storage.entriesPerLog()));
                }
            }
            long more = local.nanosToNextPermit();
            if (more != Long.MAX_VALUE && (now >= wakesAt || now + more < wakesAt)) {
                wakesAt = now + more;
                after(more, this::begin);
            }
        }

        private void read(String log, int left) {
            if (left <= 0) {
                end(log, false);
                return;
            }
            reading.put(log, left);
            after(WAIT_REPORT_INTERVAL, () -> reportWait(log, left));
            awaitingWindow.add(() -> {
                busyUntil = Math.max(now, busyUntil)
                        + (long) (1e9 * Math.min(left, ENTRIES_PER_READ) / storage.entriesPerSecond());
                longestQueue = Math.max(longestQueue, busyUntil - now);
                after(busyUntil - now + 2 * MILLI, () -> onRead(log, left - ENTRIES_PER_READ));
            });
            send();
        }

        private void send() {
            for (; inWindow < READS_PER_BROKER && !awaitingWindow.isEmpty(); inWindow++) {
                awaitingWindow.poll().run();
            }
        }

        /** Only a lease reacts to these reports. */
        private void reportWait(String log, int left) {
            if (limits == Limits.GOVERNOR && reading.getOrDefault(log, 0) == left) {
                local.queued(log);
                after(WAIT_REPORT_INTERVAL, () -> reportWait(log, left));
            }
        }

        private void onRead(String log, int left) {
            inWindow--;
            reading.remove(log);
            local.progressed(log);
            succeeded(log);
            send();
            read(log, left);
            begin();
        }

        private void succeeded(String log) {
            boolean wasOutage = local.isOutage();
            local.succeeded(log, failures.containsKey(log));
            if (wasOutage && !local.isOutage()) {
                retryAll(awaitingProbe);
            }
        }

        private void onStorageReturned() {
            retryAll(awaitingProbe);
            retryAll(backingOff);
            begin();
        }

        private void retryAll(Collection<String> waiting) {
            waiting.forEach(this::retry);
            waiting.clear();
        }

        private void end(String log, boolean failed) {
            atWork--;
            if (!failed) {
                local.completed(log);
            }
            local.release(log);
            int failedBefore = failures.getOrDefault(log, 0);
            if (failed) {
                failedInOutage++;
                failedAt.put(log, now);
                local.failed(log);
                gauge.attemptFailed(
                        log, 1 + failedBefore, RecoveryPhase.OPENING, new IOException(), new Verdict.Stop());
                backingOff.add(log);
                failures.put(log, 1 + failedBefore);
                after(local.backoff(1 + failedBefore, random.nextDouble()).toNanos(), () -> onBackoffPassed(log));
                after(settings.pacing().backoff().max().toNanos(), () -> onLongestBackoffPassed(log, 1 + failedBefore));
            } else {
                recovered++;
                succeeded(log);
                gauge.ended(log, new Outcome.Complete(log, Progress.NONE), 1, Duration.ZERO);
            }
            begin();
        }

        private void retry(String log) {
            local.request(log, true, failures.get(log));
        }

        private void onBackoffPassed(String log) {
            if (!backingOff.remove(log)) {
                return;
            }
            if (local.isOutage()) {
                awaitingProbe.add(log);
            } else {
                retry(log);
            }
            probe();
            begin();
        }

        private void onLongestBackoffPassed(String log, int failure) {
            if (failures.get(log) == failure && awaitingProbe.remove(log)) {
                retry(log);
                begin();
            }
        }

        /** Retries one failed recovery per probe-interval. */
        private void probe() {
            long interval = settings.outage().probeInterval().toNanos();
            if (!awaitingProbe.isEmpty() && now - lastProbe >= interval) {
                lastProbe = now;
                retry(awaitingProbe.poll());
                begin();
                after(interval, this::probe);
            }
        }
    }

    int attempts() {
        return startsPerSecond.values().stream().mapToInt(i -> i).sum();
    }

    /** Starts in the busiest second after the outage. */
    int peakStarts() {
        return after().stream().mapToInt(i -> i).max().orElse(0);
    }

    double secondsAfterOutage() {
        return (lastAt - outage) / 1e9;
    }

    /** The time in which the storage can deliver all logs. */
    double secondsAtCapacity() {
        return (double) logs * storage.entriesPerLog() / storage.entriesPerSecond();
    }

    private List<Integer> after() {
        List<Integer> rates = new ArrayList<>();
        startsPerSecond.forEach((second, count) -> {
            if (second >= outage / 1_000_000_000) {
                rates.add(count);
            }
        });
        return rates;
    }
}
