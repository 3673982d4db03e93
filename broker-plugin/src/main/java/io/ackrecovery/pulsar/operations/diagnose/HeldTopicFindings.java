package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.ClusterFindings.more;
import static io.ackrecovery.pulsar.operations.diagnose.Draft.count;
import static io.ackrecovery.pulsar.operations.diagnose.RecoveryGroup.MAX_EXAMPLES;

import io.ackrecovery.admin.Paragraph;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Held;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Sample;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Transactions;
import io.ackrecovery.pulsar.operations.diagnose.HeldTopics.Place;
import io.ackrecovery.pulsar.operations.diagnose.HeldTopics.Places;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings of the Pulsar cluster about transactions that hold back topics. */
record HeldTopicFindings(ClusterFacts seen) {

    /** For topics that are not known to have messages of the transaction. */
    private static final String MAY_BLOCK = "Consumers of {} can be blocked.";

    List<Draft> all() {
        List<Draft> found = new ArrayList<>();
        held(Cause.TRANSACTION_HANGING, Transactions::hanging, "transaction hangs.", "transactions hang.")
                .map(draft ->
                        withPlaces(draft, heldTopics().map(HeldTopics::hanging).toList(), Transactions::hanging))
                .ifPresent(draft -> found.add(withCautions(draft).step(Advice.toFindHanging())));
        silentCoordinators().ifPresent(found::add);
        held(
                        Cause.TRANSACTION_RUNNING,
                        Transactions::old,
                        "long transaction may hold back its topics.",
                        "long transactions may hold back their topics.")
                .map(draft -> withPlaces(draft, List.of(), Transactions::old))
                .ifPresent(draft -> found.add(draft.step(
                        Advice.toDiagnose(oldest(Transactions::old).get(0).topic()))));
        return found;
    }

    private Stream<HeldTopics> heldTopics() {
        return transactions().map(Transactions::held);
    }

    /**
     * Names where the transactions are open, and words the effect for the worst of those places.
     *
     * @param kind gives one topic of each transaction, for what no broker has placed
     */
    private Draft withPlaces(Draft draft, List<Places> reported, Function<Transactions, Sample> kind) {
        List<Place> places =
                reported.stream().flatMap(each -> each.first().stream()).toList();
        TopicList blocked = TopicList.of(
                places.stream().filter(each -> each.subscription() == null).map(Place::topic),
                reported.stream()
                        .anyMatch(each -> each.hasMore()
                                && each.first().stream().allMatch(place -> place.subscription() == null)));
        TopicList pending = TopicList.of(
                places.stream()
                        .filter(each -> each.subscription() != null)
                        .map(each -> Advice.nameOf(each.topic(), each.subscription())),
                reported.stream().anyMatch(Places::hasMore));
        TopicList possible = TopicList.of(
                transactions()
                        .filter(broker -> places.isEmpty())
                        .flatMap(broker -> kind.apply(broker).oldest().stream())
                        .map(Held::topic)
                        .filter(topic -> !topic.isEmpty()),
                false);
        Stream.of(blocked.names().stream(), places.stream().map(Place::topic).sorted(), possible.names().stream())
                .flatMap(names -> names)
                .distinct()
                .limit(TopicList.MAX)
                .forEach(topic -> draft.in(topic, null));
        if (!blocked.names().isEmpty()) {
            blocked.describe(draft.effect("Consumers of {} are blocked."), "Blocked", "topics");
        } else if (!pending.names().isEmpty()) {
            pending.describe(draft.effect("Acknowledgements of {} stay pending."), "Pending", "subscriptions");
        } else if (!possible.names().isEmpty()) {
            possible.describe(draft, "Topics", "topics");
        }
        if (!blocked.names().isEmpty() && !pending.names().isEmpty()) {
            draft.detail("Acknowledgements stay pending in " + pending.all("subscriptions") + ".");
        }
        return draft;
    }

    private Stream<Transactions> transactions() {
        return seen.brokers().stream().map(BrokerFacts::transactions);
    }

    private Draft withCautions(Draft hanging) {
        transactions()
                .flatMap(broker -> broker.cautions().stream())
                .distinct()
                .forEach(caution -> hanging.detail(Paragraph.caution(caution, true)));
        return hanging;
    }

    /** The transactions of all brokers without duplicates, the oldest first. */
    private List<Held> oldest(Function<Transactions, Sample> kind) {
        Set<String> ids = new HashSet<>();
        return transactions()
                .flatMap(broker -> kind.apply(broker).oldest().stream())
                .sorted(Comparator.comparingLong(Held::since).thenComparing(Held::transaction))
                .filter(held -> ids.add(held.transaction()))
                .toList();
    }

    private Optional<Draft> held(Cause cause, Function<Transactions, Sample> kind, String one, String many) {
        List<Held> oldest = oldest(kind);
        if (oldest.isEmpty()) {
            return Optional.empty();
        }
        String bound = transactions().map(kind).anyMatch(Sample::hasMore) ? "At least " : "";
        Draft draft = new Draft(cause, bound + count(oldest.size(), one, many))
                .effect(MAY_BLOCK)
                .inCluster(oldest.size())
                .since(oldest.get(0).since());
        for (Held held : oldest.subList(0, Math.min(MAX_EXAMPLES, oldest.size()))) {
            draft.detail(held.transaction() + " in " + (held.topic().isEmpty() ? "its coordinator" : held.topic()));
        }
        more(draft, oldest.size());
        return Optional.of(draft);
    }

    /** Those that the periodic check has given up on, and those whose failed or slow recovery holds up a topic. */
    private Optional<Draft> silentCoordinators() {
        SortedMap<Long, String> silent = new TreeMap<>();
        transactions()
                .flatMap(broker -> broker.notKnown().stream())
                .forEach(each -> silent.putIfAbsent(each.coordinator(), each.reason()));
        Map<String, Boolean> hasStopped = seen.brokers().stream()
                .flatMap(broker -> broker.coordinators().stream())
                .collect(Collectors.toMap(
                        RecoveryFacts::log, each -> each.phase() == RecoveryPhase.STOPPED, Boolean::logicalOr));
        List<HeldTopics.OfCoordinator> open =
                heldTopics().flatMap(each -> each.coordinators().stream()).toList();
        for (HeldTopics.OfCoordinator each : open) {
            Boolean isStopped = hasStopped.get(LogKind.logOfCoordinator(each.coordinator()));
            if (isStopped != null) {
                silent.put(
                        each.coordinator(), isStopped ? "its recovery has stopped" : "its recovery has not finished");
            }
        }
        if (silent.isEmpty()) {
            return Optional.empty();
        }
        Draft draft = new Draft(
                        Cause.COORDINATOR_UNAVAILABLE,
                        count(silent.size(), "coordinator gives", "coordinators give")
                                + " no answer about old open transactions.")
                .effect(MAY_BLOCK)
                .inCluster(silent.size());
        silent.entrySet().stream()
                .limit(MAX_EXAMPLES)
                .forEach(each -> draft.detail("Coordinator " + each.getKey() + ": " + each.getValue()));
        more(draft, silent.size());
        List<Places> places = open.stream()
                .filter(each -> silent.containsKey(each.coordinator()))
                .map(HeldTopics.OfCoordinator::places)
                .toList();
        return Optional.of(withPlaces(draft, places, broker -> Sample.NONE).step(Advice.forSilentCoordinators()));
    }
}
