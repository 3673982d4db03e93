package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.Transaction;

/** Topics whose producers stay connected, so that each has an open ledger although it is written only on request. */
final class IdleTopics {

    private static final int MESSAGES = 10;
    private static final int WAIT_SECONDS = (int) PulsarCluster.RECOVERY.toSeconds();

    private final PulsarClient client;
    private final Map<Producer<String>, List<String>> confirmed = new LinkedHashMap<>();
    private int values;

    IdleTopics(PulsarClient client, List<String> topics) throws Exception {
        this.client = client;
        for (String topic : topics) {
            Producer<String> producer = PulsarCluster.retry(() -> client.newProducer(Schema.STRING)
                    .topic(topic)
                    .enableBatching(false)
                    .sendTimeout(WAIT_SECONDS, TimeUnit.SECONDS)
                    .create());
            confirmed.put(producer, new ArrayList<>());
        }
        write();
    }

    /** Returns the number of messages. */
    int write() throws Exception {
        for (Map.Entry<Producer<String>, List<String>> topic : confirmed.entrySet()) {
            for (int i = 0; i < MESSAGES; i++) {
                topic.getValue().add(send(topic.getKey()));
            }
        }
        return MESSAGES * confirmed.size();
    }

    /** Commits one message to each topic. */
    void commit(Transaction transaction) throws Exception {
        String value = nextValue();
        for (Producer<String> producer : confirmed.keySet()) {
            producer.newMessage(transaction).value(value).send();
        }
        transaction.commit().get(WAIT_SECONDS, TimeUnit.SECONDS);
        confirmed.values().forEach(topic -> topic.add(value));
    }

    /** Reads each topic from its start to a new message. Returns the confirmed messages that did not come. */
    List<String> lost() throws Exception {
        List<String> lost = new ArrayList<>();
        for (Map.Entry<Producer<String>, List<String>> topic : confirmed.entrySet()) {
            String name = topic.getKey().getTopic();
            List<String> read = readUpTo(name, send(topic.getKey()));
            topic.getValue().stream()
                    .filter(value -> !read.contains(value))
                    .forEach(value -> lost.add(name + " " + value));
        }
        return lost;
    }

    private List<String> readUpTo(String topic, String last) throws Exception {
        List<String> read = new ArrayList<>();
        try (Reader<String> reader = PulsarCluster.retry(() -> client.newReader(Schema.STRING)
                .topic(topic)
                .startMessageId(MessageId.earliest)
                .create())) {
            while (!read.contains(last)) {
                Message<String> next = reader.readNext(WAIT_SECONDS, TimeUnit.SECONDS);
                assertThat(next).as("the message of %s after %s", topic, read).isNotNull();
                read.add(next.getValue());
            }
        }
        return read;
    }

    private String send(Producer<String> producer) throws Exception {
        String value = nextValue();
        producer.send(value);
        return value;
    }

    private String nextValue() {
        return Integer.toString(values++);
    }
}
