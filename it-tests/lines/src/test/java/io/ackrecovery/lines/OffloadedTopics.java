package io.ackrecovery.lines;

import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TopicWriter;
import io.ackrecovery.it.support.TransactionClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;

/** Writes topics whose first ledger is only in tiered storage. An open transaction makes a replay read it. Blocking. */
record OffloadedTopics(RunningBroker broker) {

    /** The replay begins after {@code before} entries, and then reads {@code after} more. */
    void write(String topic, Transaction open, int before, int after, int entryBytes) throws Exception {
        create(topic);
        fill(topic, before, entryBytes);
        broker.client().produce(topic, 0, 1);
        broker.client().produce(topic, open, 1, 1);
        fill(topic, after, entryBytes);
        offloadAndUnload(topic);
    }

    /** Has the messages 0 and 1 of the returned transaction, aborted ones, and 2 to 5 without a transaction. */
    Transaction writeMixed(String topic) throws Exception {
        create(topic);
        Transaction open = broker.client().begin();
        Transaction aborted = broker.client().begin();
        broker.client().produce(topic, open, 0, 2);
        broker.client().produce(topic, aborted, 100, 2);
        TransactionClient.abort(aborted);
        broker.client().produce(topic, 2, 2);
        offloadAndUnload(topic);
        return open;
    }

    /** Has the messages 0 to 5. */
    void writePlain(String topic) throws Exception {
        create(topic);
        broker.client().produce(topic, 4);
        offloadAndUnload(topic);
    }

    /** Completes when the topic's transactions are recovered. */
    CompletableFuture<Void> load(String topic) {
        return broker.broker()
                .getBrokerService()
                .getOrCreateTopic(topic)
                .thenCompose(loaded -> loaded.checkIfTransactionBufferRecoverCompletely());
    }

    void create(String topic) throws Exception {
        broker.broker()
                .getAdminClient()
                .topics()
                .createSubscription(topic, TransactionClient.SUBSCRIPTION, MessageId.earliest);
    }

    private void fill(String topic, int entries, int entryBytes) throws InterruptedException {
        ByteBuf message = TopicWriter.message(null, entryBytes);
        byte[] entry = ByteBufUtil.getBytes(message);
        message.release();
        SubscriptionLogs.addAll(broker.loaded(topic).getManagedLedger(), Collections.nCopies(entries, entry).stream());
    }

    /** Message 4 ends the ledger, and message 5 stays on the bookies. */
    void offloadAndUnload(String topic) throws Exception {
        ManagedLedger log = broker.loaded(topic).getManagedLedger();
        log.getConfig().setMaxEntriesPerLedger(2).setMinimumRolloverTime(0, TimeUnit.SECONDS);
        broker.client().produce(topic, 4, 2);
        offload(log);
        broker.unload(topic);
    }

    /** Offloads all ledgers but the last, and waits until the bookies have deleted the first. */
    void offload(ManagedLedger log) throws Exception {
        long first = log.getLedgersInfo().firstKey();
        log.offloadPrefix(log.getLastConfirmedEntry());
        Pause.until(() -> {
            log.trimConsumedLedgersInBackground(new CompletableFuture<>());
            return broker.broker()
                    .getBookKeeperClient()
                    .getLedgerMetadata(first)
                    .handle((found, deleted) -> deleted != null)
                    .get();
        });
    }
}
