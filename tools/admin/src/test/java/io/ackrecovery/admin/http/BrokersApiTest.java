package io.ackrecovery.admin.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.Description;
import io.ackrecovery.admin.RecoveryFeed;
import io.ackrecovery.admin.ScriptedPeers;
import io.ackrecovery.admin.ScriptedRecoveries;
import io.ackrecovery.admin.Settings;
import io.ackrecovery.admin.SubscriptionNames.Name;
import io.ackrecovery.admin.TestNode;
import io.ackrecovery.admin.TestRequests;
import io.ackrecovery.admin.brokers.BrokerLink;
import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.brokers.Checks;
import io.ackrecovery.admin.brokers.GatherSettings;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.supervisor.status.LossPreviews;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The APIs of several brokers, linked in memory. */
@Timeout(60)
class BrokersApiTest {

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, Broker> brokers = new ConcurrentHashMap<>();
    private final Queue<String> sent = new ConcurrentLinkedQueue<>();
    private GatherSettings limits = new GatherSettings(Duration.ofMinutes(1), 16, 1 << 20, 1 << 20, 100);
    private boolean listed = true;
    private String settings = "";
    private Optional<ScriptedPeers> cluster = Optional.empty();

    private final class Broker implements BrokerLink {
        final String id;
        final ScriptedRecoveries recoveries = new ScriptedRecoveries();
        final Queue<CompletableFuture<BrokerLink.Response>> unanswered = new ConcurrentLinkedQueue<>();
        final Api api;
        Checks checks = Checks.AUTHORIZATION;
        boolean authorizesReads;
        boolean hasClusterTls = true;
        boolean hangs;
        boolean failsAfterFirstPage;

        Broker(String id, int stopped) {
            this.id = id;
            IntStream.range(0, stopped).forEach(number -> recoveries.add(number + id, RecoveryPhase.STOPPED));
            api = new Api(
                    Settings.read(settings),
                    new AdminContext(
                            id,
                            recoveries,
                            new RecoveryFeed(),
                            TestNode.history(),
                            log -> Optional.of(new Name("persistent://" + log, "s"))
                                    .filter(name -> log.contains("/")),
                            LossPreviews.NONE,
                            Optional.empty(),
                            cluster.map(peers -> peers.at(id))),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    local -> Optional.of(new Brokers(this, timer, local)),
                    null);
            brokers.put(id, this);
        }

        @Override
        public GatherSettings settings() {
            return limits;
        }

        @Override
        public String self() {
            return id;
        }

        @Override
        public Checks checks() {
            return checks;
        }

        @Override
        public boolean authorizesReads() {
            return authorizesReads;
        }

        @Override
        public boolean hasClusterTls() {
            return hasClusterTls;
        }

        @Override
        public CompletionStage<List<String>> running() {
            return listed
                    ? CompletableFuture.completedStage(List.copyOf(brokers.keySet()))
                    : CompletableFuture.failedStage(new IOException("no session"));
        }

        @Override
        public CompletionStage<Optional<String>> owner(String topic) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<BrokerLink.Response> send(String broker, String method, String target, byte[] body) {
            sent.add(target);
            Broker other = brokers.get(broker);
            if (other.hangs) {
                CompletableFuture<BrokerLink.Response> never = new CompletableFuture<>();
                other.unanswered.add(never);
                return never;
            }
            if (other.failsAfterFirstPage && target.contains("after=")) {
                return CompletableFuture.failedFuture(new IOException("closed"));
            }
            URI uri = URI.create(target);
            return other.api
                    .answer(TestRequests.request(
                            method,
                            uri.getPath().substring(1),
                            uri.getQuery(),
                            new String(body, StandardCharsets.UTF_8)))
                    .thenApply(answer -> {
                        String json = Json.tree(answer.body()).toString();
                        return new BrokerLink.Response(answer.status(), json, json.length());
                    })
                    .toCompletableFuture();
        }

