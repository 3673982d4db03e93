package io.ackrecovery.cli.inspect;

import io.ackrecovery.operations.survey.LedgerFacts;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Report of one ledger.
 *
 * @param state state in the metadata, or {@code gone}
 * @param entries null if unknown, for example for an open ledger
 * @param bytes null if unknown
 * @param bookies ensembles by the first entry that they store
 * @param created null if unknown
 * @param closed null if unknown or not closed
 */
record LedgerReport(
        long id,
        String state,
        Long entries,
        Long bytes,
        int copies,
        Map<Long, List<String>> bookies,
        String created,
        String closed,
        boolean offloaded) {

    static LedgerReport of(LedgerFacts facts) {
        return new LedgerReport(
                facts.id(),
                facts.state().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                facts.entries() < 0 ? null : (Long) facts.entries(),
                facts.bytes() < 0 ? null : (Long) facts.bytes(),
                facts.copies(),
                facts.ensembles(),
                facts.created().map(Instant::toString).orElse(null),
                facts.closed().map(Instant::toString).orElse(null),
                facts.offloaded());
    }
}
