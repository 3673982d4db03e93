package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Accessibility;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The dashboard on a small laptop, with three findings and five hanging transactions. */
@Tag("long")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class IncidentDashboardIT {

    private static final String NAMESPACE = "persistent://public/default/";
    private static final String SKIP = "#health details:first-of-type li:nth-child(4)";
    private static final Path PICTURES = Path.of("target/screenshots");

    @Test
    void showsEveryFindingAndEachPreviewBeforeItsCommand() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    HangingResource.configure(conf);
                    conf.getProperties().setProperty("ackRecoveryDiagnoseHeldBackAfter", "1s");
                });
                Browser browser = Browser.start()) {
            causeIncident(broker);
            browser.show(1366, 768, false);
            browser.open(broker.api() + "/");
            Pause.until(() -> browser.text("#health h2").equals("3 findings in the Pulsar cluster")
                    && browser.text("#health").contains("5 transactions hang")
                    && browser.text("#health").contains("2 long transactions")
                    && browser.text("#hanging-title").startsWith("5 hanging transactions")
                    && !browser.text("#hanging .actions").isEmpty());
            browser.screenshot(PICTURES.resolve("incident.png"));

            assertThat(inView(browser, "#health summary, #hanging-title"))
                    .satisfiesExactly(
                            line -> assertThat(line).contains("payments are blocked", "1 recovery has stopped"),
                            line -> assertThat(line).contains("5 transactions hang"),
                            line -> assertThat(line).contains("2 long transactions"),
                            line -> assertThat(line).startsWith("5 hanging transactions"));
            assertThat(scrollingBoxes(browser)).isEmpty();

            browser.click("#health summary");
            browser.screenshot(PICTURES.resolve("incident-open.png"));
            String preview = "pulsar-admin ack-recovery skip --topic " + NAMESPACE + "payments --subscription sub";
            assertThat(inView(browser, SKIP + " :is(p button, code)"))
                    .containsExactly(
                            "Preview the skip: " + NAMESPACE.replace("persistent://", "")
                                    + "payments, subscription sub …",
                            preview,
                            preview + " --yes");
            assertThat(inView(browser, "#health summary")).hasSize(3);
            assertThat(scrollingBoxes(browser)).isEmpty();
            assertThat(Accessibility.violations(browser)).isEmpty();

            browser.click(SKIP + " .command button");
            assertThat(browser.paste("#search")).isEqualTo(preview);
            browser.click("#hanging .transaction summary");
            browser.click("#hanging li li .command:last-child button");
            assertThat(browser.paste("#search"))
                    .contains("end-transaction")
                    .isEqualTo(browser.text("#hanging li li .command:last-child code"));
            browser.screenshot(PICTURES.resolve("incident-hanging.png"));

            browser.show(390, 844, true);
            browser.script("scrollTo(0, 0)");
            browser.screenshot(PICTURES.resolve("incident-phone.png"));
            assertThat(browser.script("return document.documentElement.scrollWidth")
                            .asInt())
                    .isLessThanOrEqualTo(390);
            assertThat(browser.consoleMessages()).isEmpty();
        }
    }

    private static void causeIncident(RunningBroker broker) throws Exception {
        broker.writeDamagedLog(NAMESPACE + "payments");
        broker.unload(NAMESPACE + "payments");
        broker.broker().getAdminClient().topics().getSubscriptions(NAMESPACE + "payments");
        HangingCases cases = new HangingCases(broker);
        for (int i = 0; i < 5; i++) {
            Transaction transaction = cases.send(NAMESPACE + "orders" + i, Duration.ofHours(1));
            cases.failOver(transaction, 0, 1_000);
            broker.client().produce(NAMESPACE + "orders" + i, transaction, 2, 1);
        }
        cases.send(NAMESPACE + "invoices", Duration.ofHours(1));
    }

    /** The texts of the elements that lie wholly within the window. */
    private static List<String> inView(Browser browser, String selector) {
        return texts(browser.script("""
                return [...document.querySelectorAll('%s')].filter((each) => {
                  const {top, bottom} = each.getBoundingClientRect();
                  return each.checkVisibility() && top >= 0 && bottom <= innerHeight;
                }).map((each) => each.innerText)""".formatted(selector)));
    }

    private static List<String> scrollingBoxes(Browser browser) {
        return texts(browser.script("""
                return [...document.querySelectorAll('body, body *')]
                  .filter((each) => /auto|scroll/.test(getComputedStyle(each).overflowY) && each.scrollHeight > each.clientHeight)
                  .map((each) => each.id || each.tagName)"""));
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(each -> texts.add(each.asText()));
        return texts;
    }
}
