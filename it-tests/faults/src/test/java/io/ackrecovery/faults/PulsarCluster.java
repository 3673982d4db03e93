package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.PluginFiles;
import io.ackrecovery.it.support.RecoveryResource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.meta.MetadataDrivers;
import org.apache.bookkeeper.net.BookieId;
import org.apache.pulsar.PulsarClusterMetadataSetup;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.metadata.bookkeeper.PulsarMetadataClientDriver;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * ZooKeeper, three bookies and two brokers, each a process on a host of its own. A process that ends or hangs is started again within seconds, as by an
 * operator, unless it was stopped with {@link #kill} or {@link #stop}.
 */
final class PulsarCluster implements AutoCloseable {

    static final String ZOOKEEPER = "zookeeper";
    static final List<String> BOOKIES = List.of("bookie-1", "bookie-2", "bookie-3");

    /** A fourth bookie, which only {@link #start} starts. */
    static final String SPARE = "bookie-4";

    static final List<String> BROKERS = List.of("broker-1", "broker-2");
    static final String APPLICATION = "application";
    static final List<String> HOSTS = Stream.of(List.of(ZOOKEEPER), BOOKIES, BROKERS, List.of(APPLICATION))
            .flatMap(List::stream)
            .toList();

    /** What must work again after the last fault does so within this time. */
    static final Duration RECOVERY = Duration.ofMinutes(2);

    /** As in Pulsar's own {@code bookkeeper.conf}. */
    static final String WIRE_PROTOCOL = "useV2WireProtocol=true";

    /** BookKeeper's data integrity check. */
    static final List<String> INTEGRITY_CHECK =
            List.of("dataIntegrityChecking=true", "dataIntegrityStampMissingCookies=true", WIRE_PROTOCOL);

    /** The size of a bookie's disk if the hosts are isolated. */
    private static final int DISK_MEBIBYTES = 768;

    /**
     * What a full disk has left: too little for {@code diskUsageThreshold}, but enough to flush what the bookie has confirmed, for which RocksDB
     * preallocates 141 MiB. A bookie whose flush fails can lose entries.
     */
    private static final long RESERVE_BYTES = 192L << 20;

    /** Time for a process to start on a busy machine. */
    static final Duration START = Duration.ofMinutes(4);

    /** {@code decommissionbookie} sleeps for up to five minutes between its checks. */
    private static final Duration SHELL_COMMAND = Duration.ofMinutes(12);

    private static final String BOOKIE_DRIVER =
            "-Dbookkeeper.metadata.bookie.drivers=org.apache.pulsar.metadata.bookkeeper.PulsarMetadataBookieDriver";
    private static final String CLIENT_DRIVER =
            "-Dbookkeeper.metadata.client.drivers=org.apache.pulsar.metadata.bookkeeper.PulsarMetadataClientDriver";
    private static final String PLUGIN = "/admin/v3/ack-recovery";

    private static final HttpClient HTTP =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();

    private final Path folder;
    private final Hosts hosts;
    private final Map<String, JavaProcess> processes = new ConcurrentHashMap<>();
    private final Map<JavaProcess, ServerDefects> defects = new WeakHashMap<>();
    private final Set<String> stopped = ConcurrentHashMap.newKeySet();
    private final Map<String, String> providers = new ConcurrentHashMap<>();
    private final Map<String, Integer> generations = new ConcurrentHashMap<>();
    private final Map<String, String> idSuffixes = new ConcurrentHashMap<>();
    private final Consumer<String> restarted;
    private final ScheduledExecutorService operator = Executors.newSingleThreadScheduledExecutor();
    private volatile List<String> bookieSettings = List.of();
    private volatile Class<? extends DbLedgerStorage> ledgerStorage = DbLedgerStorage.class;
    private String[] application;
    private long providerChanged;

    /**
     * @param folder for the data and the logs of all processes
     * @param restarted receives which process is started again, and why
     */
    PulsarCluster(Path folder, Consumer<String> restarted) throws Exception {
        this.folder = folder;
        this.restarted = restarted;
        List<String> names = Stream.concat(HOSTS.stream(), Stream.of(SPARE)).toList();
        hosts = new Hosts(names);
        for (String name : names) {
            Files.createDirectories(folder.resolve(name));
        }
    }

    /**
     * Starts all processes, and waits until they are ready.
     *
     * @param provider of pending-ack stores, {@code stock} or {@code ours}
     * @param settings lines of {@code broker.conf} that override the test's own
     */
    void startAll(String provider, PluginFiles plugin, List<String> settings) throws Exception {
        startWith(BOOKIES, 2, provider, plugin, settings);
    }

    /** Like {@link #startAll}, with only these bookies. */
    void startWith(List<String> bookies, int coordinators, String provider, PluginFiles plugin, List<String> settings)
            throws Exception {
        Files.writeString(
                folder.resolve(ZOOKEEPER).resolve("zoo.cfg"), """
                dataDir=data
                clientPort=%d
                clientPortAddress=%s
                tickTime=1000
                maxClientCnxns=0
                admin.enableServer=false
                """.formatted(port(ZOOKEEPER), hosts.address(ZOOKEEPER)));
        launch(ZOOKEEPER);
        operator.scheduleWithFixedDelay(() -> processes.forEach(this::check), 1, 1, TimeUnit.SECONDS);
        awaitPort(ZOOKEEPER);
        PulsarClusterMetadataSetup.main(new String[] {
            "--cluster", "it",
            "--metadata-store", metadataUrl(),
            "--configuration-metadata-store", metadataUrl(),
            "--web-service-url", webUrl(BROKERS.get(0)),
            "--broker-service-url", serviceUrl(),
            "--initial-num-transaction-coordinators", String.valueOf(coordinators)
        });
        for (String bookie : Stream.concat(BOOKIES.stream(), Stream.of(SPARE)).toList()) {
            if (Hosts.ISOLATED) {
                Files.createDirectories(data(bookie));
                Hosts.run(
                        "mount",
                        "-t",
                        "tmpfs",
                        "-o",
                        "size=" + DISK_MEBIBYTES + "m",
                        "tmpfs",
                        data(bookie).toString());
            }
            if (bookies.contains(bookie)) {
                launch(bookie);
            }
        }
        bookies.forEach(this::awaitPort);
        for (String broker : BROKERS) {
            installBroker(broker, settings);
            install(broker, plugin);
            providers.put(broker, provider);
            launch(broker);
        }
        awaitReady();
    }

    private void installBroker(String broker, List<String> settings) throws Exception {
        List<String> lines =
                new ArrayList<>(List.of("""
                bindAddress=%1$s
                advertisedAddress=%1$s
                managedLedgerDefaultEnsembleSize=2
                managedLedgerDefaultWriteQuorum=2
                managedLedgerDefaultAckQuorum=2
                metadataStoreSessionTimeoutMillis=10000
                brokerDeleteInactiveTopicsEnabled=false
                loadBalancerSheddingEnabled=false
                additionalServletDirectory=brokerAdditionalServlet
                additionalServlets=ack-recovery
                """.formatted(hosts.address(broker)).split("\n")));
        lines.addAll(settings);
        Path home = folder.resolve(broker);
        BrokerHome.install(home, metadataUrl(), port(broker), webPort(broker), lines);
        Path conf = home.resolve("conf/broker.conf");
        Files.writeString(
                home.resolve("conf/ours.conf"), Files.readString(conf) + "\n" + """
                        transactionPendingAckStoreProviderClassName=%s
                        transactionMetadataStoreProviderClassName=io.ackrecovery.pulsar.ActorTransactionMetadataStoreProvider
                        transactionBufferProviderClassName=io.ackrecovery.pulsar.ActorTransactionBufferProvider
                        """.formatted(BrokerCluster.OURS));
        Files.writeString(
                home.resolve("conf/stock.conf"),
                Files.readString(conf).replaceAll("(?m)^(additionalServlet|ackRecovery).*\n?", ""));
    }

    /**
     * A bookie that was wiped has another port. Brokers may still take it for the old one, whose session has not ended, and would believe it that the
     * last messages do not exist.
     */
    private int port(String host) {
        return hosts.port(host, host.equals(ZOOKEEPER) ? 2181 : isBookie(host) ? 3180 + generation(host) : 6650);
    }

    private static boolean isBookie(String host) {
        return BOOKIES.contains(host) || host.equals(SPARE);
    }

    String bookieId(String bookie) {
        return bookie + "-" + generation(bookie) + idSuffixes.getOrDefault(bookie, "");
    }

    /** From its next start, the bookie has a new id at its old address. */
    void rename(String bookie) {
        idSuffixes.merge(bookie, "-new", String::concat);
    }

    private int generation(String bookie) {
        return generations.getOrDefault(bookie, 1);
    }

    private int webPort(String server) {
        return hosts.port(server, 8080);
    }

    String metadataUrl() {
        return "zk:" + hosts.address(ZOOKEEPER) + ":" + port(ZOOKEEPER);
    }

    String webUrl(String server) {
        return "http://" + hosts.address(server) + ":" + webPort(server);
    }

    String brokerId(String broker) {
        return hosts.address(broker) + ":" + webPort(broker);
    }

    /** The broker whose service has this URL. */
    String brokerOf(String serviceUrl) {
        return BROKERS.stream()
                .filter(broker -> serviceUrl.contains(hosts.address(broker) + ":" + port(broker)))
                .findFirst()
                .orElseThrow();
    }

    String serviceUrl() {
        return BROKERS.stream()
                .map(broker -> hosts.address(broker) + ":" + port(broker))
                .collect(Collectors.joining(",", "pulsar://", ""));
    }

    String webServiceUrl() {
        return BROKERS.stream().map(this::brokerId).collect(Collectors.joining(",", "http://", ""));
    }

    Hosts hosts() {
        return hosts;
    }

    String provider(String broker) {
        return providers.get(broker);
    }

    /** For the next start of this broker. */
    void use(String broker, String provider) {
        providers.put(broker, provider);
        providerChanged = System.currentTimeMillis();
    }

    /** For the next start of this broker, which must not be running. */
    void install(String broker, PluginFiles plugin) throws IOException {
        plugin.install(folder.resolve(broker));
    }

    /** When the last stock broker ended, in milliseconds since 1970; 0 if there was none. */
    long stockUntil() {
        return providers.containsValue("stock") ? Long.MAX_VALUE : providerChanged;
    }

    /** The folder with the ledgers and the journal of a bookie. */
    private Path data(String bookie) {
        return folder.resolve(bookie).resolve("data");
    }

    /** Starts the application, and again when it ends. */
    void runApplication(String... main) throws IOException {
        application = main;
        start(APPLICATION);
    }

    /** Lets the application end its work. */
    void endApplication() throws Exception {
        JavaProcess process = take(APPLICATION);
        process.closeInput();
        process.awaitExit();
    }

    private synchronized void launch(String name) throws IOException {
        Path home = folder.resolve(name);
        List<String> prefix = hosts.prefix(name);
        JavaProcess process;
        if (name.equals(ZOOKEEPER)) {
            process = JavaProcess.server(home, prefix, "org.apache.zookeeper.server.ZooKeeperServerMain", "zoo.cfg");
        } else if (isBookie(name)) {
            writeBookieConf(name);
            process = JavaProcess.server(
                    home,
                    prefix,
                    BOOKIE_DRIVER,
                    CLIENT_DRIVER,
                    "org.apache.bookkeeper.server.Main",
                    "--conf",
                    "bookkeeper.conf");
        } else if (BROKERS.contains(name)) {
            process = JavaProcess.broker(home, prefix, "conf/" + provider(name) + ".conf");
        } else {
            process = JavaProcess.test(home, prefix, application);
        }
        processes.put(name, process);
    }

    /** The storage class is that of Pulsar's distribution, not BookKeeper's default. */
    private void writeBookieConf(String bookie) throws IOException {
        Files.writeString(folder.resolve(bookie).resolve("bookkeeper.conf"), """
                bookieId=%1$s
                bookiePort=%2$d
                advertisedAddress=%3$s
                listeningInterface=%4$s
                allowLoopback=true
                metadataServiceUri=metadata-store:%5$s
                httpServerEnabled=true
                httpServerClass=org.apache.bookkeeper.http.vertx.VertxHttpServer
                httpServerHost=%3$s
                httpServerPort=%6$d
                statsProviderClass=org.apache.pulsar.broker.stats.prometheus.metrics.PrometheusMetricsProvider
                journalDirectory=%9$s/journal
                ledgerDirectories=%9$s/ledgers
                ledgerStorageClass=%10$s
                dbStorage_writeCacheMaxSizeMb=16
                dbStorage_readAheadCacheMaxSizeMb=16
                journalPreAllocSizeMB=1
                journalMaxSizeMB=16
                logSizeLimit=33554432
                diskCheckInterval=1000
                diskUsageThreshold=%8$s
                diskUsageWarnThreshold=0.65
                minUsableSizeForHighPriorityWrites=%7$d
                minUsableSizeForIndexFileCreation=1000000
                minUsableSizeForEntryLogCreation=1000000
                autoRecoveryDaemonEnabled=true
                auditorPeriodicCheckInterval=0
                %11$s
                """.formatted(
                        bookieId(bookie),
                        port(bookie),
                        hosts.address(bookie),
                        hosts.networkInterface(),
                        metadataUrl(),
                        webPort(bookie),
                        2 * RESERVE_BYTES,
                        // Without isolation, this is the disk of the machine, which may be quite full.
                        Hosts.ISOLATED ? "0.70" : "0.90",
                        data(bookie),
                        ledgerStorage.getName(),
                        String.join("\n", bookieSettings)));
    }

    /** Further lines of {@code bookkeeper.conf}, for the next start of each bookie. */
    void setBookieSettings(List<String> lines) {
        bookieSettings = lines;
    }

    /** Makes {@link #setHanging} possible. Call this before the bookies start. */
    void allowHanging() throws IOException {
        for (String bookie : BOOKIES) {
            HangingStorage.install(folder.resolve(bookie));
        }
        ledgerStorage = HangingStorage.class;
        // Each waiting write keeps the buffer in which it arrived. With 64 KiB each, the bookie runs out of memory.
        setBookieSettings(List.of("byteBufAllocatorSizeMin=1024", "byteBufAllocatorSizeInitial=1024"));
    }

    void setHanging(String bookie, boolean hangs) throws IOException {
        Path file = folder.resolve(bookie).resolve(HangingStorage.HANGS);
        if (hangs) {
            Files.createFile(file);
        } else {
            Files.deleteIfExists(file);
        }
    }

    /** Returns when the bookie has registered its new state. A restart makes it writable. */
    void setReadOnly(String bookie, boolean readOnly) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(webUrl(bookie) + "/api/v1/bookie/state/readonly"))
                .PUT(BodyPublishers.ofString("{\"readOnly\":" + readOnly + "}"))
                .timeout(RECOVERY)
                .build();
        awaitRecovery()
                .untilAsserted(() -> assertThat(
                                HTTP.send(request, BodyHandlers.ofString()).body())
                        .containsIgnoringWhitespaces("\"readOnly\":" + readOnly));
    }

    /** Returns the file that takes the space. Only if the hosts are isolated. */
    Path fillDisk(String bookie) throws IOException, InterruptedException {
        Path filler = data(bookie).resolve("filler");
        long length = Files.getFileStore(data(bookie)).getUsableSpace() - RESERVE_BYTES;
        Hosts.run("fallocate", "--length", Long.toString(length), filler.toString());
        return filler;
    }

    /** The bookie comes back without data, as a new one. */
    void wipe(String bookie) throws IOException, InterruptedException {
        generations.merge(bookie, 2, (current, unused) -> current + 1);
        empty(bookie);
    }

    /** Gives a stopped bookie an empty volume. It keeps its id and its cookie. */
    void empty(String bookie) throws IOException, InterruptedException {
        Hosts.run("sh", "-c", "rm -rf " + data(bookie) + "/*");
    }

    void awaitUnregistered(String bookie) throws Exception {
        BookKeeper client = bookKeeper();
        try {
            BookKeeperAdmin admin = new BookKeeperAdmin(client);
            awaitRecovery().until(() -> !admin.getAvailableBookies().contains(BookieId.parse(bookieId(bookie))));
        } finally {
            client.close();
        }
    }

    /** Gives a stopped bookie empty disks, as an operator does. It keeps its id. */
    void format(String bookie) throws IOException, InterruptedException {
        bookKeeperShell(bookie, "bookieformat", "-nonInteractive", "-force", "-deleteCookie");
    }

    /** Runs {@code bookkeeper shell} on the host of a bookie. It must succeed. Returns its output. */
    String bookKeeperShell(String bookie, String... arguments) throws IOException, InterruptedException {
        String[] main = Stream.concat(
                        Stream.of(
                                BOOKIE_DRIVER,
                                CLIENT_DRIVER,
                                "org.apache.bookkeeper.bookie.BookieShell",
                                "-conf",
                                "../bookkeeper.conf"),
                        Stream.of(arguments))
                .toArray(String[]::new);
        Path home = Files.createDirectories(folder.resolve(bookie).resolve("shell"));
        try (JavaProcess shell = JavaProcess.server(home, hosts.prefix(bookie), main)) {
            Awaitility.await().atMost(SHELL_COMMAND).until(() -> !shell.isAlive());
            assertThat(shell.awaitExit())
                    .as("%s, see %s", List.of(arguments), home)
                    .isZero();
            return shell.newOut();
        }
    }

    /** Stops the process without notice. It stays down until {@link #start}. */
    void kill(String name) throws IOException, InterruptedException {
        end(name, "KILL");
    }

    /** Stops the process in order. It stays down until {@link #start}. */
    void stop(String name) throws IOException, InterruptedException {
        end(name, "TERM");
    }

    private void end(String name, String signal) throws IOException, InterruptedException {
        JavaProcess process = take(name);
        process.signal(signal);
        process.awaitExit();
    }

    /** From now on, the process is not restarted. */
    private synchronized JavaProcess take(String name) {
        stopped.add(name);
        return processes.get(name);
    }

    synchronized void start(String name) throws IOException {
        stopped.remove(name);
        launch(name);
    }

    void startAndAwait(List<String> servers) throws IOException {
        for (String server : servers) {
            start(server);
        }
        awaitReady();
    }

    void signal(String name, String signal) throws IOException, InterruptedException {
        processes.get(name).signal(signal);
    }

    private void check(String name, JavaProcess process) {
        try {
            Optional<String> reason = !process.isAlive() || isClosed(name)
                    ? Optional.of("has ended")
                    : defects.computeIfAbsent(process, unused -> new ServerDefects())
                            .check(process.newOut(), Instant.now());
            if (reason.isPresent()) {
                restart(name, process, reason.get());
            }
        } catch (IOException failed) {
            failed.printStackTrace();
        }
    }

    private synchronized void restart(String name, JavaProcess process, String reason) throws IOException {
        if (!stopped.contains(name) && processes.get(name) == process) {
            restarted.accept(name + " " + reason);
            process.close();
            launch(name);
        }
    }

    /** A bookie that cannot start, for example because its disk is full, closes, but its process stays. */
    private boolean isClosed(String name) {
        return isBookie(name) && readiness(name) == 503;
    }

    /** Waits until all servers answer that were not stopped. */
    void awaitReady() {
        Awaitility.await()
                .atMost(START)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() ->
                        firstNotReady().ifPresent(server -> fail("%s is not ready, see %s", server, log(server))));
    }

    private Optional<String> firstNotReady() {
        return listens(ZOOKEEPER)
                ? processes.keySet().stream()
                        .filter(server -> (isBookie(server) || BROKERS.contains(server)) && !stopped.contains(server))
                        .filter(server -> readiness(server) != 200)
                        .findFirst()
                : Optional.of(ZOOKEEPER);
    }

    /** Waits for something that may fail until the cluster has recovered. */
    static ConditionFactory awaitRecovery() {
        return Awaitility.await()
                .atMost(RECOVERY)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions();
    }

    /** Repeats a request until it succeeds, for at most {@link #RECOVERY}. */
    static <T> T retry(Callable<T> request) {
        return awaitRecovery().until(request, result -> true);
    }

    void awaitPort(String host) {
        Awaitility.await().atMost(START).pollInterval(Duration.ofMillis(200)).until(() -> listens(host));
    }

    private boolean listens(String host) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(hosts.address(host), port(host)), 1_000);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    /** The status of the response to a health check, or 0 without one. */
    private int readiness(String server) {
        String check = isBookie(server) ? "/api/v1/bookie/is_ready" : "/admin/v2/brokers/ready";
        return get(server, check)
                .thenApply(HttpResponse::statusCode)
                .exceptionally(notYet -> 0)
                .join();
    }

    /** Fails if the server does not answer within a second. */
    CompletableFuture<HttpResponse<String>> get(String server, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(webUrl(server) + path))
                .timeout(Duration.ofSeconds(1))
                .build();
        return HTTP.sendAsync(request, BodyHandlers.ofString());
    }

    /** Sends a GET to the plug-in's API. */
    HttpResponse<String> api(String broker, String path) throws IOException, InterruptedException {
        return HTTP.send(apiRequest(broker, path).build(), BodyHandlers.ofString());
    }

    /** Sends a POST to the plug-in's API. */
    HttpResponse<String> api(String broker, String path, String body) throws IOException, InterruptedException {
        return HTTP.send(
                apiRequest(broker, path).POST(BodyPublishers.ofString(body)).build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder apiRequest(String broker, String path) {
        return HttpRequest.newBuilder(URI.create(webUrl(broker) + PLUGIN + "/api/v1/" + path))
                .timeout(RECOVERY);
    }

    RecoveryResource recovery(String broker, String log) {
        return new RecoveryResource(webUrl(broker) + PLUGIN, log);
    }

    /** A new client for all brokers. */
    PulsarAdmin admin() throws PulsarClientException {
        return PulsarAdmin.builder()
                .serviceHttpUrl(webServiceUrl())
                .readTimeout(30, TimeUnit.SECONDS)
                .build();
    }

    /** A new client. */
    BookKeeper bookKeeper() {
        MetadataDrivers.registerClientDriver("metadata-store", PulsarMetadataClientDriver.class);
        ClientConfiguration conf = new ClientConfiguration();
        conf.setMetadataServiceUri("metadata-store:" + metadataUrl());
        return retry(() -> new BookKeeper(conf));
    }

    void deleteLedger(long ledger) throws Exception {
        BookKeeper bookKeeper = bookKeeper();
        try {
            bookKeeper.deleteLedger(ledger);
        } finally {
            bookKeeper.close();
        }
    }

    /** The output of a server, with all its starts. */
    Path log(String server) {
        return folder.resolve(server).resolve("out");
    }

    /** The caller closes the stream. A process that was killed can have left half a character. */
    Stream<String> logLines(String server) throws IOException {
        return Files.lines(log(server), StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() {
        operator.shutdownNow();
        processes.values().forEach(JavaProcess::close);
    }
}
