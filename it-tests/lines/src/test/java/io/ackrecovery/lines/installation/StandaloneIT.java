package io.ackrecovery.lines.installation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Release;
import io.ackrecovery.lines.installation.PulsarHost.Ran;
import io.ackrecovery.lines.installation.PulsarHost.User;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Schema;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** A standalone with this line's defaults and the manual's installation, under a service user. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class StandaloneIT {

    private static final String TOPIC = "persistent://public/default/orders";

    /** Enough for Pulsar 5 to compress the cursor. */
    private static final int HOLES = 2_000;

    @TempDir
    private static Path folder;

    private static PulsarHost host;
    private static JavaProcess standalone;
    private static Ran firstCallOfRoot;

    @BeforeAll
    static void startAfterRootHasUsedPulsarAdmin() throws Exception {
        host = new PulsarHost(folder);
        host.install("standalone.conf");
        firstCallOfRoot = host.pulsarAdmin(User.ROOT, "--version");
        standalone = host.startStandalone();
    }

    @AfterAll
    static void stop() {
        if (standalone != null) {
            standalone.close();
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    void eachUserGetsTheOutputOfStockFromTheFirstCallOn() throws Exception {
        assertThat(firstCallOfRoot.out()).startsWith("Current version").hasLineCount(1);
        assertThat(host.pulsarAdmin(User.OPERATOR, "clusters list")).isEqualTo(new Ran(0, "standalone\n", ""));
        assertThat(host.pulsarAdmin(User.OPERATOR, "ack-recovery list").code()).isZero();
    }

    @Test
    void checkFindsTheFileOfTheStandalone() throws Exception {
        Ran check = host.check(User.SERVICE);

        assertThat(check.out())
                .contains("conf/standalone.conf", "The plug-in would start")
                .doesNotContainPattern(Release.unexpected("warning|off"));
        assertThat(check.code()).isZero();
    }

    /** RocksDB writes its first tables at a restart. */
    @Test
    void theAuditReadsTheMetadataAfterARestart() throws Exception {
        writeReplicatedSubscriptionWithHoles();
        standalone.signal("TERM");
        standalone.awaitExit();
        standalone = host.startStandalone();

        String conf = host.home().resolve("conf/standalone.conf").toString();
        try (JavaProcess audit = JavaProcess.audit(folder.resolve("audit"), "--broker-conf", conf)) {
            assertThat(audit.awaitExit()).as("%s %s", audit.out(), audit.err()).isZero();
            JsonNode log = AuditDocument.of(audit.out()).logsOf(TOPIC).get(TransactionClient.SUBSCRIPTION);
            assertThat(log.get("verdict").asText()).isEqualTo("loads");
            assertThat(log.get("openTransactions").asInt()).isEqualTo(1);
            assertThat(String.join("\n", audit.out())).doesNotContain("refCnt");
        }
    }

    private static void writeReplicatedSubscriptionWithHoles() throws Exception {
        try (PulsarClient client = PulsarClient.builder()
                        .serviceUrl(host.serviceUrl())
                        .enableTransaction(true)
                        .build();
                Consumer<Integer> consumer = client.newConsumer(Schema.INT32)
                        .topic(TOPIC)
                        .subscriptionName(TransactionClient.SUBSCRIPTION)
                        .replicateSubscriptionState(true)
                        .isAckReceiptEnabled(true)
                        .subscribe();
                Producer<Integer> producer = client.newProducer(Schema.INT32)
                        .topic(TOPIC)
                        .enableBatching(false)
                        .blockIfQueueFull(true)
                        .create()) {
            awaitAll(IntStream.range(0, 2 * HOLES).mapToObj(producer::sendAsync).toList());
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 2 * HOLES);
            awaitAll(messages.stream()
                    .filter(message -> message.getValue() % 2 == 1)
                    .map(consumer::acknowledgeAsync)
                    .toList());
            TransactionClient.ack(
                    consumer,
                    client.newTransaction()
                            .withTransactionTimeout(1, TimeUnit.HOURS)
                            .build()
                            .get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                    messages.subList(0, 1));
        }
    }

    private static void awaitAll(List<? extends CompletableFuture<?>> calls) throws Exception {
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
