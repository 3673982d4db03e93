package io.ackrecovery.lines.diagnosis;

import static io.ackrecovery.it.support.SecuredBrokers.FIRST;
import static io.ackrecovery.it.support.SecuredBrokers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SecuredBrokers;
import io.ackrecovery.it.support.SimulatedBrokers;
import io.ackrecovery.it.support.TransactionClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.pulsar.PulsarTransactionCoordinatorMetadataSetup;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Both brokers name each cause without being told a topic, and its steps lead back to a healthy answer. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterDiagnosisIT {

    private static final String DIAGNOSE = "pulsar-admin ack-recovery diagnose";
    private static final String HEALTHY_TOPIC = SECOND + "healthy";

    private static SecuredBrokers brokers;
    private static OperatorShell shell;

    private final RunningBroker first = brokers.first();
    private final RunningBroker second = brokers.second();
    private final TransactionClient client = second.client();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        brokers = new SecuredBrokers(folder, 3, conf -> {
            HangingResource.configure(conf);
            conf.getProperties().setProperty("ackRecoveryDiagnoseHeldBackAfter", "5s");
            BrokerCluster.setCopies(conf, 2);
        });
        shell = new OperatorShell(folder, brokers.clientConf(Roles.ADMIN));
        // Its client closes this consumer.
        brokers.second().client().subscribe(HEALTHY_TOPIC);
    }

    @AfterAll
    static void stop() throws Exception {
        brokers.close();
    }

    @AfterEach
    void isHealthyAgain() {
        for (RunningBroker asked : List.of(first, second)) {
            await(
                    asked,
                    "diagnosis/cluster",
                    answer -> answer.get("findings").isEmpty()
                            && answer.get("incomplete").isEmpty());
        }
    }

    @Test
    void aHealthyClusterSaysWhatWasExamined() throws Exception {
        assertThat(shell.paste(DIAGNOSE + " --fail-on-findings"))
                .contains("Found nothing wrong", "Examined 2 brokers", "Bookies: 3 writable", "1 of 1 are loaded");
    }

    @Test
    void stoppedRecoveriesOfBothBrokersAreOneFinding() throws Exception {
        stopRecovery(first, FIRST + "near");
        stopRecovery(second, SECOND + "far");

        JsonNode both = awaitFinding("recovery_stopped", 2);
        assertThat(shell.pasteRefused(DIAGNOSE + " --fail-on-findings"))
                .contains("2 recoveries have stopped", FIRST + "near", SECOND + "far");
        assertThat(read(first, "diagnosis?topic=" + HEALTHY_TOPIC).get("findings"))
                .isEmpty();

        for (String topic : List.of(FIRST + "near", SECOND + "far")) {
            shell.paste(command(both, " skip --topic " + topic));
        }
        try (Consumer<Integer> consumer = client.subscribe(SECOND + "far")) {
            assertThat(client.deliveredBeforeNext(consumer)).contains(0, 35, 39).doesNotContain(1, 34);
        }
    }

    @Test
    void theDashboardBeginsWithTheFindings() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        try (Browser browser = Browser.start()) {
            browser.show(1366, 768, false);
            browser.open(brokers.dashboard());
            Pause.until(() -> !browser.text("#token-dialog").isEmpty());
            browser.type("#token", Roles.token(Roles.ADMIN));
            browser.click("#token-form [type=submit]");
            Pause.until(() -> browser.text("#health").contains("Found nothing wrong"));

            stopRecovery(second, SECOND + "payments");
            Pause.until(() -> browser.text("#health").contains("1 recovery has stopped"));
            assertThat(browser.text("#health summary"))
                    .startsWith("Consumers of sub on public/second/payments are blocked. Cause: ");
            Pause.until(() -> browser.text("#scroll").contains("coordinator 0"));
            Pause.until(
                    () -> browser.text(".phase-filter[data-phase=stopped] b").equals("1"));
            // The column "Stopped" of the two brokers.
            Pause.until(() -> browser.script(
                            "return [...document.querySelectorAll('#nodes td:nth-child(4)')].map(e => e.innerText).sort().join()")
                    .asText()
                    .equals("0,1"));
            browser.screenshot(Path.of("target/screenshots/health.png"));
            String skip = browser.text("#health li:nth-child(3) .command:last-child code");
            Pause.until(() -> browser.text("#retry-all").startsWith("Retry 1"));
            browser.script("document.querySelector('#health [aria-label^=Preview]').click()");
            Pause.until(() -> browser.text("#preview-gap").contains("ledger"));
            assertThat(browser.text("#details")).contains("payments are blocked", "processed twice");
            shell.paste(skip);

            Pause.until(() -> browser.text("#health").contains("Found nothing wrong"));
            assertThat(browser.consoleMessages()).noneMatch(message -> message.contains("Uncaught"));
        }
    }

    @Test
    void aMissingBroker() throws Exception {
        try (SimulatedBrokers others = brokers.simulated()) {
            String down = others.add(SimulatedBrokers.HANGS);
            others.crash(down);

            assertThat(awaitFinding("brokers_missing", 1).toString()).contains(down + " did not answer");
            assertThat(shell.pasteRefused(DIAGNOSE)).contains("1 of 3 brokers", "Not examined");
            assertThat(shell.paste(DIAGNOSE + " " + HEALTHY_TOPIC)).contains("1 of 3 brokers");
        }
    }

    @Test
    void coordinatorsThatWereNeverInitialised() throws Exception {
        first.broker()
                .getPulsarResources()
                .getNamespaceResources()
                .getPartitionedTopicResources()
                .deletePartitionedTopicAsync(SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN)
                .get();
        try {
            assertThat(awaitFinding("coordinators_not_initialised", 1).toString())
                    .contains("initialize-transaction-coordinator-metadata");
            awaitInHealthyTopic("coordinators_not_initialised");
        } finally {
            PulsarTransactionCoordinatorMetadataSetup.main(new String[] {
                "--cluster",
                "it",
                "--configuration-store",
                brokers.cluster().metadataUrl(),
                "--initial-num-transaction-coordinators",
                "1"
            });
        }
    }

    @Test
    void aLogAndACoordinatorThatKeepRetrying() throws Exception {
        String topic = SECOND + "unavailable";
        Transaction transaction = client.begin();
        new HangingCases(second).acknowledge(topic, transaction);
        Coordinators coordinators = Coordinators.of(first.broker());
        List<Long> unavailable = new ArrayList<>(second.ledgersOfLog(topic));
        unavailable.addAll(coordinators.ledgers(0));
        CompletableFuture<Void> fails = CompletableFuture.failedFuture(new IOException("unavailable"));
        CompletableFuture<Void> open = CompletableFuture.completedFuture(null);
        List.of(first, second)
                .forEach(each -> each.tap().gate(id -> unavailable.contains(id) ? fails : open, id -> open));
        try {
            reload(second, topic);
            coordinators.unload(0);
            coordinators.connect(0);

            assertThat(awaitFinding("storage_unavailable", 1).toString())
                    .contains(topic, "The cause is not known")
                    .doesNotContain("Start the bookies", "repair");
            awaitFinding("coordinator_recovering", 1);
            awaitInHealthyTopic("coordinator_recovering");
        } finally {
            List.of(first, second).forEach(each -> each.tap().gate(id -> open, id -> open));
        }
        coordinators.loadEventually(0);
        client.end(transaction.getTxnID(), true);
    }

    @Test
    void aLongTransactionAndAHangingOne() throws Exception {
        HangingCases cases = new HangingCases(second);
        cases.send(SECOND + "long", Duration.ofHours(3));
        cases.sendAfterCommit(SECOND + "hanging");

        String found = shell.paste(command(awaitFinding("transaction_hanging", 1), "find-hanging"));
        pasteFrom(found.replace(" --commit", " --commit --yes"), "--commit");
        pasteFrom(shell.paste(command(awaitFinding("transaction_running", 1), "diagnose")), "abort-transaction");

        try (Consumer<Integer> consumer = client.subscribe(SECOND + "hanging")) {
            assertThat(client.deliveredBeforeNext(consumer)).containsExactly(0, 1, 2, 3);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE - 2)
    void aStoppedCoordinator() throws Exception {
        Coordinators coordinators = Coordinators.of(first.broker());
        // It keeps the log from being trimmed, and has no topic.
        coordinators.begin(0);
        coordinators.beginMany(0, BrokerCluster.ENTRIES_PER_LEDGER);
        long lost = Collections.max(coordinators.ledgers(0));
        coordinators.beginMany(0, BrokerCluster.ENTRIES_PER_LEDGER);
        coordinators.unload(0);
        first.broker().getBookKeeperClient().deleteLedger(lost);
        coordinators.connect(0);

        JsonNode stopped = awaitFinding("coordinator_stopped", 1);
        assertThat(shell.paste(DIAGNOSE + " " + HEALTHY_TOPIC))
                .contains(
                        "not healthy",
                        "1 transaction coordinator has stopped",
                        "Transactional clients can then keep running")
                .doesNotContain("Found nothing");

        shell.paste(command(stopped, " skip "));
        coordinators.loadEventually(0);
        coordinators.commit(coordinators.begin(0));
        // The skipped ledger may have ended the transactions that began before it.
        String inDoubt = shell.paste("pulsar-admin ack-recovery find-hanging");
        for (String abort :
                inDoubt.lines().filter(line -> line.contains(" --abort ")).toList()) {
            shell.paste(abort);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void twoOfThreeBookiesAreDown() throws Exception {
        String bookie = brokers.cluster().bookies().get(0).getBookieId().getId();
        brokers.cluster().stopBookie(0);
        brokers.cluster().stopBookie(1);
        try {
            assertThat(awaitFinding("bookies_down", 2).toString()).contains(bookie);
            awaitFinding("too_few_bookies", 1);
            assertThat(shell.pasteRefused(DIAGNOSE + " --fail-on-findings " + HEALTHY_TOPIC))
                    .contains("2 of 3 bookies are down", bookie, "needs 2 writable bookies")
                    .doesNotContain("Found nothing");
        } finally {
            brokers.cluster().startBookie(0);
            brokers.cluster().startBookie(1);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aRetiredBookieIsDownUntilItsCookieIsDeleted(@TempDir Path folder) throws Exception {
        // The bookies of this fixture have custom ids, which cookie_delete refuses. A copied cookie has the usual id.
        String custom = brokers.cluster().bookies().get(2).getBookieId().getId();
        String bookie = "127.0.0.1:" + FreePort.take();
        String cookies = "/ledgers/cookies/";
        MetadataStore metadata = first.broker().getLocalMetadataStore();
        byte[] cookie = metadata.get(cookies + custom).get().orElseThrow().getValue();
        metadata.put(cookies + bookie, cookie, Optional.empty()).get();
        brokers.cluster().stopBookie(2);
        assertThat(awaitFinding("bookies_down", 2).toString()).contains(custom, bookie, "cookie");

        metadata.delete(cookies + custom, Optional.empty()).get();
        awaitFinding("bookies_down", 1);

        Path conf = Files.writeString(
                folder.resolve("bookkeeper.conf"),
                "metadataServiceUri=" + brokers.cluster().metadataUrl().replace("zk:", "zk+null://") + "/ledgers");
        String classPath = System.getProperty("java.class.path")
                + File.pathSeparator
                + Path.of("target", "broker-libraries", "*").toAbsolutePath();
        List<String> command =
                List.of("org.apache.bookkeeper.bookie.BookieShell", "-conf", conf.toString(), "cookie_delete", bookie);
        try (JavaProcess tool = JavaProcess.foreign(folder, List.of(), classPath, command)) {
            assertThat(tool.awaitExit()).as("%s %s", tool.out(), tool.err()).isZero();
        }
    }

    private static void stopRecovery(RunningBroker owner, String topic) throws Exception {
        try (Consumer<Integer> consumer = owner.client().subscribe(topic)) {
            owner.client().produce(topic, 40);
            // Its records stay in the log, because the first message is not acknowledged.
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 35);
            Transaction transaction = owner.client().begin();
            TransactionClient.ack(consumer, transaction, messages.subList(1, 35));
            TransactionClient.commit(transaction);
        }
        owner.loseMiddleLedgerOfLog(topic);
        reload(owner, topic);
    }

    private static void reload(RunningBroker owner, String topic) throws Exception {
        owner.unload(topic);
        owner.broker().getAdminClient().topics().getSubscriptions(topic);
    }

    /** Both brokers must give the same commands. */
    private JsonNode awaitFinding(String cause, int count) {
        Predicate<JsonNode> matches = found ->
                found.get("cause").asText().equals(cause) && found.get("count").asInt() == count;
        List<JsonNode> found = new ArrayList<>();
        for (RunningBroker asked : List.of(first, second)) {
            await(
                            asked,
                            "diagnosis/cluster",
                            answer -> answer.findParents("cause").stream().anyMatch(matches))
                    .findParents("cause")
                    .stream()
                    .filter(matches)
                    .forEach(found::add);
        }
        assertThat(found).hasSize(2);
        assertThat(found.get(1).findValuesAsText("command"))
                .isEqualTo(found.get(0).findValuesAsText("command"));
        return found.get(0);
    }

    private void awaitInHealthyTopic(String cause) {
        await(
                second,
                "diagnosis?topic=" + HEALTHY_TOPIC,
                answer -> answer.findValuesAsText("cause").contains(cause));
    }

    private static JsonNode await(RunningBroker asked, String path, Predicate<JsonNode> condition) {
        return Awaitility.await().atMost(Pause.TIMEOUT).until(() -> read(asked, path), condition);
    }

    private static JsonNode read(RunningBroker asked, String path) throws Exception {
        return new ObjectMapper()
                .readTree(brokers.get(asked.broker(), Roles.ADMIN, path).body());
    }

    private static String command(JsonNode finding, String part) {
        return finding.findValuesAsText("command").stream()
                .filter(each -> each.contains(part))
                .findFirst()
                .orElseThrow();
    }

    private static void pasteFrom(String output, String part) throws Exception {
        shell.paste(output.lines()
                .filter(line -> line.contains("pulsar-admin ") && line.contains(part))
                .findFirst()
                .orElseThrow());
    }
}
