package io.ackrecovery.lines.metadata;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static io.ackrecovery.lines.fixtures.DoomedBookies.SAFE;
import static io.ackrecovery.lines.fixtures.KeyedTopic.range;
import static io.ackrecovery.lines.metadata.MetadataWrite.COMPACTOR_CURSOR;
import static io.ackrecovery.lines.metadata.MetadataWrite.FORGOTTEN;
import static io.ackrecovery.lines.metadata.MetadataWrite.FORGOTTEN_DELETION;
import static io.ackrecovery.lines.metadata.MetadataWrite.LEDGER_DELETION;
import static io.ackrecovery.lines.metadata.MetadataWrite.LEDGER_STATE;
import static io.ackrecovery.lines.metadata.MetadataWrite.LOSSES;
import static io.ackrecovery.lines.metadata.MetadataWrite.NEW_LEDGER;
import static io.ackrecovery.lines.metadata.MetadataWrite.REWOUND_CURSOR;
import static io.ackrecovery.lines.metadata.MetadataWrite.ROLL_OVER;
import static io.ackrecovery.lines.metadata.MetadataWrite.SAVED_LEDGER;
import static io.ackrecovery.lines.metadata.MetadataWrite.SCHEMA;
import static io.ackrecovery.lines.metadata.MetadataWrite.SCHEMA_DELETION;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.MetadataLayout;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.ZooKeeperRelay.Write;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import io.ackrecovery.lines.fixtures.KeyedTopic;
import io.ackrecovery.lines.metadata.LostAnswers.Loses;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.LedgerMetadata.State;
import org.apache.bookkeeper.meta.LedgerMetadataSerDe;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.intercept.AppendIndexMetadataInterceptor;
import org.apache.pulsar.common.protocol.schema.PostSchemaPayload;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Like {@link LostAnswersIT}, after lost disks. A repair must also report each loss, because a second one finds none. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class LostRepairAnswersIT {

    @RegisterExtension
    static final LostAnswers ANSWERS = new LostAnswers();

    private static DoomedBookies bookies;
    private static RunningBroker broker;

    @BeforeAll
    static void start() throws Exception {
        // The relay sees the writes of BookKeeper only on the broker's own connection.
        bookies = new DoomedBookies(MetadataLayout.ONE_STORE, conf -> {
            ANSWERS.configure(conf);
            conf.setBrokerEntryMetadataInterceptors(Set.of(AppendIndexMetadataInterceptor.class.getName()));
        });
        broker = bookies.broker();
    }

    @AfterEach
    void restore() throws Exception {
        bookies.restore();
    }

    @AfterAll
    static void stop() throws IOException {
        bookies.close();
        ANSWERS.close();
    }

    @Test
    @Loses({SAVED_LEDGER, LEDGER_STATE, LOSSES})
    void anOpenLedger() throws Exception {
        String topic = bookies.newTopic("public/open");
        bookies.commit(topic, 0);
        long ledger = bookies.newLedgerOn(DOOMED, topic);
        bookies.commit(topic, 1);
        bookies.crash(topic, ledger);
        bookies.stop(DOOMED);
        ANSWERS.loseEach(SAVED_LEDGER, LOSSES);
        loseClosing(ledger);

        assertThat(repair("public/open").at("/totals/0/ends").asInt()).isOne();

        bookies.commit(topic, 2);
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0, 2);
    }

    @Test
    @Loses({LOSSES, NEW_LEDGER, ROLL_OVER})
    void theNewestEntryOfATopic() throws Exception {
        String topic = bookies.newTopic("public/newest");
        bookies.commit(topic, 0);
        bookies.newLedgerOn(DOOMED, topic);
        bookies.commit(topic, 1);
        broker.unload(topic);
        bookies.stop(DOOMED);
        ANSWERS.loseEach(LOSSES);
        ANSWERS.lose(NEW_LEDGER, write -> write.content().contains("public/newest/persistent/orders"));
        ANSWERS.lose(ROLL_OVER, "public/newest/persistent/orders");

        assertThat(repair("public/newest").at("/totals/0/entries").asInt()).isEqualTo(2);

        bookies.commit(topic, 2);
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0, 2);
    }

    @Test
    @Loses(REWOUND_CURSOR)
    void theLedgerOfACursor() throws Exception {
        KeyedTopic topic = KeyedTopic.in(bookies, "public/cursor");
        topic.put(0, 3);
        topic.crashWithCursor(SUBSCRIPTION, Map.of("any", 0L));
        bookies.stop(DOOMED);
        ANSWERS.lose(REWOUND_CURSOR, "public/cursor");

        assertThat(repair("public/cursor").at("/totals/0/cursors").asInt()).isOne();

        assertThat(bookies.delivered(topic.name(), SUBSCRIPTION)).containsExactly(0, 1, 2);
    }

    @Test
    @Loses({NEW_LEDGER, COMPACTOR_CURSOR})
    void aCompactedLedger() throws Exception {
        KeyedTopic topic = KeyedTopic.in(bookies, "public/compacted");
        topic.put(0, 9);
        topic.compactStriped();
        broker.unload(topic.name());
        bookies.stop(DOOMED);
        ANSWERS.lose(NEW_LEDGER, write -> write.content().contains("compacted-ledger"));
        ANSWERS.lose(COMPACTOR_CURSOR, "public/compacted/persistent/orders");

        assertThat(repair("public/compacted").at("/totals/0/compacted").asInt()).isOne();

        assertThat(topic.tableView()).isEqualTo(range(0, 9));
    }

    @Test
    @Loses({SCHEMA, SCHEMA_DELETION, LEDGER_DELETION})
    void versionsOfSchemas() throws Exception {
        String partly = "persistent://public/schemas/partly";
        String wholly = "persistent://public/schemas/wholly";
        bookies.admin().namespaces().createNamespace("public/schemas");
        bookies.admin().topics().createNonPartitionedTopic(partly);
        bookies.admin().topics().createNonPartitionedTopic(wholly);
        createSchema(partly, SAFE, "kept");
        createSchema(partly, DOOMED, "lost");
        createSchema(wholly, DOOMED, "first");
        createSchema(wholly, DOOMED, "second");
        List<Long> ledgers = bookies.admin().schemas().getSchemaMetadata(wholly).index.stream()
                .map(version -> version.getLedgerId())
                .toList();
        bookies.stop(DOOMED);
        ANSWERS.loseEach(SCHEMA, SCHEMA_DELETION);
        ANSWERS.lose(LEDGER_DELETION, isOf(ledgers.get(0)));

        JsonNode report = repair("public/schemas");

        assertThat(report.at("/totals/0/schemas").asInt()).as("%s", report).isEqualTo(3);
        assertThat(report.get("next").toString()).contains("Restore the schema of " + partly);
        assertThat(bookies.admin().schemas().getAllSchemas(partly)).hasSize(1);
        assertThat(bookies.bookKeeper().getLedgerMetadata(ledgers.get(1))).failsWithin(Pause.TIMEOUT);
    }

    @Test
    @Loses({FORGOTTEN, FORGOTTEN_DELETION})
    void aForgottenTransaction() throws Exception {
        String topic = bookies.newTopic("public/forgotten");
        Transaction forgotten = bookies.placeOn(DOOMED, broker.client()::begin);
        bookies.placeOn(SAFE, () -> {
            broker.client().produce(topic, forgotten, 0, 1);
            return null;
        });
        bookies.stop(DOOMED);
        Coordinators.of(broker.broker()).unload(0);
        ANSWERS.loseEach(FORGOTTEN);

        repair("pulsar/system");

        ANSWERS.loseEach(FORGOTTEN_DELETION);
        assertThat(new HangingResource(broker).send(forgotten.getTxnID(), "commit", topic))
                .startsWith("200");
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0);
    }

    @Test
    @Loses(LEDGER_STATE)
    void aLoadClosesALedgerAtTheEndOfItsCopies() throws Exception {
        long id = 20;
        Coordinators coordinators = Coordinators.of(broker.broker());
        long ledger = bookies.placeOn(DOOMED, () -> {
            coordinators.load(id);
            return coordinators.ledgers(id).get(0);
        });
        coordinators.beginMany(id, 3);
        coordinators.unload(id);
        Pause.until(() -> bookies.bookKeeper().getLedgerMetadata(ledger).get().isClosed());
        LedgerDamage.reopen(bookies.bookKeeper(), ledger);
        bookies.empty(DOOMED.subList(0, 1), ledger);
        loseClosing(ledger);

        try (LogLines lines = new LogLines()) {
            coordinators.loadEventually(id);

            // The load copies the last entries after this line.
            assertThat(lines.all()).anyMatch(line -> line.startsWith("Closed a ledger at the end of its copies"));
            assertThat(coordinators.unfinished(id)).hasSize(3);
        } finally {
            // A later repair would find this log.
            coordinators.managedLedger(id).delete();
            coordinators.unload(id);
        }
    }

    /** Also checks that a further repair would have nothing to do or to ask. */
    private static JsonNode repair(String namespace) throws Exception {
        JsonNode report = bookies.repairOf(namespace).repair();
        ANSWERS.await();
        JsonNode next = bookies.repairOf(namespace).preview();
        assertThat(next.get("totals")).as("%s", next).isEmpty();
        assertThat(next.get("candidates")).as("%s", next).isEmpty();
        return report;
    }

    private static void loseClosing(long ledger) {
        for (State state : List.of(State.IN_RECOVERY, State.CLOSED)) {
            ANSWERS.lose(
                    LEDGER_STATE, isOf(ledger).and(write -> parse(ledger, write).getState() == state));
        }
    }

    private static Predicate<Write> isOf(long ledger) {
        return write -> write.path().endsWith("/L%04d".formatted(ledger));
    }

    private static LedgerMetadata parse(long ledger, Write write) {
        try {
            return new LedgerMetadataSerDe()
                    .parseConfig(write.content().getBytes(StandardCharsets.ISO_8859_1), ledger, Optional.empty());
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private static void createSchema(String topic, List<Integer> on, String field) throws Exception {
        String definition = "{'type':'record','name':'Order','fields':[{'name':'%s','type':'int','default':0}]}"
                .formatted(field)
                .replace('\'', '"');
        bookies.placeOn(
                on,
                () -> bookies.admin()
                        .schemas()
                        .createSchemaAsync(topic, new PostSchemaPayload("AVRO", definition, Map.of()))
                        .get());
    }
}
