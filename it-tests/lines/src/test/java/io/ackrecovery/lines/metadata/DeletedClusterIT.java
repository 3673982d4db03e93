package io.ackrecovery.lines.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.meta.MetadataDrivers;
import org.apache.pulsar.PulsarClusterMetadataSetup;
import org.apache.pulsar.PulsarClusterMetadataTeardown;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.bookkeeper.PulsarMetadataBookieDriver;
import org.apache.pulsar.transaction.coordinator.exceptions.CoordinatorException.TransactionNotFoundException;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.apache.zookeeper.ZooKeeperMain;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A Pulsar cluster with losses is deleted, and another is initialized on its ZooKeeper. {@code /ack-recovery} stays. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class DeletedClusterIT {

    private static final String TOPIC = "persistent://public/default/orders";
    private static final String TOPIC_LOG = "public/default/persistent/orders";
    private static final List<String> LOGS = List.of(TOPIC_LOG, SubscriptionLogs.name(TOPIC), Coordinators.log(0));
    private static final String KEPT = "/ack-recovery/kept-open/0";
    private static final String USED = "/ack-recovery/used-ledgers/0";
    private static final String FORGOTTEN = "/ack-recovery/forgotten/0-1";
    private static final TxnID FORGOTTEN_ID = new TxnID(0, 1);
    private static final int OLD_MESSAGES = 400;

    @TempDir
    Path folder;

    private BrokerCluster cluster;
    private TxnID committed;
    private long lostLedger;

    @BeforeEach
    void loseDataInTheOldCluster() throws Exception {
        cluster = new BrokerCluster(1, data());
        try (RunningBroker broker = run(BrokerCluster.OURS)) {
            acknowledgeOne(broker);
            broker.client().produce(TOPIC, OLD_MESSAGES);
            Coordinators coordinators = Coordinators.of(broker.broker());
            for (int i = 0; i < 5; i++) {
                coordinators.commit(coordinators.begin(0));
            }
            committed = coordinators.begin(0);
            reload(coordinators);
            coordinators.begin(0);
            lostLedger = Collections.max(coordinators.ledgers(0));
            coordinators.unload(0);
            broker.broker().getBookKeeperClient().deleteLedger(lostLedger);
            coordinators.connect(0);
            RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(0));
            recovery.await("stopped");
            recovery.skip();
            coordinators.loadEventually(0);
            recovery.awaitRecovered();
            recovery.end(committed.toString(), "commit");
            storeWhatARepairLeaves(broker.ledgersOf(TOPIC));
        }
        assertThat(text(decision())).contains("COMMIT");
    }

    private void storeWhatARepairLeaves(List<Long> ofTopic) throws Exception {
        String end = "1\nend " + lostLedger + " 0";
        String firstTwoEntries = ofTopic.subList(ofTopic.size() - 10, ofTopic.size()).stream()
                .map(ledger -> "\ngone " + ledger + " eJxjBgAABAAE")
                .collect(Collectors.joining());
        for (String log : LOGS) {
            String losses = log.equals(TOPIC_LOG) ? end + firstTwoEntries + "\nsnapshot-discarded" : end;
            store().put(pathOfLosses(log), losses.getBytes(UTF_8), Optional.empty())
                    .get();
        }
        store().put(FORGOTTEN, new byte[0], Optional.empty()).get();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aTransactionTimesOutAfterAMoveAndTheCounterStays() throws Exception {
        deleteAndInitialize(true);
        try (RunningBroker broker = cluster.runWithoutClient(BrokerCluster.OURS, BrokerCluster::serveApi)) {
            String beforeTheFirstLoad = new HangingResource(broker).look().toString();
            Coordinators coordinators = Coordinators.of(broker.broker());
            broker.client();
            reload(coordinators);
            Optional<String> usedWhileIdle = text(USED);

            assertThatAMoveChangesNothing(coordinators);
            assertThat(usedWhileIdle).contains("");
            assertThat(beforeTheFirstLoad).doesNotContain("may have transactions in doubt");
            catchUp(broker);
            assertThatAMoveChangesNothing(coordinators);

            // The counter has passed the old numbers, so these nodes concern no new transaction.
            assertThat(coordinators.begin(0).getLeastSigBits()).isGreaterThan(1L << 33);
            assertThat(text(decision())).contains("COMMIT");
            assertThat(text(KEPT).orElseThrow()).startsWith("1 0:0 0-");
            assertThat(text(FORGOTTEN)).isEmpty();
        }
    }

    /** A stock broker has dropped a ledger that a repair has closed as empty, and with it the newest numbers. */
    @Test
    void aForgottenNumberOfTheSamePulsarClusterIsTakenBackBeyondTheCounter() throws Exception {
        try (RunningBroker broker = run(BrokerCluster.OURS)) {
            TxnID forgotten = new TxnID(7, 5);
            Coordinators coordinators = Coordinators.of(broker.broker());
            coordinators.load(7);
            long dropped = coordinators.ledgers(7).get(0);
            coordinators.unload(7);
            coordinators.load(7);
            coordinators.commit(coordinators.begin(7));
            coordinators.unload(7);
            store().put(
                            pathOfLosses(Coordinators.log(7)),
                            ("1\nend " + dropped + " 0").getBytes(UTF_8),
                            Optional.empty())
                    .get();
            store().put("/ack-recovery/forgotten/7-5", new byte[0], Optional.empty())
                    .get();

            coordinators.loadEventually(7);

            assertThat(coordinators.status(forgotten)).isEqualTo(TxnStatus.OPEN);
            assertThat(coordinators.begin(7).getLeastSigBits()).isGreaterThan(forgotten.getLeastSigBits());
        }
    }

    @Test
    void noMessageIsHiddenWhenTheIdsCatchUpAfterAStockBroker() throws Exception {
        deleteAndInitialize(true);
        try (RunningBroker stock = run(BrokerCluster.STOCK)) {
            for (int i = 0; i < 3; i++) {
                acknowledgeOne(stock);
            }
        }
        int exitOfAudit;
        try (JavaProcess audit =
                JavaProcess.audit(Files.createTempDirectory(folder, "audit"), cluster.connectOption(folder))) {
            exitOfAudit = audit.awaitExit();
        }
        try (RunningBroker broker = run(BrokerCluster.OURS)) {
            acknowledgeOne(broker);
            int sent = catchUp(broker);
            broker.unload(TOPIC);

            try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
                assertThat(broker.client().deliveredBeforeNext(consumer))
                        .isEqualTo(IntStream.range(0, sent).boxed().toList());
            }
            for (String log : List.of(SubscriptionLogs.name(TOPIC), Coordinators.log(0))) {
                assertThat(new RecoveryResource(broker, log).awaitRecovered().get("gaps"))
                        .isEmpty();
            }
            assertThat(losses()).containsExactly("1\nsnapshot-discarded", "1", "1");
            assertThatAMoveChangesNothing(Coordinators.of(broker.broker()));
        }
        assertThat(exitOfAudit).isZero();
    }

    /** That looks like logs whose metadata an operator has removed, so nothing but the manual's step may delete it. */
    @Test
    void withTheOldLedgerIdsTheDataStaysUntilTheOperatorDeletesIt() throws Exception {
        List<String> before = losses();
        deleteAndInitialize(false);
        try (RunningBroker broker = run(BrokerCluster.OURS)) {
            acknowledgeOne(broker);
            Coordinators coordinators = Coordinators.of(broker.broker());
            assertThatNumbersAndTimeoutsSurviveAMove(coordinators);

            // A stock broker that drops a repaired ledger leaves the same data, so the number stays in doubt.
            assertThat(coordinators.status(FORGOTTEN_ID)).isEqualTo(TxnStatus.OPEN);
            assertThat(coordinators.begin(0).getLeastSigBits()).isGreaterThan(1L << 33);
        }
        assertThat(text(FORGOTTEN)).isPresent();
        assertThat(losses()).isEqualTo(before);
        assertThat(text(decision())).contains("COMMIT");
        assertThat(text(KEPT).orElseThrow()).contains(" 0-");

        assertThat(runStepOfTheManual()).isZero();
        assertThat(runStepOfTheManual()).isOne();
        deleteAndInitialize(true);
        assertThat(store().exists("/ack-recovery").get()).isFalse();
        try (RunningBroker broker = run(BrokerCluster.OURS)) {
            assertThat(Coordinators.of(broker.broker()).begin(0)).isEqualTo(new TxnID(0, 0));
            acknowledgeOne(broker);
        }
    }

    private int runStepOfTheManual() throws Exception {
        String[] main = Files.readAllLines(Path.of("../../../docs/install.md")).stream()
                .filter(line -> line.contains("zookeeper-shell") && line.endsWith(" /ack-recovery"))
                .findFirst()
                .orElseThrow()
                .replace("bin/pulsar zookeeper-shell", ZooKeeperMain.class.getName())
                .replace("SERVERS", cluster.metadataUrl().substring("zk:".length()))
                .split(" ", -1);
        try (JavaProcess shell = JavaProcess.server(Files.createTempDirectory(folder, "shell"), List.of(), main)) {
            return shell.awaitExit();
        }
    }

    private static void assertThatAMoveChangesNothing(Coordinators coordinators) throws Exception {
        assertThatNumbersAndTimeoutsSurviveAMove(coordinators);
        assertThatThrownBy(() -> coordinators.status(FORGOTTEN_ID)).isInstanceOf(TransactionNotFoundException.class);
    }

    private static void assertThatNumbersAndTimeoutsSurviveAMove(Coordinators coordinators) throws Exception {
        TxnID before = coordinators.begin(0, 3_000);
        reload(coordinators);
        TxnID after = coordinators.begin(0);
        coordinators.commit(after);

        assertThat(after.getLeastSigBits()).isEqualTo(before.getLeastSigBits() + 1);
        await().atMost(Pause.TIMEOUT)
                .untilAsserted(() -> assertThat(coordinators.unfinished(0)).isEmpty());
    }

    /** Returns the number of messages with which the topic has passed the ledger ids of the old cluster. */
    private int catchUp(RunningBroker broker) throws Exception {
        int sent = 0;
        do {
            broker.client().produce(TOPIC, sent, 100);
            sent += 100;
        } while (Collections.max(broker.ledgersOf(TOPIC)) <= lostLedger);
        return sent;
    }

    private static void acknowledgeOne(RunningBroker broker) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
            broker.client().produce(TOPIC, 1);
            Transaction transaction = broker.client().begin();
            TransactionClient.ack(consumer, transaction, 1);
            TransactionClient.commit(transaction);
        }
    }

    private static void reload(Coordinators coordinators) throws Exception {
        coordinators.unload(0);
        coordinators.loadEventually(0);
    }

    /** @param withBookKeeper whether its metadata and disks go too, so that ledger ids restart. Pulsar leaves them */
    private void deleteAndInitialize(boolean withBookKeeper) throws Exception {
        PulsarClusterMetadataTeardown.main(new String[] {"--metadata-store=" + cluster.metadataUrl()});
        if (withBookKeeper) {
            cluster.stopBookies();
            store().deleteRecursive("/ledgers").get();
        }
        // The command registers it with a system property, which BookKeeper has read before in this JVM.
        MetadataDrivers.registerBookieDriver("metadata-store", PulsarMetadataBookieDriver.class, true);
        PulsarClusterMetadataSetup.main(new String[] {
            "--cluster=it",
            "--metadata-store=" + cluster.metadataUrl(),
            "--configuration-store=" + cluster.metadataUrl(),
            "--web-service-url=http://127.0.0.1:0",
            "--initial-num-transaction-coordinators=1",
            "--initial-num-stream-storage-containers=0"
        });
        if (withBookKeeper) {
            cluster.close();
            try (Stream<Path> folders = Files.list(data())) {
                for (Path disk :
                        folders.filter(each -> !each.endsWith("zookeeper")).toList()) {
                    MoreFiles.deleteRecursively(disk, RecursiveDeleteOption.ALLOW_INSECURE);
                }
            }
            cluster = new BrokerCluster(1, data());
        }
    }

    private RunningBroker run(String provider) throws Exception {
        return cluster.run(provider, conf -> {
            BrokerCluster.keepMessages(conf);
            if (provider.equals(BrokerCluster.OURS)) {
                BrokerCluster.serveApi(conf);
            }
        });
    }

    private Path data() {
        return folder.resolve("data");
    }

    private MetadataStore store() throws Exception {
        return cluster.bookKeeperStore();
    }

    private String decision() {
        return "/ack-recovery/decisions/0-" + committed.getLeastSigBits();
    }

    private static String pathOfLosses(String log) {
        return "/ack-recovery/losses/" + URLEncoder.encode(log, UTF_8);
    }

    private List<String> losses() throws Exception {
        List<String> all = new ArrayList<>();
        for (String log : LOGS) {
            all.add(text(pathOfLosses(log)).orElseThrow().strip());
        }
        return all;
    }

    private Optional<String> text(String path) throws Exception {
        return store().get(path).get().map(found -> new String(found.getValue(), UTF_8));
    }
}
