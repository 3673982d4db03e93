package io.ackrecovery.lines.hanging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.AuthenticationFactory;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.auth.AuthenticationToken;
import org.apache.pulsar.common.util.FieldParser;
import org.apache.pulsar.common.util.FutureUtil;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.zookeeper.ZooKeeperMain;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Hanging transactions, and the decisions of operators, across a restart. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class HangingRestartIT {

    private static final String OPEN = "persistent://public/default/open";
    private static final String ENDED = "persistent://public/default/ended";
    private static final String LATE = "persistent://public/default/late";

    private static final String DECISIONS = "/ack-recovery/decisions";
    private static final int MAX_DECISIONS = 40_000;

    /** After the restart, no client uses transactions. The two new brokers authenticate their clients, and each other. */
    @Test
    void anOldTransactionLoadsItsCoordinatorAndOnlyASuperuserEndsOne(@TempDir Path folder) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            TxnID late = leaveTransactions(cluster);
            try (LogLines lines = new LogLines();
                    PulsarService coordinator = cluster.start(BrokerCluster.OURS, HangingRestartIT::authenticate);
                    PulsarService owner = cluster.start(BrokerCluster.OURS, HangingRestartIT::authenticate);
                    PulsarClient client = PulsarClient.builder()
                            .serviceUrl(owner.getBrokerServiceUrl())
                            .authentication(AuthenticationFactory.token(Roles.token(Roles.ADMIN)))
                            .build()) {
                HangingCases.own(coordinator, "pulsar/system");
                HangingCases.own(owner, "public/default");
                assertDelivers(client, ENDED, 0, 1, 2, 3);
                assertThat(coordinator.getTransactionMetadataStoreService().getStores())
                        .isEmpty();

                assertDelivers(client, OPEN, 1);
                assertThat(coordinator.getTransactionMetadataStoreService().getStores())
                        .hasSize(1);

                HangingResource reader = new HangingResource(owner, Roles.READER);
                assertThat(reader.send(late, "preview", LATE)).startsWith("403");
                assertThat(reader.send(late, "commit", LATE)).startsWith("403");
                assertThat(owner.getBrokerService().getTopicReference(LATE)).isEmpty();
                Coordinators.of(coordinator).unload(0);
                new OperatorShell(folder, coordinator.getWebServiceAddress())
                        .paste("pulsar-admin --auth-plugin " + AuthenticationToken.class.getName()
                                + " --auth-params token:" + Roles.token(Roles.ADMIN)
                                + " ack-recovery end-transaction --transaction '" + late
                                + "' --topics late --commit --yes");
                assertDelivers(client, LATE, 0, 1, 2, 3);
                assertThat(lines.at(Level.INFO))
                        .anyMatch(line -> line.startsWith("commit " + late + " by reader") && line.contains(": 403"))
                        .anyMatch(line -> line.startsWith("commit " + late + " by admin") && line.endsWith(LATE));
            }
        }
    }

    /** The broker's metadata has a chroot. */
    @Test
    void theManualsCommandMakesRoomForADecision(@TempDir Path folder) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            String url = cluster.metadataUrl() + "/pulsar";
            String servers = url.substring("zk:".length());
            String ledgers = "metadata-store:" + cluster.metadataUrl();
            Callable<RunningBroker> start = () -> BrokerCluster.runOn(url, conf -> {
                HangingResource.configure(conf);
                BrokerCluster.keepMessages(conf);
                conf.setBookkeeperMetadataServiceUri(ledgers);
                conf.setBrokerDeleteInactiveTopicsEnabled(false);
            });
            try (RunningBroker broker = start.call()) {
                HangingCases cases = new HangingCases(broker);
                HangingResource api = new HangingResource(broker);
                MetadataStore store = broker.broker().getLocalMetadataStore();
                TxnID ended = cases.sendAfterCommit(ENDED);
                assertThat(api.send(ended, "commit")).startsWith("200");
                TxnID highest = cases.sendAfterCommit(OPEN);
                assertThat(api.send(highest, "commit")).startsWith("200");
                addDecisions(store, MAX_DECISIONS - 2);
                TxnID late = cases.sendAfterCommit(LATE);
                api.awaitHanging(late);
                OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
                String commit = "pulsar-admin ack-recovery end-transaction --transaction '" + late + "' --commit --yes";
                assertThat(shell.pasteRefused(commit).replaceAll("\\s+", " "))
                        .contains(
                                "40000 decisions in /ack-recovery/decisions", "stored-data.md#delete-stored-decisions");

                assertThat(shell.run("pulsar-admin ack-recovery find-hanging").output())
                        .contains(late.toString())
                        .doesNotContain(ended.toString());
                Path conf = Files.writeString(
                        folder.resolve("broker.conf"),
                        "metadataStoreUrl=" + url + "\nbookkeeperMetadataServiceUri=" + ledgers);
                assertThat(audited(conf)).containsExactly(late.toString());
                assertThat(zooKeeperShell(folder, "ls", servers, ended, 0)).contains(name(ended) + ",");
                zooKeeperShell(folder, "delete", servers, ended, 0);
                assertThat(zooKeeperShell(folder, "delete", servers, ended, 1)).contains("Node does not exist");

                assertThat(shell.paste(commit)).contains("is committed");
                assertThat(store.getChildrenFromStore(DECISIONS).get())
                        .hasSize(MAX_DECISIONS)
                        .contains(name(highest), name(late))
                        .doesNotContain(name(ended));
                commitInEach(broker.client(), 4);
            }
            try (RunningBroker broker = start.call()) {
                commitInEach(broker.client(), 5);
                for (String topic : List.of(ENDED, OPEN, LATE)) {
                    try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
                        assertThat(broker.client().deliveredBeforeNext(consumer))
                                .containsExactly(0, 1, 2, 3, 4, 5);
                    }
                }
            }
        }
    }

    /** Of a coordinator that does not exist. */
    private static void addDecisions(MetadataStore store, int count) throws Exception {
        for (List<Integer> numbers :
                Lists.partition(IntStream.range(0, count).boxed().toList(), 1_000)) {
            FutureUtil.waitForAll(numbers.stream()
                            .map(number ->
                                    store.put(DECISIONS + "/7-" + number, "ABORT".getBytes(UTF_8), Optional.of(-1L)))
                            .toList())
                    .get();
        }
    }

    private static List<String> audited(Path conf) throws Exception {
        try (JavaProcess audit = JavaProcess.audit(
                Files.createTempDirectory(conf.getParent(), "audit"),
                "--broker-conf=" + conf,
                "--hanging-after=0s",
                "--confirm-after=0s")) {
            assertThat(audit.awaitExit()).as("%s %s", audit.out(), audit.err()).isZero();
            return AuditDocument.of(audit.out())
                    .root()
                    .at("/hanging/transactions")
                    .findValuesAsText("transaction");
        }
    }

    /** Passes the words of the manual's command to the class that Pulsar's script starts. Returns the output. */
    private static String zooKeeperShell(Path folder, String verb, String servers, TxnID id, int exitCode)
            throws Exception {
        String[] main = Files.readAllLines(Path.of("../../../docs/stored-data.md")).stream()
                .filter(line -> line.contains("-server SERVERS " + verb))
                .findFirst()
                .orElseThrow()
                .strip()
                .replace("bin/pulsar zookeeper-shell", ZooKeeperMain.class.getName())
                .replace("0-17", name(id))
                .replace("SERVERS", servers)
                .split(" ");
        try (JavaProcess shell = JavaProcess.server(Files.createTempDirectory(folder, verb), List.of(), main)) {
            assertThat(shell.awaitExit()).as("%s %s", shell.out(), shell.err()).isEqualTo(exitCode);
            return String.join("\n", Iterables.concat(shell.out(), shell.err()));
        }
    }

    private static String name(TxnID id) {
        return id.getMostSigBits() + "-" + id.getLeastSigBits();
    }

    private static void commitInEach(TransactionClient client, int value) throws Exception {
        Transaction transaction = client.begin();
        for (String topic : List.of(ENDED, OPEN, LATE)) {
            client.produce(topic, transaction, value, 1);
        }
        TransactionClient.commit(transaction);
    }

    /** In replay-only mode, where the command works without the check. */
    private static TxnID leaveTransactions(BrokerCluster cluster) throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
            HangingResource.configure(conf);
            conf.getProperties().setProperty("ackRecoveryBrokerReplayOnly", "true");
            conf.setManagedLedgerMaxEntriesPerLedger(3);
        })) {
            HangingCases cases = new HangingCases(broker);
            HangingResource api = new HangingResource(broker);
            TxnID late = cases.sendAfterCommit(LATE);
            TxnID ended = cases.sendAfterCommit(ENDED);
            assertThat(api.send(ended, "abort")).contains("recorded its commit");
            assertThat(api.send(ended, "commit")).startsWith("200");
            assertThat(api.report().get("off").asText()).contains("ReplayOnly");
            cases.send(OPEN, Duration.ofSeconds(10));
            Coordinators.of(broker.broker()).unload(0);
            return late;
        }
    }

    private static void authenticate(ServiceConfiguration conf) {
        HangingResource.configure(conf);
        conf.getProperties().putAll(Roles.settings());
        FieldParser.update(Roles.settings(), conf);
    }

    private static void assertDelivers(PulsarClient client, String topic, int... values) throws Exception {
        try (Consumer<Integer> consumer = client.newConsumer(Schema.INT32)
                .topic(topic)
                .subscriptionName(TransactionClient.SUBSCRIPTION)
                .subscribe()) {
            for (int value : values) {
                assertThat(consumer.receiveAsync()
                                .get(HangingResource.PROMISED.toSeconds(), TimeUnit.SECONDS)
                                .getValue())
                        .isEqualTo(value);
            }
        }
    }
}
