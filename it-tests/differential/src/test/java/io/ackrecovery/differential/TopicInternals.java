package io.ackrecovery.differential;

import io.ackrecovery.it.support.Interception;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;

/** What a driver needs of a loaded topic inside the broker. Uses only classes of Pulsar. Blocking. */
record TopicInternals(PersistentTopic topic) {

    private static final String SUBSCRIPTION = "sub";

    /** Only its cursor is used. A dispatcher would acknowledge aborted messages, and so hide a forgotten abort. */
    void subscribe() throws Exception {
        Wait.get(topic.createSubscription(SUBSCRIPTION, InitialPosition.Earliest, false, Map.of()));
    }

    void acknowledgeUpTo(Position position) throws Exception {
        ManagedCursor cursor = topic.getSubscription(SUBSCRIPTION).getCursor();
        if (position.compareTo(cursor.getMarkDeletedPosition()) > 0) {
            cursor.markDelete(position);
        }
    }

    /** Whether transactional messages are written at once, and not queued. */
    boolean isReady() {
        return buffer().checkIfReady();
    }

    /** Whether the recovery waits for an operator. */
    boolean isStopped() {
        return buffer().checkIfTBRecoverCompletely().isCompletedExceptionally()
                && !buffer().getTransactionBufferFuture().isDone()
                && !topic.isClosingOrDeleting();
    }

    /** Throws unless the recovery completes. */
    void awaitRecovery() throws Exception {
        Wait.until(
                "the buffer is recovered",
                () -> buffer().checkIfTBRecoverCompletely().isDone() || topic.isClosingOrDeleting());
        buffer().checkIfTBRecoverCompletely().getNow(null);
        if (topic.isClosingOrDeleting()) {
            throw new IOException("the topic was closed");
        }
    }

    boolean isBelowLowWaterMark(TxnID transaction) throws Exception {
        return ((Map<?, ?>) field("lowWaterMarks")).get(transaction.getMostSigBits()) instanceof Long mark
                && transaction.getLeastSigBits() <= mark;
    }

    /** The end of a transaction is confirmed before the aborts that its low-water mark causes. */
    void awaitAborts() throws Exception {
        Semaphore idle = (Semaphore) field("handleLowWaterMark");
        Wait.until("the low-water mark is applied", () -> {
            synchronized (buffer()) {
                return idle.availablePermits() > 0;
            }
        });
    }

    /** The receipt of a late message comes before the marker with which the plug-in repeats the abort. */
    void awaitMarkers() throws Exception {
        ManagedLedgerImpl log = (ManagedLedgerImpl) topic.getManagedLedger();
        // Each Pulsar line has another return type.
        Executor thread =
                (Executor) ManagedLedgerImpl.class.getMethod("getExecutor").invoke(log);
        // The callback that has sent the receipt may still be running.
        Wait.get(CompletableFuture.runAsync(() -> {}, thread));
        Wait.until(
                "the markers are stored",
                () -> Wait.get(CompletableFuture.supplyAsync(log::getPendingAddEntriesCount, thread)) == 0);
    }

    /** Does what the buffer's timer does. Pulsar declines while it writes a segment. */
    void takeSnapshot() throws Exception {
        AbortedTxnProcessor processor = (AbortedTxnProcessor) field("snapshotAbortedTxnProcessor");
        Wait.until("the snapshot is stored", () -> {
            CompletableFuture<Void> stored;
            synchronized (buffer()) {
                if (!isReady()) {
                    return true;
                }
                stored = processor.takeAbortedTxnsSnapshot(buffer().getMaxReadPosition());
            }
            return Wait.get(stored.handle((none, failure) -> failure == null));
        });
    }

    /** Lifts the retention for one trim. It does nothing if an outage has closed the topic. */
    void trim() throws Exception {
        ManagedLedgerConfig config = topic.getManagedLedger().getConfig();
        long retention = config.getRetentionTimeMillis();
        config.setRetentionTime(0, TimeUnit.MILLISECONDS);
        CompletableFuture<Object> trimmed = new CompletableFuture<>();
        topic.getManagedLedger().trimConsumedLedgersInBackground(trimmed);
        Wait.get(trimmed.exceptionally(closed -> null));
        config.setRetentionTime((int) retention, TimeUnit.MILLISECONDS);
    }

    void unload() throws Exception {
        Internals.awaitIdle(topic.getManagedLedger());
        Wait.get(topic.close(false));
    }

    /** A dispatcher starts its next read after it has sent the entries of the last one. */
    void awaitDispatched(String reader) throws Exception {
        ManagedCursorImpl cursor =
                (ManagedCursorImpl) topic.getSubscription(reader).getCursor();
        ManagedLedger log = topic.getManagedLedger();
        Wait.until("all is dispatched", () -> {
            Position read = cursor.getReadPosition();
            Position next = log.getNextValidPosition(PositionFactory.create(read.getLedgerId(), read.getEntryId() - 1));
            return (!cursor.hasMoreEntries() || next.compareTo(topic.getMaxReadPosition()) > 0)
                    && cursor.hasPendingReadRequest();
        });
    }

    private TopicTransactionBuffer buffer() {
        return (TopicTransactionBuffer) topic.getTransactionBuffer();
    }

    private Object field(String name) throws ReflectiveOperationException {
        return Interception.field(TopicTransactionBuffer.class, name, buffer());
    }
}
