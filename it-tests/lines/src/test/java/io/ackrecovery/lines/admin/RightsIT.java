package io.ackrecovery.lines.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SecuredBrokers;
import io.ackrecovery.it.support.SubscriptionLogs;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.authentication.AuthenticationProviderTls;
import org.apache.pulsar.broker.authentication.AuthenticationProviderToken;
import org.apache.pulsar.broker.authorization.MultiRolesTokenAuthorizationProvider;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.common.policies.data.AuthAction;
import org.apache.pulsar.common.policies.data.TenantInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Holds each route against Pulsar's own answer for the same caller. Each {@link Provider} has a broker. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("version")
class RightsIT {

    private static final String BASE = "/admin/v3/ack-recovery";
    private static final String API = "/api/v1/";
    private static final String ORDERS = "persistent://shop/app/orders";

    private static final String MONITOR = "monitor";
    private static final String SHOP_ADMIN = "shop-admin";

    /** May consume {@link #ORDERS}, and has the grant in pulsar/system that a transactional client needs. */
    private static final String CLIENT = "client";

    /** A proxy role that is a monitoring role and an admin of the tenant, but no superuser. */
    private static final String GATEWAY = "gateway";

    enum Provider {
        /** Of the broker that owns the topic and the coordinator. */
        MULTIPLE_ROLES_IN_SUB,
        MULTIPLE_ROLES_IN_ROLES,
        DEFAULT
    }

    /** Each has the request of Pulsar's admin API that needs the same right. */
    private enum Right {
        /** For what shows nothing of the Pulsar cluster. It has no counterpart. */
        ANY_ROLE(""),
        TOPIC("/admin/v2/persistent/shop/app/orders/stats"),
        NAMESPACE("/admin/v2/persistent/shop/app"),
        /** Pulsar has no monitoring roles. */
        READ_ALL("/admin/v2/brokers/configuration/runtime"),
        /** Pulsar 4.0.8 shows these statistics to any role, so this also needs {@link #READ_ALL}. */
        COORDINATOR("/admin/v3/transactions/coordinatorStats?coordinatorId=0"),
        COMMAND("/admin/v2/brokers/configuration/runtime");

        private final String inPulsar;

        Right(String inPulsar) {
            this.inPulsar = inPulsar;
        }
    }

    /**
     * The route, the right, the status for a caller that has it, and the request if it differs from the route. The
     * parameter {@code x} is invalid, so that a command changes nothing and a slow read does not run. Only a node
     * serves the first three.
     */
    private static final List<Row> ROWS = """
            GET  /health                            ANY_ROLE    404
            GET  /ready                             ANY_ROLE    404
            GET  /metrics                           ANY_ROLE    404
            GET  openapi.json                       ANY_ROLE    200
            GET  version                            READ_ALL    200
            GET  rights                             READ_ALL    200
            GET  recoveries                         READ_ALL    200
            GET  recoveries                         READ_ALL    200 recoveries?query=coordinator
            GET  recoveries                         TOPIC       200 recoveries?topic=shop/app/orders
            GET  recoveries                         NAMESPACE   200 recoveries?namespace=shop/app
            GET  recoveries                         NAMESPACE   200 recoveries?namespace=shop/app&scope=brokers
            GET  recoveries                         COORDINATOR 200 recoveries?namespace=pulsar/system
            GET  recoveries                         COORDINATOR 200 recoveries?namespace=pulsar/system&scope=brokers
            GET  recoveries                         COORDINATOR 200 recoveries?topic=ASSIGN
            GET  recoveries                         COORDINATOR 200 recoveries?topic=persistent://ASSIGN-partition-0
            GET  recoveries                         COORDINATOR 200 recoveries?topic=pulsar/system/__transaction_log_0
            GET  recoveries/{id}                    TOPIC       200 recoveries/SUBSCRIPTION_LOG
            GET  recoveries/{id}                    COORDINATOR 200 recoveries/COORDINATOR_LOG
            GET  recoveries/{id}/preview            TOPIC       200 recoveries/SUBSCRIPTION_LOG/preview
            GET  recoveries/{id}/preview            COORDINATOR 409 recoveries/COORDINATOR_LOG/preview
            GET  history                            READ_ALL    200
            GET  history                            READ_ALL    200 history?stored=true
            GET  history                            TOPIC       200 history?topic=shop/app/orders
            GET  history                            NAMESPACE   200 history?namespace=shop/app
            GET  history                            COORDINATOR 200 history?namespace=pulsar/system
            GET  history                            COORDINATOR 200 history?topic=ASSIGN
            GET  events                             READ_ALL    400 events?x=1
            GET  cluster                            READ_ALL    200
            GET  cluster/node                       READ_ALL    200
            GET  brokers                            READ_ALL    200
            GET  hanging                            READ_ALL    200
            GET  hanging/now                        READ_ALL    400 hanging/now?x=1
            GET  ruling                             READ_ALL    200
            GET  diagnosis                          TOPIC       400 diagnosis?topic=shop/app/orders&x=1
            GET  diagnosis                          COORDINATOR 400 diagnosis?topic=ASSIGN&x=1
            GET  diagnosis                          COORDINATOR 400 diagnosis?topic=ASSIGN-partition-0&x=1
            GET  diagnosis                          COORDINATOR 400 diagnosis?topic=pulsar/system/__transaction_log_0&x=1
            GET  diagnosis/cluster                  READ_ALL    400 diagnosis/cluster?x=1
            GET  diagnosis/broker                   READ_ALL    200 diagnosis/broker?only=coordinators
            GET  diagnosis/topic                    READ_ALL    200 diagnosis/topic?topic=shop/app/orders
            GET  diagnosis/coordinators             READ_ALL    200
            GET  losses                             READ_ALL    200 losses?topic=shop/app/orders
            GET  ends/{id}                          READ_ALL    404
            GET  repairs/{id}                       READ_ALL    404
            GET  repair/facts                       READ_ALL    200
            POST recoveries/retry                   COMMAND     400
            POST recoveries/{id}/retry              COMMAND     400
            POST recoveries/{id}/skip               COMMAND     400
            POST recoveries/{id}/commit             COMMAND     400
            POST recoveries/{id}/abort              COMMAND     400
            POST recoveries/{id}/close              COMMAND     400
            POST losses/skip                        COMMAND     400
            POST ends                               COMMAND     400
            POST transactions/steps                 COMMAND     400
            POST transactions/{id}/preview          COMMAND     400
            POST transactions/{id}/search           COMMAND     400
            POST transactions/{id}/load-coordinator COMMAND     400
            POST transactions/{id}/commit           COMMAND     400
            POST transactions/{id}/abort            COMMAND     400
            POST repairs                            COMMAND     400
            POST repair/unload                      COMMAND     400
            POST repair/resume                      COMMAND     400
            """.lines().map(Row::parse).toList();

