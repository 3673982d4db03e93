package io.ackrecovery.operations.account;

import io.ackrecovery.supervisor.status.GapTimes;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the send times of a gap. Only a broker's clock can narrow the range: a producer's clock says nothing about
 * other producers, so it only widens the range.
 *
 * @param opened a time before which nothing was stored in the gap's first ledger
 * @param closed a time after which nothing was stored in its last ledger
 * @param before the entries before the gap, in the order of the log
 * @param after the entries after it, in the same order
 */
record GapBounds(Optional<Instant> opened, Instant closed, List<Stamp> before, List<Stamp> after) {

    /**
     * How long a client may have held a message before it was stored. Pulsar's clients give up a send after 30 s by
     * default, and a transaction after a minute. Also covers the difference between the clocks of servers.
     */
    static final Duration DELAY = Duration.ofMinutes(1);

    /**
     * The time in an entry. That of a batch is the time of its first message.
     *
     * @param producer whose clock it is; null for a broker's
     */
    record Stamp(@Nullable String producer, Instant time) {}

    GapTimes times() {
        Map<String, Instant> lastBefore = new HashMap<>();
        Map<String, Instant> firstAfter = new HashMap<>();
        for (Stamp stamp : before) {
            if (stamp.producer() != null) {
                lastBefore.put(stamp.producer(), stamp.time());
            }
        }
        for (Stamp stamp : after) {
            if (stamp.producer() != null) {
                firstAfter.putIfAbsent(stamp.producer(), stamp.time());
            }
        }
        // A broker stamps an entry before it queues it, so an entry of the gap can still overtake it.
        Instant storedTo = earliest(closed, ofBrokers(after).map(time -> time.plus(DELAY)));
        Optional<Instant> storedFrom = Stream.concat(opened.stream(), ofBrokers(before))
                .filter(time -> !time.isAfter(storedTo))
                .max(Comparator.naturalOrder());

        // A producer sends in order, so its own neighbours bound its lost messages by its own clock.
        Optional<Instant> from = storedFrom
                .map(stored -> earliest(stored.minus(DELAY), lastBefore.values().stream()))
                .filter(time -> only(firstAfter, lastBefore).noneMatch(time::isAfter));
        Optional<Instant> to = Optional.of(latest(storedTo, firstAfter.values()))
                .filter(time -> only(lastBefore, firstAfter).noneMatch(time::isBefore));
        return new GapTimes(
                from.map(time -> time.truncatedTo(ChronoUnit.SECONDS)),
                to.map(time -> time.plusSeconds(1).truncatedTo(ChronoUnit.SECONDS)));
    }

    /**
     * The times of the producers that were seen on one side only. If one lies beyond the other end of the range, that
     * producer's clock or delay is off by an unknown amount, and nothing bounds its messages there.
     */
    private static Stream<Instant> only(Map<String, Instant> side, Map<String, Instant> other) {
        return side.entrySet().stream()
                .filter(each -> !other.containsKey(each.getKey()))
                .map(Map.Entry::getValue);
    }

    private static Stream<Instant> ofBrokers(List<Stamp> stamps) {
        return stamps.stream().filter(stamp -> stamp.producer() == null).map(Stamp::time);
    }

    private static Instant earliest(Instant first, Stream<Instant> others) {
        return others.reduce(first, (one, other) -> one.isBefore(other) ? one : other);
    }

    private static Instant latest(Instant first, Collection<Instant> others) {
        return others.stream().reduce(first, (one, other) -> one.isAfter(other) ? one : other);
    }
}
