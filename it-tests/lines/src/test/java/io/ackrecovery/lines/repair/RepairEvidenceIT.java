package io.ackrecovery.lines.repair;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static io.ackrecovery.lines.fixtures.DoomedBookies.SAFE;
import static io.ackrecovery.lines.fixtures.DoomedBookies.STRIPED;
import static io.ackrecovery.lines.fixtures.KeyedTopic.range;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RepairResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import io.ackrecovery.lines.fixtures.KeyedTopic;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.lines.fixtures.Table;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.net.BookieId;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.PersistencePolicies;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A name or an age changes no stored data. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("I16")
@Tag("layout")
class RepairEvidenceIT {

    @AutoClose
    private static DoomedBookies bookies;

    private static RunningBroker broker;

    @BeforeAll
    static void start() throws Exception {
        bookies = new DoomedBookies();
        broker = bookies.broker();
    }

    @AfterEach
    void restore() throws Exception {
        bookies.restore();
    }

    @Test
    void anUnfinishedCompactionIsNotAdopted() throws Exception {
        KeyedTopic topic = KeyedTopic.in(bookies, "public/unfinished");
        topic.put(0, 30);
        unfinishedCopyOf(topic.compact());
        bookies.admin().topics().deleteSubscription(topic.name(), "__compaction");
        bookies.admin().topics().createSubscription(topic.name(), "__compaction", MessageId.earliest);

        assertUnchangedByRepair(topic, range(0, 30));
    }

    /** What a crash during a compaction leaves, once autorecovery has closed it. */
    private static long unfinishedCopyOf(long compacted) throws Exception {
        BookKeeper client = bookies.bookKeeper();
        return bookies.placeOn(SAFE, () -> {
            LedgerHandle whole = client.openLedger(compacted, BookKeeper.DigestType.CRC32, new byte[0]);
            LedgerHandle part =
                    client.createLedger(2, 2, 2, BookKeeper.DigestType.CRC32, new byte[0], whole.getCustomMetadata());
            for (int entry = 0; entry < 12; entry++) {
                part.addEntry(whole.readEntries(entry, entry).nextElement().getEntry());
            }
            part.close();
            whole.close();
            return part.getId();
        });
    }

    private static void assertUnchangedByRepair(KeyedTopic topic, List<Integer> keys) throws Exception {
        bookies.restore();
        bookies.reload(topic.name());
        assertThat(topic.tableView()).isEqualTo(keys);
        bookies.stop(DOOMED);

        JsonNode result =
                bookies.repairOf(TopicName.get(topic.name()).getNamespace()).repair();

        bookies.reload(topic.name());
        assertThat(topic.tableView()).isEqualTo(keys);
        assertThat(result.get("steps")).isEmpty();
    }

    @Test
    void truncatedKeysStayErased() throws Exception {
        KeyedTopic topic = KeyedTopic.in(bookies, "public/truncated");
        topic.put(0, 30);
        topic.compact();
        bookies.reload(topic.name());
        topic.put(30, 31);
        bookies.admin().topics().truncate(topic.name());
        topic.put(31, 35);

        assertUnchangedByRepair(topic, range(30, 35));
    }

