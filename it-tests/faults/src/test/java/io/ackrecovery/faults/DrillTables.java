package io.ackrecovery.faults;

import static io.ackrecovery.faults.FaultRun.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Compactions;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.TableView;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.apache.pulsar.client.api.schema.GenericRecord;
import org.apache.pulsar.client.api.schema.GenericSchema;
import org.apache.pulsar.client.api.schema.RecordSchemaBuilder;
import org.apache.pulsar.client.api.schema.SchemaBuilder;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.policies.data.PersistentTopicInternalStats;
import org.apache.pulsar.common.schema.SchemaType;

/**
 * The part of a drill's application that keeps tables: compacted topics with deduplication and three versions of a
 * schema. Each row has its number as its key, its value and its sequence id. A table view must keep every row that has a
 * copy in the topic or in its compacted ledger.
 */
final class DrillTables {

    private static final String NAMESPACE = "public/tables";
    private static final int TABLES = 4;
    private static final int VERSIONS = 3;
    private static final int ROWS_AT_ONCE = 5;

    private static final class Table {
        final String topic;
        final List<MessageIdAdv> rows = new ArrayList<>();
        final Set<Integer> lostRows = new TreeSet<>();
        final Set<Integer> lostVersions = new TreeSet<>();
        PersistentTopicInternalStats stored;
        int compactedRows;

        Table(int number) {
            topic = "persistent://" + NAMESPACE + "/table-" + number;
        }

        List<Integer> rows(IntPredicate condition) {
            return IntStream.range(0, rows.size()).filter(condition).boxed().toList();
        }
    }

    private interface Step {
        void run(PulsarClient client, PulsarAdmin admin, Table table) throws Exception;
    }

    private final PulsarCluster cluster;
    private final List<Table> tables =
            IntStream.range(0, TABLES).mapToObj(Table::new).toList();

    DrillTables(PulsarCluster cluster) {
        this.cluster = cluster;
    }

    /** Writes the first rows, and compacts one table, while only the doomed bookies run. */
    void begin() throws Exception {
        try (PulsarAdmin admin = cluster.admin()) {
            admin.namespaces().createNamespace(NAMESPACE);
            admin.namespaces().setDeduplicationStatus(NAMESPACE, true);
        }
        forEach((client, admin, table) -> {
            write(client, table, 0, true);
            if (tables.indexOf(table) == 0) {
                compact(admin, table);
            }
        });
    }

    /** Adds rows before and after a compaction. Every second table goes on in its doomed ledger. */
    void grow() throws Exception {
        forEach((client, admin, table) -> {
            if (tables.indexOf(table) % 2 == 0) {
                admin.topics().unload(table.topic);
            }
            write(client, table, 1, false);
            if (tables.indexOf(table) > 0) {
                compact(admin, table);
            }
            write(client, table, 2, false);
            table.stored = admin.topics().getInternalStats(table.topic);
        });
    }

    /** Works out from the metadata alone what has no copy left. */
    void onLoss(Set<String> doomed) throws Exception {
        BookKeeper bookKeeper = cluster.bookKeeper();
        LongPredicate isLost = ledger -> LedgerDamage.copiesOf(
                        bookKeeper.getLedgerMetadata(ledger).join(), 0)
                .allMatch(doomed::contains);
        for (Table table : tables) {
            table.lostRows.addAll(
                    table.rows(row -> isLost.test(table.rows.get(row).getLedgerId())));
            long[] schemas = table.stored.schemaLedgers.stream()
                    .mapToLong(each -> each.ledgerId)
                    .sorted()
                    .toArray();
            IntStream.range(0, VERSIONS)
                    .filter(version -> isLost.test(schemas[version]))
                    .forEach(table.lostVersions::add);
            if (isLost.test(table.stored.compactedLedger.ledgerId)) {
                table.compactedRows = 0;
            }
            say(
                    "%s has lost %d rows and the versions %s, and has %d compacted rows.",
                    table.topic, table.lostRows.size(), table.lostVersions, table.compactedRows);
        }
        bookKeeper.close();
    }

