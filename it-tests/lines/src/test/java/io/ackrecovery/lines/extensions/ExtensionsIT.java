package io.ackrecovery.lines.extensions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Brokers with all {@link ExtensionPoints#LOADED} extensions. A payload processor leaves the recovery of topics to
 * Pulsar, so the other extensions also run without it.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Tag("version")
class ExtensionsIT {

    private static final String TOOL = "pulsar-admin ack-recovery ";
    private static final String NAMESPACE = "public/default";
    private static final String HEALTHY = "persistent://public/default/healthy";
    private static final String DAMAGED = "persistent://public/default/damaged";
    private static final String HANGING = "persistent://public/default/hanging";
    private static final String PROCESSORS = ExtensionPoints.PAYLOAD_PROCESSORS;

    @TempDir
    private Path folder;

    @AutoClose
    private final BrokerCluster cluster = new BrokerCluster(2);

    private ExtendedHome home;
    private OperatorShell shell;

    /** A bookie without data that is down, because a repair must name one. */
    private final String spare;

    ExtensionsIT() throws Exception {
        spare = cluster.bookieIds().get(1);
        cluster.stopBookie(1);
    }

    @Test
    void throughTheProxyAndAnotherBroker() throws Exception {
        home = new ExtendedHome(folder, cluster, false);
        MixedTransactions written = restartStockThenWrite();
        try (RunningBroker owner = cluster.runOwnerOf(NAMESPACE, home::configure);
                RunningBroker other = cluster.runWithoutClient(BrokerCluster.OURS, home::configure);
                ProxyProcess proxy = ProxyProcess.start(home.newFolder(), other.broker())) {
            assertThat(written.finish(owner)).isEqualTo(MixedTransactions.EXPECTED);
            new OrdinaryJobs(owner).verify();
            shell = home.shell(proxy.awaitUrl());

            assertOnlyTheSpareBookieIsFound(owner);
            assertThat(home.examine(0, "audit", "--for-stock"))
                    .contains(HEALTHY)
                    .doesNotContain(PROCESSORS);
            assertThat(home.checkWith("lazyCursorRecovery=true"))
                    .containsPattern("(?m)^warning +lazyCursorRecovery")
                    .doesNotContain(PROCESSORS);
            assertThat(json("repair --bookies " + spare).path("state").asText()).isEqualTo("previewed");

            String skip = loseLedger(owner);
            assertThat(json("repair --bookies " + spare).path("state").asText()).isEqualTo("previewed");
            setRequestPolicy(other, "reject");
            assertThat(shell.pasteRefused(skip)).contains("changes are frozen");
            setRequestPolicy(other, "ignore");
            follow(owner, skip);

            setRequestPolicy(other, "read");
            setRequestPolicy(owner, "read");
            assertThat(leaveHanging(owner)).singleElement().satisfies(commit -> commit(owner, commit));
            loseAndSkipLedgerOfTopic(owner);
        }
    }

    @Test
    void withAPayloadProcessor() throws Exception {
        home = new ExtendedHome(folder, cluster, true);
        MixedTransactions written = restartStockThenWrite();
        assertThat(home.run(3, List.of("audit", "--connect-timeout=1m", "--metadata-url=" + cluster.metadataUrl())))
                .contains(PROCESSORS)
                .doesNotContain("Password");
        try (RunningBroker broker = cluster.runOwnerOf(NAMESPACE, home::configure)) {
            assertThat(written.finish(broker)).isEqualTo(MixedTransactions.EXPECTED);
            shell = home.shell(broker.broker().getWebServiceAddress());
            setRequestPolicy(broker, "read");

            assertOnlyTheSpareBookieIsFound(broker);
            assertThat(home.examine(0, "audit", "--for-stock"))
                    .contains(HEALTHY, PROCESSORS)
                    .doesNotContain("bug", "Password", "Every transaction log");
            assertThat(home.examine(1, "inspect", HEALTHY)).contains("not examined", PROCESSORS);
            assertThat(home.checkWith("")).contains(PROCESSORS).doesNotContain("lazyCursorRecovery");
            assertThat(shell.pasteRefused(TOOL + "repair --bookies " + spare)).contains(PROCESSORS);

            follow(broker, loseLedger(broker));

            // No tool reads the marker of the commit, so both ends are refused until the operator accepts the risk.
            assertThat(leaveHanging(broker)).hasSize(2).satisfies(commands -> {
                for (String command : commands) {
                    assertThat(shell.pasteRefused(command)).contains(PROCESSORS, "--search --accept-loss");
                }
                commit(broker, commands.get(0) + " --search --accept-loss");
            });

            leaveCommitting(broker);
        }
        assertThat(home.examine(2, "audit", "--for-stock", "--hanging-after=0s"))
                .contains(HANGING + ": not examined, because " + PROCESSORS)
                .doesNotContain("gone or unreadable");
    }

    @Test
    void anAuditThatCannotReadTopicsSaysWhatToDoInstead() throws Exception {
        home = new ExtendedHome(folder, cluster, true);
        try (RunningBroker broker = cluster.runOwnerOf(NAMESPACE, home::configure)) {
            shell = home.shell(broker.broker().getWebServiceAddress());
            TxnID transaction = new HangingCases(broker).sendAfterCommit(HANGING);
            broker.unload(HANGING);

            assertThat(home.examine(0, "audit", "--fail-on-hanging"))
                    .doesNotContain("No hanging transaction")
                    .contains("load all topics", "docs/extensions.md#payload-processors");

            assertThat(shell.paste(TOOL + "find-hanging")).doesNotContain(transaction.toString());
            String manual = Files.readString(Path.of("../../../docs/extensions.md"));
            String loadAll = manual.substring(manual.indexOf("pulsar-admin topics list"))
                    .split("```", 2)[0]
                    .replace("TENANT/NAMESPACE", NAMESPACE);
            assertThat(shell.paste(loadAll)).doesNotContain("Not loaded");
            assertThat(shell.paste(TOOL + "find-hanging")).contains("Transaction " + transaction);
        }
    }

    /** As a broker that stops within a commit. The coordinator's log names the topic. */
    private static void leaveCommitting(RunningBroker broker) throws Exception {
        Transaction transaction = broker.client().begin();
        broker.client().produce(HANGING, transaction, 4, 1);
        broker.broker()
                .getTransactionMetadataStoreService()
                .updateTxnStatus(transaction.getTxnID(), TxnStatus.COMMITTING, TxnStatus.OPEN, false)
                .get();
    }

    /** The subscription begins after the lost messages, so only the topic's recovery needs them. */
    private void loseAndSkipLedgerOfTopic(RunningBroker owner) throws Exception {
        String topic = DAMAGED + "-topic";
        TransactionClient client = owner.client();
        client.subscribe(topic, "retains").close();
        Transaction aborted = client.begin();
        client.produce(topic, aborted, 0, BrokerCluster.ENTRIES_PER_LEDGER + 1);
        owner.broker()
                .getAdminClient()
                .topics()
                .createSubscription(topic, TransactionClient.SUBSCRIPTION, MessageId.latest);
        client.produce(topic, aborted, 50, 1);
        TransactionClient.abort(aborted);
        client.produce(topic, 60, 1);
        long lost = owner.ledgersOf(topic).get(0);
        owner.unload(topic);
        owner.broker().getBookKeeperClient().deleteLedger(lost);
        owner.broker().getAdminClient().topics().getSubscriptions(topic);

        shell.paste(printed("diagnose " + topic, "skip").get(0));

        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            assertThat(client.deliveredBeforeNext(consumer)).containsExactly(60);
        }
    }

    /** Shows what stock brokers deliver after a restart. Returns the same transactions, written with the plug-in. */
    private MixedTransactions restartStockThenWrite() throws Exception {
        MixedTransactions onStock = writeAndStop(BrokerCluster.STOCK, "persistent://public/default/stock");
        try (RunningBroker stock = cluster.run(BrokerCluster.STOCK, home::configure)) {
            assertThat(onStock.finish(stock)).as("on stock").isEqualTo(MixedTransactions.EXPECTED);
        }
        return writeAndStop(BrokerCluster.OURS, HEALTHY);
    }

    /** Leaves the topic's snapshot uncompacted, because compaction stores it without the payload processors. */
    private MixedTransactions writeAndStop(String provider, String topic) throws Exception {
        try (RunningBroker broker = cluster.run(provider, conf -> {
            home.configure(conf);
            conf.setBrokerServiceCompactionMonitorIntervalInSeconds(0);
        })) {
            return MixedTransactions.write(broker.client(), topic);
        }
    }

    private void assertOnlyTheSpareBookieIsFound(RunningBroker owner) throws Exception {
        try (Consumer<Integer> consumer = owner.client().subscribe(HEALTHY)) {
            owner.client().deliveredBeforeNext(consumer);
            // This includes the diagnosis of the Pulsar cluster.
            assertThat(json("diagnose " + HEALTHY).findParents("cause"))
                    .filteredOn(finding -> !finding.path("cause").asText().equals("not_acknowledged"))
                    // By a race in Pulsar, a topic can take the cursor of Pulsar's own replay for a subscription.
                    .filteredOn(
                            finding -> !finding.path("subscription").asText().equals("transaction-buffer-sub"))
                    .singleElement()
                    .asString()
                    .contains(spare);
        }
    }

    private JsonNode json(String command) throws Exception {
        String output = shell.paste(TOOL + command + " --json");
        return new ObjectMapper().readTree(output.substring(output.indexOf('{')));
    }

    /** Returns the skip that {@code diagnose} prints. */
    private String loseLedger(RunningBroker owner) throws Exception {
        owner.writeDamagedLog(DAMAGED);
        owner.unload(DAMAGED);
        assertThatThrownBy(() -> owner.client().subscribe(DAMAGED)).hasMessageContaining("cannot be recovered");
        assertThat(home.examine(2, "audit")).contains("1 would stop, 0 unknown", DAMAGED);
        return printed("diagnose " + DAMAGED, "skip").get(0);
    }

    private void follow(RunningBroker owner, String skip) throws Exception {
        PersistentTopic blocked = owner.loaded(DAMAGED);
        shell.paste(skip);
        Pause.until(blocked::isClosingOrDeleting);
        try (Consumer<Integer> consumer = owner.client().subscribe(DAMAGED)) {
            assertThat(owner.client().deliveredBeforeNext(consumer))
                    .contains(35, 39)
                    .doesNotContain(0, 34);
        }
    }

    /** Returns the ends that {@code find-hanging} prints. */
    private List<String> leaveHanging(RunningBroker owner) throws Exception {
        TxnID transaction = new HangingCases(owner).sendAfterCommit(HANGING);
        new HangingResource(owner).awaitHanging(transaction);
        assertThat(new HangingResource(owner.broker(), Roles.READER).send(transaction, "commit", HANGING))
                .startsWith("403 ");
        return printed("find-hanging", "end-transaction");
    }

    private void commit(RunningBroker owner, String command) throws Exception {
        assertThat(command).contains("--commit");
        shell.paste(command);
        try (Consumer<Integer> consumer = owner.client().subscribe(HANGING)) {
            assertThat(owner.client().deliveredBeforeNext(consumer)).containsExactly(0, 1, 2, 3);
        }
    }

    /** Waits until there are such commands, and confirms those that are printed as previews. */
    private List<String> printed(String by, String command) {
        return Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .until(() -> shell.paste(TOOL + by), output -> output.contains(TOOL + command))
                .lines()
                .filter(line -> line.contains(TOOL + command))
                .map(line -> line.substring(line.indexOf(TOOL)))
                .map(line -> line.contains("--yes") ? line : line + " --yes")
                .toList();
    }

    private static void setRequestPolicy(RunningBroker broker, String policy) {
        broker.broker().getConfiguration().getProperties().setProperty("requestPolicy", policy);
    }
}
