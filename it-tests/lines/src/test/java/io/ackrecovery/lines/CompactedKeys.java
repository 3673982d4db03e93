package io.ackrecovery.lines;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.commons.lang3.reflect.MethodUtils;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.admin.LongRunningProcessStatus.Status;
import org.apache.pulsar.client.admin.Topics;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.impl.ConsumerBase;
import org.awaitility.Awaitility;

/** Topics whose first keys are only in the compacted ledger. Blocking. */
final class CompactedKeys {
    /** Must be a multiple of the broker's entries per ledger. */
    static final int COMPACTED = 200;

    static final int RECENT = 5;
    static final int RECEIVER_QUEUE = 10;

    private CompactedKeys() {}

    /** Keeps the periodic flush of cursors out of a test, because it skips keys: see {@link StockDefectsIT}. */
    static void postponeFlush(ServiceConfiguration conf) {
        conf.setManagedLedgerCursorPositionFlushSeconds(3_600);
    }

    /** Does for one cursor what the periodic flush does. */
    static void flush(ManagedCursor cursor) throws ReflectiveOperationException {
        MethodUtils.invokeMethod(cursor, true, "flush");
    }

    /** Compacts the first keys, adds the recent messages, and trims the ledgers before those. Values count from 0. */
    static void write(RunningBroker broker, String topic) throws Exception {
        // Without a subscription or retention, ledgers are trimmed before the compaction.
        try (Consumer<Integer> backlog = broker.client().subscribe(topic, "backlog");
                Producer<Integer> producer = broker.client().producer(topic)) {
            await(CompletableFuture.allOf(IntStream.range(0, COMPACTED)
                    .mapToObj(key ->
                            producer.newMessage().key("key-" + key).value(key).sendAsync())
                    .toArray(CompletableFuture<?>[]::new)));
            Topics topics = broker.broker().getAdminClient().topics();
            topics.triggerCompaction(topic);
            Pause.until(() -> topics.compactionStatus(topic).status == Status.SUCCESS);
            backlog.unsubscribe();
        }
        broker.client().produce(topic, COMPACTED, RECENT);
        ManagedLedger ledgers = broker.loaded(topic).getManagedLedger();
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .pollInterval(20, TimeUnit.MILLISECONDS)
                .untilAsserted(() -> {
                    ledgers.getConfig().setRetentionTime(0, TimeUnit.SECONDS).setRetentionSizeInMB(0);
                    ledgers.trimConsumedLedgersInBackground(new CompletableFuture<>());
                    assertThat(ledgers.getNumberOfEntries())
                            .as(() -> "ledgers "
                                    + Maps.transformValues(ledgers.getLedgersInfo(), info -> info.getEntries())
                                    + ", cursors " + Iterables.toString(ledgers.getCursors()))
                            .isEqualTo(RECENT);
                });
    }

    static Consumer<Integer> subscribe(RunningBroker broker, String topic) throws Exception {
        return broker.broker()
                .getClient()
                .newConsumer(Schema.INT32)
                .topic(topic)
                .subscriptionName(TransactionClient.SUBSCRIPTION)
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .readCompacted(true)
                .receiverQueueSize(RECEIVER_QUEUE)
                .subscribe();
    }

    /** Seeks, and waits for a full receiver queue. The broker then reads nothing until the consumer receives. */
    static void seekToEarliest(Consumer<Integer> consumer) throws Exception {
        consumer.seek(MessageId.earliest);
        Pause.until(() -> ((ConsumerBase<Integer>) consumer).getTotalIncomingMessages() == RECEIVER_QUEUE);
    }
}
