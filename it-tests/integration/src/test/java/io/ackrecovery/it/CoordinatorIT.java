package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Damaged logs of transaction coordinators, each loaded by Pulsar's own provider and by ours. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class CoordinatorIT {

    private static RunningBroker broker;
    private static Coordinators ours;
    private static Coordinators stock;
    private static long lastId = 100;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi);
        ours = Coordinators.of(broker.broker());
        stock = Coordinators.stock(broker.broker());
    }

    @AfterAll
    static void close() throws Exception {
        broker.close();
    }

    @Test
    void aLostLedgerStopsTheLoadOnceInsteadOfLoopingAndCanBeSkipped() throws Exception {
        long id = ++lastId;
        ours.load(id);
        ours.beginMany(id, 35);
        long lost = loseSecondLedger(broker, ours, id);

        try (LogLines lines = LogLines.withBroker()) {
            CompletableFuture<Void> looping = stock.connect(id);
            Pause.until(() -> lines.all().size() > 500);
            assertThat(looping).isNotDone();
            stock.managedLedger(id).close();
            Pause.until(looping::isDone);
            Pause.until(() -> stock.managedLedger(id) == null);
        }

        try (LogLines lines = new LogLines()) {
            int before = broker.tap().lookups(lost);
            for (int i = 0; i < 20; i++) {
                assertThatThrownBy(() -> ours.load(id)).hasMessageContaining("ledger " + lost);
            }
            assertThat(broker.tap().lookups(lost) - before).isBetween(1, 4);
            assertThat(lines.at(Level.ERROR)).singleElement().asString().contains(Coordinators.log(id));
        }
        RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(id));
        assertThat(recovery.get().get("phase").asText()).isEqualTo("stopped");
        recovery.skip();
        recovery.awaitRecovered();
        ours.loadEventually(id);
        assertThat(ours.unfinished(id)).hasSize(25);
        assertThat(ours.begin(id).getLeastSigBits()).isGreaterThan(1L << 32);
    }

    @Test
    @Tag("long")
    void aGapLeavesTheLogWhenNoTransactionNeedsIt() throws Exception {
        long id = ++lastId;
        ours.load(id);
        ours.beginMany(id, 35);
        long lost = loseSecondLedger(broker, ours, id);
        assertThatThrownBy(() -> ours.load(id)).hasMessageContaining("ledger " + lost);
        RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(id));
        recovery.skip();
        recovery.awaitRecovered();
        ours.loadEventually(id);
        ours.unload(id);
        ours.load(id);
        assertThat(recovery.awaitRecovered().get("inDoubt")).hasSize(BrokerCluster.ENTRIES_PER_LEDGER);
        for (long number = 0; number < BrokerCluster.ENTRIES_PER_LEDGER; number++) {
            ours.commit(new TxnID(id, number));
        }

        ours.unload(id);
        ours.load(id);

        assertThat(ours.managedLedger(id).getCursors())
                .singleElement()
                .matches(cursor -> cursor.getMarkDeletedPosition().getLedgerId() >= lost);
        // An unload can overtake the write of that position. The next load then moves the cursor again.
        Pause.until(() -> {
            ours.unload(id);
            ours.load(id);
            return recovery.awaitRecovered().get("gaps").isEmpty();
        });
        ours.unload(id);
        stock.load(id);
        assertThat(stock.unfinished(id)).hasSize(15);
        assertThat(stock.begin(id).getLeastSigBits()).isGreaterThan(1L << 32);
    }

    @Test
    @Tag("slow")
    void aNodeFindsADamagedCoordinatorBeforeABrokerLoadsIt(BrokerCluster cluster, @TempDir Path folder)
            throws Exception {
        long healthy = ++lastId;
        long damaged = ++lastId;
        long lost = 0;
        for (long id : List.of(healthy, damaged)) {
            ours.load(id);
            ours.beginMany(id, 35);
            ours.commit(new TxnID(id, 3));
            lost = ours.ledgers(id).get(1);
            ours.unload(id);
        }
        broker.broker().getBookKeeperClient().deleteLedger(lost);

        try (JavaProcess node = JavaProcess.ackRecovery(
                folder,
                "node",
                "--metadata-url",
                cluster.metadataUrl(),
                "--namespace",
                "system",
                "--set",
                "ack-recovery.http.port=0")) {
            String url = node.awaitDashboard();
            new RecoveryResource(url, Coordinators.log(healthy)).awaitRecovered();
            RecoveryResource stopped = new RecoveryResource(url, Coordinators.log(damaged));
            JsonNode found = stopped.await("stopped");
            assertThat(found.get("kind").asText()).isEqualTo("transaction_coordinator");
            assertThat(found.get("lastCause").asText()).contains("ledger " + lost);
            assertThat(stopped.preview().get("notes").toString()).contains("in doubt");
        }
    }

    @Test
    void transactionsAreTheSameAsWithPulsarsOwnProvider() throws Exception {
        long id = ++lastId;
        ours.load(id);
        List<TxnID> begun = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            begun.add(ours.begin(id));
            if (i % 3 == 0) {
                ours.commit(begun.get(i / 2));
            }
        }
        List<Long> unfinished = ours.unfinished(id);

        ours.unload(id);
        ours.load(id);
        assertThat(ours.unfinished(id)).isEqualTo(unfinished);
        ours.unload(id);
        stock.load(id);
        assertThat(stock.unfinished(id)).isEqualTo(unfinished);
        long next = stock.begin(id).getLeastSigBits();
        assertThat(next).isEqualTo(50);
        stock.unload(id);
        ours.load(id);
        assertThat(ours.begin(id).getLeastSigBits()).isEqualTo(51);
    }

    /** Pulsar's own provider comes up without any transaction at the second connect, and assigns their numbers again. */
    @Test
    void aMalformedRecordNeverLeadsToAnEmptyCoordinator() throws Exception {
        long theirs = ++lastId;
        long id = ++lastId;
        for (long each : List.of(theirs, id)) {
            ours.load(each);
            ours.beginMany(each, 12);
            ours.managedLedger(each).addEntry("malformed".getBytes());
            ours.beginMany(each, 2);
            ours.unload(each);
        }

        assertThatThrownBy(() -> stock.load(theirs)).isNotNull();
        stock.loadEventually(theirs);
        assertThat(stock.unfinished(theirs)).isEmpty();
        assertThat(stock.begin(theirs).getLeastSigBits()).isZero();

        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> ours.load(id)).hasMessageContaining("MalformedEntry");
        }
        RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(id));
        recovery.skip();
        recovery.awaitRecovered();
        ours.loadEventually(id);
        assertThat(ours.unfinished(id)).hasSize(14);
    }

    /** With auto-skip, Pulsar's own provider opens a committed transaction again, and aborts it when it times out. */
    @Test
    @Tag("slow")
    void aLostDecisionKeepsTheTransactionForTheOperator() throws Exception {
        long theirs = ++lastId;
        long id = ++lastId;
        List<TxnID> decided = new ArrayList<>();
        List<Long> lost = new ArrayList<>();
        for (long each : List.of(theirs, id)) {
            ours.load(each);
            TxnID transaction = ours.begin(each, 10_000);
            decided.add(transaction);
            ours.beginMany(each, BrokerCluster.ENTRIES_PER_LEDGER);
            lost.add(ours.ledgers(each).get(ours.ledgers(each).size() - 1));
            ours.update(transaction, TxnStatus.OPEN, TxnStatus.COMMITTING);
            ours.beginMany(each, BrokerCluster.ENTRIES_PER_LEDGER);
            ours.unload(each);
            broker.broker().getBookKeeperClient().deleteLedger(lost.get(lost.size() - 1));
        }

        broker.broker().getConfiguration().setAutoSkipNonRecoverableData(true);
        try {
            stock.load(theirs);
            Pause.until(() -> isAborted(decided.get(0)));
            assertThatThrownBy(() -> ours.load(id)).hasMessageContaining("ledger " + lost.get(1));
        } finally {
            broker.broker().getConfiguration().setAutoSkipNonRecoverableData(false);
        }
        RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(id));
        assertThat(recovery.preview().get("transactions").findValuesAsText("transaction"))
                .contains(decided.get(1).toString());
        recovery.skip();
        assertThat(recovery.awaitRecovered().get("inDoubt").toString())
                .contains(decided.get(1).toString());
        Pause.of(Duration.ofSeconds(1));
        assertThat(ours.status(decided.get(1))).isEqualTo(TxnStatus.OPEN);
        recovery.end(decided.get(1).toString(), "commit");
        assertThat(recovery.get().get("inDoubt").toString())
                .doesNotContain(decided.get(1).toString());
    }

    private static boolean isAborted(TxnID transaction) throws Exception {
        return !stock.unfinished(transaction.getMostSigBits()).contains(transaction.getLeastSigBits());
    }

    /** Pulsar's own provider drops a lost last ledger with a warning, and assigns its transaction numbers again. */
    @Test
    void aLostLastLedgerNeverLeadsToTheSameTransactionNumberTwice() throws Exception {
        long theirs = ++lastId;
        long id = ++lastId;
        List<Long> highest = new ArrayList<>();
        for (long each : List.of(theirs, id)) {
            ours.load(each);
            ours.beginMany(each, BrokerCluster.ENTRIES_PER_LEDGER * 5 / 2);
            List<Long> ledgers = ours.ledgers(each);
            highest.add(ours.begin(each).getLeastSigBits());
            ours.unload(each);
            broker.broker().getBookKeeperClient().deleteLedger(ledgers.get(ledgers.size() - 1));
        }

        stock.load(theirs);
        assertThat(stock.begin(theirs).getLeastSigBits()).isLessThanOrEqualTo(highest.get(0));

        assertThatThrownBy(() -> ours.load(id)).hasMessageContaining("LedgerLost");
        RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(id));
        recovery.skip();
        recovery.awaitRecovered();
        ours.unload(id);
        ours.load(id);
        assertThat(ours.begin(id).getLeastSigBits()).isGreaterThan(highest.get(1));
    }

    @Test
    void anOutageDelaysTheCoordinatorUntilItHasHealed() throws Exception {
        long id = ++lastId;
        ours.load(id);
        ours.beginMany(id, 25);
        long unavailable = ours.ledgers(id).get(1);
        ours.unload(id);
        // More than the reads during the open use up.
        broker.tap().failReads(unavailable, 25);

        ours.load(id);

        assertThat(ours.unfinished(id)).hasSize(25);
        assertThat(ours.begin(id).getLeastSigBits()).isEqualTo(25);
    }

    @Test
    @Tag("slow")
    void aClientIsToldWhatItsCoordinatorHasLost() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker damaged = cluster.run(BrokerCluster.OURS)) {
            Coordinators coordinators = Coordinators.of(damaged.broker());
            coordinators.beginMany(0, 25);
            long lost = loseSecondLedger(damaged, coordinators, 0);

            assertThatThrownBy(() -> new TransactionClient(damaged.broker(), Duration.ofSeconds(3)))
                    .hasMessageContaining("ledger " + lost);
        }
    }

    /** The broker forgets a timeout if its write of the abort fails in a way that it does not retry. */
    @Test
    @Tag("slow")
    void aTransactionIsAbortedAlthoughTheBrokerHasForgottenItsTimeoutUnlessItIsInDoubt() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker running = runWithFastHousekeeping(cluster)) {
            Coordinators coordinators = Coordinators.of(running.broker());
            long id = ++lastId;
            coordinators.load(id);
            TxnID inDoubt = coordinators.begin(id, 10_000);
            coordinators.beginMany(id, 2 * BrokerCluster.ENTRIES_PER_LEDGER);
            long lost = loseSecondLedger(running, coordinators, id);
            assertThatThrownBy(() -> coordinators.load(id)).hasMessageContaining("ledger " + lost);
            RecoveryResource recovery = new RecoveryResource(running, Coordinators.log(id));
            recovery.skip();
            recovery.awaitRecovered();
            coordinators.loadEventually(id);
            coordinators.shortenPatience(id, Duration.ofMillis(200));

            long forgotten = coordinators.begin(id, 10_000).getLeastSigBits();
            AtomicBoolean hasFailed = new AtomicBoolean();
            Object store = running.broker()
                    .getTransactionMetadataStoreService()
                    .getStores()
                    .get(TransactionCoordinatorID.get(id));
            Object writer =
                    FieldUtils.readField(FieldUtils.readField(store, "transactionLog", true), "bufferedWriter", true);
            Interception.wrapField(TxnLogBufferedWriter.class, "managedLedger", writer, (log, method, arguments) -> {
                if (method.getName().equals("asyncAddEntry") && !hasFailed.getAndSet(true)) {
                    throw new IllegalStateException("a failure that the broker does not retry");
                }
                return Interception.proceed(log, method, arguments);
            });
            Pause.until(hasFailed::get);
            Pause.until(() -> !coordinators.unfinished(id).contains(forgotten));
            assertThat(coordinators.status(inDoubt)).isEqualTo(TxnStatus.OPEN);
        }
    }

    /**
     * As after a failure that it does not retry, for example if a topic needs too long to load. This is the one test
     * that leaves the guard its whole wait of half a minute.
     */
    @Test
    @Tag("slow")
    void aTransactionIsCommittedAlthoughTheBrokerHasGivenUp() throws Exception {
        String topic = "persistent://public/default/given-up";
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker running = runWithFastHousekeeping(cluster)) {
            Coordinators coordinators = Coordinators.of(running.broker());
            try (Consumer<Integer> consumer = running.client().subscribe(topic)) {
                running.client().produce(topic, 2);
                Transaction transaction = running.client().begin();
                TransactionClient.ack(consumer, transaction, 1);
                coordinators.update(transaction.getTxnID(), TxnStatus.OPEN, TxnStatus.COMMITTING);
                Pause.until(() -> coordinators
                        .unfinished(transaction.getTxnID().getMostSigBits())
                        .isEmpty());
            }
            running.unload(topic);
            try (Consumer<Integer> consumer = running.client().subscribe(topic)) {
                assertThat(TransactionClient.delivered(consumer)).containsExactly(1);
            }
        }
    }

    /** A second attempt would end the transaction, and the client's own would then not find it. */
    @Test
    @Tag("slow")
    void aCommitThatOutlastsManyChecksIsNotOvertaken() throws Exception {
        String topic = "persistent://public/default/slow-commit";
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker running = runWithFastHousekeeping(cluster);
                Consumer<Integer> consumer = running.client().subscribe(topic)) {
            Transaction transaction = running.client().begin();
            running.client().produce(topic, transaction, 0, 1);
            CompletableFuture<Void> answered = new CompletableFuture<>();
            AtomicBoolean isSent = new AtomicBoolean();
            Interception.wrapField(
                    TransactionMetadataStoreService.class,
                    "tbClient",
                    running.broker().getTransactionMetadataStoreService(),
                    (real, method, arguments) -> {
                        Object answer = Interception.proceed(real, method, arguments);
                        return method.getName().equals("commitTxnOnTopic") && !isSent.getAndSet(true)
                                ? answered.thenCompose(late -> (CompletableFuture<?>) answer)
                                : answer;
                    });

            CompletableFuture<Void> commit = transaction.commit();
            Pause.until(isSent::get);
            // Ten checks.
            Pause.of(Duration.ofSeconds(2));
            answered.complete(null);

            assertThat(commit).succeedsWithin(Pause.TIMEOUT);
            assertThat(running.client().deliveredBeforeNext(consumer)).containsExactly(0);
        }
    }

    /** Unloads the coordinator first. Returns the id of the ledger. */
    private static long loseSecondLedger(RunningBroker running, Coordinators coordinators, long id) throws Exception {
        long lost = coordinators.ledgers(id).get(1);
        coordinators.unload(id);
        running.broker().getBookKeeperClient().deleteLedger(lost);
        return lost;
    }

    private static RunningBroker runWithFastHousekeeping(BrokerCluster cluster) throws Exception {
        return cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            conf.getProperties().setProperty("ackRecoverySupervisorHousekeepingInterval", "200ms");
        });
    }
}
