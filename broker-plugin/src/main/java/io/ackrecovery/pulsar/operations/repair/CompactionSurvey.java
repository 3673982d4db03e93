package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.pulsar.operations.repair.Adoption.Pointer;
import io.ackrecovery.pulsar.operations.repair.Damage.Compacted;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.pulsar.compaction.Compactor;

/** The part of a {@link Survey} that finds the compacted ledger of a topic, or the facts for an {@link Adoption}. */
record CompactionSurvey(Survey survey, Damage topic) {

    /** The topic must have a compactor, and its damaged cursors must be known. */
    Damage run() {
        String name = topic.managedLedger();
        LedgerLoss cursor = topic.cursors().get(Compactor.COMPACTION_SUBSCRIPTION);
        if (cursor != null) {
            // If the cursor's ledger only needs closing, the id of the compacted ledger is readable afterwards.
            return cursor.hasLostLastEntry() ? adopt(Pointer.LOST, any -> true) : topic;
        }
        Optional<Long> pointer = Work.await(survey.stored().compactedLedger(name));
        if (pointer.isEmpty()) {
            return adopt(Pointer.ABSENT, any -> true);
        }
        long current = pointer.get();
        LogPosition horizon = Work.await(survey.stored().markDelete(name, Compactor.COMPACTION_SUBSCRIPTION));
        // A compaction can have replaced the ledger meanwhile.
        if (!survey.exists(current)
                && Work.await(survey.stored().compactedLedger(name)).equals(pointer)) {
            return adopt(Pointer.DANGLING, id -> id > current);
        }
        return topic.withCompacted(new Compacted(
                        survey.ofLedger(current).orElseGet(() -> LedgerLoss.none(current)), horizon, false))
                .withCandidates(candidates(
                        id -> id < current && !Work.await(survey.store().exists(LedgerRepair.SAVED + id))));
    }

    private Damage adopt(Pointer pointer, Predicate<Long> isPossible) {
        Adoption adoption = new Adoption(
                pointer,
                candidates(isPossible),
                Optional.ofNullable(survey.choices().get(topic.topic())));
        return survey.ledgers(topic.managedLedger()).stream()
                .findFirst()
                .map(first -> adoption.applyTo(topic, new LogPosition(first.id(), -1)))
                .orElse(topic);
    }

    private List<Candidate> candidates(Predicate<Long> isPossible) {
        return survey.others().compactedOf(topic.topic()).stream()
                .filter(isPossible)
                .flatMap(id -> Work.await(survey.stored().ledgerMetadata(id)).stream())
                .map(this::examine)
                .toList();
    }

    private Candidate examine(LedgerMetadata ledger) {
        LedgerLoss loss = survey.ofLedger(ledger);
        LogPosition compactedTo =
                CompactedRepair.positionOf(ledger.getCustomMetadata().getOrDefault("pulsar/compactedTo", new byte[0]));
        return new Candidate(
                loss,
                Instant.ofEpochMilli(ledger.getCtime()),
                compactedTo,
                lastMessage(loss),
                survey.ledgers(topic.managedLedger()).stream()
                        .anyMatch(listed -> listed.id() == compactedTo.ledgerId()));
    }

    private Optional<LogPosition> lastMessage(LedgerLoss ledger) {
        return ledger.lastEntry() < 0 || ledger.hasLostLastEntry()
                ? Optional.empty()
                : Work.await(survey.readerWith(CompactedRepair.COMPACTOR)
                        .entry(new LogPosition(ledger.ledger(), ledger.lastEntry()))
                        .thenApply(entry ->
                                Optional.of(CompactedRepair.unwrap(entry).position()))
                        .exceptionally(unreadable -> Optional.empty()));
    }
}
