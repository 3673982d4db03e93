package io.ackrecovery.lines.guards;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionRequests;
import io.ackrecovery.lines.fixtures.LiveDefects;
import io.ackrecovery.lines.fixtures.Release;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.commons.lang3.StringUtils;
import org.apache.pulsar.PulsarVersion;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.assertj.core.api.AutoCloseableSoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker has exactly the defects whose guards are off. If stock lacks one, Pulsar has fixed it. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("version")
class GuardsIT {

    private static final String BYPASSED = "Pulsar bypasses guards";

    @AutoClose
    private static BrokerCluster cluster;

    private static List<String> guards;

    /** A unit test keeps the manual's list complete. */
    @BeforeAll
    static void start() throws Exception {
        String manual = Files.readString(Path.of("../../../docs/changes-to-pulsar.md"));
        guards = Pattern.compile("(?m)^\\| `([a-z-]+)` \\|")
                .matcher(StringUtils.substringBetween(manual, "## Guards", "\n## "))
                .results()
                .map(row -> row.group(1))
                .toList();
        assertThat(guards).contains("late-ack");
        cluster = new BrokerCluster();
    }

    @Test
    @Tag("control")
    void aStockBrokerHasEachDefect() throws Exception {
        assertDefects("stock-", BrokerCluster.STOCK, Map.of(), guards);
    }

    @Test
    void thePluginHasNone() throws Exception {
        try (LogLines lines = new LogLines()) {
            assertDefects("ours-", BrokerCluster.OURS, Map.of(), List.of());

            assertThat(lines.all())
                    .noneMatch(line -> line.startsWith(BYPASSED))
                    .filteredOn(line -> line.startsWith("Ack Recovery is active"))
                    .singleElement()
                    .asString()
                    .contains("pulsar=" + PulsarVersion.getVersion())
                    .contains(
                            isInThisRelease("skipped-topic")
                                    ? "late-message,skipped-topic,"
                                    : "late-message,given-up-end");
        }
    }

    @Test
    void aHandleThatBypassesTheGuardsIsReportedAndStillWorks() throws Exception {
        try (LogLines lines = new LogLines();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi)) {
            for (String name : List.of("bypassed", "bypassed-too")) {
                DirectSubscription orders = new DirectSubscription(broker, name, 3, 1);
                TxnID first = orders.acknowledgeEach(0, 1);
                SubscriptionRequests.interceptStore(
                        orders.subscription(),
                        (store, method, arguments) ->
                                ((CompletableFuture<?>) Interception.proceed(store, method, arguments)).copy());
                orders.commit(first);
                orders.abort(orders.acknowledgeEach(1, 2));
                orders.reload();

                assertThat(orders.delivered()).containsExactly(1, 2);
            }

            assertThat(lines.all())
                    .filteredOn(line -> line.startsWith(BYPASSED))
                    .singleElement()
                    .asString()
                    .contains("late-ack");
            URI diagnosis = URI.create(
                    broker.broker().getWebServiceAddress() + "/admin/v3/ack-recovery/api/v1/diagnosis/cluster");
            try (InputStream answer = diagnosis.toURL().openStream()) {
                assertThat(answer).asString(StandardCharsets.UTF_8).contains("guards_bypassed", "late-ack");
            }
        }
    }

    @Test
    void replayOnlyCorrectsNone() throws Exception {
        assertDefects("replay-", BrokerCluster.OURS, Map.of("ackRecoveryBrokerReplayOnly", "true"), guards);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void guardsAreTurnedOffByName(boolean half) throws Exception {
        Set<String> some = Set.of("repeated-end", "late-ack", "ended-holder", "given-up-end", "ignored-abort");
        List<String> off =
                guards.stream().filter(guard -> some.contains(guard) == half).toList();

        assertDefects(
                half + "-", BrokerCluster.OURS, Map.of("ackRecoveryBrokerDisabledGuards", String.join(",", off)), off);
    }

    @Test
    @Tag("control")
    void aStockBrokerCommitsAnAcknowledgementThatItsReplayHasAltered() throws Exception {
        assertCommitsAfterReplay("stock", BrokerCluster.STOCK, Map.of());
    }

    @ParameterizedTest
    @CsvSource({"ackRecoveryBrokerReplayOnly, true", "ackRecoveryBrokerDisabledGuards, commit-behind-cursor"})
    void aRestoredAcknowledgementCommitsBehindTheCursorWithoutTheGuard(String setting, String value) throws Exception {
        assertCommitsAfterReplay(setting, BrokerCluster.OURS, Map.of(setting, value));
    }

    /** A stock replay drops the first acknowledgement at the abort of another transaction, and widens the second. */
    private static void assertCommitsAfterReplay(String name, String provider, Map<String, String> settings)
            throws Exception {
        try (RunningBroker broker =
                cluster.run(provider, conf -> conf.getProperties().putAll(settings))) {
            DirectSubscription dropped = new DirectSubscription(broker, name + "-dropped", 5, 1);
            TxnID holder = dropped.begin();
            await(dropped.requestUpTo(holder, 1));
            dropped.abort(dropped.begin());
            assertCommitsBehindCursor(dropped, holder);

            DirectSubscription widened = new DirectSubscription(broker, name + "-widened", 6, 3);
            holder = widened.begin();
            await(widened.subscription().transactionCumulativeAcknowledge(holder, List.of(widened.part(0, 2))));
            assertCommitsBehindCursor(widened, holder);
        }
    }

    private static void assertCommitsBehindCursor(DirectSubscription orders, TxnID holder) throws Exception {
        orders.reload();
        orders.subscription().getCursor().markDelete(orders.entry(2));

        orders.commit(holder);

        assertThat(orders.subscription().getCursor().getMarkDeletedPosition()).isEqualTo(orders.entry(2));
        await(orders.requestUpTo(orders.begin(), 4));
    }

    private static boolean isInThisRelease(String defect) {
        return switch (defect) {
            case "commit-behind-cursor" -> Release.failsACommitThatTheCursorRefuses();
            case "skipped-topic" -> !Release.skipsOnlyDeletedTopics();
            default -> true;
        };
    }

    private static void assertDefects(String prefix, String provider, Map<String, String> settings, List<String> off)
            throws Exception {
        try (RunningBroker broker = cluster.run(provider, conf -> {
                    LiveDefects.configure(conf);
                    conf.getProperties().putAll(settings);
                });
                AutoCloseableSoftAssertions softly = new AutoCloseableSoftAssertions()) {
            for (String guard : guards) {
                boolean expected = off.contains(guard) && isInThisRelease(guard);
                softly.assertThat(new LiveDefects(broker, prefix).has(guard, expected))
                        .as(guard)
                        .isEqualTo(expected);
            }
        }
    }
}
