package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.TopicApprovals;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.topics.Cursors;
import io.ackrecovery.pulsar.topics.StockBatchReads;
import io.ackrecovery.pulsar.topics.Topics;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.Consumer;
import org.apache.pulsar.broker.service.Dispatcher;
import org.apache.pulsar.broker.service.persistent.PersistentDispatcherSingleActiveConsumer;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.compaction.Compactor;

/**
 * Leads the readers of one topic past the entries that a repair or a skip has given up. Thread-safe.
 *
 * <p>Before each read, a dispatcher asks the transaction buffer how far it may read, and holds its own lock. That lock
 * shows which cursor is about to read, so new subscriptions, seeks and the compactor are covered too. Under it, this
 * class takes only the locks of that cursor, as the dispatcher does when it acknowledges a marker.
 *
 * @param watched the cursors for which {@link #acknowledgeWithNextMessage} is scheduled
 */
record TopicReaders(PersistentTopic topic, Losses losses, Set<ManagedCursor> watched) {

    /** A subscription stores a limited number of acknowledged ranges, and can pause at that limit. */
    private static final int MAX_RANGES_IN_ADVANCE = 100;

    private ManagedLedger ledgers() {
        return topic.getManagedLedger();
    }

    /** Whether the topic still lists a ledger with entries that are gone. */
    boolean canMeetLoss() {
        return !losses.gone().isEmpty() && damagedLedgers().findAny().isPresent();
    }

    private Stream<Long> damagedLedgers() {
        return losses.gone().keySet().stream().filter(ledgers().getLedgersInfo()::containsKey);
    }

    /**
     * Acknowledges the lost entries for deduplication and replicators, which read without a dispatcher. Where it is
     * harmless, it does so for subscriptions too, so that their backlog and expiry do not wait for a consumer.
     */
    void acknowledgeInAdvance() {
        readNoAcknowledgedEntries();
        boolean includesSubscriptions = !Topics.isReplicated(topic)
                && cursors().noneMatch(TopicReaders::isCompactor)
                && damagedLedgers()
                                .flatMap(losses::goneEntries)
                                .filter(entry -> !losses.isGone(entry.next()))
                                .count()
                        <= MAX_RANGES_IN_ADVANCE;
        cursors()
                .filter(cursor -> includesSubscriptions
                        || (hasBuckets(cursor) && mayPass(cursor))
                        || isReplicator(cursor)
                        || PersistentTopic.isDedupCursorName(cursor.getName()))
                .toList()
                .forEach(cursor -> damagedLedgers()
                        .filter(ledger ->
                                ledger >= cursor.getMarkDeletedPosition().getLedgerId())
                        .filter(ledger -> !isReplicator(cursor) || !wouldStall(cursor, ledger))
                        .sorted()
                        .forEach(ledger -> Cursors.delete(
                                cursor,
                                losses.goneEntries(ledger)
                                        .map(Positions::toManagedLedger)
                                        .toList())));
    }

    /**
     * Whether a replicator can still run into a skipped ledger. Pulsar opens a ledger before it leaves out acknowledged
     * entries, and a replicator of 4.0.8 never reads again after a failure. Unless its cursor then stands at the loss, no
     * diagnosis shows why.
     */
    private boolean wouldStall(ManagedCursor replicator, long ledger) {
        return TopicApprovals.hasAnyFrom(ledgers(), ledger)
                && losses.isGone(new LogPosition(ledger, 0))
                && readableFrom(existingFrom(replicator.getMarkDeletedPosition().getNext()))
                                .getLedgerId()
                        < ledger;
    }

    /** Whether the subscription has stored positions of delayed messages, which it reads without asking the buffer. */
    private static boolean hasBuckets(ManagedCursor cursor) {
        return Stream.ofNullable(cursor.getCursorProperties())
                .flatMap(all -> all.keySet().stream())
                .anyMatch(key -> key.startsWith("#pulsar.internal.delayed.bucket"));
    }

    /** Turns off batch reads, with which Pulsar 5.0.2 also reads short runs of acknowledged entries. */
    private void readNoAcknowledgedEntries() {
        StockBatchReads.turnOff(ledgers());
    }

    /**
     * Moves the cursor of the calling dispatcher past the lost entries at which it stands, and returns how far it can
     * read without meeting others. Returns {@code max} to any other caller.
     */
    Position prepareRead(Position max) {
        return caller().filter(subscription -> mayPass(subscription.getCursor()))
                .flatMap(subscription -> nextGone(pass(subscription)))
                .map(ledgers()::getPreviousPosition)
                .filter(last -> last.compareTo(max) < 0)
                .orElse(max);
    }

    boolean passes(ManagedCursor cursor, Position entry) {
        return isGone(entry) && mayPass(cursor);
    }

    private Optional<PersistentSubscription> caller() {
        return topic.getSubscriptions().values().stream()
                .filter(subscription -> {
                    Dispatcher dispatcher = StockInternals.dispatcher(subscription);
                    return dispatcher != null && Thread.holdsLock(dispatcher);
                })
                .findAny();
    }

    /** False if Pulsar may pass the subscription's position to a Pulsar cluster that still has the messages. */
    private boolean mayPass(ManagedCursor cursor) {
        return !cursor.isDurable() || isCompactor(cursor) || !Topics.isReplicated(topic);
    }

