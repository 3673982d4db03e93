package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.RunningBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.pulsar.PulsarVersion;
import org.assertj.core.api.AutoCloseableSoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker has exactly the defects whose guards are off. If stock lacks one, Pulsar has fixed it. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class GuardsIT {

    @AutoClose
    private static BrokerCluster cluster;

    private static List<String> guards;

    /** A unit test keeps the manual's list complete. */
    @BeforeAll
    static void start() throws Exception {
        guards = Pattern.compile("(?m)^\\| `([a-z-]+)` \\|")
                .matcher(Files.readString(Path.of("../../../docs/changes-to-pulsar.md")))
                .results()
                .map(row -> row.group(1))
                .toList();
        assertThat(guards).contains("late-ack");
        cluster = new BrokerCluster();
    }

    @Test
    void aStockBrokerHasEachDefect() throws Exception {
        assertDefects("stock-", BrokerCluster.STOCK, Map.of(), guards);
    }

    @Test
    void thePluginHasNone() throws Exception {
        assertDefects("ours-", BrokerCluster.OURS, Map.of(), List.of());
    }

    @Test
    @Tag("long")
    void replayOnlyCorrectsNone() throws Exception {
        assertDefects("replay-", BrokerCluster.OURS, Map.of("ackRecoveryBrokerReplayOnly", "true"), guards);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void guardsAreTurnedOffByName(boolean half) throws Exception {
        Set<String> some = Set.of("repeated-end", "late-ack", "ended-holder", "ignored-abort", "skipped-topic");
        List<String> off =
                guards.stream().filter(guard -> some.contains(guard) == half).toList();

        assertDefects(
                half + "-", BrokerCluster.OURS, Map.of("ackRecoveryBrokerDisabledGuards", String.join(",", off)), off);
    }

    private static void assertDefects(String prefix, String provider, Map<String, String> settings, List<String> off)
            throws Exception {
        try (RunningBroker broker = cluster.run(provider, conf -> {
                    LiveDefects.configure(conf);
                    conf.getProperties().putAll(settings);
                });
                AutoCloseableSoftAssertions softly = new AutoCloseableSoftAssertions()) {
            for (String guard : guards) {
                boolean isOnThisLine = !guard.equals("commit-behind-cursor")
                        || !PulsarVersion.getVersion().startsWith("4.");
                boolean expected = off.contains(guard) && isOnThisLine;
                softly.assertThat(new LiveDefects(broker, prefix).has(guard, expected))
                        .as(guard)
                        .isEqualTo(expected);
            }
        }
    }
}
