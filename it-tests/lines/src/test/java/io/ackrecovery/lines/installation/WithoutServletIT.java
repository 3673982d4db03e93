package io.ackrecovery.lines.installation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.installation.PulsarHost.User;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A standalone with only the providers, as the README of 2.0.0 has set it up. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class WithoutServletIT {

    private static final String TOPIC = "persistent://public/default/orders";

    @Test
    void anOpenTransactionKeepsItsMessagesAcrossARestart(@TempDir Path folder) throws Exception {
        PulsarHost host = new PulsarHost(folder);
        host.installWithoutServlet("standalone.conf");
        assertThat(host.check(User.SERVICE).code()).isZero();

        try (JavaProcess standalone = host.startStandalone()) {
            acknowledgeTwoOfThree(host);
            standalone.signal("TERM");
            standalone.awaitExit();
        }

        try (JavaProcess standalone = host.startStandalone();
                TransactionClient client = new TransactionClient(host.serviceUrl(), Pause.TIMEOUT)) {
            assertThat(client.deliveredBeforeNext(client.subscribe(TOPIC))).containsExactly(2);
            assertThat(standalone.out()).anyMatch(line -> line.contains("Ack Recovery is active"));
        }
    }

    private static void acknowledgeTwoOfThree(PulsarHost host) throws Exception {
        try (TransactionClient client = new TransactionClient(host.serviceUrl(), Pause.TIMEOUT);
                Consumer<Integer> consumer = client.subscribe(TOPIC)) {
            client.produce(TOPIC, 3);
            TransactionClient.ack(consumer, client.begin(), 2);
        }
    }
}
