package io.ackrecovery.pulsar.repair;

import io.ackrecovery.log.TopicNames;
import io.ackrecovery.pulsar.repair.Damage.Kind;
import io.ackrecovery.store.internal.Advice;
import io.ackrecovery.store.internal.RepairAdvice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.common.naming.TopicName;

/** What a repair does about the damage, and what it leaves to people: pure functions. */
record Plan(List<Damage> damaged) {

    private Stream<Damage> where(Predicate<Damage> condition) {
        return damaged.stream().filter(condition);
    }

    /** The logs with damaged ledgers, by their topic. Omits coordinators. */
    Map<String, List<Damage>> topics() {
        return where(each -> each.kind() != Kind.COORDINATOR && each.hasDamagedLedgers())
                .collect(Collectors.groupingBy(Damage::topic, TreeMap::new, Collectors.toList()));
    }

    /** One partition stands for its topic. */
    Collection<Damage> schemas() {
        return where(Damage::hasLostWholeSchema)
                .collect(Collectors.toMap(
                        each -> TopicNames.withoutPartition(each.topic()),
                        each -> each,
                        (one, other) -> one,
                        TreeMap::new))
                .values();
    }

    /** The namespaces whose snapshot topics must be replaced. */
    Set<String> snapshots() {
        return where(Damage::mayBreakSnapshots).map(Damage::namespace).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The namespaces in which no topic loads before a person has decided. */
    Set<String> blocked() {
        return where(Damage::breaksPolicies).map(Damage::namespace).collect(Collectors.toSet());
    }

    Set<String> reloads() {
        return where(each -> each.kind() == Kind.TOPIC || each.kind() == Kind.SUBSCRIPTION)
                .filter(each -> each.hasDamagedLedgers() || each.wasRepaired())
                .map(Damage::topic)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    List<Damage> coordinators() {
        return where(each -> each.kind() == Kind.COORDINATOR).toList();
    }

    /** The ids of the coordinators that the repair unloads. */
    Set<Long> damagedCoordinators() {
        return coordinators().stream().filter(Damage::isAny).map(Plan::idOf).collect(Collectors.toSet());
    }

    static long idOf(Damage coordinator) {
        return TopicName.getPartitionIndex(coordinator.topic());
    }

    List<String> steps() {
        List<String> steps = new ArrayList<>();
        if (!topics().isEmpty()) {
            steps.add("Unload " + count(topics().size(), "topic")
                    + ", give up the lost entries for good, and close the ledgers that have lost their end.");
        }
        if (!schemas().isEmpty()) {
            steps.add("Delete " + count(schemas().size(), "schema") + " of which no version is left.");
        }
        if (!snapshots().isEmpty()) {
            steps.add("Replace the snapshot topics of " + count(snapshots().size(), "namespace")
                    + ", if they are still damaged.");
        }
        if (!reloads().isEmpty() || !snapshots().isEmpty()) {
            steps.add("Load the topics again, and move their cursors past the lost entries.");
        }
        if (!coordinators().isEmpty()) {
            steps.add("Load " + count(coordinators().size(), "coordinator") + " without the lost records.");
        }
        return steps;
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    List<String> consequences() {
        List<String> all = new ArrayList<>();
        BiConsumer<Predicate<Damage>, String> ifAny =
                (condition, text) -> where(condition).findAny().ifPresent(any -> all.add(text));
        ifAny.accept(each -> each.kind() == Kind.TOPIC && !each.entries().isEmpty(), RepairAdvice.LOST_MESSAGES);
        ifAny.accept(
                each -> each.kind() == Kind.SUBSCRIPTION
                        ? each.isAny()
                        : each.kind() == Kind.TOPIC && !each.cursors().isEmpty(),
                RepairAdvice.LOST_ACKNOWLEDGEMENTS);
        ifAny.accept(
                each -> each.kind() == Kind.COORDINATOR && !each.entries().isEmpty(), RepairAdvice.LOST_TRANSACTIONS);
        ifAny.accept(Damage::mayBreakSnapshots, RepairAdvice.LOST_SNAPSHOTS);
        ifAny.accept(each -> each.kind() == Kind.TOPIC && each.hasLostWholeSchema(), RepairAdvice.LOST_SCHEMAS);
        ifAny.accept(
                each -> each.kind() == Kind.TOPIC_POLICIES && each.hasDamagedLedgers(), RepairAdvice.LOST_POLICIES);
        return all;
    }

    /** Each of these would give up data that can still be read. */
    List<Advice.Step> decisions() {
        return Stream.of(
                        where(Damage::breaksPolicies).map(each -> RepairAdvice.forPolicies(each.topic())),
                        where(each -> each.kind() == Kind.TOPIC
                                        && each.compacted().isPresent())
                                .map(each -> RepairAdvice.forCompaction(each.topic())),
                        where(each -> !each.schemas().isEmpty() && each.hasReadableSchema())
                                .map(each -> RepairAdvice.forSchema(TopicNames.withoutPartition(each.topic()))),
                        where(each -> each.kind() == Kind.TOPIC
                                        && each.isReplicated()
                                        && (each.hasGoneEntries() || each.wasRepaired()))
                                .map(each -> RepairAdvice.forReplicated(each.topic())))
                .flatMap(steps -> steps)
                .distinct()
                .toList();
    }

    /** The clients that must be stopped first, as sentences. */
    List<String> obstacles(Collection<RepairFacts> brokers) {
        Set<String> found = new TreeSet<>();
        // A running transaction would commit without its lost acknowledgements, and any producer would define a schema.
        Predicate<Damage> needsQuiet = each -> each.mayBreakSnapshots()
                || (each.kind() == Kind.SUBSCRIPTION && each.isAny())
                || (each.kind() == Kind.TOPIC && each.hasLostWholeSchema());
        for (String namespace :
                where(needsQuiet).map(Damage::namespace).distinct().toList()) {
            brokers.stream()
                    .flatMap(broker -> Stream.ofNullable(broker.inUse().get(namespace)))
                    .findFirst()
                    .ifPresent(topic -> found.add("Stop the producers and consumers of namespace " + namespace
                            + ", such as those of " + topic + "."));
        }
        Set<Long> unloaded = damagedCoordinators();
        brokers.stream()
                .map(RepairFacts::transactional)
                .filter(topic -> !topic.isEmpty() && !unloaded.isEmpty())
                .findFirst()
                .ifPresent(topic ->
                        found.add("Stop the clients of topics with transactions, such as those of " + topic + "."));
        List<Long> running = brokers.stream()
                .flatMap(broker -> broker.running().stream())
                .filter(unloaded::contains)
                .sorted()
                .toList();
        if (!running.isEmpty()) {
            found.add("Let the open transactions of the coordinators " + running + " end or time out.");
        }
        return List.copyOf(found);
    }
}
