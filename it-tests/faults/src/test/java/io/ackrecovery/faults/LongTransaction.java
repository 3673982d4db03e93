package io.ackrecovery.faults;

import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.awaitility.core.ConditionTimeoutException;

/** A transaction that is open during all faults, with acknowledgements in several logs. These must be replayed each time their topics are loaded. */
final class LongTransaction {

    private static final Duration TIMEOUT = Duration.ofDays(7);

    private final Callable<TransactionClient> clients;
    private final TransactionClient client;
    private final Transaction transaction;
    private final ReplayedLog replayed;
    private final DamagedLog damaged;
    private final LargeEntries large;

    LongTransaction(PulsarCluster cluster, PulsarAdmin admin) throws Exception {
        clients = () -> new TransactionClient(cluster.serviceUrl(), Duration.ofSeconds(15));
        client = clients.call();
        transaction = client.begin(TIMEOUT);
        replayed = new ReplayedLog(admin, client, transaction);
        damaged = new DamagedLog(cluster, admin, client, transaction, DamagedLog.TOPIC);
        large = new LargeEntries(client, transaction);
    }

    ReplayedLog replayed() {
        return replayed;
    }

    DamagedLog damaged() {
        return damaged;
    }

    /** Commits the transaction. Then the subscriptions must deliver the messages whose acknowledgements were in a lost ledger, and no others. */
    List<Violation> commitAndCheck() throws Exception {
        List<Violation> violations = new ArrayList<>(damaged.acceptLoss());
        if (!violations.isEmpty()) {
            return violations;
        }
        large.closeConsumers();
        try {
            PulsarCluster.awaitRecovery().untilAsserted(this::commit);
        } catch (ConditionTimeoutException refused) {
            return List.of(violation(Rule.ENDLESS_TRANSACTION, "coordinator", "cannot commit: " + refused.getCause()));
        }
        violations.addAll(check(ReplayedLog.TOPIC, List.of()));
        violations.addAll(check(DamagedLog.TOPIC, damaged.affected()));
        for (String topic : LargeEntries.TOPICS) {
            violations.addAll(check(topic, LargeEntries.SIZES));
        }
        return violations;
    }

    /** Uses a new client, because one that has lived through the faults can be left without a connection to the coordinator. */
    private void commit() throws Exception {
        try (TransactionClient committer = clients.call()) {
            committer.end(transaction.getTxnID(), true);
        }
    }

    private List<Violation> check(String topic, List<Integer> expected) throws Exception {
        try (Consumer<Integer> consumer = PulsarCluster.retry(() -> client.subscribe(topic))) {
            List<Integer> delivered = client.deliveredBeforeNext(consumer);
            Rule rule = delivered.containsAll(expected) ? Rule.DELIVERED_AGAIN : Rule.LOST;
            return delivered.equals(expected)
                    ? List.of()
                    : List.of(violation(rule, topic, delivered + " instead of " + expected));
        } catch (ConditionTimeoutException refused) {
            return List.of(violation(Rule.NOT_SUBSCRIBED, topic, "after the commit"));
        }
    }

    private Violation violation(Rule rule, String where, String detail) {
        return new Violation(rule, where, detail, transaction.getTxnID().toString());
    }
}
