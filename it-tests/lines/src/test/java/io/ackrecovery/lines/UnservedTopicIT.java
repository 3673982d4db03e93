package io.ackrecovery.lines;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.namespace.NamespaceService;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.ClusterData;
import org.apache.pulsar.common.policies.data.TenantInfo;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ends a transaction with a topic that no broker will serve by itself, and follows the steps of {@code diagnose}. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class UnservedTopicIT {

    private static final String HERE = "it";
    private static final String ELSEWHERE = "elsewhere";
    private static final String LOAD = "pulsar-admin topics stats ";

    @AutoClose
    private static BrokerCluster cluster;

    @TempDir
    private Path folder;

    private String namespace;
    private String unserved;
    private String other;

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theGuardDoesNotWaitForANamespaceThatHasLeftThePulsarCluster(boolean commit) throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi)) {
            TxnID transaction = sendToBoth(broker, "left-" + commit);
            takeOff(broker);

            CompletableFuture<Void> ended = end(broker, transaction, commit);

            if (Release.isAtLeast("5.0.2")) {
                // Pulsar itself waits.
                OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
                awaitRetries(broker);
                assertThat(stepsOfDiagnosis(broker)).contains("Namespace missing local cluster", "set-clusters");
                assertThat(shell.pasteRefused(LOAD + unserved)).contains("Namespace missing local cluster");
                assertThat(ended).isNotDone();
                shell.paste("pulsar-admin namespaces set-clusters --clusters " + HERE + " " + namespace);
                await(ended);
                assertThat(delivered(broker, unserved)).isEqualTo(commit ? List.of(0) : List.of());
            } else {
                await(ended);
                assertThat(broker.loaded(other).getNumberOfEntries())
                        .as("a message and one marker")
                        .isEqualTo(2);
            }
            assertThat(delivered(broker, other)).isEqualTo(commit ? List.of(0) : List.of());
        }
    }

    @Test
    void aRestartEndsTheWaitForAnUnloadThatHangs() throws Exception {
        TxnID transaction;
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi)) {
            transaction = sendToBoth(broker, "unloading");
            broker.setBundleActive(unserved, false);
            await(broker.loaded(unserved).close(true));

            CompletableFuture<Void> ended = end(broker, transaction, true);

            awaitRetries(broker);
            assertThat(stepsOfDiagnosis(broker))
                    .contains(
                            "Can't find owner",
                            "restart broker " + broker.broker().getBrokerId());
            assertThat(new OperatorShell(folder, broker.broker().getWebServiceAddress()).pasteRefused(LOAD + unserved))
                    .contains("Can't find owner");
            assertThat(ended).isNotDone();
        }
        try (RunningBroker restarted = cluster.run(BrokerCluster.OURS)) {
            Pause.until(
                    () -> !Coordinators.of(restarted.broker()).unfinished(0).contains(transaction.getLeastSigBits()));
            assertThat(delivered(restarted, unserved)).containsExactly(0);
            assertThat(delivered(restarted, other)).containsExactly(0);
        }
    }

    private TxnID sendToBoth(RunningBroker broker, String tenant) throws Exception {
        namespace = tenant + "/shop";
        unserved = "persistent://" + namespace + "/orders";
        other = "persistent://public/default/" + tenant;
        PulsarAdmin admin = broker.broker().getAdminClient();
        if (!admin.clusters().getClusters().contains(ELSEWHERE)) {
            admin.clusters().createCluster(ELSEWHERE, ClusterData.builder().build());
        }
        admin.tenants()
                .createTenant(
                        tenant,
                        TenantInfo.builder()
                                .allowedClusters(Set.of(HERE, ELSEWHERE))
                                .build());
        admin.namespaces().createNamespace(namespace, Set.of(HERE));
        Transaction transaction = broker.client().begin();
        for (String topic : List.of(unserved, other)) {
            admin.topics().createNonPartitionedTopic(topic);
            admin.topics().createSubscription(topic, TransactionClient.SUBSCRIPTION, MessageId.earliest);
            broker.client().produce(topic, transaction, 0, 1);
        }
        return transaction.getTxnID();
    }

    /** The topic is unloaded first, because Pulsar would delete it otherwise. */
    private void takeOff(RunningBroker broker) throws Exception {
        broker.unload(unserved);
        broker.broker()
                .getPulsarResources()
                .getNamespaceResources()
                .setPolicies(NamespaceName.get(namespace), policies -> {
                    policies.replication_clusters = Set.of(ELSEWHERE);
                    return policies;
                });
        NamespaceService namespaces = broker.broker().getNamespaceService();
        await(namespaces.unloadNamespaceBundle(namespaces.getBundle(TopicName.get(unserved))));
        assertThat(broker.broker()
                        .getPulsarResources()
                        .getTopicResources()
                        .persistentTopicExists(TopicName.get(unserved)))
                .succeedsWithin(Pause.TIMEOUT)
                .isEqualTo(true);
    }

    private static CompletableFuture<Void> end(RunningBroker broker, TxnID transaction, boolean commit) {
        return broker.broker()
                .getTransactionMetadataStoreService()
                .endTransaction(transaction, commit ? TxnAction.COMMIT_VALUE : TxnAction.ABORT_VALUE, false);
    }

    /** Each attempt writes a marker. */
    private void awaitRetries(RunningBroker broker) {
        Pause.until(() -> broker.loaded(other).getNumberOfEntries() > 2);
    }

    private String stepsOfDiagnosis(RunningBroker broker) throws Exception {
        JsonNode diagnosis = new DiagnosisResource(broker).get("?topic=" + unserved);
        assertThat(diagnosis.findValuesAsText("command")).contains(LOAD + unserved);
        return diagnosis.findValues("steps").toString();
    }

    private static List<Integer> delivered(RunningBroker broker, String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }
}
