package io.ackrecovery.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.cli.AckRecovery;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LocalZooKeeper;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.File;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.commons.io.FileUtils;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.protocol.Commands;
import org.apache.pulsar.common.protocol.Commands.ChecksumType;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry.TransactionMetadataOp;
import org.awaitility.Awaitility;

/**
 * Measures time and memory of {@code audit}, in a new JVM each time, while a namespace grows. One transaction is open
 * in each topic and its nine subscriptions. The coordinator does not have every tenth of them.
 *
 * <p>There are four bookies, and the ledgers stay open as in a running broker. The time is also measured with one bookie
 * stopped.
 */
final class AuditBenchmark {

    private static final int LOGS_PER_TOPIC = 10;
    private static final int TOPICS_PER_HANGING = 10;
    private static final int ENDED_PER_LOG = 5;
    private static final int WRITERS = 16;
    private static final String FIGURE = "figure ";

    private final ManagedLedgerFactoryImpl factory;
    private final ManagedLedgerConfig config;
    private final ManagedLedger coordinator;
    private int topics;

    private AuditBenchmark(EmbeddedBookKeeper bookKeeper) throws Exception {
        factory = bookKeeper.newManagedLedgerFactory(bookKeeper.newClient());
        config = bookKeeper.config(50_000).setEnsembleSize(3);
        coordinator = open(LogKind.logOfCoordinator(0));
    }

    static void run(Options options) throws Exception {
        Findings findings = new Findings(options);
        System.setProperty("zookeeper.forceSync", "no");
        try (LocalZooKeeper zooKeeper = new LocalZooKeeper();
                EmbeddedBookKeeper bookKeeper = EmbeddedBookKeeper.builder()
                        .bookies(4)
                        .metadataUrl(zooKeeper.url("/audit"))
                        .start()) {
            AuditBenchmark benchmark = new AuditBenchmark(bookKeeper);
            for (String logs : options.text("--logs", "1000,5500,10000").split(",")) {
                benchmark.growTo(Integer.parseInt(logs) / LOGS_PER_TOPIC);
                Map<String, Double> figures = new LinkedHashMap<>();
                benchmark.measure(zooKeeper.url("/audit"), "time", figures);
                benchmark.measure(zooKeeper.url("/audit"), "heap", figures);
                bookKeeper.stopBookie(0);
                Map<String, Double> degraded = new LinkedHashMap<>();
                benchmark.measure(zooKeeper.url("/audit"), "time", degraded);
                bookKeeper.startBookie(0);
                degraded.forEach((name, value) -> figures.put(name + ", one bookie down", value));
                findings.add("audit of %,d logs".formatted(benchmark.topics * LOGS_PER_TOPIC), figures);
            }
        }
        findings.write();
    }

    /** Writes this many logs to the namespace t/n, and returns the seconds of their audit. */
    static double writeAndAudit(EmbeddedBookKeeper bookKeeper, String metadata, int logs) throws Exception {
        AuditBenchmark benchmark = new AuditBenchmark(bookKeeper);
        benchmark.growTo(logs / LOGS_PER_TOPIC);
        Map<String, Double> figures = new LinkedHashMap<>();
        benchmark.measure(metadata, "time", figures);
        return figures.get("s");
    }

    private void growTo(int count) throws Exception {
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
        try {
            List<Future<?>> written = new ArrayList<>();
            while (topics < count) {
                int number = ++topics;
                written.add(writers.submit(() -> {
                    write(number);
                    return null;
                }));
            }
            for (Future<?> topic : written) {
                topic.get();
            }
        } finally {
            writers.shutdownNow();
        }
    }

    private void write(int number) throws Exception {
        long now = System.currentTimeMillis();
        if (number % TOPICS_PER_HANGING != 0) {
            coordinator.addEntry(new TransactionMetadataEntry()
                    .setMetadataOp(TransactionMetadataOp.NEW)
                    .setTxnidMostBits(0)
                    .setTxnidLeastBits(number)
                    .setLastModificationTime(now)
                    .setTimeoutMs(Duration.ofDays(1).toMillis())
                    .toByteArray());
        }
        String name = "t/n/topic" + number;
        ManagedLedger topic = factory.open(TopicNames.managedLedgerOf(name), config);
        topic.setProperty(BufferSnapshots.HAD_TRANSACTIONS, "true");
        MessageMetadata metadata = new MessageMetadata()
                .setProducerName("p")
                .setSequenceId(0)
                .setPublishTime(now)
                .setTxnidMostBits(0)
                .setTxnidLeastBits(number);
        ByteBuf message = Commands.serializeMetadataAndPayload(ChecksumType.Crc32c, metadata, Unpooled.EMPTY_BUFFER);
        long ledger = topic.addEntry(ByteBufUtil.getBytes(message)).getLedgerId();
        message.release();
        for (int i = 1; i < LOGS_PER_TOPIC; i++) {
            topic.openCursor("s" + i, InitialPosition.Earliest);
            ManagedLedger log = open(LogNaming.ENCODED.log(name, "s" + i));
            SubscriptionLogs.addAll(log, records(number, ledger).stream().map(PendingAckRecordFormat::encode));
        }
    }