    /** Returns the position from which the subscription next reads the topic's own ledgers. */
    private Position pass(PersistentSubscription subscription) {
        ManagedCursor cursor = subscription.getCursor();
        Optional<Position> horizon = horizon().filter(any -> readsCompacted(subscription));
        if (horizon.isPresent() && cursor.getReadPosition().compareTo(horizon.get()) <= 0) {
            return horizon.get().getNext();
        }
        Position first = existingFrom(cursor.getReadPosition());
        Position next = readableFrom(first);
        if (!isGone(first)) {
            return next;
        }
        // An acknowledgement would move the compactor's horizon.
        if (cursor.isDurable() && !isCompactor(cursor)) {
            if (horizon.isEmpty() || !isUntouchedAt(cursor, first)) {
                acknowledge(cursor, first);
            } else if (watched.add(cursor)) {
                acknowledgeWithNextMessage(subscription);
            }
        }
        cursor.seek(next);
        return next;
    }

    /** Whether Pulsar takes the subscription for a new one, and so delivers the compacted ledger again after a load. */
    private boolean isUntouchedAt(ManagedCursor cursor, Position first) {
        Position markDelete = cursor.getMarkDeletedPosition();
        return markDelete.getEntryId() < 0 && existingFrom(markDelete).equals(first);
    }

    /**
     * Acknowledges the lost entries at the start of a subscription once its consumer has acknowledged the message after
     * them. Any earlier, a consumer that fails would miss compacted keys. Pulsar has no event for an acknowledgement, so
     * this looks at the cursor each second while a consumer is connected.
     */
    private void acknowledgeWithNextMessage(PersistentSubscription subscription) {
        Runnable look = () -> {
            ManagedCursor cursor = subscription.getCursor();
            watched.remove(cursor);
            boolean isConnected = readsCompacted(subscription);
            Position first = existingFrom(cursor.getMarkDeletedPosition());
            if (isGone(first) && isUntouchedAt(cursor, first) && mayPass(cursor)) {
                if (cursor.isMessageDeleted(readableFrom(first))) {
                    acknowledge(cursor, first);
                } else if (isConnected && watched.add(cursor)) {
                    acknowledgeWithNextMessage(subscription);
                }
            }
        };
        topic.getBrokerService().getPulsar().getExecutor().schedule(look, 1, TimeUnit.SECONDS);
    }

    /** Acknowledges the run of lost entries that begins at this entry. */
    private void acknowledge(ManagedCursor cursor, Position first) {
        Cursors.delete(
                cursor,
                Stream.iterate(first, this::isGone, entry -> existingFrom(entry.getNext()))
                        .toList());
    }

    /** Passes the run of lost entries that begins at this entry, if there is one. */
    private Position readableFrom(Position entry) {
        Position next = entry;
        while (isGone(next)) {
            next = existingFrom(Positions.toManagedLedger(losses.skipGone(Positions.fromManagedLedger(next))));
        }
        return next;
    }

    /** The first entry at or after this position, or the end of the topic. Never goes back. */
    private Position existingFrom(Position position) {
        Position before = PositionFactory.create(position.getLedgerId(), Math.max(0, position.getEntryId()) - 1);
        return Collections.max(List.of(position, ledgers().getNextValidPosition(before)));
    }

    private Optional<Position> nextGone(Position from) {
        return damagedLedgers()
                .filter(ledger -> ledger >= from.getLedgerId())
                .map(ledger -> PositionFactory.create(
                        ledger,
                        losses.nextGone(new LogPosition(ledger, ledger == from.getLedgerId() ? from.getEntryId() : 0))))
                .filter(this::isGone)
                .min(Comparator.naturalOrder());
    }

    /**
     * Whether a message of a transaction must not be delivered, because its recovery has not seen it. A compacted ledger
     * has only committed messages, so its copy is delivered.
     */
    boolean hides(Position message) {
        if (!losses.isUnknown(Positions.fromManagedLedger(message))) {
            return false;
        }
        return horizon().filter(last -> message.compareTo(last) <= 0).isEmpty()
                || !caller().map(TopicReaders::readsCompacted).orElseGet(() -> isGone(message));
    }

    boolean isGone(Position entry) {
        return losses.isGone(Positions.fromManagedLedger(entry));
    }

    /** The compacted ledger replaces the entries up to this position. Pulsar's own service answers at once. */
    private Optional<Position> horizon() {
        return Optional.ofNullable(topic.getTopicCompactionService())
                .map(service -> service.getLastCompactedPosition()
                        .exceptionally(unknown -> PositionFactory.LATEST)
                        .getNow(PositionFactory.LATEST));
    }

    private static boolean readsCompacted(PersistentSubscription subscription) {
        return StockInternals.dispatcher(subscription) instanceof PersistentDispatcherSingleActiveConsumer single
                && Optional.ofNullable(single.getActiveConsumer())
                        .filter(Consumer::readCompacted)
                        .isPresent();
    }

    private Stream<ManagedCursor> cursors() {
        return StreamSupport.stream(ledgers().getCursors().spliterator(), false);
    }

    private boolean isReplicator(ManagedCursor cursor) {
        return Topics.isReplicator(topic, cursor);
    }

    static boolean isCompactor(ManagedCursor cursor) {
        return cursor.getName().equals(Compactor.COMPACTION_SUBSCRIPTION);
    }
}
