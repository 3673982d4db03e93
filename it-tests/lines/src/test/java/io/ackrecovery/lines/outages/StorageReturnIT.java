package io.ackrecovery.lines.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Compactions;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.ManySubscriptions;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.pulsar.broker.transaction.buffer.metadata.TransactionBufferSnapshot;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckHandle;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backoffs and probe intervals are an hour long, so only evidence that the storage is back can cause a retry. */
@Tag("I1")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class StorageReturnIT {
    private static final List<Integer> COPIES = List.of(0, 1);
    private static final int ENTRIES = 4;

    /** The failed one, and the two of a wake-up. */
    private static final int MAX_ATTEMPTS = 3;

    @AutoClose
    private static ProductionCluster cluster;

    private static RunningBroker broker;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ProductionCluster(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            BrokerCluster.keepMessages(conf);
            Properties settings = conf.getProperties();
            Stream.of("BackoffMin", "BackoffMax", "OutageProbeInterval", "StalledAfter")
                    .forEach(name -> settings.put("ackRecoverySupervisor" + name, "1h"));
            settings.put("ackRecoveryStoreOpenTimeout", "10s");
            // Pulsar waits this long for a snapshot.
            settings.put("brokerClient_operationTimeoutMs", "12000");
            settings.put("ackRecoveryClusterEnabled", "true");
            settings.put("ackRecoveryClusterPort", "0");
            settings.put("ackRecoveryClusterFixedLimits", "true");
        });
        broker = cluster.brokers().get(0);
    }

    @AfterEach
    void heal() throws Exception {
        cluster.heal();
    }

    /** Forty logs are an outage. */
    @ParameterizedTest
    @CsvSource({"STOP, 3", "CUT, 3", "STOP, 40"})
    void subscriptionsResumeWhenOneCopyIsBack(Fault fault, int count) throws Exception {
        boolean isOutage = count == 40;
        String topic = namespace(fault + "-" + count) + "topic";
        ManySubscriptions logs = cluster.writeOn(COPIES, () -> new ManySubscriptions(broker, topic, count, ENTRIES));
        logs.unload();
        cluster.inject(fault, COPIES);
        Map<String, CompletableFuture<PendingAckHandle>> loading;
        try (LogLines lines = new LogLines()) {
            loading = logs.load();
            loading.keySet().forEach(name -> awaitBackoff(SubscriptionLogs.name(topic, name)));
            if (isOutage) {
                // Just after a retry of another test has succeeded, only failed retries count.
                for (String name : loading.keySet()) {
                    new RecoveryResource(broker, SubscriptionLogs.name(topic, name)).retry();
                }
                Pause.until(() -> lines.all().stream().anyMatch(line -> line.startsWith("Outage detected")));
            }
        }
        int probes = broker.tap().failedProbes();
        Pause.until(() -> fault == Fault.STOP || broker.tap().failedProbes() > probes + COPIES.size());

        cluster.heal(COPIES.get(0));

        for (String name : loading.keySet()) {
            String log = SubscriptionLogs.name(topic, name);
            assertThat(attempts(broker, log)).as(log).isBetween(2, MAX_ATTEMPTS + (isOutage ? 1 : 0));
            assertThat(((PendingAckHandleImpl) loading.get(name).get()).getIndividualAckPositions())
                    .hasSize(ENTRIES);
        }
    }

    @Test
    void aCoordinatorResumes() throws Exception {
        long id = 0;
        RunningBroker owner = cluster.brokers().stream()
                .filter(one -> Coordinators.of(one.broker()).managedLedger(id) != null)
                .findFirst()
                .orElseThrow();
        Coordinators coordinators = Coordinators.of(owner.broker());
        TxnID open = coordinators.begin(id);
        List<Integer> copies = cluster.bookiesOf(
                coordinators.managedLedger(id).getLastConfirmedEntry().getLedgerId());
        coordinators.unload(id);
        cluster.inject(Fault.STOP, copies);
        CompletableFuture<Void> loaded = coordinators.connect(id);
        new RecoveryResource(owner, Coordinators.log(id)).await("backing_off");

        cluster.heal(copies.get(0));

        assertWoken(owner, Coordinators.log(id));
        assertThat(loaded).succeedsWithin(Pause.TIMEOUT);
        assertThat(coordinators.unfinished(id)).contains(open.getLeastSigBits());
    }

    @Test
    void aSubscriptionResumesWhenTheMetadataSessionIsBack() throws Exception {
        String topic = namespace("session") + "topic";
        ManySubscriptions logs = new ManySubscriptions(broker, topic, 1, ENTRIES);
        logs.unload();
        List<Long> ledgers = logs.ledgersOfLogs();
        CompletableFuture<Void> open = CompletableFuture.completedFuture(null);
        broker.tap()
                .gate(
                        ledger -> open,
                        ledger -> ledgers.contains(ledger)
                                ? CompletableFuture.failedFuture(new TimeoutException())
                                : open);
        logs.load();
        awaitBackoff(SubscriptionLogs.name(topic, logs.first()));

        broker.tap().gate(ledger -> open, ledger -> open);
        cluster.interruptMetadata();

        assertWoken(broker, SubscriptionLogs.name(topic, logs.first()));
    }

    @Test
    void aTransactionBufferResumes() throws Exception {
        String topic = namespaceWithSnapshots("buffer") + "topic";
        Transaction open = broker.client().begin();
        cluster.writeOn(COPIES, () -> {
            broker.client().produce(topic, open, 0, 2);
            return null;
        });
        broker.unload(topic);
        cluster.inject(Fault.STOP, COPIES);
        broker.broker().getBrokerService().getOrCreateTopic(topic).get();
        awaitBackoff(buffer(topic));

        cluster.heal(COPIES.get(0));

        // One more if an attempt times out while Pulsar reads the snapshot.
        assertThat(attempts(broker, buffer(topic))).isBetween(2, MAX_ATTEMPTS + 1);
        TransactionClient.commit(open);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(0, 1);
        }
    }

    @Test
    void topicsDeliverWhenTheBookieOfTheSnapshotsIsBack() throws Exception {
        String prefix = namespaceWithSnapshots("snapshots");
        List<String> topics = List.of(prefix + "first", prefix + "second");
        // Written directly: after the load of a topic, Pulsar's reader would have the snapshots in memory.
        writeSnapshot(prefix, COPIES);
        cluster.inject(Fault.STOP, COPIES);
        try (LogLines lines = new LogLines();
                TransactionClient client = new TransactionClient(cluster.serviceUrl(), Pause.TIMEOUT)) {
            for (String topic : topics) {
                broker.broker().getBrokerService().getOrCreateTopic(topic).get();
            }
            topics.forEach(topic -> awaitBackoff(buffer(topic)));

            cluster.heal(COPIES.get(0));

            for (String topic : topics) {
                assertWokenWithDeferrals(lines, buffer(topic));
                try (Consumer<Integer> consumer = client.subscribe(topic)) {
                    assertThat(client.deliveredBeforeNext(consumer)).isEmpty();
                }
            }
        }
    }

    /**
     * The topics of a namespace read their snapshots one after the other. An attempt that finds its read in that queue
     * is deferred without a failure, and the end of the read begins the next attempt. The first one is deferred twice,
     * because opening the log ends its backoff.
     */
    private static void assertWokenWithDeferrals(LogLines lines, String log) {
        int attempts = attempts(broker, log);
        List<String> failed = lines.all().stream()
                .filter(line -> line.startsWith("Recovery attempt failed") && line.contains("id=" + log + ","))
                .toList();
        int reads = failed.size() + 1;
        assertThat(failed).hasSizeLessThanOrEqualTo(MAX_ATTEMPTS);
        assertThat(attempts).as("%s", failed).isBetween(2, 2 * reads + 1);
    }

    /** The schema of the snapshots stays readable. Without it, Pulsar closes the namespace's topics. */
    private static String namespaceWithSnapshots(String name) throws Exception {
        String prefix = namespace(name);
        Compactions.onlyOnRequest(broker.broker().getAdminClient(), "public/" + name);
        writeSnapshot(prefix, List.of(1, 2));
        return prefix;
    }

    private static void writeSnapshot(String prefix, List<Integer> bookies) throws Exception {
        String snapshots = prefix + SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT;
        cluster.writeOn(bookies, () -> {
            try (Producer<TransactionBufferSnapshot> producer = broker.broker()
                    .getClient()
                    .newProducer(Schema.AVRO(TransactionBufferSnapshot.class))
                    .topic(snapshots)
                    .create()) {
                return producer.newMessage().key(prefix + "deleted").value(null).send();
            }
        });
        broker.unload(snapshots);
    }

    private static String buffer(String topic) {
        return TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer";
    }

    private static String namespace(String name) throws Exception {
        return cluster.createNamespace(broker, name, Quorums.MIRRORED);
    }

    private static void awaitBackoff(String log) {
        new RecoveryResource(broker, log).await("backing_off");
    }

    private static void assertWoken(RunningBroker owner, String log) {
        assertThat(attempts(owner, log)).as(log).isBetween(2, MAX_ATTEMPTS);
    }

    private static int attempts(RunningBroker owner, String log) {
        return new RecoveryResource(owner, log).awaitRecovered().get("attempts").asInt();
    }
}