    private static final List<Caller> CALLERS = List.of(
            Caller.direct(Roles.ADMIN),
            Caller.direct(MONITOR),
            Caller.direct(SHOP_ADMIN),
            Caller.direct(CLIENT),
            Caller.direct(Roles.READER),
            Caller.direct(Roles.READER, CLIENT),
            Caller.direct(Roles.READER, Roles.ADMIN),
            Caller.direct(Roles.READER, MONITOR),
            Caller.direct(Roles.ADMIN).via(Roles.PROXY),
            Caller.direct(MONITOR).via(Roles.PROXY),
            Caller.direct(SHOP_ADMIN).via(Roles.PROXY),
            Caller.direct(CLIENT).via(Roles.PROXY),
            Caller.direct(Roles.READER).via(Roles.PROXY),
            Caller.direct(Roles.ADMIN).via(GATEWAY),
            Caller.direct(Roles.READER).via(GATEWAY),
            Caller.direct(Roles.READER).via(SecuredBrokers.CERTIFICATE_ROLE),
            Caller.direct(Roles.READER, CLIENT).via(SecuredBrokers.CERTIFICATE_ROLE),
            Caller.direct(Roles.READER, Roles.ADMIN).via(SecuredBrokers.CERTIFICATE_ROLE));

    private record Row(String method, String route, Right right, int status, String request) {

        static Row parse(String line) {
            String[] cells = line.split(" +", -1);
            String request = cells.length > 4
                    ? cells[4]
                    : cells[1].replace("{id}", "0") + (cells[0].equals("POST") ? "?x=1" : "");
            return new Row(
                    cells[0],
                    absolute(cells[1]),
                    Right.valueOf(cells[2]),
                    Integer.parseInt(cells[3]),
                    request.replace("ASSIGN", "pulsar/system/transaction_coordinator_assign")
                            .replace("SUBSCRIPTION_LOG", URLEncoder.encode(SubscriptionLogs.name(ORDERS), UTF_8))
                            .replace("COORDINATOR_LOG", "pulsar%2Fsystem%2Fpersistent%2F__transaction_log_0"));
        }

        private static String absolute(String path) {
            return path.startsWith("/") ? path : API + path;
        }

