package io.ackrecovery.supervisor.permit;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The permits that a node adds to a {@link PermitLease#grows growing} lease, or to the one permit of {@code
 * pace-retries}. Attempts whose reads do not wait add one each, so the permits double in each round on idle storage.
 * Each report of a queued read removes one. The node decides this itself: a governor would learn of a queue too late,
 * and its loss would stop the growth.
 */
final class LeaseGrowth {
    /** A long replay adds a permit whenever it has not waited for this long, so that short ones get past it. */
    private static final long PROMPT_FOR = TimeUnit.MILLISECONDS.toNanos(500);

    /** A replay that takes this long, as on one slow bookie, no longer holds up the others. */
    private static final long LONG = TimeUnit.SECONDS.toNanos(5);

    /** Under heavy overload all replays are long, and a lease must still limit them. */
    private static final int MAX_LONG = 3;

    /** The oldest first. */
    private final Map<String, Long> beganAt = new LinkedHashMap<>();

    private final Map<String, Long> promptSince = new HashMap<>();
    private final Set<String> waited = new HashSet<>();
    private int permits;

    int permits(long now) {
        return permits
                + (int) beganAt.values().stream()
                        .limit(MAX_LONG)
                        .filter(at -> now - at >= LONG)
                        .count();
    }

    void began(String id, long now) {
        beganAt.put(id, now);
    }

    /** @param wanted whether another permit would be used */
    void progressed(String id, long now, boolean wanted) {
        if (now - promptSince.computeIfAbsent(id, first -> now) >= PROMPT_FOR) {
            promptSince.put(id, now);
            permits += wanted ? 1 : 0;
        }
    }

    void completed(String id, boolean wanted) {
        permits += wanted && !waited.contains(id) ? 1 : 0;
    }

    /** @param queued false if the storage is silent, which fewer attempts would not change */
    void waited(String id, boolean queued) {
        promptSince.remove(id);
        waited.add(id);
        permits = Math.max(0, permits - (queued ? 1 : 0));
    }

    void remove(String id) {
        beganAt.remove(id);
        promptSince.remove(id);
        waited.remove(id);
    }

    void startOver() {
        permits = 0;
    }
}