        CompletableFuture<Answer> ask(String method, String path, String parameters) {
            return api.answer(TestRequests.request(method, "api/v1/" + path, parameters, ""))
                    .toCompletableFuture();
        }

        /** A {@code ~} in the path stands for a slash within a segment. */
        Answer askAsTenant(String path, String parameters) {
            Request plain = TestRequests.get("api/v1/" + path, parameters);
            List<String> segments =
                    plain.path().stream().map(each -> each.replace('~', '/')).toList();
            return api.answer(new Request(
                            "GET", segments, plain.parameters(), plain.body(), new TenantReadsTest.Tenant(), false))
                    .toCompletableFuture()
                    .join();
        }

        JsonNode get(String path, String parameters) {
            return Json.tree(ask("GET", path, parameters).join().body());
        }
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    /** The brokers a, b and c in a cluster. Only a and b have recoveries of the tenant, and one id is on both. */
    private Broker strictBrokers() {
        settings = "max-scan = 10, max-page-size = 10";
        cluster = Optional.of(new ScriptedPeers());
        Stream.of("a", "b", "c").forEach(id -> new Broker(id, 0).authorizesReads = true);
        Stream.of(1, 3, 5).forEach(number -> brokers.get("a").recoveries.add("own/n/" + number, RecoveryPhase.STOPPED));
        Stream.of(2, 3, 4, 6)
                .forEach(number -> brokers.get("b").recoveries.add("own/n/" + number, RecoveryPhase.STOPPED));
        return brokers.get("a");
    }

    private void addUnreadable(String prefix, String... owners) {
        for (String owner : owners) {
            IntStream.range(10, 35)
                    .forEach(number -> brokers.get(owner).recoveries.add(prefix + number, RecoveryPhase.STOPPED));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"before/n/", "own/n/0closed", "own/n/3closed", "own/n/closed", "past/n/"})
    void noPageOfATenantDependsOnWhatItMayNotRead(String unreadable) {
        Broker a = strictBrokers();
        Map<String, JsonNode> alone = pagesOfTheTenant(a, unreadable);

        addUnreadable(unreadable, "a", "b", "c");

        pagesOfTheTenant(a, unreadable)
                .forEach((request, page) -> assertThat(page.toString())
                        .as(request)
                        .isEqualTo(alone.get(request).toString()));
    }

    private static Map<String, JsonNode> pagesOfTheTenant(Broker asked, String unreadable) {
        List<String> requests = new ArrayList<>(List.of("recoveries?scope=brokers"));
        for (String after : List.of("", unreadable + "2", unreadable + "3", "own/n/2", "own/n/5")) {
            Stream.of("recoveries?", "recoveries?scope=cluster&", "brokers/b/recoveries?")
                    .forEach(start -> requests.add(start + "after=" + after));
        }
        Map<String, JsonNode> pages = new TreeMap<>();
        for (String request : requests) {
            for (String filter : List.of("&topic=own/n/4", "&namespace=own/n", "&namespace=own/n&query=closed")) {
                for (String limit : List.of("", "&limit=1", "&limit=3")) {
                    String[] parts = (request + filter + limit).split("[?]", 2);
                    pages.put(
                            request + filter + limit,
                            Json.tree(asked.askAsTenant(parts[0], parts[1]).body()));
                }
            }
        }
        return pages;
    }

