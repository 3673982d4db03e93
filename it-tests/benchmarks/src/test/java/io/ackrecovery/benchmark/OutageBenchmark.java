package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.BookKeeperTap;
import io.ackrecovery.it.support.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.net.BookieId;
import org.apache.pulsar.broker.transaction.pendingack.TransactionPendingAckStoreProvider;

/**
 * Loads subscriptions while one of two bookies is down, with the plug-in and with the broker's own replay. Each log has a single copy on
 * one of the bookies.
 */
final class OutageBenchmark {

    private static final int STOPPED = 1;
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final BenchmarkBroker broker;
    private final BookKeeperTap tap;
    private final List<BrokerLog> logs;
    private final int outageSeconds;
    private final int limitSeconds;

    private OutageBenchmark(BenchmarkBroker broker, Options options) throws Exception {
        this.broker = broker;
        tap = BookKeeperTap.on(broker.broker());
        int entries = options.number("--short", 100);
        logs = ShortLogs.write(broker, options.number("--logs", 100), entries, 2 * entries);
        outageSeconds = options.number("--outage", 20);
        limitSeconds = options.number("--limit", 120);
    }

    static void run(Options options) throws Exception {
        Findings findings = new Findings(options);
        try (BenchmarkBroker broker = new BenchmarkBroker(2, 1, "")) {
            OutageBenchmark benchmark = new OutageBenchmark(broker, options);
            benchmark.measure("ours", broker.ours(), findings);
            benchmark.measure("stock", broker.stock(), findings);
        }
        findings.write();
    }

    private void measure(String name, TransactionPendingAckStoreProvider provider, Findings findings) throws Exception {
        broker.load(provider, logs);
        double unavailable = logsOnTheStoppedBookie();
        broker.cluster().stopBookie(STOPPED);
        int failedBefore = tap.failedReads();
        List<Double> seconds = new ArrayList<>();
        List<Double> replayed = new ArrayList<>();
        try (Loading loading = broker.begin(provider, logs)) {
            CompletableFuture<Void> restarted = CompletableFuture.runAsync(
                    this::startBookie, CompletableFuture.delayedExecutor(outageSeconds, TimeUnit.SECONDS));
            while (replayed.isEmpty()
                    || replayed.get(replayed.size() - 1) < logs.size()
                            && seconds.get(seconds.size() - 1) < limitSeconds) {
                Pause.of(INTERVAL);
                seconds.add(secondsSince(loading.began()));
                replayed.add((double) loading.replayed());
            }
            restarted.get();
            Map<String, Double> figures = new LinkedHashMap<>();
            figures.put("logs", (double) logs.size());
            figures.put("logs on the stopped bookie", unavailable);
            figures.put("outage s", (double) outageSeconds);
            figures.put("all replayed s", seconds.get(seconds.size() - 1));
            figures.put("failed reads", (double) tap.failedReads() - failedBefore);
            findings.add(name, figures, Map.of("seconds", seconds, "replayed", replayed));
        }
    }

    private double logsOnTheStoppedBookie() throws Exception {
        BookieId stopped = broker.cluster().bookies().get(STOPPED).getBookieId();
        int count = 0;
        for (BrokerLog log : logs) {
            if (broker.client()
                    .getLedgerMetadata(log.ledgers().get(0))
                    .get()
                    .getEnsembleAt(0)
                    .contains(stopped)) {
                count++;
            }
        }
        return count;
    }

    private void startBookie() {
        try {
            broker.cluster().startBookie(STOPPED);
        } catch (Exception failed) {
            throw new CompletionException(failed);
        }
    }

    private static double secondsSince(long began) {
        return (System.nanoTime() - began) / 1e9;
    }
}
