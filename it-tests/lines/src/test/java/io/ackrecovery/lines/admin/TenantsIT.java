package io.ackrecovery.lines.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SecuredBrokers;
import io.ackrecovery.it.support.SimulatedBrokers;
import io.ackrecovery.it.support.SubscriptionLogs;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.policies.data.AuthAction;
import org.apache.pulsar.common.policies.data.TenantInfo;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What the answers show to each role; {@link RightsIT} has who gets one. Requests go to the first broker, and the second
 * owns the tenant {@code shop}.
 */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("slow")
class TenantsIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String BASE = "/admin/v3/ack-recovery";
    private static final String API = "/api/v1/";
    private static final String ORDERS = "persistent://shop/app/eu-orders";
    private static final String PAYMENTS = "persistent://bank/app/payments";

    private static final int MAX_SCAN = 12;

    private static final String MONITOR = "monitor";
    private static final String SHOP_ADMIN = "shop-admin";
    private static final String BANK_ADMIN = "bank-admin";

    /** May consume {@link #ORDERS}, and nothing else. */
    private static final String CONSUMER = "consumer";

    /** May produce in its namespace. */
    private static final String PRODUCER = "producer";

    private static final List<String> ROLES =
            List.of(Roles.ADMIN, MONITOR, SHOP_ADMIN, BANK_ADMIN, CONSUMER, PRODUCER, Roles.READER);

    private static SecuredBrokers brokers;
    private static PulsarService first;
    private static PulsarService second;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        brokers = new SecuredBrokers(folder, 1, conf -> {
            conf.getProperties().setProperty("ackRecoveryAccessMonitoringRoles", "other, " + MONITOR);
            conf.getProperties().setProperty("ackRecoveryClusterEnabled", "true");
            conf.getProperties().setProperty("ackRecoveryClusterPort", "0");
            conf.getProperties().setProperty("ackRecoveryApiMaxScan", Integer.toString(MAX_SCAN));
            // These would end or report the transaction that a test leaves in the coordinator.
            conf.getProperties().setProperty("ackRecoveryHangingInterval", "1h");
            conf.getProperties().setProperty("ackRecoveryBrokerDisabledGuards", "given-up-end");
        });
        first = brokers.first().broker();
        second = brokers.second().broker();
        createTenant(brokers.second(), "shop", ORDERS);
        createTenant(brokers.first(), "bank", PAYMENTS);
        PulsarAdmin admin = second.getAdminClient();
        admin.topics().grantPermission(ORDERS, CONSUMER, Set.of(AuthAction.consume));
        admin.namespaces().grantPermissionOnNamespace("shop/app", PRODUCER, Set.of(AuthAction.produce));
        // Leaves the operator's role and address in the history.
        assertThat(brokers.post(second, Roles.ADMIN, recovery(ORDERS) + "/retry", "")
                        .statusCode())
                .isEqualTo(202);
        awaitStopped(second, ORDERS);
    }

    private static void createTenant(RunningBroker owner, String tenant, String topic) throws Exception {
        PulsarAdmin admin = owner.broker().getAdminClient();
        admin.tenants()
                .createTenant(
                        tenant,
                        TenantInfo.builder()
                                .adminRoles(Set.of(tenant + "-admin"))
                                .allowedClusters(Set.of("it"))
                                .build());
        admin.namespaces().createNamespace(tenant + "/app");
        HangingCases.own(owner.broker(), tenant + "/app");
        owner.writeDamagedLog(topic);
        owner.unload(topic);
        awaitStopped(owner.broker(), topic);
    }

    private static void awaitStopped(PulsarService owner, String topic) {
        Pause.until(() -> {
            owner.getAdminClient().topics().getSubscriptions(topic);
            return brokers.get(owner, Roles.ADMIN, recovery(topic)).body().contains("\"phase\":\"stopped\"");
        });
    }

    @AfterAll
    static void stop() throws Exception {
        brokers.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTenantsAnswersShowOnlyItsOwn(boolean isProxied) throws Exception {
        String forwarded = "brokers/" + second.getBrokerId() + "/";
        for (String role : List.of(SHOP_ADMIN, CONSUMER, PRODUCER)) {
            for (String path : List.of(
                    "recoveries?topic=" + ORDERS,
                    recovery(ORDERS),
                    recovery(ORDERS) + "/preview",
                    "diagnosis?topic=" + ORDERS)) {
                for (HttpResponse<String> answer : List.of(
                        send(second, role, isProxied, "GET", path),
                        send(first, role, isProxied, "GET", path.startsWith("diagnosis") ? path : forwarded + path))) {
                    assertThat(answer.statusCode())
                            .as("%s: %s", role, answer.uri())
                            .isEqualTo(200);
                    assertThat(answer.body())
                            .contains("eu-orders")
                            .doesNotContain("bank", "byPhase", "admin at", first.getBrokerId());
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMonitoringRoleDiagnosesAllTenants(boolean isProxied) throws Exception {
        assertThat(send(first, MONITOR, isProxied, "GET", "diagnosis/cluster").body())
                .contains("eu-orders", "payments");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNamespaceNeedsTheRightToListItsTopics(boolean isProxied) throws Exception {
        for (String role : ROLES) {
            boolean isAllowed = role.equals(MONITOR) || pulsarAllows(role, isProxied, "persistent/shop/app");
            HttpResponse<String> answer =
                    send(first, role, isProxied, "GET", "recoveries?scope=brokers&namespace=shop/app");
            assertThat(answer.statusCode()).as(role).isEqualTo(isAllowed ? 200 : 403);
            assertThat(answer.body().contains(ORDERS)).as(role).isEqualTo(isAllowed);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "recoveries",
                "recoveries?scope=brokers&query=bank",
                "recoveries?namespace=bank",
                "recoveries?namespace=missing/app",
                "recoveries?namespace=../..",
                "recoveries?namespace=shop/app&topic=bank/app/payments",
                "recoveries?topic=payments",
                "recoveries/bank%2Fapp%2Fpersistent%2Fmissing",
                "diagnosis?topic=bank/app/missing",
                "diagnosis?topic=a/b",
                "diagnosis?topic=persistent://pulsar/system/transaction_coordinator_assign"
            })
    void whatIsNotItsOwnIsRefusedAndNeverEmpty(String path) throws Exception {
        assertThat(brokers.get(first, SHOP_ADMIN, path).statusCode()).isEqualTo(403);
    }

    @Test
    void aTransactionOfTwoTenantsShowsEachOnlyItsOwnPart() throws Exception {
        String results = "persistent://shop/app/results";
        Transaction transaction = new HangingCases(brokers.second()).send(results, Duration.ofHours(1));
        brokers.second().client().produce("persistent://bank/app/ledger", transaction, 0, 1);
        Coordinators.of(first).update(transaction.getTxnID(), TxnStatus.OPEN, TxnStatus.COMMITTING);

        try (SimulatedBrokers others = brokers.simulated()) {
            String down = others.add(SimulatedBrokers.HANGS);
            others.crash(down);

            assertThat(brokers.get(first, MONITOR, "diagnosis?topic=" + results).body())
                    .contains("bank/app/ledger", first.getBrokerId(), down);
            assertThat(brokers.get(first, SHOP_ADMIN, "diagnosis?topic=" + results)
                            .body())
                    .contains("transaction_ending", "topics that your role may not read", "1 of 3 brokers")
                    .doesNotContain("bank", first.getBrokerId(), down);
            assertThat(brokers.get(first, SHOP_ADMIN, "recoveries?scope=brokers&namespace=shop/app")
                            .body())
                    .contains(ORDERS, "\"complete\":false")
                    .doesNotContain("bank", first.getBrokerId(), down);
        }
    }

    @Test
    void aPageDoesNotEndAtAnUnreadableTopic() throws Exception {
        Transaction transaction = brokers.second().client().begin();
        for (int number = 0; number <= MAX_SCAN; number++) {
            new HangingCases(brokers.second()).acknowledge("persistent://shop/app/secret-" + number, transaction);
        }
        transaction.commit().get();

        for (String start : List.of("recoveries?scope=brokers&", "brokers/" + second.getBrokerId() + "/recoveries?")) {
            String path = start + "topic=" + ORDERS;
            assertThat(brokers.get(first, MONITOR, path).body()).contains("secret-");
            assertThat(brokers.get(first, CONSUMER, path).body())
                    .contains(ORDERS, "\"next\":null")
                    .doesNotContain("secret-");
        }
    }

    @Test
    void theCommandsWorkForARoleWithOneTopic(@TempDir Path folder) throws Exception {
        OperatorShell shell = new OperatorShell(folder, brokers.clientConf(CONSUMER));
        String tool = "pulsar-admin ack-recovery ";

        assertThat(shell.paste(tool + "diagnose shop/app/eu-orders")).contains("subscription sub has stopped");
        assertThat(shell.paste(tool + "status --topic shop/app/eu-orders")).contains("stopped", "LedgerLost");
        assertThat(shell.pasteRefused(tool + "list")).contains("ackRecoveryAccessMonitoringRoles");
        assertThat(shell.pasteRefused(tool + "retry --topic shop/app/eu-orders"))
                .contains("needs a superuser");
    }

    @Test
    void aBrokerWithoutAuthorizationIsNoWayAround() throws Exception {
        Pause.until(() -> brokers.get(first, CONSUMER, "recoveries?scope=cluster&topic=" + ORDERS)
                .body()
                .contains(ORDERS));
        first.getConfiguration().setAuthorizationEnabled(false);
        try {
            assertThat(brokers.get(first, Roles.READER, "recoveries?scope=brokers")
                            .body())
                    .contains("the forwarding broker lets any role read")
                    .doesNotContain(ORDERS);
            String page =
                    brokers.get(first, Roles.READER, "recoveries?scope=cluster").body();
            assertThat(page).contains(PAYMENTS).doesNotContain(ORDERS);
            assertThat(JSON.readTree(page).get("unresponsive")).hasSize(1);
            assertThat(brokers.get(first, Roles.READER, recovery(ORDERS)).statusCode())
                    .isEqualTo(503);
        } finally {
            first.getConfiguration().setAuthorizationEnabled(true);
        }
    }

    private static boolean pulsarAllows(String role, boolean isProxied, String path) throws Exception {
        int status = brokers.send(second, role, isProxied, "GET", "/admin/v2/" + path)
                .statusCode();
        assertThat(status).isIn(200, 401, 403);
        return status == 200;
    }

    private static HttpResponse<String> send(
            PulsarService asked, String role, boolean isProxied, String method, String path) throws Exception {
        return brokers.send(asked, role, isProxied, method, BASE + API + path);
    }

    private static String recovery(String topic) {
        return "recoveries/" + URLEncoder.encode(SubscriptionLogs.name(topic), StandardCharsets.UTF_8);
    }
}
