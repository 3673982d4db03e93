package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.Caution;
import io.ackrecovery.operations.advice.RepairAdvice;
import io.ackrecovery.pulsar.operations.repair.Damage.Kind;
import io.ackrecovery.pulsar.operations.repair.Damage.Trait;
import io.ackrecovery.store.internal.CleanUp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.compaction.Compactor;

/** What a repair does about the damage, and what it leaves to people: pure functions of the survey's facts. */
record Plan(List<Damage> damaged) {

    /** @param targets the logs of each {@link Stage#targetOf target} */
    record Step(Stage stage, Map<String, List<Damage>> targets) {

        List<Damage> logs() {
            return targets.values().stream().flatMap(List::stream).toList();
        }

        @Override
        public String toString() {
            return stage.describe(targets.size());
        }
    }

    private Stream<Damage> where(Predicate<Damage> condition) {
        return damaged.stream().filter(condition);
    }

    List<Step> steps() {
        return Stream.of(Stage.values())
                .map(this::step)
                .filter(step -> !step.targets().isEmpty())
                .toList();
    }

    Step step(Stage stage) {
        return step(stage, stage == Stage.LOAD || stage == Stage.SNAPSHOTS ? blocked() : Set.of());
    }

    /** @param blocked the namespaces and topics to leave out */
    Step step(Stage stage, Set<String> blocked) {
        return new Step(
                stage,
                where(each -> stage.appliesTo(each) && !each.isIn(blocked))
                        .collect(Collectors.groupingBy(stage::targetOf, TreeMap::new, Collectors.toList())));
    }

    /** The namespaces and topics that do not load before a person has decided. */
    Set<String> blocked() {
        return where(each -> each.is(Trait.UNDECIDED) || Unrepaired.of(each).equals(Optional.of(Unrepaired.POLICIES)))
                .map(each -> each.kind().isSystemTopic() ? each.namespace() : each.topic())
                .collect(Collectors.toSet());
    }

    /** The ids of the coordinators that the repair unloads. */
    Set<Long> unloadedCoordinators() {
        return where(Stage.COORDINATORS::appliesTo).map(Damage::coordinator).collect(Collectors.toSet());
    }

    List<String> topicsThatAre(Trait trait) {
        return where(each -> each.is(trait) && each.kind() != Kind.COORDINATOR)
                .map(Damage::topic)
                .distinct()
                .sorted()
                .toList();
    }

    List<String> consequences(CleanUp cleanUp) {
        List<String> all = new ArrayList<>();
        where(each -> each.is(Trait.CHOSEN)).forEach(each -> all.add(new Choice(each).consequence()));
        BiConsumer<Predicate<Damage>, String> ifAny =
                (condition, text) -> where(condition).findAny().ifPresent(any -> all.add(text));
        ifAny.accept(
                each -> each.kind() == Kind.TOPIC && (each.hasGoneEntries() || each.hasLostEnd()),
                RepairAdvice.LOST_MESSAGES);
        ifAny.accept(
                each -> each.kind() == Kind.TOPIC && each.hasLostCompacted() && !each.hasChosenNone(),
                RepairAdvice.LOST_KEYS);
        ifAny.accept(Plan::losesAcknowledgements, RepairAdvice.LOST_ACKNOWLEDGEMENTS);
        ifAny.accept(Stage.PROTECT::appliesTo, RepairAdvice.LOST_TRANSACTIONS);
        ifAny.accept(Damage::hasLostSnapshots, RepairAdvice.LOST_SNAPSHOTS);
        ifAny.accept(each -> each.hasLostSnapshots() && each.hasSegments(), RepairAdvice.LOST_SEGMENTS);
        ifAny.accept(each -> each.kind() == Kind.TOPIC && !each.schemas().isEmpty(), RepairAdvice.LOST_SCHEMAS);
        ifAny.accept(Damage::hasLostPolicies, RepairAdvice.LOST_POLICIES);
        all.addAll(Caution.lines(new Caution.Repair(
                damaged.stream().anyMatch(Stage.PROTECT::appliesTo),
                damaged.stream().anyMatch(Plan::losesAcknowledgements),
                cleanUp)));
        return all;
    }

    private static boolean losesAcknowledgements(Damage log) {
        return log.kind() == Kind.SUBSCRIPTION
                ? log.isAny()
                : log.kind() == Kind.TOPIC
                        && !Set.of(Compactor.COMPACTION_SUBSCRIPTION)
                                .containsAll(log.cursors().keySet());
    }

