package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.Compactions;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Parallel;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TopicWriter;
import io.ackrecovery.it.support.TransactionClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.admin.LongRunningProcessStatus;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;

/** Writes the topics of {@link FootprintBenchmark}. Blocking. */
final class FootprintTopics {

    private static final String SNAPSHOTS = "persistent://public/default/__transaction_buffer_snapshot";
    private static final int WRITERS = 32;

    private static final int MESSAGES_PER_BATCH = 1_000;

    private FootprintTopics() {}

    /**
     * Creates topics with one message and one subscription, which has this log unless it is empty.
     *
     * @return the ledger of each log, or -1
     */
    static List<Long> write(PulsarService broker, String name, int topics, List<byte[]> log) throws Exception {
        List<Callable<Long>> writes = new ArrayList<>();
        for (int number = 0; number < topics; number++) {
            String topic = ColdStartBenchmark.topic(name, number);
            writes.add(() -> {
                TopicWriter writer = open(broker, topic);
                DirectSubscription.await(writer.topic()
                        .createSubscription(TransactionClient.SUBSCRIPTION, InitialPosition.Earliest, false, null));
                DirectSubscription.await(ColdStartBenchmark.load(broker, topic));
                long ledger = log.isEmpty()
                        ? -1
                        : SubscriptionLogs.write(
                                        broker, topic, TransactionClient.SUBSCRIPTION, log.size() + 1, log.stream())
                                .get(0)
                                .getLedgerId();
                writer.send(null).get(1, TimeUnit.MINUTES);
                return ledger;
            });
        }
        return Parallel.call(log.isEmpty() ? WRITERS : 2, writes);
    }

    /** Creates topics with an open transaction, which 200 tiny messages and two of 5 MB follow. */
    static void writeMessages(PulsarService broker, String name, int topics) throws Exception {
        List<byte[]> messages = new ArrayList<>(Collections.nCopies(200, message(10)));
        messages.addAll(Collections.nCopies(2, message(5_000_000)));
        write(broker, name, topics, List.of());
        for (int number = 0; number < topics; number++) {
            TopicWriter writer = open(broker, ColdStartBenchmark.topic(name, number));
            DirectSubscription.await(writer.topic().checkIfTransactionBufferRecoverCompletely());
            DirectSubscription.await(writer.send(new TxnID(100, 1)));
            SubscriptionLogs.addAll(writer.topic().getManagedLedger(), messages.stream());
        }
    }

    private static byte[] message(int payloadBytes) {
        ByteBuf message = TopicWriter.message(null, payloadBytes);
        try {
            return ByteBufUtil.getBytes(message);
        } finally {
            message.release();
        }
    }

    /** 2,000 tiny entries, and then one of 4.8 MB. */
    static List<byte[]> logWithOutlier() {
        int records = 4_800_000 / EntryShape.ofBatches(1, 100, MESSAGES_PER_BATCH).length * 100;
        return Stream.concat(
                        new EntryShape(false, 40).entries(2_000),
                        Stream.of(EntryShape.ofBatches(1, records, MESSAGES_PER_BATCH)))
                .toList();
    }

    private static TopicWriter open(PulsarService broker, String topic) throws Exception {
        return new TopicWriter((PersistentTopic)
                broker.getBrokerService().getOrCreateTopic(topic).get(1, TimeUnit.MINUTES));
    }

    /** From then on, each search for a snapshot of the namespace reads from a bookie. */
    static void compactOneSnapshot(PulsarService broker) throws Exception {
        TopicWriter writer = open(broker, ColdStartBenchmark.topic("transactional", 0));
        TxnID transaction = new TxnID(0, 1_000_000);
        DirectSubscription.await(writer.topic().checkIfTransactionBufferRecoverCompletely());
        DirectSubscription.await(writer.send(transaction));
        DirectSubscription.await(writer.end(transaction, true));
        DirectSubscription.await(writer.topic().close(false));
        Compactions.start(broker.getAdminClient(), SNAPSHOTS);
        Pause.until(() -> broker.getAdminClient().topics().compactionStatus(SNAPSHOTS).status
                == LongRunningProcessStatus.Status.SUCCESS);
    }

    static List<byte[]> batchedLog(long bytes, int recordsPerEntry) {
        List<byte[]> log = new ArrayList<>();
        long written = 0;
        while (written < bytes) {
            byte[] entry = EntryShape.ofBatches(log.size(), recordsPerEntry, MESSAGES_PER_BATCH);
            log.add(entry);
            written += entry.length;
        }
        return log;
    }
}
