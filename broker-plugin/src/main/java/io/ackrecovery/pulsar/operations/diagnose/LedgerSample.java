package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.operations.bookies.SchemaLedgers;
import io.ackrecovery.pulsar.operations.diagnose.StorageFacts.Symptom;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.compaction.Compactor;

/**
 * Looks for lost disks under the oldest ledgers of a broker's transactions. A broker notices them only at its next load,
 * and a bookie that is back empty looks healthy. Asks no bookie unless the metadata store gives a reason.
 */
record LedgerSample(LedgerChecks checks) {
    private static final int MAX_LOGS = 32;
    private static final int MAX_SNAPSHOT_TOPICS = 4;

    /**
     * What the sample has shown.
     *
     * @param suspects also the bookies whose sampled ledgers have another copy
     */
    record Result(List<Symptom> unreadable, List<String> suspects) {
        static final Result NONE = new Result(List.of(), List.of());
    }

    private record Needed(ManagedLedger log, String what, LogPosition entry) {}

    CompletableFuture<Result> take() {
        Collection<ManagedLedger> open = checks.broker()
                .getDefaultManagedLedgerFactory()
                .getManagedLedgers()
                .values();
        List<Needed> oldest = open.stream()
                .flatMap(log -> firstNeeded(log).stream())
                .sorted(Comparator.comparing(Needed::entry))
                .limit(MAX_LOGS)
                .toList();
        List<ManagedLedger> snapshots = open.stream()
                .filter(LedgerSample::hasSnapshots)
                .sorted(Comparator.comparing(ManagedLedger::getName))
                .limit(MAX_SNAPSHOT_TOPICS)
                .toList();
        return Stages.forEach(snapshots, MAX_SNAPSHOT_TOPICS, this::otherLedgers)
                .thenCompose(others ->
                        check(Stream.concat(oldest.stream(), others.stream().flatMap(List::stream))
                                .toList()));
    }

    private static boolean hasSnapshots(ManagedLedger log) {
        return log.getName().contains("/" + SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT);
    }

    /** The cursor after which a load reads this log or snapshot topic. */
    private static Optional<ManagedCursor> cursor(ManagedLedger log) {
        String name = hasSnapshots(log)
                ? Compactor.COMPACTION_SUBSCRIPTION
                : LogKind.of(log.getName()).cursor();
        return StreamSupport.stream(log.getCursors().spliterator(), false)
                .filter(cursor -> cursor.getName().equals(name))
                .findFirst();
    }

    private static Optional<Needed> firstNeeded(ManagedLedger log) {
        Optional<Position> passed = log.getProperties().containsKey(BufferSnapshots.HAD_TRANSACTIONS)
                ? Optional.ofNullable(log.getLedgersInfo().ceilingKey(0L))
                        .map(first -> PositionFactory.create(first, -1))
                : cursor(log).map(ManagedCursor::getMarkDeletedPosition);
        Position last = log.getLastConfirmedEntry();
        return passed.filter(position -> position.compareTo(last) < 0)
                .map(log::getNextValidPosition)
                .filter(next -> next.compareTo(last) <= 0)
                .map(next -> new Needed(log, "ledger", Positions.fromManagedLedger(next)));
    }

    private CompletableFuture<List<Needed>> otherLedgers(ManagedLedger snapshots) {
        // A compacted ledger is empty if no key is left.
        CompletableFuture<Optional<Needed>> withKeys = cursor(snapshots)
                .map(cursor -> cursor.getProperties().get(Compactor.COMPACTED_TOPIC_LEDGER_PROPERTY))
                .map(id -> checks.transactions()
                        .storage()
                        .thenCompose(stored -> stored.ledgerMetadata(id))
                        .thenApply(
                                ledger -> Optional.of(new Needed(snapshots, "compacted ledger", new LogPosition(id, 0)))
                                        .filter(first ->
                                                ledger.isEmpty() || ledger.get().getLastEntryId() >= 0)))
                .orElseGet(() -> completedFuture(Optional.empty()));
        return SchemaLedgers.of(checks.broker().getLocalMetadataStore(), snapshots.getName())
                .thenCombine(
                        withKeys,
                        (schemas, compacted) -> Stream.concat(
                                        compacted.stream(),
                                        schemas.stream()
                                                .map(id ->
                                                        new Needed(snapshots, "schema ledger", new LogPosition(id, 0))))
                                .toList());
    }

    private CompletableFuture<Result> check(List<Needed> sample) {
        return checks.copies()
                .endangered(sample.stream().map(Needed::entry).toList())
                .thenCompose(endangered -> Stages.forEach(
                        sample,
                        sample.size(),
                        each -> endangered.contains(each.entry()) ? ask(each) : completedFuture(Result.NONE)))
                .thenApply(all -> new Result(
                        all.stream().flatMap(each -> each.unreadable().stream()).toList(),
                        all.stream()
                                .flatMap(each -> each.suspects().stream())
                                .distinct()
                                .toList()));
    }

    private CompletableFuture<Result> ask(Needed needed) {
        String log = needed.log().getName();
        long ledger = needed.entry().ledgerId();
        Position last = needed.log().getLastConfirmedEntry();
        return checks.copies()
                .entries(needed.entry(), last.getLedgerId() == ledger ? last.getEntryId() : -1)
                .thenCompose(copies -> {
                    Symptom symptom =
                            new Symptom(TopicNames.topicOf(log).orElse(log), needed.what() + " " + ledger, 1, copies);
                    return (copies.hasNoCopy() ? isSettled(log, ledger) : completedFuture(true))
                            .thenApply(isSettled -> new Result(
                                    isSettled ? List.of() : List.of(symptom),
                                    copies.that(Reply.NO_LEDGER, Reply.DISCONNECTED)));
                });
    }

    /** Whether a repair has dealt with the ledger, or tiered storage has it. */
    private CompletableFuture<Boolean> isSettled(String log, long ledger) {
        return checks.transactions()
                .storage()
                .thenCompose(stored -> stored.ledgers(log))
                .thenCombine(
                        checks.losses(log),
                        (listed, losses) -> losses.concerns(ledger)
                                || listed.stream()
                                        .anyMatch(each -> each.id() == ledger
                                                && each.offloaded().isPresent()));
    }
}
