package io.ackrecovery.lines.diagnosis;

import static io.ackrecovery.lines.fixtures.DiagnosisResource.commands;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.FullDisks;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieClientImpl;
import org.apache.bookkeeper.proto.PerChannelBookieClientPool;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.policies.data.BookieInfo;
import org.apache.pulsar.common.policies.data.OffloadPoliciesImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Loads fail although every bookie is sound. Each test runs the step that {@code diagnose} prints. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class FailedLoadCausesIT {

    private static final String TOPIC = "persistent://public/default/orders";

    private static final String[] STEPS_FOR_BOOKIES = {
        "Start the bookie", "ack-recovery repair", "add a bookie", "set-persistence", "Check the disks"
    };

    @TempDir
    private Path folder;

    private BrokerCluster cluster;
    private RunningBroker broker;

    @AfterEach
    void stop() throws Exception {
        try {
            broker.close();
        } finally {
            cluster.close();
        }
    }

    @Test
    void deletedRacksAreSetAgain() throws Exception {
        cluster = new BrokerCluster(2);
        cluster.moveBookie(1, "127.0.0.2");
        broker = cluster.runWithoutClient(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            BrokerCluster.setCopies(conf, 2);
            conf.setBookkeeperClientMinNumRacksPerWriteQuorum(2);
            conf.setBookkeeperClientEnforceMinNumRacksPerWriteQuorum(true);
        });
        for (String bookie : cluster.bookieIds()) {
            admin().bookies()
                    .updateBookieRackInfo(
                            bookie,
                            "default",
                            BookieInfo.builder().rack("rack-" + bookie).build());
        }
        awaitPlaceable(2);
        new HangingCases(broker).acknowledge(TOPIC, broker.client().begin());
        diagnosis().assertHealthy();
        broker.unload(TOPIC);

        for (String bookie : cluster.bookieIds()) {
            admin().bookies().deleteBookieRackInfo(bookie);
        }
        awaitPlaceable(0);
        for (int i = 0; i < 3; i++) {
            Pause.until(() -> !broker.broker().getBrokerService().getTopics().containsKey(TOPIC));
            assertThatThrownBy(() -> SnapshotNamespace.load(broker, TOPIC))
                    .hasMessageContaining("Not enough non-faulty");
        }

        assertThat(bothDiagnoses())
                .allSatisfy(answer -> assertThat(answer)
                        .contains("too_few_racks", "load_failing", "Not enough non-faulty bookies")
                        .doesNotContain(STEPS_FOR_BOOKIES));
        JsonNode finding = diagnosis().ofCluster("too_few_racks");
        OperatorShell shell = shell();
        assertThat(shell.paste(commands(finding).get(0))).doesNotContain("rack-");
        String step = finding.at("/steps/1/text").asText().split("'", -1)[1];
        for (String bookie : cluster.bookieIds()) {
            shell.paste(step + " --bookie " + bookie + " --rack rack-" + bookie);
        }
        awaitPlaceable(2);

        assertHoldsFirstMessage();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aBrokerThatNoLongerConnectsIsRestarted() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, FailedLoadCausesIT::withShortReads);
        new HangingCases(broker).acknowledge(TOPIC, broker.client().begin());
        broker.unload(TOPIC);
        BookieClientImpl client = (BookieClientImpl) broker.tap().untapBookies();
        diagnosis().assertHealthy();
        String bookie = cluster.bookieIds().get(0);

        reconnectWithoutFileDescriptors(client.lookupClient(BookieId.parse(bookie)));
        CompletableFuture<?> waiting = broker.client().subscribeAsync(TOPIC);
        diagnosis().ofCluster("storage_unavailable");

        assertThat(bothDiagnoses())
                .allSatisfy(answer -> assertThat(answer)
                        .contains(
                                "connection_stuck",
                                bookie,
                                "restart broker " + broker.broker().getBrokerId())
                        .doesNotContain(STEPS_FOR_BOOKIES)
                        .doesNotContain("when the storage is back"));
        assertThat(waiting.isDone() && !waiting.isCompletedExceptionally())
                .as("has subscribed")
                .isFalse();
        broker.close();
        broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi);
        broker.tap().untapBookies();

        assertHoldsFirstMessage();
    }

    @Test
    void anOffloadPolicyWithoutItsDriverIsRemoved() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi);
        try (TransactionClient client = new TransactionClient(broker.broker(), Pause.TIMEOUT.multipliedBy(2));
                Consumer<Integer> consumer = client.subscribe(TOPIC)) {
            client.produce(TOPIC, 2);
            Message<Integer> first = TransactionClient.receive(consumer, 2).get(0);
            setOffloadPolicyWithoutDriver();
            Transaction transaction = client.begin();
            CompletableFuture<Void> acknowledged = consumer.acknowledgeAsync(first.getMessageId(), transaction);
            Pause.until(() -> !diagnosis().get("/cluster").get("findings").isEmpty());

            assertThat(bothDiagnoses())
                    .allSatisfy(answer -> assertThat(answer)
                            .contains("policies_unresolved", "No offloader found for driver")
                            .doesNotContain(STEPS_FOR_BOOKIES));
            List<String> steps = commands(diagnosis().ofTopic(TOPIC, "policies_unresolved"));
            OperatorShell shell = shell();
            assertThat(shell.paste(steps.get(0))).contains("aws-s3");
            shell.paste(steps.get(1));

            assertThat(acknowledged).succeedsWithin(Pause.TIMEOUT);
        }
        broker.unload(TOPIC);
        assertHoldsFirstMessage();

        // Pulsar reports no event for such a load, so only the printed load shows the error.
        setOffloadPolicyWithoutDriver();
        broker.unload(TOPIC);
        assertThat(commands(diagnosis().ofTopic(TOPIC, "not_loaded"))).contains("pulsar-admin topics stats " + TOPIC);
        assertThatThrownBy(() -> admin().topics().getStats(TOPIC)).hasMessageContaining("No offloader found");
        admin().topicPolicies().removeOffloadPolicies(TOPIC);
        Pause.until(() -> admin().topicPolicies().getOffloadPolicies(TOPIC) == null);
        assertHoldsFirstMessage();
    }

    private static void withShortReads(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        conf.getProperties().setProperty("ackRecoveryStoreReadTimeout", "3s");
        conf.getProperties().setProperty("ackRecoveryStoreOpenTimeout", "5s");
    }

    private void setOffloadPolicyWithoutDriver() throws Exception {
        OffloadPoliciesImpl policy = new OffloadPoliciesImpl();
        policy.setManagedLedgerOffloadDriver("aws-s3");
        policy.setManagedLedgerOffloadBucket("bucket");
        policy.setS3ManagedLedgerOffloadBucket("bucket");
        admin().topicPolicies().setOffloadPolicies(TOPIC, policy);
        Pause.until(() -> admin().topicPolicies().getOffloadPolicies(TOPIC) != null);
    }

    /** Lowers the limit of this process for a moment. The shell starts before, because no process could start then. */
    private void reconnectWithoutFileDescriptors(PerChannelBookieClientPool connections) throws Exception {
        int count = broker.broker().getConfiguration().getBookkeeperNumberOfChannelsPerBookie();
        connections.disconnect(true);
        Runnable reconnect = () -> {
            for (int key = 0; key < count; key++) {
                connections.obtain((code, connection) -> {}, key);
            }
        };
        Process shell =
                new ProcessBuilder("sh", "-ec", """
                limit=$(prlimit --pid $PPID --nofile --noheadings --raw --output SOFT)
                prlimit --pid $PPID --nofile=3:
                echo lowered
                read -r _ || true
                prlimit --pid $PPID --nofile="$limit":
                """).redirectErrorStream(true).start();
        try (BufferedReader answers = shell.inputReader()) {
            String answer;
            try {
                answer = answers.readLine();
                reconnect.run();
            } finally {
                shell.getOutputStream().close();
                shell.waitFor();
            }
            assertThat(answer).isEqualTo("lowered");
            assertThat(shell.exitValue()).isZero();
        }
    }

    /** An open transaction has acknowledged the message 0. */
    private void assertHoldsFirstMessage() throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
            assertThat(TransactionClient.receive(consumer, 1).get(0).getValue()).isOne();
        }
        TransactionClient.commit(broker.client().begin(Duration.ofMinutes(1)));
        Pause.until(() -> diagnosis().get("/cluster").get("findings").isEmpty());
    }

    private List<String> bothDiagnoses() throws Exception {
        List<String> answers = List.of(
                diagnosis().get("/cluster").get("findings").toString(),
                diagnosis().get("?topic=" + TOPIC).get("findings").toString());
        answers.forEach(answer -> System.out.println("Diagnosis: " + answer));
        return answers;
    }

    private void awaitPlaceable(int bookies) {
        FullDisks.awaitWritable(broker.broker().getBookKeeperClient(), bookies);
    }

    private DiagnosisResource diagnosis() {
        return new DiagnosisResource(broker);
    }

    private OperatorShell shell() throws Exception {
        return new OperatorShell(folder, broker.broker().getWebServiceAddress());
    }

    private PulsarAdmin admin() throws Exception {
        return broker.broker().getAdminClient();
    }
}
