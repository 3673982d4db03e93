package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Attempts;
import io.ackrecovery.it.support.BookieTap;
import io.ackrecovery.it.support.Bookies;
import io.ackrecovery.it.support.LocalZooKeeper;
import io.ackrecovery.it.support.NodeEvents;
import io.ackrecovery.it.support.NodeEvents.Kind;
import io.ackrecovery.it.support.NodeProcesses;
import io.ackrecovery.it.support.Pause;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes recover logs from the same bookies. For a larger run use {@code -Dcluster.stores=3000 -Dcluster.outage=60}.
 */
@Tag("long")
class ClusterIT {
    private static final int LOG_COUNT = Integer.getInteger("cluster.stores", 90);
    private static final Duration OUTAGE = Duration.ofSeconds(Integer.getInteger("cluster.outage", 6));
    /** Low enough that recoveries have to wait for permits. */
    private static final int CAP = LOG_COUNT < 1_000 ? 12 : 50;
    /** Requests of a call that has ended may still reach the bookies for this long, for example those of a killed process. */
    private static final long LATE_REQUEST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final String SETTINGS = """
            ack-recovery.cluster {
              max-attempts = %d, max-retries-per-second = 100, lease-term = 3s, attempt-limit = 8s
            }
            ack-recovery.store.max-batch-entries = 4
            """.formatted(CAP);

    @TempDir
    private Path folder;

    private LocalZooKeeper zooKeeper;
    private Bookies bookies;
    private NodeProcesses nodes;
    private BookieTap tap;
    private final List<List<String>> logs = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    private final Map<Integer, Long> ends = new HashMap<>();

    @BeforeEach
    void start() throws Exception {
        zooKeeper = new LocalZooKeeper();
        bookies = new Bookies(zooKeeper.url("/cluster"));
        tap = new BookieTap(bookies.client());
        nodes = new NodeProcesses(folder, zooKeeper.url("/cluster"), SETTINGS, 3);
        List<String> written = write();
        for (int i = 0; i < LOG_COUNT; i++) {
            logs.get(i % 3).add(written.get(i));
        }
        for (int i = 0; i < 3; i++) {
            nodes.awaitMembers(i, 3);
        }
        tap.on(bookies.bookKeeper());
    }

    @AfterEach
    void stop() throws Exception {
        if (nodes != null) {
            nodes.close();
        }
        bookies.close();
        zooKeeper.close();
    }

    @Test
    void anOutageCausesFewAttemptsAndNoPeakAfterwards() throws Exception {
        long detected = beginOutage();
        Pause.of(OUTAGE);
        long over = endOutage();
        awaitRecovered();

        assertNoViolations("outage", detected, over);
        assertThat(nodes.events().count(Kind.FAILED, detected, over)).isLessThanOrEqualTo(40);
        assertThat(nodes.attempts(ends).maxConcurrent()).isGreaterThanOrEqualTo(CAP / 2);
        if (LOG_COUNT >= 1_000) {
            List<Integer> rates =
                    perSecond(nodes.events(), over).values().stream().sorted().toList();
            assertThat(rates.get(rates.size() - 1)).isLessThan(3 * rates.get(rates.size() / 2));
        }
    }

    @Test
    void recoveryContinuesWhenTheGovernorIsKilledDuringAnOutage() throws Exception {
        long detected = beginOutage();
        killGovernor();
        Pause.of(OUTAGE);
        long over = endOutage();
        awaitRecovered();

        assertNoViolations("governor killed during the outage", detected, over);
        awaitNewGovernor();
    }

    @Test
    void recoveryContinuesWhenTheGovernorIsKilledAfterAnOutage() throws Exception {
        long detected = beginOutage();
        Pause.of(OUTAGE);
        long over = endOutage();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> nodes.events().recovered() >= 3);
        killGovernor();
        awaitRecovered();

