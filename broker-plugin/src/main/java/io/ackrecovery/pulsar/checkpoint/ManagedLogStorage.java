package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLog;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.store.record.TopicPosition;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.bookkeeper.mledger.AsyncCallbacks.AddEntryCallback;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.jspecify.annotations.Nullable;

/**
 * A log in a broker's managed ledger.
 *
 * @param subscription the cursor on the topic
 * @param maxMessageSize the broker's, from which it derives the frame size for bookies
 * @param trimIndex that of Pulsar's store, from positions in the topic to positions in the log
 * @param beforeTrim see {@link ManagedLedgerLog#over}
 * @param losses the entries that the replay has left out
 */
public record ManagedLogStorage(
        LogParts log,
        ManagedCursor subscription,
        int maxMessageSize,
        Map<Position, Position> trimIndex,
        Consumer<LogPosition> beforeTrim,
        Supplier<Losses> losses)
        implements LogStorage {
    private static final int MAX_ENTRY_BYTES = 1024 * 1024;

    @Override
    public String name() {
        return log.managedLedger().getName();
    }

    @Override
    public long entries() {
        return log.cursor().getNumberOfEntriesInBacklog(false);
    }

    @Override
    public LogPosition markDelete() {
        return Positions.fromManagedLedger(log.cursor().getMarkDeletedPosition());
    }

    @Override
    public LogPosition last() {
        return Positions.fromManagedLedger(log.managedLedger().getLastConfirmedEntry());
    }

    @Override
    public int maxEntryBytes() {
        return Math.min(MAX_ENTRY_BYTES, maxMessageSize / 2);
    }

    @Override
    public PendingAckLog reader() {
        return ManagedLedgerLog.asOfNow(log, Set.of(), losses.get(), beforeTrim);
    }

    @Override
    public CompletableFuture<LogPosition> append(byte[] entry) {
        CompletableFuture<LogPosition> appended = new CompletableFuture<>();
        AddEntryCallback callback = new AddEntryCallback() {
            @Override
            public void addComplete(Position position, ByteBuf data, @Nullable Object context) {
                appended.complete(Positions.fromManagedLedger(position));
            }

            @Override
            public void addFailed(ManagedLedgerException failure, @Nullable Object context) {
                // Otherwise the managed ledger would refuse the next acknowledgement too.
                log.managedLedger().readyToCreateNewLedger();
                appended.completeExceptionally(failure);
            }
        };
        log.managedLedger().asyncAddEntry(entry, callback, null);
        return appended;
    }

    @Override
    public Set<LogPosition> trimMarks() {
        return trimIndex.values().stream().map(Positions::fromManagedLedger).collect(Collectors.toSet());
    }

    @Override
    public void moveTrimMarks(UnaryOperator<LogPosition> move) {
        trimIndex.replaceAll((acked, mark) -> Positions.toManagedLedger(move.apply(Positions.fromManagedLedger(mark))));
    }

    @Override
    public CompletionStage<Void> trim(LogPosition upTo) {
        return reader().trim(upTo);
    }

    @Override
    public CompletableFuture<TopicPosition> rewindPosition() {
        ManagedLedger topic = subscription.getManagedLedger();
        String storageClass = log.managedLedger().getConfig().getStorageClassName();
        if (!Objects.equals(storageClass, topic.getConfig().getStorageClassName())) {
            // The topic may have another metadata store.
            return CompletableFuture.completedFuture(TopicPosition.EARLIEST);
        }
        return new StoredMetadata(log.metaStore(), log.client(), topic.getConfig())
                .rewindPosition(topic.getName(), subscription.getName())
                .thenApply(stored -> new TopicPosition(stored.ledgerId(), stored.entryId()));
    }
}
