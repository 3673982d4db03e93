package io.ackrecovery.store.preview;

import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.ObjectMissing;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers for each recovery the gap that its last failure reported. The supervisor's thread updates it; any thread may read it. */
public final class LossBook implements RecoveryObserver {

    private final Map<String, LogException> lost = new ConcurrentHashMap<>();

    /** The failure that has reported the gap. */
    public Optional<LogException> failure(String id) {
        return Optional.ofNullable(lost.get(id));
    }

    /** The gap at which the recovery last failed, unless it has continued since. */
    public Optional<LogGap> of(String id) {
        return failure(id).map(LogException::gap);
    }

    /** See {@link LogException#scattered}. */
    public Set<LogPosition> scattered(String id) {
        return failure(id).map(LogException::scattered).orElse(Set.of());
    }

    /** Whether that gap is unavailable rather than lost. */
    public boolean mayHeal(String id) {
        LogException loss = lost.get(id);
        return loss instanceof LogUnavailable || loss instanceof ObjectMissing;
    }

    @Override
    public void attemptFailed(String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        if (Causes.unwrap(cause) instanceof LogException loss && loss.gap() != null) {
            lost.put(id, loss);
        } else {
            lost.remove(id);
        }
    }

    @Override
    public void ended(String id, Outcome outcome, int attempts, Duration took) {
        if (!(outcome instanceof Outcome.Stopped)) {
            lost.remove(id);
        }
    }

    @Override
    public void phaseChanged(String id, RecoveryPhase from, RecoveryPhase to) {
        if (to == null) {
            lost.remove(id);
        }
    }
}
