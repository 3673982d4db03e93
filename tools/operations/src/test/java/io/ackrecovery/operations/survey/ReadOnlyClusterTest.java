package io.ackrecovery.operations.survey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.DigestMismatch;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.log.bookkeeper.TopicApprovals;
import io.ackrecovery.log.bookkeeper.Writer;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.operations.survey.LedgerFacts.State;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads a RocksDB metadata store, like that of a standalone Pulsar, while the bookies have it open. */
class ReadOnlyClusterTest {

    private static final String LOG = "tenant/ns/persistent/a-topic-a-sub__transaction_pending_ack";
    private static final String TOPIC = "tenant/ns/persistent/a-topic";
    private static final String ORPHAN = "tenant/ns/persistent/gone-sub__transaction_pending_ack";
    private static final String FOREIGN = "other/ns/persistent/mine__transaction_pending_ack";
    private static final Set<LogKind> PENDING_ACKS = Set.of(LogKind.PENDING_ACKS);
    private static final ReadSettings READS = new ReadSettings(true, Duration.ofSeconds(1));

    @TempDir
    private static Path data;

    private static EmbeddedBookKeeper bookKeeper;
    private static BookKeeper owner;
    private static ManagedLedgerFactoryImpl factory;
    private static List<LogPosition> written;
    private static ReadOnlyCluster cluster;

    @BeforeAll
    static void write() throws Exception {
        bookKeeper = EmbeddedBookKeeper.builder().bookies(2).dataDirectory(data).start();
        owner = bookKeeper.newClient();
        factory = bookKeeper.newManagedLedgerFactory(owner);
        factory.open(TOPIC, bookKeeper.config(100)).openCursor("a-sub");
        factory.open(FOREIGN, bookKeeper.config(100)).openCursor("reader");
        written = new ArrayList<>(append(LOG, 5));
        written.addAll(append(LOG, 5));
        append(ORPHAN, 1);
        cluster = connect(data.resolve("metadata"));
    }

    private static List<LogPosition> append(String log, int entries) {
        List<LogPosition> positions = new ArrayList<>();
        try (Writer writer = new Writer(factory, log, bookKeeper.config(100))) {
            for (int entry = 0; entry < entries; entry++) {
                positions.add(writer.append(("entry " + entry).getBytes(UTF_8)));
            }
        }
        return positions;
    }

    private static ReadOnlyCluster connect(Path metadata) {
        return Answers.of(ReadOnlyCluster.connect(ClusterAddress.of("rocksdb://" + metadata)));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        bookKeeper.close();
    }

    @Test
    void findsLogsAndTheirSubscriptions() {
        List<FoundLog> found = Answers.of(cluster.find(LogFilter.ALL, PENDING_ACKS));

        assertThat(found).extracting(FoundLog::name).containsExactlyInAnyOrder(LOG, ORPHAN, FOREIGN);
        FoundLog log =
                found.stream().filter(one -> one.name().equals(LOG)).findFirst().orElseThrow();
        assertThat(log.subscription())
                .contains(new FoundLog.Subscription("persistent://tenant/ns/a-topic", "a-sub", TOPIC, "a-sub"));
        assertThat(found).filteredOn(one -> one.subscription().isEmpty()).hasSize(2);
        assertThat(found)
                .filteredOn(FoundLog::isForeign)
                .extracting(FoundLog::name)
                .containsExactly(FOREIGN);
    }

    @Test
    void aTopicHasOnlyTheApprovalsThatABrokerWouldAccept() throws Exception {
        String topic = "tenant/approvals/persistent/topic";
        long ledger = append(topic, 2).get(0).ledgerId();
        factory.open(topic, bookKeeper.config(100)).setProperty("ack-recovery.approved-gaps", "1 " + ledger);
        assertThat(approved(topic)).as("of a ledger that exists").isEqualTo("1");
        owner.deleteLedger(ledger);
        assertThat(approved(topic)).as("before any broker confirms").isEqualTo("1 " + ledger);

        TopicApprovals approvals = new TopicApprovals(bookKeeper.metadataStore());
        Answers.of(approvals.requireFrom(0));
        Answers.of(approvals.requireFrom(System.currentTimeMillis()));
        String oneEntry = "1 " + ledger + ":1";
        Answers.of(bookKeeper
                .metadataStore()
                .put(
                        "/ack-recovery/approvals/" + topic.replace("/", "%2F"),
                        oneEntry.getBytes(UTF_8),
                        Optional.empty()));
        assertThat(approved(topic)).isEqualTo(oneEntry);
    }