    @Test
    void aTenantCanPageThroughAllOfItsRecoveries() {
        limits = new GatherSettings(Duration.ofMinutes(1), 16, 1 << 20, 1 << 20, 9);
        Broker a = strictBrokers();
        addUnreadable("own/n/2closed", "a", "b", "c");

        JsonNode gathered = Json.tree(
                a.askAsTenant("recoveries", "namespace=own/n&scope=brokers").body());
        assertThat(gathered.findValuesAsText("node")).containsExactly("a", "b", "a", "b", "b", "a");
        assertThat(gathered.toString())
                .contains("\"next\":{\"b\":\"own/n/4\"}", "\"answered\":[\"a\",\"b\"]", "\"complete\":true");
        JsonNode rest = Json.tree(a.askAsTenant("brokers/b/recoveries", "namespace=own/n&after=own/n/4")
                .body());
        assertThat(rest.findValuesAsText("id")).containsExactly("own/n/6");
        assertThat(rest.get("next").isNull()).isTrue();
        JsonNode merged = Json.tree(a.askAsTenant("recoveries", "namespace=own/n&scope=cluster&limit=3")
                .body());
        assertThat(merged.findValuesAsText("id")).containsExactly("own/n/1", "own/n/2", "own/n/3", "own/n/3");
        assertThat(merged.get("next").asText()).isEqualTo("own/n/3");
    }

    @Test
    void aBrokerThatFailsDuringTheSearchOfATenantMakesThePageIncomplete() {
        Broker a = strictBrokers();
        addUnreadable("before/n/", "b");
        brokers.get("b").failsAfterFirstPage = true;

        assertThat(Json.tree(a.askAsTenant("recoveries", "namespace=own/n&scope=brokers")
                                .body())
                        .toString())
                .contains("own/n/5", "\"complete\":false", "\"unresponsive\":[\"*\"]");
        assertThat(a.askAsTenant("brokers/b/recoveries", "namespace=own/n").status())
                .isEqualTo(502);
    }

    @ParameterizedTest
    @CsvSource({"own/n/closed, a", "own/n/closed, b", "own/n/closed, b c", "past/n/, a", "past/n/, b c"})
    void anUnreadableRecoveryLooksLikeAMissingOne(String unreadable, String owners) {
        Broker a = strictBrokers();
        String path = "recoveries/" + unreadable.replace('/', '~') + "10";
        List<String> paths = List.of(path, path + "/preview", "brokers/b/" + path);
        List<Answer> missing =
                paths.stream().map(each -> a.askAsTenant(each, "")).toList();

        addUnreadable(unreadable, owners.split(" "));

        assertThat(paths.stream().map(each -> a.askAsTenant(each, ""))).isEqualTo(missing);
    }

    @Test
    void theClusterIsNoWayAroundABrokerThatAuthorizesReads() {
        Broker strict = strictBrokers();
        brokers.get("b").recoveries.add("secret", RecoveryPhase.STOPPED);
        Broker lax = new Broker("lax", 1);
        new Broker("other", 1);

        JsonNode page = lax.get("recoveries", "scope=cluster");
        assertThat(page.findValuesAsText("id")).containsExactly("0lax", "0other");
        assertThat(page.get("total").asInt()).isEqualTo(2);
        assertThat(page.get("unresponsive")).extracting(JsonNode::asText).containsExactly("a", "b", "c");
        for (String node : List.of("", "node=b")) {
            assertThat(lax.get("recoveries/secret", node)).isEqualTo(lax.get("recoveries/missing", node));
            assertThat(lax.get("recoveries/secret/preview", node))
                    .isEqualTo(lax.get("recoveries/missing/preview", node));
        }
        assertThat(lax.ask("POST", "recoveries/0other/retry", "").join().status())
                .isEqualTo(202);
        assertThat(lax.ask("POST", "recoveries/secret/retry", "node=b").join().status())
                .isEqualTo(202);
        assertThat(strict.get("recoveries", "scope=cluster").findValuesAsText("id"))
                .contains("secret", "0lax");
    }

    @ParameterizedTest
    @ValueSource(strings = {"page", "find", "preview", "retry", "skip", "close", "commit", "abort"})
    void withoutTlsThePortOfABrokerWithAuthenticationAnswersNothing(String type) {
        Broker a = strictBrokers();
        a.hasClusterTls = false;
        String question = "{\"type\":\"%s\",\"id\":\"own/n/1\",\"limit\":9,\"from\":\"root\",\"authorizesReads\":true}"
                .formatted(type);

        for (Checks checks : List.of(Checks.AUTHENTICATION, Checks.AUTHORIZATION)) {
            a.checks = checks;
            assertThat(askOnPort("a", question).values()).allMatch(answer -> answer.contains("the cluster has no TLS"));
        }
        a.checks = Checks.NONE;
        assertThat(askOnPort("a", question).values()).singleElement().asString().doesNotContain("TLS");
    }

