package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ackrecovery.it.support.Accessibility;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Dashboard;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.RunningBroker;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The dialog that ends a transaction. The answers about the transaction are made up; a real broker rules on their facts. */
@Tag("long")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class EndsDashboardIT {

    private static final String MESSAGE = "#transaction-message";
    private static final String CONFIRM = "#confirm-end:enabled";
    private static final String NOTICE = ".notices .sent";

    /** Tests change {@code made}. Long pauses of the page are recorded, and never end. */
    private static final String SCRIPT = """
            const topic = "persistent://public/default/orders";
            const participants = [{topic, subscription: null, holds: true, state: "holds back all messages"}];
            window.made = {facts: ["erased", "messages_open"], notRecovered: [], atEnd: {}, hangs: false, posts: [], pauses: [], loads: 0};
            const realTimeout = setTimeout;
            window.setTimeout = (run, millis) => (millis >= 30000 ? -made.pauses.push(millis) : realTimeout(run, millis));
            const real = fetch;
            window.fetch = async (url, options) => {
              const command = /transactions.*[/](preview|search|commit|abort)$/.exec(url)?.[1];
              if (command) {
                const {topics} = JSON.parse(options.body);
                made.posts.push(`${command} ${topics}`);
                const answer = {coordinator: "forgotten", ownsCoordinator: true, facts: made.facts, participants, notRecovered: made.notRecovered,
                  examinedTopics: topics, missingTopics: [], obstacles: [], abortedIn: [], notes: []};
                if (command === "search") {
                  return Response.json({done: true, facts: ["searched_all"], found: [], unreadable: [], withGaps: []});
                }
                if (command === "preview") {
                  return Response.json(answer);
                }
                await made.held;
                return Response.json({...answer, ...made.atEnd}, {status: made.atEnd.error ? 500 : 200});
              }
              if (/v1[/]hanging/.test(url) && made.hangs) {
                return Response.json({count: 1, notKnown: [], transactions: [{transaction: "(0,900)", kind: "overdue", ageInMillis: 0,
                  facts: made.facts, participants, commands: [], commandParts: {decisions: [], previews: [], topics: []}}]});
              }
              if (/v1[/]diagnosis[?]/.test(url)) {
                const steps = [{text: "End it.", paragraphs: [], command: "end-transaction", runs: {name: "abort", transaction: "(0,900)"}}];
                return Response.json({topic, checkedAt: `load ${++made.loads}`, incomplete: [], checked: [], findings: [{summary: "It hangs.",
                  transaction: "(0,900)", topics: ["persistent://a/b/x,%2C", "persistent://a/b/y"], paragraphs: [], section: "", steps}]});
              }
              return url.endsWith("/rights") && made.rights ? Response.json(made.rights) : real(url, options);
            };
            """;

    private static BrokerCluster cluster;
    private static RunningBroker broker;
    private static Browser browser;
    private static Dashboard page;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, HangingResource::configure);
        browser = Browser.start();
        browser.show(1280, 800, false);
        page = new Dashboard(browser);
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) {
            browser.close();
            broker.close();
            cluster.close();
        }
    }

    @BeforeEach
    void open() {
        browser.open(broker.api() + "/");
        page.await("#live", "live");
        browser.script(SCRIPT);
    }

    @AfterEach
    void leave() {
        browser.open("about:blank");
        assertThat(browser.consoleMessages()).allMatch(line -> line.contains("Failed to load"));
    }

    @Test
    void aConflictAndItsCautionsOutlastTheClosedDialog() throws Exception {
        sendHeldCommit();
        assertThat(browser.text("#cancel-end:disabled")).isEqualTo("Cancel");
        browser.press(Dashboard.ESCAPE);
        page.await(NOTICE, "(0,900) is being sent");
        assertThat(asksBeforeReload()).isTrue();

        browser.script("""
                made.atEnd = {facts: ["commit_marker", "messages_aborted"], abortedIn: [{topic: "persistent://a/b/late", subscription: null}]};
                made.release()""");
        page.await(NOTICE, "committed only in part", "aborted in a/b/late");
        assertThat(asksBeforeReload()).isFalse();
        browser.screenshot(Path.of("target/screenshots/ends-notice.png"));
        assertThat(Accessibility.violations(browser)).isEmpty();

        page.click(NOTICE + " button");
        page.await(MESSAGE, "committed only in part", "aborted in a/b/late");
        page.await("#transaction-facts", "Lasting caution: ", "until both find-hanging and audit say");
        page.click("#cancel-end:enabled");
        page.awaitNo("#transaction-dialog");
        assertThat(browser.text(NOTICE)).isEmpty();
    }

    @Test
    void aFailureAfterBackIsShownWithWhatIsLeft() {
        sendHeldCommit();
        browser.back();
        page.await(NOTICE, "is being sent");
        browser.script("made.atEnd = {error: 'the topic does not answer'}; made.release()");
        page.await(NOTICE, "(0,900)", "may have ended only in part", "the topic does not answer");

        page.click(NOTICE + " button");
        page.await(MESSAGE, "may have ended only in part", "the topic does not answer");
        page.await(CONFIRM, "Commit");
    }

    @Test
    void aDialogThatIsOpenedAgainFollowsTheRunningEnd() {
        sendHeldCommit();
        browser.press(Dashboard.ESCAPE);
        page.click(NOTICE + " button");
        page.await(MESSAGE, "Sending");
        assertThat(browser.text(CONFIRM)).isEmpty();

        browser.script("made.release()");
        page.await(MESSAGE, "(0,900) is committed");
    }

    @Test
    void searchesForAnIdThatAnExistingCoordinatorDenies() {
        browser.script("made.facts = ['never_assigned', 'messages_open']");
        preview("abort");
        page.await(CONFIRM, "Abort");
        assertThat(posts()).contains("search");
        assertThat(browser.text("#transaction-dialog")).doesNotContain("add --search");
    }

    @Test
    void anIdWithoutCoordinatorIsEndedWhereItWasFound() {
        browser.script("made.facts = ['never_assigned', 'no_coordinator', 'messages_open']");
        preview("abort");
        page.click(CONFIRM);
        page.await(MESSAGE, "(0,900) is aborted where it was found.");
        assertThat(posts()).doesNotContain("search");
    }

    @Test
    void refusesACommitUntilItsTopicsHaveRecovered() {
        browser.script(
                "made.notRecovered = [{topic: 'persistent://a/b/stopped', subscription: null, state: 'stopped'}]");
        preview("commit");
        page.await(MESSAGE, "cannot be committed yet", "a/b/stopped");
        assertThat(page.inView("#transaction-dialog footer button"))
                .containsExactly("Abort …", "Update the preview", "Close");

        browser.script("made.notRecovered = []");
        page.click("#preview-end-again");
        page.await(CONFIRM, "Commit");
        assertThat(posts()).doesNotContain("commit");
    }

    @Test
    void theButtonOfAFindingLoadsItsTopics() {
        browser.script("location.hash = 'dialog=diagnose&topic=orders'");
        page.click("#diagnose-result [aria-label^='Abort']");
        page.await(CONFIRM, "Abort");
        assertThat(posts()).contains("preview persistent://a/b/x,%2C,persistent://a/b/y\"");
    }

    @Test
    void anOpenDialogWaitsLongUnlessSomethingChanges() {
        page.click("#history");
        page.eventually(() -> assertThat(browser.script("return made.pauses")).hasToString("[30000]"));
        browser.script("location.hash = 'dialog=diagnose&topic=orders'");
        page.await("#diagnose-status", "load 1");
        assertThat(browser.script("return made.pauses")).hasToString("[30000,60000]");

        browser.script("made.hangs = true");
        page.await("#diagnose-status", "load 2");
    }

    @Test
    void aRoleThatMayOnlyReadSeesAHangingTransactionWithoutItsEnds() {
        browser.script("""
                made.hangs = true;
                made.rights = {commandsRefused: "only a superuser may send commands"};
                document.getElementById("enter-token").click()""");
        page.enterToken("reader");
        page.await("#hanging", "(0,900)", "orders", "Evidence");
        page.awaitNo("#hanging .actions");

        preview("commit");
        page.await(MESSAGE, "You can only read here");
        assertThat(browser.text("#confirm-end")).isEmpty();
        assertThat(posts()).isEqualTo("[]");
    }

    private static void preview(String end) {
        browser.script("location.hash = 'dialog=transaction&transaction=(0,900)&step=" + end + "'");
    }

    private static void sendHeldCommit() {
        browser.script("made.held = new Promise((resolve) => { made.release = resolve; })");
        preview("commit");
        page.click(CONFIRM);
        page.await(MESSAGE, "Sending");
    }

    private static String posts() {
        return browser.script("return made.posts").toString();
    }

    /** The driver accepts the browser's question itself. */
    private static boolean asksBeforeReload() {
        return browser.script("return !dispatchEvent(new Event('beforeunload', {cancelable: true}))")
                .asBoolean();
    }
}
