package io.ackrecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code audit} and {@code inspect} compare logs that were written to an embedded bookie. */
@Tag("slow")
class HangingCommandsTest {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long AN_HOUR_AGO = System.currentTimeMillis() - HOUR;
    private static final String END = "pulsar-admin ack-recovery end-transaction --transaction ";

    private static final int FORGOTTEN = 1;
    private static final int LATE_ACK = 2;
    private static final int OVERDUE = 3;
    private static final int STUCK = 4;
    private static final int RUNNING = 5;
    private static final int REFUSED_ACK = 6;
    private static final int END_DELETED = 7;

    @TempDir
    private static Path data;

    private static EmbeddedBookKeeper bookKeeper;
    private static ManagedLedgerFactoryImpl factory;
    private static Ran whole;

    @TempDir
    private Path folder;

    @BeforeAll
    static void write() throws Exception {
        bookKeeper = EmbeddedBookKeeper.builder().bookies(1).dataDirectory(data).start();
        factory = bookKeeper.newManagedLedgerFactory(bookKeeper.newClient());
        ByteString damaged = fields(Map.of(1, "broken/n/damaged", 2, "s"));
        coordinator(
                0,
                begin(RUNNING, 10 * HOUR),
                batch(begin(END_DELETED, 1), begin(OVERDUE, 1_000), begin(STUCK, 10 * HOUR)),
                record(STUCK, 1, Map.of(6, "t/n/deleted")),
                record(STUCK, 2, Map.of(7, damaged)),
                update(STUCK, Status.OPEN, Status.COMMITTING));
        ManagedLedger log = open(LogKind.logOfCoordinator(0));
        Position end = log.addEntry(batch(
                        update(END_DELETED, Status.OPEN, Status.COMMITTING),
                        update(END_DELETED, Status.COMMITTING, Status.COMMITTED))
                .toByteArray());
        log.openCursor(LogKind.COORDINATOR.cursor()).delete(end);
        log.close();
        coordinator(1, ByteString.copyFromUtf8("nonsense"));

        for (String topic : List.of("a", "b", "e", "f", "g")) {
            subscription("t/n/" + topic, ack(0, FORGOTTEN));
        }
        subscription(
                "t/n/late",
                ack(0, LATE_ACK),
                PendingAckRecordFormat.encode(new PendingAckRecord.Commit(new TxnId(0, LATE_ACK), AckType.INDIVIDUAL)),
                ack(0, LATE_ACK),
                ack(0, OVERDUE));
        subscription("healthy/n/in", ack(0, RUNNING), ack(new TxnId(0, REFUSED_ACK), new AckedPosition(0, 0)));
        subscription("broken/n/damaged", new byte[] {0});
        subscription("unknown/n/in", ack(1, 1), ack(2, 1));
        subscription("foreign/n/in", ack(3, 1));
        subscription("shared/n/orders-eu");
        append(TopicNames.managedLedgerOf("shared/n/orders"), "eu-s");
        bookKeeper
                .metadataStore()
                .put(
                        "/admin/partitioned-topics/pulsar/system/persistent/transaction_coordinator_assign",
                        JSON.writeValueAsBytes(Map.of("partitions", 3)),
                        Optional.empty())
                .join();
        whole = run("audit", "--output=json");
    }

    @AfterAll
    static void stop() {
        bookKeeper.close();
    }

    @Test
    void findsEachKindAndNothingElse() throws Exception {
        assertThat(hanging(whole).get("transactions"))
                .extracting(found -> found.get("transaction").asText() + " "
                        + found.get("kind").asText() + " "
                        + found.get("decision").asText())
                .containsExactly(
                        "(0,1) unknown_to_coordinator null",
                        "(0,2) unknown_to_coordinator commit",
                        "(0,3) overdue abort",
                        "(0,4) stuck_committing commit",
                        "(3,1) unknown_to_coordinator null");
        assertThat(hanging(whole).at("/transactions/2/atLeastSeconds").asLong()).isBetween(3_600L, 7_200L);
    }

    @Test
    void theFieldAbortCommandNeverDecidesAHangingTransaction() throws Exception {
        assertThat(new ObjectMapper().readTree(whole.out()).findValuesAsText("abortCommand"))
                .anyMatch(command -> command.endsWith("--least-sig-bits 1"))
                .noneMatch(command -> command.contains("end-transaction"));
    }

