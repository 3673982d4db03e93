package io.ackrecovery.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.protocol.Commands;
import org.apache.pulsar.common.protocol.Commands.ChecksumType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code audit} and {@code inspect} on embedded bookies with metadata in RocksDB, like a standalone Pulsar. */
@Tag("slow")
class PulsarClusterCommandsTest {

    private static final String TOPIC = "t/n/persistent/orders";
    private static final String SUFFIX = "__transaction_pending_ack";
    private static final String LOG = TOPIC + "-sub" + SUFFIX;
    private static final String DAMAGED = TOPIC + "-damaged" + SUFFIX;

    private static final String COORDINATOR = "pulsar/system/persistent/__transaction_log_3";
    private static final int COMMIT = 21;

    @TempDir
    private static Path data;

    @TempDir
    private Path folder;

    private static EmbeddedBookKeeper bookKeeper;
    private static ManagedLedgerFactoryImpl factory;
    private static Position malformed;

    @BeforeAll
    static void write() throws Exception {
        bookKeeper = EmbeddedBookKeeper.builder().bookies(2).dataDirectory(data).start();
        factory = bookKeeper.newManagedLedgerFactory(bookKeeper.newClient());
        ManagedLedger topic = factory.open(TOPIC, config());
        topic.openCursor("sub");
        topic.openCursor("damaged");
        topic.openCursor("foreign");
        append(LOG, ManagedLedgerLogs.CURSOR, ack(1), ack(2));
        malformed = append(DAMAGED, ManagedLedgerLogs.CURSOR, ack(1), "nonsense".getBytes(UTF_8), ack(2));
        append(TOPIC + "-foreign" + SUFFIX, "other", "message".getBytes(UTF_8));
        append(TOPIC + "-orphan" + SUFFIX, ManagedLedgerLogs.CURSOR, ack(1));
        append(
                COORDINATOR,
                LogKind.COORDINATOR.cursor(),
                new byte[] {8, 0, 16, 1, 24, 3},
                new byte[] {8, 3, 16, 1, 24, 3, 32, 0, 40, 1},
                new byte[] {8, 0, 16, 2, 24, 3});
        append("shop/n/persistent/sold", "sub", message(-1, 0), message(1, 0), message(1, COMMIT), message(2, 0));
        factory.open("shop/n/persistent/sold", config()).setProperty("ackRecoveryTransactions", "true");
        subscribe("slash", "eu/billing", "nonsense".getBytes(UTF_8));
        subscribe("parts-partition-0", "s", ack(1));
        subscribe("parts-partition-1", "s", "nonsense".getBytes(UTF_8));
        subscribe("twins", "a b", ack(1));
        subscribe("twins", "a+b", "nonsense".getBytes(UTF_8));
        subscribe("same", "eu-s", ack(1));
        factory.open(subscribe("same-eu", "s", ack(2)), config())
                .setProperty(LogNaming.OWNER_PROPERTY, "persistent://public/default/same-eu");
    }

    /** Writes a subscription and its log as Pulsar 4.0 does. Returns the name of the log. */
    private static String subscribe(String topic, String subscription, byte[] entry) throws Exception {
        String log = LogNaming.PLAIN.log(topic, subscription);
        append(TopicNames.managedLedgerOf(topic), URLEncoder.encode(subscription, UTF_8));
        append(log, ManagedLedgerLogs.CURSOR, entry);
        return log;
    }

    /**
     * A message of a topic.
     *
     * @param transaction -1 for none
     * @param marker 0 for none
     */
    private static byte[] message(long transaction, int marker) {
        MessageMetadata metadata =
                new MessageMetadata().setProducerName("p").setSequenceId(0).setPublishTime(1);
        if (transaction >= 0) {
            metadata.setTxnidMostBits(3).setTxnidLeastBits(transaction);
        }
        if (marker > 0) {
            metadata.setMarkerType(marker);
        }
        return ByteBufUtil.getBytes(
                Commands.serializeMetadataAndPayload(ChecksumType.Crc32c, metadata, Unpooled.EMPTY_BUFFER));
    }

