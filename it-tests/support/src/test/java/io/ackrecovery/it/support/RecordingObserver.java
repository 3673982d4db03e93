package io.ackrecovery.it.support;

import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Records what a supervisor reports to its observer, with the time. */
public final class RecordingObserver implements RecoveryObserver {

    /** An event of one recovery. */
    public sealed interface Event {
        String id();

        long at();
    }

    /** The start of an attempt. */
    public record Began(String id, int attempt, long at) implements Event {}

    /** A failed attempt and its verdict. */
    public record FailedAttempt(String id, int attempt, Throwable cause, Verdict verdict, long at) implements Event {}

    /** The end of a recovery. The outcome is the same object as in the reply. */
    public record Ended(String id, Outcome outcome, long at) implements Event {}

    private final Queue<Event> events = new ConcurrentLinkedQueue<>();

    @Override
    public void attemptBegan(String id, int attempt) {
        events.add(new Began(id, attempt, System.nanoTime()));
    }

    @Override
    public void attemptFailed(String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        events.add(new FailedAttempt(id, attempt, cause, verdict, System.nanoTime()));
    }

    @Override
    public void ended(String id, Outcome outcome, int attempts, Duration took) {
        events.add(new Ended(id, outcome, System.nanoTime()));
    }

    /** All events of one class, in order. */
    public <E extends Event> List<E> events(Class<E> type) {
        return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    public List<FailedAttempt> failed(String id) {
        return of(id, FailedAttempt.class);
    }

    public List<Began> began(String id) {
        return of(id, Began.class);
    }

    public List<Outcome> outcomes(String id) {
        return of(id, Ended.class).stream().map(Ended::outcome).toList();
    }

    private <E extends Event> List<E> of(String id, Class<E> type) {
        return events(type).stream().filter(event -> event.id().equals(id)).toList();
    }
}