    /** Restores the schemas as the manual says, repeats the last row, adds some, and compacts. */
    void goOn() throws Exception {
        forEach((client, admin, table) -> {
            for (int version = 0; version < VERSIONS; version++) {
                if (!table.lostVersions.contains(version)) {
                    assertThat(admin.schemas()
                                    .getSchemaInfo(table.topic, version)
                                    .getSchemaDefinition())
                            .contains("added" + version);
                }
            }
            if (table.lostVersions.size() < VERSIONS) {
                admin.schemas().deleteSchema(table.topic, true);
            }
            for (int version = 0; version < VERSIONS; version++) {
                admin.schemas().createSchema(table.topic, schema(version).getSchemaInfo());
            }
            int last = table.rows.size() - 1;
            if (!table.lostRows.contains(last)) {
                try (Producer<GenericRecord> producer = producer(client, table, 2)) {
                    send(producer.newMessage(), 2, last);
                }
            }
            write(client, table, 2, true);
            int copies = table.compactedRows;
            compact(admin, table);
            table.compactedRows = copies;
        });
    }

    /** Reads each table from its start, with a table view and with a plain reader. */
    void check() throws Exception {
        forEach((client, admin, table) -> {
            // With a schema, a table view can block the client's thread until the request for a version times out.
            try (TableView<byte[]> view = PulsarCluster.retry(() -> client.newTableView(Schema.BYTES)
                            .topic(table.topic)
                            .createAsync()
                            .get(1, TimeUnit.MINUTES));
                    Reader<GenericRecord> reader = client.newReader(Schema.AUTO_CONSUME())
                            .topic(table.topic)
                            .startMessageId(MessageId.earliest)
                            .create()) {
                assertThat(view.keySet().stream().map(Integer::valueOf))
                        .as("the table view of %s", table.topic)
                        .containsExactlyInAnyOrderElementsOf(
                                table.rows(row -> row < table.compactedRows || !table.lostRows.contains(row)));
                List<Object> read = new ArrayList<>();
                while (reader.hasMessageAvailable()) {
                    read.add(reader.readNext(1, TimeUnit.MINUTES).getValue().getField("number"));
                }
                assertThat(read)
                        .as("the messages of %s", table.topic)
                        .isEqualTo(table.rows(row -> !table.lostRows.contains(row)));
            }
        });
        say("Checked: %d tables.", TABLES);
    }

    private void forEach(Step step) throws Exception {
        try (PulsarClient client = PulsarCluster.retry(() -> Application.client(cluster.serviceUrl()));
                PulsarAdmin admin = cluster.admin()) {
            for (Table table : tables) {
                step.run(client, admin, table);
            }
        }
    }

    private static void write(PulsarClient client, Table table, int version, boolean commits) throws Exception {
        try (Producer<GenericRecord> producer = producer(client, table, version)) {
            Transaction transaction = commits ? client.newTransaction().build().get() : null;
            for (int i = 0; i < ROWS_AT_ONCE; i++) {
                table.rows.add(send(
                        commits ? producer.newMessage(transaction) : producer.newMessage(),
                        version,
                        table.rows.size()));
            }
            if (commits) {
                transaction.commit().get();
            }
        }
    }

    private static Producer<GenericRecord> producer(PulsarClient client, Table table, int version) throws Exception {
        return PulsarCluster.retry(() -> client.newProducer(schema(version))
                .topic(table.topic)
                .producerName("writer")
                .enableBatching(false)
                .create());
    }

    private static MessageIdAdv send(TypedMessageBuilder<GenericRecord> message, int version, int row)
            throws Exception {
        return (MessageIdAdv) message.key("" + row)
                .sequenceId(row)
                .value(schema(version).newRecordBuilder().set("number", row).build())
                .send();
    }

    /** Each version has more fields before the number, so a message that is read with another one has a wrong number. */
    private static GenericSchema<GenericRecord> schema(int version) {
        RecordSchemaBuilder row = SchemaBuilder.record("Row");
        IntStream.rangeClosed(0, version)
                .forEach(field ->
                        row.field("added" + field).type(SchemaType.INT32).defaultValue(-1));
        row.field("number").type(SchemaType.INT32);
        return Schema.generic(row.build(SchemaType.AVRO));
    }

    private static void compact(PulsarAdmin admin, Table table) throws Exception {
        long before = admin.topics().getInternalStats(table.topic).compactedLedger.ledgerId;
        Compactions.start(admin, table.topic);
        PulsarCluster.awaitRecovery()
                .until(() -> admin.topics().getInternalStats(table.topic).compactedLedger.ledgerId > before);
        table.compactedRows = table.rows.size();
    }
}
