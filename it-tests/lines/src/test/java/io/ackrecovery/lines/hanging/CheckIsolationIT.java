package io.ackrecovery.lines.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Metrics;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The check for hanging transactions waits for no topic, and disturbs none. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class CheckIsolationIT {

    private static final String PREFIX = "persistent://public/default/";
    private static final Duration HOUR = Duration.ofHours(1);

    private static BrokerCluster cluster;
    private static RunningBroker broker;

    private final HangingCases cases = new HangingCases(broker);
    private final HangingResource api = new HangingResource(broker);

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            HangingResource.configure(conf);
            conf.setManagedLedgerMaxEntriesPerLedger(1000);
        });
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
        cluster.close();
    }

    @ParameterizedTest(name = "in the subscription: {0}")
    @ValueSource(booleans = {true, false})
    void aStuckLockIsNamedAndBlocksNoOtherTopic(boolean inSubscription) throws Exception {
        String stuck = PREFIX + "stuck-" + inSubscription;
        String other = PREFIX + "other-" + inSubscription;
        Transaction held = inSubscription ? broker.client().begin() : cases.send(stuck, HOUR);
        if (inSubscription) {
            cases.acknowledge(stuck, held);
        }
        TxnID late = cases.sendAfterCommit(other);
        Object lock = inSubscription
                ? broker.subscription(stuck).getPendingAckHandle()
                : broker.loaded(stuck).getTransactionBuffer();

        try (LogLines lines = new LogLines()) {
            synchronized (lock) {
                Coordinators.of(broker.broker()).commit(held.getTxnID());
                JsonNode look = api.look();

                assertThat(look.get("notExamined").toString()).contains(stuck + " is stuck");
                assertThat(look.findValuesAsText("transaction"))
                        .contains(late.toString(), held.getTxnID().toString());
                assertThat(api.send(held.getTxnID(), "commit"))
                        .startsWith("409")
                        .contains(stuck + " is stuck");
                assertThat(api.send(late, "commit")).startsWith("200");
                api.awaitEnded(late);
                Pause.until(() -> lines.at(Level.WARN).toString().contains(stuck + " is stuck"));
            }
            assertThat(lines.at(Level.WARN))
                    .filteredOn(line -> line.contains("is stuck"))
                    .hasSize(1);
        }
        assertThat(api.send(held.getTxnID(), "commit")).startsWith("200");
        assertThat(Metrics.ofPlugin(broker.broker().getWebServiceAddress()))
                .containsKey("ack_recovery_hanging_check_delay_seconds");
    }

    @Test
    void aSearchForAMarkerLogsNothingPerEntry() throws Exception {
        String topic = PREFIX + "long-log";
        TransactionClient client = broker.client();
        Transaction open = client.begin();
        Transaction ended = client.begin();
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            client.produce(topic, 303);
            TransactionClient.ack(consumer, open, 1);
            TransactionClient.ack(consumer, ended, 1);
            client.end(ended.getTxnID(), true);
            TransactionClient.ack(consumer, open, 300);
            try (LogLines lines = LogLines.withBroker()) {
                TransactionClient.ack(consumer, ended, 1);

                assertThat(api.look().toString()).contains("commit_marker", "acks_late");
                assertThat(lines.at(Level.WARN)).hasSizeLessThan(10);
            }
        }
    }

    @Test
    void aLogHasTheSettingsThatPulsarsOwnProviderGivesIt() throws Exception {
        assertThat(settingsOfLog(PREFIX + "ours"))
                .isEqualTo(broker.withStockStores(() -> settingsOfLog(PREFIX + "stock")));
    }

    /** All that are numbers or switches. */
    private Map<String, Object> settingsOfLog(String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        cases.acknowledge(topic, transaction);
        ManagedLedgerConfig config =
                broker.cursorOfLog(topic).getManagedLedger().getConfig();
        TransactionClient.abort(transaction);
        Map<String, Object> settings = new TreeMap<>();
        for (Method getter : ManagedLedgerConfig.class.getMethods()) {
            if (getter.getName().matches("(get|is)[A-Z].*")
                    && getter.getParameterCount() == 0
                    && getter.getReturnType().isPrimitive()) {
                settings.put(getter.getName(), getter.invoke(config));
            }
        }
        // The plug-in stores each trim of a log at once.
        settings.remove("getThrottleMarkDelete");
        return settings;
    }
}