        /** For the asked broker itself, and for the owner through it. */
        List<String> paths(PulsarService asked) {
            List<String> paths = new ArrayList<>();
            if (asked == owner || !(method.equals("GET") && route.contains("recoveries/{id}"))) {
                paths.add(absolute(request));
            }
            if (asked != owner && !request.matches("/.*|(events|diagnosis|diagnosis/cluster)\\?.*|.*scope=.*")) {
                paths.add(API + "brokers/" + owner.getBrokerId() + "/" + request);
            }
            return paths;
        }
    }

    /** @param proxy empty without one. It sends its own token, or else its certificate and the client's token */
    private record Caller(String role, List<String> further, String proxy) {

        static Caller direct(String role, String... further) {
            return new Caller(role, List.of(further), "");
        }

        Caller via(String proxyRole) {
            return new Caller(role, further, proxyRole);
        }

        boolean hasProxysToken() {
            return !proxy.isEmpty() && !proxy.equals(SecuredBrokers.CERTIFICATE_ROLE);
        }

        HttpResponse<String> send(PulsarService asked, String method, String path) throws Exception {
            Map<String, String> headers = new HashMap<>();
            String token = hasProxysToken() ? Roles.token(proxy) : Roles.token(role, further.toArray(String[]::new));
            headers.put("Authorization", "Bearer " + token);
            headers.put("X-Pulsar-Auth-Method-Name", proxy.equals(SecuredBrokers.CERTIFICATE_ROLE) ? "tls" : "token");
            if (!proxy.isEmpty()) {
                headers.put("X-Original-Principal", role);
            }
            return brokers.send(asked, method, path, headers);
        }
    }

    private static final Map<Provider, PulsarService> BROKERS = new EnumMap<>(Provider.class);

