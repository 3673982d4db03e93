package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ackrecovery.it.support.Accessibility;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Dashboard;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The dialog that ends a transaction. Only the list of transactions and the diagnosis are ever made up. */
@Tag("long")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class EndsDashboardIT {

    private static final String MESSAGE = "#transaction-message";
    private static final String CONFIRM = "#confirm-end:enabled";
    private static final String NAMESPACE = "persistent://public/default/";
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String NOTICE = ".notices .sent";

    /** Tests change {@code made}. Long pauses of the page are recorded, and never end. */
    private static final String SCRIPT = """
            const topic = "persistent://public/default/orders";
            const participants = [{topic, subscription: null, holds: true, state: "holds back all messages"}];
            window.made = {facts: ["erased", "messages_open"], error: "", hangs: false, posts: [], pauses: [], loads: 0};
            const realTimeout = setTimeout;
            window.setTimeout = (run, millis) => (millis >= 30000 ? -made.pauses.push(millis) : realTimeout(run, millis));
            const real = fetch;
            window.fetch = async (url, options) => {
              if (url.endsWith("/ends")) {
                made.posts.push(options.body);
                if (JSON.parse(options.body).confirmed) {
                  await made.held;
                  return made.error ? Response.json({error: made.error}, {status: 504}) : real(url, options);
                }
              }
              if (/v1[/]hanging/.test(url) && made.hangs) {
                return Response.json({count: 1, notKnown: [], transactions: [{transaction: "(0,900)", kind: "overdue", ageInMillis: 0,
                  facts: made.facts, participants, commands: [], commandParts: {decisions: [], previews: [], topics: []}}]});
              }
              if (/v1[/]diagnosis[?]/.test(url)) {
                const steps = [{text: "End it.", paragraphs: [], command: "end-transaction", runs: {name: "abort", transaction: "(0,900)"}}];
                return Response.json({topic, checkedAt: `load ${++made.loads}`, incomplete: [], checked: [], findings: [{summary: "It hangs.",
                  transaction: "(0,900)", topics: ["persistent://public/default/x,%2C", "persistent://public/default/y"], paragraphs: [], section: "", steps}]});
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
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            HangingResource.configure(conf);
            conf.setBrokerDeleteInactiveTopicsEnabled(false);
            conf.getProperties().setProperty("ackRecoveryBrokerDisabledGuards", "given-up-end");
        });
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
        TxnID id = foreign("committed", "aborted", "open");
        endIn("committed", id, TxnAction.COMMIT);
        endIn("aborted", id, TxnAction.ABORT);
        sendHeldCommit(id);
        assertThat(browser.text("#cancel-end:disabled")).isEqualTo("Cancel");
        browser.press(Dashboard.ESCAPE);
        page.await(NOTICE, id + " is being sent");

        browser.script("made.release()");
        page.await(NOTICE, "committed only in part", "aborted in " + NAMESPACE + "aborted");
        browser.screenshot(Path.of("target/screenshots/ends-notice.png"));
        assertThat(Accessibility.violations(browser)).isEmpty();

        page.click(NOTICE + " button");
        page.await(MESSAGE + ":not(.success)", "committed only in part", "aborted in " + NAMESPACE + "aborted");
        page.await("#transaction-facts", "Lasting caution: ", "until both find-hanging and audit say");
        page.click("#cancel-end:enabled");
        page.awaitNo("#transaction-dialog");
        assertThat(browser.text(NOTICE)).isEmpty();
    }

    @Test
    void aFailureAfterBackIsShownWithWhatIsLeft() throws Exception {
        TxnID id = foreign("failure");
        sendHeldCommit(id);
        browser.back();
        page.await(NOTICE, "is being sent");
        browser.script("made.error = 'the broker does not answer'; made.release()");
        page.await(NOTICE, id.toString(), "may have ended only in part", "the broker does not answer");

        page.click(NOTICE + " button");
        page.await(MESSAGE, "may have ended only in part", "the broker does not answer");
        browser.script("made.error = ''");
        page.click(CONFIRM);
        page.await(MESSAGE, id + " is committed");
    }

    @Test
    void aDialogThatIsOpenedAgainFollowsTheRunningEndAndAReloadShowsItsSuccess() throws Exception {
        TxnID id = foreign("again");
        sendHeldCommit(id);
        browser.press(Dashboard.ESCAPE);
        page.click(NOTICE + " button");
        page.await(MESSAGE, "Sending");
        assertThat(browser.text(CONFIRM)).isEmpty();

        browser.script("made.release()");
        page.await(MESSAGE + ".success", id + " is committed");

        browser.reload();
        page.await(MESSAGE + ".success", "no longer open", "It is committed.");
        assertThat(browser.text("#transaction-dialog")).doesNotContain("can still take effect");
    }

    @Test
    void oneButtonEndsAllThatTheSearchDecides() throws Exception {
        List<TxnID> ids = List.of(foreign("debit-0", "credit"), foreign("debit-1", "credit"), foreign("undecided"));
        for (int i = 0; i < 2; i++) {
            endIn("debit-" + i, ids.get(i), TxnAction.COMMIT);
            broker.unload(NAMESPACE + "debit-" + i);
        }
        page.await("#hanging", ids.get(0).toString(), ids.get(2).toString());

        page.click("#end-decided");
        page.await(CONFIRM, "End 2 transactions");
        page.await(MESSAGE, "2 to commit, 1 undecided");
        assertThat(browser.text("#transaction-dialog")).containsOnlyOnce("Lasting caution");
        browser.screenshot(Path.of("target/screenshots/ends-all.png"));
        assertThat(Accessibility.violations(browser)).isEmpty();
        page.click(CONFIRM);

        page.await(MESSAGE + ".success", "2 committed, 1 undecided");
        assertThat(delivered("credit")).containsExactly(7, 7);
        assertThat(new HangingResource(broker).send(ids.get(2), "abort")).startsWith("200");
    }

    @Test
    void anEndWithoutACompleteSearchNeedsAConsentThatNamesItsCost() throws Exception {
        String damaged = NAMESPACE + "damaged";
        // Keeps the snapshot before the loss.
        Transaction open = new HangingCases(broker).send(damaged, HOUR);
        long lost = broker.ledgersOf(damaged).get(0);
        broker.unload(damaged);
        broker.client().produce(damaged, 1);
        broker.loaded(damaged).checkIfTransactionBufferRecoverCompletely().get(1, TimeUnit.MINUTES);
        broker.broker().getBookKeeperClient().deleteLedger(lost);
        TxnID id = foreign("unsearched");

        preview(id, "abort");
        page.await("#transaction-step .consent", "may show the other end");
        page.await("#transaction-facts", "Not searched", damaged);
        assertThat(browser.text(CONFIRM)).isEmpty();
        page.click("#transaction-step .consent");
        page.click(CONFIRM);

        page.await(MESSAGE, id + " is aborted where it was found.");
        assertThat(delivered("unsearched")).isEmpty();
        TransactionClient.abort(open);
        broker.broker().getAdminClient().topics().delete(damaged, true);
    }

    @Test
    void aStoppedCoordinatorLeadsToItsRecovery() throws Exception {
        HangingCases cases = new HangingCases(broker);
        TxnID id = cases.send(NAMESPACE + "stopped", HOUR).getTxnID();
        cases.loseCoordinatorLog();
        Coordinators.of(broker.broker()).connect(0);
        RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(0));
        recovery.await("stopped");

        preview(id, "commit");
        page.await(MESSAGE, "its recovery has stopped", "First retry");
        assertThat(page.inView("#transaction-dialog footer button"))
                .containsExactly("Open its recovery …", "Update the preview", "Close");
        page.click("#transaction-ends button");
        page.await("#details-name", "transaction coordinator 0");
        page.await("#skip", "Skip lost data");
        recovery.skipAll();
        page.await("#details-phase", "Recovered");
        browser.click("#details .dismiss");

        page.click(CONFIRM);
        page.await(MESSAGE, id + " is committed");
        assertThat(delivered("stopped")).containsExactly(0, 1);
    }

    @Test
    void theButtonOfAFindingLoadsItsTopics() {
        browser.script("location.hash = 'dialog=diagnose&topic=orders'");
        page.click("#diagnose-result [aria-label^='Abort']");
        page.await(
                "#transaction-facts",
                "There is no topic persistent://public/default/x,%2C",
                "There is no topic persistent://public/default/y");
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

        preview(new TxnID(0, 900), "commit");
        page.await(MESSAGE, "You can only read here");
        assertThat(browser.text("#confirm-end")).isEmpty();
        assertThat(posts()).isEqualTo("[]");
    }

    /** Sends 7 to each topic, under an id that the coordinator has not assigned. */
    private static TxnID foreign(String... topics) throws Exception {
        TransactionClient client = broker.client();
        Transaction transaction = client.begin(HOUR);
        for (String topic : topics) {
            client.subscribe(NAMESPACE + topic).close();
            client.produce(NAMESPACE + topic, transaction, 99, 1);
        }
        TxnID id = new HangingCases(broker).failOver(transaction, 0, 1_000);
        for (String topic : topics) {
            client.produce(NAMESPACE + topic, transaction, 7, 1);
        }
        return id;
    }

    private static void endIn(String topic, TxnID id, TxnAction end) throws Exception {
        broker.loaded(NAMESPACE + topic).endTxn(id, end.getValue(), -1).get();
    }

    private static List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(NAMESPACE + topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    private static void preview(TxnID id, String end) {
        browser.script("location.hash = 'dialog=transaction&transaction=" + id + "&step=" + end + "'");
    }

    private static void sendHeldCommit(TxnID id) {
        browser.script("made.held = new Promise((resolve) => { made.release = resolve; })");
        preview(id, "commit");
        page.click(CONFIRM);
        page.await(MESSAGE, "Sending");
    }

    private static String posts() {
        return browser.script("return made.posts").toString();
    }
}
