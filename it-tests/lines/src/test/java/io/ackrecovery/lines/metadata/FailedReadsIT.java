package io.ackrecovery.lines.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.it.support.ZooKeeperRelay;
import io.ackrecovery.lines.fixtures.LostLedger;
import io.ackrecovery.lines.fixtures.Namesake;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A read of the metadata store fails during a load or a request, and the traffic goes on without a person. Each test
 * repeats its steps, and fails another of their reads each time, until none is left. So it also finds reads that are
 * added later.
 */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class FailedReadsIT {
    private static final String TOPICS = "persistent://public/default/";

    /**
     * Our own nodes, and all that is stored about managed ledgers, cursors, ledgers and the cookies of bookies. Only Pulsar
     * reads the cursor of the subscription under test, and Pulsar 5 fails a commit if that read fails.
     */
    private static final Pattern MAY_BE_OURS =
            Pattern.compile("/ack-recovery.*|/managed-ledgers/(?!.*\\d-eu/sub$).*|/ledgers/(cookies.*|[\\d/]+L\\d+)");

    /** For steps whose other reads are those of a load. */
    private static final Pattern KEPT_OPEN = Pattern.compile("/ack-recovery/kept-open/.*");

    private static final Pattern OF_LEFTOVERS = Pattern.compile("/ack-recovery/(kept-open|decisions)/.*");

    private static final ZooKeeperRelay RELAY = new ZooKeeperRelay();

    private static BrokerCluster cluster;
    private static RunningBroker broker;
    private static TransactionClient client;
    private static MetadataStore store;
    private static int runs;

    private interface Scenario {
        /** Prepares a run with a new number, and returns the steps in which a read fails. */
        RunningBroker.Steps prepare(int run) throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = BrokerCluster.withoutGarbageCollection(1);
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            RELAY.configure(conf);
            BrokerCluster.keepMessages(conf);
            BrokerCluster.keepIdleLogsClosed(conf);
            conf.setMetadataStoreBatchingEnabled(false);
            conf.setBrokerDeleteInactiveTopicsEnabled(false);
            conf.getProperties().setProperty("ackRecoverySupervisorBackoffMin", "10ms");
            conf.getProperties().setProperty("ackRecoveryBrokerConflictCheckInterval", "100ms");
        });
        client = broker.client();
        store = broker.broker().getLocalMetadataStore();
        // The plug-in reads below these only if they exist.
        for (String root : List.of("losses", "forgotten", "decisions", "approvals")) {
            store.put("/ack-recovery/" + root, new byte[0], Optional.empty()).get();
        }
        // Creates the system topics.
        LostLedger.writeHealthy(broker);
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
        RELAY.close();
        cluster.close();
    }

    @Test
    void theConnectionBreaksAtTheLookForANamesake() throws Exception {
        RunningBroker.Steps acknowledge = firstAcknowledgement(TOPICS + "broken-eu");
        broker.clearMetadataCaches();
        CompletableFuture<String> broken = RELAY.breakAtRead(path -> path.endsWith("/broken/eu-sub"));

        acknowledge.run();

        assertThat(broken).isCompleted();
    }

    @Test
    void theFirstAcknowledgementOfASubscription() throws Exception {
        assertThat(failEachRead(run -> firstAcknowledgement(TOPICS + "first" + run + "-eu")))
                .anyMatch(path -> path.endsWith("/eu-sub"))
                .anyMatch(path -> path.startsWith("/ack-recovery/losses/"));
    }

    private static RunningBroker.Steps firstAcknowledgement(String topic) throws Exception {
        Consumer<Integer> consumer = client.subscribe(topic);
        client.produce(topic, 1);
        List<Message<Integer>> received = TransactionClient.receive(consumer, 1);
        Transaction transaction = client.begin();
        return () -> {
            TransactionClient.ack(consumer, transaction, received);
            TransactionClient.commit(transaction);
            consumer.close();
        };
    }

    @Test
    void theLoadOfATopicAndItsSubscription() throws Exception {
        List<String> failed = failEachRead(run -> {
            Namesake subscription = Namesake.first(broker, TOPICS + "load" + run);
            Transaction open = subscription.acknowledge(client.begin());
            client.produce(subscription.topic(), 1, 1);
            client.produce(subscription.topic(), open, 2, 1);
            broker.unload(subscription.topic());
            return () -> {
                load(subscription.topic());
                try (Consumer<Integer> consumer = subscription.subscribe()) {
                    assertThat(client.deliveredBefore(consumer, 1)).isEmpty();
                    TransactionClient.commit(open);
                    assertThat(client.deliveredBefore(consumer, 2)).isEmpty();
                }
            };
        });

        assertThat(failed).contains("/ack-recovery/losses");
        assertThat(failed)
                .as("one look for the namesake")
                .filteredOn(path -> path.endsWith("/eu-sub"))
                .hasSize(1);
    }

    @Test
    void theLoadOfAnIdleLogAndItsNextAcknowledgement() throws Exception {
        List<String> failed = failEachRead(run -> {
            Namesake subscription = Namesake.first(broker, TOPICS + "idle" + run);
            TransactionClient.commit(subscription.acknowledge(client.begin()));
            broker.unload(subscription.topic());
            return () -> {
                load(subscription.topic());
                TransactionClient.commit(subscription.acknowledge(client.begin()));
            };
        });

        assertThat(failed).anyMatch(path -> path.endsWith("/__pending_ack_state"));
    }

    @Test
    void theLoadOfASubscriptionThatIsRefusedItsLog() throws Exception {
        Namesake owner = Namesake.first(broker, TOPICS + "shared");
        Namesake refused = Namesake.second(broker, TOPICS + "shared");
        for (Namesake each : List.of(owner, refused)) {
            broker.withStockStores(() -> each.acknowledge(client.begin()));
            broker.unload(each.topic());
        }
        owner.subscribe().close();

        List<String> failed = failEachRead(run -> {
            broker.unload(refused.topic());
            return () -> {
                load(refused.topic());
                refused.subscribe().close();
                assertThat(heldBy(refused)).isOne();
            };
        });

        assertThat(failed).anyMatch(path -> path.endsWith("/shared-eu/sub"));
    }

    @Test
    void theLoadOfACoordinator() throws Exception {
        Coordinators coordinators = Coordinators.of(broker.broker());
        List<String> failed = failEachRead(run -> {
            long id = 100L + run;
            coordinators.load(id);
            TxnID open = coordinators.begin(id);
            coordinators.unload(id);
            return () -> {
                coordinators.loadEventually(id);
                coordinators.commit(open);
            };
        });

        assertThat(failed).contains("/ack-recovery/forgotten").anyMatch(path -> path.contains("/decisions"));
        assertThat(below(failed, "kept-open")).as("the sync and the read").hasSize(2);
        assertThat(below(failed, "used-ledgers"))
                .as("at the load and at the first append")
                .hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void theLoadOfACoordinatorWhoseCounterMustPassAStoredDecision() throws Exception {
        Coordinators coordinators = Coordinators.of(broker.broker());
        long decided = 5;
        List<String> failed = failEachRead(KEPT_OPEN, run -> {
            long id = 100L + run;
            store.put("/ack-recovery/decisions/" + id + "-" + decided, "ABORT".getBytes(UTF_8), Optional.empty())
                    .get();
            return () -> {
                coordinators.loadEventually(id);
                assertThat(coordinators.begin(id).getLeastSigBits()).isGreaterThan(decided);
            };
        });

        assertThat(failed)
                .as("the sync, the read, and the read before the write")
                .hasSizeGreaterThanOrEqualTo(3);
        for (String path : failed) {
            assertThat(store.get(path).get()).as(path).isPresent();
        }
    }

    @Test
    void theAbortOfATransactionThatALowWaterMarkHasPassed() throws Exception {
        List<String> failed = failEachRead(run -> {
            String topic = TOPICS + "leftover" + run;
            client.subscribe(topic).close();
            TxnID left =
                    new HangingCases(broker).send(topic, Duration.ofHours(1)).getTxnID();
            Transaction next = client.begin();
            client.produce(topic, next, 5, 1);
            TxnID id = next.getTxnID();
            return () -> {
                broker.loaded(topic)
                        .getTransactionBuffer()
                        .commitTxn(id, left.getLeastSigBits())
                        .get();
                try (Consumer<Integer> consumer = client.subscribe(topic)) {
                    assertThat(client.deliveredBefore(consumer, 5)).doesNotContain(0);
                }
            };
        });

        assertReadsOfALeftover(failed);
    }

    @Test
    void theReleaseOfAcknowledgementsThatALowWaterMarkHasPassed() throws Exception {
        assertReadsOfALeftover(failEachRead(OF_LEFTOVERS, run -> {
            DirectSubscription orders = new DirectSubscription(broker, "passed" + run, 3, 1);
            TxnID left = orders.acknowledgeEach(0, 1);
            TxnID next = orders.acknowledgeEach(1, 2);
            return () -> {
                orders.subscription()
                        .endTxn(0, next.getLeastSigBits(), TxnAction.COMMIT_VALUE, left.getLeastSigBits())
                        .get();
                Pause.until(() -> orders.subscription().getPositionInPendingAck(orders.entry(0)) == null);
                assertThat(orders.delivered()).containsExactly(0, 2);
            };
        }));
    }

    @Test
    void theReleaseOfAnEndedHolder() throws Exception {
        assertReadsOfALeftover(failEachRead(OF_LEFTOVERS, run -> {
            DirectSubscription orders = new DirectSubscription(broker, "holder" + run, 3, 1);
            Transaction ended = client.begin();
            TransactionClient.abort(ended);
            orders.requestUpTo(ended.getTxnID(), 0).get();
            TxnID next = orders.begin();
            return () -> {
                Pause.until(() -> orders.requestUpTo(next, 1)
                        .handle((accepted, conflict) -> conflict == null)
                        .get());
                orders.commit(next);
                assertThat(orders.delivered()).containsExactly(2);
            };
        }));
    }

    @Test
    void theReleaseOfAnEndedTransactionInASubscriptionThatIsRefusedItsLog() throws Exception {
        Namesake owner = Namesake.first(broker, TOPICS + "ended");
        Namesake refused = Namesake.second(broker, TOPICS + "ended");
        // The owner claims the log. If it stayed loaded, it would record the end.
        TransactionClient.commit(owner.acknowledge(client.begin()));
        broker.unload(owner.topic());
        Transaction ended = broker.withStockStores(() -> refused.acknowledge(client.begin()));
        broker.unload(refused.topic());
        TransactionClient.abort(ended);

        assertReadsOfALeftover(failEachRead(OF_LEFTOVERS, run -> {
            broker.unload(refused.topic());
            return () -> {
                refused.subscribe().close();
                Pause.until(() -> heldBy(refused) == 0);
            };
        }));
    }

    private static void assertReadsOfALeftover(List<String> failed) {
        assertThat(below(failed, "decisions")).isNotEmpty();
        assertThat(below(failed, "kept-open")).as("the sync and the read").hasSizeGreaterThanOrEqualTo(2);
    }

    private static List<String> below(List<String> paths, String root) {
        return paths.stream()
                .filter(path -> path.startsWith("/ack-recovery/" + root + "/"))
                .toList();
    }

    private static long heldBy(Namesake namesake) {
        return broker.loaded(namesake.topic())
                .getSubscription(namesake.name())
                .getTransactionPendingAckStats(false)
                .ongoingTxnSize;
    }

    /** Pulsar's own reads of the topic can fail its load, which a client then repeats. */
    private static void load(String topic) {
        Pause.until(() -> broker.broker()
                .getBrokerService()
                .getTopic(topic, false)
                .handle((loaded, failure) -> failure == null && loaded.isPresent())
                .get());
    }

    private static List<String> failEachRead(Scenario scenario) throws Exception {
        return failEachRead(MAY_BE_OURS, scenario);
    }

    /** Returns the paths of the failed reads. */
    private static List<String> failEachRead(Pattern among, Scenario scenario) throws Exception {
        List<String> paths = new ArrayList<>();
        Set<String> tried = ConcurrentHashMap.newKeySet();
        while (true) {
            RunningBroker.Steps steps = scenario.prepare(runs++);
            broker.clearMetadataCaches();
            Multiset<String> seen = ConcurrentHashMultiset.create();
            CompletableFuture<String> failed = RELAY.failRead(path -> {
                // Parallel reads change their order, so each path is counted by itself, without the numbers of the run.
                String kind = path.replaceAll("\\d+", "");
                return among.matcher(path).matches() && tried.add(kind + " " + seen.add(kind, 1));
            });
            try {
                steps.run();
            } catch (Exception | AssertionError stalled) {
                throw new AssertionError(
                        "after the failed read of " + failed.getNow("nothing") + ", and before it " + paths, stalled);
            } finally {
                failed.cancel(false);
            }
            if (failed.isCancelled()) {
                return paths;
            }
            paths.add(failed.get());
        }
    }
}
