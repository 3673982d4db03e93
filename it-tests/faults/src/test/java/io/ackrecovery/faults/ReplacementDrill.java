package io.ackrecovery.faults;

import static io.ackrecovery.faults.FaultRun.say;
import static io.ackrecovery.faults.PulsarCluster.BOOKIES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Event.What;
import io.ackrecovery.it.support.PluginFiles;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * All bookies get empty disks in turn, as in an upgrade of a node pool, beside busy and idle topics and coordinators.
 * An idle writer does not notice that its ledger was closed. Only the fences on its bookies keep it from writing there.
 */
final class ReplacementDrill {

    private static final int TOPICS = 6;

    private final PulsarCluster cluster;
    private final Options options;
    private final BookieReplacement replace;
    private final int coordinators;
    private final List<TxnID> assigned = new ArrayList<>();

    ReplacementDrill(PulsarCluster cluster, Options options) {
        this.cluster = cluster;
        this.options = options;
        replace = new BookieReplacement(cluster);
        coordinators = 2 * options.drill();
    }

    /** Fails with an {@link AssertionError} if a rule is broken, or if the control loses nothing. */
    void run(PluginFiles plugin) throws Exception {
        cluster.setBookieSettings(List.of(PulsarCluster.WIRE_PROTOCOL));
        DrillTraffic busy = DrillTraffic.start(cluster, options, plugin, 2);
        try (PulsarAdmin admin = cluster.admin()) {
            // A client uses only the coordinators that existed at its start, so the application leaves these idle.
            admin.transactions().scaleTransactionCoordinators(coordinators);
        }
        try (PulsarClient client = PulsarCluster.retry(() -> Application.client(cluster.serviceUrl()))) {
            if (options.loss() == Loss.ALL_WITHOUT_RESTART) {
                control(client);
            } else {
                followTheManual(client, busy);
                check(busy);
            }
        }
    }

    private void check(DrillTraffic busy) throws Exception {
        busy.end();
        assertThat(busy.events(What.COMMITTING, What.ABORTING).map(Event::transaction))
                .as("the application's ids")
                .doesNotContainAnyElementsOf(
                        assigned.stream().map(TxnID::toString).toList())
                .allMatch(id -> Integer.parseInt(id.substring(1, id.indexOf(','))) < options.drill());
        busy.unload();
        busy.check();
        say("No rule was broken.");
    }

    private void followTheManual(PulsarClient client, DrillTraffic busy) throws Exception {
        IdleTopics idle = new IdleTopics(client, Application.topics("quiet-", TOPICS));
        commitOnEachCoordinator(client, idle);
        for (String bookie : BOOKIES) {
            cluster.stop(bookie);
            if (bookie.equals(BOOKIES.get(1))) {
                replace.underNewIdFirst(bookie);
            } else {
                replace.underNewId(bookie);
            }
        }
        requireNoLoss("New ids", client, idle, busy);
        for (String bookie : BOOKIES) {
            cluster.stop(bookie);
            replace.underOldId(bookie);
        }
        requireNoLoss("Old ids after a restart of the brokers", client, idle, busy);
    }

    private void requireNoLoss(String way, PulsarClient client, IdleTopics idle, DrillTraffic busy) throws Exception {
        int sent = idle.write();
        commitOnEachCoordinator(client, idle);
        unload("public/default");
        unload("pulsar/system");
        commitOnEachCoordinator(client, idle);
        assertThat(idle.lost()).as("%s: lost messages", way).isEmpty();
        assertThat(assigned).as("%s: ids of transactions", way).doesNotHaveDuplicates();
        busy.awaitServed();
        say("%s: lost none of %d messages, and no earlier one.", way, sent);
    }

    /** Also tests the remedy of the upgrade notes. */
    private void control(PulsarClient client) throws Exception {
        IdleTopics exposed = new IdleTopics(client, Application.topics("exposed-", TOPICS));
        IdleTopics saved = new IdleTopics(client, Application.topics("saved-", TOPICS));
        for (String bookie : BOOKIES) {
            cluster.stop(bookie);
            replace.underOldIdWithoutRestart(bookie);
        }
        int sent = exposed.write();
        replace.restartBrokers();
        saved.write();
        unload("public/default");
        List<String> lost = exposed.lost();
        say("Control, old ids without a restart: lost %d of %d messages.", lost.size(), sent);
        assertThat(lost).as("the losses of the control").isNotEmpty();
        assertThat(saved.lost()).as("lost after a late restart of the brokers").isEmpty();
        say("The topics that stayed idle until the brokers had restarted lost nothing.");
    }

    /** The first write to a closed ledger can fail its transaction. */
    private void commitOnEachCoordinator(PulsarClient client, IdleTopics idle) {
        Set<Long> done = new HashSet<>();
        PulsarCluster.awaitRecovery().until(() -> {
            Transaction transaction = client.newTransaction()
                    .withTransactionTimeout(1, TimeUnit.MINUTES)
                    .build()
                    .get();
            assigned.add(transaction.getTxnID());
            idle.commit(transaction);
            done.add(transaction.getTxnID().getMostSigBits());
            return done.size() == coordinators;
        });
    }

    private void unload(String namespace) throws Exception {
        try (PulsarAdmin admin = cluster.admin()) {
            PulsarCluster.awaitRecovery().untilAsserted(() -> admin.namespaces().unload(namespace));
        }
    }
}