    private static List<PendingAckRecord> records(int open, long ledger) {
        List<AckedPosition> first = List.of(new AckedPosition(ledger, 0));
        List<PendingAckRecord> records = new ArrayList<>();
        for (int i = 0; i < ENDED_PER_LOG; i++) {
            records.add(new PendingAckRecord.IndividualAck(new TxnId(1, i), first));
            records.add(new PendingAckRecord.Abort(new TxnId(1, i), AckType.INDIVIDUAL));
        }
        records.add(new PendingAckRecord.IndividualAck(new TxnId(0, open), first));
        return records;
    }

    private ManagedLedger open(String name) throws Exception {
        ManagedLedger log = factory.open(name, config);
        log.openCursor(LogKind.of(name).cursor(), InitialPosition.Earliest);
        return log;
    }

    private void measure(String metadata, String what, Map<String, Double> figures) throws Exception {
        Path folder = Files.createTempDirectory("audit-benchmark");
        // The child has another working directory.
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(part -> Path.of(part).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
        // The heap and collector of bin/ack-recovery.
        try (JavaProcess child = JavaProcess.test(
                folder,
                List.of(),
                "-Xms64m",
                "-Xmx1g",
                "-XX:+UseG1GC",
                "-cp",
                classPath,
                Benchmarks.class.getName(),
                "audit-child",
                "--metadata",
                metadata,
                "--measure",
                what,
                "--topics",
                String.valueOf(topics))) {
            Awaitility.await().atMost(Duration.ofMinutes(30)).until(() -> !child.isAlive());
            assertThat(child.awaitExit()).as("%s", child.err()).isZero();
            child.out().stream()
                    .filter(line -> line.startsWith(FIGURE))
                    .map(line -> line.substring(FIGURE.length()).split("="))
                    .forEach(figure -> figures.put(figure[0], Double.valueOf(figure[1])));
        } finally {
            FileUtils.deleteDirectory(folder.toFile());
        }
    }

    /** Collections distort the time, so a run measures either time or heap. */
    static void child(Options options) throws Exception {
        boolean heap = options.text("--measure", "").equals("heap");
        AtomicLong peak = new AtomicLong();
        Runnable sample = heap ? () -> peak.accumulateAndGet(LiveHeap.used(), Math::max) : () -> {};
        Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(sample, 1, 1, TimeUnit.SECONDS);
        Path document = Path.of("audit.json");
        PrintStream console = System.out;
        System.setOut(new PrintStream(Files.newOutputStream(document), false, StandardCharsets.UTF_8) {
            private boolean sampled;

            @Override
            public void write(byte[] bytes, int offset, int length) {
                if (!sampled) {
                    // The report and its text are both in memory now.
                    sample.run();
                    sampled = true;
                }
                super.write(bytes, offset, length);
            }
        });
        int code = AckRecovery.run(
                "audit",
                "--output=json",
                "--confirm-after=0s",
                "--connect-timeout=1m",
                "--metadata-url=" + options.text("--metadata", ""));
        if (heap) {
            console.println(FIGURE + "live heap MiB=" + peak.get() / (double) (1 << 20));
        } else {
            console.println(FIGURE + "s=" + ManagementFactory.getRuntimeMXBean().getUptime() / 1e3);
            console.println(FIGURE + "CPU s="
                    + ProcessHandle.current()
                                    .info()
                                    .totalCpuDuration()
                                    .orElseThrow()
                                    .toMillis()
                            / 1e3);
        }
        assertThat(code).isZero();
        int topics = options.number("--topics", 0);
        JsonNode audit = AuditDocument.of(Files.readAllLines(document)).root();
        assertThat(audit.get("loads").asInt()).isEqualTo(topics * LOGS_PER_TOPIC + 1);
        assertThat(audit.at("/hanging/transactions"))
                .hasSize(topics / TOPICS_PER_HANGING)
                .allSatisfy(found -> assertThat(found.get("participants")).hasSize(LOGS_PER_TOPIC));
    }
}
