package io.ackrecovery.it.support;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BKException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.namespace.NamespaceService;
import org.apache.pulsar.broker.namespace.OwnershipCache;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.transaction.TransactionImpl;
import org.apache.pulsar.common.naming.NamespaceBundle;
import org.apache.pulsar.common.naming.TopicName;

/** Makes transactions hang, with or without the plug-in. Blocking. */
public record HangingCases(RunningBroker broker) {

    /** For {@link #sendAndDeleteNamespace}. */
    public static void allowForcedDeletion(ServiceConfiguration conf) {
        conf.setForceDeleteNamespaceAllowed(true);
    }

    /** Sends 0 in a transaction that stays open, and 1 outside it. */
    public Transaction send(String topic, Duration timeout) throws Exception {
        TransactionClient client = broker.client();
        client.subscribe(topic).close();
        // The first transaction of a topic is slow, and must not use up the timeout.
        Transaction first = client.begin();
        client.produce(topic, first, 99, 1);
        TransactionClient.abort(first);
        Transaction transaction = client.begin(timeout);
        client.produce(topic, transaction, 0, 1);
        client.produce(topic, 1, 1);
        return transaction;
    }

    /** Sends 0 and 1, and acknowledges 0 in the transaction. */
    public void acknowledge(String topic, Transaction transaction) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 2);
            TransactionClient.ack(consumer, transaction, 1);
        }
    }

    /** Deletes the ledgers of coordinator 0, which must be in this broker. Its next load stops. */
    public void loseCoordinatorLog() throws Exception {
        Coordinators coordinators = Coordinators.of(broker.broker());
        List<Long> ledgers = coordinators.ledgers(0);
        coordinators.unload(0);
        for (long ledger : ledgers) {
            try {
                broker.broker().getBookKeeperClient().deleteLedger(ledger);
            } catch (BKException.BKNoSuchLedgerExistsOnMetadataServerException alreadyLost) {
                // An earlier case has deleted it.
            }
        }
    }

    /** Of the messages 0 and 1, an aborted transaction holds 1. */
    public TxnID acknowledgeAfterAbort(String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        acknowledge(topic, transaction);
        broker.client().end(transaction.getTxnID(), false);
        broker.unload(topic);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 2);
            TransactionClient.ack(consumer, transaction, messages.subList(1, 2));
        }
        return transaction.getTxnID();
    }

    /** A transaction sends 0 before its commit and 2 after it. The messages 1 and 3 are outside it. */
    public TxnID sendAfterCommit(String topic) throws Exception {
        Transaction transaction = send(topic, Duration.ofHours(1));
        broker.client().end(transaction.getTxnID(), true);
        broker.client().produce(topic, transaction, 2, 1);
        broker.client().produce(topic, 3, 1);
        return transaction.getTxnID();
    }

    /** A transaction acknowledges 0 before its commit and 1 after it. */
    public TxnID acknowledgeAfterCommit(String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        acknowledge(topic, transaction);
        broker.client().end(transaction.getTxnID(), true);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            TransactionClient.ack(consumer, transaction, 1);
        }
        return transaction.getTxnID();
    }

    /**
     * Aborts the transaction and gives its client another id. Like one that has failed over from another Pulsar cluster,
     * the client does not register its topics again.
     */
    public TxnID failOver(Transaction transaction, long coordinator, long numbersAhead) throws Exception {
        broker.client().end(transaction.getTxnID(), false);
        TxnID foreign = new TxnID(coordinator, transaction.getTxnID().getLeastSigBits() + numbersAhead);
        Interception.setField(TransactionImpl.class, "txnIdMostBits", transaction, foreign.getMostSigBits());
        Interception.setField(TransactionImpl.class, "txnIdLeastBits", transaction, foreign.getLeastSigBits());
        return foreign;
    }

    /** As {@link #send}, but the transaction has also sent to the topic {@code gone} of a namespace that is deleted. */
    public TxnID sendAndDeleteNamespace(String topic, String namespace, Duration timeout) throws Exception {
        PulsarAdmin admin = broker.broker().getAdminClient();
        admin.namespaces().createNamespace(namespace);

        String gone = "persistent://" + namespace + "/gone";
        TransactionClient.abort(send(gone, Duration.ofHours(1)));
        Transaction transaction = send(topic, timeout);
        broker.client().produce(gone, transaction, 0, 1);
        admin.namespaces().deleteNamespace(namespace, true);

        return transaction.getTxnID();
    }

    /** A lookup during the deletion can leave an owner, which would confirm every end for the missing topic. */
    public void disown(String deletedNamespace, RunningBroker... brokers) {
        Pause.until(() -> {
            for (RunningBroker each : brokers) {
                OwnershipCache ownership = each.broker().getNamespaceService().getOwnershipCache();
                ownership.getOwnedBundles().keySet().stream()
                        .filter(bundle -> bundle.getNamespaceObject().toString().equals(deletedNamespace))
                        .forEach(ownership::removeOwnership);
            }
            return broker.broker()
                    .getTransactionBufferClient()
                    .abortTxnOnTopic("persistent://" + deletedNamespace + "/gone", 0, 0, 0)
                    .handle((ended, failure) -> failure != null)
                    .get();
        });
    }

    /** Makes this broker the owner of a namespace that has one bundle, and no owner yet. */
    public static void own(PulsarService broker, String namespace) throws Exception {
        NamespaceService namespaces = broker.getNamespaceService();
        NamespaceBundle bundle = namespaces.getBundle(TopicName.get(namespace + "/any"));
        namespaces.getOwnershipCache().tryAcquiringOwnership(bundle).get(15, TimeUnit.SECONDS);
    }
}
