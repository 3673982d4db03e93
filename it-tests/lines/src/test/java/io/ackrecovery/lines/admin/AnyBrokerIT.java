package io.ackrecovery.lines.admin;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SecuredBrokers;
import io.ackrecovery.it.support.SimulatedBrokers;
import io.ackrecovery.it.support.SubscriptionLogs;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator with one address sees and controls the recoveries of all brokers. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class AnyBrokerIT {

    private static final String TOOL = "pulsar-admin ack-recovery ";
    private static final int MAX_ANSWER_BYTES = 100_000;

    private static SecuredBrokers brokers;
    private static PulsarService first;
    private static PulsarService second;
    private static OperatorShell shell;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        brokers = new SecuredBrokers(folder, 1, conf -> {
            HangingResource.configure(conf);
            conf.getProperties().setProperty("ackRecoveryAccessMonitoringRoles", Roles.READER);
            conf.getProperties().setProperty("ackRecoveryGatherMaxAnswerBytes", String.valueOf(MAX_ANSWER_BYTES));
        });
        first = brokers.first().broker();
        second = brokers.second().broker();
        shell = new OperatorShell(folder, brokers.clientConf(Roles.ADMIN));
    }

    @AfterAll
    static void stop() throws Exception {
        brokers.close();
    }

    @Test
    void commandsCoverBothBrokers() throws Exception {
        String near = SecuredBrokers.FIRST + "near";
        String far = SecuredBrokers.SECOND + "far:1%";
        stopRecovery(brokers.first(), near);
        stopRecovery(brokers.second(), far);

        assertThat(shell.paste(TOOL + "list --phase stopped")).contains(near, far);
        assertThat(read(first, "recoveries?phase=stopped").toString())
                .contains(near)
                .doesNotContain(far);
        assertThat(brokers.get(first, Roles.READER, recovery(far)).statusCode()).isEqualTo(404);
        assertThat(brokers.get(first, Roles.READER, "hanging?broker=" + second.getBrokerId())
                        .statusCode())
                .isEqualTo(307);

        shell.paste(TOOL + "retry --all-stopped --all-brokers");
        JsonNode history = read(first, "history?scope=brokers").path("events");
        assertThat(history)
                .filteredOn(event -> event.path("event").asText().equals("retry"))
                .extracting(event -> event.path("topic").asText())
                .contains(near, far);
        awaitStopped(first, near);
        awaitStopped(second, far);

        // The preview comes from one broker, and its confirmation reaches the other.
        String confirmation = shell.paste(toolAt(first) + "skip --namespace public/default")
                .replaceFirst("(?s).*Repeat the command with (.*) to continue.*", "$1");
        shell.paste(toolAt(second) + "skip --namespace public/default " + confirmation);
        shell.paste(toolAt(first) + "skip --topic '" + far + "' --subscription sub --yes");

        for (String topic : List.of(near, far)) {
            try (Consumer<Integer> consumer = brokers.first().client().subscribe(topic)) {
                assertThat(brokers.first().client().deliveredBeforeNext(consumer))
                        .contains(35, 36, 37, 38, 39)
                        .doesNotContain(0, 34);
            }
        }
    }

    @Test
    void aHangingTransactionEndsWithoutARedirect() throws Exception {
        String topic = SecuredBrokers.SECOND + "hanging";
        TxnID transaction = new HangingCases(brokers.second()).sendAfterCommit(topic);
        Pause.until(() -> read(first, "hanging?scope=brokers")
                .at("/transactions/0/node")
                .asText()
                .equals(second.getBrokerId()));

        String command = shell.paste(TOOL + "find-hanging")
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith(TOOL) && line.contains(transaction.toString()))
                .findFirst()
                .orElseThrow();
        try (LogLines lines = new LogLines()) {
            shell.paste(command.replace(TOOL, toolAt(first)) + " --yes");
            assertThat(lines.at(Level.INFO))
                    .anyMatch(line -> line.matches("commit .* by admin at \\S+ forwarded by broker at \\S+: 200.*"))
                    .noneMatch(line -> line.contains("redirected to broker"));
        }
        try (Consumer<Integer> consumer = brokers.first().client().subscribe(topic)) {
            assertThat(brokers.first().client().deliveredBeforeNext(consumer)).containsExactly(0, 1, 2, 3);
        }
    }

    @Test
    void aRoleWithoutRightsGainsNothing() throws Exception {
        String topic = SecuredBrokers.SECOND + "rights";
        stopRecovery(brokers.second(), topic);
        String retry = at(second) + recovery(topic) + "/retry";
        String claimed = "forwarded?x-to=" + second.getBrokerId()
                + "&x-checks=authorization&x-caller=admin&x-path=recoveries&x-path=retry";
        String principal = "X-Original-Principal";

        try (LogLines lines = new LogLines()) {
            for (String path : List.of(
                    retry, "recoveries/retry?scope=brokers", at(second) + "transactions/(0,1)/abort", claimed)) {
                for (PulsarService asked : List.of(first, second)) {
                    assertThat(brokers.post(asked, Roles.READER, path, "").statusCode())
                            .isEqualTo(403);
                    assertThat(brokers.post(asked, Roles.PROXY, path, "", principal, Roles.READER)
                                    .statusCode())
                            .isEqualTo(403);
                    assertThat(brokers.post(asked, Roles.READER, path, "", principal, Roles.ADMIN)
                                    .statusCode())
                            .isEqualTo(401);
                }
            }
            assertThat(lines.at(Level.INFO)).noneMatch(line -> line.contains("forwarded by"));

            first.getConfiguration().setAuthorizationEnabled(false);
            try {
                assertThat(brokers.post(first, Roles.READER, retry, "").body())
                        .contains("it has authorization enabled");
            } finally {
                first.getConfiguration().setAuthorizationEnabled(true);
            }
            Set<String> superusers = second.getConfiguration().getSuperUserRoles();
            second.getConfiguration().setSuperUserRoles(Set.of(Roles.ADMIN));
            try {
                assertThat(brokers.post(first, Roles.ADMIN, retry, "").body())
                        .contains("refuses the forwarding broker", "superUserRoles");
                assertThat(read(second, recovery(topic)).findValuesAsText("event"))
                        .containsOnly("stopped");
            } finally {
                second.getConfiguration().setSuperUserRoles(superusers);
            }

            assertThat(brokers.post(first, Roles.PROXY, retry, "", principal, Roles.ADMIN)
                            .statusCode())
                    .isEqualTo(202);
            assertThat(lines.at(Level.INFO))
                    .anyMatch(line ->
                            line.matches("retry .* by admin via proxy at \\S+: 202, by broker " + second.getBrokerId()))
                    .anyMatch(line ->
                            line.matches("retry .* by admin via proxy at \\S+ forwarded by broker at \\S+: 202"));
        }
    }

    @Test
    void namesEachBrokerWithoutAnAnswer() throws Exception {
        String topic = SecuredBrokers.SECOND + "incomplete-partition-0";
        String partitioned = SecuredBrokers.SECOND + "incomplete";
        second.getAdminClient().topics().createPartitionedTopic(partitioned, 2);
        stopRecovery(brokers.second(), topic);
        AtomicInteger hanging = new AtomicInteger();
        try (PulsarService stock = brokers.cluster().start(BrokerCluster.STOCK, conf -> {
                    brokers.configure(conf);
                    conf.getProperties().remove("additionalServlets");
                });
                SimulatedBrokers others = brokers.simulated();
                SimulatedBrokers withoutTls = new SimulatedBrokers(first, Optional.empty())) {
            String hangs = others.add(exchange -> hanging.incrementAndGet());
            String older =
                    others.add(exchange -> SimulatedBrokers.answer(exchange, 404, "{\"error\":\"no such path\"}"));
            String verbose =
                    others.add(exchange -> SimulatedBrokers.answer(exchange, 200, " ".repeat(MAX_ANSWER_BYTES + 1)));
            String redirects = others.add(exchange -> {
                exchange.getResponseHeaders().add("Location", "https://" + hangs);
                SimulatedBrokers.answer(exchange, 307, "{}");
            });
            String plain = withoutTls.add(SimulatedBrokers.HANGS);
            String down = others.add(SimulatedBrokers.HANGS);
            others.crash(down);

            assertThat(shell.pasteRefused(TOOL + "list --phase stopped"))
                    .contains(
                            topic,
                            "The answer is incomplete",
                            stock.getBrokerId() + " does not have the plug-in",
                            hangs + " did not answer within",
                            older + " runs an earlier version",
                            verbose + " did not answer: IOException: the answer is longer",
                            redirects + " answered with HTTP 307",
                            plain + " has no web port with TLS",
                            down + " did not answer: ");
            assertThat(shell.paste(TOOL + "retry --topic " + partitioned)).contains("Retried: 1");
            assertThat(hanging).as("one request per command").hasValue(2);
        }
        String unlisted = "127.0.0.1:" + second.getListenPortHTTPS().orElseThrow();
        assertThat(brokers.get(first, Roles.ADMIN, "brokers/" + unlisted + "/history")
                        .body())
                .contains("no running broker has this id");
        Pause.until(
                () -> read(second, "recoveries?scope=brokers").path("complete").asBoolean());
    }

    private static void stopRecovery(RunningBroker owner, String topic) throws Exception {
        owner.writeDamagedLog(topic);
        owner.unload(topic);
        awaitStopped(owner.broker(), topic);
    }

    private static void awaitStopped(PulsarService owner, String topic) throws Exception {
        owner.getAdminClient().topics().getSubscriptions(topic);
        Pause.until(() -> read(owner, recovery(topic)).path("phase").asText().equals("stopped"));
    }

    private static String toolAt(PulsarService asked) {
        return "pulsar-admin --admin-url " + asked.getWebServiceAddressTls() + " ack-recovery ";
    }

    private static String at(PulsarService broker) {
        return "brokers/" + broker.getBrokerId() + "/";
    }

    private static String recovery(String topic) {
        return "recoveries/" + URLEncoder.encode(SubscriptionLogs.name(topic), StandardCharsets.UTF_8);
    }

    private static JsonNode read(PulsarService asked, String path) throws Exception {
        return new ObjectMapper()
                .readTree(brokers.get(asked, Roles.READER, path).body());
    }
}