    @Test
    void twoPulsarClustersKeepTheirKeys(@TempDir Path folder) throws Exception {
        KeyedTopic east = KeyedTopic.in(bookies, "public/shared");
        bookies.admin().topics().createSubscription(east.name(), "__compaction", MessageId.earliest);
        east.put(0, 5);
        try (RunningBroker neighbour = bookies.runNeighbour()) {
            Table west = Table.on(neighbour, east.name());
            west.admin().namespaces().createNamespace("public/shared");
            west.put(100, 110);
            long foreign = west.compact();

            assertUnchangedByRepair(east, range(0, 5));

            // The upgrade notes undo a wrong adoption.
            east.put(5, 6);
            bookies.repairOf("public/shared").choosing(east.name(), foreign).repair();
            assertThat(Table.on(broker, east.name()).compactedLedger()).isEqualTo(foreign);
            OperatorShell shell = bookies.shell(folder);
            bookies.admin().topics().createSubscription(east.name(), "keep", MessageId.earliest);
            shell.paste("pulsar-admin topics clear-backlog --subscription __compaction " + east.name());
            shell.paste("pulsar-admin topics unload " + east.name());
            assertThat(Table.on(broker, east.name()).compactedLedger()).isEqualTo(-1);
            shell.paste("pulsar-admin topics unsubscribe --subscription __compaction " + east.name());
            east.compact();
            assertThat(east.tableView()).isEqualTo(range(0, 6));
            neighbour.unload(west.name());
            assertThat(west.view()).isEqualTo(range(100, 110));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"whole", "unfinished", "none"})
    void theOperatorChoosesAfterALostCursor(String choice, @TempDir Path folder) throws Exception {
        String namespace = "public/choice-" + choice;
        KeyedTopic topic = KeyedTopic.in(bookies, namespace);
        topic.put(0, 10);
        topic.compact();
        topic.trim();
        bookies.reload(topic.name());
        topic.put(10, 30);
        topic.compact();
        long whole = topic.crash();
        long unfinished = unfinishedCopyOf(whole);
        bookies.stop(DOOMED);
        RepairResource repair = bookies.repairOf(namespace);

        for (int run = 0; run < 2; run++) {
            JsonNode result = repair.run(true, "incomplete");
            assertThat(result.get("totals")).isEmpty();
            assertThat(result.get("candidates"))
                    .extracting(each -> each.get("ledger") + " " + each.get("readableEntries") + " "
                            + each.get("lastMessage").equals(each.get("compactedTo")))
                    .containsExactly(whole + " 30 true", unfinished + " 12 false");
        }
        assertThat(repair.choosing(topic.name(), 0).refusal()).contains("Correct --compacted");
        if (choice.equals("whole")) {
            String command =
                    "pulsar-admin ack-recovery repair --yes -n " + namespace + " --bookies " + bookies.ids(DOOMED);
            OperatorShell shell = bookies.shell(folder);
            shell.pasteRefused(command);
            shell.paste(command + " --compacted " + namespace + "/orders=" + whole);
        } else {
            repair.choosing(topic.name(), choice.equals("none") ? choice : unfinished)
                    .repair();
        }

        int first = choice.equals("none") ? 10 : 0;
        assertThat(topic.tableView()).isEqualTo(range(first, 30));
        topic.put(30, 31);
        topic.compact();
        assertThat(repair.choosing(topic.name(), "none").repair().get("next").toString())
                .contains("has no effect");
        bookies.reload(topic.name());
        assertThat(topic.tableView()).isEqualTo(range(first, 31));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNamespaceWaitsForTheChoiceOfItsSnapshots(boolean adopts) throws Exception {
        String namespace = "public/snapshots-" + adopts;
        String topic = bookies.newTopic(namespace);
        bookies.commit(topic, 0);
        SnapshotNamespace.takeSnapshot(broker, topic);
        KeyedTopic snapshots = new KeyedTopic(bookies, "persistent://" + namespace + "/__transaction_buffer_snapshot");
        snapshots.compact();
        snapshots.trim();
        // The broker's own clients would load the snapshots again.
        bookies.restart(conf -> {});
        broker = bookies.broker();
        long compacted = snapshots.crash();
        bookies.stop(DOOMED);

        assertThat(bookies.repairOf(namespace)
                        .run(true, "incomplete")
                        .at("/candidates/0/inTopic")
                        .asText())
                .isEqualTo("false");
        bookies.repairOf(namespace)
                .choosing(snapshots.name(), adopts ? compacted : "none")
                .repair();

        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0);
    }

