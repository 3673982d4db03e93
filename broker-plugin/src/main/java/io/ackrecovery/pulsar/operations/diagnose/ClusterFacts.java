package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.brokers.Gathered;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.store.internal.CleanUp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All that was collected about the Pulsar cluster.
 *
 * @param brokers the facts of each broker that has answered
 * @param missing see {@link Gathered#missing}
 * @param bookies empty if the metadata store has not answered, like {@code coordinators}
 * @param coordinators the number of configured coordinators
 * @param cleanUp that of the broker that diagnoses
 */
record ClusterFacts(
        List<BrokerFacts> brokers,
        SortedMap<String, String> missing,
        Optional<BookieFacts> bookies,
        Optional<Integer> coordinators,
        EmptiedBookies emptied,
        boolean hasSearched,
        CleanUp cleanUp) {

    ClusterFacts(
            List<BrokerFacts> brokers,
            SortedMap<String, String> missing,
            Optional<BookieFacts> bookies,
            Optional<Integer> coordinators) {
        this(brokers, missing, bookies, coordinators, EmptiedBookies.NONE, false, CleanUp.UNKNOWN);
    }

    ClusterFacts with(EmptiedBookies found) {
        return new ClusterFacts(brokers, missing, bookies, coordinators, found, true, cleanUp);
    }

    /** With the result of a search that an earlier diagnosis has run. */
    ClusterFacts withEarlier(EmptiedBookies found) {
        return new ClusterFacts(brokers, missing, bookies, coordinators, found, false, cleanUp);
    }

    ClusterFacts with(CleanUp known) {
        return new ClusterFacts(brokers, missing, bookies, coordinators, emptied, hasSearched, known);
    }

    static ClusterFacts of(Gathered gathered, Optional<BookieFacts> bookies, Optional<Integer> coordinators) {
        List<BrokerFacts> brokers = new ArrayList<>();
        SortedMap<String, String> missing = new TreeMap<>(gathered.missing());
        gathered.answers()
                .forEach((broker, answer) -> Json.read(answer.toString(), BrokerFacts.class)
                        .filter(facts -> answer.hasNonNull("transactions"))
                        .ifPresentOrElse(
                                brokers::add,
                                () -> missing.put(
                                        broker,
                                        "broker " + broker + " answers in another format; finish the upgrade")));
        return new ClusterFacts(brokers, missing, bookies, coordinators);
    }

    List<String> bookiesDown() {
        return bookies.map(BookieFacts::down).orElse(List.of());
    }

    List<BrokerFacts.Stuck> stuck() {
        return brokers.stream()
                .flatMap(broker -> Stream.ofNullable(broker.stuck()))
                .sorted(Comparator.comparing(BrokerFacts.Stuck::broker))
                .toList();
    }

    Stream<StorageFacts> storage() {
        return brokers.stream().flatMap(broker -> Stream.ofNullable(broker.storage()));
    }

    /** The bookies for {@code repair --bookies}. */
    Set<String> suspects() {
        Set<String> all = new HashSet<>(bookiesDown());
        all.addAll(emptied.bookies());
        storage().forEach(each -> all.addAll(each.suspects()));
        Stream<CopyFacts> ofRecoveries = brokers.stream()
                .flatMap(broker -> Stream.concat(
                        broker.coordinators().stream(),
                        broker.groups().stream().flatMap(group -> group.listed().stream())))
                .flatMap(each -> Stream.ofNullable(each.failure()))
                .flatMap(each -> Stream.ofNullable(each.copies()));
        Stream.concat(ofRecoveries, storage().flatMap(StorageFacts::copies))
                .forEach(copies -> all.addAll(copies.suspects()));
        return all;
    }

    /** The facts that could not be read, as clauses. */
    List<String> omitted() {
        List<String> omitted = new ArrayList<>();
        if (bookies.isEmpty()) {
            omitted.add("the bookies, which the metadata store does not list");
        }
        if (emptied.hasFailed()) {
            omitted.add("whether bookies have come back empty: " + emptied.notExamined());
        }
        if (coordinators.isEmpty()) {
            omitted.add("the coordinators, which the metadata store does not list");
        }
        List<String> ofBrokers =
                storage().flatMap(each -> each.omitted().stream()).toList();
        ofBrokers.stream().limit(RecoveryGroup.MAX_EXAMPLES).forEach(omitted::add);
        if (ofBrokers.size() > RecoveryGroup.MAX_EXAMPLES) {
            omitted.add((ofBrokers.size() - RecoveryGroup.MAX_EXAMPLES) + " more such checks");
        }
        return omitted;
    }
}
