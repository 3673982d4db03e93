package io.ackrecovery.faults;

import io.ackrecovery.it.support.TransactionClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.util.FutureUtil;

/**
 * Topics whose replays meet large entries at each load, because the {@link LongTransaction} has written them. Its messages
 * have properties of up to 4 MB, which a replay keeps. It has also acknowledged thousands of messages in one record.
 */
final class LargeEntries {

    static final List<String> TOPICS = Application.topics("large-", 3);

    /** The values of the messages in each topic, which are the sizes of their properties. */
    static final List<Integer> SIZES = List.of(10, 4_000_000, 10, 100_000, 100_000, 10, 3_000_000);

    private static final int ACKNOWLEDGED = 5_000;
    private static final String PROPERTY = "filler";

    /** They load their topics again after each fault. */
    private final List<Consumer<Integer>> consumers = new ArrayList<>();

    LargeEntries(TransactionClient client, Transaction open) throws Exception {

        for (String topic : TOPICS) {
            consumers.add(client.subscribe(topic));
        }
        try (Producer<Integer> producer = client.producer(TOPICS.get(0))) {
            FutureUtil.waitForAll(IntStream.range(0, ACKNOWLEDGED)
                            .mapToObj(producer::sendAsync)
                            .toList())
                    .get(2, TimeUnit.MINUTES);
        }
        List<MessageId> received = TransactionClient.receive(consumers.get(0), ACKNOWLEDGED).stream()
                .map(Message::getMessageId)
                .toList();
        consumers.get(0).acknowledgeAsync(received, open).get(1, TimeUnit.MINUTES);
        for (String topic : TOPICS) {
            try (Producer<Integer> producer = client.producer(topic)) {
                for (int size : SIZES) {
                    producer.newMessage(open)
                            .value(size)
                            .property(PROPERTY, "x".repeat(size))
                            .send();
                }
            }
        }
    }

    void closeConsumers() throws Exception {
        for (Consumer<Integer> consumer : consumers) {
            consumer.close();
        }
    }
}
