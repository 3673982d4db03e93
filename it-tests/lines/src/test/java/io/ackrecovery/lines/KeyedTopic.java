package io.ackrecovery.lines;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static io.ackrecovery.lines.DoomedBookies.DOOMED;

import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.metadata.api.MetadataStore;

/** A topic in which each number is its own key, and the readers of its compacted ledger. Blocking. */
record KeyedTopic(DoomedBookies bookies, String name) {

    static KeyedTopic in(DoomedBookies bookies, String namespace) throws Exception {
        return new KeyedTopic(bookies, bookies.newTopic(namespace));
    }

    /** Takes the start and the exclusive end of each range. */
    static List<Integer> range(int... bounds) {
        return IntStream.range(0, bounds.length / 2)
                .flatMap(i -> IntStream.range(bounds[2 * i], bounds[2 * i + 1]))
                .boxed()
                .toList();
    }

    private RunningBroker broker() {
        return bookies.broker();
    }

    private Table table() throws Exception {
        return Table.on(broker(), name);
    }

    void put(int from, int to) throws Exception {
        table().put(from, to);
    }

    void commit(int from, int to) throws Exception {
        Transaction transaction = broker().client().begin();
        try (Producer<Integer> producer = broker().client().producer(name)) {
            for (int key : range(from, to)) {
                producer.newMessage(transaction).key("" + key).value(key).send();
            }
        }
        TransactionClient.commit(transaction);
    }

    /** Returns the new compacted ledger. */
    long compact() throws Exception {
        return table().compact();
    }

    /** Compacts to a ledger of which the doomed bookies have each third entry. */
    LedgerMetadata compactStriped() throws Exception {
        ServiceConfiguration conf = broker().broker().getConfiguration();
        conf.setManagedLedgerDefaultEnsembleSize(DoomedBookies.STRIPED.size());
        try {
            return bookies.bookKeeper()
                    .getLedgerMetadata(bookies.placeOn(DoomedBookies.STRIPED, this::compact))
                    .get();
        } finally {
            conf.setManagedLedgerDefaultEnsembleSize(2);
        }
    }

    /** Deletes the subscription and all ledgers that are compacted. */
    void trim() throws Exception {
        if (broker().subscription(name) != null) {
            bookies.admin().topics().deleteSubscription(name, SUBSCRIPTION);
        }
        bookies.reload(name).getManagedLedger().getConfig().setRetentionTime(0, TimeUnit.SECONDS);
        Pause.until(() -> {
            bookies.admin().topics().trimTopic(name);
            return broker().ledgersOf(name).size() == 1;
        });
    }

    /**
     * Leaves the topic as after a crash, with its pointer only in a cursor's ledger on the doomed bookies.
     * Returns the compacted ledger.
     */
    long crash() throws Exception {
        long compacted = table().compactedLedger();
        // The metadata store gets the state with which a cursor begins a ledger.
        crashWithCursor("__compaction", dropPointer());
        return compacted;
    }

    /** Leaves the topic as after a crash, with these properties of a cursor only in its ledger on the doomed bookies. */
    void crashWithCursor(String cursor, Map<String, Long> properties) throws Exception {
        ManagedCursor reopened = bookies.reload(name).getSubscription(cursor).getCursor();
        MetadataStore store = broker().broker().getLocalMetadataStore();
        String path = "/managed-ledgers/" + TopicName.get(name).getPersistenceNamingEncoding() + "/" + cursor;
        byte[] whileOpen = bookies.placeOn(DOOMED, () -> {
            reopened.markDelete(reopened.getMarkDeletedPosition(), properties);
            return store.get(path).get().orElseThrow().getValue();
        });
        long ledger = ((ManagedCursorImpl) reopened).getCursorLedger();
        LedgerMetadata open = bookies.bookKeeper().getLedgerMetadata(ledger).get();
        // A crash would not have closed the cursor and deleted its ledger.
        broker().unload(name);
        Pause.until(() -> bookies.bookKeeper()
                .getLedgerManager()
                .createLedgerMetadata(ledger, open)
                .handle((created, exists) -> exists == null)
                .get());
        store.put(path, whileOpen, Optional.empty()).get();
    }

    /** Takes the properties from the compactor's cursor, and returns them. */
    Map<String, Long> dropPointer() throws Exception {
        ManagedCursor cursor =
                bookies.reload(name).getSubscription("__compaction").getCursor();
        Map<String, Long> pointer = cursor.getProperties();
        cursor.markDelete(cursor.getMarkDeletedPosition(), Map.of("other", 0L));
        return pointer;
    }

    List<Integer> tableView() throws Exception {
        return table().view();
    }

    Consumer<Integer> subscribe(String subscription) throws Exception {
        return broker().broker()
                .getClient()
                .newConsumer(Schema.INT32)
                .topic(name)
                .subscriptionName(subscription)
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .readCompacted(true)
                .subscribe();
    }

    /** The first messages that a durable subscription gets through the compacted ledger. */
    List<Integer> receive(String subscription, int count) throws Exception {
        try (Consumer<Integer> consumer = subscribe(subscription)) {
            return TransactionClient.receive(consumer, count).stream()
                    .map(Message::getValue)
                    .toList();
        }
    }

    /** All that a new reader gets without the compacted ledger. */
    List<Integer> read() throws Exception {
        return table().read();
    }
}