    private Map<String, String> askOnPort(String node, String question) {
        return cluster.orElseThrow()
                .at("stranger")
                .ask(node, question)
                .toCompletableFuture()
                .join()
                .answers();
    }

    @Test
    void withoutTlsTheWebPortsGiveTheSameAnswers() {
        Broker a = strictBrokers();
        List<String> requests = List.of(
                "cluster?",
                "recoveries?scope=cluster",
                "recoveries?scope=cluster&limit=2&after=own/n/2",
                "recoveries/only?",
                "recoveries/only?node=b",
                "recoveries/only?node=x",
                "recoveries/only/preview?",
                "recoveries/twice?",
                "recoveries/none?");
        Stream.of("only", "twice").forEach(id -> brokers.get("b").recoveries.add(id, RecoveryPhase.STOPPED));
        brokers.get("c").recoveries.add("twice", RecoveryPhase.STOPPED);
        Function<String, String> read = request ->
                a.get(request.split("[?]")[0], request.split("[?]", 2)[1]).toString();
        List<String> overPort = requests.stream().map(read).toList();
        assertThat(sent).isEmpty();

        brokers.values().forEach(broker -> broker.hasClusterTls = false);
        cluster.orElseThrow().nodes.replaceAll((node, answers) -> question -> {
            throw new AssertionError("sent on the cluster's port: " + question);
        });

        assertThat(requests.stream().map(read)).containsExactlyElementsOf(overPort);
        assertThat(a.ask("GET", "recoveries/only", "node=c").join().status()).isEqualTo(404);
        assertThat(brokers.get("c")
                        .ask("POST", "recoveries/only/retry", "node=b")
                        .join()
                        .status())
                .isEqualTo(202);
        assertThat(a.ask("POST", "recoveries/only/close", "").join().status()).isEqualTo(202);
    }

    @Test
    void aReadOfAnotherNodeCarriesNoCommand() {
        assertThat(new Broker("a", 1)
                        .ask("GET", "cluster/node", "question={\"type\":\"retry\",\"id\":\"0a\"}")
                        .join()
                        .status())
                .isEqualTo(400);
    }

    @Test
    void aBrokerThatHasNotJoinedServesItsOwnRecoveriesAndNamesTheOthers() {
        cluster = Optional.of(new ScriptedPeers());
        cluster.get().disconnected = true;
        Broker a = new Broker("a", 1);
        assertThat(a.get("recoveries", "scope=cluster").get("unresponsive")).isEmpty();
        assertThat(a.ask("GET", "recoveries/none", "").join().status()).isEqualTo(404);
        new Broker("b", 1);

        JsonNode page = a.get("recoveries", "scope=cluster");

        assertThat(page.findValuesAsText("node")).containsExactly("a");
        assertThat(page.get("unresponsive")).extracting(JsonNode::asText).containsExactly("b");
        cluster.get().disconnected = false;
        assertThat(a.ask("POST", "recoveries/0a/retry", "node=a").join().status())
                .isEqualTo(202);
    }

