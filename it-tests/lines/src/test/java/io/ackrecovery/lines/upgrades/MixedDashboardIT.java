package io.ackrecovery.lines.upgrades;

import static io.ackrecovery.lines.fixtures.TwoBrokers.FAR;
import static io.ackrecovery.lines.fixtures.TwoBrokers.NEAR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Dashboard;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.PluginFiles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.lines.fixtures.BrokerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard during a rolling upgrade. The property names a folder of {@code .ci/releases.sh}. */
@EnabledIfSystemProperty(named = "ackrecovery.it.release", matches = ".+")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("mixed")
class MixedDashboardIT {

    private static final List<String> SETTINGS = List.of(
            "additionalServlets=ack-recovery",
            "additionalServletDirectory=brokerAdditionalServlet",
            "ackRecoveryHangingInterval=300ms",
            "ackRecoveryHangingMinAge=1s");

    @Test
    void endsATransactionThatBothReleasesHold(@TempDir Path folder) throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        PluginFiles release = PluginFiles.released(Path.of(System.getProperty("ackrecovery.it.release")));
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker near = cluster.runOwnerOf("public/default", HangingResource::configure);
                BrokerProcess far = BrokerProcess.start(cluster, folder.resolve("far"), SETTINGS, release);
                Browser browser = Browser.start()) {
            near.broker().getAdminClient().namespaces().createNamespace("public/far", Set.of("it"));
            far.own(FAR + "orders");
            List<String> topics = List.of(NEAR + "orders", FAR + "orders");
            HangingCases cases = new HangingCases(near);
            Transaction transaction = cases.send(topics.get(0), Duration.ofHours(1));
            near.client().subscribe(topics.get(1)).close();
            near.client().produce(topics.get(1), transaction, 0, 1);
            near.client().produce(topics.get(1), 1, 1);
            TxnID id = cases.failOver(transaction, 0, 1_000);
            for (String topic : topics) {
                near.client().produce(topic, transaction, 2, 1);
            }

            Dashboard page = new Dashboard(browser);
            browser.show(1280, 800, false);
            browser.open(near.api() + "/");
            page.await("#hanging", "default/orders: holds", "far/orders: holds", "127.0.0.1:" + far.webPort());
            assertThat(browser.text("#hanging")).startsWith("1 hanging transaction on all brokers");
            page.click("[aria-label^='Commit transaction']");
            page.click("#confirm-end:enabled");
            page.await("#transaction-message", id + " is committed");
            browser.click("#cancel-end");
            page.awaitNo("#hanging");
            for (String topic : topics) {
                try (Consumer<Integer> consumer = near.client().subscribe(topic)) {
                    assertThat(near.client().deliveredBeforeNext(consumer)).containsExactly(1, 2);
                }
            }
        }
    }
}
