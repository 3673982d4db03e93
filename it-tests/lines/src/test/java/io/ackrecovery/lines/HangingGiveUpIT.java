package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A coordinator retries the end of a transaction for good if the namespace of a participant was deleted. */
@Tag("long")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class HangingGiveUpIT {

    private static final String TOPIC = "persistent://public/default/survivor";

    @Test
    void thePrintedCommandGivesUpTheParticipant(@TempDir Path folder) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    HangingResource.configure(conf);
                    HangingCases.allowForcedDeletion(conf);
                })) {
            HangingResource api = new HangingResource(broker);
            Coordinators coordinators = Coordinators.of(broker.broker());
            TxnID transaction =
                    new HangingCases(broker).sendAndDeleteNamespace(TOPIC, "public/deleted", Duration.ofHours(1));
            // A bundle that still has an owner would confirm the end for the missing topic.
            Pause.until(() -> broker.broker()
                    .getTransactionBufferClient()
                    .abortTxnOnTopic("persistent://public/deleted/gone", 0, 0, 0)
                    .handle((ended, failure) -> failure != null)
                    .get());
            broker.broker().getTransactionMetadataStoreService().endTransactionForTimeout(transaction);

            JsonNode found = api.awaitHanging(transaction);
            assertThat(found.get("kind").asText()).isEqualTo("stuck_aborting");
            assertThat(found.at("/participants/0").toString()).contains("public/deleted/gone", "was deleted");
            assertThat(api.send(transaction, "commit")).startsWith("409").contains("recorded its abort");
            assertThat(api.send(transaction, "abort")).startsWith("409").contains("--give-up");
            new OperatorShell(folder, broker.broker().getWebServiceAddress())
                    .paste(found.at("/commands/0").asText());

            coordinators.unload(0);
            coordinators.loadEventually(0);
            assertThat(coordinators.unfinished(0)).isEmpty();
            try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
                assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(1);
            }
        }
    }
}
