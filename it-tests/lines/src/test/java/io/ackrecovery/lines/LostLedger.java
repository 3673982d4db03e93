package io.ackrecovery.lines;

import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.TopicName;

/** A log of each kind with a ledger that its next replay needs, and whose skip leaves no transaction in doubt. */
enum LostLedger {
    /** Has the messages 0 to 39, of which a transaction has acknowledged and committed 1 to 35. */
    SUBSCRIPTION,
    COORDINATOR,
    /** Has the messages 0 to 24, and the first ten in that ledger. */
    TOPIC;

    static final String HEALTHY = "persistent://public/default/healthy";

    /** Keeps the snapshot before the loss. */
    static void configure(ServiceConfiguration conf) {
        conf.setTransactionBufferSnapshotMinTimeInMillis(
                (int) Duration.ofHours(1).toMillis());
    }

    /** Sends 0 to 2 in a transaction to {@link #HEALTHY}, acknowledges 0 in another, and unloads the topic. */
    static void writeHealthy(RunningBroker broker) throws Exception {
        TransactionClient client = broker.client();
        try (Consumer<Integer> consumer = client.subscribe(HEALTHY)) {
            Transaction send = client.begin();
            client.produce(HEALTHY, send, 0, 3);
            TransactionClient.commit(send);
            Transaction ack = client.begin();
            TransactionClient.ack(consumer, ack, 1);
            TransactionClient.commit(ack);
        }
        broker.unload(HEALTHY);
    }

    String topic() {
        return "persistent://public/default/damaged-" + name();
    }

    /** The id in the admin API. */
    String recovery() {
        String log = TopicName.get(topic()).getPersistenceNamingEncoding();
        return switch (this) {
            case SUBSCRIPTION -> log + "-" + TransactionClient.SUBSCRIPTION + "__transaction_pending_ack";
            case COORDINATOR -> Coordinators.log(0);
            case TOPIC -> log + "__transaction_buffer";
        };
    }

    /** Like {@link #load}, without a client that would ask again. Does not wait for the recovery. */
    void loadOnce(RunningBroker broker) throws Exception {
        if (this == COORDINATOR) {
            load(broker);
        } else {
            broker.broker().getAdminClient().topics().getStats(topic());
        }
    }

    /** Writes and unloads the log, and deletes the ledger. Returns its id. Damage the coordinator last. */
    long create(RunningBroker broker) throws Exception {
        long lost = switch (this) {
            case SUBSCRIPTION -> writeSubscription(broker);
            case COORDINATOR -> writeCoordinator(Coordinators.of(broker.broker()));
            case TOPIC -> writeTopic(broker);
        };
        broker.broker().getBookKeeperClient().deleteLedger(lost);
        return lost;
    }

    private long writeSubscription(RunningBroker broker) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic())) {
            broker.client().produce(topic(), 40);
            TransactionClient.receive(consumer, 1);
            Transaction transaction = broker.client().begin();
            TransactionClient.ack(consumer, transaction, 35);
            TransactionClient.commit(transaction);
        }
        long ledger = broker.ledgersOfLog(topic()).get(1);
        broker.unload(topic());
        return ledger;
    }

    private static long writeCoordinator(Coordinators coordinators) throws Exception {
        coordinators.begin(0);
        long ledger = coordinators.managedLedger(0).getLastConfirmedEntry().getLedgerId();
        coordinators.beginMany(0, 25);
        coordinators.unload(0);
        return ledger;
    }

    private long writeTopic(RunningBroker broker) throws Exception {
        broker.client().subscribe(topic()).close();
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic(), transaction, 0, 10);
        TransactionClient.commit(transaction);
        broker.client().produce(topic(), 10, 15);
        long ledger = broker.ledgersOf(topic()).get(0);
        broker.unload(topic());
        return ledger;
    }

    /** Completes when the log is in use. */
    CompletableFuture<?> load(RunningBroker broker) {
        return this == COORDINATOR
                ? Coordinators.of(broker.broker()).connect(0)
                : broker.client().subscribeAsync(topic()).thenCompose(Consumer::receiveAsync);
    }
}
