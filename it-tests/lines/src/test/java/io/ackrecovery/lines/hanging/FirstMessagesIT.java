package io.ackrecovery.lines.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.SecuredBrokers;
import io.ackrecovery.lines.fixtures.AuditedHanging;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.AuthenticationFactory;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.policies.data.AuthAction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** After a skip in their coordinator, transactions show their first messages. The second broker has the topics. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class FirstMessagesIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String PAYMENTS = SecuredBrokers.SECOND + "payments";
    private static final String BINARY = SecuredBrokers.SECOND + "binary";
    private static final String DAMAGED = SecuredBrokers.SECOND + "damaged";
    private static final String RUNNING = SecuredBrokers.SECOND + "running";
    private static final String SECRET = "order-17";
    private static final String KEY = SECRET + "\n\u001b[2J";
    private static final String SHOWN_KEY = "Its key is 'order-17\\u000a\\u001b[2J'.";
    private static final String SENT = "Producer 'till-3' sent its first message to " + PAYMENTS + " at ";
    private static final Duration AGE = Duration.ofMinutes(4);

    private static final String MONITOR = "monitor";
    private static final String CONSUMING_MONITOR = "consuming-monitor";
    private static final String CONSUMER = "consumer";
    private static final String PRODUCER = "producer";

    @TempDir
    private static Path folder;

    private static SecuredBrokers brokers;
    private static PulsarService first;
    private static PulsarService second;
    private static PulsarClient earlier;
    private static LogLines log;
    private static Instant begun;
    private static Transaction payment;
    private static Transaction binary;
    private static Transaction damaged;

    @BeforeAll
    static void start() throws Exception {
        brokers = new SecuredBrokers(folder, 1, conf -> {
            HangingResource.configure(conf);
            conf.getProperties().setProperty("ackRecoveryAccessMonitoringRoles", MONITOR + "," + CONSUMING_MONITOR);
        });
        log = new LogLines();
        first = brokers.first().broker();
        second = brokers.second().broker();
        earlier = PulsarClient.builder()
                .serviceUrl(second.getBrokerServiceUrl())
                .authentication(AuthenticationFactory.token(Roles.token(Roles.ADMIN)))
                .clock(Clock.offset(Clock.systemUTC(), AGE.negated()))
                .build();
        begun = Instant.now().minus(AGE).minusMillis(1);
        payment = sendBatch(PAYMENTS);
        binary = brokers.first().client().begin(Duration.ofHours(1));
        try (Producer<Integer> producer = brokers.first().client().producer(BINARY)) {
            producer.newMessage(binary).keyBytes(new byte[] {-1, 0}).value(0).send();
        }
        damaged = brokers.first().client().begin(Duration.ofHours(1));
        brokers.first().client().produce(DAMAGED, damaged, 0, 2 * BrokerCluster.ENTRIES_PER_LEDGER);
        second.getBookKeeperClient()
                .deleteLedger(brokers.second().ledgersOf(DAMAGED).get(0));
        for (String role : List.of(CONSUMER, CONSUMING_MONITOR)) {
            second.getAdminClient().topics().grantPermission(PAYMENTS, role, Set.of(AuthAction.consume));
        }
        second.getAdminClient().topics().grantPermission(PAYMENTS, PRODUCER, Set.of(AuthAction.produce));
        loseAndSkipCoordinatorLog();
        HangingResource api = new HangingResource(second, Roles.ADMIN);
        for (Transaction each : List.of(payment, binary, damaged)) {
            api.awaitHanging(each.getTxnID());
        }
    }

    private static Transaction sendBatch(String topic) throws Exception {
        Transaction transaction = brokers.first().client().begin(Duration.ofHours(1));
        try (Producer<Integer> producer = earlier.newProducer(Schema.INT32)
                .topic(topic)
                .producerName("till-3")
                .compressionType(CompressionType.ZLIB)
                .batchingMaxMessages(2)
                .batchingMaxPublishDelay(1, TimeUnit.SECONDS)
                .create()) {
            CompletableFuture<MessageId> sent =
                    producer.newMessage(transaction).key(KEY).value(0).sendAsync();
            producer.newMessage(transaction).key("other").value(1).sendAsync().get();
            sent.get();
        }
        return transaction;
    }

    private static void loseAndSkipCoordinatorLog() throws Exception {
        Coordinators coordinators = Coordinators.of(first);
        long lost = Collections.min(coordinators.ledgers(0));
        coordinators.unload(0);
        first.getBookKeeperClient().deleteLedger(lost);
        coordinators.connect(0);
        String recovery = "recoveries/" + URLEncoder.encode(Coordinators.log(0), StandardCharsets.UTF_8);
        Pause.until(() -> brokers.get(first, Roles.ADMIN, recovery).body().contains("\"phase\":\"stopped\""));
        JsonNode preview = get(first, Roles.ADMIN, recovery + "/preview").get("preview");
        brokers.post(first, Roles.ADMIN, recovery + "/skip", "{\"preview\": " + preview + "}");
        coordinators.loadEventually(0);
    }

    @AfterAll
    static void stop() throws Exception {
        try (LogLines lines = log) {
            earlier.close();
            brokers.close();
            assertThat(lines.all()).noneMatch(line -> line.contains(SECRET));
        }
    }

    @Test
    void theApiHasTheProducerTimeKeyAndAge() throws Exception {
        JsonNode report = get(first, Roles.ADMIN, "hanging?scope=brokers");

        JsonNode message = finding(report, payment).path("firstMessage");
        assertThat(message.path("producer").asText()).isEqualTo("till-3");
        assertThat(message.path("key").asText()).isEqualTo(KEY);
        assertThat(Instant.parse(message.path("sentAt").asText()))
                .isBetween(begun, Instant.now().minus(AGE));
        assertThat(message.path("ageInMillis").asLong()).isGreaterThanOrEqualTo(AGE.toMillis());
        assertThat(finding(report, binary).at("/firstMessage/keyText").asText())
                .isEqualTo("Its key is '/wA=' in Base64.");
        assertThat(finding(report, damaged).path("firstMessage").isNull()).isTrue();
        assertThat(finding(report, damaged).path("participants")).isNotEmpty();
    }

    @Test
    void onlyARoleThatMayConsumeGetsTheKey() throws Exception {
        String owner = "brokers/" + second.getBrokerId() + "/";
        for (String role : List.of(Roles.ADMIN, MONITOR, CONSUMING_MONITOR)) {
            assertKey(second, role, "hanging", !role.equals(MONITOR));
            for (String path : List.of(
                    "hanging?scope=brokers",
                    owner + "hanging",
                    owner + "hanging/now",
                    owner + "diagnosis/topic?topic=" + PAYMENTS,
                    "diagnosis?topic=" + PAYMENTS)) {
                assertKey(first, role, path, !role.equals(MONITOR));
                assertKey(second, role, path, !role.equals(MONITOR));
            }
        }
        for (PulsarService asked : List.of(first, second)) {
            assertKey(asked, CONSUMER, "diagnosis?topic=" + PAYMENTS, true);
            assertKey(asked, PRODUCER, "diagnosis?topic=" + PAYMENTS, false);
        }
        assertThat(finding(get(first, CONSUMING_MONITOR, "hanging?scope=brokers"), binary)
                        .at("/firstMessage/keyKind")
                        .asText())
                .isEqualTo("withheld");
    }

    /** Such a broker passes the answer on to a monitoring role unchanged. */
    @Test
    void aRequestAsABrokerOf200ForwardsItGetsNoKey() throws Exception {
        String path =
                "forwarded?x-to=" + second.getBrokerId() + "&x-checks=authorization&x-checks=reads&x-path=hanging";

        assertKey(second, SecuredBrokers.BROKER_ROLE, path, false);
    }

    @Test
    void theCommandsPrintThem(@TempDir Path home) throws Exception {
        OperatorShell shell = new OperatorShell(home, brokers.clientConf(Roles.ADMIN));

        assertThat(shell.paste("pulsar-admin ack-recovery find-hanging"))
                .contains(SENT, SHOWN_KEY)
                .containsPattern("open for [2-6]\\d\\d s by its producer's clock");
        assertThat(shell.paste("pulsar-admin ack-recovery end-transaction --transaction '" + payment.getTxnID()
                        + "' --topics " + PAYMENTS))
                .contains(SENT, SHOWN_KEY)
                .containsPattern("Open for [2-6]\\d\\d s by its producer's clock");
        assertThat(shell.run("pulsar-admin ack-recovery diagnose " + PAYMENTS).output())
                .contains(SENT, SHOWN_KEY);
    }

    @Test
    void auditHasThem(@TempDir Path home) throws Exception {
        assertThat(new AuditedHanging(brokers.cluster(), home)
                        .run(Set.of(0, 2), "audit")
                        .findValuesAsText("firstMessage"))
                .anySatisfy(text -> assertThat(text).startsWith(SENT).endsWith(SHOWN_KEY));
    }

    @Test
    void aRunningTransactionDoesNotHangBecauseItsProducersClockIsBehind() throws Exception {
        Transaction running = sendBatch(RUNNING);

        assertThat(get(second, Roles.ADMIN, "hanging/now").findValuesAsText("transaction"))
                .doesNotContain(running.getTxnID().toString());
        running.commit().get();
    }

    private static void assertKey(PulsarService asked, String role, String path, boolean isShown) throws Exception {
        String answer = get(asked, role, path).toString();
        assertThat(answer).as("%s reads %s", role, path).contains(SENT);
        assertThat(answer.contains(SECRET))
                .as("%s gets the key in %s", role, path)
                .isEqualTo(isShown);
    }

    private static JsonNode finding(JsonNode report, Transaction transaction) {
        return report.findParents("transaction").stream()
                .filter(each -> each.get("transaction")
                        .asText()
                        .equals(transaction.getTxnID().toString()))
                .filter(each -> each.path("node").asText().equals(second.getBrokerId()))
                .findFirst()
                .orElseThrow();
    }

    private static JsonNode get(PulsarService asked, String role, String path) throws Exception {
        HttpResponse<String> answer = brokers.get(asked, role, path);
        assertThat(answer.statusCode()).as("%s: %s", path, answer.body()).isEqualTo(200);
        return JSON.readTree(answer.body());
    }
}
