package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Short, long and abandoned transactions on two brokers, with unloads, are never reported as hanging. Runs for {@code
 * -Dackrecovery.it.healthy=PT10M}, with a check that is more frequent and less patient than by default.
 */
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("weekly")
class HealthyTrafficIT {

    private static final Duration DURATION = Duration.parse(System.getProperty("ackrecovery.it.healthy", "PT25S"));
    private static final Duration PACE = Duration.ofMillis(500);
    private static final Duration ABANDONED_AFTER = Duration.ofSeconds(15);
    private static final List<String> NAMESPACES = List.of("persistent://public/default/", "persistent://public/far/");
    private static final int LONG_TRANSACTIONS = 8;

    @Test
    void nothingIsReported() throws Exception {
        try (LogLines lines = new LogLines();
                BrokerCluster cluster = new BrokerCluster();
                RunningBroker near = cluster.run(BrokerCluster.OURS, HealthyTrafficIT::configure);
                RunningBroker far = cluster.run(BrokerCluster.OURS, HealthyTrafficIT::configure)) {
            HangingCases.own(near.broker(), "public/default");
            far.broker().getAdminClient().namespaces().createNamespace("public/far");
            HangingCases.own(far.broker(), "public/far");
            Transaction throughout = near.client().begin();
            use(near, throughout, "throughout");

            Deque<Transaction> running = new ArrayDeque<>();
            Instant end = Instant.now().plus(DURATION);
            for (int step = 0; Instant.now().isBefore(end); step++) {
                step(near, running, step);
                Pause.of(PACE);
            }
            TransactionClient.commit(throughout);

            for (RunningBroker broker : List.of(near, far)) {
                JsonNode last = new HangingResource(broker)
                        .awaitReport(report ->
                                Instant.parse(report.get("checkedAt").asText()).isAfter(end));
                assertThat(last.get("transactions")).isEmpty();
            }
            assertThat(lines.at(Level.WARN)).noneMatch(line -> line.contains("hanging"));
        }
    }

    private static void step(RunningBroker near, Deque<Transaction> running, int step) throws Exception {
        Transaction transaction = step % 10 == 1
                ? near.client().begin(ABANDONED_AFTER)
                : near.client().begin();
        use(near, transaction, "traffic");
        switch (step % 10) {
            case 0 -> running.add(transaction);
            case 1 -> near.unload(NAMESPACES.get(step / 10 % 2) + "traffic-in");
            case 2, 3 -> TransactionClient.abort(transaction);
            default -> TransactionClient.commit(transaction);
        }
        if (running.size() > LONG_TRANSACTIONS) {
            TransactionClient.commit(running.remove());
        }
        if (step % 7 == 0) {
            near.unload(NAMESPACES.get(step % 2) + "traffic-out");
        }
        if (step % 50 == 15) {
            Coordinators.of(near.broker()).unload(0);
        }
    }

    /** Acknowledges and sends a message on each broker. */
    private static void use(RunningBroker broker, Transaction transaction, String name) throws Exception {
        for (String namespace : NAMESPACES) {
            try (Consumer<Integer> consumer = broker.client().subscribe(namespace + name + "-in")) {
                broker.client().produce(consumer.getTopic(), 1);
                TransactionClient.ack(consumer, transaction, 1);
            }
            broker.client().produce(namespace + name + "-out", transaction, 0, 1);
        }
    }

    private static void configure(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        BrokerCluster.keepMessages(conf);
        conf.setManagedLedgerMaxEntriesPerLedger(1000);
        conf.getProperties().setProperty("ackRecoveryHangingInterval", "1s");
        conf.getProperties().setProperty("ackRecoveryHangingMinAge", "10s");
    }
}
