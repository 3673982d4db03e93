package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.Draft.count;
import static io.ackrecovery.pulsar.operations.diagnose.RecoveryGroup.MAX_EXAMPLES;

import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.advice.BookieAdvice.Disks;
import io.ackrecovery.operations.advice.CursorAdvice;
import io.ackrecovery.operations.advice.NewLedgerAdvice;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.advice.SnapshotAdvice;
import io.ackrecovery.operations.advice.TopicAdvice;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.pulsar.operations.diagnose.StorageFacts.StuckCursor;
import io.ackrecovery.pulsar.operations.diagnose.StorageFacts.Symptom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The findings of the Pulsar cluster about its {@link StorageFacts}. Their counts are lower bounds. */
record StorageFindings(ClusterFacts seen) {

    /** The cursors of one finding that get their details and steps. */
    private static final int MAX_CURSORS = 10;

    List<Draft> all() {
        List<Draft> found = new ArrayList<>();
        finding(
                        Cause.LOAD_FAILING,
                        symptoms(StorageFacts::failedLoads, Symptom::topic),
                        "topic cannot load.",
                        "topics cannot load.",
                        topic -> new Advice(List.of(Advice.toDiagnose(topic), BookieAdvice.REPAIR)))
                .ifPresent(found::add);
        finding(
                        Cause.SNAPSHOT_SKIPPED,
                        symptoms(StorageFacts::skippedSnapshots, Symptom::topic),
                        "topic was loaded without its snapshot.",
                        "topics were loaded without their snapshots.",
                        SnapshotAdvice::afterSkip)
                .ifPresent(draft -> found.add(draft.detail(
                        "At their next load, all topics of such a namespace can wait for their snapshots.")));
        found.addAll(cursors(false));
        found.addAll(cursors(true));
        finding(
                        Cause.LEDGERS_UNREADABLE,
                        symptoms(
                                StorageFacts::ledgers,
                                each -> Optional.ofNullable(each.copies()).map(CopyFacts::ledger)),
                        "ledger has entries without a readable copy.",
                        "ledgers have entries without a readable copy.",
                        topic -> BookieAdvice.forUnreadable(Disks.UNKNOWN))
                .ifPresent(found::add);
        MissingLedgerFindings.inCluster(seen.storage()
                        .flatMap(broker -> broker.missing().stream())
                        .toList())
                .ifPresent(found::add);
        return found;
    }

    /** Several brokers can report the same topic or ledger. */
    private List<Symptom> symptoms(Function<StorageFacts, List<Symptom>> kind, Function<Symptom, Object> key) {
        Set<Object> keys = new HashSet<>();
        return seen.storage()
                .map(kind)
                .flatMap(List::stream)
                .filter(each -> keys.add(key.apply(each)))
                .sorted(Comparator.comparing(Symptom::topic))
                .toList();
    }

    private Optional<Draft> finding(
            Cause cause, List<Symptom> symptoms, String one, String many, Function<String, Advice> withoutBookies) {
        if (symptoms.isEmpty()) {
            return Optional.empty();
        }
        int total = symptoms.stream().mapToInt(Symptom::count).sum();
        Draft draft = new Draft(cause, "At least " + count(total, one, many)).inCluster(total);
        symptoms.stream()
                .limit(MAX_EXAMPLES)
                .forEach(each -> draft.in(each.topic(), null)
                        .detail(each.topic() + ": " + each.text())
                        .copies(each.copies()));
        if (LoadEvents.isRefusal(symptoms.get(0).text())) {
            return Optional.of(draft.lasts()
                    .section(Advice.sectionOf(Problem.REFUSED, false))
                    .step(TopicAdvice.forRefusedLoad()));
        }
        if (symptoms.get(0).copies() == null
                && RecoveryFacts.isLackOfBookies(symptoms.get(0).text())) {
            return Optional.of(seen.bookies()
                    .orElse(BookieFacts.UNKNOWN)
                    .explainLack(draft.section(NewLedgerAdvice.SECTION))
                    .step(Advice.toDiagnose(symptoms.get(0).topic())));
        }
        if (cause == Cause.LOAD_FAILING && symptoms.get(0).copies() == null) {
            draft.detail(TopicFindings.UNEXPLAINED);
        }
        Disks disks = Disks.of(symptoms.get(0).copies());
        return Optional.of(draft.steps(
                disks == Disks.UNKNOWN
                        ? withoutBookies.apply(symptoms.get(0).topic())
                        : BookieAdvice.forUnreadable(disks)));
    }

    private List<Draft> cursors(boolean ahead) {
        return seen
                .storage()
                .flatMap(broker -> broker.cursors().stream())
                .filter(cursor -> cursor.entry().ahead() == ahead)
                .sorted(StuckCursor.ORDER)
                .collect(Collectors.groupingBy(
                        cursor -> new CursorFindings(cursor).cause(), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(StorageFindings::cursors)
                .toList();
    }

    private static Draft cursors(List<StuckCursor> cursors) {
        CursorFindings first = new CursorFindings(cursors.get(0));
        boolean isAhead = first.cursor().entry().ahead();
        Draft draft = new Draft(
                        first.cause(),
                        "At least "
                                + count(
                                        cursors.size(),
                                        "subscription, reader or replicator " + (isAhead ? "will stop" : "stands"),
                                        "subscriptions, readers or replicators " + (isAhead ? "will stop" : "stand"))
                                + (first.cause() == Cause.MESSAGES_LOST
                                        ? " at lost entries."
                                        : " at entries that cannot be read."))
                .effect(first.effect())
                .inCluster(cursors.size());
        TopicList topics = TopicList.of(cursors.stream().map(StuckCursor::topic), false);
        topics.names().forEach(topic -> draft.in(topic, null));
        topics.describe(draft, "Topics", "topics");
        cursors.stream()
                .limit(MAX_CURSORS)
                .forEach(each -> draft.detail(each.topic() + ": " + new CursorFindings(each).summary())
                        .steps(new CursorFindings(each).advice()));
        cursors.stream()
                .limit(MAX_CURSORS)
                .map(each -> each.entry().copies())
                .distinct()
                .forEach(draft::copies);
        return cursors.size() > MAX_CURSORS ? draft.step(CursorAdvice.forTheOthers(MAX_CURSORS)) : draft;
    }
}
