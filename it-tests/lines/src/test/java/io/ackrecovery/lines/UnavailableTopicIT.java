package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Commits a transaction while no broker serves its topic. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class UnavailableTopicIT {

    /** The broker repeats each once per second, so that a few seconds have as many attempts as an unload of minutes. */
    private static final int REQUESTS = 40;

    @Test
    void aCommitWaitsForALongUnload(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/unloading";
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS);
                Consumer<Integer> consumer = broker.client().subscribe(topic)) {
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
    void aCommitDoesNotWaitForADeletedTopic(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/deleted-before-commit";
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS)) {
            Transaction transaction = broker.client().begin();
            broker.client().produce(topic, transaction, 0, 1);
            broker.broker().getAdminClient().topics().delete(topic, true);
            broker.setBundleActive(topic, false);

            assertThat(transaction.commit()).succeedsWithin(Duration.ofSeconds(15));
            broker.setBundleActive(topic, true);
        }
    }
}
