package io.ackrecovery.lines.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Dashboard;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SecuredBrokers;
import io.ackrecovery.it.support.SimulatedBrokers;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard of two brokers behind a balancer, in a real browser. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class BrokersDashboardIT {

    private static final String STOPPED = ".phase-filter[data-phase=stopped]";

    @Test
    void showsAndControlsBothBrokers(@TempDir Path folder) throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        // Each broker then has more than its first page.
        try (SecuredBrokers brokers = new SecuredBrokers(folder, 1, conf -> {
                    HangingResource.configure(conf);
                    conf.getProperties().setProperty("ackRecoveryGatherMaxPageSize", "2");
                    conf.getProperties().setProperty("ackRecoveryAccessMonitoringRoles", Roles.READER);
                });
                Browser browser = Browser.start()) {
            browser.show(1280, 900, false);
            browser.open(brokers.dashboard());
            Pause.until(() -> !browser.text("#token-dialog").isEmpty());
            Dashboard page = new Dashboard(browser);
            entersTokensWithTooFewRights(page);
            page.enterToken(Roles.token(Roles.READER));
            String first = brokers.first().broker().getBrokerId();
            String second = brokers.second().broker().getBrokerId();
            awaitText(browser, "#nodes", first, second);

            stopRecovery(brokers.first(), SecuredBrokers.FIRST + "near");
            stopRecovery(brokers.second(), SecuredBrokers.SECOND + "far");
            browser.click(STOPPED);
            awaitText(browser, "#scroll", "default/near", "second/far", first, second);
            awaitText(browser, STOPPED, "2");

            onlyReads(page);
            page.enterToken(Roles.token(Roles.ADMIN));
            page.await("#retry-all", "Retry 2 stopped");

            // The balancer can pass the reloaded page to the other broker.
            page.openRow("second/far");
            browser.reload();
            page.enterToken(Roles.token(Roles.ADMIN));
            page.await("#details", "second/far", "Stopped", second);
            browser.back();
            page.awaitNo("#details");
            awaitText(browser, "#count", "2 of");

            browser.click("#all-nodes");
            awaitText(browser, "#count", "1 of");
            browser.click("#all-nodes");
            awaitText(browser, "#count", "2 of");

            for (int left = 1; left >= 0; left--) {
                browser.script(
                        "[...document.querySelectorAll('#scroll .row')].find((row) => row.checkVisibility()).click()");
                browser.click("#skip");
                awaitText(browser, "#preview-gap", "ledger");
                browser.click("#consent");
                browser.click("#confirm-skip");
                awaitText(browser, "#message", "Accepted");
                browser.click("#details .close button");
                awaitText(browser, "#count", left + " of");
            }
            // The stored records of both brokers, although the table shows one.
            browser.click("#all-nodes");
            browser.click("#history");
            awaitText(browser, "#history-dialog", "History of all brokers", first, second);
            page.eventually(() -> assertThat(browser.text("#history-events").lines())
                    .filteredOn(line -> line.startsWith("Gap in ledger"))
                    .hasSize(2));
            browser.click("#history-dialog .close button");
            browser.click("#all-nodes");

            new HangingCases(brokers.second()).sendAfterCommit(SecuredBrokers.SECOND + "hanging");
            awaitText(browser, "#hanging", "1 hanging transaction on all brokers", second);

            stopRecovery(brokers.second(), SecuredBrokers.SECOND + "one");
            stopRecovery(brokers.second(), SecuredBrokers.SECOND + "two");
            try (SimulatedBrokers others = brokers.simulated()) {
                String stock = others.add(exchange -> SimulatedBrokers.answer(exchange, 404, "<html>"));
                awaitText(browser, "#incomplete", stock + " does not have the plug-in");
                awaitText(browser, "#retry-all", "Retry 2 stopped");
                browser.screenshot(Path.of("target/screenshots/brokers.png"));

                // The banner covers the bottom of the window.
                browser.script("document.getElementById('retry-all').scrollIntoView()");
                browser.click("#retry-all");
                browser.click("#confirm-retry");
                awaitText(browser, "#retry-message", "2 recoveries retried. Incomplete", stock);
            }
            Pause.until(() -> browser.text("#incomplete").isEmpty());
            assertThat(browser.consoleMessages()).noneMatch(message -> message.contains("Uncaught"));
        }
    }

    private static void entersTokensWithTooFewRights(Dashboard page) {
        page.enterToken("no-token-of-this-cluster");
        page.await("#token-error", "does not accept that token");
        page.enterToken(Roles.token("stranger"));
        page.await("#connection", "You may not list the recoveries", "Diagnose a topic");
        page.click("#enter-token");
    }

    /** Gets no command, not even from an address, and then forgets its token. */
    private static void onlyReads(Dashboard page) {
        Browser browser = page.browser();
        page.awaitNo("#retry-all");
        page.openRow("second/far");
        page.click("#skip");
        page.await("#preview-gap", "ledger");
        page.await("#message", "You can only read here");
        assertThat(page.inView("#details footer button")).containsExactly("Cancel");
        browser.press(Dashboard.ESCAPE);

        page.click("#history");
        page.await("#history-events", "default/near", "second/far");
        browser.press(Dashboard.ESCAPE);
        page.eventually(() ->
                assertThat(browser.script("return history.state").isNull()).isTrue());

        browser.open(page.address() + "&dialog=retry");
        page.await("#retry-dialog", "Retry 2 stopped recoveries?", "You can only read here");
        assertThat(page.inView("#retry-dialog footer button")).containsExactly("Cancel");
        page.click("#cancel-retry");

        page.click("#forget");
        page.await("#token-dialog", "Token");
        assertThat(browser.script("return document.body.textContent").asText()).doesNotContain("second/far");
    }

    private static void stopRecovery(RunningBroker owner, String topic) throws Exception {
        owner.writeDamagedLog(topic);
        owner.unload(topic);
        owner.broker().getAdminClient().topics().getSubscriptions(topic);
    }

    private static void awaitText(Browser browser, String selector, String... parts) {
        await().atMost(Pause.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(browser.text(selector)).as(selector).contains(parts));
    }
}
