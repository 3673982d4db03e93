package io.ackrecovery.lines.repair;

import static io.ackrecovery.lines.fixtures.DiagnosisResource.commands;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.FragileCluster;
import io.ackrecovery.lines.fixtures.KeyedTopic;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BookKeeper.DigestType;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bookies without the data integrity check come back empty under their old ids. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("layout")
class EmptyBookiesIT {
    private static final String TOPIC = "persistent://public/default/orders";

    /** On the empty bookie, each log looks idle. */
    @ParameterizedTest(name = "keep idle logs closed: {0}")
    @ValueSource(booleans = {false, true})
    void logsWithACopyLoadWholeAndByThemselves(boolean keepsClosed, @TempDir Path folder) throws Exception {
        try (FragileCluster cluster =
                new FragileCluster(folder, 2, 2, keepsClosed ? BrokerCluster::keepIdleLogsClosed : conf -> {})) {
            RunningBroker broker = cluster.broker;
            Coordinators coordinators = Coordinators.of(broker.broker());
            Transaction transaction = broker.client().begin();
            List<String> subscriptions = List.of("a", "b", "c", "d");
            broker.client().produce(TOPIC, 3);
            for (String subscription : subscriptions) {
                try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC, subscription)) {
                    TransactionClient.ack(consumer, transaction, 3);
                }
            }
            cluster.crash(TOPIC);

