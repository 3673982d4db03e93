package io.ackrecovery.supervisor.cluster;

import io.ackrecovery.supervisor.LocalSupervision;
import io.ackrecovery.supervisor.permit.PermitLease;
import io.ackrecovery.supervisor.permit.PermitUse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A node with the permits and the breaker of a real supervisor. While {@code busy}, it always has waiting recoveries and retries. Logs
 * that hang and healthy logs can be added.
 */
final class SimulatedNode {
    private static final PermitUse NOTHING = new PermitUse(0, 0, 0, 0, 0, 0);
    private static final int ENOUGH = 60;
    private static final long HANGING = 20_000 * SimulatedCluster.MILLI;
    static final long REPLAY = 100 * SimulatedCluster.MILLI;

    final String name;
    private final SimulatedCluster cluster;
    private final NodeLeases nodeLeases;
    private final LocalSupervision supervision;
    private final Map<String, Log> logs = new HashMap<>();
    private PermitLease lease;
    private PermitUse counted = NOTHING;
    private long lastLog;
    private long wakesAt = Long.MAX_VALUE;
    boolean alive = true;
    boolean busy = true;
    long done;

    private enum Kind {
        NORMAL,
        HANGING,
        HEALTHY
    }

    private static final class Log {
        final String id;
        final Kind kind;
        final long since;
        boolean retry;
        int failures;
        int attempt;

        Log(String id, Kind kind, boolean retry, long since) {
            this.id = id;
            this.kind = kind;
            this.retry = retry;
            this.since = since;
        }
    }

    SimulatedNode(SimulatedCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
        this.nodeLeases = new NodeLeases(name, cluster.settings, () -> cluster.now);
        this.supervision = new LocalSupervision(cluster.supervisor, cluster.settings.fallback(), () -> cluster.now);
    }

    void start() {
        cluster.after(cluster.random.nextLong(cluster.settings.reportInterval().toNanos()), this::tick);
    }

    void recoverHangingLog() {
        add(Kind.HANGING, false);
        begin();
    }

    void recoverHealthyLog() {
        add(Kind.HEALTHY, false);
        begin();
    }

    private void tick() {
        if (!alive) {
            return;
        }
        begin();
        cluster.report(name, nodeLeases.report(name, use(), outcomes(), List.copyOf(cluster.departed)));
        cluster.after(cluster.settings.reportInterval().toNanos(), this::tick);
    }

    /** Reports each hanging log as failed. */
    private NodeReport.Outcomes outcomes() {
        int failing =
                (int) logs.values().stream().filter(log -> log.failures > 0).count();
        return new NodeReport.Outcomes(failing);
    }

    void onLease(NodeLease offered) {
        PermitLease accepted = cluster.departed.contains(name) ? null : nodeLeases.accept(offered);
        if (accepted != null) {
            obey(accepted);
            nodeLeases.inForce(offered);
        }
    }

    /** The latest moment at which a node may notice that it is cut off. */
    void onRemoved() {
        nodeLeases.cutOff().ifPresent(this::obey);
    }

    private void obey(PermitLease next) {
        lease = next;
        supervision.lease(next);
        begin();
        long untilEnd = next.expiresAt() + next.attemptLimit().toNanos() - cluster.now;
        cluster.after(Math.max(0, untilEnd), () -> endAboveFallback(next));
    }

    private void endAboveFallback(PermitLease over) {
        if (alive && lease == over) {
            supervision.aboveFallback().forEach(id -> giveUp(logs.get(id)));
            begin();
        }
    }

    PermitUse use() {
        return supervision.use();
    }

    private void begin() {
        if (!alive) {
            return;
        }
        refill();
        supervision.revokeStalled().forEach(id -> {
            logs.get(id).retry = true;
            giveUp(logs.get(id));
        });
        for (String id : supervision.grant()) {
            Log log = logs.get(id);
            int attempt = ++log.attempt;
            cluster.after(length(log.kind), () -> end(log, attempt));
        }
        count(use());
        long more = supervision.nanosToNextPermit();
        if (more != Long.MAX_VALUE && (cluster.now >= wakesAt || cluster.now + more < wakesAt)) {
            wakesAt = cluster.now + more;
            cluster.after(more, this::begin);
        }
    }

    private void count(PermitUse now) {
        for (PermitKind kind : PermitKind.values()) {
            cluster.runMore(kind, kind.inUse(now) - kind.inUse(counted));
        }
        counted = now;
    }

    private void refill() {
        for (int i = use().waiting(); busy && i < ENOUGH; i++) {
            add(Kind.NORMAL, false);
        }
        for (int i = use().retriesWaiting(); busy && i < ENOUGH; i++) {
            add(Kind.NORMAL, true);
        }
    }

    private void add(Kind kind, boolean retry) {
        Log log = new Log(kind + "-" + ++lastLog, kind, retry, cluster.now);
        logs.put(log.id, log);
        request(log);
    }

    private void request(Log log) {
        if (cluster.mutation == SimulatedCluster.Mutation.ONE_QUEUE) {
            supervision.request(log.id, false, 0);
        } else {
            supervision.request(log.id, log.retry, log.failures);
        }
    }

    private void giveUp(Log log) {
        log.attempt++;
        supervision.release(log.id);
        request(log);
    }

    private long length(Kind kind) {
        return switch (kind) {
            case NORMAL -> normalLength();
            case HANGING -> HANGING;
            case HEALTHY -> REPLAY;
        };
    }

    /** Mostly short, sometimes as long as the attempt limit or longer. */
    private long normalLength() {
        long limit = cluster.settings.attemptLimit().toNanos();
        if (cluster.random.nextInt(200) == 0) {
            return limit + cluster.random.nextLong(10 * limit);
        }
        return cluster.random.nextInt(20) == 0
                ? limit - cluster.random.nextLong(limit / 10)
                : cluster.random.nextLong(limit / 5);
    }

    private void end(Log log, int attempt) {
        if (!alive || log.attempt != attempt) {
            return;
        }
        supervision.release(log.id);
        if (log.kind == Kind.HANGING) {
            log.retry = true;
            supervision.failed(log.id);
            long pause = supervision
                    .backoff(++log.failures, cluster.random.nextDouble())
                    .toNanos();
            cluster.after(pause, () -> {
                request(log);
                begin();
            });
        } else {
            logs.remove(log.id);
            done++;
            supervision.succeeded(log.id, log.retry);
            if (log.kind == Kind.HEALTHY) {
                cluster.recoveredHealthy(cluster.now - log.since);
            }
        }
        begin();
    }

    void die() {
        alive = false;
        count(NOTHING);
    }
}