    private static ManagedLedgerConfig config() {
        return bookKeeper.config(100);
    }

    private static byte[] ack(long entry) {
        return PendingAckRecordFormat.encode(
                new PendingAckRecord.IndividualAck(new TxnId(0, entry), List.of(new AckedPosition(9, entry))));
    }

    /** Returns the position of the second entry. */
    private static Position append(String log, String cursor, byte[]... entries) throws Exception {
        ManagedLedger ledger = factory.open(log, config());
        ledger.openCursor(cursor, InitialPosition.Earliest);
        Position second = null;
        for (int i = 0; i < entries.length; i++) {
            Position position = ledger.addEntry(entries[i]);
            second = i == 1 ? position : second;
        }
        ledger.close();
        return second;
    }

    @AfterAll
    static void stop() {
        bookKeeper.close();
    }

    private static Ran run(String command, String... more) {
        String[] arguments = new String[more.length + 3];
        arguments[0] = command;
        arguments[1] = "--metadata-url";
        arguments[2] = "rocksdb:" + data.resolve("metadata");
        System.arraycopy(more, 0, arguments, 3, more.length);
        return Ran.of(arguments);
    }

    private static JsonNode json(Ran ran) throws Exception {
        return new ObjectMapper().readTree(ran.out());
    }

    @Test
    void aStandaloneConfReachesTheCluster() throws Exception {
        Path conf =
                Files.createFile(Files.createDirectory(folder.resolve("conf")).resolve("standalone.conf"));
        Files.createSymbolicLink(folder.resolve("data"), data);

        Ran standalone = Ran.of("audit", "--broker-conf=" + conf, "--tenant=t", "--output=json");

        assertThat(json(standalone).get("stops").asInt()).isEqualTo(2);
    }

    @Test
    void auditReportsLogsThatWouldNotLoad() throws Exception {
        Ran ran = run("audit", "--tenant", "t", "--output", "json");

        JsonNode audit = json(ran);
        assertThat(ran.err()).isEmpty();
        assertThat(ran.code()).isEqualTo(2);
        assertThat(audit.get("logCount").asInt()).isEqualTo(4);
        assertThat(audit.get("loads").asInt()).isEqualTo(1);
        assertThat(audit.get("stops").asInt()).isEqualTo(2);
        assertThat(audit.get("orphans").asInt()).isEqualTo(1);
        assertThat(audit.get("foreign").asInt()).isEqualTo(1);
        JsonNode damaged = audit.get("logs").findParents("log").stream()
                .filter(log -> log.get("log").asText().equals(DAMAGED))
                .findFirst()
                .orElseThrow();
        assertThat(damaged.get("cause").get("kind").asText()).isEqualTo("MalformedEntry");
        assertThat(damaged.get("cause").get("ledger").asLong()).isEqualTo(malformed.getLedgerId());
        assertThat(damaged.get("cause").get("entry").asLong()).isEqualTo(malformed.getEntryId());
        assertThat(damaged.get("cause").get("remedy").asText()).isNotBlank();
    }

    @Test
    void auditPrintsTheDeletionOfAnOrphanAndNoAbortOfARunningTransaction() throws Exception {
        assertThat(run("audit", "--all").out())
                .doesNotContain("abort-transaction")
                .contains("diagnose: pulsar-admin ack-recovery diagnose persistent://t/n/orders\n")
                .contains("delete:   pulsar-admin topics delete persistent://t/n/orders-orphan" + SUFFIX + "\n")
                .contains(Advice.UNLESS_HANGING, Advice.BEFORE_DELETE);
        assertThat(json(run("audit", "--tenant", "t", "--output", "json")).findValuesAsText("deleteCommand"))
                .containsOnlyOnce("pulsar-admin topics delete persistent://t/n/orders-orphan" + SUFFIX)
                .filteredOn(command -> !command.equals("null"))
                .hasSize(1);
    }

