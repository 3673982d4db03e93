package io.ackrecovery.operations.survey;

import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * One ledger of a log, according to the metadata of the managed ledger and of BookKeeper.
 *
 * @param entries number of entries; -1 if not recorded, as for an open ledger
 * @param bytes total size; -1 if not recorded
 * @param state {@link State#GONE} if BookKeeper has no metadata of the ledger
 * @param ensembles the bookies of each ensemble, by the id of the first entry written to them
 * @param copies number of copies of each entry; 0 if unknown
 * @param created creation time, by the clock of the writer; empty if unknown
 * @param closed closing time, by the clock of the writer; empty if unknown, or if the ledger is open
 * @param offloaded whether tiered storage has a copy
 */
public record LedgerFacts(
        long id,
        long entries,
        long bytes,
        State state,
        NavigableMap<Long, List<String>> ensembles,
        int copies,
        Optional<Instant> created,
        Optional<Instant> closed,
        boolean offloaded) {

    /** The states of BookKeeper, and {@code GONE}. */
    public enum State {
        OPEN,
        IN_RECOVERY,
        CLOSED,
        GONE
    }

    public LedgerFacts {
        ensembles = new TreeMap<>(ensembles);
    }

    /** Whether these bookies have all copies of some entry, which is lost without them. */
    public boolean dependsOn(Set<String> bookies) {
        return !offloaded
                && ensembles.values().stream()
                        .anyMatch(ensemble -> IntStream.range(0, ensemble.size())
                                .anyMatch(first -> IntStream.range(0, copies)
                                        .allMatch(copy ->
                                                bookies.contains(ensemble.get((first + copy) % ensemble.size())))));
    }
}
