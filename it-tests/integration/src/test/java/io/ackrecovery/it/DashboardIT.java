package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.cli.demo.EmbeddedDemo;
import io.ackrecovery.cli.node.LogWatchNode;
import io.ackrecovery.cli.node.WatchedLogs;
import io.ackrecovery.it.support.Accessibility;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * An operator uses the dashboard in a real browser: watches an outage, retries a recovery, skips a loss after its preview. Skipped if
 * chromium and chromium-driver are not installed. {@code -Dscreenshots=docs/images} updates the screenshots of the documentation.
 */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("slow")
class DashboardIT {

    private static final String TOKEN = "a-token-of-the-test";
    private static final String TAB = "\uE004";
    private static final String ENTER = "\uE007";
    private static final String HOME = "\uE011";
    private static final String END = "\uE010";
    private static final String DOWN = "\uE015";
    private static final String ESCAPE = "\uE00C";
    private static final Config CONFIG =
            ConfigFactory.parseString("""
                    ack-recovery.http { port = 0, token = "%s" }
                    ack-recovery.api.events.interval = 100ms
                    ack-recovery.supervisor.backoff.max = 2s
                    ack-recovery.supervisor.outage { window = 5s, probe-interval = 200ms }
                    ack-recovery.store.open-timeout = 5s
                    """.formatted(TOKEN)).withFallback(ConfigFactory.load());
    private static final Path PICTURES =
            Path.of("../..", System.getProperty("screenshots", "it-tests/integration/target/screenshots"));

