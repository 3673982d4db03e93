package io.ackrecovery.admin;

import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects the ids of changed recoveries for the event stream of the admin API, without duplicates and only while a client reads
 * events. Thread-safe. Each supervisor needs its own instance.
 */
public final class RecoveryFeed implements RecoveryObserver {
    private final Set<String> changed = new LinkedHashSet<>();
    private boolean watched;
    private boolean outageChanged;

    /** Discards earlier changes. */
    public synchronized void setWatched(boolean watched) {
        this.watched = watched;
        changed.clear();
        outageChanged = false;
    }

    /** Removes and returns the oldest changes. */
    public synchronized List<String> take(int max) {
        List<String> taken = new ArrayList<>();
        Iterator<String> first = changed.iterator();
        while (first.hasNext() && taken.size() < max) {
            taken.add(first.next());
            first.remove();
        }
        outageChanged = false;
        return taken;
    }

    public synchronized boolean hasChanges() {
        return outageChanged || !changed.isEmpty();
    }

    private synchronized void changed(String id) {
        if (watched) {
            changed.add(id);
        }
    }

    @Override
    public void phaseChanged(String id, RecoveryPhase from, RecoveryPhase to) {
        changed(id);
    }

    @Override
    public void attemptBegan(String id, int attempt) {
        changed(id);
    }

    @Override
    public void progressed(String id, Progress before, Progress now) {
        changed(id);
    }

    @Override
    public void attemptFailed(String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        changed(id);
    }

    @Override
    public void waiting(String id, String storage, boolean queued) {
        changed(id);
    }

    @Override
    public void skipped(String id, Gap gap) {
        changed(id);
    }

    @Override
    public void ended(String id, Outcome outcome, int attempts, Duration took) {
        changed(id);
    }

    @Override
    public synchronized void outageBegan(int failing) {
        outageChanged = true;
    }

    @Override
    public synchronized void outageEnded(Duration lasted) {
        outageChanged = true;
    }
}
