package io.ackrecovery.lines;

import io.ackrecovery.faults.BookieContainer;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.bookkeeper.net.BookieId;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** A bookie process with two volumes and the chart's memory, which is restarted at once whenever it exits. */
final class BookiePod implements AutoCloseable {

    static final String JOURNAL = "journal";
    static final String LEDGERS = "ledgers";

    /** As in Pulsar's scripts. BookKeeper cannot make an id of an IPv6 address. */
    private static final String IPV4 = "-Djava.net.preferIPv4Stack=true";

    private static final String[] JVM = {IPV4, "-Xmx256m", "-XX:MaxDirectMemorySize=256m", "-XX:+ExitOnOutOfMemoryError"
    };

    private final Path home;
    private final String metadataUri;
    private final int port = FreePort.take();
    private final ScheduledExecutorService kubelet = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> restarts;
    private final StringBuilder unread = new StringBuilder();
    private List<String> insteadOfValues = List.of();
    private JavaProcess process;
    private boolean isStopped;

    BookiePod(Path home, String metadataUri) throws IOException {
        this.home = Files.createDirectories(home);
        this.metadataUri = metadataUri;
        process = launch();
        restarts = kubelet.scheduleWithFixedDelay(this::restartIfEnded, 0, 100, TimeUnit.MILLISECONDS);
    }

    BookieId id() {
        return BookieId.parse("127.0.0.1:" + port);
    }

    /** Autorecovery is off, as in the chart's bookies. So only the command under test restores copies. */
    private JavaProcess launch() throws IOException {
        Files.writeString(home.resolve("bookkeeper.conf"), """
                bookiePort=%1$d
                advertisedAddress=127.0.0.1
                listeningInterface=lo
                allowLoopback=true
                metadataServiceUri=%2$s
                zkTimeout=30000
                journalDirectories=%3$s/journal
                ledgerDirectories=%3$s/ledgers
                ledgerStorageClass=org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage
                flushInterval=60000
                journalMaxBackups=0
                rereplicationEntryBatchSize=100
                useV2WireProtocol=true
                autoRecoveryDaemonEnabled=false
                %4$s
                """.formatted(
                        port, metadataUri, home, String.join("\n", insteadOfValues)));
        return insteadOfValues.isEmpty()
                ? BookieContainer.start(home, List.of(), JVM)
                : JavaProcess.server(
                        home, List.of(), IPV4, "org.apache.bookkeeper.server.Main", "--conf", "bookkeeper.conf");
    }

    private synchronized void restartIfEnded() {
        try {
            if (!isStopped && !process.isAlive()) {
                unread.append(process.newOut());
                process = launch();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** It stays down until {@link #start}. */
    synchronized void kill() throws IOException, InterruptedException {
        isStopped = true;
        process.close();
        process.awaitExit();
    }

    /** Like {@link #kill}, but the bookie flushes its entries and ends its registration. */
    synchronized void stop() throws IOException, InterruptedException {
        isStopped = true;
        process.signal("TERM");
        process.awaitExit();
    }

    /** With lines of {@code bookkeeper.conf}, it runs without the shipped values. */
    synchronized void start(String... settings) throws IOException {
        insteadOfValues = List.of(settings);
        isStopped = false;
        unread.setLength(0);
        process = launch();
    }

    /** Gives a stopped pod empty volumes, and returns the folder with the old ones. */
    Path detach(String... volumes) throws IOException {
        Path detached = Files.createTempDirectory(home, "detached");
        for (String volume : volumes) {
            Files.move(home.resolve(volume), detached.resolve(volume));
            Files.createDirectory(home.resolve(volume));
        }
        return detached;
    }

    void attach(Path detached) throws IOException {
        detach(JOURNAL, LEDGERS);
        for (String volume : List.of(JOURNAL, LEDGERS)) {
            Files.delete(home.resolve(volume));
            Files.move(detached.resolve(volume), home.resolve(volume));
        }
    }

    boolean isStamped() {
        return Stream.of(JOURNAL, LEDGERS).allMatch(volume -> Files.exists(home.resolve(volume + "/current/VERSION")));
    }

    void awaitRunning() {
        awaitLog("Started component");
    }

    /** Waits for a match in what was logged since {@link #start} or the last such wait. */
    void awaitLog(String regex) {
        Pattern pattern = Pattern.compile(regex);
        await().alias(regex + " in " + home.resolve("out")).until(() -> hasLogged(pattern));
    }

    private synchronized boolean hasLogged(Pattern pattern) throws IOException {
        boolean found = pattern.matcher(unread.append(process.newOut())).find();
        unread.delete(0, unread.lastIndexOf("\n") + 1);
        return found;
    }

    static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(10)).pollInterval(Duration.ofMillis(20));
    }

    @Override
    public synchronized void close() {
        isStopped = true;
        restarts.cancel(false);
        kubelet.shutdown();
        process.close();
    }
}
