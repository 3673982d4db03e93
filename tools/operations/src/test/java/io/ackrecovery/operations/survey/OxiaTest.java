package io.ackrecovery.operations.survey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.pulsar.metadata.impl.MetadataStoreFactoryImpl.METADATASTORE_PROVIDERS_PROPERTY;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.Writer;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.log.internal.loss.BookKeeperMetadata;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.ScalableRecords;
import io.ackrecovery.store.record.TxnId;
import io.oxia.client.api.options.PutOption;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.bookkeeper.net.BookieId;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The two namespaces of Pulsar's Helm chart, in a {@link ShardedOxia}. */
@Timeout(120)
class OxiaTest {

    private static final String BROKER = "oxia://memory/broker";
    private static final String BOOKKEEPER = "oxia://memory/bookkeeper";

    private static EmbeddedBookKeeper bookKeeper;
    private static MetadataStoreExtended store;
    private static ManagedLedgerFactoryImpl factory;

    @BeforeAll
    static void start() throws Exception {
        System.setProperty(METADATASTORE_PROVIDERS_PROPERTY, ShardedOxia.class.getName());
        bookKeeper =
                EmbeddedBookKeeper.builder().bookies(2).metadataUrl(BOOKKEEPER).start();
        store = MetadataStoreExtended.create(
                BROKER, MetadataStoreConfig.builder().build());
        store.put("/ledgers/INSTANCEID", new byte[1], Optional.empty()).get();
        factory = new ManagedLedgerFactoryImpl(store, bookKeeper.newClient());
        append(LogKind.logOfCoordinator(0));
    }

    private static void append(String log) {
        try (Writer writer = new Writer(factory, log, bookKeeper.config(100))) {
            writer.append(new byte[1]);
        }
    }

    @AfterAll
    static void stop() throws Exception {
        factory.shutdown();
        store.close();
        bookKeeper.close();
        System.clearProperty(METADATASTORE_PROVIDERS_PROPERTY);
    }

    private static ClusterAddress address(String ofBookKeeper) {
        Properties conf = new Properties();
        conf.setProperty("metadataStoreUrl", BROKER);
        conf.setProperty("bookkeeperMetadataServiceUri", "metadata-store:" + ofBookKeeper);
        return ClusterAddress.of(conf, Duration.ofMinutes(1));
    }

    private static ReadOnlyCluster connect() {
        return Answers.of(ReadOnlyCluster.connect(address(BOOKKEEPER)));
    }

    /** The keys and options are those of {@code TxnMetadataStore} in Pulsar 5.0. */
    @Test
    void findsTheRecordOfAScalableCoordinatorInItsShard() throws Exception {
        ShardedOxia.client(BROKER)
                .put("/txn/id/3_7", "{\"state\":\"COMMITTED\"}".getBytes(UTF_8), Set.of(PutOption.PartitionKey("3_7")))
                .get();
        store.put("/txn/tc-seq/3", "{\"next\":8}".getBytes(UTF_8), Optional.empty())
                .get();
        assertThat(store.get("/txn/id/3_7").get()).as("without the key").isEmpty();

        try (ReadOnlyCluster cluster = connect()) {
            ScalableRecords records = new ScalableRecords(cluster::text);

            assertThat(records.facts(new TxnId(3, 7)).get()).containsExactly(Fact.SCALABLE_COMMITTED);
            assertThat(records.facts(new TxnId(3, 6)).get()).containsExactly(Fact.SCALABLE_UNKNOWN);
            assertThat(records.facts(new TxnId(3, 8)).get()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"one,orders,.", "two,orders,..", "three,.,billing", "four,..,.."})
    void namesOfDotsHaveLiveLogs(String namespace, String name, String subscription) throws Exception {
        String topic = "persistent://dots/" + namespace + "/" + name;
        factory.open(TopicNames.managedLedgerOf(topic), bookKeeper.config(100)).openCursor(subscription);
        String live = LogNaming.ENCODED.log(topic, subscription);
        String orphan = LogNaming.ENCODED.log(topic, subscription.equals(".") ? ".." : ".");
        append(live);
        append(orphan);

        try (ReadOnlyCluster cluster = connect()) {
            assertThat(Answers.of(cluster.find(live)).orElseThrow().subscription())
                    .hasValueSatisfying(found -> {
                        assertThat(found.topic()).isEqualTo(topic);
                        assertThat(found.name()).isEqualTo(subscription);
                    });
            assertThat(Answers.of(cluster.find(orphan)).orElseThrow().subscription())
                    .isEmpty();
            assertThat(Answers.of(cluster.participant(topic, Optional.of(subscription))))
                    .isInstanceOf(ParticipantLog.Present.class);
        }
    }

    @Test
    void readsCookiesInTheNamespaceOfBookKeeper() {
        try (ReadOnlyCluster cluster = connect()) {
            BookKeeperMetadata metadata =
                    BookKeeperMetadata.of(cluster.copyChecks().client());

            assertThat(Answers.of(metadata.cookie(BookieId.parse("bookie-0"))))
                    .hasValueSatisfying(cookie -> assertThat(cookie.created()).isPositive());
            assertThat(Answers.of(metadata.cookie(BookieId.parse("other")))).isEmpty();
        }
    }

    @Test
    void refusesTheNamespaceOfTheBrokersAlone() {
        assertThat(Answers.failure(ReadOnlyCluster.connect(ClusterAddress.of(BROKER)), LogRefused.class))
                .hasMessageContainingAll(
                        "has no ledgers of these logs", "--broker-conf", "bookkeeperMetadataServiceUri");
    }

    @Test
    void refusesAnotherBookKeeperAlthoughItHasTheSameLedgerIds() throws Exception {
        String url = "oxia://memory/other";
        try (EmbeddedBookKeeper other =
                EmbeddedBookKeeper.builder().bookies(2).metadataUrl(url).start()) {
            BookKeeper client = other.newClient();
            ManagedLedgerFactoryImpl ledgers = other.newManagedLedgerFactory(client);
            for (int topic = 0; topic < 5; topic++) {
                ledgers.open("other/ns/persistent/" + topic, other.config(100));
            }
            long ofCoordinator = factory.getManagedLedgerInfo(LogKind.logOfCoordinator(0))
                    .ledgers
                    .get(0)
                    .ledgerId;
            assertThat(client.getLedgerMetadata(ofCoordinator)).succeedsWithin(Duration.ofMinutes(1));

            assertThat(Answers.failure(ReadOnlyCluster.connect(address(url)), LogRefused.class))
                    .hasMessageContainingAll(url, "has no ledgers of these logs", "bookkeeperMetadataServiceUri");
        }
    }
}