    @Test
    void theTableNamesWhatIsHeldAndWhichParticipantFails() throws Exception {
        assertThat(merge(List.of(whole.out())).out())
                .contains(
                        "Transaction (0,4): stuck committing, open for ",
                        "gone:       topic persistent://t/n/deleted: the topic does not exist",
                        "unreadable: subscription s of persistent://broken/n/damaged: MalformedEntry",
                        END + "'(0,4)' --commit --give-up --yes",
                        "held:       subscription s of persistent://t/n/a: holds entry 1000:1",
                        END + "'(0,1)'",
                        "5 transactions are hanging.")
                .doesNotContain("--most-sig-bits 0 --least-sig-bits 1", "--least-sig-bits 2");
    }

    @ParameterizedTest
    @CsvSource({"t, 2", "healthy, 0", "unknown, 3", "shared, 2"})
    void onlyTheFlagChangesTheExitCode(String tenant, int code) throws Exception {
        Ran ran = run("audit", "--tenant=" + tenant, "--fail-on-hanging", "--output=json");

        assertThat(ran.code()).isEqualTo(code);
        assertThat(merge(List.of(ran.out()), "--fail-on-hanging").code()).isEqualTo(code);
        assertThat(merge(List.of(ran.out())).code()).isZero();
    }

    @Test
    void aDamagedOrMissingCoordinatorMeansNotKnown() {
        Ran ran = run("inspect", "unknown/n/in", "--subscription=s");

        assertThat(ran.out())
                .contains(
                        "Not known: transactions of coordinator 1: MalformedEntry",
                        "__transaction_log_2 does not exist",
                        "hanging is not known")
                .doesNotContain("end-transaction");
        assertThat(ran.code()).isZero();
    }

    @Test
    void anIdBeyondTheNumberOfCoordinatorsWasNeverAssigned() throws Exception {
        JsonNode report = hanging(run("audit", "--tenant=foreign", "--output=json"));

        assertThat(report.get("notKnown")).isEmpty();
        assertThat(report.at("/transactions/0/why").asText()).isEqualTo("coordinator 3 does not exist");
        assertThat(report.at("/transactions/0/facts"))
                .extracting(JsonNode::asText)
                .containsExactly("never_assigned", "acks_open", "no_coordinator");
    }

    @Test
    void mergedShardsEqualOneAudit() throws Exception {
        Ran one = run("audit", "--shard=1/2", "--output=json");
        Ran other = run("audit", "--shard=2/2", "--output=json");

        assertThat(hanging(one).at("/transactions/0/participants").size()).isBetween(1, 4);
        assertThat(withoutAges(merge(List.of(one.out(), other.out()), "--output=json")))
                .isEqualTo(withoutAges(whole));
    }

    @Test
    void aDocumentWithoutFactsKeepsItsDecisions() throws Exception {
        JsonNode earlier = JSON.readTree(whole.out());
        earlier.findParents("facts").forEach(transaction -> ((ObjectNode) transaction).remove("facts"));

        assertThat(hanging(merge(List.of(earlier.toString()), "--output=json")).findValues("decision"))
                .isEqualTo(hanging(whole).findValues("decision"));
    }

