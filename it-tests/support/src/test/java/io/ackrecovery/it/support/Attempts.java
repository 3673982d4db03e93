package io.ackrecovery.it.support;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recovery attempts of all processes, or their calls to the logs, timed with the machine's monotonic clock. */
public final class Attempts {
    private final Map<String, List<Attempt>> byLog;

    /** An attempt to recover one log. */
    public record Attempt(String log, long from, long to) {
        private boolean covers(long at, long afterNanos) {
            return at >= from && at - afterNanos <= to;
        }
    }

    private record Change(long at, int by, String log) {}

    Attempts(Collection<Attempt> all) {
        byLog = all.stream().collect(Collectors.groupingBy(Attempt::log));
    }

    public int count() {
        return byLog.values().stream().mapToInt(List::size).sum();
    }

    /** Maximum number of concurrent attempts. */
    public int maxConcurrent() {
        int now = 0;
        int max = 0;
        for (Change change : changes()) {
            now += change.by();
            max = Math.max(max, now);
        }
        return max;
    }

    /** Logs that had two concurrent attempts. */
    public Set<String> withConcurrentAttempts() {
        Map<String, Integer> open = new HashMap<>();
        Set<String> found = new HashSet<>();
        for (Change change : changes()) {
            if (open.merge(change.log(), change.by(), Integer::sum) > 1) {
                found.add(change.log());
            }
        }
        return found;
    }

    /** The attempts as seen by the bookies: from the first to the last request of each. Attempts without requests are left out. */
    public Attempts seenIn(List<BookieTap.Request> requests) {
        Map<Attempt, Attempt> seen = new HashMap<>();
        for (BookieTap.Request request : requests) {
            of(request.log())
                    .filter(attempt -> attempt.covers(request.at(), 0))
                    .forEach(attempt -> seen.merge(
                            attempt,
                            new Attempt(request.log(), request.at(), request.at()),
                            (a, b) -> new Attempt(a.log(), Math.min(a.from(), b.from()), Math.max(a.to(), b.to()))));
        }
        return new Attempts(seen.values());
    }

    /** Requests that belong to no attempt. Requests up to {@code afterNanos} after the end of an attempt still belong to it. */
    public List<BookieTap.Request> unmatched(List<BookieTap.Request> requests, long afterNanos) {
        return requests.stream()
                .filter(request -> of(request.log()).noneMatch(attempt -> attempt.covers(request.at(), afterNanos)))
                .toList();
    }

    /** Those that began while their log had none of the others. */
    public List<Attempt> begunOutside(Attempts others) {
        return byLog.values().stream()
                .flatMap(List::stream)
                .filter(attempt -> others.of(attempt.log()).noneMatch(other -> other.covers(attempt.from(), 0)))
                .toList();
    }

    private Stream<Attempt> of(String log) {
        return byLog.getOrDefault(log, List.of()).stream();
    }

    private List<Change> changes() {
        List<Change> changes = new ArrayList<>();
        byLog.values()
                .forEach(attempts -> attempts.forEach(attempt -> {
                    changes.add(new Change(attempt.from(), 1, attempt.log()));
                    changes.add(new Change(attempt.to(), -1, attempt.log()));
                }));
        changes.sort(Comparator.comparingLong(Change::at).thenComparingInt(change -> -change.by()));
        return changes;
    }
}
