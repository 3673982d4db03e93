package io.ackrecovery.lines.coordinators;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static io.ackrecovery.lines.coordinators.MovableNamespace.ELSEWHERE;
import static io.ackrecovery.lines.coordinators.MovableNamespace.HERE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Conflicts;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.LiveDefects;
import io.ackrecovery.lines.fixtures.Release;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.Transactions;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.TransactionSubscription;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ends a transaction with a topic that no broker will serve by itself, and follows the steps of {@code diagnose}. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("version")
class UnservedTopicIT {

    private static final String LOAD = "pulsar-admin topics stats ";

    @AutoClose
    private static BrokerCluster cluster;

    @TempDir
    private Path folder;

    private MovableNamespace namespace;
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

            if (Release.skipsOnlyDeletedTopics()) {
                // Pulsar itself waits.
                OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
                awaitRetries(broker);
                assertThat(stepsOfDiagnosis(broker)).contains("Namespace missing local cluster", "set-clusters");
                assertThat(shell.pasteRefused(LOAD + unserved)).contains("Namespace missing local cluster");
                assertThat(ended).isNotDone();
                shell.paste("pulsar-admin namespaces set-clusters --clusters " + HERE + " " + namespace.name());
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

    /** A stock coordinator leaves the transaction committing, and ends it in both topics when its client asks again. */
    @Test
    void aRepeatedCommitReachesANamespaceThatReturns() throws Exception {
        try (RunningBroker broker = runQuickly(UnservedTopicIT::withoutCheck)) {
            TxnID transaction = sendToBoth(broker, "returns");
            giveUp(broker, transaction, true);
            takeOff(broker);
            awaitGuard(broker, transaction);

            namespace.place(broker, HERE);
            broker.client().end(transaction, true);

            passLowWaterMark(broker);
            assertThat(delivered(broker, unserved)).containsExactly(0, 1);
            assertThat(delivered(broker, other)).containsExactly(0);
        }
    }

    @Test
    void aRepeatedCommitDeletesNoTopicOfANamespaceThatHasAnOwner() throws Exception {
        try (RunningBroker broker = runWithoutTopicPolicies(UnservedTopicIT::withoutCheck)) {
            TxnID transaction = sendToBoth(broker, "queried");
            giveUp(broker, transaction, true);
            takeOff(broker);
            acquire(broker, transaction);

            awaitGuard(broker, transaction);

            long entriesMeanwhile = broker.loaded(other).getNumberOfEntries();
            namespace.place(broker, HERE);
            Pause.until(() -> hasEnded(broker, transaction));
            assertIsWhole(broker);
            assertThat(delivered(broker, other)).containsExactly(0);
            assertThat(entriesMeanwhile).as("a message and no marker").isOne();
        }
    }

    /**
     * {@code ended-holder} asks the coordinator about the transaction. If that gave the namespace an owner, the commit
     * would fail there at the wait for topic policies, or else load the topic and delete it.
     */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aConflictWithItsAcknowledgementDoesNotChangeTheEndOfATransaction(boolean plugin, boolean topicPolicies)
            throws Exception {
        try (RunningBroker broker = cluster.run(plugin ? BrokerCluster.OURS : BrokerCluster.STOCK, conf -> {
            conf.getProperties().setProperty("ackRecoveryBrokerConflictCheckInterval", "100ms");
            conf.setTopicLevelPoliciesEnabled(topicPolicies);
        })) {
            String name = "conflict-" + plugin + "-" + topicPolicies;
            Transaction ended = broker.client().begin();
            TransactionClient.abort(ended);
            TxnID transaction = sendToBoth(broker, name);
            DirectSubscription held = new DirectSubscription(broker, name + "-held", 2, 1);
            await(broker.broker()
                    .getTransactionMetadataStoreService()
                    .addAckedPartitionToTxn(
                            transaction,
                            List.of(TransactionSubscription.builder()
                                    .topic(held.topic())
                                    .subscription(TransactionClient.SUBSCRIPTION)
                                    .build())));
            await(held.requestUpTo(transaction, 0));
            takeOff(broker);

            if (plugin) {
                Conflicts.repeatUntilChecked(broker, name, ended.getTxnID(), () -> Conflicts.acceptsSecond(held));
            } else {
                assertThat(held.requestUpTo(held.begin(), 1)).failsWithin(Pause.TIMEOUT);
            }
            boolean wasAcquired = namespace.isAcquired(broker);
            if (Release.skipsOnlyDeletedTopics()) {
                // Pulsar itself would wait.
                namespace.place(broker, HERE);
            }
            Throwable refusal = catchThrowable(() -> await(end(broker, transaction, true)));

            assertThat(List.of(hasSchema(broker), exists(broker)))
                    .as("the schema and the topic exist")
                    .containsOnly(true);
            assertThat(refusal).isNull();
            assertThat(wasAcquired).isFalse();
            assertThat(delivered(broker, other)).containsExactly(0);
            assertThat(held.delivered()).containsExactly(1);
        }
    }

    @Test
    void theCheckAcquiresNoBundleOfAParticipant() throws Exception {
        try (RunningBroker broker = runWithoutTopicPolicies(HangingResource::configure)) {
            namespace = MovableNamespace.create(broker, "unowned");
            // Past the broker, whose clients of system topics would look the namespace up again.
            TopicName topic = TopicName.get(namespace.topic());
            broker.broker()
                    .getDefaultManagedLedgerFactory()
                    .open(
                            topic.getPersistenceNamingEncoding(),
                            broker.broker()
                                    .getBrokerService()
                                    .getManagedLedgerConfig(topic)
                                    .get())
                    .close();
            TxnID transaction = broker.client().begin().getTxnID();
            await(broker.broker()
                    .getTransactionMetadataStoreService()
                    .addProducedPartitionToTxn(transaction, List.of(namespace.topic())));
            Coordinators.of(broker.broker()).shortenPatience(0, Duration.ofHours(1));
            giveUp(broker, transaction, true);

            JsonNode found = new HangingResource(broker).awaitHanging(transaction);

            assertThat(found.get("participants").toString()).contains("is not loaded");
            assertThat(namespace.isAcquired(broker)).isFalse();
            await(end(broker, transaction, true));
        }
    }

    @Test
    void anOperatorsCommitDeletesNoTopicOfANamespaceThatHasAnOwner() throws Exception {
        try (RunningBroker broker = runWithoutTopicPolicies(HangingResource::configure)) {
            TxnID transaction = sendToBoth(broker, "operator");
            Coordinators.of(broker.broker()).shortenPatience(0, Duration.ofHours(1));
            giveUp(broker, transaction, true);
            takeOff(broker);
            acquire(broker, transaction);
            HangingResource hanging = new HangingResource(broker);

            String answer = hanging.send(transaction, "commit", other);

            assertThat(hasSchema(broker)).as("the schema exists").isTrue();
            assertThat(answer).contains(unserved, "has left this Pulsar cluster");
            assertThat(stepsOfDiagnosis(broker)).contains("Namespace missing local cluster", "set-clusters");
            namespace.place(broker, HERE);
            // The topic waits for Pulsar's reader of snapshots, whose backoff has grown while its lookups were refused.
            Pause.until(() -> !hanging.send(transaction, "commit", other).contains("repeat the command"));
            assertThat(hasEnded(broker, transaction)).isTrue();
            assertIsWhole(broker);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "skipped-topic"})
    void aRepeatedCommitReachesANamespaceThatLeavesDuringIt(String disabledGuards) throws Exception {
        assumeFalse(Release.skipsOnlyDeletedTopics(), "Pulsar itself waits");
        try (RunningBroker broker = runQuickly(conf -> {
            withoutCheck(conf);
            conf.getProperties().setProperty("ackRecoveryBrokerDisabledGuards", disabledGuards);
        })) {
            TxnID transaction = sendToBoth(broker, "leaves" + disabledGuards);
            giveUp(broker, transaction, true);
            broker.setBundleActive(unserved, false);
            await(broker.loaded(unserved).close(true));
            Coordinators.of(broker.broker()).shortenPatience(0, Duration.ofMillis(400));
            Pause.until(
                    () -> hasEnded(broker, transaction) || broker.loaded(other).getNumberOfEntries() > 2);
            Coordinators.of(broker.broker()).shortenPatience(0, Duration.ofHours(1));

            try (LogLines lines = LogLines.withBroker()) {
                namespace.place(broker, ELSEWHERE);
                Pause.until(() -> hasEnded(broker, transaction) || count(lines, "End transaction fail") > 0);
            }

            assertThat(hasEnded(broker, transaction)).isFalse();
            namespace.place(broker, HERE);
            broker.setBundleActive(unserved, true);
            broker.client().end(transaction, true);

            passLowWaterMark(broker);
            assertThat(delivered(broker, unserved)).containsExactly(0, 1);
            assertThat(delivered(broker, other)).containsExactly(0);
        }
    }

    /** Once the coordinator has forgotten the transaction, {@code ended-holder} would abort its acknowledgement. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRepeatedEndReachesASubscriptionThatReturnsWithoutItsClient(boolean commit) throws Exception {
        try (RunningBroker broker = runQuickly(UnservedTopicIT::withoutCheck)) {
            createTopics(broker, "holder-" + commit);
            broker.client().produce(unserved, 2);
            Transaction transaction = broker.client().begin();
            acknowledgeFirst(broker, transaction);
            broker.client().produce(other, transaction, 0, 1);
            giveUp(broker, transaction.getTxnID(), commit);
            takeOff(broker);
            awaitGuard(broker, transaction.getTxnID());
            assertThat(hasEnded(broker, transaction.getTxnID())).isFalse();

            namespace.place(broker, HERE);

            Pause.until(() -> hasEnded(broker, transaction.getTxnID()));
            assertThat(delivered(broker, unserved)).isEqualTo(commit ? List.of(1) : List.of(0, 1));
            assertThat(delivered(broker, other)).isEqualTo(commit ? List.of(0) : List.of());
        }
    }

    @Test
    void aClientsOwnRepetitionDoesNotWaitWhereStockDoesNot() throws Exception {
        assumeFalse(Release.skipsOnlyDeletedTopics(), "Pulsar itself waits");
        try (RunningBroker broker = runQuickly(conf -> {})) {
            TxnID transaction = sendToBoth(broker, "own");
            giveUp(broker, transaction, true);
            takeOff(broker);
            awaitGuard(broker, transaction);

            broker.client().end(transaction, true);

            assertThat(delivered(broker, other)).containsExactly(0);
        }
    }

    /** The next attempt would load the topic on a broker that has acquired its namespace, and Pulsar would delete it. */
    @Test
    void theToolsAcquireNoNamespaceThatHasLeftAndTheirStepsEndTheWait() throws Exception {
        try (RunningBroker broker = runQuickly(HangingResource::configure)) {
            TxnID transaction = sendToBoth(broker, "checked");
            takeOff(broker);
            giveUp(broker, transaction, true);
            HangingResource hanging = new HangingResource(broker);
            DiagnosisResource diagnoses = new DiagnosisResource(broker);
            hanging.awaitHanging(transaction);
            JsonNode found = hanging.look();
            assertThat(namespace.isAcquired(broker)).isFalse();
            assertThat(found.toString()).contains("has left this Pulsar cluster");

            awaitGuard(broker, transaction);
            Coordinators.of(broker.broker()).shortenPatience(0, Duration.ofHours(1));
            diagnoses.ofCluster("transaction_hanging", unserved);
            assertThat(stepsOfDiagnosis(broker)).contains("Namespace missing local cluster", "set-clusters");
            OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
            assertThat(shell.pasteRefused(LOAD + unserved)).contains("Namespace missing local cluster");
            assertThat(namespace.isAcquired(broker)).isFalse();

            shell.paste("pulsar-admin namespaces set-clusters --clusters " + HERE + " " + namespace.name());
            shell.paste(LOAD + unserved);
            List<String> commands = DiagnosisResource.commands(diagnoses.ofTopic(unserved, "transaction_ending"));
            assertThat(commands).singleElement().asString().contains("--commit");
            shell.paste(commands.get(0).contains("--yes") ? commands.get(0) : commands.get(0) + " --yes");

            Pause.until(() -> hasEnded(broker, transaction));
            passLowWaterMark(broker);
        }
        try (RunningBroker restarted = cluster.run(BrokerCluster.OURS)) {
            assertThat(delivered(restarted, unserved)).containsExactly(0, 1);
            assertThat(delivered(restarted, other)).containsExactly(0);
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
            Pause.until(() -> hasEnded(restarted, transaction));
            assertThat(delivered(restarted, unserved)).containsExactly(0);
            assertThat(delivered(restarted, other)).containsExactly(0);
        }
    }

    private static RunningBroker runQuickly(java.util.function.Consumer<ServiceConfiguration> change) throws Exception {
        return cluster.run(BrokerCluster.OURS, change.andThen(LiveDefects::configure));
    }

    /** With them, the load of a topic waits for a reader whose lookup Pulsar refuses, unless the broker has them cached. */
    private static RunningBroker runWithoutTopicPolicies(java.util.function.Consumer<ServiceConfiguration> change)
            throws Exception {
        return runQuickly(change.andThen(conf -> conf.setTopicLevelPoliciesEnabled(false)));
    }

    private TxnID sendToBoth(RunningBroker broker, String tenant) throws Exception {
        createTopics(broker, tenant);
        Transaction transaction = broker.client().begin();
        for (String topic : List.of(unserved, other)) {
            broker.client().produce(topic, transaction, 0, 1);
        }
        return transaction.getTxnID();
    }

    private void acknowledgeFirst(RunningBroker broker, Transaction transaction) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(unserved, SubscriptionType.Failover)) {
            await(consumer.acknowledgeCumulativeAsync(
                    TransactionClient.receive(consumer, 1).get(0).getMessageId(), transaction));
        }
    }

    private void createTopics(RunningBroker broker, String tenant) throws Exception {
        namespace = MovableNamespace.create(broker, tenant);
        unserved = namespace.topic();
        other = "persistent://public/default/" + tenant;
        PulsarAdmin admin = broker.broker().getAdminClient();
        for (String topic : List.of(unserved, other)) {
            admin.topics().createNonPartitionedTopic(topic);
            admin.topics().createSubscription(topic, TransactionClient.SUBSCRIPTION, MessageId.earliest);
        }
    }

    /** What remains of an attempt in which no topic has loaded in time: the decision, and no further attempt. */
    private static void giveUp(RunningBroker broker, TxnID transaction, boolean commit) throws Exception {
        Coordinators.of(broker.broker())
                .update(transaction, TxnStatus.OPEN, commit ? TxnStatus.COMMITTING : TxnStatus.ABORTING);
    }

    /** Until {@code given-up-end} has been due twice, or has done what it must not do. */
    private void awaitGuard(RunningBroker broker, TxnID transaction) throws Exception {
        try (LogLines lines = new LogLines()) {
            Coordinators.of(broker.broker()).shortenPatience(0, Duration.ofMillis(400));
            Pause.until(() -> count(lines, "Waiting for a namespace") > 1
                    || hasEnded(broker, transaction)
                    || broker.loaded(other).getNumberOfEntries() > 3);
        }
    }

    private static long count(LogLines lines, String phrase) {
        return lines.all().stream().filter(line -> line.startsWith(phrase)).count();
    }

    private static void withoutCheck(ServiceConfiguration conf) {
        conf.getProperties().setProperty("ackRecoveryHangingEnabled", "false");
    }

    private static boolean hasEnded(RunningBroker broker, TxnID transaction) {
        return !Coordinators.of(broker.broker()).unfinished(0).contains(transaction.getLeastSigBits());
    }

    /** Commits the message 1. Pulsar then aborts what an earlier transaction has left open in that topic. */
    private void passLowWaterMark(RunningBroker broker) throws Exception {
        Transaction later = broker.client().begin();
        broker.client().produce(unserved, later, 1, 1);
        TransactionClient.commit(later);
    }

    /** A query of Pulsar's admin API gives the namespace an owner, which would load the topic for an end and delete it. */
    private void acquire(RunningBroker broker, TxnID transaction) throws Exception {
        Transactions queries = broker.broker().getAdminClient().transactions();
        Pause.until(() -> queries.getTransactionInBufferStatsAsync(transaction, unserved)
                        .handle((stats, notLoaded) -> notLoaded != null)
                        .get()
                && namespace.isAcquired(broker));
    }

    private void takeOff(RunningBroker broker) throws Exception {
        namespace.takeOff(broker);
        assertThat(exists(broker)).isTrue();
    }

    private boolean exists(RunningBroker broker) throws Exception {
        return broker.broker()
                .getPulsarResources()
                .getTopicResources()
                .persistentTopicExists(TopicName.get(unserved))
                .get();
    }

    /** Pulsar deletes the schema first, and the topic once it can reach the namespace's snapshot topic. */
    private void assertIsWhole(RunningBroker broker) throws Exception {
        assertThat(List.of(hasSchema(broker), exists(broker)))
                .as("the schema and the topic exist")
                .containsOnly(true);
        assertThat(delivered(broker, unserved)).containsExactly(0);
    }

    private boolean hasSchema(RunningBroker broker) throws Exception {
        return broker.broker()
                        .getSchemaRegistryService()
                        .getSchema(TopicName.get(unserved).getSchemaName())
                        .get()
                != null;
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
