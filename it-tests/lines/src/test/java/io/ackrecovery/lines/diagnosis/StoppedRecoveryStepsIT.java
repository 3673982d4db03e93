package io.ackrecovery.lines.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.admin.Topics;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands of one diagnosis let all stopped recoveries go on, and keep the inputs meanwhile. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class StoppedRecoveryStepsIT {

    private static final String DIAGNOSE = "pulsar-admin ack-recovery diagnose";
    private static final String PREFIX = "persistent://public/default/";
    private static final String INPUT = PREFIX + "input";
    private static final String OUTPUT = PREFIX + "output";
    private static final int MESSAGES = 35;

    @TempDir
    Path folder;

    private BrokerCluster cluster;
    private RunningBroker broker;
    private OperatorShell shell;

    @BeforeEach
    void start() throws Exception {
        cluster = BrokerCluster.withoutGarbageCollection(1);
        startBroker();
    }

    private void startBroker() throws Exception {
        broker = cluster.run(BrokerCluster.OURS, StoppedRecoveryStepsIT::configure);
        shell = new OperatorShell(
                Files.createTempDirectory(folder, "shell"), broker.broker().getWebServiceAddress());
    }

    private static void configure(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        conf.setBrokerDeleteInactiveTopicsEnabled(false);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
        cluster.close();
    }

    @Test
    void aLossOfEachKindNeedsOneDiagnosis() throws Exception {
        long firstInput = loseALedgerOfEachKind();

        String printed = shell.paste(DIAGNOSE);
        List<String> commands = commands(printed);
        commands.removeIf(command -> command.contains(" retry "));
        assertThat(commands)
                .satisfiesExactly(
                        keep -> assertThat(keep).contains("create-subscription", INPUT),
                        topic -> assertThat(topic).contains(" skip ", OUTPUT),
                        subscription -> assertThat(subscription).contains(" skip ", INPUT),
                        coordinator -> assertThat(coordinator).contains(" skip ", "transaction_coordinator"),
                        release -> assertThat(release).contains("unsubscribe", INPUT));
        assertThat(printed.substring(printed.indexOf(commands.get(0)))).doesNotContain("caution");
        assertThat(shell.paste(DIAGNOSE + " " + OUTPUT)).containsSubsequence("Lasting caution", commands.get(1));

        shell.paste(commands.get(0));
        assertThat(shell.pasteRefused(commands.get(0))).contains("already exists");
        for (String skip : commands.subList(1, 4)) {
            shell.paste(skip);
        }
        try (TransactionClient client = new TransactionClient(broker.broker());
                Consumer<Integer> consumer = client.subscribe(INPUT)) {
            Transaction transaction = client.begin();
            client.produce(OUTPUT, transaction, 100, 1);
            TransactionClient.commit(transaction);
            assertThat(client.deliveredBeforeNext(consumer)).contains(0).doesNotContain(1, MESSAGES - 1);
        }
        assertThat(new DiagnosisResource(broker).get("/cluster").findValuesAsText("cause"))
                .noneMatch(cause -> cause.endsWith("_stopped"));

        topics().skipAllMessages(INPUT, TransactionClient.SUBSCRIPTION);
        broker.close();
        startBroker();
        broker.client().produce(INPUT, MESSAGES, 1);
        trim(INPUT);
        try (Consumer<Integer> again = broker.client().subscribe(INPUT, "again")) {
            assertThat(TransactionClient.receive(again, MESSAGES))
                    .map(Message::getValue)
                    .isEqualTo(IntStream.range(0, MESSAGES).boxed().toList());
            again.unsubscribe();
        }

        shell.paste(commands.get(4));
        assertThat(shell.pasteRefused(commands.get(4))).contains("not found");
        Pause.until(() -> !trim(INPUT).contains(firstInput));
    }

    @Test
    void oneCommandCoversTheLogsBeyondTheList() throws Exception {
        List<String> subscriptions = List.of("a", "b", "c");
        List<String> all = IntStream.range(0, 11).mapToObj(id -> INPUT + id).toList();
        for (String topic : all) {
            loseAcknowledgements(topic, subscriptions);
        }
        new DiagnosisResource(broker).ofCluster("recovery_stopped", "33 recoveries");

        List<String> forAll = commands(shell.paste(DIAGNOSE)).stream()
                .filter(command -> command.contains("skip --all-stopped"))
                .toList();
        assertThat(forAll).hasSize(2);
        assertThat(shell.paste(forAll.get(1).replace(" --yes", ""))).contains("would continue: 33");
        assertThat(shell.paste(forAll.get(0))).contains("continue: 0");
        assertThat(shell.paste(forAll.get(1))).contains("continue: 33");

        for (String topic : all) {
            for (String subscription : subscriptions) {
                try (Consumer<Integer> consumer = broker.client().subscribe(topic, subscription)) {
                    assertThat(TransactionClient.receive(consumer, 1).get(0).getValue())
                            .isZero();
                }
            }
        }
        assertThat(shell.paste(forAll.get(1))).contains("continue: 0");

        loseRecordsOfCoordinator();
        assertThat(shell.paste(forAll.get(1).replace("subscription", "transaction_coordinator")))
                .contains("continue: 1", "Lasting caution");
        Coordinators.of(broker.broker()).loadEventually(0);
    }

    /** Returns the first ledger of the input. */
    private long loseALedgerOfEachKind() throws Exception {
        loseAcknowledgements(INPUT, List.of(TransactionClient.SUBSCRIPTION));

        broker.client().subscribe(OUTPUT).close();
        // It keeps the snapshot before the loss, and the log of the coordinator from being trimmed.
        broker.client().produce(OUTPUT, broker.client().begin(Duration.ofHours(1)), 0, 1);
        broker.client().produce(OUTPUT, 1, MESSAGES);
        broker.broker()
                .getBookKeeperClient()
                .deleteLedger(broker.ledgersOf(OUTPUT).get(1));
        reload(OUTPUT);

        loseRecordsOfCoordinator();

        new DiagnosisResource(broker).ofCluster("recovery_stopped", "2 recoveries");
        return broker.ledgersOf(INPUT).get(0);
    }

    private void loseRecordsOfCoordinator() throws Exception {
        Coordinators coordinators = Coordinators.of(broker.broker());
        coordinators.beginMany(0, BrokerCluster.ENTRIES_PER_LEDGER);
        long lost = Collections.max(coordinators.ledgers(0));
        coordinators.beginMany(0, BrokerCluster.ENTRIES_PER_LEDGER);
        coordinators.unload(0);
        broker.broker().getBookKeeperClient().deleteLedger(lost);
        coordinators.connect(0);
        new DiagnosisResource(broker).ofCluster("coordinator_stopped");
    }

    private void loseAcknowledgements(String topic, List<String> subscriptions) throws Exception {
        List<Consumer<Integer>> consumers = new ArrayList<>();
        for (String subscription : subscriptions) {
            consumers.add(broker.client().subscribe(topic, subscription));
        }
        broker.client().produce(topic, MESSAGES);
        Transaction transaction = broker.client().begin();
        for (Consumer<Integer> consumer : consumers) {
            // The records stay in the log, because the first message is not acknowledged.
            TransactionClient.ack(
                    consumer,
                    transaction,
                    TransactionClient.receive(consumer, MESSAGES).subList(1, MESSAGES));
        }
        TransactionClient.commit(transaction);
        for (Consumer<Integer> consumer : consumers) {
            consumer.close();
            broker.broker()
                    .getBookKeeperClient()
                    .deleteLedger(broker.ledgersOfLog(topic, consumer.getSubscription())
                            .get(1));
        }
        reload(topic);
    }

    private void reload(String topic) throws Exception {
        broker.unload(topic);
        topics().getSubscriptions(topic);
    }

    /** Returns the ledgers that remain. */
    private List<Long> trim(String topic) throws Exception {
        topics().trimTopic(topic);
        return broker.ledgersOf(topic);
    }

    private Topics topics() throws Exception {
        return broker.broker().getAdminClient().topics();
    }

    private static List<String> commands(String printed) {
        return new ArrayList<>(printed.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("pulsar-admin "))
                .toList());
    }
}
