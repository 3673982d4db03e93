package io.ackrecovery.log.bookkeeper;

import com.google.common.collect.MapMaker;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.internal.loss.Losses;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.impl.MetaStore;

/**
 * Finds the {@link PendingAckLog#missingLedgers} that a managed ledger has removed from its list on opening.
 * Thread-safe.
 */
public final class MissingLedgers {

    /**
     * By log, what this process has seen before it opened the log. An open can fail after it has changed the list, and
     * the next one would then find nothing.
     */
    private static final Map<MetaStore, Map<String, List<Long>>> UNREPORTED =
            new MapMaker().weakKeys().makeMap();

    private MissingLedgers() {}

    static void remember(MetaStore store, String log, long ledger) {
        UNREPORTED
                .computeIfAbsent(store, first -> new ConcurrentHashMap<>())
                .merge(
                        log,
                        List.of(ledger),
                        (earlier, next) -> Stream.concat(earlier.stream(), next.stream())
                                .distinct()
                                .toList());
    }

    static List<Long> remembered(MetaStore store, String log) {
        return UNREPORTED.getOrDefault(store, Map.of()).getOrDefault(log, List.of());
    }

    static void forget(MetaStore store, String log) {
        Map<String, List<Long>> logs = UNREPORTED.get(store);
        if (logs != null) {
            logs.remove(log);
        }
    }

    /**
     * The ledgers that a topic has lost although its snapshot shows entries in them, in order. Trimming removes only the
     * first ledgers, so it never leaves one out between two others.
     *
     * @param position of the snapshot; it can also lie before the first entry of a ledger that stayed empty
     * @param markers the ledgers with the snapshot's abort markers
     */
    public static List<Long> ofSnapshot(LogPosition position, Stream<Long> markers, NavigableSet<Long> listed) {
        return Stream.concat(markers, position.entryId() < 0 ? Stream.empty() : Stream.of(position.ledgerId()))
                .distinct()
                .filter(ledger ->
                        !listed.contains(ledger) && listed.lower(ledger) != null && listed.higher(ledger) != null)
                .sorted()
                .toList();
    }

    /**
     * The ledgers that a topic has lost although a cursor still needs them, in order. Unlike {@link #ofSnapshot}, this
     * needs no earlier ledger: Pulsar trims a ledger only after each durable cursor has stored a position at its end.
     *
     * <p>A cursor before the first entry of a ledger proves nothing. A seek to the earliest message of an idle topic
     * stores that position in a ledger that is already trimmed. A seek to a message of a consumed ledger can also race
     * with the trim of that ledger. Stored positions cannot tell that from a loss, so these ledgers only may be lost.
     *
     * @param entries positions that the snapshot shows
     * @param cursors the mark-delete positions of the cursors that keep ledgers from being trimmed
     */
    public static List<Long> aheadOfCursors(
            Stream<LogPosition> entries, List<LogPosition> cursors, NavigableSet<Long> listed) {
        Optional<LogPosition> slowest =
                cursors.stream().filter(cursor -> cursor.entryId() >= 0).min(Comparator.naturalOrder());
        return entries.filter(entry ->
                        entry.entryId() >= 0 && slowest.filter(entry::isAfter).isPresent())
                .map(LogPosition::ledgerId)
                .distinct()
                .filter(ledger -> !listed.contains(ledger) && listed.higher(ledger) != null)
                .sorted()
                .toList();
    }

    /** Those that a replay after {@code start} would have read, and that it does not report as skipped or given up. */
    public static List<Long> inReplay(Collection<Long> missing, LogPosition start, Set<Long> abandoned, Losses losses) {
        return missing.stream()
                .filter(ledger -> ledger >= start.ledgerId() && !abandoned.contains(ledger) && !losses.concerns(ledger))
                .sorted()
                .toList();
    }
}