    @Test
    void inspectPrintsTheCommandThatDeletesAnOrphan() throws Exception {
        String delete = "pulsar-admin topics delete persistent://t/n/orders-orphan" + SUFFIX;

        assertThat(run("inspect", TOPIC + "-orphan" + SUFFIX).out())
                .contains(delete, Advice.BEFORE_DELETE)
                .doesNotContain("abort-transaction");
        assertThat(run("inspect", LOG).out()).doesNotContain("topics delete");
    }

    @ParameterizedTest
    @CsvSource({
        "--namespace=t/n, 4, 2",
        "--topic=persistent://t/n/orders, 3, 2",
        "--topic=public/default/slash, 1, 2",
        "--topic=parts, 2, 2",
        "--topic=persistent://public/default/parts-partition-0, 1, 0",
        "--topic=transaction_coordinator_assign, 1, 0"
    })
    void auditTakesShortFullAndPartitionedNames(String filter, int logs, int code) throws Exception {
        Ran ran = run("audit", filter, "--output=json");

        assertThat(json(ran).get("logs")).hasSize(logs);
        assertThat(ran.code()).isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({
        "--topic=odrers, no log matches persistent://*/*/odrers",
        "--namespace=t/none, no log matches persistent://t/none/*",
        "--bookie=bookie-9, '--bookie bookie-9: unknown bookie; known are bookie-0, bookie-1'"
    })
    void aFilterThatMatchesNothingIsNoSuccess(String filter, String message) {
        Ran ran = run("audit", filter);

        assertThat(ran.err()).singleElement().asString().contains(message);
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.out()).isEmpty();
    }

    @Test
    void anEmptyShardIsNoError() {
        Ran ran = run("audit", "--topic=slash", "--shard=1/9999");

        assertThat(ran.code()).isZero();
        assertThat(ran.out()).contains("Nothing was examined");
    }

    @Test
    void aSharedLogIsFoundByEitherTopicAndShownWithItsUser() {
        assertThat(run("audit", "--topic=same").out()).contains("persistent://public/default/same-eu s");
    }

    @ParameterizedTest
    @CsvSource({"slash, eu/billing, 2", "twins, a b, 0", "twins, a+b, 2"})
    void inspectFindsTheLogsOfPulsar40(String topic, String subscription, int code) throws Exception {
        Ran ran = run("inspect", topic, "--subscription", subscription, "--output=json");

        assertThat(json(ran).get("subscription").asText()).isEqualTo(subscription);
        assertThat(ran.code()).isEqualTo(code);
    }

    @Test
    void inspectShowsAllPartitions() {
        Ran ran = run("inspect", "parts", "--subscription=s");

        assertThat(ran.out()).contains("parts-partition-0", "parts-partition-1", "2 logs of partitions: 1 with losses");
        assertThat(ran.code()).isEqualTo(2);
    }

    @Test
    void aWrongPasswordIsNotCalledAnOutage() throws Exception {
        Path conf = Files.writeString(folder.resolve("broker.conf"), "managedLedgerPassword=other");

        Ran ran = run("audit", "--broker-conf", conf.toString(), "--topic=parts");

        assertThat(ran.out()).contains("wrong managedLedgerPassword").doesNotContain("unreachable");
        assertThat(ran.code()).isEqualTo(3);
    }

    @Test
    void auditReportsLogsThatDependOnBookies() {
        Ran ran = run("audit", "--bookie", "bookie-0", "--bookie", "bookie-1");

        assertThat(ran.out()).contains("would lose entries without these bookies");
        assertThat(run("audit", "--bookie", "bookie-0").out()).doesNotContain("would lose entries");
        assertThat(run("audit", "--bookie", "bookie-0,bookie-1").out())
                .contains("would lose entries without these bookies");
    }

