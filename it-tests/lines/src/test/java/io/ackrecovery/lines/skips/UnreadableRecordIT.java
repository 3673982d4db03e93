package io.ackrecovery.lines.skips;

import static io.ackrecovery.lines.fixtures.DiagnosisResource.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.log.bookkeeper.BookieDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Running bookies have each lost a few entries: records of pending-ack logs, and the last message of an idle topic. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class UnreadableRecordIT {

    private static final String ORDERS = "persistent://public/default/orders";
    private static final String PAYMENTS = "persistent://public/default/payments";
    private static final String IDLE = "persistent://public/default/idle";
    private static final int MESSAGES = 35;

    @Test
    void aRepairThatRefusesNamesTheSkipThatWorks(@TempDir Path folder) throws Exception {
        List<BookieDisk> disks = new ArrayList<>();
        try (BrokerCluster cluster = new BrokerCluster(3);
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    BrokerCluster.serveApi(conf);
                    BrokerCluster.setCopies(conf, 2);
                    conf.setManagedLedgerCacheSizeMB(0);
                    conf.setBrokerDeleteInactiveTopicsEnabled(false);
                    conf.getProperties().setProperty("ackRecoveryStoreSuspectAfter", "2");
                })) {
            OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
            long records = writeLedgerOfOneRecord(broker);
            long single = writeLog(broker, PAYMENTS);
            broker.client().subscribe(IDLE).close();
            broker.client().produce(IDLE, 3);
            long open = Collections.max(broker.ledgersOf(IDLE));
            for (BookieServer bookie : cluster.bookies()) {
                BookieDisk disk = new BookieDisk(bookie);
                disks.add(disk);
                disk.makeUnreadable(records, 0);
                disk.makeUnreadable(single, 4);
                disk.makeUnreadable(open, 2);
                disk.makeUnreadable(open, -1);
            }
            broker.broker().getAdminClient().topics().getSubscriptions(ORDERS);
            broker.broker().getAdminClient().topics().getSubscriptions(PAYMENTS);

            DiagnosisResource diagnosis = new DiagnosisResource(broker);
            diagnosis.ofCluster("recovery_stopped", "EntryLost", "read error");
            List<String> printed =
                    commands(diagnosis.ofCluster("storage_unavailable", "stays unavailable", "read error"));
            assertThat(printed)
                    .anyMatch(command -> command.contains("skip --unavailable --topic " + ORDERS))
                    .anyMatch(command -> command.contains("skip --topic " + PAYMENTS));
            List<String> steps = printed.subList(1, printed.size());
            String ofAll = "pulsar-admin ack-recovery repair --bookies " + String.join(",", cluster.bookieIds());
            assertThat(printed.get(0)).contains(" repair ");
            assertThat(shell.pasteRefused(ofAll))
                    .containsSubsequence(steps)
                    .contains("open ledger " + open, "unload it");

            for (String step : steps) {
                shell.paste(step);
            }
            assertThat(delivered(broker, ORDERS)).containsExactly(0);
            assertThat(delivered(broker, PAYMENTS)).containsExactly(0);

            broker.unload(IDLE);
            assertThat(shell.run(ofAll).output()).doesNotContain("open ledger " + open);
        } finally {
            for (BookieDisk disk : disks) {
                disk.close();
            }
        }
    }

    /** No other entry of that ledger shows that its bookies work, so the recovery keeps retrying. */
    private static long writeLedgerOfOneRecord(RunningBroker broker) throws Exception {
        Transaction transaction = broker.client().begin();
        try (Consumer<Integer> consumer = broker.client().subscribe(ORDERS)) {
            broker.client().produce(ORDERS, 2);
            TransactionClient.ack(
                    consumer,
                    transaction,
                    TransactionClient.receive(consumer, 2).subList(1, 2));
        }
        long ledger = broker.ledgersOfLog(ORDERS).get(0);
        broker.unload(ORDERS);
        broker.client().subscribe(ORDERS).close();
        TransactionClient.commit(transaction);
        broker.unload(ORDERS);
        return ledger;
    }

    /** Acknowledges all messages but the first, unloads the topic, and returns a full ledger of its log. */
    private static long writeLog(RunningBroker broker, String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, MESSAGES);
            Transaction transaction = broker.client().begin();
            TransactionClient.ack(
                    consumer,
                    transaction,
                    TransactionClient.receive(consumer, MESSAGES).subList(1, MESSAGES));
            TransactionClient.commit(transaction);
        }
        long ledger = broker.ledgersOfLog(topic).get(1);
        broker.unload(topic);
        return ledger;
    }

    private static List<Integer> delivered(RunningBroker broker, String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }
}
