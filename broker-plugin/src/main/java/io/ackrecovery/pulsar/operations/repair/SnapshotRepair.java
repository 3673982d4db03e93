package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.operations.bookies.SchemaLedgers;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.LogFilter;
import io.ackrecovery.pulsar.operations.repair.Damage.Kind;
import java.util.List;
import org.apache.pulsar.client.admin.PulsarAdmin;

/**
 * Gives up the lost snapshots of a namespace. Each topic keeps its newest readable one, which is as good as after a
 * crash. No reader can pass a lost segment, so the system topic with segments is replaced by an empty one. A topic
 * whose snapshot has segments is then read whole.
 */
record SnapshotRepair(Survey survey, AllBrokers brokers, PulsarAdmin admin, RepairJournal journal) {

    /** Returns the topics that may have lost a snapshot, which are unloaded. */
    List<FoundLog> run(String namespace) {
        Work work = survey.work();
        List<FoundLog> logs = Work.await(survey.logs().inUse(LogFilter.parse("*", namespace, "*")));
        List<Damage> lost = logs.stream()
                .filter(log -> Kind.of(log) == Kind.SNAPSHOTS)
                .map(survey::of)
                .filter(Damage::hasLostSnapshots)
                .toList();
        List<FoundLog> topics =
                logs.stream().filter(log -> Damage.none(log).isUserTopic()).toList();
        // First, because a topic without a snapshot would otherwise believe that it never had a transaction.
        work.forEach(
                "Marking the topics of " + namespace,
                topics,
                topic -> work.withRetries(() -> {
                    Work.await(new StoredLosses(survey.store())
                            .update(LogKind.managedLedgerOf(topic.name()), Losses::withSnapshotDiscarded));
                    brokers.unload(topic.asTopic());
                }));
        work.forEach(
                "Saving the snapshots of " + namespace,
                lost,
                each -> work.withRetries(() -> {
                    if (each.hasSegments()) {
                        survey.ifPermitted(Stage.SNAPSHOTS, each.log(), this::empty);
                    } else {
                        brokers.unload(each.topic());
                        survey.ifPermitted(
                                Stage.LEDGERS, each.log(), new LedgerRepair(survey, brokers, journal)::giveUpEntries);
                        new CompactedRepair(survey, brokers, journal).replace(Stage.SNAPSHOTS, each.log());
                    }
                }));
        return topics;
    }

    private void empty(Damage topic) {

        String name = topic.managedLedger();
        LedgerRepair ledgers = new LedgerRepair(survey, brokers, journal);
        survey.ledgers(name).forEach(ledger -> ledgers.save(ledger.id()));
        survey.cursors(name)
                .forEach(cursor ->
                        Work.await(survey.stored().cursorLedger(name, cursor)).ifPresent(ledgers::save));
        topic.compactedId().ifPresent(ledgers::save);
        Work.await(SchemaLedgers.of(survey.store(), name)).forEach(ledgers::save);
        RepairSteps.awaitUnlessDeleted(admin.topics().deleteAsync(topic.topic(), true));
        journal.replaced(topic);
        journal.did(topic, "deleted the segments of snapshots");
        // Pulsar loads no snapshot without this topic, not even one that has no segments. A broker may create it first.
        Work.await(admin.topics().createNonPartitionedTopicAsync(topic.topic()).exceptionally(exists -> null));
    }
}