        assertNoViolations("governor killed after the outage", detected, over);
        awaitNewGovernor();
    }

    @Test
    void recoveryContinuesDuringARollingRestart() throws Exception {
        long began = System.nanoTime();
        recoverAll();
        for (int node = 0; node < 3; node++) {
            nodes.leave(node);
            ends.put(node, System.nanoTime());
            List<String> left = unrecovered(node);
            nodes.restart(node);
            nodes.recover(node, left);
            nodes.awaitMembers((node + 1) % 3, 3);
        }
        awaitRecovered();

        assertNoViolations("rolling restart", began, began);
    }

    /**
     * Simulates a machine that freezes: the process is suspended and removed from the cluster, then resumes and finds another governor. On a busy
     * machine, the attempts that were suspended are counted next to those that have replaced them.
     */
    @Test
    @Tag("weekly")
    void recoveryContinuesWhenTheGovernorFreezes() throws Exception {
        long began = System.nanoTime();
        recoverAll();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> nodes.events().recovered() > 10);
        nodes.signal(0, "STOP");
        nodes.awaitMembers(1, 2);
        Pause.of(Duration.ofSeconds(5));
        nodes.signal(0, "CONT");
        nodes.awaitMembers(1, 3);
        awaitRecovered();

        assertNoViolations("governor frozen", began, began);
    }

    private List<String> write() throws Exception {
        ExecutorService writers = Executors.newFixedThreadPool(8);
        try {
            List<Future<String>> written = writers.invokeAll(
                    Collections.nCopies(LOG_COUNT, () -> bookies.write(20, 20).log()));
            List<String> names = new ArrayList<>();
            for (Future<String> log : written) {
                names.add(log.get());
            }
            return names;
        } finally {
            writers.shutdown();
        }
    }

    private void recoverAll() throws Exception {
        for (int i = 0; i < 3; i++) {
            nodes.recover(i, logs.get(i));
        }
    }

    /** Returns when each node has detected the outage, each log has been tried, and no attempt has failed for a second. */
    private long beginOutage() throws Exception {
        bookies.bookKeeper().stopAllBookies();
        recoverAll();
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> {
            NodeEvents events = nodes.events();
            long now = System.nanoTime();
            return events.count(Kind.OUTAGE, 0, now) >= 3
                    && events.logs(Kind.FAILED).size() == LOG_COUNT
                    && events.count(Kind.FAILED, now - TimeUnit.SECONDS.toNanos(1), now) <= 1;
        });
        return System.nanoTime();
    }

    private long endOutage() throws Exception {
        tap.startAllBookies(bookies.bookKeeper());
        return System.nanoTime();
    }

    /** Kills the first node, which created the cluster and has the governor. The second node takes over its recoveries. */
    private void killGovernor() throws Exception {
        nodes.kill(0);
        ends.put(0, System.nanoTime());
        nodes.recover(1, unrecovered(0));
    }

    private List<String> unrecovered(int node) throws Exception {
        List<String> left = new ArrayList<>(logs.get(node));
        left.removeAll(nodes.events().logs(Kind.RECOVERED));
        return left;
    }

    private void awaitRecovered() {
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> nodes.events().recovered() == LOG_COUNT);
    }

    private void assertNoViolations(String what, long detected, long over) throws Exception {
        NodeEvents events = nodes.events();
        Attempts attempts = nodes.attempts(ends);
        List<BookieTap.Request> requests = tap.requests();
        Attempts seen = attempts.seenIn(requests);
        Attempts calls = nodes.calls(ends);
        List<BookieTap.Request> unmatched = calls.unmatched(requests, LATE_REQUEST_NANOS);
        System.out.printf(
                "cluster, %s: failed attempts before detection %d, during the outage %d, after it %d; concurrent at most %d;"
                        + " %d requests at the bookies, %d of them without a call; attempts seen there %d, concurrent at most %d;"
                        + " recoveries per second after the outage %s%n",
                what,
                events.count(Kind.FAILED, 0, detected),
                events.count(Kind.FAILED, detected, over),
                events.count(Kind.FAILED, over, Long.MAX_VALUE),
                attempts.maxConcurrent(),
                requests.size(),
                unmatched.size(),
                seen.count(),
                seen.maxConcurrent(),
                perSecond(events, over));
        assertThat(attempts.maxConcurrent()).as("first attempts and retries").isLessThanOrEqualTo(2 * CAP);
        // Every request at the bookies belongs to an attempt counted above. The last call of a stalled attempt
        // continues after its end.
        assertThat(unmatched).as("requests without a call").isEmpty();
        assertThat(calls.begunOutside(attempts)).as("calls without an attempt").isEmpty();
        assertThat(seen.count()).isGreaterThan(LOG_COUNT * 9 / 10);
        assertThat(attempts.withConcurrentAttempts()).isEmpty();
        assertThat(events.count(Kind.VIOLATION, 0, Long.MAX_VALUE)).isZero();
    }

    private void awaitNewGovernor() throws Exception {
        long killed = ends.get(0);
        Pause.until(() -> nodes.events().first(Kind.GOVERNOR, killed) != null);
        NodeEvents.Event next = nodes.events().first(Kind.GOVERNOR, killed);
        System.out.printf("cluster: new governor %d ms after the kill%n", (next.at() - killed) / 1_000_000);
        assertThat(Duration.ofNanos(next.at() - killed)).isLessThan(Duration.ofSeconds(15));
    }

    private static Map<Long, Integer> perSecond(NodeEvents events, long from) {
        Map<Long, Integer> perSecond = new TreeMap<>();
        events.all().stream()
                .filter(event -> event.kind() == Kind.RECOVERED)
                .forEach(event -> perSecond.merge((event.at() - from) / 1_000_000_000, 1, Integer::sum));
        return perSecond;
    }
}
