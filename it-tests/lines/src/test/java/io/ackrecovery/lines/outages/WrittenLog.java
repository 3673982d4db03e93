package io.ackrecovery.lines.outages;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.FaultScene;
import io.ackrecovery.lines.fixtures.LogRequests;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;

/**
 * A log with an open transaction, written before a fault. Blocking.
 *
 * @param name the name of the managed ledger
 * @param topic that must load first, or whose owner owns the coordinator
 * @param ledgers that hold its entries
 * @param request asks for the log during the fault, as a client does
 */
record WrittenLog(String name, String topic, List<Long> ledgers, Callable<WaitingLog> request) {

    /** The coordinator of all clients. Other logs must be asked for before it is unloaded. */
    static WrittenLog ofCoordinator(FaultScene scene) throws Exception {
        String log = Coordinators.log(0);
        Coordinators coordinators = Coordinators.of(scene.broker().broker());
        Transaction open = scene.client().begin();
        String partition =
                SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN.getPartition(0).toString();
        return new WrittenLog(log, partition, coordinators.ledgers(0), () -> {
            IntSupplier opens = opens(scene, log);
            AtomicReference<CompletableFuture<Void>> connect = new AtomicReference<>(coordinators.connect(0));
            Callable<Boolean> isServed = () -> {
                if (connect.get().isDone()) {
                    connect.set(coordinators.connect(0));
                }
                return scene.broker()
                        .broker()
                        .getTransactionMetadataStoreService()
                        .getStores()
                        .containsKey(TransactionCoordinatorID.get(0));
            };
            return new WaitingLog(log, opens, isServed, () -> {
                TransactionClient.commit(open);
                Transaction next = scene.client().begin();
                assertThat(next.getTxnID().getLeastSigBits() - open.getTxnID().getLeastSigBits())
                        .as("transaction numbers neither return nor jump")
                        .isBetween(1L, 100L);
                TransactionClient.commit(next);
            });
        });
    }

    /** The pending-ack log of a subscription whose topic is loaded. */
    static WrittenLog ofSubscription(FaultScene scene) throws Exception {
        String topic = scene.newTopic();
        String log = SubscriptionLogs.name(topic);
        TransactionClient client = scene.client();
        Transaction open = client.begin();
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            client.produce(topic, 3);
            TransactionClient.ack(consumer, open, 2);
        }
        return new WrittenLog(log, topic, scene.broker().ledgersOfLog(topic), () -> {
            IntSupplier opens = opens(scene, log);
            Callable<Boolean> isServed = () -> ((PendingAckHandleImpl)
                            load(scene, topic).getSubscription(SUBSCRIPTION).getPendingAckHandle())
                    .checkIfReady();
            isServed.call();
            return new WaitingLog(log, opens, isServed, () -> {
                try (Consumer<Integer> consumer = client.subscribe(topic)) {
                    assertThat(client.deliveredBeforeNext(consumer)).containsExactly(2);
                    TransactionClient.commit(open);
                }
            });
        });
    }

    /** The log that a subscription's first acknowledgement in a transaction creates. Its topic must stay loaded. */
    static WrittenLog ofFirstAcknowledgement(FaultScene scene) throws Exception {
        String topic = scene.newTopic();
        String log = SubscriptionLogs.name(topic);
        TransactionClient client = scene.client();
        Transaction open = client.begin();
        Consumer<Integer> consumer = client.subscribe(topic);
        scene.afterwards(consumer::close);
        client.produce(topic, 1);
        Message<Integer> message = TransactionClient.receive(consumer, 1).get(0);
        return new WrittenLog(log, topic, List.of(), () -> {
            IntSupplier opens = opens(scene, log);
            scene.requests().take(log);
            CompletableFuture<Void> ack = consumer.acknowledgeAsync(message.getMessageId(), open);
            // The client has then registered the subscription with the coordinator.
            Pause.until(() -> scene.requests().count(log, LogRequests.POLICIES) > 0);
            return new WaitingLog(log, opens, ack::isDone, () -> {
                assertThat(ack).isCompleted();
                TransactionClient.commit(open);
                Pause.until(() -> scene.broker().subscription(topic).getNumberOfEntriesInBacklog(true) == 0);
            });
        });
    }

    /** A loaded topic with an aborted and an open transaction. Counts the attempts to open the topic with its snapshot. */
    static WrittenLog ofTopic(FaultScene scene) throws Exception {
        String topic = scene.newTopic();
        String log = TopicName.get(topic).getPersistenceNamingEncoding();
        TransactionClient client = scene.client();
        client.load(topic);
        Transaction aborted = client.begin();
        client.produce(topic, aborted, 0, 2);
        TransactionClient.abort(aborted);
        Transaction open = client.begin();
        client.produce(topic, open, 2, 2);
        return new WrittenLog(log, topic, scene.broker().ledgersOf(topic), () -> {
            IntSupplier opens = opens(scene, TopicName.get(snapshotsOf(topic)).getPersistenceNamingEncoding());
            Callable<Boolean> isServed =
                    () -> ((TopicTransactionBuffer) load(scene, topic).getTransactionBuffer()).checkIfReady();
            isServed.call();
            return new WaitingLog(log + "__transaction_buffer", opens, isServed, () -> {
                TransactionClient.commit(open);
                try (Consumer<Integer> consumer = client.subscribe(topic)) {
                    assertThat(client.deliveredBeforeNext(consumer)).containsExactly(2, 3);
                }
            });
        });
    }

    static String snapshotsOf(String topic) {
        return "persistent://" + TopicName.get(topic).getNamespace() + "/"
                + SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT;
    }

    WaitingLog ask() throws Exception {
        return request.call();
    }

    private static IntSupplier opens(FaultScene scene, String log) {
        int before = scene.requests().count(log, LogRequests.OPEN);
        return () -> scene.requests().count(log, LogRequests.OPEN) - before;
    }

    private static PersistentTopic load(FaultScene scene, String topic) throws Exception {
        return (PersistentTopic) scene.broker()
                .broker()
                .getBrokerService()
                .getTopicIfExists(topic)
                .get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .orElseThrow();
    }
}
