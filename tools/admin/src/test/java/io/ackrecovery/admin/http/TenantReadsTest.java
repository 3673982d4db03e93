package io.ackrecovery.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.admin.Description;
import io.ackrecovery.admin.ScriptedRecoveries;
import io.ackrecovery.admin.Settings;
import io.ackrecovery.admin.SubscriptionNames.Name;
import io.ackrecovery.admin.TestNode;
import io.ackrecovery.admin.TestRequests;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** What a role gets that may list the namespace own/n, and read its topics except the closed ones. */
class TenantReadsTest {

    private static final String CLOSED = "own/n/closed";

    static final class Tenant implements Caller {
        @Override
        public String name() {
            return "tenant";
        }

        @Override
        public CompletionStage<Void> require(Need need) {
            return CompletableFuture.completedStage(null);
        }

        @Override
        public CompletionStage<Boolean> mayReadAll() {
            return CompletableFuture.completedStage(false);
        }

        @Override
        public CompletionStage<Boolean> mayReadTopic(String topic) {
            return CompletableFuture.completedStage(topic.contains("own/n/") && !topic.contains("closed"));
        }

        @Override
        public CompletionStage<Boolean> mayReadNamespace(String namespace) {
            return CompletableFuture.completedStage(namespace.equals("own/n"));
        }
    }

    private final ScriptedRecoveries recoveries = new ScriptedRecoveries();
    private final Api api = new Api(
            Settings.read("max-scan = 10, max-page-size = 10"),
            TestNode.named(recoveries, id -> Optional.of(new Name("persistent://" + id, "s"))),
            null);

    @Test
    void everyReadWithoutATopicOfItsOwnIsRefused() {
        assertThat(Description.ROOT.get("paths").properties())
                .filteredOn(path -> path.getValue().path("get").has("security"))
                .hasSizeGreaterThan(15)
                .allSatisfy(path -> assertThat(
                                get(path.getKey().substring(1), "").text())
                        .startsWith("403 ")
                        .contains("ackRecoveryAccessMonitoringRoles"));
    }

    @Test
    void noPageEndsAtTheIdOfAnotherTenant() {
        for (String tenant : List.of("before", "own", "past")) {
            for (int number = 10; number < 35; number++) {
                recoveries.add(tenant + "/n/" + number, RecoveryPhase.STOPPED);
            }
        }
        List<String> found = new ArrayList<>();
        String after = "";
        while (after != null) {
            JsonNode page = Json.tree(
                    get("api/v1/recoveries", "namespace=own/n&after=" + after).body());
            assertThat(page.toString()).doesNotContain("before", "past", "total", "byPhase");
            found.addAll(page.findValuesAsText("id"));
            after = page.get("next").textValue();
        }
        assertThat(found).hasSize(25).doesNotHaveDuplicates();
    }

    @Test
    void aNamespaceListsOnlyTheReadableTopics() {
        recoveries.add("own/n/open", RecoveryPhase.STOPPED).add(CLOSED, RecoveryPhase.STOPPED);

        assertThat(Json.tree(get("api/v1/recoveries", "namespace=own/n").body()).findValuesAsText("id"))
                .containsExactly("own/n/open");
        assertThat(get("api/v1/recoveries", "topic=" + CLOSED).status()).isEqualTo(403);
        assertThat(get("api/v1/recoveries", "topic=own/n/open").status()).isEqualTo(200);
    }

    @Test
    void aPageSearchesLittleOutsideItsNamespace() {
        for (int number = 0; number < 500; number++) {
            recoveries.add("before/n/" + number, RecoveryPhase.STOPPED).add("past/n/" + number, RecoveryPhase.STOPPED);
        }

        assertThat(get("api/v1/recoveries", "namespace=own/n").status()).isEqualTo(200);
        assertThat(recoveries.commands).hasSizeLessThanOrEqualTo(2);
    }

    private Answer get(String path, String parameters) {
        return api.answer(TestRequests.request("GET", path, parameters, "", new Tenant()))
                .toCompletableFuture()
                .join();
    }
}
