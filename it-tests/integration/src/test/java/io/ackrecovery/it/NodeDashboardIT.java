package io.ackrecovery.it;

import static io.ackrecovery.it.support.Dashboard.ESCAPE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.cli.demo.EmbeddedDemo;
import io.ackrecovery.cli.node.LogWatchNode;
import io.ackrecovery.cli.node.WatchedLogs;
import io.ackrecovery.it.support.Accessibility;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Dashboard;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.FreezingPort;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The dashboard of a node shows what is true now, and no click surprises. Each test has a new node with the same logs. */
@Tag("long")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class NodeDashboardIT {

    private static final String TOKEN = "a-token-of-the-test";
    private static final String LOST_LEDGER = "events-0000";
    private static final String CORRUPT_ENTRY = "events-0002";
    private static final String LOST_LAST_LEDGER = "events-0003";
    private static final String BUTTONS = "#details footer button";
    private static final int LOGS = 16;

    private static EmbeddedDemo demo;
    private static PendingAckLogs logs;
    private static Browser browser;
    private static Dashboard page;

    private final int port = FreePort.take();
    private LogWatchNode node;

    /** Attempts and previews open their log only when this is complete. */
    private volatile CompletableFuture<Void> storage = CompletableFuture.completedFuture(null);

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        demo = EmbeddedDemo.start(LOGS, 400, written -> {});
        logs = demo.logs(ReadSettings.DEFAULT);
        browser = Browser.start();
        page = new Dashboard(browser);
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
            demo.close();
        }
    }

    @AfterEach
    void stopNode() {
        storage.complete(null);
        browser.open("about:blank");
        node.close();
        assertThat(browser.consoleMessages()).allMatch(line -> line.contains("Failed to load"));
    }

    @Test
    void aSkipAndACloseSayWhatTheyDoAndCanBeCancelled() throws Exception {
        open("");
        page.openRow(LOST_LEDGER);
        for (int width : List.of(390, 1280)) {
            browser.show(width, 600, false);
            page.click("#skip");
            page.await("#preview-gap", "ledger");
            screenshot("preview-" + width);
            assertThat(page.inView(BUTTONS)).containsExactly("Skip permanently", "Cancel");
            assertThat(page.inView("#details-name, #details .close, #preview-title, #preview-gap"))
                    .hasSize(4);
            page.click("#cancel");
            assertThat(page.focused()).isEqualTo("skip");
            screenshot("details-" + width);

            page.click("#close-recovery");
            page.await("#question", "leaves the list", "neither changed nor repaired");
            screenshot("close-" + width);
            assertThat(page.inView(BUTTONS)).containsExactly("Close and remove this recovery", "Cancel");
            assertThat(Accessibility.violations(browser)).isEmpty();
            page.click("#cancel");
        }
        assertThat(history()).doesNotContain("\"close\"", "\"skip\"");

        page.intercept(
                "/close",
                "(send) => (window.closes = (window.closes ?? 0) + 1) > 1 ? send() : new Response('', {status: 401})");
        page.click("#close-recovery");
        page.click("#confirm");
        page.await("#token-dialog", "Token");
        browser.back();
        page.awaitNo("#details");
        page.enterToken(TOKEN);
        page.awaitNo("#token-dialog");
        page.await("#live", "live");
        assertThat(browser.script("return closes").asInt())
                .as("requests to close, with Back at the question for a token")
                .isOne();

        page.openRow(LOST_LEDGER);
        page.click("#close-recovery");
        page.click("#confirm");
        page.await("#details", "no longer listed", "Accepted the close");
        assertThat(page.focused()).isEqualTo("message");
        browser.press(ESCAPE);
        page.await("#count", LOGS - 1 + " recoveries");
        assertThat(page.focused()).isEqualTo("row");
    }

    @Test
    void aPreviewThatTimesOutSaysSoInItsHeading() throws Exception {
        open("preview.timeout = 500ms");
        page.openRow(LOST_LEDGER);
        storage = new CompletableFuture<>();
        page.click("#skip");
        page.await("#preview-gap", "ledger");

        assertThat(browser.text("#preview")).doesNotContain("0 transactions");
        assertThat(browser.text("#preview h3")).startsWith("Incomplete preview");
        assertThat(browser.text("#preview-transactions-title")).contains("not known");
        screenshot("incomplete");

        storage.complete(null);
        page.eventually(() -> {
            page.click("#preview-again");
            page.await("#preview-gap", "ledger");
            assertThat(browser.text("#preview h3")).isEqualTo("What a skip leaves out");
        });
        assertThat(browser.text("#preview-transactions-title")).matches("Found [1-9]\\d* transactions.*");
    }

    @Test
    void aLatePreviewDoesNotAppearForAnotherRecovery() throws Exception {
        open("preview.timeout = 1m, api.answer-timeout = 2m");
        page.openRow(LOST_LEDGER);
        storage = new CompletableFuture<>();
        page.click("#skip");
        browser.press(ESCAPE);
        page.openRow(CORRUPT_ENTRY);
        storage.complete(null);
        page.eventually(() -> assertThat(browser.script(
                                "return performance.getEntriesByType('resource').some(({name}) => name.endsWith('/preview'))")
                        .asBoolean())
                .isTrue());
        // The page has handled that answer before a later one.
        browser.script("return fetch('health').then((response) => response.json())");

        assertThat(browser.text("#details")).contains(CORRUPT_ENTRY).doesNotContain("What a skip", "Creating");
    }

    @Test
    void theDialogShowsEachAttemptThatStopsAgainAtOnce() throws Exception {
        open("api.events.interval = 2s");
        page.openRow(CORRUPT_ENTRY);
        for (int retries = 1; retries <= 4; retries++) {
            page.click("#retry");
            int stops = retries + 1;
            page.eventually(() -> assertThat(browser.text("#details-history").lines())
                    .filteredOn(line -> line.contains(" stopped"))
                    .hasSize(stops));
            page.await("#message", "The recovery has stopped again.");
            JsonNode status = new ObjectMapper().readTree(request("GET", path(CORRUPT_ENTRY)));
            page.await("#details-progress", status.get("attempts") + " attempts");
            assertThat(page.focused()).isIn("retry", "message");
        }
    }

    @Test
    void theDialogFollowsACloseByAnotherOperatorAndARestart() throws Exception {
        open("");
        page.openRow(LOST_LEDGER);
        page.click("#retry");
        page.await("#details-history", "retried");
        page.click("#skip");
        page.await("#preview-gap", "ledger");

        send(LOST_LEDGER, "close");
        page.await("#details", "no longer listed", "The skip was not sent");
        assertThat(page.inView(BUTTONS)).isEmpty();
        screenshot("gone");

        node.close();
        page.await("#details", "Not up to date");
        startNode("");
        page.await("#details-phase", "Stopped");
        page.eventually(() -> assertThat(browser.text("#details"))
                .contains("Retry now", " stopped, ")
                .doesNotContain("Not up to date", "no longer listed", "retried"));
    }

    @Test
    void theAddressHoldsTheViewButNotTheToken() throws Exception {
        open("");
        browser.type("#search", "ledgerlost demo/orders");
        page.click(".phase-filter[data-phase=stopped]");
        page.await("#count", "2 of");
        page.openRow(LOST_LAST_LEDGER);
        String link = page.address();
        assertThat(link).doesNotContain(TOKEN);

        browser.reload();
        page.enterToken(TOKEN);
        page.await("#details", LOST_LAST_LEDGER, "Stopped");
        browser.back();
        page.awaitNo("#details");
        page.await("#count", "2 of");
        assertThat(browser.text(".phase-filter[aria-pressed=true]")).contains("Stopped");
        assertThat(browser.script("return document.getElementById('search').value")
                        .asText())
                .isEqualTo("ledgerlost demo/orders");

        page.click("#history");
        browser.back();
        page.awaitNo("#history-dialog");

        browser.open("about:blank");
        browser.open(link);
        page.enterToken(TOKEN);
        page.await("#details", LOST_LAST_LEDGER);
        browser.press(ESCAPE);
        page.await("#count", "2 of");
        assertThat(page.address()).contains("ledgerlost").doesNotContain(LOST_LAST_LEDGER, TOKEN);
    }

    @Test
    void staleDataLooksStaleWhereverThePageIsScrolled() throws Exception {
        startNode("");
        try (FreezingPort relay = new FreezingPort(port)) {
            visit("http://" + relay.address());
            browser.show(1280, 400, false);
            browser.script("scrollTo(0, 200)");

            relay.freeze();
            // The page's clock almost stops after 15 s, so a page that needs longer never notices.
            browser.script("""
                    const now = performance.now.bind(performance), end = now() + 15000;
                    performance.now = () => Math.min(now(), end + (now() - end) / 1000)""");
            page.eventually(() -> assertThat(page.inView("#connection"))
                    .singleElement()
                    .asString()
                    .contains("Not up to date", "does not answer"));
            assertThat(browser.text("#retry-all")).isEmpty();
            assertThat(Accessibility.violations(browser)).isEmpty();
            screenshot("stale-1280");

            relay.thaw();
            page.awaitNo("#connection");
            page.await("#retry-all", "Retry 3");
            node.close();
            browser.show(390, 700, false);
            page.eventually(() -> assertThat(page.inView("#connection")).hasSize(1));
            screenshot("stale-390");
            page.openRow(LOST_LAST_LEDGER);
            assertThat(page.inView("#details .outdated")).hasSize(1);
            assertThat(page.inView(BUTTONS)).isEmpty();
            screenshot("stale-dialog-390");
        }
    }

    @Test
    void aNodeThatStopsLeavesItsRecoveriesOnThePage() throws Exception {
        open("");
        // The node's stop waits for this attempt, which leaves time to send events.
        storage = new CompletableFuture<>();
        send(LOST_LEDGER, "retry");
        page.await("#retry-all", "Retry 2");

        node.close();

        page.await("#connection", "Not up to date");
        assertThat(browser.text(".phase-filter[data-phase=recovered] b")).isEqualTo(String.valueOf(LOGS - 3));
        assertThat(browser.text("#scroll")).contains(CORRUPT_ENTRY, LOST_LAST_LEDGER);
    }

    @Test
    void aMissingOrWrongTokenGetsAdviceForThePage() throws Exception {
        startNode("");
        browser.show(390, 700, false);
        browser.open("http://127.0.0.1:" + port);
        page.enterToken("not-the-token-at-all");
        page.await("#token-dialog", "does not accept that token", "--token-file");
        screenshot("token-390");
        page.enterToken("a-token-with–a-dash");
        page.await("#token-error", "cannot contain “–”");

        page.click("#token-cancel");
        page.await("#connection", "only after you have entered a valid token");
        assertThat(browser.text("#phases") + browser.text("#count")).doesNotContain("0");
        screenshot("locked-390");
        page.click("#history");
        page.click("#token-cancel");
        page.await("#history-message", "needs a valid token");
        assertThat(browser.text("body")).doesNotContain("Authorization", "fetch");
        page.click("#history-dialog .close button");

        page.click("#enter-token");
        page.enterToken(" “" + TOKEN + "” ");
        page.await("#live", "live");
        page.awaitNo("#connection");
    }

    @Test
    void offersOnlyCommandsThatTheServerAccepts() throws Exception {
        open("");
        page.openRow(LOST_LAST_LEDGER);
        storage = new CompletableFuture<>();
        page.click("#retry");
        page.await("#details-phase", "Opening");
        assertThat(page.inView(BUTTONS)).containsExactly("Remove from the list …");
        assertThat(page.focused()).isEqualTo("message");
        storage.complete(null);

        node.close();
        startNode("http.token = \"\"");
        page.await("#message", "You can only read here");
        page.click("#skip");
        page.await("#preview-gap", "ledger");
        assertThat(page.inView(BUTTONS)).containsExactly("Cancel");
        assertThat(browser.text("#retry-all")).isEmpty();
    }

    @Test
    void offersNoRetryOrSkipThatTheSupervisorRejects() throws Exception {
        open("");
        page.openRow(LOST_LEDGER);
        page.intercept(
                path(LOST_LEDGER), "async (send) => Response.json({...await (await send()).json(), canSkip: false})");
        page.await("#message", "max-gaps");
        assertThat(page.inView(BUTTONS)).containsExactly("Retry now", "Remove from the list …");
        assertThat(browser.text("#details-advice")).isEmpty();

        page.intercept(path(LOST_LEDGER), "(send) => send()");
        storage = CompletableFuture.failedFuture(new ReplayTargetFailed("the target has failed", null));
        page.click("#retry");
        page.await("#message", "state of its target is unknown");
        assertThat(page.inView(BUTTONS)).containsExactly("Remove from the list …");
        assertThat(request("POST", path(LOST_LEDGER) + "/retry")).contains("the state of the target is unknown");
        page.await("#retry-all", "Retry 2 stopped");
    }

    @Test
    void retriesExactlyThoseThatItHasListed() throws Exception {
        open("");
        storage = new CompletableFuture<>();
        send(LOST_LAST_LEDGER, "retry");
        page.await("#retry-all", "Retry 2 stopped");
        page.click("#retry-all");
        assertThat(browser.text("#retry-names")).contains(LOST_LEDGER, CORRUPT_ENTRY);
        assertThat(page.inView("#retry-dialog footer button")).containsExactly("Retry 2 stopped recoveries", "Cancel");
        screenshot("retry");

        storage.complete(null);
        page.await("#retry-all", "Retry 3 stopped");
        send(CORRUPT_ENTRY, "close");
        page.await("#retry-all", "Retry 2 stopped");
        page.click("#confirm-retry");
        page.await("#retry-message", "1 recovery retried, 1 not.");
        assertThat(browser.text("#retry-names")).contains(CORRUPT_ENTRY, "no longer stopped");
        assertThat(page.focused()).isEqualTo("retry-message");
        assertThat(history().split("\"event\":\"retry\"", -1)).hasSize(1 + 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mouse", "finger", "keyboard"})
    void aSecondClickDoesNotCancelABulkRetry(String by) throws Exception {
        openRetryOfAll();
        switch (by) {
            case "mouse" -> browser.doubleClick("#confirm-retry");
            case "finger" -> browser.doubleTap("#confirm-retry");
            default -> browser.type("#confirm-retry", "\n\n");
        }
        browser.script("release()");

        page.await("#retry-message", LOGS + " recoveries retried.");
        assertThat(history().split("\"event\":\"retry\"", -1)).hasSize(1 + LOGS);
        page.await(".phase-filter[data-phase=recovered] b", String.valueOf(LOGS - 3));
    }

    @Test
    void aSecondClickDoesNotCloseOrReopenADialog() throws Exception {
        open("");
        page.click("#history");
        page.await("#history-events", "stopped");
        // A row lies below the button that closes.
        browser.script(
                "document.getElementById('history-dialog').style.marginTop = document.getElementById('scroll').getBoundingClientRect().top + 'px'");
        browser.doubleClick("#history-dialog .dismiss");
        assertThat(browser.text("dialog[open]")).isEmpty();

        browser.type("#history", "\n\n");
        assertThat(browser.text("#history-dialog")).contains("History");
    }

    /** All recoveries have stopped, and the storage works again. The page's retries wait for {@code release()}. */
    private void openRetryOfAll() {
        LogGap gap = new LogGap(new LogPosition(1, 0), new LogPosition(2, 0), 5);
        storage = CompletableFuture.failedFuture(new LedgerLost("a ledger is away", gap, null));
        startNode("");
        browser.show(1280, 800, false);
        browser.open("http://127.0.0.1:" + port);
        page.enterToken(TOKEN);
        page.await("#retry-all", "Retry " + LOGS + " stopped");
        storage = CompletableFuture.completedFuture(null);
        browser.script("window.released = new Promise((go) => { window.release = go; })");
        page.intercept("/retry", "(send) => released.then(send)");
        page.click("#retry-all");
    }

    @ParameterizedTest
    @ValueSource(strings = {"button", "Escape", "Back"})
    void aCancelledBulkRetryEndsWithItsResult(String by) throws Exception {
        openRetryOfAll();
        page.click("#confirm-retry");
        switch (by) {
            case "button" -> page.click("#retry-rest");
            case "Escape" -> browser.press(ESCAPE);
            default -> browser.back();
        }
        browser.script("release()");

        String result = "3 recoveries retried, " + (LOGS - 3) + " not.";
        if (!by.equals("button")) {
            page.await("#retry-notice", result);
            screenshots("retry-notice");
            page.click("#retry-notice button");
        }
        page.await("#retry-message", result);
        assertThat(browser.text("#retry-names").lines())
                .hasSize(LOGS - 3)
                .allMatch(line -> line.contains("you have cancelled"));
        assertThat(history().split("\"event\":\"retry\"", -1)).hasSize(1 + 3);
        screenshots("retry-cancelled");
        page.click("#cancel-retry");
        page.awaitNo("#retry-dialog");
        page.awaitNo("#retry-notice");
    }

    @Test
    void aReloadKeepsThePreviewAndTheQuestionOfABulkRetry() throws Exception {
        open("");
        page.openRow(LOST_LEDGER);
        page.click("#skip");
        page.await("#preview-gap", "ledger");
        browser.click("#consent");
        reload();
        page.await("#preview-gap", "ledger");
        page.await("#message", "accept the consequences");
        page.click("#cancel");
        assertThat(page.address()).contains(LOST_LEDGER).doesNotContain("step");
        browser.press(ESCAPE);

        page.click("#retry-all");
        send(CORRUPT_ENTRY, "close");
        page.await("#retry-names", "no longer stopped");
        reload();
        page.await("#retry-title", "Retry 2 stopped recoveries?");
        assertThat(history()).doesNotContain("\"retry\"", "\"skip\"");
    }

    private static void reload() {
        browser.reload();
        page.enterToken(TOKEN);
    }

    @Test
    void theHistoryUpdatesWhileItIsOpen() throws Exception {
        open("");
        page.click("#history");
        page.await("#history-events", "stopped");
        send(CORRUPT_ENTRY, "close");

        page.await("#history-events", "closed by");
        String at = new ObjectMapper().readTree(history()).at("/events/0/at").asText();
        assertThat(browser.text("#history-events")).startsWith(at.substring(0, 19) + "Z");
        screenshots("history");
    }

    /** The records are made up, because a node stores none. */
    @Test
    void theHistoryShowsAllOfAStoredRecordAsText() throws Exception {
        open("");
        page.intercept("/history", """
                () => {
                  const none = {gaps: [], transactions: [], parts: [], omitted: 0}, topic = "persistent://a/b/orders";
                  const record = {at: "2027-01-08T09:20:00.500Z", node: "one:8080", by: "<i>admin</i>"};
                  const origin = {topic, position: "7:3", producer: "<b>shop</b>", sentAt: "2027-01-08T09:13:02Z"};
                  const transactions = ["(0,4)", "(0,5)"].map((transaction) => ({transaction, effect: "in_doubt"}));
                  return Response.json({problems: ["One record is unreadable."], events: [
                    {...record, event: "commit", transaction: "(0,5)", detail: "(0,5)",
                      account: {...none, origin, parts: [{topic}, {topic, subscription: "<u>sub</u>"}], note: "A note."}},
                    {...record, event: "skip", id: "a/b/persistent/orders__transaction_buffer", topic, detail: "skipping",
                      account: {...none, gaps: [{where: "ledger 8", from: "2027-01-08T09:00:00Z"}], transactions, omitted: 3}},
                    {...record, event: "repair", detail: "bookies x:3181", account: {...none, parts: [{topic, detail: "entries 2"}]}}]});
                }""");
        page.click("#history");

        page.await("#history-message", "One record is unreadable.");
        assertThat(browser.text("#history-events").lines())
                .containsExactly(
                        "2027-01-08T09:20:00Z on one:8080: transaction (0,5) committed by <i>admin</i>",
                        "First message: 7:3 in a/b/orders, sent by producer <b>shop</b> at 2027-01-08T09:13:02Z",
                        "Topic a/b/orders",
                        "Subscription <u>sub</u> on a/b/orders",
                        "A note.",
                        "2027-01-08T09:20:00Z a/b/orders, transaction buffer on one:8080: lost data skipped by <i>admin</i>",
                        "Gap in ledger 8: an unknown number of entries, sent between 2027-01-08T09:00:00Z and an unknown time",
                        "Transactions, in doubt: (0,4) (0,5)",
                        "And 3 more, which the record does not list",
                        "2027-01-08T09:20:00Z on one:8080: repair after lost disks by <i>admin</i>, bookies x:3181",
                        "Topic a/b/orders: entries 2");
        screenshots("stored-history");
    }

    @Test
    void forgettingTheTokenClearsWhatItHasShown() {
        open("");
        page.click("#history");
        page.await("#history-events", LOST_LEDGER);
        browser.press(ESCAPE);
        page.openRow(LOST_LEDGER);
        page.await("#details-cause", "LedgerLost");
        browser.press(ESCAPE);

        page.click("#forget");
        page.click("#token-cancel");
        page.await("#connection", "only after you have entered a valid token");
        assertThat(browser.script("return document.documentElement.outerHTML").asText())
                .doesNotContain("events-0", "LedgerLost");
    }

    @Test
    void theSearchFindsWhatTheTableShowsAndPartialHasItsFilter() throws Exception {
        open("");
        skip(LOST_LEDGER);
        page.await("#message", "Accepted");
        browser.press(ESCAPE);
        page.await(".row[data-phase=partial] .state", "Partial");

        assertFinds("partial", 1);
        assertFinds("Stopped", 2);
        assertFinds("recovered", LOGS - 3);
        for (String topic : List.of(LOST_LEDGER, CORRUPT_ENTRY, LOST_LAST_LEDGER)) {
            assertFinds(topic, 1);
            assertFinds(browser.text(".scroll .row").replaceAll("\\s+", " "), 1);
        }

        search("");
        page.click(".phase-filter[data-phase=partial]");
        page.await("#count", "1 of");
        assertThat(browser.text(".phase-filter[data-phase=partial] b")).isEqualTo("1");
        assertThat(browser.text("#scroll")).contains(LOST_LEDGER);
        screenshots("partial-filter");
        page.click(".phase-filter[data-phase=recovered]");
        page.await("#count", LOGS - 3 + " of");
        assertThat(browser.text(".phase-filter[data-phase=recovered] b")).isEqualTo(String.valueOf(LOGS - 3));
    }

    /** Pastes the words, and waits until the page has drawn. Chromium limits how often typing can change the address. */
    private static void search(String words) throws Exception {
        browser.script("""
                const search = document.getElementById('search');
                search.value = %s;
                search.dispatchEvent(new Event('input'));
                return new Promise(requestAnimationFrame)""".formatted(new ObjectMapper().writeValueAsString(words)));
    }

    private static void assertFinds(String words, int rows) throws Exception {
        search(words);
        assertThat(browser.text("#count")).as(words).startsWith(rows + " of");
    }

    @Test
    void buttonsOnAPhoneFitAFinger() throws Exception {
        open("");
        browser.show(390, 844, false);
        page.openRow(LOST_LEDGER);
        page.click("#skip");
        page.await("#preview-gap", "ledger");

        assertThat(browser.script("""
                return [...document.querySelectorAll('button, .consent')]
                  .filter((each) => each.checkVisibility() && Math.min(each.offsetHeight, each.offsetWidth) < 44).map((each) => each.innerText)""")).isEmpty();
    }

    @Test
    void aSkippedLastLedgerIsNoPlainSuccess() throws Exception {
        open("");
        skip(LOST_LAST_LEDGER);
        page.await("#details-gaps", "unknown number of entries");
        page.await("#details-phase", "Recovered partially");
        assertThat(browser.text("#details-progress")).matches("\\d+ of \\? entries.*");
        screenshot("partial");
        browser.press(ESCAPE);
        page.await(".row[data-phase=partial] .state", "Partial");
        screenshot("table-1280");

        browser.show(390, 844, false);
        screenshot("table-390");
        assertThat(page.inView(".row[data-phase=partial] .state")).containsExactly("Partial");
    }

    /** Otherwise the counters stay wrong until the next change. */
    @Test
    void aPageThatAnEventHasOvertakenDoesNotSetTheCountersBack() {
        open("");
        assertThat(browser.script("""
                        return import('./assets/recoveries.js').then(({Recoveries}) => {
                          const list = new Recoveries();
                          list.beginLoading();
                          list.apply({summary: {total: 2}, recoveries: [], closed: []});
                          list.addPage({total: 1, recoveries: []});
                          return list.summary.total;
                        })""").asInt()).isEqualTo(2);
    }

    /** The texts are made up, because logs of that size would take long to write. */
    @Test
    void cutsNeitherTheProgressNorTheEndOfATopic() throws Exception {
        open("");
        assertThat(showsTheEnd(".progress > :last-child", "1,008,002 of 2,000,000"))
                .isTrue();
        browser.show(390, 844, false);
        assertThat(showsTheEnd(".topic > *", "a-long-tenant/a-long-namespace/".repeat(3) + "orders-7"))
                .isTrue();
    }

    /** Puts a text into a cell of the first row. */
    private static boolean showsTheEnd(String selector, String text) {
        return browser.script("""
                        const part = document.querySelector('.scroll .row %s'), end = new Range();
                        part.textContent = '%s';
                        end.selectNodeContents(part);
                        const cell = part.closest('[role=gridcell]').getBoundingClientRect(), {right} = end.getBoundingClientRect();
                        return right > cell.left && right <= cell.right + 1""".formatted(selector, text)).asBoolean();
    }

    private static void skip(String topic) {
        page.openRow(topic);
        page.click("#skip");
        page.await("#preview-gap", "ledger");
        browser.click("#consent");
        page.click("#confirm-skip");
    }

    private void open(String settings) {
        startNode(settings);
        visit("http://127.0.0.1:" + port);
    }

    private static void visit(String url) {
        browser.show(1280, 800, false);
        browser.open(url);
        page.enterToken(TOKEN);
        page.await(".phase-filter[data-phase=recovered] b", String.valueOf(LOGS - 3));
        page.await("#retry-all", "Retry 3 stopped");
    }

    /** @param settings below {@code ack-recovery} */
    private void startNode(String settings) {
        String config = """
                ack-recovery { http { port = %d, token = "%s" }, api.events.interval = 100ms }
                ack-recovery { %s }""".formatted(port, TOKEN, settings);
        node = LogWatchNode.start(
                ConfigFactory.parseString(config).withFallback(ConfigFactory.load()),
                new WatchedLogs(
                        "test",
                        (name, abandoned) -> storage.thenCompose(ready -> logs.open(name, abandoned)),
                        () -> CompletableFuture.completedFuture(demo.names()),
                        demo::subscription));
    }

    /** A command of another operator. */
    private void send(String topic, String command) throws Exception {
        assertThat(request("POST", path(topic) + "/" + command)).contains("accepted");
    }

    private static String path(String topic) {
        String id = demo.names().stream()
                .filter(name -> name.contains(topic))
                .findFirst()
                .orElseThrow();
        return "recoveries/" + URLEncoder.encode(id, StandardCharsets.UTF_8);
    }

    private String history() throws Exception {
        return request("GET", "history");
    }

    private String request(String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/" + path))
                .header("Authorization", "Bearer " + TOKEN)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
    }

    private static void screenshots(String name) throws Exception {
        for (int width : List.of(390, 1280)) {
            browser.show(width, 800, false);
            screenshot(name + "-" + width);
        }
        assertThat(Accessibility.violations(browser)).isEmpty();
    }

    private static void screenshot(String name) throws Exception {
        browser.screenshot(Path.of("target/screenshots/node-" + name + ".png"));
    }
}