    @Test
    void theAnswersForTenantsAndOperatorsFitTheDescription() {
        Broker a = strictBrokers();
        for (String scope : List.of("node", "cluster", "brokers")) {
            String parameters = "namespace=own/n&limit=1&scope=" + scope;
            Description.assertDescribes(
                    "recoveries",
                    Json.tree(a.askAsTenant("recoveries", parameters).body()));
            Description.assertDescribes("recoveries", a.get("recoveries", parameters));
        }
        for (String below : List.of("", "/preview")) {
            Description.assertDescribes(
                    "recoveries/{id}" + below,
                    Json.tree(a.askAsTenant("recoveries/own~n~2" + below, "").body()));
        }
        for (String path : List.of("cluster", "history", "hanging")) {
            Description.assertDescribes(path, a.get(path, "scope=brokers"));
        }
        Description.assertDescribes(
                "recoveries/retry",
                Json.tree(a.ask("POST", "recoveries/retry", "scope=brokers&limit=1")
                        .join()
                        .body()));
    }

    @Test
    void theFirstPageSaysWhereEachBrokerContinues() {
        Broker a = new Broker("a", 2);
        new Broker("b", 3).recoveries.add("0", RecoveryPhase.RECOVERED);

        JsonNode page = a.get("recoveries", "scope=brokers&phase=stopped&limit=2");

        assertThat(page.findValuesAsText("id")).containsExactly("0a", "0b", "1a", "1b");
        assertThat(page.findValuesAsText("node")).containsExactly("a", "b", "a", "b");
        assertThat(page.toString()).contains("\"total\":6", "\"next\":{\"b\":\"1b\"}", "\"complete\":true");
        assertThat(a.get("brokers/b/recoveries", "after=1b").findValuesAsText("id"))
                .containsExactly("2b");
    }

    @Test
    void aHundredBrokersGetOneRequestEachAndShareThePage() {
        IntStream.range(0, 100).forEach(number -> new Broker("b" + number, 3));

        JsonNode page = brokers.get("b0").get("recoveries", "scope=brokers");

        assertThat(page.get("recoveries")).hasSize(100);
        assertThat(page.get("next")).hasSize(100);
        assertThat(sent).hasSize(99);
    }

    @Test
    void withoutTheNewScopeNoOtherBrokerIsAsked() {
        Broker a = new Broker("a", 1);
        new Broker("b", 2);

        Stream.of("recoveries", "recoveries/0b", "history", "cluster", "hanging")
                .forEach(path -> a.get(path, ""));
        assertThat(a.ask("POST", "recoveries/retry", "").join().text()).contains("1 retried");
        assertThat(sent).isEmpty();
        assertThat(a.ask("POST", "recoveries/retry", "scope=brokers").join().text())
                .contains("3 retried");
    }

    @Test
    void aBrokerThatHangsIsNamedAndItsRequestIsCancelled() {
        limits = new GatherSettings(Duration.ofSeconds(1), 16, 1 << 20, 1 << 20, 100);
        Broker a = new Broker("a", 1);
        Broker b = new Broker("b", 1);
        b.hangs = true;

        assertThat(Json.tree(a.ask("POST", "recoveries/retry", "scope=brokers")
                                .join()
                                .body())
                        .toString())
                .contains(
                        "\"retried\":1", "\"complete\":false", "broker b did not answer", "may have been carried out");
        assertThatThrownBy(b.unanswered.remove()::join).isInstanceOf(CancellationException.class);
    }

    @Test
    void requestsToABrokerThatHangsDelayNoOthers() {
        Broker a = new Broker("a", 0);
        Broker b = new Broker("b", 0);
        new Broker("c", 1);
        b.hangs = true;

        List<CompletableFuture<Answer>> waiting = Stream.generate(() -> a.ask("GET", "brokers/b/history", ""))
                .limit(50)
                .toList();

        assertThat(a.get("brokers/c/recoveries", "").get("recoveries")).hasSize(1);
        assertThat(b.unanswered).hasSize(2);
        b.hangs = false;
        b.unanswered.forEach(request -> request.completeExceptionally(new IOException("closed")));
        assertThat(waiting).filteredOn(answer -> answer.join().status() == 200).hasSize(48);
    }

