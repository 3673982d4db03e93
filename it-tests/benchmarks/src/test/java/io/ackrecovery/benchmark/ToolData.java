package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Parallel;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TopicWriter;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry.TransactionMetadataOp;

/** Writes topics and logs straight to the bookies, while no broker has them loaded. Blocking. */
final class ToolData {
    static final String SUBSCRIPTION = "s";
    static final int WHOLE_LEDGER = 50_000;

    private static final int WRITERS = 64;
    private static final int FIRST_NUMBER = 1_000;

    /** The work for one of several numbers. */
    interface Job {
        void run(int number) throws Exception;
    }

    private final ToolCluster cluster;
    private final PulsarService broker;
    private List<String> topics = List.of();
    private long nextNumber = FIRST_NUMBER;
    private boolean hasCoordinator;

    ToolData(ToolCluster cluster) {
        this.cluster = cluster;
        broker = cluster.broker;
    }

    static void inParallel(int count, Job job) throws Exception {
        Parallel.call(
                WRITERS,
                IntStream.range(0, count)
                        .<Callable<Boolean>>mapToObj(number -> () -> {
                            job.run(number);
                            return true;
                        })
                        .toList());
    }

    /** The topics of {@code public/many}, which several groups share. Every tenth has a pending-ack log. */
    List<String> manyTopics() throws Exception {
        if (topics.isEmpty()) {
            String prefix = cluster.createNamespace("many");
            topics = IntStream.range(0, cluster.scaled(100))
                    .mapToObj(number -> prefix + "topic" + number)
                    .toList();
            inParallel(topics.size(), number -> {
                List<Position> messages = writeTopic(topics.get(number), 10, List.of(SUBSCRIPTION));
                if (number % 10 == 0) {
                    writeEndedLog(topics.get(number), messages.get(1));
                }
            });
        }
        return topics;
    }

    /** Writes a topic that had transactions, and returns the positions of its messages. */
    List<Position> writeTopic(String topic, int messages, List<String> subscriptions) throws Exception {
        TopicName name = TopicName.get(topic);
        ManagedLedger log = broker.getDefaultManagedLedgerFactory()
                .open(
                        name.getPersistenceNamingEncoding(),
                        broker.getBrokerService().getManagedLedgerConfig(name).get(1, TimeUnit.MINUTES));
        ByteBuf message = TopicWriter.message(null, 20);
        try {
            log.setProperty("ackRecoveryTransactions", "true");
            for (String subscription : subscriptions) {
                log.openCursor(subscription, InitialPosition.Earliest);
            }
            return SubscriptionLogs.addAll(
                    log, Stream.generate(() -> ByteBufUtil.getBytes(message)).limit(messages));
        } finally {
            message.release();
            log.close();
        }
    }

    List<Position> writeLog(String topic, String subscription, int entriesPerLedger, Stream<byte[]> entries)
            throws Exception {
        return SubscriptionLogs.write(broker, topic, subscription, entriesPerLedger, entries);
    }

    /** A log in which no transaction is open. */
    void writeEndedLog(String topic, Position message) throws Exception {
        TxnId transaction = new TxnId(0, 1);
        writeLog(topic, SUBSCRIPTION, WHOLE_LEDGER, Stream.of(ack(transaction, message), abort(transaction)));
    }

    /**
     * Writes a topic whose transactions hang: each has acknowledged a message after its commit, which is in the same log.
     * Their coordinator is loaded, and no longer has them.
     */
    List<TxnId> writeLateAcks(String topic, int count) throws Exception {
        loadCoordinator();
        List<Position> messages = writeTopic(topic, 2 * count + 1, List.of(SUBSCRIPTION));
        List<TxnId> transactions = new ArrayList<>();
        List<byte[]> entries = new ArrayList<>();
        // The first message stays unacknowledged, so that the log is not trimmed. The first transaction passes Pulsar's
        // handle, which on 5.0 would forget a late acknowledgement.
        TxnId aborted = new TxnId(0, nextNumber++);
        entries.add(ack(aborted, messages.get(0)));
        entries.add(PendingAckRecordFormat.encode(new PendingAckRecord.Abort(aborted, AckType.INDIVIDUAL)));
        for (int i = 0; i < count; i++) {
            TxnId transaction = new TxnId(0, nextNumber++);
            transactions.add(transaction);
            entries.add(ack(transaction, messages.get(2 * i + 1)));
            entries.add(PendingAckRecordFormat.encode(new PendingAckRecord.Commit(transaction, AckType.INDIVIDUAL)));
            entries.add(ack(transaction, messages.get(2 * i + 2)));
        }
        writeLog(topic, SUBSCRIPTION, WHOLE_LEDGER, entries.stream());
        return transactions;
    }

    /** Loads coordinator 0, with a counter above all ids of the benchmark. */
    private void loadCoordinator() throws Exception {
        if (!hasCoordinator) {
            TransactionMetadataEntry last = begin(new TxnId(0, 1_000_000), System.currentTimeMillis());
            Coordinators.write(broker, 0, WHOLE_LEDGER, Stream.of(last.toByteArray()));
            Coordinators.of(broker).load(0);
            hasCoordinator = true;
        }
    }

    /** The first record of a transaction in its coordinator's log. Its timeout is a day. */
    static TransactionMetadataEntry begin(TxnId transaction, long time) {
        return record(TransactionMetadataOp.NEW, transaction, time)
                .setStartTime(time)
                .setTimeoutMs(Duration.ofDays(1).toMillis());
    }

    static TransactionMetadataEntry record(TransactionMetadataOp operation, TxnId transaction, long time) {
        return new TransactionMetadataEntry()
                .setMetadataOp(operation)
                .setTxnidMostBits(transaction.mostBits())
                .setTxnidLeastBits(transaction.leastBits())
                .setMaxLocalTxnId(transaction.leastBits())
                .setLastModificationTime(time);
    }

    static byte[] ack(TxnId transaction, Position message) {
        return PendingAckRecordFormat.encode(new PendingAckRecord.IndividualAck(
                transaction, List.of(new AckedPosition(message.getLedgerId(), message.getEntryId()))));
    }

    static byte[] abort(TxnId transaction) {
        return PendingAckRecordFormat.encode(new PendingAckRecord.Abort(transaction, AckType.INDIVIDUAL));
    }

    /** Deletes the second of the ledgers that have these entries. */
    void loseSecondLedger(List<Position> entries) throws Exception {
        broker.getBookKeeperClient()
                .deleteLedger(entries.stream()
                        .map(Position::getLedgerId)
                        .distinct()
                        .toList()
                        .get(1));
    }
}
