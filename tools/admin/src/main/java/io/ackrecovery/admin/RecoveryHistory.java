package io.ackrecovery.admin;

import io.ackrecovery.admin.history.StoredHistory;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Remembers when recoveries stopped, when they succeeded after a failure, which commands they received, and the last
 * checkpoint of each log. If a recovery ends several times in the same way, only the first time is recorded. Thread-safe. Each supervisor needs its own instance.
 */
public final class RecoveryHistory implements RecoveryObserver {
    private static final String COMPLETE = "complete";
    private static final String CHECKPOINT = "checkpoint";

    private final int max;
    private final InstantSource clock;
    private final List<Event> events = new ArrayList<>();
    private final Set<String> failed = new LinkedHashSet<>();
    private volatile Optional<StoredHistory> stored = Optional.empty();

    /**
     * @param type an outcome or a command, as in the admin API
     * @param by the client that sent the command; null for an outcome
     * @param detail the cause, or what was skipped; may be null
     */
    public record Event(Instant at, String id, String type, String by, String detail) {}

    /** @param max at this number of events, a new one replaces the oldest complete recovery or checkpoint or, if there is none, the oldest event */
    public RecoveryHistory(int max, InstantSource clock) {
        this.max = max;
        this.clock = clock;
    }

    /** For the plug-in only, because {@link StoredHistory} is no API. The admin API then also stores what is given up. */
    public void storeIn(StoredHistory store) {
        stored = Optional.of(store);
    }

    /** For the admin API only. Empty outside a broker. */
    public Optional<StoredHistory> stored() {
        return stored;
    }

    /** Records an accepted command. The recovery may have stopped again since the command was sent. */
    public void command(Instant sent, String id, String command, String by, String detail) {
        add(new Event(sent, id, command, by, detail));
    }

    /** Records the last checkpoint of a log, in place of the one before. */
    public synchronized void checkpoint(String id, String detail) {
        events.removeIf(event -> event.type().equals(CHECKPOINT) && event.id().equals(id));
        add(new Event(clock.instant(), id, CHECKPOINT, null, detail));
    }

    /** The time for {@link #command}. */
    public Instant time() {
        return clock.instant();
    }

    /** The latest event first. */
    public synchronized List<Event> events() {
        List<Event> latestFirst = new ArrayList<>(events);
        Collections.reverse(latestFirst);
        latestFirst.sort(Comparator.comparing(Event::at).reversed());
        return latestFirst;
    }

    @Override
    public synchronized void attemptFailed(
            String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        if (cause instanceof AttemptGivenUp || !failed.add(id) || failed.size() <= max) {
            return;
        }
        failed.remove(failed.iterator().next());
    }

    @Override
    public void ended(String id, Outcome outcome, int attempts, Duration took) {
        if (outcome instanceof Outcome.Stopped stopped) {
            add(id, "stopped", Causes.text(stopped.cause()));
        } else if (outcome instanceof Outcome.Partial partial) {
            add(id, "partial", partial.cause() == null ? without(partial.gaps()) : Causes.text(partial.cause()));
        } else if (outcome instanceof Outcome.Complete && forgetFailure(id)) {
            add(id, COMPLETE, null);
        }
    }

    /** Returns whether the recovery had failed. */
    private synchronized boolean forgetFailure(String id) {
        return failed.remove(id);
    }

    private static String without(List<Gap> gaps) {
        String first = gaps.stream().limit(3).map(Gap::where).collect(Collectors.joining(", ", "without ", ""));
        return gaps.size() <= 3 ? first : first + " and " + (gaps.size() - 3) + " more";
    }

    private synchronized void add(String id, String type, String detail) {
        boolean repeated = events.stream()
                .filter(event -> event.id().equals(id) && !event.type().equals(CHECKPOINT))
                .reduce((earlier, later) -> later)
                .filter(last -> last.type().equals(type) && Objects.equals(last.detail(), detail))
                .isPresent();
        if (!repeated) {
            add(new Event(clock.instant(), id, type, null, detail));
        }
    }

    private synchronized void add(Event event) {
        if (events.size() == max) {
            events.remove(events.stream()
                    .filter(old -> old.type().equals(COMPLETE) || old.type().equals(CHECKPOINT))
                    .findFirst()
                    .orElse(events.get(0)));
        }
        events.add(event);
    }
}
