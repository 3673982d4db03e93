package io.ackrecovery.lines;

import static io.ackrecovery.lines.Payments.ORDERS;
import static io.ackrecovery.lines.Payments.RESULTS;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.Topics;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.policies.data.ManagedLedgerInternalStats;
import org.jspecify.annotations.Nullable;

/** A payment pipeline whose two brokers are killed within its transactions, and lose a ledger of each kind. Blocking. */
final class CrashedPipeline {

    /** The subscription of the results. */
    static final String BOOKS = "books";

    static final String COORDINATOR =
            SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN.getPartition(0).toString();

    private static final List<String> UNTIL_THE_CRASH = List.of(
            "managedLedgerMaxEntriesPerLedger=" + BrokerCluster.ENTRIES_PER_LEDGER,
            "managedLedgerMinLedgerRolloverTimeMinutes=0",
            // As if the crash came within a second: only the pending-ack log has the acknowledgements.
            "managedLedgerDefaultMarkDeleteRateLimit=0.0001",
            "managedLedgerCursorPositionFlushSeconds=3600",
            "metadataStoreSessionTimeoutMillis=300000");

    private final Path folder;
    private final Payments.Log log;
    private final BrokerCluster cluster;
    private @Nullable TwoBrokers brokers;
    private List<Integer> nearLostAcknowledgements = List.of();

    CrashedPipeline(Path folder, Payments.Log log) throws Exception {
        this.folder = folder;
        this.log = log;
        cluster = BrokerCluster.withoutGarbageCollection(1);
        try (RunningBroker first = cluster.runWithoutClient(BrokerCluster.OURS, conf -> {})) {
            first.broker().getAdminClient().namespaces().createNamespace("public/far", Set.of("it"));
        }
    }

    /** Returns the new brokers, when the recoveries of the coordinator, the results and the orders have stopped. */
    TwoBrokers crash() throws Exception {
        return restartWithout(runUntilTheCrash());
    }

    /** The paid orders that can come again. */
    List<Integer> nearLostAcknowledgements() {
        return nearLostAcknowledgements;
    }

    void stop() throws Exception {
        if (brokers == null) {
            cluster.close();
        } else {
            brokers.stop();
        }
    }

    /** Returns a ledger of each kind. */
    private List<Long> runUntilTheCrash() throws Exception {
        try (BrokerProcess near = BrokerProcess.start(cluster, folder.resolve("near"), UNTIL_THE_CRASH);
                BrokerProcess far = BrokerProcess.start(cluster, folder.resolve("far"), UNTIL_THE_CRASH)) {
            near.own(COORDINATOR, RESULTS);
            far.own(ORDERS);
            PulsarAdmin admin = near.admin();
            admin.topics().createSubscription(RESULTS, BOOKS, MessageId.earliest);
            try (TransactionClient client = new TransactionClient(near.serviceUrl(), Pause.TIMEOUT)) {
                Payments payments = new Payments(client, TransactionClient.SUBSCRIPTION, log);
                pay(payments, 3);
                // While it is open, Pulsar trims no log, and every replay of the results begins here.
                payments.order();
                payments.prepare(payments.receive());
                pay(payments, 8);
                long ofResults = lastLedger(admin.topics().getInternalStats(RESULTS));
                pay(payments, 12);
                // Each order has at least two records, so the current ledger ends within five orders on either side.
                nearLostAcknowledgements =
                        IntStream.range(log.orders - 5, log.orders + 5).boxed().toList();
                long ofAcknowledgements = lastLedger(admin.transactions()
                        .getPendingAckInternalStats(ORDERS, TransactionClient.SUBSCRIPTION, false)
                        .pendingAckLogStats
                        .managedLedgerInternalStats);
                pay(payments, 6);

                payments.order();
                Transaction halfCommitted = payments.prepare(payments.receive());
                payments.order();
                payments.sendResult(payments.receive());
                payments.order();

                // The result gets its commit marker, and the order does not.
                long entries = admin.topics().getInternalStats(RESULTS).entriesAddedCounter;
                far.kill();
                payments.commitWithoutAnswer(halfCommitted);
                Pause.until(() -> admin.topics().getInternalStats(RESULTS).entriesAddedCounter > entries);
                long ofCoordinator = lastLedger(admin.transactions()
                        .getCoordinatorInternalStats(0, false)
                        .transactionLogStats
                        .managedLedgerInternalStats);
                near.kill();
                return List.of(ofResults, ofAcknowledgements, ofCoordinator);
            }
        }
    }

    /** Every fourth order is paid only at its second attempt. */
    private static void pay(Payments payments, int orders) throws Exception {
        for (int i = 0; i < orders; i++) {
            if (payments.order() % 4 == 2) {
                TransactionClient.abort(payments.prepare(payments.receive()));
            }
            payments.pay(payments.receive());
        }
    }

    private static long lastLedger(ManagedLedgerInternalStats stats) {
        return Long.parseLong(stats.lastConfirmedEntry.split(":", -1)[0]);
    }

    private TwoBrokers restartWithout(List<Long> ledgers) throws Exception {
        RunningBroker near = cluster.runWithoutClient(BrokerCluster.OURS, HangingResource::configure);
        for (long ledger : ledgers) {
            near.broker().getBookKeeperClient().deleteLedger(ledger);
        }
        HangingCases.own(near.broker(), "pulsar/system");
        HangingCases.own(near.broker(), "public/default");
        RunningBroker far = cluster.runWithoutClient(BrokerCluster.OURS, HangingResource::configure);
        HangingCases.own(far.broker(), "public/far");
        TwoBrokers both = new TwoBrokers(
                cluster, near, far, new OperatorShell(folder, near.broker().getWebServiceAddress()), folder);
        brokers = both;

        // The loads that clients cause when they reconnect, before the operator stops them.
        var unused = Coordinators.of(near.broker()).connect(0);
        Topics topics = near.broker().getAdminClient().topics();
        topics.getSubscriptions(ORDERS);
        topics.getSubscriptions(RESULTS);
        new DiagnosisResource(near).ofCluster("coordinator_stopped");
        new DiagnosisResource(near).ofCluster("recovery_stopped", "2 recoveries");
        return both;
    }
}
