package io.ackrecovery.lines.dashboard;

import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Dashboard;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The button of the step that previews a repair. */
@Tag("weekly")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class RepairDashboardIT {

    @Test
    void showsWhatARepairWouldGiveUpAndChangesNothing() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        try (DoomedBookies bookies = new DoomedBookies();
                Browser browser = Browser.start()) {
            String topic = bookies.newTopic("public/doomed");
            bookies.newLedgerOn(DOOMED, topic);
            bookies.commit(topic, 0);
            bookies.newLedgerOn(DoomedBookies.SAFE, topic);
            bookies.stop(DOOMED);
            bookies.reload(topic);

            Dashboard page = new Dashboard(browser);
            browser.open(bookies.broker().api() + "/");
            page.eventually(() -> assertThat(browser.script("""
                            const button = [...document.querySelectorAll('#health button')].find((each) => /repair/.test(each.textContent));
                            button?.click();
                            return Boolean(button)""").asBoolean()).isTrue());
            page.await("#repair-message", "Nothing was changed.", "--yes");
            page.await("#repair-bookies", bookies.ids(DOOMED).split(","));
            page.await("#repair-preview", "topic public/doomed/orders: 1 log, 2 entries", "Consequences", "Steps");
            for (int width : List.of(390, 1280)) {
                browser.show(width, 800, false);
                browser.screenshot(Path.of("target/screenshots/repair-" + width + ".png"));
            }

            bookies.restore();
            assertThat(bookies.delivered(topic, TransactionClient.SUBSCRIPTION)).containsExactly(0);
        }
    }
}
