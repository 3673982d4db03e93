package io.ackrecovery.simulation.world;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.simulation.Command;
import io.ackrecovery.simulation.Disaster;
import io.ackrecovery.simulation.Figures;
import io.ackrecovery.simulation.Scenario;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Computes the figures of a run from its events. */
final class FigureCollector implements Trace.Watcher {

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long NEVER = Long.MAX_VALUE;

    private final Scenario scenario;
    private final SimulatedBookies bookies;
    private final long[] failed;
    private final long[] recoveredAt;
    private final Map<Integer, Long> requestedAt = new HashMap<>();
    private final Map<Integer, LogPosition> lastGiven = new HashMap<>();
    private final Set<String> outstanding = new HashSet<>();
    private List<SimulatedLog> written = List.of();
    private long reads;
    private long failedReads;
    private long failedOpens;
    private long lines;
    private long second;
    private long readsInSecond;
    private long peak;
    private int peakAtATime;
    private long reapplied;
    private long now;

    FigureCollector(Scenario scenario, SimulatedBookies bookies) {
        this.scenario = scenario;
        this.bookies = bookies;
        this.failed = new long[scenario.logs()];
        this.recoveredAt = new long[scenario.logs()];
        Arrays.fill(recoveredAt, NEVER);
    }

    void written(List<SimulatedLog> logs) {
        written = logs;
    }

    @Override
    public void on(Event event) {
        now = event.at();
        if (event instanceof Event.Called called && called.call() == Call.READ) {
            onRead(called);
        } else if (event instanceof Event.Answered answered) {
            onAnswered(answered);
        } else if (event instanceof Event.Logged) {
            lines++;
        } else if (event instanceof Event.PhaseEntered entered && entered.phase() == RecoveryPhase.RECOVERED) {
            recoveredAt[entered.log()] = Math.min(recoveredAt[entered.log()], entered.at());
        } else if (event instanceof Event.Commanded commanded && commanded.command() == Command.RECOVER) {
            requestedAt.putIfAbsent(event.log(), event.at());
        } else if (event instanceof Event.Applying applying) {
            onApplying(applying);
        } else if (event instanceof Event.Rejected rejected) {
            lastGiven.put(rejected.commandId(), rejected.resumeAfter());
        }
    }

    private void onRead(Event.Called read) {
        reads++;
        if (read.at() / SECOND != second) {
            second = read.at() / SECOND;
            readsInSecond = 0;
        }
        peak = Math.max(peak, ++readsInSecond);
        outstanding.add(read.log() + ":" + read.nth());
        peakAtATime = Math.max(peakAtATime, outstanding.size());
    }

    private void onAnswered(Event.Answered answered) {
        boolean isRead = answered.call() == Call.READ;
        if (isRead) {
            outstanding.remove(answered.log() + ":" + answered.nth());
        }
        if (answered.failure() != null && (isRead || answered.call() == Call.OPEN)) {
            failedReads += isRead ? 1 : 0;
            failedOpens += isRead ? 0 : 1;
            failed[answered.log()]++;
        }
    }

    private void onApplying(Event.Applying applying) {
        LogPosition before = lastGiven.getOrDefault(applying.commandId(), LogPosition.EARLIEST);
        LogPosition last = before;
        for (var entry : applying.entries()) {
            reapplied += entry.position().isAfter(before) ? 0 : 1;
            last = entry.position().isAfter(last) ? entry.position() : last;
        }
        lastGiven.put(applying.commandId(), last);
    }

    Figures figures() {
        long[] recovered =
                Arrays.stream(recoveredAt).filter(at -> at != NEVER).sorted().toArray();
        return new Figures(
                reads,
                failedReads,
                failedOpens,
                Arrays.stream(failed).max().orElse(0),
                lines,
                peak,
                peakAtATime,
                recovered.length,
                Duration.ofNanos(recovered.length == 0 ? 0 : recovered[recovered.length - 1]),
                reapplied,
                scenario.disasters().stream()
                        .filter(Disaster.BookiesDown.class::isInstance)
                        .map(Disaster.BookiesDown.class::cast)
                        .findFirst()
                        .map(this::blockedBystanders)
                        .orElse(0),
                slowestHealthy());
    }

    private Duration slowestHealthy() {
        Set<Integer> affected = scenario.disasters().stream()
                .filter(one -> one instanceof Disaster.OfLog && !(one instanceof Disaster.StartsLate))
                .map(one -> ((Disaster.OfLog) one).log())
                .collect(Collectors.toSet());
        return Duration.ofNanos(requestedAt.entrySet().stream()
                .filter(log -> !affected.contains(log.getKey()))
                .mapToLong(log -> Math.min(now, recoveredAt[log.getKey()]) - log.getValue())
                .max()
                .orElse(0));
    }

    private int blockedBystanders(Disaster.BookiesDown outage) {
        long end = outage.until().toNanos();
        return (int) written.stream()
                .filter(log -> recoveredAt[log.number()] > end && isBystander(log, outage))
                .count();
    }

    private boolean isBystander(SimulatedLog log, Disaster.BookiesDown outage) {
        return IntStream.range(0, log.size())
                .mapToLong(i -> log.position(i).ledgerId())
                .distinct()
                .noneMatch(ledger -> bookies.allOn(ledger, outage.first(), outage.count()));
    }
}
