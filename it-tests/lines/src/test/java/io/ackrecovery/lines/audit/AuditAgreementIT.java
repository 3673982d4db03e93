package io.ackrecovery.lines.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.lines.fixtures.SnapshotNamespace.Fate;
import io.ackrecovery.lines.fixtures.SnapshotNamespace.Loss;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.PersistencePolicies;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Audits a damaged Pulsar cluster while its ledgers are open, then restarts the broker and loads every log. The
 * verdicts must match. Any eight consecutive seeds cover each combination of snapshot format, writing broker and
 * stopped bookie.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class AuditAgreementIT {

    private static final long FIRST_SEED = Long.getLong("ackrecovery.it.seed", 1);
    private static final int SEEDS = Integer.getInteger("ackrecovery.it.audit.seeds", 2);
    private static final int BOOKIES = 4;

    private static final List<PersistencePolicies> QUORUMS = List.of(
            new PersistencePolicies(2, 2, 2, 0),
            new PersistencePolicies(3, 2, 2, 0),
            new PersistencePolicies(3, 3, 2, 0),
            new PersistencePolicies(3, 3, 3, 0));

    @TempDir
    private Path folder;

    private final List<String> topics = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();
    private final List<Loss> losses = new ArrayList<>();

    static LongStream seeds() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theBrokerDoesWhatTheAuditSays(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        boolean segmented = (seed & 1) == 0;
        String writer = (seed & 2) == 0 ? BrokerCluster.STOCK : BrokerCluster.OURS;
        boolean stopsBookie = (seed & 4) == 0;
        try (BrokerCluster cluster = new BrokerCluster(BOOKIES)) {
            SnapshotNamespace.stopGarbageCollection(cluster);
            AuditDocument audit;
            try (RunningBroker broker = cluster.run(writer, conf -> configure(conf, segmented))) {
                write(broker, Fate.KEPT, true, random);
                for (Fate fate : Fate.values()) {
                    if (segmented || fate != Fate.LOST_SEGMENT) {
                        write(
                                broker,
                                fate,
                                fate != Fate.KEPT && fate != Fate.LOST_SEGMENT && random.nextBoolean(),
                                random);
                    }
                }
                if (stopsBookie) {
                    cluster.stopBookie(random.nextInt(BOOKIES));
                }
                audit = audit(cluster, random.nextBoolean() ? "" : String.valueOf(segmented));
                if (segmented) {
                    assertInspectNamesPartitionedSegments(acknowledged.get(0));
                }
            }
            try (RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                configure(conf, segmented);
                BrokerCluster.serveApi(conf);
            })) {
                Map<String, String> audited = new HashMap<>();
                audit.root()
                        .get("logs")
                        .forEach(log -> audited.put(
                                log.get("log").asText(), log.get("verdict").asText()));
                Map<String, String> loaded = load(broker);
                List<String> differences = new ArrayList<>();
                loaded.forEach((log, verdict) -> {
                    // The audit may leave out only the topics that never had a transaction.
                    String ifOmitted = log.endsWith("/plain__transaction_buffer") ? "loads" : "omitted";
                    if (!audited.getOrDefault(log, ifOmitted).equals(verdict)) {
                        differences.add(
                                log + ": audit " + audited.getOrDefault(log, "omits it") + ", broker " + verdict);
                    }
                });

                String replay = "-Dackrecovery.it.seed=" + seed + " -Dackrecovery.it.audit.seeds=1";
                assertThat(differences).as(replay).isEmpty();
                assertThat(Loss.of(audit)).as(replay).containsExactlyInAnyOrderElementsOf(losses);
                assertThat(loaded).containsValues("loads", "stops");
            }
        }
    }

    private static void configure(ServiceConfiguration conf, boolean segmented) {
        SnapshotNamespace.configure(conf);
        conf.setTransactionBufferSegmentedSnapshotEnabled(segmented);
        conf.setManagedLedgerDefaultEnsembleSize(3);
        conf.setManagedLedgerDefaultWriteQuorum(2);
        conf.setManagedLedgerDefaultAckQuorum(2);
    }

    private void write(RunningBroker broker, Fate fate, boolean partitioned, SplittableRandom random) throws Exception {
        PersistencePolicies quorums = QUORUMS.get(random.nextInt(QUORUMS.size()));
        String name = "public/%s-%s-%d%d%d"
                .formatted(
                        fate,
                        partitioned ? "partitioned" : "whole",
                        quorums.getBookkeeperEnsemble(),
                        quorums.getBookkeeperWriteQuorum(),
                        quorums.getBookkeeperAckQuorum());
        SnapshotNamespace namespace = SnapshotNamespace.create(broker, name, partitioned);
        broker.broker().getAdminClient().namespaces().setPersistence(name, quorums);

        ServiceConfiguration conf = broker.broker().getConfiguration();
        int segmentSize = conf.getTransactionBufferSnapshotSegmentSize();
        if (fate == Fate.LOST_SEGMENT) {
            // Room for two aborts.
            conf.setTransactionBufferSnapshotSegmentSize(
                    namespace.topic("lost-before").length() + 14);
        }
        String before = namespace.write("lost-before");
        conf.setTransactionBufferSnapshotSegmentSize(segmentSize);
        namespace.rollOver();
        String after = namespace.write("lost-after");
        String healthy = namespace.write("healthy");
        String plain = namespace.writePlain("plain");
        try (Consumer<Integer> consumer = broker.client().subscribe(healthy)) {
            TransactionClient.ack(consumer, broker.client().begin(Duration.ofHours(1)), 25);
        }
        topics.addAll(List.of(before, after, healthy, plain));
        acknowledged.add(healthy);

        loseLedger(broker, before, random.nextInt(3));
        loseLedger(broker, after, 3 + random.nextInt(2));
        if (random.nextBoolean()) {
            loseLedger(broker, plain, 1);
        }
        if (random.nextBoolean()) {
            broker.loseMiddleLedgerOfLog(healthy);
        }
        namespace.suffer(fate).ifPresent(losses::add);
    }

    private static void loseLedger(RunningBroker broker, String topic, int index) throws Exception {
        broker.broker()
                .getBookKeeperClient()
                .deleteLedger(broker.ledgersOf(topic).get(index));
    }

    /** @param segmented empty if the audit has to find the format itself */
    private AuditDocument audit(BrokerCluster cluster, String segmented) throws Exception {
        Path conf = Files.write(
                folder.resolve("broker.conf"),
                List.of(
                        "metadataStoreUrl=" + cluster.metadataUrl(),
                        "transactionBufferSegmentedSnapshotEnabled=" + segmented));
        try (JavaProcess process = JavaProcess.audit(
                Files.createTempDirectory(folder, "audit"),
                "--broker-conf=" + conf,
                "--confirm-after=0s",
                "--log-timeout=1m")) {
            Awaitility.await().atMost(Duration.ofMinutes(5)).until(() -> !process.isAlive());
            assertThat(process.out()).as("%s", process.err()).isNotEmpty();
            return AuditDocument.of(process.out());
        }
    }

    private void assertInspectNamesPartitionedSegments(String topic) throws Exception {
        String conf = "--broker-conf=" + folder.resolve("broker.conf");
        Path home = Files.createTempDirectory(folder, "inspect");
        try (JavaProcess process = JavaProcess.ackRecovery(home, "inspect", conf, "--connect-timeout=1m", topic)) {
            assertThat(process.awaitExit()).as("%s", process.err()).isEqualTo(3);
            assertThat(process.out()).anyMatch(line -> line.contains("Pulsar cannot load a segmented snapshot"));
        }
    }

    private Map<String, String> load(RunningBroker broker) throws Exception {
        for (String topic : topics) {
            SnapshotNamespace.load(broker, topic);
        }
        Map<String, String> verdicts = new TreeMap<>();
        for (String topic : topics) {
            String log = TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer";
            verdicts.put(log, await(log, () -> {
                CompletableFuture<Void> ready = SnapshotNamespace.load(broker, topic)
                        .getTransactionBuffer()
                        .checkIfTBRecoverCompletely();
                return ready.isDone() && !ready.isCompletedExceptionally() ? "loads" : verdict(broker, log);
            }));
        }
        for (String log : Stream.concat(
                        acknowledged.stream().map(SubscriptionLogs::name), Stream.of(Coordinators.log(0)))
                .toList()) {
            verdicts.put(log, await(log, () -> verdict(broker, log)));
        }
        return verdicts;
    }

    /** The API does not know a recovery before it has begun. */
    private static String await(String log, Callable<String> verdict) {
        return Awaitility.await(log)
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(verdict, Set.of("loads", "stops", "unknown")::contains);
    }

    /** Returns the whole status while the outcome is open. */
    private static String verdict(RunningBroker broker, String log) throws Exception {
        JsonNode status = new RecoveryResource(broker, log).get();
        return switch (status.get("phase").asText()) {
            case "recovered" -> "loads";
            case "stopped" -> "stops";
            // Pulsar never finds a partitioned topic with segments, so this recovery keeps waiting.
            default ->
                status.toString().matches("(?is).*cannot read the snapshot.*(not ?found|open read only).*")
                        ? "unknown"
                        : status.toString();
        };
    }
}
