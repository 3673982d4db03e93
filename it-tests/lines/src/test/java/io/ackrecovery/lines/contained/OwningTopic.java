package io.ackrecovery.lines.contained;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.TopicName;

/** A topic with a transaction buffer and a pending-ack log. */
final class OwningTopic extends LogOwner {

    private static final int ABORTED = 100;
    private static final int LAST = 20;

    final String name = "persistent://public/default/owner-" + id;

    private final TransactionClient client = broker.client();
    private final Transaction sendsLast = client.begin(Duration.ofHours(1));
    private final Transaction holds = client.begin(Duration.ofHours(1));

    /** Of the messages 0 to 7, transactions have acknowledged 0, 1 and 3, and hold 2. */
    OwningTopic(RunningBroker broker) throws Exception {
        super(broker);
        try (Consumer<Integer> consumer = client.subscribe(name);
                Producer<Integer> producer = client.producer(name)) {
            Transaction committed = client.begin();
            for (int i = 0; i < 8; i++) {
                producer.newMessage(committed).value(i).send();
            }
            TransactionClient.commit(committed);
            Transaction acknowledges = client.begin();
            TransactionClient.ack(consumer, acknowledges, 2);
            TransactionClient.ack(consumer, holds, 1);
            TransactionClient.ack(consumer, acknowledges, 1);
            TransactionClient.commit(acknowledges);
            producer.newMessage(sendsLast).value(8).send();
            Transaction aborted = client.begin();
            producer.newMessage(aborted).value(ABORTED).send();
            TransactionClient.ack(consumer, aborted, 4);
            TransactionClient.abort(aborted);
            producer.newMessage(sendsLast).value(LAST).send();
        }
        ledgers.addAll(
                List.of(broker.ledgersOf(name).get(0), broker.ledgersOfLog(name).get(0)));
        unload();
    }

    @Override
    List<String> logs() {
        String stored = TopicName.get(name).getPersistenceNamingEncoding();
        return List.of(stored + "__transaction_buffer", stored + "-sub__transaction_pending_ack");
    }

    @Override
    void connect() {
        broker.broker().getBrokerService().getTopic(name, false);
    }

    @Override
    Optional<?> ready() {
        return broker.broker()
                .getBrokerService()
                .getTopicReference(name)
                .map(PersistentTopic.class::cast)
                .filter(topic -> !topic.isClosingOrDeleting()
                        && ((TopicTransactionBuffer) topic.getTransactionBuffer()).checkIfReady()
                        && handleOf(topic).checkIfReady());
    }

    static PendingAckHandleImpl handleOf(PersistentTopic topic) {
        return (PendingAckHandleImpl)
                topic.getSubscription(TransactionClient.SUBSCRIPTION).getPendingAckHandle();
    }

    @Override
    void use() throws Exception {
        assertThat(broker.loaded(name).getTransactionBuffer().getOngoingTxnCount())
                .isEqualTo(1);
        TransactionClient.commit(sendsLast);
        assertThat(delivered()).containsExactly(4, 5, 6, 7, 8);
    }

    @Override
    void useAgainAndRemove() throws Exception {
        TransactionClient.abort(holds);
        assertThat(delivered()).containsExactly(2, 4, 5, 6, 7, 8);
        broker.broker().getAdminClient().topics().delete(name);
    }

    private List<Integer> delivered() throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(name)) {
            return client.deliveredBefore(consumer, LAST);
        }
    }

    @Override
    void unload() throws Exception {
        broker.unload(name);
    }
}
