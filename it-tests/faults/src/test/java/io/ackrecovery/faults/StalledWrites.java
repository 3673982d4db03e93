package io.ackrecovery.faults;

import static io.ackrecovery.faults.PulsarCluster.RECOVERY;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Event.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException.ConflictException;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.policies.data.PersistencePolicies;

/**
 * The faults in which a running bookie stores nothing. Brokers would replace it, so each fault brings its own
 * transactions, in a namespace whose ledgers need all bookies. Each also has a new {@link PatientClient}, because a
 * client that has lived through the other faults can be left without a connection to the coordinator.
 */
final class StalledWrites {

    /** The requests to topics that a broker's coordinators may have under way. Pulsar allows no fewer. */
    static final String FEW_REQUESTS = "transactionBufferClientMaxConcurrentRequests=100";

    /** Shorter than {@link PulsarCluster#RECOVERY}, so that a transaction that is left open ends before the check. */
    static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(100);

    private static final String NAMESPACE = "public/all-bookies";

    /**
     * With {@link #FEW_REQUESTS}, which time out after 3 s each, the last commits wait for their turn for more than a
     * minute, even if the coordinators are on different brokers. Until then they look as if they had been given up.
     */
    private static final int COMMITS = 100;

    private static final int PARTITIONS = 48;

    private final PulsarCluster cluster;
    private final PulsarAdmin admin;
    private final History history;

    StalledWrites(PulsarCluster cluster, PulsarAdmin admin, History history) {
        this.cluster = cluster;
        this.admin = admin;
        this.history = history;
    }

    /**
     * With one read-only bookie, the first acknowledgement of a subscription waits for its log. After half of the time
     * a second bookie follows and the coordinators are unloaded, so that their logs wait for a new ledger too.
     */
    void makeReadOnly(Fault fault) throws Exception {
        String topic = createNamespace() + "first-acknowledgement";
        long half = TimeUnit.SECONDS.toMillis(fault.seconds()) / 2;
        try (PatientClient client = newClient()) {
            Consumer<String> consumer =
                    client.newConsumer().topic(topic).subscriptionName("first").subscribe();
            await(client.producer(topic).sendAsync("first"));
            MessageId message = await(consumer.receiveAsync()).getMessageId();
            Transaction transaction = await(client.begin(TRANSACTION_TIMEOUT));
            CompletableFuture<Void> acknowledged;
            CompletableFuture<Transaction> next;
            try {
                cluster.setReadOnly(fault.targets().get(0), true);
                acknowledged = consumer.acknowledgeAsync(message, transaction);
                TimeUnit.MILLISECONDS.sleep(half);
                cluster.setReadOnly(fault.targets().get(1), true);
                unloadCoordinators();
                next = client.begin(TRANSACTION_TIMEOUT);
                TimeUnit.MILLISECONDS.sleep(half);
                assertThat(acknowledged)
                        .as("the first acknowledgement, which needs a ledger")
                        .isNotCompleted();
                assertThat(next)
                        .as("a new transaction, whose coordinator needs a ledger")
                        .isNotCompleted();
            } finally {
                for (String bookie : fault.targets()) {
                    cluster.setReadOnly(bookie, false);
                }
            }
            await(acknowledged);
            await(client.commit(transaction));
            await(next.thenCompose(client::commit));
        }
    }

    /** After an unload of their namespace, the coordinators would wait for its topic policies instead of their logs. */
    private void unloadCoordinators() throws Exception {
        Faults.repeatIfRefused(() -> admin.topics().unload(SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN.toString()));
    }

    /** Commits many large transactions while a bookie hangs, and waits for their answers. */
    void hang(Fault fault) throws Exception {
        String topic = createNamespace() + "large-transactions";
        create(() -> admin.topics().createPartitionedTopic(topic, PARTITIONS));
        try (PatientClient client = newClient()) {
            Producer<String> producer = client.producer(topic);
            List<Transaction> transactions = new ArrayList<>();
            for (int i = 0; i < COMMITS; i++) {
                Transaction transaction = await(client.begin(TRANSACTION_TIMEOUT));
                awaitAll(Stream.generate(() ->
                                producer.newMessage(transaction).value("part").sendAsync())
                        .limit(PARTITIONS)
                        .toList());
                transactions.add(transaction);
            }
            List<CompletableFuture<Boolean>> answers;
            try {
                cluster.setHanging(fault.target(), true);
                answers = transactions.stream().map(client::commit).toList();
                TimeUnit.SECONDS.sleep(fault.seconds());
                assertThat(answers)
                        .as("commits whose markers need the hanging bookie")
                        .noneMatch(answer -> answer.getNow(false));
            } finally {
                cluster.setHanging(fault.target(), false);
            }
            awaitAll(answers);
            FaultRun.say(
                    "%d of %d commits were confirmed after the hang.",
                    answers.stream().filter(CompletableFuture::join).count(), COMMITS);
        }
    }

    /** Waits for the servers that an earlier fault has restarted. Returns the prefix of the namespace's topics. */
    private String createNamespace() {
        cluster.awaitReady();
        int all = PulsarCluster.BOOKIES.size();
        create(() -> admin.namespaces().createNamespace(NAMESPACE));
        create(() -> admin.namespaces().setPersistence(NAMESPACE, new PersistencePolicies(all, all, all, 1)));
        return "persistent://" + NAMESPACE + "/";
    }

    private static void create(Faults.Command command) {
        PulsarCluster.awaitRecovery().untilAsserted(() -> {
            try {
                command.run();
            } catch (ConflictException exists) {
                // An earlier fault or attempt has created it.
            }
        });
    }

    private PatientClient newClient() {
        return PulsarCluster.retry(() -> new PatientClient(cluster.serviceUrl(), history));
    }

    private static void awaitAll(List<? extends CompletableFuture<?>> answers)
            throws InterruptedException, ExecutionException, TimeoutException {
        await(CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)));
    }

    private static <T> T await(CompletableFuture<T> answer)
            throws InterruptedException, ExecutionException, TimeoutException {
        return answer.get(RECOVERY.toSeconds(), TimeUnit.SECONDS);
    }
}
