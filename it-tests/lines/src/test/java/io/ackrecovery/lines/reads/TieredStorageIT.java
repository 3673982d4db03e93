package io.ackrecovery.lines.reads;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Metrics;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.OffloadedTopics;
import io.ackrecovery.lines.reads.S3Gateway.Fault;
import io.ackrecovery.lines.reads.S3Gateway.Traffic;
import io.ackrecovery.log.bookkeeper.OffloaderContract;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.LedgerOffloader;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.admin.Namespaces;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.OffloadPoliciesImpl;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pulsar's jclouds offloader on an S3 server. */
@EnabledIfSystemProperty(named = S3Server.PROGRAMS, matches = ".+")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class TieredStorageIT {
    private static final String STORAGE = "tiered-storage/" + OffloaderContract.BUCKET;
    private static final String[] WRONG_ADVICE = {"ookie", "repair", "Password"};

    @AutoClose
    private static S3Server server;

    @AutoClose
    private static S3Gateway gateway;

    @AutoClose
    private static BrokerCluster cluster;

    private static RunningBroker broker;
    private static OffloadedTopics topics;
    private static OperatorShell shell;

    private final String topic = "persistent://public/default/" + UUID.randomUUID();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        server = new S3Server(folder);
        gateway = new S3Gateway(server.url());
        cluster = BrokerCluster.withFrequentFlushes(1);
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            BrokerCluster.useDefaults(conf);
            conf.setManagedLedgerMinLedgerRolloverTimeMinutes(0);
            conf.setNumTransactionReplayThreadPoolSize(Integer.getInteger(
                    "ackrecovery.it.tiered.threads",
                    new ServiceConfiguration().getNumTransactionReplayThreadPoolSize()));
            conf.getProperties().putAll(S3Server.offloaderSettings(gateway.url()));
        });
        server.createBucket(OffloaderContract.BUCKET);
        topics = new OffloadedTopics(broker);
        shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
    }

    @AfterEach
    void heal() {
        gateway.set(Fault.NONE);
        gateway.delay(Duration.ZERO);
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
    }

    @Nested
    class Contract extends OffloaderContract {
        @Override
        protected LedgerOffloader offloader() {
            return broker.broker().getDefaultOffloader();
        }

        @Override
        protected BookKeeper client() {
            return broker.broker().getBookKeeperClient();
        }
    }

    /** With two topics, because the offloader caches the offsets of entries. */
    @ParameterizedTest
    @CsvSource({"5000, 2000", "300, 131072", "60, 700000"})
    void downloadsNoMoreThanStock(int entries, int entryBytes) throws Exception {
        Transaction open = broker.client().begin();
        topics.write(topic + "-stock", open, 0, entries, entryBytes);
        topics.write(topic, open, 0, entries, entryBytes);

        Traffic start = gateway.traffic();
        broker.withStockBuffers(() -> topics.load(topic + "-stock").get());
        Traffic stock = gateway.traffic().since(start);
        topics.load(topic).get();
        Traffic ours = gateway.traffic().since(start).since(stock);

        System.out.printf("Measured: %d entries of %d bytes: stock %s, ours %s%n", entries, entryBytes, stock, ours);
        assertThat(ours.gets()).isLessThanOrEqualTo(stock.gets() * 11 / 10);
        assertThat(ours.bytes()).isBetween((long) entries * entryBytes, stock.bytes() * 11 / 10);
        TransactionClient.abort(open);
    }

    @Test
    @Tag("weekly")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void manyReplaysAreNoOutage() throws Exception {
        int replays = Integer.getInteger("ackrecovery.it.tiered.replays", 4);
        OffloadedCrowd stock = new OffloadedCrowd(topics, gateway, "public/stock", replays);
        OffloadedCrowd ours = new OffloadedCrowd(topics, gateway, "public/ours", replays);
        gateway.delay(Duration.ofMillis(50));

        List<OffloadedCrowd.Waits> waits = new ArrayList<>();
        broker.withStockBuffers(() -> waits.add(stock.load()));
        try (LogLines lines = new LogLines()) {
            waits.get(0).printBeside(ours.load());
            assertThat(lines.all())
                    .isNotEmpty()
                    .noneMatch(line -> line.contains("Outage") || line.contains("LogUnavailable"));
        }
    }

    /** The offloader repeats some requests itself. A hang outlasts its timeout. */
    @ParameterizedTest
    @CsvSource({"NOT_FOUND, 5", "FORBIDDEN, 5", "UNAVAILABLE, 5", "CUT, 5", "CUT_ENTRIES, 5", "HANG, 2"})
    void loadsByItselfAfter(Fault fault, int requests) throws Exception {
        Transaction open = topics.writeMixed(topic);
        String onBookies = topic + "-bookies";
        broker.client().produce(onBookies, open, 0, 1);
        broker.unload(onBookies);

        Traffic start = gateway.traffic();
        gateway.set(fault);
        CompletableFuture<Void> loaded = topics.load(topic);
        Pause.until(() -> gateway.traffic().since(start).gets() >= requests);
        assertThat(topics.load(onBookies)).succeedsWithin(Pause.TIMEOUT);
        if (fault == Fault.HANG) {
            assertThat(new DiagnosisResource(broker)
                            .ofTopic(topic, "recovering")
                            .toString())
                    .contains(STORAGE);
        } else if (fault != Fault.CUT_ENTRIES && fault != Fault.UNAVAILABLE) {
            DiagnosisResource diagnosis = new DiagnosisResource(broker);
            assertNamesTheBucket(diagnosis.ofTopic(topic, "storage_unavailable"));
            assertNamesTheBucket(diagnosis.ofCluster("storage_unavailable"));
            assertThat(loaded).isNotDone();
        }
        gateway.set(Fault.NONE);

        assertThat(loaded).succeedsWithin(Pause.TIMEOUT);
        assertThat(broker.loaded(topic).getTransactionBuffer().getOngoingTxnCount())
                .isOne();
        TransactionClient.commit(open);
        assertThat(delivered()).containsExactly(0, 1, 2, 3, 4, 5);
    }

    /** A broker that lacks the driver of a policy gives the namespace no offloader. */
    @ParameterizedTest
    @CsvSource({"filesystem, NONE, there is no offloader", "S3, FORBIDDEN, AccessDenied"})
    void loadsByItselfWithACorrectedPolicy(String driver, Fault fault, String cause) throws Exception {
        String namespace = newNamespace();
        String name = "persistent://" + namespace + "/orders";
        Transaction open = topics.writeMixed(name);
        setOffloadPolicy(namespace, driver, gateway.url());
        gateway.set(fault);
        CompletableFuture<Void> loaded = topics.load(name);
        assertNamesTheBucket(new DiagnosisResource(broker)
                .ofTopic(name, "storage_unavailable", cause, "also after a change of offload policies"));

        setOffloadPolicy(namespace, "S3", server.url());

        assertThat(loaded).succeedsWithin(Pause.TIMEOUT);
        assertThat(buffer(name).awaitRecovered().get("gaps")).isEmpty();
        TransactionClient.commit(open);
        assertThat(delivered(name)).containsExactly(0, 1, 2, 3, 4, 5);
    }

    @Test
    void aSubscriptionUsesACorrectedPolicyAfterAnUnload() throws Exception {
        String namespace = newNamespace();
        String name = "persistent://" + namespace + "/orders";
        offloadAcknowledgements(name);
        gateway.set(Fault.FORBIDDEN);
        topics.load(name).get();
        new DiagnosisResource(broker).ofTopic(name, "storage_unavailable", "only after an unload");

        setOffloadPolicy(namespace, "S3", server.url());
        broker.unload(name);

        assertThat(delivered(name)).as("the others are in an open transaction").isEmpty();
    }

    private static String newNamespace() throws Exception {
        String namespace = "public/" + UUID.randomUUID();
        broker.broker().getAdminClient().namespaces().createNamespace(namespace);
        return namespace;
    }

    private static void setOffloadPolicy(String namespace, String driver, String endpoint) throws Exception {
        Properties settings = S3Server.offloaderSettings(endpoint);
        settings.setProperty("managedLedgerOffloadDriver", driver);
        broker.broker()
                .getAdminClient()
                .namespaces()
                .setOffloadPolicies(namespace, OffloadPoliciesImpl.create(settings));
    }

    @ParameterizedTest
    @CsvSource({"skip --unavailable", "skip"})
    void aMissingObjectCanBeSkippedAndStaysSkipped(String verb) throws Exception {
        topics.writeMixed(topic);
        gateway.set(Fault.NOT_FOUND);
        CompletableFuture<Void> loaded = topics.load(topic);
        List<String> printed =
                DiagnosisResource.commands(new DiagnosisResource(broker).ofTopic(topic, "storage_unavailable"));

        assertThat(printed).singleElement().asString().contains("skip --unavailable");
        String skip = printed.get(0).replace("skip --unavailable", verb);
        assertThat(shell.paste(skip.replace(" --yes", "")))
                .contains(STORAGE)
                .doesNotContain("could not be counted")
                .doesNotContain(WRONG_ADVICE);
        shell.paste(skip);
        assertThat(loaded).succeedsWithin(Pause.TIMEOUT);
        assertThat(buffer(topic).awaitRecovered().get("gaps")).hasSize(1);
        broker.unload(topic);
        assertThat(topics.load(topic)).succeedsWithin(Pause.TIMEOUT);

        gateway.set(Fault.NONE);
        assertThat(delivered())
                .as("without the skipped messages of transactions")
                .containsExactly(2, 3, 4, 5);
    }

    @Test
    void laterShortReplaysDoNotStarveALongOne() throws Exception {
        int threads = broker.broker().getConfiguration().getNumTransactionReplayThreadPoolSize();
        List<String> shorter =
                IntStream.range(0, 6 * threads).mapToObj(i -> topic + "-" + i).toList();
        Transaction open = broker.client().begin();
        topics.write(topic, open, 0, 190, 100);
        for (String each : shorter) {
            topics.write(each, open, 0, 5, 100);
        }
        gateway.set(Fault.HANG);
        List<CompletableFuture<?>> later = new CopyOnWriteArrayList<>();
        CompletableFuture<Long> unfinished = topics.load(topic)
                .thenApply(
                        loaded -> later.stream().filter(load -> !load.isDone()).count());
        awaitField(buffer(topic), "waitingFor", STORAGE);
        for (String each : shorter) {
            later.add(topics.load(each));
        }
        shorter.forEach(each -> awaitField(buffer(each), "waitingFor", STORAGE));

        gateway.delay(Duration.ofMillis(200));
        gateway.set(Fault.NONE);

        assertThat(unfinished.get())
                .as("short replays that end after the long one")
                .isGreaterThan(threads);
        assertThat(later).allSatisfy(load -> assertThat(load).succeedsWithin(Pause.TIMEOUT));
        TransactionClient.abort(open);
    }

    @Test
    void replaysThatAreGivenUpLeaveNoMoreCallsThanStockHasThreads() throws Exception {
        int threads = broker.broker().getConfiguration().getNumTransactionReplayThreadPoolSize();
        List<String> all =
                IntStream.range(0, threads + 6).mapToObj(i -> topic + "-" + i).toList();
        for (String each : all) {
            topics.writeMixed(each);
        }
        Traffic start = gateway.traffic();
        gateway.set(Fault.HANG);
        for (String each : all) {
            assertThat(topics.load(each)).isNotDone();
            awaitField(buffer(each), "waitingFor", STORAGE);
            broker.unload(each);
        }
        gateway.set(Fault.NONE);

        assertThat(all).allSatisfy(each -> assertThat(topics.load(each)).succeedsWithin(Pause.TIMEOUT));
        // A load gets an index and the entries. Each of the offloader's two threads may have repeated a request.
        assertThat(gateway.traffic().since(start).gets()).isLessThanOrEqualTo(2L * all.size() + threads + 2);
    }

    @Test
    @Timeout(value = 8, unit = TimeUnit.MINUTES)
    void aHealthyBucketIsNotBlamedForOneThatHangs() throws Exception {
        String neighbour = namespaceWithHealthyBucket() + "/orders";
        String healthy = "tiered-storage/" + S3Gateway.HEALTHY_BUCKET;
        List<String> hanging = IntStream.range(
                        0, broker.broker().getConfiguration().getNumTransactionReplayThreadPoolSize())
                .mapToObj(i -> topic + "-" + i)
                .toList();
        topics.writeMixed(neighbour);
        for (String each : hanging) {
            topics.writeMixed(each);
        }
        gateway.set(Fault.HANG);
        for (String each : hanging) {
            assertThat(topics.load(each)).isNotDone();
            awaitField(buffer(each), "waitingFor", STORAGE);
        }
        CompletableFuture<Void> loaded = topics.load(neighbour);
        DiagnosisResource diagnosis = new DiagnosisResource(broker);

        assertThat(List.of(
                        diagnosis.ofCluster("recovering", STORAGE),
                        diagnosis.ofTopic(neighbour, "recovering", healthy)))
                .allSatisfy(finding -> assertThat(finding.toString())
                        .contains("check every bucket")
                        .doesNotContain("0 of 0", "Wait.", "waits for " + healthy));
        assertThat(Metrics.ofPlugin(broker.broker().getWebServiceAddress()).entrySet())
                .filteredOn(each -> each.getKey().matches(".*reads_in_flight.*tiered.*") && each.getValue() > 0)
                .singleElement()
                .asString()
                .contains(STORAGE);
        gateway.set(Fault.NONE);
        assertThat(loaded).succeedsWithin(Pause.TIMEOUT);
        assertThat(hanging).allSatisfy(each -> assertThat(topics.load(each)).succeedsWithin(Pause.TIMEOUT));
    }

    private static String namespaceWithHealthyBucket() throws Exception {
        String namespace = "public/healthy";
        server.createBucket(S3Gateway.HEALTHY_BUCKET);
        Properties settings = S3Server.offloaderSettings(gateway.url());
        settings.setProperty("managedLedgerOffloadBucket", S3Gateway.HEALTHY_BUCKET);
        Namespaces namespaces = broker.broker().getAdminClient().namespaces();
        namespaces.createNamespace(namespace);
        namespaces.setOffloadPolicies(namespace, OffloadPoliciesImpl.create(settings));
        assertThat(namespaces.getOffloadPolicies(namespace).getManagedLedgerOffloadServiceEndpoint())
                .isEqualTo(gateway.url());
        return "persistent://" + namespace;
    }

    /** Waits for the timeouts. */
    @Test
    @Tag("weekly")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void aLongHangIsReportedAndHonoursAStoredSkip() throws Exception {
        String skipped = topic + "-skipped";
        topics.writeMixed(skipped);
        Transaction open = topics.writeMixed(topic);
        gateway.set(Fault.NOT_FOUND);
        CompletableFuture<Void> first = topics.load(skipped);
        shell.paste("pulsar-admin ack-recovery skip --kind transaction_buffer --yes --topic " + skipped);
        first.get();
        broker.unload(skipped);

        gateway.set(Fault.HANG);
        CompletableFuture<Void> loaded = topics.load(topic);
        topics.load(skipped).get();
        assertNamesTheBucket(new DiagnosisResource(broker).ofTopic(topic, "storage_unavailable"));
        broker.unload(skipped);
        assertThat(topics.load(skipped)).as("behind its own call").succeedsWithin(Pause.TIMEOUT);

        gateway.set(Fault.NONE);
        assertThat(loaded).succeedsWithin(Pause.TIMEOUT);
        TransactionClient.commit(open);
        assertThat(delivered()).containsExactly(0, 1, 2, 3, 4, 5);
    }

    /** An open transaction has acknowledged all three messages of the topic. */
    private static void offloadAcknowledgements(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 3);
            Transaction open = broker.client().begin();
            TransactionClient.ack(consumer, open, 1);
            ManagedLedger log =
                    broker.subscription(topic).getPendingAckManageLedger().get();
            // Pulsar reads the offloaded ledgers of system topics, but offloads no more of them.
            log.getConfig()
                    .setMaxEntriesPerLedger(2)
                    .setLedgerOffloader(broker.broker().getDefaultOffloader());
            TransactionClient.ack(consumer, open, 2);
            topics.offload(log);
        }
        broker.unload(topic);
    }

    @Test
    void autoSkipPassesAMissingObjectOfASubscription() throws Exception {
        offloadAcknowledgements(topic);
        gateway.set(Fault.NOT_FOUND);
        topics.load(topic).get();
        RecoveryResource recovery = new RecoveryResource(broker, SubscriptionLogs.name(topic));
        awaitField(recovery, "lastCause", "ObjectMissing");

        broker.broker().getConfiguration().setAutoSkipNonRecoverableData(true);
        try {
            assertThat(recovery.awaitRecovered().get("gaps")).hasSize(1);
        } finally {
            broker.broker().getConfiguration().setAutoSkipNonRecoverableData(false);
        }
        broker.unload(topic);
        assertThat(delivered()).as("with the stored skip").containsExactly(0, 1);
    }

    @Test
    void aConsumerAtAMissingObjectIsNotToldOfALoss() throws Exception {
        topics.writePlain(topic);
        gateway.set(Fault.NOT_FOUND);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            JsonNode finding = new DiagnosisResource(broker).ofTopic(topic, "messages_unavailable");
            assertNamesTheBucket(finding);

            shell.paste(DiagnosisResource.commands(finding).get(0));
            assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(5);
        }
    }

    @Test
    void anAuditNamesTheBucket(@TempDir Path folder) throws Exception {
        topics.writeMixed(topic);
        try (JavaProcess audit = JavaProcess.ackRecovery(
                folder,
                "audit",
                "--metadata-url",
                cluster.metadataUrl(),
                "--connect-timeout",
                "1m",
                "--topic",
                topic)) {
            audit.awaitExit();
            String output = String.join("\n", audit.out());
            System.out.println(output + audit.err());

            assertThat(output.replace("Not examined: whether a bookie has lost ledgers outside the filter", ""))
                    .contains(STORAGE, "only a broker can read tiered storage")
                    .doesNotContain(WRONG_ADVICE);
        }
    }

    @Test
    void aSearchReadsOffloadedLedgersOrSaysWhyNot() throws Exception {
        Transaction committed = broker.client().begin();
        topics.create(topic);
        broker.client().produce(topic, committed, 0, 1);
        TransactionClient.commit(committed);
        topics.offloadAndUnload(topic);
        String search =
                "pulsar-admin ack-recovery end-transaction --search --transaction '" + committed.getTxnID() + "'";

        gateway.set(Fault.NOT_FOUND);
        assertThat(shell.run(search).output())
                .contains("Not searched: " + topic + ": its offloaded ledgers", "Restore access to " + STORAGE);
        gateway.set(Fault.NONE);
        assertThat(shell.run(search).output()).contains(topic, "commit marker").doesNotContain("Not searched");
    }

    private static RecoveryResource buffer(String topic) {
        return new RecoveryResource(
                broker, TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer");
    }

    private List<Integer> delivered() throws Exception {
        return delivered(topic);
    }

    private static List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    private static void awaitField(RecoveryResource recovery, String field, String text) {
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(recovery.get().path(field).asText()).contains(text));
    }

    private static void assertNamesTheBucket(JsonNode finding) {
        // The action of each step has this field.
        assertThat(finding.toString().replace("\"bookies\":[]", ""))
                .contains("Restore access to " + STORAGE)
                .doesNotContain(WRONG_ADVICE);
    }
}
