package io.ackrecovery.lines.skips;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.log.bookkeeper.BookieDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A broker that may skip lost data neither skips nor stops at entries that have an intact copy. */
@Tag("I14")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class AutoSkipWithCopyIT {
    private static final String TOPIC = "persistent://public/default/intact";
    private static final int RECORDS = 400;

    @AutoClose
    private static BrokerCluster cluster;

    private static RunningBroker broker;
    private static int subscriptions;

    private record Log(String subscription, long ledger, int records) {}

    @BeforeAll
    static void start() throws Exception {
        cluster = BrokerCluster.withProductionQueues(2);
        // All ledgers with one copy are on bookie 0.
        cluster.stopBookie(1);
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            conf.setAutoSkipNonRecoverableData(true);
            conf.setNumTransactionReplayThreadPoolSize(8);
            conf.setBookkeeperClientTimeoutInSeconds(2);
            Properties settings = conf.getProperties();
            settings.setProperty("ackRecoveryStoreReadTimeout", "2s");
            settings.setProperty("ackRecoveryStoreSuspectAfter", "4");
            settings.setProperty("ackRecoverySupervisorStalledAfter", "100ms");
            settings.setProperty("ackRecoverySupervisorBackoffMax", "200ms");
            settings.setProperty("ackRecoverySupervisorOutageProbeInterval", "100ms");
        });
        broker.broker().getAdminClient().topics().createNonPartitionedTopic(TOPIC);
        broker.loaded(TOPIC).checkIfTransactionBufferRecoverCompletely().get();
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
    }

    @Test
    void aStuckReadThreadHoldsUpOnlyItsOwnLedgers() throws Exception {
        List<Log> hanging;
        try (BookieDisk disk = new BookieDisk(cluster.bookies().get(0))) {
            Executor stuck = disk.readThreadOf(0);
            hanging = write(4, 100, ledger -> disk.readThreadOf(ledger).equals(stuck));
            List<Log> others =
                    write(8, RECORDS, ledger -> !disk.readThreadOf(ledger).equals(stuck));
            disk.block(stuck);
            load(hanging);
            // Each timeout shrinks the bookie's window.
            awaitAttemptOrStop(hanging.get(0), 3);

            load(others);

            for (Log log : others) {
                assertComplete(log);
            }
            for (Log log : others) {
                assertThat(recovery(log).get().get("attempts").asInt()).isOne();
            }
        }
        for (Log log : hanging) {
            assertComplete(log);
        }
    }

    @Test
    void aCorruptCopyIsNoLossWhileTheOtherCopyIsAway() throws Exception {
        try (BookieDisk disk = new BookieDisk(cluster.bookies().get(0))) {
            Log log = writeToBothBookies();
            disk.corrupt(log.ledger(), RECORDS / 2);

            load(List.of(log));
            awaitAttemptOrStop(log, 8);
            assertThat(recovery(log).get().toString())
                    .contains("LogUnavailable")
                    .doesNotContain("DigestMismatch");

            cluster.startBookie(1);
            assertComplete(log);
        } finally {
            cluster.stopBookie(1);
        }
    }

    private static Log writeToBothBookies() throws Exception {
        cluster.startBookie(1);
        BrokerCluster.setCopies(broker.broker().getConfiguration(), 2);
        try {
            return Awaitility.await()
                    .atMost(Pause.TIMEOUT)
                    // The broker's client has to notice the bookie first.
                    .ignoreExceptionsInstanceOf(ManagedLedgerException.class)
                    .until(() -> write(RECORDS), written -> true);
        } finally {
            BrokerCluster.setCopies(broker.broker().getConfiguration(), 1);
            cluster.stopBookie(1);
        }
    }

    /** Writes logs until so many have a suitable ledger. */
    private static List<Log> write(int count, int records, LongPredicate isSuitable) throws Exception {
        List<Log> logs = new ArrayList<>();
        while (logs.size() < count) {
            Log log = write(records);
            if (isSuitable.test(log.ledger())) {
                logs.add(log);
            }
        }
        return logs;
    }

    private static Log write(int records) throws Exception {
        String subscription = "sub-" + subscriptions++;
        long ledger = SubscriptionLogs.write(broker.broker(), TOPIC, subscription, records + 1, Acks.distinct(records))
                .get(0)
                .getLedgerId();
        return new Log(subscription, ledger, records);
    }

    private static void load(List<Log> logs) throws Exception {
        for (Log log : logs) {
            broker.loaded(TOPIC)
                    .createSubscription(log.subscription(), InitialPosition.Earliest, false, null)
                    .get();
        }
    }

    private static void awaitAttemptOrStop(Log log, int attempt) {
        Awaitility.await().atMost(Pause.TIMEOUT).untilAsserted(() -> {
            JsonNode status = recovery(log).get();
            if (!status.path("phase").asText().equals("stopped")) {
                assertThat(status.path("attempts").asInt()).isGreaterThanOrEqualTo(attempt);
            }
        });
    }

    private static void assertComplete(Log log) throws Exception {
        PendingAckHandleImpl handle = (PendingAckHandleImpl)
                broker.loaded(TOPIC).getSubscription(log.subscription()).getPendingAckHandle();
        handle.pendingAckHandleFuture().get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        JsonNode status = recovery(log).awaitRecovered();
        assertThat(status.get("gaps")).as("%s", status).isEmpty();
        assertThat(handle.getIndividualAckPositions()).hasSize(log.records());
    }

    private static RecoveryResource recovery(Log log) {
        return new RecoveryResource(broker, SubscriptionLogs.name(TOPIC, log.subscription()));
    }
}
