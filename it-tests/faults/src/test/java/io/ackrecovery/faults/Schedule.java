package io.ackrecovery.faults;

import io.ackrecovery.faults.Fault.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.pulsar.common.naming.TopicName;

/** Chooses the faults of a run, one after the other. They depend on neither the Pulsar line nor the provider. */
final class Schedule {

    /** What a restart of both brokers usually takes on two cores. */
    private static final int RESTART_SECONDS = 30;

    /** One in so many freezes and partitions outlasts the timeouts of brokers, most of which are 30 to 120 seconds. */
    private static final int LONG_OUTAGES = 5;

    /** These bring their own transactions, whose answers no later fault may disturb. So they come last, once each. */
    private static final List<Kind> LAST = List.of(Kind.READ_ONLY, Kind.HANG_BOOKIE);

    private static final int READ_ONLY_SECONDS = 20;

    /** A coordinator needs up to 30 s to replace the bookie, and then {@code given-up-end} waits for up to 60 s. */
    private static final int HANG_SECONDS = 100;

    private static final List<String> TOPICS = Stream.concat(
                    Application.TOPICS.stream(), Stream.of(Application.RESULTS))
            .map(topic -> TopicName.get(topic).getLocalName())
            .toList();

    private final SplittableRandom random;
    private final int end;
    private int now;

    private Schedule(long seed, Duration time) {
        random = new SplittableRandom(seed);
        end = (int) time.toSeconds();
    }

    static List<Fault> of(long seed, Set<Kind> kinds, Duration time) {
        List<Kind> weighted = new ArrayList<>();
        EnumSet.copyOf(kinds).forEach(kind -> weighted.addAll(Collections.nCopies(weight(kind), kind)));
        weighted.removeAll(LAST);
        Schedule schedule = new Schedule(seed, time);
        List<Fault> faults = schedule.choose(weighted);
        LAST.stream().filter(kinds::contains).forEach(kind -> faults.add(schedule.append(kind)));
        return faults;
    }

    /** Faults that can hit any host have more cases to cover. */
    private static int weight(Kind kind) {
        return Set.of(Kind.KILL, Kind.FREEZE, Kind.PARTITION).contains(kind) ? 3 : 1;
    }

    private List<Fault> choose(List<Kind> possible) {
        List<Fault> faults = new ArrayList<>();
        for (now = pause(); now < end && !possible.isEmpty(); now += pause()) {
            Fault fault = choose(anyOf(possible));
            faults.add(fault);
            possible.removeAll(excludedAfter(fault.kind()));
            now += fault.seconds();
        }
        return faults;
    }

    private Fault append(Kind kind) {
        Fault fault = choose(kind);
        now += fault.seconds() + pause();
        return fault;
    }

    private static Set<Kind> excludedAfter(Kind kind) {
        return switch (kind) {
            // Entries have two copies.
            case WIPE_BOOKIE -> Set.of(kind);
            // Most of a run is for the provider that it tests.
            case CHANGE_PROVIDER -> Set.of(kind);
            // A stock broker would hang.
            case LOSE_LEDGER -> Set.of(kind, Kind.CHANGE_PROVIDER);
            default -> Set.of();
        };
    }

    private Fault choose(Kind kind) {
        return switch (kind) {
            case KILL -> fault(kind, random.nextInt(0, 12), anyHost());
            case FREEZE -> fault(kind, outage(), anyHost());
            case SLOW_BOOKIE, FULL_DISK -> fault(kind, random.nextInt(5, 15), anyOf(PulsarCluster.BOOKIES));
            case WIPE_BOOKIE -> fault(kind, random.nextInt(1, 5), anyOf(PulsarCluster.BOOKIES));
            case PARTITION -> partition();
            case LOSE_LEDGER -> fault(kind, 0);
            case UNLOAD, MOVE_BUNDLE -> fault(kind, 0, anyOf(TOPICS));
            case UNLOAD_REPLAY -> fault(kind, 5);
            case ROLLING_RESTART -> fault(kind, RESTART_SECONDS);
            case CHANGE_PROVIDER -> fault(kind, 2 * RESTART_SECONDS);
            case READ_ONLY -> readOnly();
            case HANG_BOOKIE -> fault(kind, HANG_SECONDS, anyOf(PulsarCluster.BOOKIES));
        };
    }

    /** One bookie stays writable, which is too few for any ledger. */
    private Fault readOnly() {
        List<String> bookies = new ArrayList<>(PulsarCluster.BOOKIES);
        bookies.remove(anyOf(bookies));
        return new Fault(Kind.READ_ONLY, now, READ_ONLY_SECONDS, bookies, List.of());
    }

    private Fault fault(Kind kind, int seconds, String... targets) {
        return new Fault(kind, now, seconds, List.of(targets), List.of());
    }

    /** Each host is on one side, on the other, or reaches both. */
    private Fault partition() {
        List<List<String>> groups = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        PulsarCluster.HOSTS.forEach(host -> anyOf(groups).add(host));
        return groups.get(0).isEmpty() || groups.get(1).isEmpty()
                ? partition()
                : new Fault(Kind.PARTITION, now, outage(), groups.get(0), groups.get(1));
    }

    /** About half of the time a broker, because the loss of a broker causes replays. */
    private String anyHost() {
        return anyOf(random.nextInt(4) == 0 ? PulsarCluster.BROKERS : PulsarCluster.HOSTS);
    }

    private int outage() {
        return Math.min(end - now, random.nextInt(LONG_OUTAGES) == 0 ? random.nextInt(30, 150) : random.nextInt(2, 25));
    }

    private int pause() {
        return random.nextInt(1, 8);
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