            coordinators.loadEventually(0);
            long number = transaction.getTxnID().getLeastSigBits();
            assertThat(coordinators.unfinished(0)).containsExactly(number);
            broker.client().produce(TOPIC, 100, 1);
            for (String subscription : subscriptions) {
                try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC, subscription)) {
                    assertThat(TransactionClient.receive(consumer, 1).get(0).getValue())
                            .as("the first message that the transaction does not hold")
                            .isEqualTo(100);
                }
            }
            assertThat(commands(cluster.diagnosis.ofCluster("bookies_emptied", "may have been cut")))
                    .containsExactly(restore(cluster.ids.subList(0, 1)));
            assertThat(commands(cluster.diagnosis.ofTopic(TOPIC, "bookies_emptied", "may have been cut")))
                    .containsExactly(restore(cluster.ids.subList(0, 1)));

            // This time, the open ledger has no entry.
            cluster.crash(TOPIC);
            coordinators.loadEventually(0);
            assertThat(coordinators.begin(0).getLeastSigBits()).isEqualTo(number + 1);
        }
    }

    @Test
    void aCoordinatorKeepsTheIdsOfALedgerWithoutACopy(@TempDir Path folder) throws Exception {
        try (FragileCluster cluster = new FragileCluster(folder, 2, 2)) {
            RunningBroker broker = cluster.broker;
            Coordinators coordinators = Coordinators.of(broker.broker());
            coordinators.loadEventually(0);
            TxnID lost = coordinators.begin(0);
            LedgerMetadata open = cluster.metadata(Collections.max(coordinators.ledgers(0)));
            coordinators.unload(0);
            Pause.until(() -> cluster.metadata(open.getLedgerId()).isClosed());
            cluster.store(open);
            cluster.replaceDisk(0);
            cluster.replaceDisk(1);
            coordinators.loadEventually(0);

            // As a message in a ledger on other bookies.
            broker.client().subscribe(TOPIC).close();
            HangingCases cases = new HangingCases(broker);
            Transaction sender = cases.send(TOPIC, Duration.ofHours(1));
            TxnID own = sender.getTxnID();
            cases.failOver(sender, 0, lost.getLeastSigBits() - own.getLeastSigBits());
            // The topic forgets its low-water mark, which would refuse the message.
            broker.unload(TOPIC);
            broker.client().produce(TOPIC, sender, 0, 1);
            coordinators.unload(0);
            coordinators.loadEventually(0);
            try (LogLines lines = LogLines.withBroker()) {
                Transaction later = broker.client().begin();
                broker.client().produce(TOPIC, later, 1, 1);
                TransactionClient.commit(later);
                Transaction last = broker.client().begin();
                broker.client().produce(TOPIC, last, 2, 1);
                TransactionClient.commit(last);
                Pause.until(() -> lines.at(Level.WARN).stream()
                        .anyMatch(
                                line -> line.contains("Keeping a transaction open") && line.contains(lost.toString())));
            }
            assertThat(broker.loaded(TOPIC).getTransactionBuffer().getOngoingTxnCount())
                    .isOne();
        }
    }

    /** BookKeeper's own recovery is right only if the bookie with the copy answers first. */
    @Test
    void noCoordinatorReusesAnId(@TempDir Path folder) throws Exception {
        try (FragileCluster cluster = new FragileCluster(folder, 2, 2)) {
            Coordinators coordinators = Coordinators.of(cluster.broker.broker());
            List<Integer> all = KeyedTopic.range(1, 7);
            for (int id : all) {
                coordinators.load(id);
                coordinators.beginMany(id, id);
                LedgerMetadata open = cluster.metadata(Collections.max(coordinators.ledgers(id)));
                coordinators.unload(id);
                Pause.until(() -> cluster.metadata(open.getLedgerId()).isClosed());
                cluster.store(open);
            }
            cluster.replaceDisk(0);

            List<Integer> next = new ArrayList<>();
            for (int id : all) {
                coordinators.loadEventually(id);
                next.add(Math.toIntExact(coordinators.begin(id).getLeastSigBits()));
            }
            assertThat(next).isEqualTo(all);
        }
    }

    @Test
    void onlyAnExplicitDiagnosisOfThePulsarClusterSearchesAllLedgers(@TempDir Path folder) throws Exception {
        try (FragileCluster cluster = new FragileCluster(folder, 2, 2)) {
            RunningBroker broker = cluster.broker;
            broker.client().produce(TOPIC, 1);
            LedgerHandle unrelated =
                    broker.broker().getBookKeeperClient().createLedger(2, 2, DigestType.CRC32C, new byte[0]);
            unrelated.addEntry(new byte[1]);
            unrelated.close();
            cluster.replaceDisk(0);
            List<String> withoutSearch = List.of("?topic=" + TOPIC, "/cluster?search=false");
            int lookups = broker.tap().lookups(unrelated.getId());

            for (String path : withoutSearch) {
                assertThat(cluster.diagnosis.get(path).toString()).doesNotContain("bookies_emptied");
            }
            assertThat(broker.tap().lookups(unrelated.getId())).isEqualTo(lookups);

            cluster.diagnosis.ofCluster("bookies_emptied");
            assertThat(broker.tap().lookups(unrelated.getId())).isGreaterThan(lookups);
            for (String path : withoutSearch) {
                assertThat(cluster.diagnosis.get(path).toString()).contains("bookies_emptied", "earlier search");
            }
        }
    }

    /** With the quorums 3/3/2, one bookie after another. */
    @Test
    void theToolsAskTheCopiesAndNameTheEmptyBookies(@TempDir Path folder) throws Exception {
        try (FragileCluster cluster = new FragileCluster(folder, 3, 2)) {
            RunningBroker broker = cluster.broker;
            String third = cluster.ids.get(2);
            String repair = repair(cluster.ids.subList(0, 3));
            Transaction transaction = broker.client().begin();
            broker.client().produce(TOPIC + "-out", transaction, 0, 3);
            try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
                broker.client().produce(TOPIC, 15);
                TransactionClient.ack(consumer, transaction, 15);
            }
            cluster.replaceDisk(0);
            assertThat(cluster.audit(2, "--bookie", third))
                    .contains(
                            restore(cluster.ids.subList(0, 1)),
                            "may have been cut",
                            "Logs at risk without " + third + ": 0");

            cluster.replaceDisk(1);
            assertThat(cluster.audit(2, "--bookie", third))
                    .contains(
                            "Logs at risk without " + third + ": 3",
                            "may have come back empty",
                            repair(cluster.ids.subList(0, 2)));
            assertThat(commands(cluster.diagnosis.ofCluster("bookies_emptied", "Still open")))
                    .containsExactly(repair(cluster.ids.subList(0, 2)), restore(cluster.ids.subList(0, 2)));

            Coordinators coordinators = Coordinators.of(broker.broker());
            LedgerMetadata open = cluster.metadata(Collections.max(coordinators.ledgers(0)));
            coordinators.unload(0);
            Pause.until(() -> cluster.metadata(open.getLedgerId()).isClosed());
            cluster.store(open);
            coordinators.connect(0);
            assertThat(commands(cluster.diagnosis.ofCluster("coordinator_recovering", "(empty)")))
                    .as("after a crash")
                    .containsExactly(repair(cluster.ids.subList(0, 2)));

            cluster.replaceDisk(2);
            assertThat(commands(cluster.diagnosis.ofCluster("ledgers_unreadable", third + " (empty)")))
                    .as("before any load")
                    .containsExactly(repair);
            assertThat(cluster.audit(2, "--tenant", "public"))
                    .contains("LedgerLost", repair)
                    .doesNotContain("ack-recovery skip");

            // No copy is left to wait for.
            coordinators.loadEventually(0);
            assertThat(coordinators.begin(0).getLeastSigBits())
                    .isGreaterThan(transaction.getTxnID().getLeastSigBits());

            broker.unload(TOPIC);
            SnapshotNamespace.load(broker, TOPIC);
            assertThat(commands(cluster.diagnosis.ofTopic(TOPIC, "recovery_stopped", "(empty)")))
                    .endsWith(repair)
                    .noneMatch(command -> command.contains(" skip "));
        }
    }

    private static String restore(List<String> bookies) {
        return "bookkeeper shell "
                + (bookies.size() > 1 ? "recover --force --skipUnrecoverableLedgers " : "decommissionbookie -bookieid ")
                + String.join(",", new TreeSet<>(bookies));
    }

    private static String repair(List<String> bookies) {
        return "pulsar-admin ack-recovery repair --bookies '" + String.join(",", new TreeSet<>(bookies)) + "'";
    }
}
