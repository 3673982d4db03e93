package io.ackrecovery.it.support;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.AsyncCallbacks.AddEntryCallback;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.naming.TopicName;

/** Writes the logs of a broker's subscriptions directly, while the subscriptions are not loaded. Blocking. */
public final class SubscriptionLogs {

    private static final int MAX_PENDING = 2_000;

    private SubscriptionLogs() {}

    /** The name of the log of {@link TransactionClient#SUBSCRIPTION}. */
    public static String name(String topic) {
        return name(topic, TransactionClient.SUBSCRIPTION);
    }

    public static String name(String topic, String subscription) {
        return TopicName.get(MLPendingAckStore.getTransactionPendingAckStoreSuffix(topic, subscription))
                .getPersistenceNamingEncoding();
    }

    /** Writes a new log with ledgers of this size and closes it. The subscription must not have it open. */
    public static List<Position> write(
            PulsarService broker, String topic, String subscription, int entriesPerLedger, Stream<byte[]> entries)
            throws Exception {
        ManagedLedger log = open(
                broker,
                TopicName.get(MLPendingAckStore.getTransactionPendingAckStoreSuffix(topic, subscription)),
                MLPendingAckStore.getTransactionPendingAckStoreCursorName(),
                entriesPerLedger);
        try {
            return addAll(log, entries);
        } finally {
            log.close();
        }
    }

    /** Opens or creates the log of a system topic, with a cursor at its first entry. */
    static ManagedLedger open(PulsarService broker, TopicName topic, String cursor, int entriesPerLedger)
            throws Exception {
        ManagedLedgerConfig config =
                broker.getBrokerService().getManagedLedgerConfig(topic).get(30, TimeUnit.SECONDS);
        config.setMaxEntriesPerLedger(entriesPerLedger);
        ManagedLedger log = broker.getDefaultManagedLedgerFactory().open(topic.getPersistenceNamingEncoding(), config);
        log.openCursor(cursor, InitialPosition.Earliest);
        return log;
    }

    /** Adds entries as fast as the bookies accept them. */
    public static List<Position> addAll(ManagedLedger ledger, Stream<byte[]> entries) throws InterruptedException {
        Semaphore permits = new Semaphore(MAX_PENDING);
        List<CompletableFuture<Position>> added = new ArrayList<>();
        for (byte[] entry : (Iterable<byte[]>) entries::iterator) {
            permits.acquire();
            added.add(add(ledger, entry).whenComplete((position, failure) -> permits.release()));
        }
        return added.stream().map(CompletableFuture::join).toList();
    }

    /** Adds one entry. Calls may overlap. */
    public static CompletableFuture<Position> add(ManagedLedger ledger, byte[] payload) {
        CompletableFuture<Position> answer = new CompletableFuture<>();
        ledger.asyncAddEntry(
                payload,
                new AddEntryCallback() {
                    @Override
                    public void addComplete(Position position, ByteBuf data, Object context) {
                        answer.complete(position);
                    }

                    @Override
                    public void addFailed(ManagedLedgerException failure, Object context) {
                        answer.completeExceptionally(failure);
                    }
                },
                null);
        return answer;
    }
}