    private static String approved(String topic) {
        try (ReadOnlyCluster now = connect(data.resolve("metadata"))) {
            return Answers.of(now.logs(READS).open(LogKind.bufferOf(topic), Set.of()))
                    .approved()
                    .toText();
        }
    }

    @Test
    void findsCoordinatorsAndTopicsWithTransactions() throws Exception {
        String coordinator = "pulsar/system/persistent/__transaction_log_3";
        String topic = "tenant/txn/persistent/with-transactions";
        append(coordinator, 1);
        append("tenant/txn/persistent/without", 1);
        append(topic, 1);
        factory.open(topic, bookKeeper.config(100)).setProperty("ackRecoveryTransactions", "true");
        try (ReadOnlyCluster now = connect(data.resolve("metadata"))) {
            List<FoundLog> found =
                    Answers.of(now.find(LogFilter.ALL, Set.of(LogKind.COORDINATOR, LogKind.TRANSACTION_BUFFER)));

            assertThat(found)
                    .extracting(FoundLog::name)
                    .containsExactlyInAnyOrder(coordinator, LogKind.bufferOf(topic));
            assertThat(found).allMatch(FoundLog::isUsed).noneMatch(FoundLog::isForeign);
            assertThat(found)
                    .extracting(FoundLog::topic)
                    .containsExactlyInAnyOrder(
                            Optional.empty(), Optional.of("persistent://tenant/txn/with-transactions"));
            for (FoundLog log : found) {
                assertThat(Answers.of(now.find(log.name()))).contains(log);
                assertThat(Answers.of(now.survey(log.name(), Optional.empty())).ledgers())
                        .isNotEmpty();
            }
            assertThat(Answers.of(now.find(topic))).isEmpty();
            assertThat(Answers.of(now.find(new LogFilter("*", "*", "with-*"), Set.of(LogKind.values()))))
                    .hasSize(1);
        }
    }

    /** Pulsar 4.0 encodes the subscription once, later versions twice. */
    @Test
    void findsTheLogsOfASubscriptionWithSpecialCharacters() throws Exception {
        String topic = "persistent://tenant/named/the topic";
        factory.open("tenant/named/persistent/the+topic", bookKeeper.config(100))
                .openCursor("eu%3Abilling");
        List<String> names = LogNaming.possibleLogs(topic, "eu:billing");
        assertThat(names)
                .containsExactly(
                        "tenant/named/persistent/the+topic-eu%253Abilling__transaction_pending_ack",
                        "tenant/named/persistent/the+topic-eu%3Abilling__transaction_pending_ack");
        names.forEach(name -> append(name, 1));
        try (ReadOnlyCluster now = connect(data.resolve("metadata"))) {
            assertThat(Answers.of(now.find(new LogFilter("tenant", "named", "*"), PENDING_ACKS)))
                    .hasSize(2)
                    .allSatisfy(log -> {
                        FoundLog.Subscription subscription = log.subscription().orElseThrow();
                        assertThat(subscription.topic()).isEqualTo(topic);
                        assertThat(subscription.name()).isEqualTo("eu:billing");
                    })
                    .extracting(FoundLog::asTopic)
                    .containsExactlyInAnyOrder(
                            topic + "-eu%3Abilling__transaction_pending_ack",
                            topic + "-eu:billing__transaction_pending_ack");
        }
    }

    @Test
    void findsOnlyLogsThatMatchTheFilter() {
        assertThat(found(new LogFilter("t*", "*", "*"))).containsExactlyInAnyOrder(LOG, ORPHAN);
        assertThat(found(new LogFilter("*", "n?", "a-*"))).containsExactly(LOG);
        assertThat(found(new LogFilter("*", "x", "*"))).isEmpty();
        assertThat(found(new LogFilter("*", "*", "gone*"))).containsExactly(ORPHAN);
    }

    private static List<String> found(LogFilter filter) {
        return Answers.of(cluster.find(filter, PENDING_ACKS)).stream()
                .map(FoundLog::name)
                .toList();
    }

