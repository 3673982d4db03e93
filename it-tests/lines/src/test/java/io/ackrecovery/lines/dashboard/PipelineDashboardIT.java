package io.ackrecovery.lines.dashboard;

import static io.ackrecovery.lines.fixtures.CrashedPipeline.BOOKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Dashboard;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.CrashedPipeline;
import io.ackrecovery.lines.fixtures.Payments;
import io.ackrecovery.lines.fixtures.Payments.Attempt;
import io.ackrecovery.lines.fixtures.Payments.Commit;
import io.ackrecovery.lines.fixtures.TwoBrokers;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator ends the incident of a {@link CrashedPipeline} by clicks on the dashboard alone. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class PipelineDashboardIT {

    private static final Pattern RANGE = Pattern.compile("was sent between (\\S+) and (\\S+)\\.");
    private static final String MESSAGE = "#transaction-message";
    private static final String CONFIRM = "#confirm-end:enabled";

    private final Payments.Log log = new Payments.Log();

    @Test
    void clicksEndTheIncident(@TempDir Path folder) throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        CrashedPipeline pipeline = new CrashedPipeline(folder, log);
        try {
            TwoBrokers brokers = pipeline.crash();
            String lostResults;
            try (Browser browser = Browser.start()) {
                Dashboard page = new Dashboard(browser);
                browser.show(1280, 800, false);
                browser.open(brokers.far().api() + "/");
                page.await("#health", "1 transaction coordinator has stopped", "2 recoveries have stopped");
                page.await("#retry-all", "Retry 3 stopped");
                screenshots(browser, "stopped");

                lostResults = skipNext(page, "payments, transaction buffer");
                assertThat(skipNext(page, "orders, subscription sub")).contains("inputs-that-come-again");
                skipNext(page, "transaction coordinator 0");
                endHangingTransactions(page);

                page.await("#health", "Found nothing wrong");
                page.awaitNo("#hanging");
                assertThat(browser.consoleMessages()).allMatch(line -> line.contains("Failed to load"));
            }
            assertThat(brokers.findHanging()).isEmpty();
            assertEachTopicDelivers(brokers, pipeline, lostResults);
        } finally {
            pipeline.stop();
        }
    }

    /** Takes the first skip that the findings offer, which must be of this recovery. Returns its preview. */
    private static String skipNext(Dashboard page, String name) throws Exception {
        Browser browser = page.browser();
        String skips = "#health [aria-label^='Preview the skip']";
        page.eventually(() -> assertThat(
                        browser.script("return document.querySelector(\"%s\")?.ariaLabel ?? ''".formatted(skips))
                                .asText())
                .endsWith(name));
        if (browser.text(skips).isEmpty()) {
            browser.click("#health details:has([aria-label^='Preview the skip']) > summary");
        }
        page.click(skips);
        page.await("#details-name", name);
        page.await("#preview-title", "skip leaves out");
        page.eventually(() -> {
            if (!browser.text("#preview-again").isEmpty()) {
                browser.click("#preview-again");
            }
            assertThat(browser.text("#preview-title")).startsWith("What");
        });
        String preview = browser.text("#preview");
        browser.click("#consent");
        page.click("#confirm-skip");
        page.await("#details-phase", "Recovered");
        browser.click("#details .dismiss");
        return preview;
    }

    /** The application's log decides. Where it does not know the outcome, the preview must. */
    private void endHangingTransactions(Dashboard page) throws Exception {
        Browser browser = page.browser();
        List<String> open = log.byTransaction.entrySet().stream()
                .filter(each -> each.getValue().commit() == Commit.UNANSWERED)
                .map(Map.Entry::getKey)
                .toList();
        page.await("#hanging", open.get(0), "Its key is 'order-");
        page.eventually(() -> assertThat(browser.text("#health")).doesNotContain("coordinator has stopped"));
        screenshots(browser, "hanging");
        List<Commit> ended = new ArrayList<>();
        for (List<String> listed = listed(browser); !listed.isEmpty(); listed = listed(browser)) {
            assertThat(listed).doesNotHaveDuplicates();
            String id = listed.get(0);
            Commit commit = log.byTransaction.get(id).commit();
            boolean commits = commit != Commit.NOT_CALLED;
            page.click("#hanging [aria-label='%s transaction %s']".formatted(commits ? "Commit" : "Abort", id));
            page.await(CONFIRM, id);
            if (commit == Commit.UNANSWERED) {
                page.await("#transaction-dialog", "Decision: commit", "applies its acknowledgements");
                screenshots(browser, "commit");
            }
            page.click(CONFIRM);
            String result = id + (commits ? " is committed" : " is aborted");
            page.eventually(() ->
                    assertThat(browser.text(MESSAGE)).containsAnyOf(result + ".", result + " where it was found."));
            browser.click("#cancel-end");
            page.eventually(() -> assertThat(listed(browser)).doesNotContain(id));
            ended.add(commit);
        }
        assertThat(ended).contains(Commit.UNANSWERED, Commit.NOT_CALLED);
    }

    private static List<String> listed(Browser browser) {
        List<String> ids = new ArrayList<>();
        browser.script(
                        "return [...document.querySelectorAll('#hanging .transaction > p > b')].map((id) => id.textContent)")
                .forEach(id -> ids.add(id.asText()));
        return ids;
    }

    /** Each order is paid once, comes again, or has lost its payment in the range that the page has shown. */
    private void assertEachTopicDelivers(TwoBrokers brokers, CrashedPipeline pipeline, String preview)
            throws Exception {
        try (Payments payments = new Payments(brokers.near().client(), TransactionClient.SUBSCRIPTION, log)) {
            List<Message<Integer>> results = payments.results(BOOKS);
            assertThat(results).map(log::of).noneMatch(attempt -> attempt.commit() == Commit.NOT_CALLED);
            List<Integer> paid = results.stream().map(Message::getValue).toList();
            assertThat(paid).doesNotHaveDuplicates();
            assertThat(payments.results("new")).map(Message::getValue).isEqualTo(paid);

            List<Integer> again = new ArrayList<>();
            int last = payments.order();
            for (int order = payments.receive().getValue();
                    order != last;
                    order = payments.receive().getValue()) {
                again.add(order);
            }
            assertThat(again).filteredOn(paid::contains).isSubsetOf(pipeline.nearLostAcknowledgements());

            Matcher range = RANGE.matcher(preview);
            assertThat(range.find()).as(preview).isTrue();
            List<Integer> lost = log.byTransaction.values().stream()
                    .filter(attempt -> attempt.commit() != Commit.NOT_CALLED
                            && !attempt.sent().isBefore(Instant.parse(range.group(1)))
                            && !attempt.sent().isAfter(Instant.parse(range.group(2))))
                    .map(Attempt::order)
                    .toList();
            assertThat(IntStream.range(0, last).boxed())
                    .filteredOn(order -> !paid.contains(order) && !again.contains(order))
                    .isNotEmpty()
                    .isSubsetOf(lost);
        }
    }

    private static void screenshots(Browser browser, String name) throws Exception {
        for (int width : List.of(390, 1280)) {
            browser.show(width, 800, false);
            browser.screenshot(Path.of("target/screenshots/pipeline-" + name + "-" + width + ".png"));
        }
    }
}