    private static SecuredBrokers brokers;
    private static RunningBroker third;
    private static PulsarService owner;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        Iterator<Provider> providers = List.of(Provider.values()).iterator();
        brokers = new SecuredBrokers(folder, 1, conf -> configure(conf, providers.next()));
        owner = brokers.first().broker();
        PulsarAdmin admin = owner.getAdminClient();
        admin.tenants()
                .createTenant(
                        "shop",
                        TenantInfo.builder()
                                .adminRoles(Set.of(SHOP_ADMIN, GATEWAY))
                                .allowedClusters(Set.of("it"))
                                .build());
        admin.namespaces().createNamespace("shop/app");
        HangingCases.own(owner, "shop/app");
        brokers.first().writeDamagedLog(ORDERS);
        brokers.first().unload(ORDERS);
        admin.topics().grantPermission(ORDERS, CLIENT, Set.of(AuthAction.consume));
        admin.namespaces().grantPermissionOnNamespace("pulsar/system", CLIENT, Set.of(AuthAction.produce));
        third = brokers.cluster().runWithoutClient(BrokerCluster.OURS, conf -> {
            brokers.configure(conf);
            configure(conf, providers.next());
        });
        BROKERS.put(Provider.MULTIPLE_ROLES_IN_SUB, owner);
        BROKERS.put(Provider.MULTIPLE_ROLES_IN_ROLES, brokers.second().broker());
        BROKERS.put(Provider.DEFAULT, third.broker());
        Pause.until(() -> {
            admin.topics().getSubscriptions(ORDERS);
            return read("recoveries?phase=stopped").contains(ORDERS);
        });
        for (PulsarService broker : BROKERS.values()) {
            // Each broker caches the grants.
            Pause.until(() -> pulsarAllows(broker, Caller.direct(CLIENT), "/admin/v2/persistent/pulsar/system"));
        }
    }

    private static void configure(ServiceConfiguration conf, Provider provider) {
        if (provider != Provider.DEFAULT) {
            conf.setAuthorizationProvider(MultiRolesTokenAuthorizationProvider.class.getName());
            conf.getProperties()
                    .setProperty("tokenAuthClaim", provider == Provider.MULTIPLE_ROLES_IN_SUB ? "sub" : "roles");
        }
        conf.setAuthenticationProviders(
                Set.of(AuthenticationProviderToken.class.getName(), AuthenticationProviderTls.class.getName()));
        conf.setProxyRoles(Set.of(Roles.PROXY, GATEWAY, SecuredBrokers.CERTIFICATE_ROLE));
        conf.setSuperUserRoles(
                Set.of(Roles.ADMIN, Roles.PROXY, SecuredBrokers.BROKER_ROLE, SecuredBrokers.CERTIFICATE_ROLE));
        conf.getProperties().setProperty("ackRecoveryAccessMonitoringRoles", MONITOR + "," + GATEWAY);
    }

    @AfterAll
    static void stop() throws Exception {
        try {
            third.close();
        } finally {
            brokers.close();
        }
    }

    /** {@code RoutesTest} checks that the description has each route. */
    @Test
    void eachRouteHasARow() throws Exception {
        JsonNode paths = new ObjectMapper().readTree(read("openapi.json")).get("paths");
        Set<String> routes = new HashSet<>();
        for (Map.Entry<String, JsonNode> path : paths.properties()) {
            path.getValue().fieldNames().forEachRemaining(method -> routes.add(method + " " + path.getKey()));
        }

        assertThat(ROWS.stream()
                        .map(row -> (row.method().equals("GET") ? "get " : "post ") + row.route())
                        .collect(Collectors.toSet()))
                .containsExactlyInAnyOrderElementsOf(routes);
    }

    @ParameterizedTest
    @EnumSource
    void eachRouteAnswersWhomPulsarAnswers(Provider provider) throws Exception {
        PulsarService asked = BROKERS.get(provider);
        Map<String, List<String>> wrong = new LinkedHashMap<>();
        for (Caller caller : CALLERS) {
            Set<Right> rights = rightsOf(asked, caller);
            for (Row row : ROWS) {
                int expected = rights.contains(row.right()) ? row.status() : 403;
                for (String path : row.paths(asked)) {
                    HttpResponse<String> answer = caller.send(asked, row.method(), BASE + path);
                    String remedy = row.right() == Right.COMMAND ? "superuser" : "ackRecoveryAccessMonitoringRoles";
                    if (answer.statusCode() != expected
                            || (expected == 403 && !answer.body().contains(remedy))) {
                        wrong.computeIfAbsent(caller.toString(), first -> new ArrayList<>())
                                .add("%s: %d, not %d".formatted(path, answer.statusCode(), expected));
                    }
                }
            }
        }

        assertThat(wrong.entrySet())
                .map(each -> "%n%s has %d wrong answers, such as %s"
                        .formatted(
                                each.getKey(),
                                each.getValue().size(),
                                each.getValue().get(0)))
                .isEmpty();
    }

    /** The comparison would be empty if Pulsar gave all callers the same answer. */
    @ParameterizedTest
    @EnumSource
    void pulsarTellsTheCallersApart(Provider provider) throws Exception {
        PulsarService asked = BROKERS.get(provider);
        Caller several = Caller.direct(Roles.READER, Roles.ADMIN);

        assertThat(rightsOf(asked, Caller.direct(Roles.ADMIN).via(Roles.PROXY))).containsExactly(Right.values());
        assertThat(rightsOf(asked, Caller.direct(CLIENT).via(Roles.PROXY)))
                .containsExactly(Right.ANY_ROLE, Right.TOPIC);
        assertThat(rightsOf(asked, Caller.direct(SHOP_ADMIN)))
                .containsExactly(Right.ANY_ROLE, Right.TOPIC, Right.NAMESPACE);
        for (Caller caller : List.of(several, several.via(SecuredBrokers.CERTIFICATE_ROLE))) {
            assertThat(rightsOf(asked, caller))
                    .isEqualTo(
                            provider == Provider.MULTIPLE_ROLES_IN_ROLES
                                    ? EnumSet.allOf(Right.class)
                                    : EnumSet.of(Right.ANY_ROLE));
        }
    }

    private static String read(String path) throws Exception {
        return Caller.direct(Roles.ADMIN).send(owner, "GET", BASE + API + path).body();
    }

    private static Set<Right> rightsOf(PulsarService asked, Caller caller) throws Exception {
        Set<Right> rights = EnumSet.of(Right.ANY_ROLE);
        for (Right right : EnumSet.complementOf(EnumSet.of(Right.ANY_ROLE))) {
            // Pulsar 4.0.8 counts a proxy's token for its principal. Later releases need what it could do by itself.
            if (pulsarAllows(asked, caller, right.inPulsar)
                    && (!caller.hasProxysToken() || pulsarAllows(asked, caller.via(""), right.inPulsar))) {
                rights.add(right);
            }
        }
        if (!rights.contains(Right.READ_ALL)) {
            rights.remove(Right.COORDINATOR);
        }
        // Each proxy role is a superuser or a monitoring role.
        if (caller.role().equals(MONITOR)
                || caller.equals(Caller.direct(Roles.ADMIN).via(GATEWAY))) {
            rights.addAll(EnumSet.complementOf(EnumSet.of(Right.COMMAND)));
        }
        return rights;
    }

    /** Pulsar checks the right before it redirects to the owner. */
    private static boolean pulsarAllows(PulsarService asked, Caller caller, String path) throws Exception {
        HttpResponse<String> answer = caller.send(asked, "GET", path);
        assertThat(answer.statusCode())
                .as("%s %s: %s", caller, path, answer.body())
                .isIn(200, 307, 401, 403);
        return answer.statusCode() < 400;
    }
}