    /** The damage that stays, as sentences. */
    List<String> unrepaired() {
        return damaged.stream()
                .flatMap(each -> Unrepaired.of(each).map(left -> left.describe(each)).stream())
                .toList();
    }

    /** After a repair: the damage that {@link #unrepaired} does not name. A blocked namespace gets one sentence. */
    List<String> remaining() {
        Set<String> blocked = blocked();
        Predicate<Damage> waits = each -> each.kind().isSystemTopic() && blocked.contains(each.namespace());
        return Stream.concat(
                        where(waits).map(Damage::namespace).distinct().map(RepairAdvice::forWaitingNamespace),
                        where(each -> each.isAny() && Unrepaired.of(each).isEmpty())
                                .filter(waits.and(Damage::hasLostSnapshots).negate())
                                .map(each -> each + " is still damaged."))
                .toList();
    }

    /** The steps that only a person can decide on. */
    List<Advice.Step> decisions() {
        return Stream.concat(
                        damaged.stream()
                                .flatMap(each -> Unrepaired.of(each).flatMap(left -> left.remedy(each)).stream()),
                        where(each -> each.kind() == Kind.TOPIC
                                        && each.is(Trait.REPLICATED)
                                        && (each.hasGoneEntries() || each.is(Trait.REPAIRED)))
                                .map(each -> RepairAdvice.forReplicated(each.topic())))
                .distinct()
                .toList();
    }

    /** What may have happened before this repair, and only a person can check. */
    List<Advice.Step> checks() {
        List<Long> loaded = where(each -> each.is(Trait.LOADED_AFTER_LOSS))
                .map(Damage::coordinator)
                .sorted()
                .toList();
        return Stream.concat(
                        where(each -> !each.candidates().isEmpty()
                                        && !each.is(Trait.UNDECIDED)
                                        && !each.is(Trait.CHOSEN))
                                .map(each -> RepairAdvice.forUnusedCompacted(
                                        each.topic(), each.compacted().isPresent(), each.candidates())),
                        loaded.isEmpty() ? Stream.empty() : Stream.of(RepairAdvice.forEarlierLoad(loaded)))
                .toList();
    }

    /** Reports each --compacted choice for a topic that already has a compacted ledger, as when a repair is repeated. */
    List<Advice.Step> ignored(Map<String, Long> choices) {
        return where(each -> choices.containsKey(each.topic()) && !each.isUnlinked())
                .flatMap(each ->
                        each.compactedId().map(used -> RepairAdvice.forIgnoredChoice(each.topic(), used)).stream())
                .toList();
    }

    /** The choices that the repair cannot follow, as sentences. */
    List<String> refused(Map<String, Long> choices) {
        Set<String> rest = new TreeSet<>(choices.keySet());
        where(each -> each.compacted().isPresent()).map(Damage::topic).forEach(rest::remove);
        return rest.stream()
                .map(topic -> "Correct --compacted for " + topic + ", or leave it out."
                        + " It needs a topic and a readable ledger that the preview lists.")
                .toList();
    }

    /** The clients that must be stopped first, as sentences. */
    List<String> obstacles(Collection<RepairFacts> brokers) {
        Set<String> found = new TreeSet<>();
        // A running transaction would commit without its lost acknowledgements, and any producer would define a schema.
        Predicate<Damage> needsQuiet = each -> each.hasLostSnapshots()
                || (each.kind() == Kind.SUBSCRIPTION && each.isAny())
                || (each.kind() == Kind.TOPIC && (Stage.SCHEMAS.appliesTo(each) || Stage.COMPACTED.appliesTo(each)));
        for (String namespace :
                where(needsQuiet).map(Damage::namespace).distinct().toList()) {
            boolean isOfWorker = brokers.stream().anyMatch(broker -> namespace.equals(broker.functions()));
            brokers.stream()
                    .flatMap(broker -> Stream.ofNullable(broker.inUse().get(namespace)))
                    .findFirst()
                    .ifPresent(topic -> found.add(
                            isOfWorker
                                    ? RepairAdvice.STOP_FUNCTIONS_WORKER
                                    : "Stop the producers and consumers of namespace " + namespace
                                            + ", such as those of " + topic + "."));
        }
        Set<Long> unloaded = unloadedCoordinators();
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
