package io.ackrecovery.lines.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.ackrecovery.it.support.BookieLoad;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.util.FutureUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One look decides a large incident, and does not read a log again for each transaction. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class ManyHangingIT {

    private static final String SENT = "persistent://public/default/sent";
    private static final String ACKNOWLEDGED = "persistent://public/default/acknowledged";
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int SENDERS = 500;
    private static final int ACKNOWLEDGERS = 30;

    private static final int COMMITS_AT_ONCE = 50;

    /** Reaches the commit of a sender from its own late message, but most commits not from the last one. */
    private static final int SEARCHED = SENDERS + 2 * COMMITS_AT_ONCE;

    @TempDir
    private Path folder;

    @Test
    void decidesEachTransactionByItsOwnMarker() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, ManyHangingIT::configure)) {
            TransactionClient client = broker.client();
            Map<String, String> expected = new HashMap<>();
            // Keeps the low-water mark down, at which the topic would refuse a late message.
            client.begin(HOUR);
            List<Transaction> senders = begin(client, SENDERS);
            List<Transaction> acknowledgers = begin(client, ACKNOWLEDGERS);
            Transaction foreign = client.begin(HOUR);
            client.subscribe(SENT).close();
            try (Producer<Integer> producer = client.producer(SENT);
                    Consumer<Integer> consumer = client.subscribe(ACKNOWLEDGED)) {
                client.produce(ACKNOWLEDGED, 2 * ACKNOWLEDGERS);
                send(producer, List.of(foreign));
                TxnID foreignId = new HangingCases(broker).failOver(foreign, 0, 1_000_000);
                send(producer, senders);
                acknowledge(consumer, acknowledgers);
                List<TxnID> committed = Stream.concat(senders.stream(), acknowledgers.stream())
                        .map(Transaction::getTxnID)
                        .toList();
                for (List<TxnID> some : Lists.partition(committed, COMMITS_AT_ONCE)) {
                    FutureUtil.waitForAll(some.stream()
                                    .map(client.coordinators()::commitAsync)
                                    .toList())
                            .get(1, TimeUnit.MINUTES);
                }
                committed.forEach(id -> expected.put(id.toString(), "commit"));
                send(producer, senders);
                acknowledge(consumer, acknowledgers);
                // So far from the others that it has a read to itself.
                FutureUtil.waitForAll(IntStream.rangeClosed(0, SEARCHED)
                                .mapToObj(producer::sendAsync)
                                .toList())
                        .get(1, TimeUnit.MINUTES);
                send(producer, List.of(foreign));
                expected.put(foreignId.toString(), "undecided");
            }
            BookieLoad load = new BookieLoad();
            for (BookieServer bookie : cluster.bookies()) {
                load.attach(bookie);
            }

            JsonNode report = new HangingResource(broker).look();

            Map<String, String> outcomes = new HashMap<>();
            report.get("transactions")
                    .forEach(each -> outcomes.put(
                            each.get("transaction").asText(),
                            each.get("outcome").asText()));
            assertThat(Maps.difference(expected, outcomes)).hasToString("equal");
            assertThat(report.get("pending").asInt()).isZero();
            ManagedLedger log = broker.loaded(SENT).getManagedLedger();
            assertThat(log.getLedgersInfo().keySet().stream()
                            .mapToLong(load::reads)
                            .sum())
                    .isBetween((long) SENDERS, 3 * log.getNumberOfEntries());
            assertThat(new OperatorShell(folder, broker.broker().getWebServiceAddress())
                            .paste("pulsar-admin ack-recovery find-hanging"))
                    .containsOnlyOnce("--abort")
                    .doesNotContain("Not examined yet");
        }
    }

    private static List<Transaction> begin(TransactionClient client, int count) throws Exception {
        List<Transaction> begun = new ArrayList<>();
        while (begun.size() < count) {
            begun.add(client.begin(HOUR));
        }
        return begun;
    }

    private static void send(Producer<Integer> producer, List<Transaction> transactions) throws Exception {
        FutureUtil.waitForAll(transactions.stream()
                        .map(each -> producer.newMessage(each).value(0).sendAsync())
                        .toList())
                .get(1, TimeUnit.MINUTES);
    }

    private static void acknowledge(Consumer<Integer> consumer, List<Transaction> transactions) throws Exception {
        List<Message<Integer>> messages = TransactionClient.receive(consumer, transactions.size());
        for (int i = 0; i < transactions.size(); i++) {
            TransactionClient.ack(consumer, transactions.get(i), messages.subList(i, i + 1));
        }
    }

    private static void configure(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        conf.setManagedLedgerMaxEntriesPerLedger(300);
        conf.getProperties().setProperty("ackRecoveryHangingEnabled", "false");
        conf.getProperties().setProperty("ackRecoveryHangingMaxSearchEntries", String.valueOf(SEARCHED));
    }
}
