package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.RecoverySupervisor.WakeUpDue;
import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Knows which storage the failed recoveries wait for, and paces the evidence that it is back. Repeated evidence about
 * the same storage is delayed, never dropped: the last return of a flapping bookie is the one that counts. A part of
 * the supervisor; only used on its thread.
 */
final class WakeUps {
    /** The first attempt after a wake-up can still fail with a request or connection from the time of the outage. */
    static final int EARLY_ATTEMPTS = 2;

    /** From a failure to an early attempt. Limits the attempts if many bookies return one after the other. */
    static final Duration EARLY_BACKOFF = Duration.ofMillis(250);

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

    private final TimerScheduler<Command> timers;
    private final Ticker ticker;
    private final Backoff pauseLengths;
    private final Map<String, Set<String>> storageById = new HashMap<>();
    private final Map<Set<String>, Set<String>> idsByStorage = new LinkedHashMap<>();
    private final Set<Evidence> scheduled = new HashSet<>();
    private final Map<Evidence, Pause> pauses = new HashMap<>();

    /**
     * Evidence that some of this storage is back.
     *
     * @param fromRetry whether it is only the progress of a recovery that has waited for exactly this storage
     */
    record Evidence(Set<String> storage, boolean fromRetry) {}

    /** The number counts from 1, and the end is in nanoseconds of the ticker. */
    private record Pause(int number, long endsAt) {}

    WakeUps(TimerScheduler<Command> timers, Backoff backoff, Ticker ticker) {
        this.timers = timers;
        this.ticker = ticker;
        this.pauseLengths = new Backoff(FIRST_PAUSE, Collections.max(List.of(FIRST_PAUSE, backoff.max())));
    }

    /** Notes a transient failure. The set is empty if the failure does not name its storage. */
    void failed(String id, Set<String> storage) {
        remove(id);
        storageById.put(id, storage);
        idsByStorage.computeIfAbsent(storage, first -> new LinkedHashSet<>()).add(id);
    }

    void progressed(String id) {
        Set<String> storage = storageById.getOrDefault(id, Set.of());
        remove(id);
        if (!storage.isEmpty() && idsByStorage.containsKey(storage)) {
            schedule(new Evidence(storage, true));
        }
    }

    void remove(String id) {
        Set<String> storage = storageById.remove(id);
        if (storage != null) {
            idsByStorage.computeIfPresent(storage, (same, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
        }
    }

    /** Sends {@link WakeUpDue} to the supervisor once the pause for this evidence has passed. */
    void schedule(Evidence evidence) {
        if (scheduled.add(evidence)) {
            Pause pause = pauses.get(evidence);
            long delay = pause == null ? 0 : Math.max(0, pause.endsAt() - ticker.nanos());
            timers.startSingleTimer(evidence, new WakeUpDue(evidence), Duration.ofNanos(delay));
        }
    }

    /** Returns the recoveries to wake. If there are any, starts a pause of twice the previous length. */
    List<String> take(Evidence evidence) {
        scheduled.remove(evidence);
        List<String> ids = concernedBy(evidence);
        if (!ids.isEmpty()) {
            Pause last = pauses.get(evidence);
            int number = last == null || isOld(last) ? 1 : last.number() + 1;
            pauses.put(
                    evidence,
                    new Pause(number, ticker.nanos() + pauseLengths.step(number).toNanos()));
        }
        return ids;
    }

    private List<String> concernedBy(Evidence evidence) {
        if (evidence.fromRetry()) {
            return List.copyOf(idsByStorage.getOrDefault(evidence.storage(), Set.of()));
        }
        return idsByStorage.entrySet().stream()
                .filter(group -> group.getKey().isEmpty() || group.getKey().containsAll(evidence.storage()))
                .flatMap(group -> group.getValue().stream())
                .toList();
    }

    void forgetOld() {
        pauses.values().removeIf(this::isOld);
    }

    private boolean isOld(Pause pause) {
        return ticker.nanos() - pause.endsAt() > pauseLengths.max().toNanos();
    }
}
