package io.ackrecovery.lines.extensions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Dashboard;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.pulsar.client.api.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard behind Pulsar's proxy. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class ProxyDashboardIT {

    /** More than the page sends at once. */
    private static final List<String> TOPICS = IntStream.range(0, 5)
            .mapToObj(i -> "persistent://public/default/payments" + i)
            .toList();

    @Test
    void opensWithoutASlashAndRetriesAllAtADoubleClick(@TempDir Path folder) throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        try (BrokerCluster cluster = BrokerCluster.withoutGarbageCollection(1);
                RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi);
                ProxyProcess proxy = ProxyProcess.withoutTokens(folder, broker.broker());
                Browser browser = Browser.start()) {
            Map<Long, LedgerMetadata> saved = stopRecoveries(broker);
            Dashboard page = new Dashboard(browser);
            browser.show(1280, 800, false);

            // The proxy follows a broker's redirect itself, so the browser does not learn of the slash that the broker
            // adds.
            for (String server : List.of(broker.broker().getWebServiceAddress(), proxy.awaitUrl())) {
                browser.open(server + "/admin/v3/ack-recovery#phase=stopped");
                page.await("#live", "live");
                page.await("#count", TOPICS.size() + " of");
                assertThat(page.address()).isEqualTo(server + "/admin/v3/ack-recovery/#phase=stopped");
            }

            page.openRow("payments");
            page.click("#retry");
            page.await("#message", "The recovery has stopped again.");
            browser.press(Dashboard.ESCAPE);

            for (Map.Entry<Long, LedgerMetadata> ledger : saved.entrySet()) {
                ledgers(broker)
                        .createLedgerMetadata(ledger.getKey(), ledger.getValue())
                        .get();
            }
            page.await("#retry-all", "Retry " + TOPICS.size());
            page.click("#retry-all");
            browser.doubleClick("#confirm-retry");
            page.await("#retry-message", TOPICS.size() + " recoveries retried.");
            for (String topic : TOPICS) {
                try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
                    assertThat(TransactionClient.receive(consumer, 1).get(0).getValue())
                            .isEqualTo(35);
                }
            }

            page.click("#cancel-retry");
            page.click("#history");
            page.await("#history-events", "retried by", "recovered after a failure");
        }
    }

    /** Returns the metadata that restores the lost ledgers. */
    private static Map<Long, LedgerMetadata> stopRecoveries(RunningBroker broker) throws Exception {
        Map<Long, LedgerMetadata> saved = new HashMap<>();
        for (String topic : TOPICS) {
            try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
                broker.client().produce(topic, 40);
                TransactionClient.ack(consumer, broker.client().begin(), 35);
            }
            long lost = broker.ledgersOfLog(topic).get(1);
            saved.put(lost, ledgers(broker).readLedgerMetadata(lost).get().getValue());
            broker.broker().getBookKeeperClient().deleteLedger(lost);
            broker.unload(topic);
            broker.broker().getAdminClient().topics().getSubscriptions(topic);
        }
        return saved;
    }

    private static LedgerManager ledgers(RunningBroker broker) {
        return broker.broker().getBookKeeperClient().getLedgerManager();
    }
}
