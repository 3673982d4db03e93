package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.diagnose.Diagnosis;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.pulsar.operations.advice.OneAnswer;
import io.ackrecovery.pulsar.operations.diagnose.TopicDamage.Kind;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.State;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Turns observations into findings: a pure function. The text of a step states its condition and its consequence,
 * because it is printed before the command.
 *
 * @param now milliseconds since 1970
 */
record Explainer(Observations seen, long now, Duration heldBackAfter) {

    private static final int MAX_LISTED = 20;

    /** Ends with what is wrong in the Pulsar cluster, so that no topic looks healthy during an outage. */
    Diagnosis explain(ClusterFacts cluster) {
        List<Draft> drafts = new ArrayList<>();
        List<String> omitted = new ArrayList<>(seen.omitted());
        seen.partitions().forEach(partition -> drafts.addAll(inPartition(partition, omitted)));
        omitted.addAll(cluster.omitted());
        boolean lacksConsumers = drafts.stream()
                .anyMatch(found -> Set.of(Cause.NO_CONSUMER, Cause.NO_SUBSCRIPTION, Cause.NOT_LOADED)
                        .contains(found.cause));
        if (lacksConsumers) {
            drafts.addAll(recoveries().otherCoordinators());
        }
        seen.transactions()
                .forEach(transaction ->
                        drafts.add(new TransactionFindings(seen, now, heldBackAfter).transaction(transaction)));
        seen.snapshots().ifPresent(damage -> drafts.add(recoveries().damaged(damage)));
        Map<List<Object>, Draft> merged = new LinkedHashMap<>();
        drafts.forEach(draft -> merged.merge(draft.key(), draft, Draft::merge));
        List<String> incomplete = new Coverage(seen).incomplete(omitted);
        if (merged.size() > MAX_LISTED) {
            incomplete.add("Only " + MAX_LISTED + " of " + merged.size()
                    + " findings are shown; name a partition or a subscription.");
        }
        Advice.Step repair = repair(drafts, cluster);
        BookieEvidence bookies = BookieEvidence.of(cluster, seen, drafts);
        List<Draft> listed = new ArrayList<>(merged.values().stream()
                .sorted(Comparator.comparing(each -> each.cause))
                .limit(MAX_LISTED)
                .toList());
        Set<String> explained = seen.coordinators().stream()
                .filter(each -> lacksConsumers
                        || seen.transactions().stream().anyMatch(open -> RecoveryFindings.isCoordinatorOf(open, each)))
                .map(RecoveryFacts::log)
                .collect(Collectors.toSet());
        new ClusterFindings(cluster)
                .shared(coordinator -> !explained.contains(coordinator.log())).stream()
                        .map(draft -> seen.isForTenant() ? draft.forTenant() : draft)
                        .forEach(listed::add);
        WayOut.addTo(listed);
        Set<Diagnosis.Step> printed = new HashSet<>();
        List<Diagnosis.Finding> findings = new ArrayList<>();
        listed.forEach(draft -> findings.add(draft.checkedAgainst(bookies).finish(seen.topic(), now, printed, repair)));
        return new Diagnosis(
                seen.topic(),
                seen.subscription(),
                Draft.time(now),
                OneAnswer.in(findings),
                new Coverage(seen).checked(),
                incomplete);
    }

    private Advice.Step repair(List<Draft> drafts, ClusterFacts cluster) {
        Set<String> suspects = new HashSet<>(seen.bookies().down());
        suspects.addAll(cluster.suspects());
        drafts.forEach(draft -> suspects.addAll(draft.suspects));
        return seen.isForTenant() ? Advice.toAskAnOperator() : BookieAdvice.toRepair(suspects);
    }

    private List<Draft> inPartition(TopicFacts partition, List<String> omitted) {
        if (partition.owner().hasFailed()) {
            return List.of(new TopicFindings(seen).unexamined(partition));
        }
        if (partition.damage(Kind.LOAD).filter(TopicDamage::hasDeletedLedger).isPresent()) {
            // The steps of a recovery need a topic that loads.
            return List.of(new TopicFindings(seen).notServed(partition, now).in(partition.topic(), null));
        }
        List<Draft> found = new ArrayList<>();
        partition.recoveries().forEach(each -> found.add(recoveries().recovery(each)));
        if (partition.fenced()) {
            // Every read fails, so what its cursors show would mislead.
            found.add(TopicFindings.fenced(partition));
            return found;
        }
        if (isRecovering(partition, null)) {
            return found;
        }
        partition
                .replicators()
                .forEach(
                        each -> found.add(new CursorFindings(each).inTopic(seen).in(partition.topic(), null)));
        if (partition.state() != State.LOADED) {
            found.add(new TopicFindings(seen).notServed(partition, now).in(partition.topic(), null));
        } else if (partition.subscriptions().isEmpty() && found.isEmpty()) {
            found.add(new Draft(
                            Cause.NO_SUBSCRIPTION,
                            "The topic has no subscription"
                                    + (seen.subscription() == null ? "" : " " + seen.subscription()) + ".")
                    .in(partition.topic(), null)
                    .subscription(seen.subscription())
                    .lasts()
                    .step(new TopicFindings(seen).advice(partition).forNoSubscription()));
        } else {
            for (Subscription each : partition.subscriptions()) {
                if (each.logOwner() != null) {
                    found.add(ConsumerFindings.sharedLog(partition, each));
                }
                if (!isRecovering(partition, each.name())) {
                    new ConsumerFindings(seen)
                            .delivery(partition, each, omitted)
                            .forEach(draft -> found.add(
                                    draft.in(partition.topic(), each.backlog()).subscription(each.name())));
                }
            }
        }
        if (partition.hasSettledSince(seen.earlier())) {
            omitted.add("the topics and subscriptions that were loaded during the diagnosis; diagnose again");
        }
        Optional.ofNullable(partition.missing())
                .map(MissingLedgerFindings::inTopic)
                .ifPresent(found::add);
        partition.damage(Kind.SCHEMA).ifPresent(damage -> found.add(new TopicFindings(seen).schema(damage)));
        partition
                .damage(Kind.COMPACTED)
                .ifPresent(damage -> found.add(new TopicFindings(seen).compacted(partition, damage)));
        return found;
    }

    private static boolean isRecovering(TopicFacts partition, @Nullable String subscription) {
        return partition.recoveries().stream()
                .anyMatch(each -> Objects.equals(each.subscription(), subscription) && !each.servesConsumers());
    }

    private RecoveryFindings recoveries() {
        return new RecoveryFindings(seen, now);
    }
}
