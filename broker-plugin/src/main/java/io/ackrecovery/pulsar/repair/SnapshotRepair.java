package io.ackrecovery.pulsar.repair;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.SchemaLedgers;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.survey.FoundLog;
import io.ackrecovery.log.survey.LogFilter;
import io.ackrecovery.pulsar.repair.Damage.Kind;
import java.util.Comparator;
import java.util.List;
import org.apache.pulsar.client.admin.PulsarAdmin;

/**
 * Gives up the lost snapshots of a namespace. Each topic keeps its newest readable one, which is as good as after a
 * crash. Only lost segments cost all snapshots: no reader of that system topic can pass them, so it must be deleted.
 */
record SnapshotRepair(Survey survey, AllBrokers brokers, PulsarAdmin admin, Account account) {

    /** Returns the topics that may have lost a snapshot, which are unloaded. */
    List<FoundLog> run(String namespace) {
        Work work = survey.work();
        List<FoundLog> logs = Work.await(survey.logs().inUse(LogFilter.parse("*", namespace, "*")));
        // In the order of their names, so that no index outlasts its segments.
        List<Damage> snapshots = logs.stream()
                .filter(log -> Kind.of(log) == Kind.SNAPSHOTS)
                .sorted(Comparator.comparing(FoundLog::asTopic))
                .map(survey::of)
                .toList();
        List<Damage> lost = snapshots.stream().filter(Damage::hasLostSnapshots).toList();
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
        if (lost.stream().anyMatch(Damage::hasSegments)) {
            snapshots.forEach(each -> work.withRetries(() -> delete(each)));
        } else {
            work.forEach(
                    "Saving the snapshots of " + namespace,
                    lost,
                    each -> work.withRetries(() -> {
                        brokers.unload(each.topic());
                        new LedgerRepair(survey, brokers, account).giveUpEntries(survey.of(each.log()));
                        new CompactedRepair(survey, brokers, account).replace(each.log());
                    }));
        }
        return topics;
    }

    private void delete(Damage topic) {
        survey.named().requireNoneReturned();
        String name = topic.managedLedger();
        LedgerRepair ledgers = new LedgerRepair(survey, brokers, account);
        survey.ledgers(name).forEach(ledger -> ledgers.save(ledger.id()));
        survey.cursors(name)
                .forEach(cursor ->
                        Work.await(survey.stored().cursorLedger(name, cursor)).ifPresent(ledgers::save));
        topic.compacted().ifPresent(compacted -> ledgers.save(compacted.ledger().ledger()));
        Work.await(SchemaLedgers.of(survey.store(), name)).forEach(ledgers::save);
        RepairSteps.awaitUnlessDeleted(admin.topics().deleteAsync(topic.topic(), true));
        account.replaced(topic);
        account.did(topic, "deleted the snapshot topic");
    }
}