    @Test
    void aTopicWithTransactionsIsNamedInsteadOfMerged(@TempDir Path folder) throws Exception {
        String namespace = "public/unmerged";
        KeyedTopic topic = KeyedTopic.in(bookies, namespace);
        bookies.admin().namespaces().setPersistence(namespace, new PersistencePolicies(3, 2, 2, 0));
        bookies.newLedgerOn(STRIPED, topic.name());
        bookies.admin().namespaces().removePersistence(namespace);
        for (int key = 0; key < 60; key += 6) {
            topic.commit(key, key + 1);
            topic.commit(key + 1, key + 6);
            bookies.abort(topic.name());
        }
        long compacted = topic.compactStriped().getLedgerId();
        bookies.stop(DOOMED);
        SnapshotNamespace.takeSnapshot(broker, topic.name());

        JsonNode result = bookies.repairOf(namespace).run(true, "incomplete");

        assertThat(result.get("unrepaired").toString()).contains(topic.name(), "It has transactions");
        assertThat(Table.on(broker, topic.name()).compactedLedger()).isEqualTo(compacted);
        bookies.shell(folder).paste(result.at("/next/0/command").asText());
        bookies.repairOf(namespace).repair();
        List<Integer> readable = topic.read();
        assertThat(topic.tableView())
                .hasSizeBetween(35, 45)
                .isSubsetOf(range(0, 60))
                .isEqualTo(readable);
        topic.compact();
        bookies.admin().topics().deleteSubscription(topic.name(), "keep");
        bookies.reload(topic.name());
        assertThat(topic.tableView()).isEqualTo(readable);
    }

    @Test
    void aFailedCommitStaysFailedAfterABookieIsReplaced() throws Exception {
        Coordinators coordinators = Coordinators.of(broker.broker());
        long ledger = newLedgerOf(30);
        TxnID transaction = coordinators.begin(30);
        // One bookie stores the record, and none can replace the other.
        bookies.placeOn(List.of(0), () -> {
            CompletableFuture<Void> write = broker.broker()
                    .getTransactionMetadataStoreService()
                    .updateTxnStatus(transaction, TxnStatus.COMMITTING, TxnStatus.OPEN, false);
            assertThat(write).failsWithin(Pause.TIMEOUT);
            coordinators.unload(30);
            return null;
        });
        replace(1, ledger);

        coordinators.load(30);

        assertThat(bookies.bookKeeper().getLedgerMetadata(ledger).get().getLastEntryId())
                .isZero();
        assertThat(coordinators.status(transaction)).isEqualTo(TxnStatus.OPEN);
        coordinators.unload(30);
        bookies.stop(DOOMED);
        coordinators.load(30);
        assertThat(coordinators.status(transaction)).isEqualTo(TxnStatus.OPEN);
    }

    @Test
    void anIdleCoordinatorKeepsItsCounterAfterARotationOfBookies() throws Exception {
        Coordinators coordinators = Coordinators.of(broker.broker());
        coordinators.load(31);
        coordinators.beginMany(31, 3);
        coordinators.unload(31);
        long ledger = newLedgerOf(31);
        replace(0, ledger);
        replace(1, ledger);

        coordinators.unload(31);
        coordinators.load(31);

        assertThat(coordinators.begin(31).getLeastSigBits()).isEqualTo(3);
    }

    @Test
    void aCoordinatorKeepsItsCounterAfterARecoveryOnNewerBookies() throws Exception {
        Coordinators coordinators = Coordinators.of(broker.broker());
        long ledger = newLedgerOf(32);
        bookies.withoutCookies(DOOMED, () -> null);
        new BookKeeperAdmin(bookies.bookKeeper()).openLedger(ledger).close();

        coordinators.unload(32);
        coordinators.load(32);

        assertThat(coordinators.begin(32).getLeastSigBits()).isZero();
    }

    private static long newLedgerOf(long coordinator) throws Exception {
        Coordinators coordinators = Coordinators.of(broker.broker());
        return bookies.placeOn(DOOMED, () -> {
            coordinators.load(coordinator);
            return Collections.max(coordinators.ledgers(coordinator));
        });
    }

    /** Does what {@code bookkeeper shell recover} does, to a bookie whose cookie is newer than the ledger. */
    private static void replace(int bookie, long ledger) throws Exception {
        bookies.restore();
        bookies.withoutCookies(SAFE, () -> null);
        BookieId replaced = BookieId.parse(bookies.ids(List.of(bookie)));
        new BookKeeperAdmin(bookies.bookKeeper(), new ClientConfiguration())
                .recoverBookieData(ledger, Set.of(replaced), false, false);
        assertThat(bookies.bookKeeper().getLedgerMetadata(ledger).get().getEnsembleAt(0))
                .doesNotContain(replaced);
    }
}
