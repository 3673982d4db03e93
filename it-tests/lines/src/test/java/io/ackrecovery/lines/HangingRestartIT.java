package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.AuthenticationFactory;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.auth.AuthenticationToken;
import org.apache.pulsar.common.util.FieldParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** After a restart, no client uses transactions. The two new brokers authenticate their clients, and each other. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class HangingRestartIT {

    private static final String OPEN = "persistent://public/default/open";
    private static final String ENDED = "persistent://public/default/ended";
    private static final String LATE = "persistent://public/default/late";

    @Test
    void anOldTransactionLoadsItsCoordinatorAndOnlyASuperuserEndsOne(@TempDir Path folder) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            TxnID late = leaveTransactions(cluster);
            try (LogLines lines = new LogLines();
                    PulsarService coordinator = cluster.start(BrokerCluster.OURS, HangingRestartIT::authenticate);
                    PulsarService owner = cluster.start(BrokerCluster.OURS, HangingRestartIT::authenticate);
                    PulsarClient client = PulsarClient.builder()
                            .serviceUrl(owner.getBrokerServiceUrl())
                            .authentication(AuthenticationFactory.token(Roles.token(Roles.ADMIN)))
                            .build()) {
                HangingCases.own(coordinator, "pulsar/system");
                HangingCases.own(owner, "public/default");
                assertDelivers(client, ENDED, 0, 1, 2, 3);
                assertThat(coordinator.getTransactionMetadataStoreService().getStores())
                        .isEmpty();

                assertDelivers(client, OPEN, 1);
                assertThat(coordinator.getTransactionMetadataStoreService().getStores())
                        .hasSize(1);

                HangingResource reader = new HangingResource(owner, Roles.READER);
                assertThat(reader.send(late, "preview", LATE)).startsWith("403");
                assertThat(reader.send(late, "commit", LATE)).startsWith("403");
                assertThat(owner.getBrokerService().getTopicReference(LATE)).isEmpty();
                Coordinators.of(coordinator).unload(0);
                new OperatorShell(folder, coordinator.getWebServiceAddress())
                        .paste("pulsar-admin --auth-plugin " + AuthenticationToken.class.getName()
                                + " --auth-params token:" + Roles.token(Roles.ADMIN)
                                + " ack-recovery end-transaction --transaction '" + late
                                + "' --topics late --commit --yes");
                assertDelivers(client, LATE, 0, 1, 2, 3);
                assertThat(lines.at(Level.INFO))
                        .anyMatch(line -> line.startsWith("commit " + late + " by reader") && line.contains(": 403"))
                        .anyMatch(line -> line.startsWith("commit " + late + " by admin") && line.endsWith(LATE));
            }
        }
    }

    /** In replay-only mode, where the command works without the check. */
    private static TxnID leaveTransactions(BrokerCluster cluster) throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
            HangingResource.configure(conf);
            conf.getProperties().setProperty("ackRecoveryBrokerReplayOnly", "true");
            conf.setManagedLedgerMaxEntriesPerLedger(3);
        })) {
            HangingCases cases = new HangingCases(broker);
            HangingResource api = new HangingResource(broker);
            TxnID late = cases.sendAfterCommit(LATE);
            TxnID ended = cases.sendAfterCommit(ENDED);
            assertThat(api.send(ended, "abort")).contains("recorded its commit");
            assertThat(api.send(ended, "commit")).startsWith("200");
            assertThat(api.report().get("off").asText()).contains("ReplayOnly");
            cases.send(OPEN, Duration.ofSeconds(10));
            Coordinators.of(broker.broker()).unload(0);
            return late;
        }
    }

    private static void authenticate(ServiceConfiguration conf) {
        HangingResource.configure(conf);
        conf.getProperties().putAll(Roles.settings());
        FieldParser.update(Roles.settings(), conf);
    }

    private static void assertDelivers(PulsarClient client, String topic, int... values) throws Exception {
        try (Consumer<Integer> consumer = client.newConsumer(Schema.INT32)
                .topic(topic)
                .subscriptionName(TransactionClient.SUBSCRIPTION)
                .subscribe()) {
            for (int value : values) {
                assertThat(consumer.receiveAsync()
                                .get(HangingResource.PROMISED.toSeconds(), TimeUnit.SECONDS)
                                .getValue())
                        .isEqualTo(value);
            }
        }
    }
}
