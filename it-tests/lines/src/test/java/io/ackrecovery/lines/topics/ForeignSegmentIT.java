package io.ackrecovery.lines.topics;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Release;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Full snapshot segments that Pulsar cannot read although no bookie has failed. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("version")
class ForeignSegmentIT {

    private static final String TOPIC = "persistent://public/default/segmented";
    private static final String SEGMENTS =
            "persistent://public/default/" + SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_SEGMENTS;
    private static final String DEFECT = "LastConfirmedEntry is null";

    /** Before 5.0.2, Pulsar can read a segment only through the entry cache of its system topic's owner. */
    @Test
    void stockCannotLoadTheTopicAndThePluginCanSkipItsSnapshot() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            try (RunningBroker stock = cluster.run(BrokerCluster.STOCK, ForeignSegmentIT::configure)) {
                fillASegment(stock);
                if (Release.readsSegmentsWithoutTheCache()) {
                    await(loadWithoutTheCache(stock));
                } else {
                    assertThatThrownBy(() -> await(loadWithoutTheCache(stock))).hasStackTraceContaining(DEFECT);
                }
            }
            try (RunningBroker broker = cluster.run(BrokerCluster.OURS, ForeignSegmentIT::configure);
                    LogLines lines = new LogLines()) {
                CompletableFuture<Void> loaded = loadWithoutTheCache(broker);
                if (!Release.readsSegmentsWithoutTheCache()) {
                    Pause.until(() -> lines.all().stream().anyMatch(line -> line.contains(DEFECT)));

                    new RecoveryResource(
                                    broker,
                                    TopicName.get(TOPIC).getPersistenceNamingEncoding() + "__transaction_buffer")
                            .skip();
                }

                await(loaded);
                assertThat(broker.client().deliveredBeforeNext(broker.client().subscribe(TOPIC)))
                        .containsExactly(0);
            }
        }
    }

    @Test
    void aCompactionOnStockDeletesASegmentAndThePluginReadsTheTopicWhole() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            try (RunningBroker stock = cluster.run(BrokerCluster.STOCK, ForeignSegmentIT::configure)) {
                fillASegment(stock);
                long ledger = stock.ledgersOf(SEGMENTS).get(0);
                stock.unload(SEGMENTS);
                SnapshotNamespace.load(stock, SEGMENTS);

                new SnapshotNamespace(stock, "public/default").compact(SEGMENTS);

                Pause.until(() -> {
                    stock.broker().getAdminClient().topics().trimTopic(SEGMENTS);
                    return !stock.ledgersOf(SEGMENTS).contains(ledger);
                });
                assertThatThrownBy(() -> await(load(stock))).hasStackTraceContaining("ManagedLedgerException");
            }
            try (RunningBroker broker = cluster.run(BrokerCluster.OURS, ForeignSegmentIT::configure)) {
                await(load(broker));
                assertThat(broker.client().deliveredBeforeNext(broker.client().subscribe(TOPIC)))
                        .containsExactly(0);
            }
        }
    }

    private static void configure(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        conf.setTransactionBufferSegmentedSnapshotEnabled(true);
        // Room for two aborts.
        conf.setTransactionBufferSnapshotSegmentSize(TOPIC.length() + 14);
        // A compaction would delete the segment.
        conf.setBrokerServiceCompactionMonitorIntervalInSeconds(0);
    }

    private static void fillASegment(RunningBroker broker) throws Exception {
        broker.client().subscribe(TOPIC).close();
        broker.client().produce(TOPIC, 1);
        for (int i = 1; i <= 3; i++) {
            Transaction aborted = broker.client().begin();
            broker.client().produce(TOPIC, aborted, i, 1);
            TransactionClient.abort(aborted);
        }
        Pause.until(() -> broker.loaded(TOPIC).getTransactionBuffer().getStats(false).segmentsStats.segmentsSize == 1);
        broker.unload(TOPIC);
    }

    private static CompletableFuture<Void> loadWithoutTheCache(RunningBroker broker) throws Exception {
        SnapshotNamespace.load(broker, SEGMENTS);
        broker.broker()
                .getDefaultManagedLedgerFactory()
                .getEntryCacheManager()
                .removeEntryCache(TopicName.get(SEGMENTS).getPersistenceNamingEncoding());
        return load(broker);
    }

    /** Completes when the buffer has recovered. */
    private static CompletableFuture<Void> load(RunningBroker broker) throws Exception {
        BrokerService topics = broker.broker().getBrokerService();
        broker.broker().getAdminClient().lookups().lookupTopic(TOPIC);
        return topics.getOrCreateTopic(TOPIC).thenCompose(topic -> topic.checkIfTransactionBufferRecoverCompletely());
    }
}
