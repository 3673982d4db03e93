package io.ackrecovery.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller.Need;
import io.ackrecovery.admin.recoveries.Refusal;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenCallerTest {
    private static final String TOKEN = "correct-horse-battery-staple";
    private static final String RIGHT = "Bearer " + TOKEN;
    private static final ServerSettings LOCAL = settings("127.0.0.1", TOKEN);

    private static ServerSettings settings(String address, String token) {
        return new ServerSettings(address, 0, token, 256, 16 * 1024);
    }

    @Test
    void refusesCommandsWithoutConfiguredToken() {
        ServerSettings open = settings("127.0.0.1", "");
        assertThat(refusal(open, Need.COMMAND, "localhost", "Bearer ").text())
                .isEqualTo("403 commands are disabled because ack-recovery.http.token is not set");
        assertThat(refusal(open, Need.READ, "localhost", null)).isNull();
    }

    @Test
    void acceptsCommandsWithToken() {
        assertThat(refusal(LOCAL, Need.COMMAND, "localhost", RIGHT)).isNull();
        assertThat(refusal(LOCAL, Need.COMMAND, "localhost", "bearer  " + TOKEN))
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "Bearer", "Bearer ", "Bearer wrong", "Basic " + TOKEN, TOKEN, RIGHT + "x", "Bearer x" + TOKEN
            })
    void refusesInvalidToken(String authorization) {
        Answer refusal = refusal(LOCAL, Need.COMMAND, "localhost", authorization);
        assertThat(refusal.status()).isEqualTo(401);
        assertThat(refusal.headers()).containsKey("WWW-Authenticate");
        assertThat(refusal.text()).doesNotContain(TOKEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "127.0.0.1", "::1"})
    void readsNeedTheTokenOnEveryAddress(String address) {
        ServerSettings open = settings(address, TOKEN);
        assertThat(refusal(open, Need.READ, "localhost", null).status()).isEqualTo(401);
        assertThat(refusal(open, Need.READ, "localhost", RIGHT)).isNull();
        assertThat(refusal(open, Need.NOTHING, "localhost", null)).isNull();
    }

    @Test
    void acceptsAnyHostHeaderOnPublicAddress() {
        assertThat(refusal(settings("0.0.0.0", TOKEN), Need.READ, "node-1", RIGHT))
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "LOCALHOST:8970", "127.0.0.1", "127.0.0.1:1", "[::1]:8970", "[::1]"})
    void acceptsLocalHostHeader(String host) {
        assertThat(refusal(LOCAL, Need.READ, host, RIGHT)).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"evil.example", "evil.example:8970", "localhost.evil.example", "127.0.0.1.evil.example", ""})
    void refusesForeignHostHeader(String host) {
        assertThat(refusal(LOCAL, Need.READ, host, RIGHT).status()).isEqualTo(403);
        assertThat(refusal(LOCAL, Need.NOTHING, host, null).status()).isEqualTo(403);
    }

    @Test
    void hidesTheToken() {
        assertThat(new TokenCaller(LOCAL, "127.0.0.1:4711", "localhost", RIGHT))
                .asString()
                .isEqualTo("127.0.0.1:4711");
    }

    /** Null if the request is allowed. */
    private static Answer refusal(ServerSettings settings, Need need, String host, String authorization) {
        try {
            new TokenCaller(settings, "127.0.0.1:4711", host, authorization)
                    .require(need)
                    .toCompletableFuture()
                    .join();
            return null;
        } catch (CompletionException failed) {
            return ((Refusal) failed.getCause()).answer();
        }
    }
}
