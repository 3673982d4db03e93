package io.ackrecovery.admin.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.ClusterPeers;
import io.ackrecovery.admin.RecoveryFeed;
import io.ackrecovery.admin.ScriptedRecoveries;
import io.ackrecovery.admin.Settings;
import io.ackrecovery.admin.SubscriptionNames;
import io.ackrecovery.admin.TestNode;
import io.ackrecovery.admin.TestRequests;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.LocalRecoveries;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.supervisor.cluster.ClusterAnswers;
import io.ackrecovery.supervisor.cluster.ClusterNode;
import io.ackrecovery.supervisor.cluster.ClusterSettings;
import io.ackrecovery.supervisor.cluster.OutcomeGauge;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.LossPreview;
import io.ackrecovery.supervisor.status.LossPreviews;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Answers above Pekko's frame of 512 KiB, between two nodes on real ports. */
@Tag("slow")
class LargeAnswersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int FRAME = 512 << 10;

    private static final Config CONFIG = ConfigFactory.parseString("""
            ack-recovery.cluster { port = 0, answer-timeout = 10s }
            pekko.cluster { gossip-interval = 100ms, periodic-tasks-initial-delay = 100ms }
            """).withFallback(ConfigFactory.load());

    private static final String COORDINATOR = "coordinator";
    private static final List<String> IN_DOUBT =
            IntStream.range(0, 100_000).mapToObj(number -> "(0," + number + ")").toList();

    /** Together they exceed a frame, although one page may have them all. */
    private static final List<String> LONG_IDS = IntStream.range(100, 290)
            .mapToObj(number -> "long-" + number + "\u20ac".repeat(2_000))
            .toList();

    private static final ScriptedRecoveries OWNED = new ScriptedRecoveries();
    private static final List<ActorSystem<Void>> HOSTS = new ArrayList<>();

    private static ClusterNode asker;
    private static ClusterNode owner;
    private static Api api;

    private final LocalRecoveries ofOwner = new LocalRecoveries(context(owner, OWNED));

    @BeforeAll
    static void formACluster() {
        OWNED.add(COORDINATOR, RecoveryPhase.RECOVERED);
        LONG_IDS.forEach(id -> OWNED.add(id, RecoveryPhase.STOPPED));
        asker = start(1);
        owner = start(2);
        asker.join(List.of(asker.address()));
        await().atMost(TIMEOUT).until(() -> !asker.members().isEmpty());
        owner.join(List.of(asker.address()));
        owner.answer(question -> CompletableFuture.completedFuture("here"));
        await().atMost(TIMEOUT)
                .until(() -> asker.governor() != null && !ask("any").answers().isEmpty());
        api = new Api(Settings.read("answer-timeout = 1m"), context(asker, new ScriptedRecoveries()), null);
    }

    private static ClusterNode start(int seed) {
        ActorSystem<Void> own = ActorSystem.create(Behaviors.empty(), "host", CONFIG);
        HOSTS.add(own);
        OutcomeGauge gauge = new OutcomeGauge(FailurePolicy.builder().build(), TIMEOUT, Ticker.system());
        ClusterNode node = ClusterNode.start(
                own,
                own.ignoreRef(),
                gauge,
                ClusterSettings.create(CONFIG),
                CONFIG,
                Ticker.system(),
                new SplittableRandom(seed));
        await().atMost(TIMEOUT).until(() -> node.address() != null);
        return node;
    }

    private static AdminContext context(ClusterNode node, ScriptedRecoveries recoveries) {
        LossPreviews previews = new LossPreviews() {
            @Override
            public CompletionStage<List<String>> inDoubt(String id) {
                return CompletableFuture.completedStage(IN_DOUBT);
            }

            @Override
            public CompletionStage<Void> end(String id, String transaction, boolean commit) {
                return CompletableFuture.completedStage(null);
            }

            @Override
            public CompletionStage<Optional<LossPreview>> of(String id) {
                return CompletableFuture.completedStage(Optional.empty());
            }
        };
        return new AdminContext(
                "node",
                recoveries,
                new RecoveryFeed(),
                TestNode.history(),
                SubscriptionNames.NONE,
                previews,
                Optional.empty(),
                Optional.of(ClusterPeers.of(node)));
    }

    @BeforeEach
    void answerAsThisVersion() {
        owner.answer(ofOwner::answerNode);
    }

    @AfterAll
    static void end() throws Exception {
        CompletableFuture.allOf(
                        asker.leave().toCompletableFuture(), owner.leave().toCompletableFuture())
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        HOSTS.forEach(ActorSystem::terminate);
    }

    @Test
    void anotherNodeShowsEveryTransactionInDoubt() throws Exception {
        JsonNode recovery = get("api/v1/recoveries/" + COORDINATOR, "");

        assertThat(recovery.get("node").asText()).isEqualTo(owner.address());
        assertThat(Json.tree(IN_DOUBT).equals(recovery.get("inDoubt"))).isTrue();
    }

    @Test
    void anotherNodeListsRecoveriesWithLongNames() throws Exception {
        JsonNode page = get("api/v1/recoveries", "scope=cluster&after=d&limit=200");

        assertThat(page.get("unresponsive")).isEmpty();
        assertThat(page.get("recoveries").findValuesAsText("id").equals(LONG_IDS))
                .isTrue();
    }

    /** The second answer has a pair of chars across every even position, and the third across every odd one. */
    @Test
    void anyTextArrivesWhole() throws Exception {
        String pairs = "\ud83d\ude00".repeat(FRAME);
        for (String answer : List.of("\u20ac".repeat(FRAME), "x" + pairs, pairs, "x".repeat(508 << 10))) {
            owner.answer(question -> CompletableFuture.completedFuture(answer));

            assertThat(answer.equals(ask("any").answers().get(owner.address()))).isTrue();
        }
    }

    private static ClusterAnswers ask(String question) throws Exception {
        return asker.ask(owner.address(), question).toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static JsonNode get(String path, String parameters) throws Exception {
        Answer answer = answer(TestRequests.get(path, parameters));
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return Json.tree(answer.body());
    }

    private static Answer answer(Request request) throws Exception {
        return api.answer(request).toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
