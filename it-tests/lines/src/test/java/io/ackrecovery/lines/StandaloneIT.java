package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.lines.PulsarHost.Ran;
import io.ackrecovery.lines.PulsarHost.User;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** A standalone with this line's defaults and the README's installation, under a service user. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class StandaloneIT {

    @TempDir
    private static Path folder;

    private static PulsarHost host;
    private static JavaProcess standalone;
    private static Ran firstCallOfRoot;

    @BeforeAll
    static void startAfterRootHasUsedPulsarAdmin() throws Exception {
        host = new PulsarHost(folder);
        host.install("standalone.conf");
        firstCallOfRoot = host.pulsarAdmin(User.ROOT, "--version");
        standalone = host.startStandalone();
    }

    @AfterAll
    static void stop() {
        if (standalone != null) {
            standalone.close();
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    void eachUserGetsTheOutputOfStockFromTheFirstCallOn() throws Exception {
        assertThat(firstCallOfRoot.out()).startsWith("Current version").hasLineCount(1);
        assertThat(host.pulsarAdmin(User.OPERATOR, "clusters list")).isEqualTo(new Ran(0, "standalone\n", ""));
        assertThat(host.pulsarAdmin(User.OPERATOR, "ack-recovery list").code()).isZero();
    }

    @Test
    void checkFindsTheFileOfTheStandalone() throws Exception {
        Ran check = host.check(User.SERVICE);

        assertThat(check.out())
                .contains("conf/standalone.conf", "The plug-in would start")
                .doesNotContainPattern("(?m)^(warning|off) ");
        assertThat(check.code()).isZero();
    }
}