    @Test
    void listsATopicAsUndecidedWhileItsSnapshotsAreUnavailable(@TempDir Path folder) throws Exception {
        try (EmbeddedBookKeeper other =
                EmbeddedBookKeeper.builder().bookies(2).dataDirectory(folder).start()) {
            ManagedLedgerFactoryImpl ledgers = other.newManagedLedgerFactory(other.newClient());
            for (String name : List.of(TOPIC, "tenant/ns/persistent/__transaction_buffer_snapshot")) {
                try (Writer writer = new Writer(ledgers, name, other.config(100))) {
                    writer.append(new byte[1]);
                }
            }
            other.stopAllBookies();
            try (ReadOnlyCluster now = connect(folder.resolve("metadata"))) {
                LogListing listing = Answers.of(now.list(new LogFilter("*", "*", "a-topic")));

                assertThat(listing.logs()).hasSize(1);
                assertThat(listing.undecided().get(LogKind.bufferOf(TOPIC))).isInstanceOf(LogUnavailable.class);
                assertThat(Answers.of(now.bookiesOf(listing.logs()))).containsOnly("bookie-0", "bookie-1");
            }
        }
    }

    @Test
    void readsALog() {
        PendingAckLog log = Answers.of(cluster.logs(READS).open(LOG, Set.of()));

        assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
        Answers.of(log.close());
    }

    @Test
    void surveysTheLedgersAndTheirBookies() throws Exception {
        owner.deleteLedger(append("tenant/ns/persistent/surveyed", 3).get(0).ledgerId());
        append("tenant/ns/persistent/surveyed", 3);
        try (ReadOnlyCluster now = connect(data.resolve("metadata"))) {
            LogSurvey survey = Answers.of(now.survey("tenant/ns/persistent/surveyed", Optional.empty()));

            LedgerFacts last = survey.ledgers().get(survey.ledgers().size() - 1);
            assertThat(last.state()).isEqualTo(State.CLOSED);
            assertThat(last.entries()).isEqualTo(3);
            assertThat(last.created()).isPresent();
            assertThat(last.dependsOn(Set.of("bookie-0"))).isFalse();
            assertThat(last.dependsOn(Set.of("bookie-0", "bookie-1"))).isTrue();
        }
    }

    @Test
    void failsToSurveyAMissingLog() {
        Answers.failure(cluster.survey("tenant/ns/persistent/none", Optional.empty()), LogUnavailable.class);
    }

    @Test
    void readsOneEntryAndItsCopies() {
        LogPosition second = written.get(1);

        assertThat(Answers.of(cluster.entry(second)).payload()).isEqualTo("entry 1".getBytes(UTF_8));
        assertThat(Answers.of(cluster.copies(second))).hasSize(2).allSatisfy(copy -> {
            assertThat(copy.answer()).isEqualTo("ok");
            assertThat(new String(copy.bytes(), UTF_8)).endsWith("entry 1");
        });
    }

    @Test
    void readsTheCopiesOfAnEntryWithADigestMismatch() {
        List<LogPosition> bad = append("tenant/ns/persistent/bad", 3);
        LedgerDamage.breakDigests(owner, bad.get(0).ledgerId());
        try (ReadOnlyCluster now = connect(data.resolve("metadata"))) {
            Answers.failure(now.entry(bad.get(1)), DigestMismatch.class);
            assertThat(Answers.of(now.copies(bad.get(1))))
                    .allSatisfy(
                            copy -> assertThat(new String(copy.bytes(), UTF_8)).endsWith("entry 1"));
        }
    }

    @Test
    void rejectsMetadataWithoutAPulsarCluster() {
        ClusterAddress empty = ClusterAddress.of("memory:empty-" + ReadOnlyClusterTest.class.getName());

        LogRefused refused = Answers.failure(ReadOnlyCluster.connect(empty), LogRefused.class);

        assertThat(refused).hasMessageContaining("does not belong to a Pulsar cluster");
    }

    @Test
    void rejectsADirectoryWithoutMetadata(@TempDir Path directory) {
        ClusterAddress none = ClusterAddress.of("rocksdb:" + directory.resolve("none"));

        Answers.failure(ReadOnlyCluster.connect(none), LogRefused.class);

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void anUnreachableMetadataStoreIsUnavailable() {
        ClusterAddress unreachable = new ClusterAddress(
                "zk:127.0.0.1:1",
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                "",
                Duration.ofMillis(500),
                Duration.ofSeconds(1));

        Answers.failure(ReadOnlyCluster.connect(unreachable), LogUnavailable.class);
    }

    @Test
    void rejectsMalformedUrls() {
        for (String url : List.of("", "localhost", "http://localhost:2181", "zk:", "zk:localhost:port", "rocksdb:")) {
            assertThatThrownBy(() -> ClusterAddress.of(url))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("must be zk:HOST:PORT");
        }
    }
}
