package io.ackrecovery.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.ScriptedRecoveries;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import org.junit.jupiter.api.Test;

class LegacyApiTest {

    private final ScriptedRecoveries recoveries = new ScriptedRecoveries().add("a/b", RecoveryPhase.STOPPED);

    @Test
    void servesTheFormerPathsAndFields() throws Exception {
        try (TestServer server = TestServer.start("", recoveries)) {
            assertThat(server.get("/api/v1/stores?phase=stopped"))
                    .contains("\"stores\":[{\"id\":\"a/b\"", "\"total\":1");
            assertThat(server.get("/api/v1/stores/a%2Fb")).contains("\"phase\":\"stopped\"");
            assertThat(server.get("/api/v1/stores?limit=x")).startsWith("HTTP/1.1 400");
            assertThat(server.get("/api/v1/recoveries")).contains("a/b").doesNotContain("\"stores\"");
            assertThat(server.get("/api/v1/cluster"))
                    .contains("\"members\":[{\"name\":\"here\"", "\"fleet\":{\"total\":1", "\"unanswered\":[]");
        }
    }

    @Test
    void aCommandAtItsFormerPathNeedsTheSameAccess() throws Exception {
        try (TestServer server = TestServer.start("", recoveries)) {
            assertThat(server.post("/api/v1/stores/a%2Fb/retry", "wrong", "")).containsPattern("^HTTP/1.1 40[13]");
            assertThat(recoveries.commands).isEmpty();
            assertThat(server.post("/api/v1/stores/a%2Fb/retry", TestServer.TOKEN, ""))
                    .startsWith("HTTP/1.1 202");
            assertThat(recoveries.commands).containsExactly("retry a/b");
        }
    }
}