    @Test
    void limitsTheRequestsToAllBrokers() throws Exception {
        IntStream.range(0, 40).forEach(number -> new Broker("b" + number, 0).hangs = true);

        assertThat(new Broker("a", 0).ask("GET", "history", "scope=brokers")).isNotDone();
        assertThat(timer.submit(sent::size).get()).isEqualTo(limits.maxRequests());
    }

    @Test
    void limitsTheBytesOfAllAnswersAndReleasesThem() {
        limits = new GatherSettings(Duration.ofMinutes(1), 16, 1 << 20, 1024, 100);
        Broker a = new Broker("a", 0);
        new Broker("b", 2);
        new Broker("c", 2);

        for (int round = 0; round < 3; round++) {
            assertThat(a.get("recoveries", "scope=brokers").get("missing"))
                    .singleElement()
                    .asString()
                    .contains("ackRecoveryGatherMaxBytes");
        }
    }

    @Test
    void aBrokerThatLetsAnyRoleReadIsNoWayIntoOneThatDoesNot() {
        Broker open = new Broker("a", 1);
        Broker strict = new Broker("b", 1);
        strict.authorizesReads = true;

        assertThat(open.get("recoveries", "scope=brokers").at("/missing/b").asText())
                .contains("lets any role read");
        assertThat(strict.get("recoveries", "scope=brokers").path("recoveries")).hasSize(2);

        open.authorizesReads = true;
        assertThat(open.get("recoveries", "scope=brokers").path("recoveries")).hasSize(2);
    }

    @Test
    void withoutTheListOfBrokersTheOwnRecoveriesRemain() {
        listed = false;

        assertThat(new Broker("a", 1).get("recoveries", "scope=brokers").toString())
                .contains("0a", "\"complete\":false", "no session");
    }

    @Test
    void anAddressThatLeadsToAnotherBrokerCausesNoLoop() {
        Broker a = new Broker("a", 1);
        brokers.put("b", a);

        assertThat(a.ask("POST", "brokers/b/recoveries/0a/retry", "").join().text())
                .startsWith("502")
                .endsWith("leads to broker a");
        assertThat(sent).singleElement().asString().startsWith("/api/v1/forwarded?");
        assertThat(a.recoveries.commands).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, NONE, 200, 202",
        "NONE, AUTHENTICATION, 502, 502",
        "NONE, AUTHORIZATION, 502, 502",
        "AUTHENTICATION, AUTHENTICATION, 200, 202",
        "AUTHENTICATION, AUTHORIZATION, 200, 502",
        "AUTHORIZATION, NONE, 200, 202"
    })
    void aBrokerThatChecksLessDoesNotLendItsRole(Checks asked, Checks owner, int read, int command) {
        Broker a = new Broker("a", 0);
        a.checks = asked;
        new Broker("b", 1).checks = owner;

        assertThat(a.ask("GET", "brokers/b/recoveries/0b", "").join().status()).isEqualTo(read);
        assertThat(a.ask("POST", "brokers/b/recoveries/0b/retry", "").join().status())
                .isEqualTo(command);
    }

    @ParameterizedTest
    @CsvSource({
        "brokers/b/recoveries, scope=brokers, 400",
        "brokers/b/hanging, broker=a, 400",
        "brokers/b/history, x-checks=authorization, 400",
        "brokers/b/events, '', 400",
        "brokers/b/brokers/a/history, '', 404",
        "brokers/b/forwarded, '', 404",
        "brokers/b/recoveries/0b/retry, '', 405",
        "forwarded, '', 400",
        "forwarded, x-to=b&x-checks=none&x-path=history, 421",
        "recoveries, scope=brokers&after=x, 400",
        "recoveries, scope=brokers&phase=x, 400",
        "history, scope=brokers&limit=0, 400"
    })
    void anInvalidRequestIsNotSentOn(String path, String parameters, int status) {
        new Broker("b", 1);

        assertThat(new Broker("a", 0).ask("GET", path, parameters).join().status())
                .isEqualTo(status);
        assertThat(sent).isEmpty();
    }
}
