package io.ackrecovery.log.bookkeeper;

import com.google.common.collect.MapMaker;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.offload.TieredStorage;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.bookkeeper.mledger.ManagedLedger;

/**
 * Finds the entries of a topic that its managed ledger has not counted: their writes failed, but a bookie stored them, and the writer could not
 * close the ledger. Consumers read each ledger to its end, so the transaction buffer has to know these entries too.
 *
 * <p>An offloaded ledger is counted only when a read opens it. Otherwise a load would need objects that a stock broker never downloads.
 */
record UncountedEntries(ManagedLedger topic, LedgerOpener opener) {

    private static final int LEDGERS_AT_ONCE = 32;

    /** The counts that reads have raised, by ledger. A replay that reopens its log can stand among those entries. */
    private static final Map<ManagedLedger, Map<Long, Long>> FOUND_BY_READS =
            new MapMaker().weakKeys().makeMap();

    static void remember(ManagedLedger topic, long ledger, long entries) {
        FOUND_BY_READS
                .computeIfAbsent(topic, first -> new ConcurrentHashMap<>())
                .put(ledger, entries);
    }

    /** The ledgers of the topic, with all entries of those from {@code firstLedger} on. Reads the metadata of each of them. */
    CompletableFuture<LedgerChain> chain(long firstLedger) {
        LogPosition confirmed = Positions.fromManagedLedger(topic.getLastConfirmedEntry());
        Map<Long, Long> found = FOUND_BY_READS.getOrDefault(topic, Map.of());
        List<Ledger> listed = StoredMetadata.FORMAT.ledgers(topic).stream()
                .map(ledger -> LedgerChain.withAtLeast(found.getOrDefault(ledger.id(), 0L), ledger))
                .toList();
        // The topic may be writing to its last ledger, which must not be fenced.
        long lastLedger = listed.stream().mapToLong(Ledger::id).max().orElse(-1);
        return Stages.forEach(
                        listed,
                        LEDGERS_AT_ONCE,
                        ledger -> ledger.id() >= firstLedger && ledger.id() < lastLedger && isOnBookies(ledger)
                                ? recount(ledger)
                                : CompletableFuture.completedFuture(ledger))
                .thenApply(ledgers -> LedgerChain.of(topic, end(ledgers, confirmed), ledgers));
    }

    private boolean isOnBookies(Ledger ledger) {
        return TieredStorage.preferredCopy(ledger, opener.config()).isEmpty();
    }

    /** Never lowers the count: a loss is reported by the read that needs the entries. */
    private CompletableFuture<Ledger> recount(Ledger ledger) {
        return Stages.classified(
                        Stages.orElse(opener.recoverEntryCount(ledger.id()), FailureClassifier::isLoss, 0L),
                        FailureContext.of(topic.getName(), "find the last entry of ledger " + ledger.id()))
                .thenApply(stored -> LedgerChain.withAtLeast(stored, ledger));
    }

    private static LogPosition end(List<Ledger> ledgers, LogPosition confirmed) {
        return ledgers.stream()
                .filter(ledger -> ledger.id() == confirmed.ledgerId())
                .map(ledger -> new LogPosition(ledger.id(), ledger.entries() - 1))
                .filter(last -> last.isAfter(confirmed))
                .findFirst()
                .orElse(confirmed);
    }
}
