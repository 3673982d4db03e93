package io.ackrecovery.lines.repair;

import static io.ackrecovery.lines.fixtures.KeyedTopic.range;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.Compactions;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Table;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ordinary operations in a seeded order and under traffic, in which no entry loses its last copy. A repair for a retired
 * bookie must then change nothing. The property {@code ackrecovery.it.maintenance.seed} selects the seed.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("weekly")
class MaintenanceIT {

    private static final String NAMESPACE = "public/default";

    /** So many that the compaction is still writing when its broker is killed. */
    private static final int MANY_KEYS = 10_000;

    private static final int LAST = Integer.MAX_VALUE - 1;

    private final long seed = Long.getLong("ackrecovery.it.maintenance.seed", 1);
    private final Random random = new Random(new SplittableRandom(seed).nextLong());
    private final int port = FreePort.take();
    private final int webPort = FreePort.take();
    private final String serviceUrl = "pulsar://127.0.0.1:" + port;
    private final String webUrl = "http://127.0.0.1:" + webPort;
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path home;

    private BrokerCluster cluster;
    private RunningBroker neighbour;
    private RotatedBookies bookies;
    private JavaProcess broker;
    private PulsarClient client;
    private PulsarAdmin admin;
    private long unfinished;

    @BeforeEach
    void start() throws Exception {
        cluster = keep(new BrokerCluster(RotatedBookies.COUNT, home.resolve("data")));
        // Creates the tenants and the coordinator.
        cluster.runWithoutClient(BrokerCluster.STOCK, conf -> BrokerCluster.setCopies(conf, 2))
                .close();
        neighbour = keep(cluster.runNeighbour());
        bookies = new RotatedBookies(
                cluster,
                home.resolve("data"),
                keep(MetadataStoreFactory.create(
                        cluster.metadataUrl(), MetadataStoreConfig.builder().build())),
                neighbour.broker().getBookKeeperClient());
        BrokerHome.install(
                home, cluster.metadataUrl(), port, webPort, """
                transactionPendingAckStoreProviderClassName=io.ackrecovery.pulsar.ActorPendingAckStoreProvider
                transactionMetadataStoreProviderClassName=io.ackrecovery.pulsar.ActorTransactionMetadataStoreProvider
                transactionBufferProviderClassName=io.ackrecovery.pulsar.ActorTransactionBufferProvider
                additionalServletDirectory=brokerAdditionalServlet
                additionalServlets=ack-recovery
                managedLedgerDefaultEnsembleSize=2
                managedLedgerDefaultWriteQuorum=2
                managedLedgerDefaultAckQuorum=2
                defaultRetentionTimeInMinutes=60
                defaultRetentionSizeInMB=100
                """.lines().toList());
        startBroker();
        client = keep(PulsarClient.builder()
                .serviceUrl(serviceUrl)
                .maxBackoffInterval(1, TimeUnit.SECONDS)
                .build());
        admin = keep(PulsarAdmin.builder().serviceHttpUrl(webUrl).build());
    }

    private <T extends AutoCloseable> T keep(T part) {
        parts.push(part);
        return part;
    }

