package io.ackrecovery.pulsar.logs;

import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The logs that are replayed, but whose owners do not become ready, as when Pulsar waits for a lock. The supervisor has
 * finished with them, while their clients still wait. One thread checks; any thread may read.
 */
public final class LastSteps {

    /** In place of the bookie that a recovery waits for. */
    public static final String OWNER = "Pulsar to take over the replayed state";

    private final Ticker ticker;
    private Map<String, Long> seenNanos = Map.of();
    private volatile Map<String, Long> stuck = Map.of();

    public LastSteps() {
        this(Ticker.system());
    }

    LastSteps(Ticker ticker) {
        this.ticker = ticker;
    }

    /**
     * Every load passes through this step, so a log counts only from the second check that finds it.
     *
     * @param now milliseconds since 1970
     * @param changed receives each log that begins or ceases to count
     */
    public void check(Set<String> unready, long now, Consumer<String> changed) {
        Map<String, Long> before = stuck;
        Map<String, Long> found = new HashMap<>(seenNanos);
        found.keySet().retainAll(unready);
        long nanos = ticker.nanos();
        stuck = found.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, each -> now - TimeUnit.NANOSECONDS.toMillis(nanos - each.getValue())));
        unready.forEach(log -> found.putIfAbsent(log, nanos));
        seenNanos = found;
        Stream.concat(before.keySet().stream(), stuck.keySet().stream())
                .filter(log -> before.containsKey(log) != stuck.containsKey(log))
                .forEach(changed);
    }

    /** Each log with the time of the first check that has found it, by the wall clock of the last check. */
    public Map<String, Long> stuck() {
        return stuck;
    }

    RecoveryStatus correct(RecoveryStatus status) {
        if (status.phase() != RecoveryPhase.RECOVERED || !stuck.containsKey(status.id())) {
            return status;
        }
        return new RecoveryStatus(
                status.id(),
                RecoveryPhase.RECOVERING,
                status.attempts(),
                status.progress(),
                status.gaps(),
                status.lastCause(),
                null,
                null,
                false,
                status.skipAllowed(),
                OWNER);
    }

    Map<RecoveryPhase, Integer> correct(Map<RecoveryPhase, Integer> byPhase) {
        int moved = Math.min(stuck.size(), byPhase.getOrDefault(RecoveryPhase.RECOVERED, 0));
        if (moved == 0) {
            return byPhase;
        }
        Map<RecoveryPhase, Integer> corrected = new HashMap<>(byPhase);
        corrected.merge(RecoveryPhase.RECOVERED, -moved, Integer::sum);
        corrected.merge(RecoveryPhase.RECOVERING, moved, Integer::sum);
        return corrected;
    }
}
