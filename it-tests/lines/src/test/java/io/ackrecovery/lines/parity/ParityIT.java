package io.ackrecovery.lines.parity;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.commons.io.FileUtils;
import org.apache.commons.lang3.StringUtils;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.common.util.FieldParser;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A stock broker writes logs and topics. A stock broker and one with the plug-in each load a copy, and must end up with
 * equal {@link Fields}. After equal traffic, they must also have stored and delivered the same.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("I12")
@Tag("short")
class ParityIT {

    private static final String FAILURE = "failure";
    private static final List<Long> COORDINATORS = List.of(1L, 2L);

    @TempDir
    static Path folder;

    private static long lastStoredLedger;

    /** By the name of the case. */
    private static Map<String, Map<String, String>> stock;

    @BeforeAll
    static void writeAndLoadWithStock() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(1, folder.resolve("data"));
                RunningBroker broker = cluster.run(BrokerCluster.STOCK, ParityIT::configure)) {
            for (TopicCase each : TopicCase.all()) {
                ParityTopic topic = each.in(broker, 1_000_000);
                each.write().run(topic);
                broker.unload(topic.name);
            }
            for (long id : COORDINATORS) {
                new ParityCoordinator(broker.broker(), id).write(id == 2);
            }
            lastStoredLedger = broker.broker()
                    .getBookKeeperClient()
                    .createLedger(1, 1, BookKeeper.DigestType.CRC32, new byte[0])
                    .getId();
        }
        Files.move(folder.resolve("data"), folder.resolve("written"));
        stock = observe(BrokerCluster.STOCK, false);
        assertThat(stock)
                .allSatisfy(
                        (name, seen) -> assertThat(seen.get(FAILURE)).as(name).isNull());
        assertThat(stock.get("slow-message")).containsEntry("store.maxIndexLag", "1500");
        assertThat(stock.get("old-snapshot")).containsEntry("buffer.changeMaxReadPositionCount", "2");
    }

    @ParameterizedTest(name = "replay only: {0}")
    @ValueSource(booleans = {false, true})
    void thePluginLeavesTheBrokerAsStockDoes(boolean replayOnly) throws Exception {
        List<String> differences = new ArrayList<>();
        observe(BrokerCluster.OURS, replayOnly)
                .forEach((name, ours) -> differences.addAll(
                        ours.containsKey(FAILURE)
                                ? List.of(name + " " + ours.get(FAILURE))
                                : Differences.between(name, stock.get(name), ours)));

        assertThat(differences)
                .withFailMessage(() -> "Differences from stock:\n" + String.join("\n", differences))
                .isEmpty();
    }

    /** The line's defaults, except that no timer changes the state while the test reads it. */
    private static void configure(ServiceConfiguration conf) {
        BrokerCluster.useDefaults(conf);
        BrokerCluster.keepMessages(conf);
        // Only Pulsar 5.0 has this setting.
        FieldParser.update(Map.of("enableShadowTopics", "true"), conf);
        conf.setTransactionBufferSnapshotMinTimeInMillis(3_600_000);
        conf.setManagedLedgerCursorPositionFlushSeconds(3_600);
        conf.setStatsUpdateInitialDelayInSecs(3_600);
        conf.setRetentionCheckIntervalInSeconds(3_600);
        conf.setBacklogQuotaCheckEnabled(false);
        conf.setBrokerDeleteInactiveTopicsEnabled(false);
        conf.getProperties().setProperty("ackRecoverySupervisorHousekeepingInterval", "1d");
    }

    private static Map<String, Map<String, String>> observe(String provider, boolean replayOnly) throws Exception {
        // A bookie accepts its data only under the same path.
        Path data = folder.resolve("data");
        FileUtils.deleteDirectory(data.toFile());
        FileUtils.copyDirectory(folder.resolve("written").toFile(), data.toFile());
        Map<String, Map<String, String>> seen = new LinkedHashMap<>();
        try (BrokerCluster cluster = new BrokerCluster(1, data);
                RunningBroker broker = cluster.run(provider, conf -> {
                    configure(conf);
                    conf.getProperties().setProperty("ackRecoveryBrokerReplayOnly", "" + replayOnly);
                })) {
            for (long id : COORDINATORS) {
                seen.put("coordinator-" + id, orFailure(() -> observe(new ParityCoordinator(broker.broker(), id))));
            }
            for (TopicCase each : TopicCase.all()) {
                seen.put(each.name(), orFailure(() -> observe(each, each.in(broker, 2_000_000))));
            }
        }
        return seen;
    }

    private static Map<String, String> observe(ParityCoordinator coordinator) throws Exception {
        coordinator.load();
        Map<String, String> seen = whenSteady(coordinator::readInto);
        seen.put("coordinator.nextTimeout", "" + coordinator.nextTimeout());
        coordinator.traffic();
        seen.put("stored.logEntries", entries(coordinator.cursor()));
        return seen;
    }

    private static Map<String, String> observe(TopicCase each, ParityTopic topic) throws Exception {
        each.load().run(topic);
        topic.awaitReplays();
        assertThat(topic.buffer().getTransactionBufferFuture()).isCompleted();
        Map<String, String> seen = whenSteady(topic::readInto);
        each.traffic().run(topic);
        topic.runSnapshotTimer();
        seen.put("stored.messages", "" + topic.ledger().getNumberOfEntries());
        topic.ledger().getProperties().forEach((key, value) -> seen.put("stored.properties." + key, value));
        seen.put(
                "buffer.entriesHeldBack", "" + topic.entriesAfter(topic.buffer().getMaxReadPosition()));
        seen.put("stored.entriesAfterSnapshot", "" + topic.entriesAfterSnapshot());
        topic.store()
                .ifPresent(
                        store -> seen.put("stored.logEntries", entries((ManagedCursor) Fields.get(store, "cursor"))));
        assertThat(topic.receive(each.delivered().size())).isEqualTo(each.delivered());
        return seen;
    }

    private static String entries(ManagedCursor log) {
        ParityTopic.persist(log);
        return "" + log.getNumberOfEntriesInBacklog(true);
    }

    /** Pulsar sets some fields after it has completed the future of a replay or write. */
    private static Map<String, String> whenSteady(Consumer<Fields> read) {
        AtomicReference<Map<String, String>> last = new AtomicReference<>();
        Pause.until(() -> {
            Fields fields = new Fields(lastStoredLedger);
            read.accept(fields);
            return fields.values().equals(last.getAndSet(fields.values()));
        });
        return last.get();
    }

    /** One case that fails must not hide the differences of the others. */
    private static Map<String, String> orFailure(Callable<Map<String, String>> observation) {
        try {
            return observation.call();
        } catch (Exception | AssertionError failed) {
            return Map.of(FAILURE, StringUtils.abbreviate(ExceptionUtils.getStackTrace(failed), 1_000));
        }
    }
}
