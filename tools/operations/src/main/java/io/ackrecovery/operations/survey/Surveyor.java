package io.ackrecovery.operations.survey;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredCursor;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.operations.survey.FoundLog.Subscription;
import io.ackrecovery.operations.survey.LedgerFacts.State;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;

/** Reads the metadata of one log. */
record Surveyor(StoredMetadata stored) {

    private static final int MAX_PARALLEL = 16;

    CompletableFuture<LogSurvey> survey(String log, Optional<Subscription> subscription) {
        CompletableFuture<LogPosition> acknowledged = subscription
                .map(existing -> stored.markDelete(existing.topicLog(), existing.cursor()))
                .orElse(CompletableFuture.completedFuture(LogPosition.EARLIEST));
        CompletableFuture<StoredCursor> cursor = LogKind.of(log) == LogKind.TRANSACTION_BUFFER
                ? CompletableFuture.completedFuture(StoredCursor.NONE)
                : stored.cursor(log, LogKind.of(log).cursor());
        return ledgers(log)
                .thenCompose(ledgers -> cursor.thenCombine(
                        acknowledged, (found, topicPosition) -> new LogSurvey(ledgers, found, topicPosition)));
    }

    CompletableFuture<List<LedgerFacts>> ledgers(String log) {
        return stored.ledgers(LogKind.managedLedgerOf(log))
                .thenCompose(ledgers -> Stages.forEach(ledgers, MAX_PARALLEL, this::facts));
    }

    CompletableFuture<Set<String>> bookies(String log) {
        return ledgers(log)
                .thenApply(ledgers -> ledgers.stream()
                        .flatMap(ledger -> ledger.ensembles().values().stream())
                        .flatMap(List::stream)
                        .collect(Collectors.toSet()));
    }

    private CompletableFuture<LedgerFacts> facts(Ledger ledger) {
        return stored.ledgerMetadata(ledger.id())
                .thenApply(
                        found -> found.map(metadata -> facts(ledger, metadata)).orElseGet(() -> deletedLedger(ledger)));
    }

    /** A managed ledger records the closing time and the number of entries together. */
    private static Optional<Instant> closed(Ledger ledger) {
        return ledger.entries() > 0 ? Optional.of(Instant.ofEpochMilli(ledger.closedAt())) : Optional.empty();
    }

    private static LedgerFacts facts(Ledger ledger, LedgerMetadata metadata) {
        NavigableMap<Long, List<String>> ensembles = new TreeMap<>();
        metadata.getAllEnsembles()
                .forEach((first, bookies) -> ensembles.put(
                        first, bookies.stream().map(BookieId::getId).toList()));
        Optional<Instant> created =
                metadata.getCtime() > 0 ? Optional.of(Instant.ofEpochMilli(metadata.getCtime())) : Optional.empty();
        return new LedgerFacts(
                ledger.id(),
                metadata.isClosed() ? metadata.getLastEntryId() + 1 : -1,
                metadata.isClosed() ? metadata.getLength() : -1,
                State.valueOf(metadata.getState().name()),
                ensembles,
                metadata.getWriteQuorumSize(),
                created,
                closed(ledger),
                ledger.offloaded().isPresent());
    }

    private static LedgerFacts deletedLedger(Ledger ledger) {
        boolean isCounted = ledger.entries() > 0;
        return new LedgerFacts(
                ledger.id(),
                isCounted ? ledger.entries() : -1,
                isCounted ? ledger.bytes() : -1,
                State.GONE,
                new TreeMap<>(),
                0,
                Optional.empty(),
                closed(ledger),
                ledger.offloaded().isPresent());
    }
}
