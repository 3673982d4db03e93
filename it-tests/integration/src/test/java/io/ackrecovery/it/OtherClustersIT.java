package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.Bookies;
import io.ackrecovery.it.support.Etcd;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LocalZooKeeper;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TlsCluster;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.FailureClassifier;
import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.log.bookkeeper.MemoryOffloader;
import io.ackrecovery.log.bookkeeper.Stages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Audits of Pulsar clusters with metadata in etcd, with TLS, and with ledgers in tiered storage. */
@Tag("long")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class OtherClustersIT {

    private static final String TOPIC = "persistent://tenant/ns/topic";
    private static final String LOG = SubscriptionLogs.name(TOPIC, "sub");
    private static final int ENTRIES = 30;

    @TempDir
    private Path folder;

    @Test
    void auditsAClusterWithMetadataInEtcd() throws Exception {
        assumeTrue(Etcd.isInstalled(), "etcd is not installed: Debian has it as etcd-server");
        try (Etcd etcd = new Etcd(folder);
                Bookies bookies = new Bookies(etcd.metadataUrl())) {
            write(bookies.bookKeeper().newManagedLedgerFactory(bookies.client()), config(bookies));

            try (JavaProcess process = JavaProcess.audit(folder, "--metadata-url", etcd.metadataUrl())) {
                assertThat(process.awaitExit()).as("%s", process.err()).isZero();
                assertThat(process.err()).isEmpty();
                AuditDocument audit = AuditDocument.of(process.out());
                assertLoads(audit);
                assertThat(audit.root().at("/emptiedBookies/notExamined").asText())
                        .contains("protection is off");
            }
        }
    }

    /** The keys below each root are more than the 4 MiB that etcd's client accepts in one response. */
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void auditsALargeClusterInEtcd() throws Exception {
        assumeTrue(Etcd.isInstalled(), "etcd is not installed: Debian has it as etcd-server");
        try (Etcd etcd = new Etcd(folder);
                Bookies bookies = new Bookies(etcd.metadataUrl())) {
            write(bookies.bookKeeper().newManagedLedgerFactory(bookies.client()), config(bookies));
            MetadataStore store = bookies.bookKeeper().metadataStore();
            for (String parent : List.of("/ledgers/other", "/managed-ledgers/tenant/other")) {
                put(
                        store,
                        IntStream.range(0, 1_000)
                                .mapToObj(i -> parent + i % 2 + "/persistent/topic/" + "s".repeat(5_000) + i));
            }
            Throwable tooLarge = store.getChildren("/managed-ledgers")
                    .handle((names, failure) -> failure)
                    .join();

            assertLoads(audit("--metadata-url", etcd.metadataUrl(), "--namespace", "tenant/ns"));
            assertThat(FailureClassifier.classify(tooLarge, FailureContext.of(LOG, "list")))
                    .isInstanceOf(LogUnavailable.class);
            try (JavaProcess whole = JavaProcess.audit(
                    Files.createTempDirectory(folder, "audit"), "--metadata-url", etcd.metadataUrl())) {
                assertThat(whole.awaitExit()).isEqualTo(3);
                assertThat(whole.err()).singleElement().asString().contains("one namespace at a time");
            }

            put(
                    store,
                    Stream.of("pulsar/system", "tenant/ns", "tenant/other0", "tenant/other1")
                            .map("/admin/policies/"::concat));
            assertLoads(audit("--metadata-url", etcd.metadataUrl()));
        }
    }

    private static void put(MetadataStore store, Stream<String> paths) {
        Stages.forEach(paths.toList(), 50, path -> store.put(path, new byte[0], Optional.empty()))
                .join();
    }

    @Test
    void auditsAClusterWithTls() throws Exception {
        try (TlsCluster cluster = new TlsCluster(folder)) {
            cluster.write(factory -> write(
                    factory,
                    new ManagedLedgerConfig()
                            .setEnsembleSize(1)
                            .setWriteQuorumSize(1)
                            .setAckQuorumSize(1)));
            assertThat(cluster.requests()).noneMatch(request -> request.contains("START_TLS"));

            assertLoads(audit("--broker-conf", cluster.brokerConf().toString()));

            assertThat(cluster.requests()).anyMatch(request -> request.contains("START_TLS"));
        }
    }

    /** Only brokers have the offloader, so an audit cannot read the ledger. */
    @Test
    void aLedgerThatIsOnlyInTieredStorageIsReportedAsUnknown() throws Exception {
        try (LocalZooKeeper zooKeeper = new LocalZooKeeper();
                Bookies bookies = new Bookies(zooKeeper.url(""))) {
            ManagedLedgerConfig offloading = config(bookies);
            offloading.setLedgerOffloader(new MemoryOffloader());
            ManagedLedgerFactoryImpl factory = bookies.bookKeeper().newManagedLedgerFactory(bookies.client());
            List<LogPosition> written = write(factory, offloading);
            long first = written.get(0).ledgerId();
            ManagedLedger ledger = factory.open(LOG, offloading);
            ledger.offloadPrefix(PositionFactory.create(written.get(ENTRIES - 1).ledgerId(), 0));
            ledger.close();
            bookies.client().deleteLedger(first);

            JsonNode log = audit("--metadata-url", zooKeeper.url("")).log(LOG);

            assertThat(log.get("verdict").asText()).isEqualTo("unknown");
            assertThat(log.get("cause").get("message").asText())
                    .contains("ledger " + first + " is in tiered storage only, and there is no offloader");
            assertThat(log.get("goneLedgers")).isEmpty();
        }
    }

    private static ManagedLedgerConfig config(Bookies bookies) {
        return bookies.bookKeeper().config(ENTRIES / 3);
    }

    /** Creates a topic with a subscription, and writes the subscription's log. */
    private static List<LogPosition> write(ManagedLedgerFactoryImpl factory, ManagedLedgerConfig config)
            throws Exception {
        factory.open("tenant/ns/persistent/topic", config).openCursor("sub");
        ManagedLedger ledger = factory.open(LOG, config);
        ledger.openCursor(ManagedLedgerLogs.CURSOR, InitialPosition.Earliest);
        List<CompletableFuture<LogPosition>> added = new ArrayList<>();
        Acks.distinct(ENTRIES).forEach(entry -> added.add(Bookies.add(ledger, entry)));
        List<LogPosition> positions =
                added.stream().map(CompletableFuture::join).toList();
        ledger.close();
        return positions;
    }

    private AuditDocument audit(String... options) throws Exception {
        try (JavaProcess process = JavaProcess.audit(Files.createTempDirectory(folder, "audit"), options)) {
            process.awaitExit();
            assertThat(process.err()).isEmpty();
            return AuditDocument.of(process.out());
        }
    }

    private static void assertLoads(AuditDocument audit) {
        JsonNode log = audit.log(LOG);
        assertThat(log.get("verdict").asText()).isEqualTo("loads");
        assertThat(log.get("topic").asText()).isEqualTo(TOPIC);
        assertThat(log.get("entries").asInt()).isEqualTo(ENTRIES);
    }
}
