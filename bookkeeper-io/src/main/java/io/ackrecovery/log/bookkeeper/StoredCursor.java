package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.CursorState;
import java.util.BitSet;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The entries that the owner of a log no longer needs, as stored by its cursor. Immutable. */
public final class StoredCursor {

    /** Of a log without a cursor. */
    public static final StoredCursor NONE = at(LogPosition.EARLIEST);

    private final LogPosition markDelete;

    /** The last entry of each range of deleted entries, by the position before the range. */
    private final NavigableMap<LogPosition, LogPosition> deleted;

    private final Map<LogPosition, BitSet> remaining;
    private final Map<String, Long> properties;

    private StoredCursor(
            LogPosition markDelete,
            NavigableMap<LogPosition, LogPosition> deleted,
            Map<LogPosition, BitSet> remaining,
            Map<String, Long> properties) {
        this.markDelete = markDelete;
        this.deleted = deleted;
        this.remaining = remaining;
        this.properties = properties;
    }

    /** Needs all entries after this position. */
    static StoredCursor at(LogPosition markDelete) {
        return new StoredCursor(markDelete, Collections.emptyNavigableMap(), Map.of(), Map.of());
    }

    static StoredCursor of(CursorState state) {
        NavigableMap<LogPosition, LogPosition> deleted = new TreeMap<>();
        state.deleted()
                .forEach(range -> deleted.put(
                        Positions.fromManagedLedger(range.after()), Positions.fromManagedLedger(range.upTo())));
        return new StoredCursor(
                Positions.fromManagedLedger(state.markDelete()),
                deleted,
                state.remaining().entrySet().stream()
                        .collect(Collectors.toMap(
                                entry -> Positions.fromManagedLedger(entry.getKey()), Map.Entry::getValue)),
                state.properties());
    }

    /** {@link LogPosition#EARLIEST} if the log has no cursor. */
    public LogPosition markDelete() {
        return markDelete;
    }

    Optional<Long> property(String name) {
        return Optional.ofNullable(properties.get(name));
    }

    /** The first entry at or after this one that was not deleted individually. Not necessarily an existing position. */
    LogPosition skipDeleted(LogPosition from) {
        Map.Entry<LogPosition, LogPosition> range = deleted.lowerEntry(from);
        return range == null || from.isAfter(range.getValue())
                ? from
                : range.getValue().next();
    }

    /** Whether a whole entry was deleted, individually or by the mark-delete position. */
    public boolean isDeleted(LogPosition entry) {
        return !entry.isAfter(markDelete) || !skipDeleted(entry).equals(entry);
    }

    /** Whether one record of an entry was deleted. Only for entries that still have records. */
    public boolean isDeleted(LogPosition entry, int record) {
        BitSet others = remaining.get(entry);
        return others != null && !others.get(record);
    }
}
