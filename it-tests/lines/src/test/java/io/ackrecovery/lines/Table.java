package io.ackrecovery.lines;

import io.ackrecovery.it.support.Compactions;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.client.admin.LongRunningProcessStatus;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.TableView;
import org.apache.pulsar.common.util.FutureUtil;

/** A topic in which each number is its own key, as clients of any broker see it. Blocking. */
record Table(PulsarClient client, PulsarAdmin admin, String name) {

    static Table on(RunningBroker broker, String name) throws Exception {
        return new Table(broker.broker().getClient(), broker.broker().getAdminClient(), name);
    }

    void put(int from, int to) throws Exception {
        try (Producer<Integer> producer = client.newProducer(Schema.INT32)
                .topic(name)
                .enableBatching(false)
                .blockIfQueueFull(true)
                .sendTimeout(2, TimeUnit.MINUTES)
                .create()) {
            FutureUtil.waitForAll(IntStream.range(from, to)
                            .mapToObj(key -> producer.newMessage()
                                    .key("" + key)
                                    .value(key)
                                    .sendAsync())
                            .toList())
                    .get();
        }
    }

    /** Returns the new compacted ledger. */
    long compact() throws Exception {
        long before = compactedLedger();
        Compactions.start(admin, name);
        Pause.until(() -> compactedLedger() > before
                && admin.topics().compactionStatus(name).status == LongRunningProcessStatus.Status.SUCCESS
                && admin.topics()
                        .getStats(name)
                        .getSubscriptions()
                        .get("__compaction")
                        .getConsumers()
                        .isEmpty());
        return compactedLedger();
    }

    /** The ledger to which the compactor's cursor points, or -1. */
    long compactedLedger() throws Exception {
        return Optional.ofNullable(admin.topics().getInternalStats(name).cursors.get("__compaction"))
                .map(compactor -> compactor.properties.get("CompactedTopicLedger"))
                .orElse(-1L);
    }

    List<Integer> view() throws Exception {
        try (TableView<Integer> view =
                client.newTableView(Schema.INT32).topic(name).createAsync().get(30, TimeUnit.SECONDS)) {
            return view.values().stream().sorted().toList();
        }
    }

    /** All that a new reader gets without the compacted ledger. */
    List<Integer> read() throws Exception {
        List<Integer> values = new ArrayList<>();
        try (Reader<Integer> reader = client.newReader(Schema.INT32)
                .topic(name)
                .startMessageId(MessageId.earliest)
                .create()) {
            while (reader.hasMessageAvailable()) {
                values.add(reader.readNext(30, TimeUnit.SECONDS).getValue());
            }
        }
        return values;
    }
}
