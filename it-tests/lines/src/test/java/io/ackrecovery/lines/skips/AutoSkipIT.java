package io.ackrecovery.lines.skips;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pulsar's {@code autoSkipNonRecoverableData}. Needs its own cluster, whose metadata store keeps the setting. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("short")
class AutoSkipIT {
    private static final String TOPICS = "persistent://public/default/";
    private static final int MESSAGES = 25;

    private static BrokerCluster cluster;
    private static RunningBroker broker;

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster(2);
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            conf.setAutoSkipNonRecoverableData(true);
            // With one copy on two bookies, a single entry can be lost.
            conf.setManagedLedgerDefaultEnsembleSize(2);
        });
    }

    @AfterAll
    static void stop() throws Exception {
        try {
            broker.close();
        } finally {
            cluster.close();
        }
    }

    /** The loss of the last ledger is met while the log is opened. */
    @ParameterizedTest(name = "ledger {0}")
    @CsvSource({"0, 0, 10", "1, 10, 20", "2, 20, 25"})
    void aLostLedgerIsSkippedAsByAStockBroker(int index, int firstLost, int afterLost) throws Exception {
        String topic = TOPICS + "ledger-" + index;
        String control = topic + "-stock";
        long lost = delete(writeLog(topic).get(index));
        delete(writeLog(control).get(index));
        List<Integer> released = IntStream.range(firstLost, afterLost).boxed().toList();

        assertThat(broker.withStockStores(() -> delivered(control))).isEqualTo(released);
        assertThat(delivered(topic)).isEqualTo(released);
        assertPartial(SubscriptionLogs.name(topic), lost);
    }

    @Test
    void aLostEntryIsSkippedAlone() throws Exception {
        String topic = TOPICS + "entry";
        long ledger = writeLog(topic).get(1);
        LedgerDamage.loseEntry(broker.broker().getBookKeeperClient(), ledger, 4);

        assertThat(delivered(topic)).containsExactly(14);
        assertPartial(SubscriptionLogs.name(topic), ledger);
    }

    @Test
    void aStoppedRecoveryContinuesWhenTheSettingIsSwitchedOn() throws Exception {
        String topic = TOPICS + "stopped";
        long lost = delete(writeLog(topic).get(0));
        setAutoSkip(false);
        try {
            assertThatThrownBy(() -> delivered(topic)).hasMessageContaining("ledger " + lost);
        } finally {
            setAutoSkip(true);
        }

        assertPartial(SubscriptionLogs.name(topic), lost);
        assertThat(delivered(topic)).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
    }

    private static void setAutoSkip(boolean on) throws Exception {
        broker.broker()
                .getAdminClient()
                .brokers()
                .updateDynamicConfiguration("autoSkipNonRecoverableData", Boolean.toString(on));
        Pause.until(() -> broker.broker().getConfiguration().isAutoSkipNonRecoverableData() == on);
    }

    /** An open transaction holds all messages, with one entry each. Returns the three ledgers of the closed log. */
    private static List<Long> writeLog(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, MESSAGES);
            TransactionClient.ack(consumer, broker.client().begin(), MESSAGES);
        }
        List<Long> ledgers = broker.ledgersOfLog(topic);
        broker.unload(topic);
        return ledgers;
    }

    private static long delete(long ledger) throws Exception {
        broker.broker().getBookKeeperClient().deleteLedger(ledger);
        return ledger;
    }

    private static List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    private static void assertPartial(String log, long ledger) {
        JsonNode recovery = new RecoveryResource(broker, log).awaitRecovered();
        assertThat(recovery.get("history").toString()).contains("partial");
        assertThat(recovery.get("gaps")).singleElement().asString().containsAnyOf("ledger " + ledger, ledger + ":");
    }
}
