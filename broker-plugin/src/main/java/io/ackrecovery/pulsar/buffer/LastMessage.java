package io.ackrecovery.pulsar.buffer;

import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.AsyncCallbacks.ReadEntryCallback;
import org.apache.bookkeeper.mledger.Entry;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.protocol.Commands;
import org.apache.pulsar.common.protocol.Markers;
import org.jspecify.annotations.Nullable;

/**
 * Gives a topic its last deliverable message, for which readers, table views and the compactor ask first. Pulsar would
 * search backwards through the lost entries. Thread-safe.
 */
final class LastMessage {

    private record Search(Position start, CompletableFuture<Position> result) {}

    private final PersistentTopic topic;
    private final Predicate<Position> isGone;

    /** All transactions before its start have ended, so its result holds until the topic's max read position moves. */
    private volatile @Nullable Search latest;

    LastMessage(PersistentTopic topic, Predicate<Position> isGone) {
        this.topic = topic;
        this.isGone = isGone;
    }

    /** Never fails, so Pulsar reports an unreadable entry itself. */
    CompletableFuture<Void> find() {
        Position start = topic.getMaxReadPosition();
        Search search = latest;
        if (search == null || !search.start().equals(start) || search.result().isCompletedExceptionally()) {
            search = new Search(start, new CompletableFuture<>());
            searchBackFrom(start, search.result());
            latest = search;
        }
        return search.result().thenAccept(topic::updateLastDispatchablePosition).exceptionally(unreadable -> null);
    }

    private void searchBackFrom(Position start, CompletableFuture<Position> last) {
        ManagedLedger ledgers = topic.getManagedLedger();
        Position position = Stream.iterate(start, ledgers::getPreviousPosition)
                .filter(isGone.negate())
                .findFirst()
                .orElseThrow();
        if (position.getEntryId() < 0 || !ledgers.getLedgersInfo().containsKey(position.getLedgerId())) {
            last.complete(position);
            return;
        }
        ReadEntryCallback callback = new ReadEntryCallback() {
            @Override
            public void readEntryComplete(Entry entry, @Nullable Object context) {
                try {
                    if (isDeliverable(entry)) {
                        last.complete(position);
                    } else {
                        // Cached entries would otherwise deepen the stack.
                        topic.getBrokerService()
                                .getPulsar()
                                .getExecutor()
                                .execute(() -> searchBackFrom(ledgers.getPreviousPosition(position), last));
                    }
                } catch (RuntimeException malformed) {
                    last.completeExceptionally(malformed);
                } finally {
                    entry.release();
                }
            }

            @Override
            public void readEntryFailed(ManagedLedgerException failure, @Nullable Object context) {
                last.completeExceptionally(failure);
            }
        };
        ledgers.asyncReadEntry(position, callback, null);
    }

    private boolean isDeliverable(Entry entry) {
        MessageMetadata message = Commands.parseMessageMetadata(entry.getDataBuffer());
        return !Markers.isServerOnlyMarker(message)
                && !(message.hasTxnidMostBits()
                        && message.hasTxnidLeastBits()
                        && topic.isTxnAborted(
                                new TxnID(message.getTxnidMostBits(), message.getTxnidLeastBits()),
                                entry.getPosition()));
    }
}