    @Test
    void kerberosWithoutAJaasFileNamesWhatIsMissing() throws Exception {
        Path conf = Files.writeString(
                folder.resolve("broker.conf"),
                "bookkeeperClientAuthenticationPlugin=org.apache.bookkeeper.sasl.SASLClientProviderFactory");

        Ran ran = run("audit", "--broker-conf", conf.toString());

        assertThat(String.join("\n", ran.err()))
                .contains("Kerberos", "java.security.auth.login.config")
                .doesNotContain("null");
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void inspectShowsLedgersLossesAndOpenTransactions() {
        Ran ran = run("inspect", DAMAGED, "--records");

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.out())
                .contains(DAMAGED, "persistent://t/n/orders", "bookie-0", "(2 copies)")
                .contains("open transactions: 2", "losses: 1", "bytes:  6e6f6e73656e7365")
                .contains("acknowledge", "9:1", "9:2");
    }

    @Test
    void inspectFindsTheLogOfASubscription() throws Exception {
        Ran ran = run("inspect", "persistent://t/n/orders", "--subscription", "sub", "--output", "json");

        assertThat(ran.code()).isZero();
        assertThat(json(ran).get("source").asText()).isEqualTo(LOG);
        assertThat(json(ran).get("openTransactions")).hasSize(2);
        assertThat(json(ran).get("records").isNull()).isTrue();
    }