    @Test
    void anOperatorWatchesAnOutageRetriesARecoveryAndSkipsALoss() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        try (EmbeddedDemo demo = EmbeddedDemo.start(24, 500, written -> {})) {
            demo.stopBookies();
            WatchedLogs watched = new WatchedLogs(
                    "test",
                    demo.logs(ReadSettings.DEFAULT),
                    () -> CompletableFuture.completedFuture(demo.names()),
                    demo::subscription);
            try (LogWatchNode node = LogWatchNode.start(CONFIG, watched);
                    Browser browser = Browser.start()) {
                browser.show(1280, 800, false);
                browser.open("http://127.0.0.1:" + node.address().getPort() + "/");

                entersTheToken(browser);
                seesTheOutage(browser);
                demo.startBookies();
                seesTheEndOfTheOutage(browser);
                retries(browser);
                skips(browser);
                seesWhatHasHappened(browser);
                retriesEverythingThatASearchFinds(browser);
                filtersAndSearches(browser);
                checksOtherScreenSizes(browser);
                scrollsThroughTheRowsWithThePage(browser);
                assertThat(browser.consoleMessages())
                        .allMatch(line -> line.contains("Failed to load") && line.contains("401"));
            }
        }
    }

    private static void entersTheToken(Browser browser) throws Exception {
        Pause.until(() -> isTokenRequested(browser));
        assertAccessible(browser);
        browser.press("not-the-token-at-all" + ENTER);
        Pause.until(() -> isTokenRequested(browser));
        browser.press(TOKEN + ENTER);
    }

    private static void seesTheOutage(Browser browser) throws Exception {
        Pause.until(() -> browser.text("#outage").contains("Outage"));
        assertThat(browser.text("#live")).isEqualTo("live");
        assertThat(browser.text("#outage-text")).contains("retries are slowed down");
        Pause.until(() -> number(browser, "backing_off") > 0);
        assertThat(browser.text(".row[data-phase=backing_off]:not([hidden]) .cause"))
                .contains("LogUnavailable");
        assertAccessible(browser);
    }

    /** Checks the light and the dark theme. */
    private static void assertAccessible(Browser browser) throws Exception {
        browser.show(1280, 800, true);
        assertThat(Accessibility.violations(browser)).as("dark theme").isEmpty();
        browser.show(1280, 800, false);
        assertThat(Accessibility.violations(browser)).as("light theme").isEmpty();
    }

    /** Moves the focus to an element with the Tab key. */
    private static void goTo(Browser browser, String id) {
        for (int presses = 0;
                !browser.script("return document.activeElement.id").asText().equals(id);
                presses++) {
            assertThat(presses).as("presses of the Tab key to reach " + id).isLessThan(20);
            browser.press(TAB);
        }
        assertThat(browser.script("return getComputedStyle(document.activeElement).outlineStyle")
                        .asText())
                .as("visible focus")
                .isEqualTo("solid");
    }

    private static void seesTheEndOfTheOutage(Browser browser) throws Exception {
        Pause.until(() -> browser.text("#outage").isEmpty());
        Pause.until(() -> number(browser, "stopped") == 3 && number(browser, "recovered") == 21);
        assertThat(browser.text(".scroll .row .state")).isEqualTo("Stopped");
        browser.screenshot(PICTURES.resolve("dashboard.png"));
    }

    /** Uses only the keyboard. */
    private static void retries(Browser browser) throws Exception {
        browser.press("/" + TAB + TAB + TAB);
        browser.press(DOWN + ENTER);
        assertThat(browser.text("#details-cause")).contains("MalformedEntry");
        goTo(browser, "retry");
        browser.press(ENTER);
        Pause.until(() -> browser.text("#message").contains("Accepted"));
        browser.press(ESCAPE);
        Pause.until(() -> browser.script("return document.activeElement.innerText")
                .asText()
                .contains("MalformedEntry"));
        Pause.until(() -> number(browser, "stopped") == 3);
    }

    private static boolean isTokenRequested(Browser browser) {
        return browser.script("return document.getElementById('token-dialog').open")
                .asBoolean();
    }

    /** Uses only the keyboard. */
    private static void skips(Browser browser) throws Exception {
        browser.press(HOME + ENTER);
        assertThat(browser.text("#details-cause")).contains("LedgerLost");
        goTo(browser, "skip");
        browser.press(ENTER);
        Pause.until(() -> browser.text("#preview-gap").matches("ledger \\d+ from entry 0: \\d+ entries"));
        assertThat(browser.text("#preview-notes")).contains("processed twice", "read-only");
        assertThat(browser.text(".consent")).contains("I accept these consequences");
        assertThat(browser.text("#preview-transactions-title")).contains("transaction");
        assertThat(browser.script("return document.getElementById('confirm-skip').disabled")
                        .asBoolean())
                .isTrue();
        goTo(browser, "consent");
        browser.press(" ");
        assertAccessible(browser);
        browser.script("document.getElementById('details-body').scrollTop = 0");
        browser.screenshot(PICTURES.resolve("skip.png"));
        goTo(browser, "confirm-skip");
        browser.press(ENTER);
        Pause.until(() -> browser.text("#details-phase").equals("Recovered partially"));
        Pause.until(() -> browser.text("#details-gaps").contains("from entry 0"));
        assertThat(browser.text("#details-history"))
                .containsPattern("lost data skipped by 127.0.0.1:\\d+, skipping ledger \\d+ from entry 0");
        browser.press(ESCAPE);
        Pause.until(() -> number(browser, "stopped") == 2);
        assertAccessible(browser);
    }

    private static void seesWhatHasHappened(Browser browser) throws Exception {
        browser.click("#history");
        Pause.until(() -> browser.text("#history-events").contains("lost data skipped by 127.0.0.1"));
        assertThat(browser.text("#history-events")).contains("subscription billing: stopped, MalformedEntry");
        assertAccessible(browser);
        browser.press(ESCAPE);
    }

    /** Uses only the keyboard. */
    private static void retriesEverythingThatASearchFinds(Browser browser) throws Exception {
        assertThat(browser.text("#retry-all")).isEqualTo("Retry 2 stopped …");
        browser.press("/malformedentry");
        Pause.until(() -> browser.text("#retry-all").equals("Retry 1 stopped …"));
        goTo(browser, "retry-all");
        browser.press(ENTER);
        assertThat(browser.text("#retry-title")).isEqualTo("Retry 1 stopped recovery with “malformedentry”?");
        assertThat(browser.text("#retry-names")).contains("subscription");
        assertAccessible(browser);
        goTo(browser, "confirm-retry");
        browser.press(ENTER);
        Pause.until(() -> browser.text("#retry-message").startsWith("1 recovery retried."));
        browser.press(ESCAPE);
        clearSearch(browser);
        Pause.until(() -> browser.text("#retry-all").equals("Retry 2 stopped …"));
    }

    private static void clearSearch(Browser browser) {
        browser.script(
                "const s = document.getElementById('search'); s.value = ''; s.dispatchEvent(new Event('input'))");
    }

    private static void filtersAndSearches(Browser browser) {
        browser.click(".phase-filter[data-phase=stopped]");
        Pause.until(() -> browser.text("#count").equals("2 of 24 recoveries"));
        browser.press("/MalformedEntry");
        Pause.until(() -> browser.text("#count").equals("1 of 24 recoveries"));
        browser.click(".phase-filter[data-phase=all]");
        clearSearch(browser);
        Pause.until(() -> browser.text("#count").equals("24 recoveries"));
    }

    private static void checksOtherScreenSizes(Browser browser) throws Exception {
        browser.click("#explain");
        assertThat(browser.text("main")).contains("Failed, and waits for you.", "Losses that were skipped.");
        assertAccessible(browser);
        browser.screenshot(PICTURES.resolve("dashboard-explained.png"));
        browser.click("#explain");
        browser.show(1920, 1080, true);
        browser.screenshot(PICTURES.resolve("dashboard-dark.png"));
        browser.show(390, 844, true);
        browser.screenshot(PICTURES.resolve("dashboard-phone.png"));
        assertThat(browser.script("return document.documentElement.scrollWidth").asInt())
                .isLessThanOrEqualTo(390);
    }

    /** The window is so low that the page does not create all rows. */
    private static void scrollsThroughTheRowsWithThePage(Browser browser) {
        browser.show(1280, 250, false);
        browser.script("scrollTo(0, 0)");
        Pause.until(() -> browser.text(".row[aria-rowindex='25']:not([hidden])").isEmpty());
        browser.script("scrollTo(0, document.body.scrollHeight)");
        Pause.until(
                () -> !browser.text(".row[aria-rowindex='25']:not([hidden])").isEmpty());

        browser.script("document.querySelector(\".row[tabindex='0']\").focus()");
        String visibleRow = "const row = document.activeElement, {x, y, height} = row.getBoundingClientRect();"
                + " return row.contains(document.elementFromPoint(x + 20, y + height / 2)) ? +row.ariaRowIndex : 0";
        browser.press(HOME);
        Pause.until(() -> browser.script(visibleRow).asInt() == 2);
        browser.press(END);
        Pause.until(() -> browser.script(visibleRow).asInt() == 25);
    }

    private static int number(Browser browser, String phase) {
        return Integer.parseInt(
                "0" + browser.text(".phase-filter[data-phase=" + phase + "] b").replace("–", ""));
    }
}
