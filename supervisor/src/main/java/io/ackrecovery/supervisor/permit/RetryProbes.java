package io.ackrecovery.supervisor.permit;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Selects the recoveries that retry sooner than {@code backoff.max} during an outage: one per {@code outage.probe-interval}, out of those whose backoff has passed.
 * The one with the fewest failures goes first, since it is the most likely to succeed. At most {@code max-recoveries} wait
 * here.
 */
public final class RetryProbes {
    private final Reminder<?> probesDue;
    private final Duration interval;
    /** Number of failures by recovery, in order of arrival. */
    private final Map<String, Integer> waiting = new LinkedHashMap<>();

    private boolean pausing;

    public RetryProbes(Reminder<?> probesDue, Duration interval) {
        this.probesDue = probesDue;
        this.interval = interval;
    }

    /** Returns whether this recovery may retry now. If not, a later {@link #take} returns it. */
    boolean tryProbe(String id, int failures) {
        if (!pausing) {
            pause();
            return true;
        }
        waiting.put(id, failures);
        return false;
    }

    void leave(String id) {
        waiting.remove(id);
    }

    /** Returns the recoveries that may retry: one during an outage, otherwise all. */
    List<String> take(boolean outage) {
        pausing = false;
        List<String> next = outage
                ? waiting.entrySet().stream().min(Map.Entry.comparingByValue()).map(Map.Entry::getKey).stream()
                        .toList()
                : List.copyOf(waiting.keySet());
        next.forEach(waiting::remove);
        if (outage && !next.isEmpty()) {
            pause();
        }
        return next;
    }

    /** Releases all waiting recoveries because a probe succeeded. */
    void releaseAll() {
        probesDue.sendAfter(Duration.ZERO);
    }

    private void pause() {
        pausing = true;
        probesDue.sendAfter(interval);
    }
}
