package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ackrecovery.it.support.Accessibility;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Dashboard;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The list of hanging transactions in a real browser. */
@Tag("long")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class HangingDashboardIT {

    private static final String TOPIC = "persistent://public/default/<i>orders";

    @Test
    void showsAHangingTransactionUntilItIsEnded() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, HangingResource::configure);
                Browser browser = Browser.start()) {
            HangingResource api = new HangingResource(broker);
            browser.open(broker.api() + "/");
            Pause.until(() -> browser.text("#live").equals("live"));
            assertThat(browser.text("#hanging")).isEmpty();

            Dashboard page = new Dashboard(browser);
            page.intercept("/hanging", "() => Response.json({error: 'the check has failed'}, {status: 503})");
            page.await("#hanging", "Whether transactions hang is not known", "the check has failed");
            page.intercept("/hanging", "(send) => send()");
            page.awaitNo("#hanging");

            TxnID transaction = new HangingCases(broker).sendAfterCommit(TOPIC);
            String command = api.awaitHanging(transaction).at("/commands/0").asText();
            page.click("#hanging .transaction summary");
            page.await("#hanging code", command);
            assertThat(browser.text("#hanging"))
                    .contains(
                            transaction + " is unknown to its coordinator, open for ",
                            "sent its first message to " + TOPIC,
                            "It has no key.",
                            "public/default/<i>orders: holds back all messages",
                            "Usually its own client has sent the open messages after the commit",
                            "uncommitted",
                            "Check that in the application first.",
                            "Consumers of public/default/<i>orders are blocked.",
                            "Evidence: ",
                            "docs/migrations.md#one-id-for-two-transactions");
            for (boolean dark : List.of(true, false)) {
                browser.show(dark ? 390 : 1280, 800, dark);
                browser.screenshot(Path.of("target/screenshots/hanging" + (dark ? "-phone" : "") + ".png"));
                assertThat(Accessibility.violations(browser)).isEmpty();
            }

            page.click("#hanging .actions button");
            page.await("#transaction-step .consent", "may never have been committed");
            assertThat(browser.text("#confirm-end:disabled")).isEqualTo("Commit transaction " + transaction);
            assertThat(browser.text("#transaction-facts")).contains("<i>orders");
            browser.screenshot(Path.of("target/screenshots/hanging-consent.png"));
            assertThat(Accessibility.violations(browser)).isEmpty();
            page.click("#transaction-step .consent");
            page.click("#confirm-end:enabled");
            page.await("#transaction-message.success", transaction + " is committed");
            page.click("#cancel-end");

            Pause.until(() -> browser.text("#hanging").isEmpty());
            assertThat(browser.consoleMessages()).isEmpty();
            try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
                assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(0, 1, 2, 3);
            }

            // Only several brokers have a table.
            try (RunningBroker second = cluster.run(BrokerCluster.OURS, HangingResource::configure)) {
                assertTablesKeepTheirRowsInAnIncident(broker, browser);
                assertThat(browser.text("#nodes")).contains(second.broker().getBrokerId());
            }
        }
    }

    private static void assertTablesKeepTheirRowsInAnIncident(RunningBroker broker, Browser browser) throws Exception {
        HangingCases cases = new HangingCases(broker);
        for (int i = 0; i < 12; i++) {
            Transaction transaction = cases.send(TOPIC + i, Duration.ofHours(1));
            cases.failOver(transaction, 0, 1_000);
            broker.client().produce(TOPIC + i, transaction, 2, 1);
        }
        new HangingResource(broker).awaitReport(report -> report.get("count").asInt() == 12);
        browser.show(1366, 768, false);
        browser.open(broker.api() + "/");
        Pause.until(() -> browser.text("#hanging-title").startsWith("12 ")
                && browser.text("#health").contains("hang."));
        Pause.until(() -> browser.text("#hanging").contains("2 more"));
        browser.screenshot(Path.of("target/screenshots/hanging-incident.png"));

        assertThat(pixels(browser, "nodes", "clientHeight"))
                .isPositive()
                .isEqualTo(pixels(browser, "nodes", "scrollHeight"));
        browser.click("#to-recoveries");
        Pause.until(() -> browser.text("#scroll").contains("coordinator 0"));
        browser.click("#hanging .transaction summary");
        assertThat(browser.text("#hanging"))
                .containsOnlyOnce("counter jumps")
                .containsSubsequence("counter jumps", "end-transaction --transaction");
        assertThat(Accessibility.violations(browser)).isEmpty();
    }

    private static int pixels(Browser browser, String id, String property) {
        return browser.script("return document.getElementById('" + id + "')." + property)
                .asInt();
    }
}
