package io.ackrecovery.lines.diagnosis;

import static io.ackrecovery.lines.fixtures.DiagnosisResource.commands;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SnapshotReaders;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.FragileCluster;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.log.bookkeeper.BookieDisk;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.Schema;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The tools name each kind of ledger whose only bookie is gone, and the finding ends with its cause. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("layout")
class UnreadableLedgersIT {

    private static final String SNAPSHOTS = "__transaction_buffer_snapshot";

    private static FragileCluster cluster;
    private static OperatorShell shell;

    private final RunningBroker broker = cluster.broker;
    private final DiagnosisResource diagnosis = cluster.diagnosis;
    private final String running = cluster.ids.get(0);
    private final String gone = cluster.ids.get(1);
    private final String repair = "pulsar-admin ack-recovery repair --bookies " + gone;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = new FragileCluster(folder, 1, 1);
        shell = new OperatorShell(folder, cluster.broker.broker().getWebServiceAddress());
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    @AfterEach
    void isHealthyAgain() throws Exception {
        diagnosis.assertHealthy();
    }

    @Test
    void aSkippedSnapshotIsAFindingWhileItsCompactedLedgerIsGone() throws Exception {
        // Pulsar keeps the reader that has passed the ledger, so only a new owner would fail by itself.
        SnapshotReaders readers = new SnapshotReaders(broker.broker());
        SnapshotNamespace namespace = SnapshotNamespace.create(broker, "public/compacted", false);
        String topic = namespace.write("orders");
        LedgerMetadata compacted = cluster.metadata(namespace.compact(namespace.topic(SNAPSHOTS)));
        String named = "ledger " + compacted.getLedgerId() + ": " + gone + " (down)";
        cluster.lose(compacted);
        try {
            assertThat(commands(diagnosis.ofCluster("ledgers_unreadable", "compacted ledger", named)))
                    .containsExactly(repair);
            assertThat(commands(diagnosis.ofTopic(topic, "snapshot_unreadable", named)))
                    .containsExactly(repair);
            assertThat(cluster.audit(3, "--namespace", namespace.name())).contains(named, repair);

            readers.fail(Integer.MAX_VALUE);
            broker.unload(topic);
            SnapshotNamespace.load(broker, topic);
            shell.paste(
                    commands(diagnosis.ofTopic(topic, "snapshot_unavailable")).get(0));

            assertThat(commands(diagnosis.ofCluster("snapshot_skipped", topic, named)))
                    .containsExactly(repair);
        } finally {
            readers.heal();
            cluster.store(compacted);
        }
    }

    @Test
    void bothToolsNameTheSchemaOfASnapshotTopic() throws Exception {
        SnapshotNamespace namespace = SnapshotNamespace.create(broker, "public/schema", false);
        String topic = namespace.write("orders");
        long ledger = broker.broker()
                .getAdminClient()
                .topics()
                .getInternalStats(namespace.topic(SNAPSHOTS))
                .schemaLedgers
                .get(0)
                .ledgerId;
        String named = "ledger " + ledger + ": " + gone + " (down)";
        LedgerMetadata schema = cluster.metadata(ledger);
        cluster.lose(schema);
        try {
            assertThat(cluster.audit(3, "--namespace", namespace.name())).contains("the schema of", named, repair);
            assertThat(commands(diagnosis.ofTopic(topic, "snapshot_unreadable", "the schema of", named)))
                    .containsExactly(repair);
            diagnosis.ofCluster("ledgers_unreadable", "schema ledger", named);
        } finally {
            cluster.store(schema);
        }
    }

    @Test
    void aTopicThatCannotLoadNamesItsLastLedger() throws Exception {
        String topic = SnapshotNamespace.create(broker, "public/last", false).write("orders");
        LedgerMetadata open = cluster.metadata(Collections.max(broker.ledgersOf(topic)));
        String named = "ledger " + open.getLedgerId() + ": " + gone + " (down)";
        broker.unload(topic);
        cluster.lose(open);
        try {
            assertThatThrownBy(() -> SnapshotNamespace.load(broker, topic)).hasMessageContaining("error code");

            assertThat(commands(diagnosis.ofCluster("load_failing", topic, named)))
                    .containsExactly(repair);
            assertThat(commands(diagnosis.ofTopic(topic, "load_failing", named)))
                    .containsExactly(repair);
            assertThat(cluster.audit(3, "--topic", topic))
                    .contains("ledger " + open.getLedgerId() + " on bookies [" + gone + "]", repair);
        } finally {
            cluster.store(open);
        }
    }

    @Test
    void cursorsAtABadSectorGetARepairAndThenAWayPastIt() throws Exception {
        String topic = SnapshotNamespace.create(broker, "public/sector", false).write("orders");
        // This ledger begins with the message 4.
        long ledger = broker.ledgersOf(topic).get(1);
        try (BookieDisk disk = new BookieDisk(cluster.storage.bookies().get(0))) {
            disk.makeUnreadable(ledger, 0);
            try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
                JsonNode stuck = diagnosis.ofCluster("messages_unavailable", topic, running + " (read error)");
                assertThat(stuck.toString())
                        .contains("repair --bookies " + running)
                        .doesNotContain("Start");

                shell.paste(commands(stuck).get(0) + " --yes");
                assertThat(Set.copyOf(broker.client().deliveredBeforeNext(consumer)))
                        .hasSize(49)
                        .doesNotContain(4);
                diagnosis.assertHealthy();
            }
            try (Consumer<Integer> consumer = broker.client().subscribe(topic, "later")) {
                assertThat(Set.copyOf(broker.client().deliveredBeforeNext(consumer)))
                        .hasSize(49)
                        .doesNotContain(4);
            }
            try (Reader<Integer> reader = broker.broker()
                    .getClient()
                    .newReader(Schema.INT32)
                    .topic(topic)
                    .startMessageId(MessageId.earliest)
                    .startMessageIdInclusive()
                    .create()) {
                for (int expected : List.of(0, 1, 2, 3, 5)) {
                    assertThat(reader.readNext(1, TimeUnit.MINUTES).getValue()).isEqualTo(expected);
                }
            }
        }
        assertThat(cluster.audit(4, "--topic", topic, "--for-stock")).contains("were given up");
    }
}