    private void startBroker() throws Exception {
        broker = keep(JavaProcess.broker(home));
        broker.awaitReady();
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable part : parts) {
            part.close();
        }
    }

    @Test
    void aRepairAfterMaintenanceChangesNothing() throws Exception {
        Table orders = table("orders");
        SteadyTransactions traffic = new SteadyTransactions(serviceUrl, orders.name());
        BookieId retired;
        try (traffic) {
            for (Map.Entry<String, RunningBroker.Steps> operation : operations()) {
                traffic.awaitCommits();
                System.out.println("Seed " + seed + ": " + operation.getKey());
                operation.getValue().run();
                bookies.assertClosedLedgersUnchanged();
            }
            retired = bookies.retire(bookies.firstOf(unfinished));
            bookies.assertClosedLedgersUnchanged();
            traffic.awaitCommits();
        }
        Pause.until(() -> admin.transactions().getCoordinatorStatsById(0).ongoingTxnSize == 0);
        orders.put(LAST, LAST + 1);
        Map<String, Object> before = reloadAndRead();
        assertThat(orders.read()).containsAll(traffic.committed).doesNotContainAnyElementsOf(traffic.aborted);

        String result = new OperatorShell(Files.createDirectory(home.resolve("operator")), webUrl)
                .paste("pulsar-admin ack-recovery repair --yes --bookies " + retired);

        assertThat(Maps.difference(before, reloadAndRead()).entriesDiffering().keySet())
                .as("changed with seed %d", seed)
                .isEmpty();
        assertThat(result).contains("Gave up nothing").doesNotContain("lost a disk");
        table("shared").compact();
        table("crashed").compact();
        neighbour.unload(foreign().name());
        assertThat(foreign().view()).isEqualTo(range(100, 130));
        assertThat(table("shared").view()).isEqualTo(range(0, 5));
        assertThat(table("crashed").view()).isEqualTo(range(0, MANY_KEYS));
        bookies.assertClosedLedgersUnchanged();
    }

    private List<Map.Entry<String, RunningBroker.Steps>> operations() {
        List<Map.Entry<String, RunningBroker.Steps>> all =
                new ArrayList<>(List.<Map.Entry<String, RunningBroker.Steps>>of(
                        Map.entry("replace a bookie", () -> bookies.replace(bookies.any(random))),
                        Map.entry("replace a bookie", () -> bookies.replace(bookies.any(random))),
                        Map.entry("decommission a bookie", () -> bookies.decommission(bookies.any(random))),
                        Map.entry("restart a bookie", () -> bookies.restart(bookies.any(random))),
                        Map.entry(
                                "unload the coordinator",
                                () -> admin.namespaces().unload("pulsar/system")),
                        Map.entry("truncate a topic", () -> truncate(table("truncated"))),
                        Map.entry("create a topic again", this::createAgain),
                        Map.entry("compact in the other Pulsar cluster", this::compactElsewhere),
                        Map.entry("kill the broker during a compaction", this::killDuringCompaction)));
        Collections.shuffle(all, random);
        return all;
    }

    private Table table(String name) {
        return new Table(client, admin, "persistent://" + NAMESPACE + "/" + name);
    }

    private Table foreign() throws Exception {
        return Table.on(neighbour, table("shared").name());
    }

    /** Creates the topic with a compactor, as a compaction threshold does, and five keys. */
    private void create(Table topic) throws Exception {
        admin.topics().createSubscription(topic.name(), "__compaction", MessageId.earliest);
        topic.put(0, 5);
    }

    private void truncate(Table topic) throws Exception {
        topic.put(100, 130);
        topic.compact();
        admin.topics().unload(topic.name());
        topic.put(0, 1);
        admin.topics().truncate(topic.name());
        topic.put(1, 5);
    }

    private void createAgain() throws Exception {
        Table topic = table("recreated");
        truncate(topic);
        admin.topics().unload(topic.name());
        admin.topics().delete(topic.name());
        create(topic);
    }

    private void compactElsewhere() throws Exception {
        create(table("shared"));
        foreign().put(100, 130);
        foreign().compact();
    }

    private void killDuringCompaction() throws Exception {
        Table topic = table("crashed");
        create(topic);
        if (random.nextBoolean()) {
            topic.compact();
        }
        topic.put(5, MANY_KEYS);
        BookKeeper storage = neighbour.broker().getBookKeeperClient();
        long newest = bookies.ledgers(-1).stream()
                .mapToLong(LedgerMetadata::getLedgerId)
                .max()
                .orElseThrow();
        long session = cluster.sessionOfBroker("127.0.0.1:" + webPort).orElseThrow();
        Compactions.start(admin, topic.name());
        Pause.until(() -> {
            unfinished = bookies.ledgers(newest).stream()
                    .filter(ledger -> Arrays.equals(
                            ledger.getCustomMetadata().get("pulsar/compactedTopic"),
                            topic.name().getBytes(StandardCharsets.UTF_8)))
                    .mapToLong(LedgerMetadata::getLedgerId)
                    .findAny()
                    .orElse(-1);
            return unfinished >= 0;
        });
        LedgerHandle written = new BookKeeperAdmin(storage).openLedgerNoRecovery(unfinished);
        Pause.until(() -> written.readLastConfirmed() >= 0);
        broker.close();
        broker.awaitExit();
        written.close();
        assertThat(storage.getLedgerMetadata(unfinished).get().isClosed())
                .as("the compaction has ended")
                .isFalse();
        cluster.expire(session);
        Files.move(home.resolve("out"), home.resolve("out.killed"));
        startBroker();
    }

    /** What each kind of reader gets from the stored data. */
    private Map<String, Object> reloadAndRead() throws Exception {
        admin.namespaces().unload(NAMESPACE);
        admin.namespaces().unload("pulsar/system");
        Map<String, Object> seen = new TreeMap<>();
        for (String name : List.of("orders", "truncated", "recreated", "shared", "crashed")) {
            seen.put("table view of " + name, table(name).view());
            seen.put("reader of " + name, table(name).read());
            seen.put("compacted ledger of " + name, table(name).compactedLedger());
            seen.put(
                    "schemas of " + name,
                    admin.schemas().getAllSchemas(table(name).name()));
        }
        try (TransactionClient application = new TransactionClient(serviceUrl, Pause.TIMEOUT);
                Consumer<Integer> consumer =
                        application.subscribe(table("orders").name())) {
            seen.put("subscription", application.deliveredBefore(consumer, LAST));
        }
        return seen;
    }
}
