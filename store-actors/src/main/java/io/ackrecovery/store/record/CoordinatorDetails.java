package io.ackrecovery.store.record;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The times and participants in a {@link CoordinatorRecord}. Decoded on demand, because a replay does not need them.
 *
 * @param written by the clock of the coordinator
 * @param timeout only in the first record of a transaction
 * @param topics as the client has named them
 */
public record CoordinatorDetails(
        Optional<Instant> written, Optional<Duration> timeout, List<String> topics, List<Subscription> subscriptions) {

    // The tags of Pulsar's PulsarTransactionMetadata.proto and PulsarApi.proto.
    private static final int PARTITION = 6 << 3 | 2;
    private static final int SUBSCRIPTION = 7 << 3 | 2;
    private static final int TIMEOUT = 8 << 3;
    private static final int MODIFIED = 10 << 3;
    private static final int SUBSCRIPTION_TOPIC = 1 << 3 | 2;
    private static final int SUBSCRIPTION_NAME = 2 << 3 | 2;

    public record Subscription(String topic, String name) {}

    public CoordinatorDetails {
        topics = List.copyOf(topics);
        subscriptions = List.copyOf(subscriptions);
    }

    public static CoordinatorDetails of(CoordinatorRecord record) throws MalformedRecord {
        WireReader in = new WireReader();
        if (in.beginEntry(record.entry().payload())) {
            enter(in, record.index());
        }
        Optional<Instant> written = Optional.empty();
        Optional<Duration> timeout = Optional.empty();
        List<String> topics = new ArrayList<>();
        List<Subscription> subscriptions = new ArrayList<>();
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case MODIFIED -> written = Optional.of(Instant.ofEpochMilli(in.varint()));
                case TIMEOUT -> timeout = Optional.of(Duration.ofMillis(in.varint()));
                case PARTITION -> topics.add(in.string());
                case SUBSCRIPTION -> subscriptions.add(subscription(in));
                default -> in.skip(tag);
            }
        }
        return new CoordinatorDetails(written, timeout, topics, subscriptions);
    }

    private static void enter(WireReader in, int index) throws MalformedRecord {
        int passed = 0;
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            if (tag == RecordFields.BATCH_RECORD && passed++ == index) {
                in.enter();
                return;
            }
            in.skip(tag);
        }
        throw in.malformed("batch without record " + index);
    }

    private static Subscription subscription(WireReader in) throws MalformedRecord {
        int outer = in.enter();
        String topic = null;
        String name = null;
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case SUBSCRIPTION_TOPIC -> topic = in.string();
                case SUBSCRIPTION_NAME -> name = in.string();
                default -> in.skip(tag);
            }
        }
        if (topic == null || name == null) {
            throw in.malformed("subscription without topic or name");
        }
        in.leave(outer);
        return new Subscription(topic, name);
    }
}