    @Test
    void inspectShowsTheBytesOfAnEntry() {
        Ran ran = run("inspect", DAMAGED, "--entry", malformed.getLedgerId() + ":" + malformed.getEntryId());

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.out()).contains("6e 6f 6e 73 65 6e 73 65", "nonsense", "failure:");
    }

    @Test
    void showsTheTransactionsOfACoordinator() throws Exception {
        Ran ran = run("inspect", COORDINATOR, "--records");

        assertThat(ran.err()).isEmpty();
        assertThat(ran.code()).isZero();
        assertThat(ran.out())
                .contains("begin (3,1)", "update (3,1) from open to committing", "begin (3,2)")
                .contains("open transactions: 1\n(3,2), ")
                .contains(Advice.UNLESS_HANGING)
                .doesNotContain("abort-transaction");
        JsonNode audited = json(run("audit", "--tenant", "pulsar", "--output", "json"));
        assertThat(audited.get("logs")).hasSize(1);
        JsonNode log = audited.get("logs").get(0);
        assertThat(log.get("kind").asText()).isEqualTo("coordinator");
        assertThat(log.get("verdict").asText()).isEqualTo("loads");
        assertThat(log.get("openTransactions").asInt()).isEqualTo(1);
        assertThat(log.get("oldestTransaction").get("transaction").asText()).isEqualTo("(3,2)");
    }

    @Test
    void showsTheTransactionsInATopic() throws Exception {
        Ran ran = run("inspect", "persistent://shop/n/sold", "--records");

        assertThat(ran.err()).isEmpty();
        assertThat(ran.out())
                .contains("message (3,1)", "commit (3,1)", "message (3,2)")
                .contains("open transactions: 1\n(3,2), ")
                .doesNotContain("without a transaction");
        assertThat(run("audit", "--tenant", "shop").out())
                .contains(
                        "persistent://shop/n/sold (transactions)",
                        "Examined: 0 subscriptions, 0 coordinators, 1 topic; filter: persistent://shop/*/*",
                        "Not examined: logs outside the filter",
                        "Every examined log would load with the plug-in.");
    }

    @Test
    void inspectRejectsAnEntryOfAnotherLog() {
        Ran ran = run("inspect", LOG, "--entry", malformed.getLedgerId() + ":0");

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).singleElement().asString().contains("does not contain this ledger");
    }

    @Test
    void inspectRejectsAnUnknownLog() {
        Ran ran = run("inspect", "t/n/persistent/none" + SUFFIX);

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err())
                .singleElement()
                .asString()
                .contains("log t/n/persistent/none" + SUFFIX + " does not exist");
    }

    @Test
    void inspectReadsEntriesFromAFile() throws Exception {
        Path file =
                Files.writeString(folder.resolve("raw"), "3:0 " + HexFormat.of().formatHex(ack(1)) + "\n");

        Ran ran = Ran.of("inspect", "--file", file.toString(), "--records");

        assertThat(ran.code()).isZero();
        assertThat(ran.out()).contains("3:0", "open transactions: 1", "The log can be replayed completely.");
    }

    @Test
    void auditReadsTheAddressFromABrokerConf() throws Exception {
        Path conf = Files.writeString(
                folder.resolve("broker.conf"), "metadataStoreUrl=rocksdb:" + data.resolve("metadata"));

        Ran ran = Ran.of("audit", "--broker-conf", conf.toString(), "--tenant", "t", "--output", "json");

        assertThat(ran.err()).isEmpty();
        assertThat(json(ran).get("logCount").asInt()).isEqualTo(4);
    }

    @Test
    void theCommandLineOverridesTheBrokerConf() throws Exception {
        Path conf = Files.writeString(folder.resolve("broker.conf"), "metadataStoreUrl=rocksdb:none");

        Ran ran = run("audit", "--broker-conf", conf.toString(), "--tenant", "t", "--output", "json");

        assertThat(ran.err()).isEmpty();
        assertThat(json(ran).get("logCount").asInt()).isEqualTo(4);
    }

    @Test
    void withPayloadProcessorsNoEntryOfATopicIsDecoded() throws Exception {
        String setting = "brokerEntryPayloadProcessors";
        String with = "--broker-conf=" + Files.writeString(folder.resolve("with.conf"), setting + "=a.Cipher");
        String empty = "--broker-conf=" + Files.writeString(folder.resolve("empty.conf"), setting + "= ");
        String first = json(run("inspect", "shop/n/sold", empty, "--output=json", "--confirm-after=0s"))
                .get("first")
                .asText();

        Ran entry = run("inspect", "shop/n/sold", with, "--entry=" + first, "--output=json");
        Ran subscription = run("inspect", LOG, with, "--output=json", "--confirm-after=0s");
        Ran partitions = run("inspect", "parts", with);
        Ran onlyTopics = run("audit", "--tenant=shop", with);

        assertThat(json(entry).get("payload").asText()).startsWith("0e01");
        assertThat(json(entry).get("records").isNull()).isTrue();
        assertThat(json(subscription).get("openTransactions")).hasSize(2);
        assertThat(List.of(entry, subscription, partitions, onlyTopics))
                .allMatch(ran -> ran.err().size() == 1 && ran.err().get(0).contains(setting))
                .map(Ran::code)
                .containsExactly(0, 0, 1, 1);
    }

    @Test
    void anErrorNamesTheKeyAndTheBrokerConf() throws Exception {
        Path conf = Files.writeString(folder.resolve("broker.conf"), "metadataStoreUrl=");

        for (String command : List.of("audit", "node")) {
            Ran ran = Ran.of(command, "--broker-conf", conf.toString());

            assertThat(ran.code()).isEqualTo(1);
            assertThat(ran.err())
                    .containsExactly(
                            "ack-recovery: --broker-conf " + conf
                                    + ": metadataStoreUrl is missing; set it there or with --metadata-url, for example zk:127.0.0.1:2181");
        }
    }

    @Test
    void auditRejectsMetadataOfAnotherSystem() {
        Ran ran = Ran.of("audit", "--metadata-url", "memory:something-else");

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).singleElement().asString().contains("does not belong to a Pulsar cluster");
    }

    @Test
    void auditExitsWith3IfTheMetadataAreUnreachable() {
        Ran ran = Ran.of("audit", "--metadata-url", "zk:127.0.0.1:1", "--connect-timeout", "1s");

        assertThat(ran.code()).isEqualTo(3);
        assertThat(ran.err()).singleElement().asString().contains("zk:127.0.0.1:1");
    }
}
