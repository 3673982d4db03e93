package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServerDefectsTest {

    private static final String LOST = "00:20:03.995 ERROR Failed to recreate persistent watch on ZooKeeper\n";
    private static final String RENEWED = "00:20:04.004 INFO Metadata store session has been re-established.\n";
    private static final String RECONNECTED = "00:20:04.004 INFO Metadata store connection has been re-established.\n";
    private static final String EXPIRED =
            "00:20:05.000 ERROR ZooKeeper client connection to the ZooKeeper server has expired!\n";
    private static final String NEW_SESSION = "00:20:06.008 INFO Reconnecting zookeeper 10.99.0.2:2181.\n";

    private final ServerDefects defects = new ServerDefects();

    @Test
    void aServerThatReconnectsWithoutItsWatchNeedsARestart() {
        assertThat(check(RENEWED + LOST + RECONNECTED, 0)).isEmpty();
        assertThat(check("", 30)).contains("has lost its watch in ZooKeeper");
    }

    @Test
    void aServerThatReplacesAWorkingSessionNeedsARestart() {
        assertThat(check(EXPIRED + NEW_SESSION + RENEWED, 0)).isEmpty();
        assertThat(check(NEW_SESSION, 3)).isEmpty();
        assertThat(check("", 30)).contains("has lost its watch in ZooKeeper");
    }

    @Test
    void aServerThatReplacesAnExpiredSessionIsLeftAlone() {
        assertThat(check(RENEWED + EXPIRED + NEW_SESSION, 0)).isEmpty();
        assertThat(check("", 100)).isEmpty();
    }

    @Test
    void aServerThatStillTriesOrSucceedsIsLeftAlone() {
        assertThat(check(LOST, 0)).isEmpty();
        assertThat(check(LOST, 15)).isEmpty();
        assertThat(check("", 30)).isEmpty();
        assertThat(check(LOST + RENEWED, 31)).isEmpty();
        assertThat(check("", 100)).isEmpty();
    }

    @Test
    void aBookieThatHasClosedNeedsARestart() {
        assertThat(check("10:59:26.445 INFO Closed component bookie-server in shutdown hook successfully.\n", 0))
                .contains("has shut down");
    }

    @Test
    void onlyTheSameLineIsALoop() {
        for (int i = 0; i < 20; i++) {
            assertThat(check("00:20:04.004 INFO Lock on bundle-" + i + " was invalidated\n", i))
                    .isEmpty();
        }
        assertThat(check("00:20:04.004 INFO Lock on bookie-1 was invalidated\n".repeat(20), 20))
                .contains("is in an endless loop");
    }

    private Optional<String> check(String added, int second) {
        return defects.check(added, Instant.ofEpochSecond(second));
    }
}
