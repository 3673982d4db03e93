package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.MissingLedgers;
import io.ackrecovery.log.bookkeeper.Positions;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.ShadowManagedLedgerImpl;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;

/** Compares a snapshot with the ledgers and cursors of its topic. Makes no remote call. */
final class SnapshotGaps {

    private SnapshotGaps() {}

    /** The ledgers in which the snapshot shows entries, and which the topic no longer lists although no trim took them. */
    static List<Long> of(PersistentTopic topic, Position snapshot, Collection<Position> markers) {
        NavigableSet<Long> listed = topic.getManagedLedger().getLedgersInfo().navigableKeySet();
        // The cursors are read after the list, so that none is older than a trim that the list shows.
        List<LogPosition> unlisted = Stream.concat(Stream.of(snapshot), markers.stream())
                .filter(entry -> !listed.contains(entry.getLedgerId()))
                .map(Positions::fromManagedLedger)
                .toList();
        if (unlisted.isEmpty()) {
            return List.of();
        }
        return Stream.of(
                        MissingLedgers.ofSnapshot(
                                Positions.fromManagedLedger(snapshot),
                                markers.stream().map(Position::getLedgerId),
                                listed),
                        MissingLedgers.aheadOfCursors(unlisted.stream(), cursorsThatStopTrims(topic), listed))
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /**
     * The source of a shadow topic trims without regard to it, and so does a topic that has not yet recovered its
     * cursors. In a compacted topic, a subscription can seek into ledgers that are trimmed, and the compactor itself does.
     */
    private static List<LogPosition> cursorsThatStopTrims(PersistentTopic topic) {
        ManagedLedger ledgers = topic.getManagedLedger();
        if (ledgers instanceof ShadowManagedLedgerImpl || ledgers.getConfig().isLazyCursorRecovery()) {
            return List.of();
        }
        List<ManagedCursor> durable = StreamSupport.stream(ledgers.getCursors().spliterator(), false)
                .filter(ManagedCursor::isDurable)
                .toList();
        if (durable.stream().anyMatch(TopicReaders::isCompactor)) {
            return List.of();
        }
        return durable.stream()
                .map(cursor -> Positions.fromManagedLedger(cursor.getMarkDeletedPosition()))
                .toList();
    }
}
