package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.ReadLoop;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.ArrayList;
import java.util.List;
import org.apache.bookkeeper.client.api.LedgerMetadata;

/** Decides what {@link EarlyReads} request: about as much as arrives in the round trips of an open. */
final class EarlyPlan {

    static final int MAX_ENTRIES = ReadLoop.ENTRIES;
    static final int MAX_LEDGERS = 8;

    /** Of payloads, by the averages of their ledgers. Many opens that hang must leave the budget to other logs. */
    static final int MAX_BYTES = 256 << 10;

    /** @param end the first entry that is not read */
    record Span(Ledger ledger, long first, long end) {}

    private EarlyPlan() {}

    /**
     * The listed ledgers that are closed and have entries. A list has no count for its last ledger.
     *
     * @param last the metadata of that ledger
     */
    static List<Ledger> closed(List<Ledger> listed, LedgerMetadata last) {
        return listed.stream()
                .map(ledger -> ledger.id() == last.getLedgerId() ? counted(ledger, last) : ledger)
                .filter(ledger -> ledger.entries() > 0)
                .toList();
    }

    private static Ledger counted(Ledger listed, LedgerMetadata last) {
        long entries = last.isClosed() ? last.getLastEntryId() + 1 : 0;
        return new Ledger(listed.id(), entries, last.getLength(), listed.closedAt(), listed.offloaded());
    }

    /** Consecutive entries after the position. They end before a ledger that may have to be read from tiered storage. */
    static List<Span> spans(List<Ledger> closed, LogPosition markDelete) {
        List<Span> spans = new ArrayList<>();
        long entriesLeft = MAX_ENTRIES;
        long bytesLeft = MAX_BYTES;
        for (Ledger ledger : closed) {
            if (!LedgerChain.hasEntriesAfter(ledger, markDelete)) {
                continue;
            }
            long first = ledger.id() == markDelete.ledgerId() ? markDelete.entryId() + 1 : 0;
            long each = Math.max(1, ledger.bytes() / ledger.entries());
            long count = Math.min(ledger.entries() - first, Math.min(entriesLeft, bytesLeft / each));
            if (count == 0 || ledger.offloaded().isPresent()) {
                break;
            }
            spans.add(new Span(ledger, first, first + count));
            if (first + count < ledger.entries() || spans.size() == MAX_LEDGERS) {
                break;
            }
            entriesLeft -= count;
            bytesLeft -= count * each;
        }
        return spans;
    }
}
