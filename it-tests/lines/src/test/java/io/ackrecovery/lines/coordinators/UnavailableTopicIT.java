package io.ackrecovery.lines.coordinators;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedBroker;
import io.ackrecovery.it.support.SharedBroker.Own;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Release;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.broker.loadbalance.LoadManager;
import org.apache.pulsar.broker.loadbalance.extensions.ExtensibleLoadManagerImpl;
import org.apache.pulsar.client.admin.Namespaces;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Commits a transaction while no broker serves its topic. */
@ExtendWith({SharedBroker.class, SharedCluster.class})
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("version")
class UnavailableTopicIT {

    /** The broker repeats each once per second, so that a few seconds have as many attempts as an unload of minutes. */
    private static final int REQUESTS = 40;

    @Test
    void aCommitWaitsForALongUnload(RunningBroker broker, @Own String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            Transaction transaction = broker.client().begin();
            broker.client().produce(topic, transaction, 0, 3);
            broker.setBundleActive(topic, false);

            List<CompletableFuture<Void>> commits = new ArrayList<>();
            for (int i = 0; i < REQUESTS; i++) {
                commits.add(broker.broker()
                        .getTransactionMetadataStoreService()
                        .endTransaction(transaction.getTxnID(), TxnAction.COMMIT_VALUE, false));
                Pause.of(Duration.ofMillis(100));
            }
            assertThat(commits).filteredOn(UnavailableTopicIT::hasSucceeded).isEmpty();

            broker.setBundleActive(topic, true);
            Pause.until(() -> commits.stream().anyMatch(UnavailableTopicIT::hasSucceeded));
            assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(0, 1, 2);
        }
    }

    private static boolean hasSucceeded(CompletableFuture<Void> commit) {
        return commit.isDone() && !commit.isCompletedExceptionally();
    }

    @Test
    void aCommitReachesATopicThatTheCoordinatorsBrokerHasLoadedAgain(BrokerCluster cluster) throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS)) {
            assertCommitIsRepeatedOnlyAfterReload(broker, broker, "public/reloaded-here");
        }
    }

    @Test
    void aCommitReachesATopicThatAnotherBrokerHasLoadedAgain(BrokerCluster cluster) throws Exception {
        try (RunningBroker coordinator = cluster.run(BrokerCluster.OURS);
                RunningBroker owner = cluster.run(BrokerCluster.OURS)) {
            LoadManager bundles = coordinator.broker().getLoadManager().get();
            bundles.disableBroker();
            Pause.until(() ->
                    bundles.getAvailableBrokers().equals(Set.of(owner.broker().getBrokerId())));

            assertCommitIsRepeatedOnlyAfterReload(coordinator, owner, "public/reloaded-elsewhere");
        }
    }

    @Test
    void aCommitIsSentOnceWithTheExtensibleLoadManager() throws Exception {
        // A cluster of its own, without the metadata of the other load manager.
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(
                        BrokerCluster.OURS,
                        conf -> conf.setLoadManagerClassName(ExtensibleLoadManagerImpl.class.getName()))) {
            assertCommitIsSentOnce(broker, "persistent://public/default/extensible");
        }
    }

    /** Commits the message 0. */
    private static void assertCommitIsSentOnce(RunningBroker owner, String topic) throws Exception {
        owner.client().subscribe(topic).close();
        Transaction transaction = owner.client().begin();
        owner.client().produce(topic, transaction, 0, 1);
        TransactionClient.commit(transaction);
        assertThat(owner.loaded(topic).getNumberOfEntries())
                .as("a message and one commit marker")
                .isEqualTo(2);
    }

    private static void assertCommitIsRepeatedOnlyAfterReload(
            RunningBroker coordinator, RunningBroker owner, String namespace) throws Exception {
        String topic = "persistent://" + namespace + "/topic";
        TransactionClient client = owner.client();
        Namespaces namespaces = owner.broker().getAdminClient().namespaces();
        namespaces.createNamespace(namespace);
        assertCommitIsSentOnce(owner, topic);
        assumeFalse(Release.skipsOnlyDeletedTopics(), "Pulsar skips no request, as GuardsIT shows on a stock broker");

        Transaction transaction = client.begin();
        client.produce(topic, transaction, 1, 2);
        CompletableFuture<TxnID> response = interceptCommits(coordinator);
        CompletableFuture<Void> commit = transaction.commit();
        Pause.until(() -> response.getNumberOfDependents() > 0);
        namespaces.unload(namespace);
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            // The result of a request that was skipped during the unload.
            response.complete(null);

            assertThat(commit).succeedsWithin(Pause.TIMEOUT);
            assertThat(client.deliveredBeforeNext(consumer)).containsExactly(0, 1, 2);
        }
    }

    /** Pulsar's own commit requests are not sent to topics, and get the returned response. */
    private static CompletableFuture<TxnID> interceptCommits(RunningBroker coordinator)
            throws ReflectiveOperationException {
        CompletableFuture<TxnID> response = new CompletableFuture<>();
        Interception.wrapField(
                TransactionMetadataStoreService.class,
                "tbClient",
                coordinator.broker().getTransactionMetadataStoreService(),
                (real, method, arguments) -> method.getName().equals("commitTxnOnTopic")
                        ? response
                        : Interception.proceed(real, method, arguments));
        return response;
    }

    @Test
    void aCommitDoesNotWaitForADeletedTopic(RunningBroker broker, @Own String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, 0, 1);
        broker.broker().getAdminClient().topics().delete(topic, true);
        // With that correction, Pulsar itself waits for the bundle.
        broker.setBundleActive(topic, Release.skipsOnlyDeletedTopics());

        assertThat(transaction.commit()).succeedsWithin(Duration.ofSeconds(15));
        broker.setBundleActive(topic, true);
    }
}
