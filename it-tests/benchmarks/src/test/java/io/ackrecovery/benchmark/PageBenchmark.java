package io.ackrecovery.benchmark;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.admin.SubscriptionNames;
import io.ackrecovery.cli.node.LogWatchNode;
import io.ackrecovery.cli.node.WatchedLogs;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.WrittenEntries;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;

/**
 * Measures the dashboard and the API with many recoveries: the time until the first and the last row in a browser, the CPU time of its main
 * thread per update, and the time per page of the API. Needs chromium and chromium-driver.
 */
final class PageBenchmark {

    private static final Config CONFIG = ConfigFactory.parseString("""
                    ack-recovery.http.port = 0
                    ack-recovery.node { scan-interval = 1s, recheck-interval = 1s }
                    """).withFallback(ConfigFactory.load());

    private static final String FIRST_ROWS =
            "return performance.getEntriesByName('first-rows').map((mark) => mark.startTime)[0] ?? null";
    private static final String ALL_LOADED =
            "return performance.getEntriesByName('all-loaded').map((mark) => mark.startTime)[0] ?? null";

    private PageBenchmark() {}

    static void run(Options options) throws Exception {
        int stores = options.number("--stores", 10_000);
        Duration watched = Duration.ofSeconds(options.number("--seconds", 30));
        InMemoryLogs logs = new InMemoryLogs(ForkJoinPool.commonPool());
        List<String> names = IntStream.range(0, stores)
                .mapToObj("tenant/namespace/persistent/topic-%05d-subscription__transaction_pending_ack"::formatted)
                .toList();
        names.forEach(name -> logs.append(name, PendingAckRecordFormat.encode(WrittenEntries.record(0))));
        WatchedLogs all = new WatchedLogs(
                "benchmark", logs, () -> CompletableFuture.completedFuture(names), SubscriptionNames.NONE);
        try (LogWatchNode node = LogWatchNode.start(CONFIG, all);
                Browser browser = Browser.startTraced(PageTrace.CATEGORIES)) {
            String url = "http://127.0.0.1:" + node.address().getPort();
            Pause.until(() -> get(url + "/api/v1/recoveries?limit=1").contains("\"total\":" + stores));
            pages(url);
            browser.show(1280, 800, false);
            browser.open(url + "/");
            Pause.until(() -> !browser.script(ALL_LOADED).isNull());
            System.out.printf(
                    "%,d recoveries: first rows after %.0f ms, all loaded after %.0f ms%n",
                    stores,
                    browser.script(FIRST_ROWS).asDouble(),
                    browser.script(ALL_LOADED).asDouble());
            browser.trace();
            Pause.of(watched);
            PageTrace trace = new PageTrace(browser.trace());
            printTimes(trace.script(), "script");
            printTimes(trace.everything(), "script, style, layout and painting");
        }
    }

    private static void printTimes(double[] millis, String on) {
        System.out.printf(
                "%s, CPU time per update of up to 1,000 recoveries: median %.1f ms, 90th percentile %.1f ms,"
                        + " maximum %.1f ms, %d updates%n",
                on,
                millis[millis.length / 2],
                millis[millis.length * 9 / 10],
                millis[millis.length - 1],
                millis.length);
    }

    private static void pages(String url) throws Exception {
        for (String query : List.of("limit=1000", "limit=100&phase=stopped", "limit=100&query=topic-09")) {
            double[] millis = new double[20];
            for (int i = 0; i < millis.length; i++) {
                long start = System.nanoTime();
                get(url + "/api/v1/recoveries?" + query);
                millis[i] = (System.nanoTime() - start) / 1e6;
            }
            System.out.printf("/api/v1/recoveries?%s: %.1f ms at the median%n", query, Rounds.median(millis));
        }
    }

    private static String get(String url) throws Exception {
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString())
                .body();
    }
}
