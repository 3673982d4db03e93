package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.policy.Verdict;
import java.util.Set;

/** The attempts of one recovery that begin before their backoff ends, because the cause of the failure is gone. */
final class EarlyAttempts {
    private final String id;
    private final WakeUps wakeUps;
    private int left;
    private boolean beganEarly;

    /** Whether the backoff was ended during the current attempt, so before it could begin. */
    private boolean backoffEnded;

    EarlyAttempts(String id, WakeUps wakeUps) {
        this.id = id;
        this.wakeUps = wakeUps;
    }

    void awaitStorage(Set<String> storage) {
        wakeUps.failed(id, storage);
    }

    void stopAwaitingStorage() {
        left = 0;
        wakeUps.remove(id);
    }

    void allow(int attempts) {
        left = Math.max(left, attempts);
    }

    boolean anyLeft() {
        return left > 0;
    }

    void attemptBegan() {
        backoffEnded = false;
        beganEarly = anyLeft();
        left = Math.max(0, left - 1);
    }

    boolean beganEarly() {
        return beganEarly;
    }

    void endBackoff() {
        backoffEnded = true;
    }

    boolean isBackoffEnded() {
        return backoffEnded;
    }

    Verdict shorten(Verdict verdict) {
        boolean shortens = anyLeft()
                && verdict instanceof Verdict.Restart restart
                && restart.after().compareTo(WakeUps.EARLY_BACKOFF) > 0;
        return shortens ? new Verdict.Restart(WakeUps.EARLY_BACKOFF) : verdict;
    }
}
