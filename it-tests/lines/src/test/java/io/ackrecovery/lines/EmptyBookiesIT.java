package io.ackrecovery.lines;

import static io.ackrecovery.lines.DiagnosisResource.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** With the quorums 3/3/2, one bookie after another comes back empty under its old id. */
@Tag("long")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class EmptyBookiesIT {
    private static final String TOPIC = "persistent://public/default/orders";
    private static final String REPAIR = "pulsar-admin ack-recovery repair --bookies 'bookie-0,bookie-1,bookie-2'";

    @Test
    void theToolsAskTheCopiesAndNameTheEmptyBookies(@TempDir Path folder) throws Exception {
        try (FragileCluster cluster = new FragileCluster(folder, 3, 2)) {
            RunningBroker broker = cluster.broker;
            Transaction transaction = broker.client().begin();
            broker.client().produce(TOPIC + "-out", transaction, 0, 3);
            try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
                broker.client().produce(TOPIC, 15);
                TransactionClient.ack(consumer, transaction, 15);
            }
            cluster.replaceDisk(0);
            assertThat(cluster.audit(0, "--bookie", "bookie-2")).contains("Logs at risk without bookie-2: 0");

            cluster.replaceDisk(1);
            assertThat(cluster.audit(3, "--bookie", "bookie-2"))
                    .contains(
                            "Logs at risk without bookie-2: 3",
                            "have come back empty",
                            "--bookies 'bookie-0,bookie-1'");
            cluster.diagnosis.assertHealthy();

            cluster.replaceDisk(2);
            assertThat(commands(cluster.diagnosis.ofCluster("ledgers_unreadable", "bookie-2 (empty)")))
                    .as("before any load")
                    .containsExactly(REPAIR);
            assertThat(cluster.audit(2, "--tenant", "public"))
                    .contains("LedgerLost", REPAIR)
                    .doesNotContain("ack-recovery skip");

            Coordinators coordinators = Coordinators.of(broker.broker());
            LedgerMetadata open = cluster.metadata(Collections.max(coordinators.ledgers(0)));
            coordinators.unload(0);
            Pause.until(() -> cluster.metadata(open.getLedgerId()).isClosed());
            cluster.store(open);
            coordinators.connect(0);
            assertThat(commands(cluster.diagnosis.ofCluster("coordinator_recovering", "(empty)")))
                    .as("after a crash")
                    .containsExactly(REPAIR);

            broker.unload(TOPIC);
            SnapshotNamespace.load(broker, TOPIC);
            assertThat(commands(cluster.diagnosis.ofTopic(TOPIC, "recovery_stopped", "(empty)")))
                    .endsWith(REPAIR)
                    .noneMatch(command -> command.contains(" skip "));
        }
    }
}