    @Test
    void aDocumentOfAnEarlierVersionGivesNoAllClear() throws Exception {
        ObjectNode earlier = ((ObjectNode) JSON.readTree(whole.out())).put("logCount", 0);
        earlier.putArray("logs");
        earlier.remove("hanging");

        assertThat(merge(List.of(earlier.toString())).code()).isZero();
        assertThat(merge(List.of(earlier.toString()), "--fail-on-hanging").code())
                .isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "transactions",
                "notKnown",
                "transaction",
                "kind",
                "why",
                "participants",
                "topic",
                "state",
                "detail"
            })
    void aMissingFieldIsRefused(String field) throws Exception {
        JsonNode document = JSON.readTree(whole.out());
        ((ObjectNode) document.get("hanging").findParent(field)).remove(field);

        Ran ran = merge(List.of(document.toString()));

        assertThat(ran.err()).singleElement().asString().contains("not a JSON document of an audit: hanging");
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void inspectOffersNoAbortOfACommittedTransaction() {
        Ran ran = run("inspect", "t/n/late", "--subscription=s", "--hanging-after=3h");

        assertThat(ran.out())
                .contains(END + "'(0,2)' --topics persistent://t/n/late --commit --yes", "1 transaction is hanging.")
                .doesNotContain("abort: ", "abort-transaction");
        assertThat(ran.code()).isZero();
    }

    @Test
    void inspectOfACoordinatorListsItsLateTransactions() throws Exception {
        assertThat(hanging(run("inspect", LogKind.logOfCoordinator(0), "--output=json"))
                        .findValuesAsText("transaction"))
                .containsExactly("(0,3)", "(0,4)");
    }

    private static JsonNode hanging(Ran ran) throws Exception {
        assertThat(ran.err()).isEmpty();
        return JSON.readTree(ran.out()).get("hanging");
    }

    private static JsonNode withoutAges(Ran ran) throws Exception {
        JsonNode transactions = hanging(ran).get("transactions");
        transactions.forEach(found -> ((ObjectNode) found).remove(List.of("atLeastSeconds", "atMostSeconds")));
        return transactions;
    }

    private static Ran run(String... arguments) {
        return Ran.of(Stream.concat(
                        Stream.of(arguments),
                        Stream.of("--metadata-url=rocksdb:" + data.resolve("metadata"), "--confirm-after=0s"))
                .toArray(String[]::new));
    }

    private Ran merge(List<String> documents, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("audit", "--merge"));
        for (String document : documents) {
            arguments.add(Files.writeString(folder.resolve(arguments.size() + ".json"), document)
                    .toString());
        }
        arguments.addAll(List.of(options));
        return Ran.of(arguments.toArray(String[]::new));
    }

    private static byte[] ack(int coordinator, int transaction) {
        return ack(new TxnId(coordinator, transaction), new AckedPosition(1_000, transaction));
    }

    private static byte[] ack(TxnId transaction, AckedPosition position) {
        return PendingAckRecordFormat.encode(new PendingAckRecord.IndividualAck(transaction, List.of(position)));
    }

    private static ByteString begin(int transaction, long timeout) {
        return record(transaction, 0, Map.of(8, timeout));
    }

    @SuppressWarnings("EnumOrdinal") // The order is that of Pulsar's protocol.
    private static ByteString update(int transaction, Status from, Status to) {
        return record(transaction, 3, Map.of(4, from.ordinal(), 5, to.ordinal()));
    }

    /** The keys are the field numbers of Pulsar's TransactionMetadataEntry. */
    private static ByteString record(int transaction, int operation, Map<Integer, ?> more) {
        return fields(Map.of(1, operation, 2, transaction, 3, 0, 10, AN_HOUR_AGO))
                .concat(fields(more));
    }

    private static ByteString batch(ByteString... records) {
        return Stream.of(records)
                .map(record -> fields(Map.of(1, record)))
                .reduce(ByteString.fromHex("0e010001"), ByteString::concat);
    }

    private static ByteString fields(Map<Integer, ?> values) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        values.forEach((number, value) -> {
            Field.Builder field = Field.newBuilder();
            if (value instanceof Number varint) {
                field.addVarint(varint.longValue());
            } else {
                field.addLengthDelimited(
                        value instanceof String text ? ByteString.copyFromUtf8(text) : (ByteString) value);
            }
            message.addField(number, field.build());
        });
        return message.build().toByteString();
    }

    private static void coordinator(int id, ByteString... entries) throws Exception {
        append(
                LogKind.logOfCoordinator(id),
                LogKind.COORDINATOR.cursor(),
                Stream.of(entries).map(ByteString::toByteArray).toArray(byte[][]::new));
    }

    private static void subscription(String topic, byte[]... entries) throws Exception {
        append(TopicNames.managedLedgerOf(topic), "s");
        append(LogNaming.ENCODED.log(topic, "s"), LogKind.PENDING_ACKS.cursor(), entries);
    }

    private static void append(String name, String cursor, byte[]... entries) throws Exception {
        ManagedLedger log = open(name);
        log.openCursor(cursor, InitialPosition.Earliest);
        for (byte[] entry : entries) {
            log.addEntry(entry);
        }
        log.close();
    }

    private static ManagedLedger open(String name) throws Exception {
        return factory.open(name, bookKeeper.config(100));
    }
}
