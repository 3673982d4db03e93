package io.ackrecovery.lines.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.PluginFiles;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RepairResource;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.KeyedTopic;
import io.ackrecovery.lines.fixtures.LogsOnLostDisks;
import io.ackrecovery.lines.fixtures.LogsOnLostDisks.Log;
import io.ackrecovery.lines.fixtures.LostDisks;
import io.ackrecovery.lines.fixtures.LostDisks.Loss;
import io.ackrecovery.lines.fixtures.Table;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An earlier release skips, decides and repairs after lost disks. After an upgrade, the application must get what it gets
 * after a restart of that release. The property names the folders of {@code .ci/releases.sh}, separated by commas.
 */
@EnabledIfSystemProperty(named = "ackrecovery.it.releases", matches = ".+")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class DamagedUpgradeIT {

    private static final String REPAIRED = "public/large";

    /** Its compactor has lost its pointer, which the repair of 1.3.0 restores. */
    private static final String TABLE = "persistent://" + REPAIRED + "/table";

    private final int port = FreePort.take();
    private final int webPort = FreePort.take();
    private final String api = "http://127.0.0.1:" + webPort + "/admin/v3/ack-recovery";
    private final List<Log> subscriptions = new ArrayList<>();
    private final List<Log> topics = new ArrayList<>();
    private final List<Log> coordinators = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path home;

    @AutoClose
    private LostDisks disks;

    @AutoClose
    private PulsarAdmin admin;

    @AutoClose
    private JavaProcess broker;

    @AutoClose
    private PulsarClient plain;

    private LogsOnLostDisks logs;

    static String[] releases() {
        return System.getProperty("ackrecovery.it.releases").split(",", -1);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void everyLogLoadsAndDeliversWhatItDidBefore(Path folder) throws Exception {
        PluginFiles released = PluginFiles.released(folder);
        loseDisks();
        restartWith(released);
        mend(released.jar().toString().endsWith("-1.1.0.jar"));
        restartWith(released);
        Map<String, Object> before = observe();

        restartWith(PluginFiles.current());
        assertThat(observe()).containsExactlyEntriesOf(before);
        restartWith(PluginFiles.current());
        assertThat(observe()).containsExactlyEntriesOf(before);

        try (TransactionClient client = connect()) {
            for (Log topic : topics) {
                client.end(logs.openIn(topic).get(0), true);
                assertThat(logs.tailOf(topic, client, admin)).as("%s", topic).containsExactly(0, 1, 2, 3, 4);
            }
        }
    }

    private void loseDisks() throws Exception {
        disks = new LostDisks();
        logs = new LogsOnLostDisks(disks);
        for (Loss loss : Loss.all().toList()) {
            subscriptions.add(
                    logs.subscription("large/inputs", loss, loss.copies() == loss.ensemble() ? 1_000 : 4_001, false));
            // 1.2.0 needs a skip for each lost entry of a striped ledger, and takes only those of wiped bookies by
            // itself.
            int entries = loss.copies() == loss.ensemble() ? 2_000 : loss.isWiped() ? 150 : 7;
            subscriptions.add(logs.subscription("default/inputs", loss, entries, true));
            topics.add(logs.topic("large/topic", loss, 1_000));
            topics.add(logs.topic("default/topic", loss, 7));
            coordinators.add(logs.coordinator("default/results", loss, 6));
        }
        logs.lose();
        BrokerHome.install(
                home, disks.cluster().metadataUrl(), port, webPort, """
                transactionPendingAckStoreProviderClassName=io.ackrecovery.pulsar.ActorPendingAckStoreProvider
                transactionMetadataStoreProviderClassName=io.ackrecovery.pulsar.ActorTransactionMetadataStoreProvider
                transactionBufferProviderClassName=io.ackrecovery.pulsar.ActorTransactionBufferProvider
                additionalServletDirectory=brokerAdditionalServlet
                additionalServlets=ack-recovery
                ackRecoverySkipLostData=true
                ackRecoveryStoreSuspectAfter=2
                ackRecoverySupervisorBackoffMax=300ms
                """.lines().toList());
        plain = PulsarClient.builder().serviceUrl("pulsar://127.0.0.1:" + port).build();
        admin = PulsarAdmin.builder()
                .serviceHttpUrl("http://127.0.0.1:" + webPort)
                .build();
    }

    private void restartWith(PluginFiles plugin) throws Exception {
        if (broker != null) {
            broker.signal("TERM");
            broker.awaitExit();
            Files.move(home.resolve("out"), Files.createTempFile(home, "out", ""), StandardCopyOption.REPLACE_EXISTING);
        }
        plugin.install(home);
        broker = JavaProcess.broker(home);
        broker.awaitReady();
    }

    /** Acts as the operator. 1.1.0 has no repair, and its skips pass the transactions in the coordinators' tails. */
    private void mend(boolean skipsWholeLedgers) throws Exception {
        // A client makes the broker load the coordinators, and waits for all of them.
        FutureTask<TransactionClient> waiting = new FutureTask<>(this::connect);
        new Thread(waiting).start();
        coordinators.forEach(log -> recovery(log).skipAll());
        waiting.get().close();
        Table table = new Table(plain, admin, TABLE);
        admin.topics().createSubscription(TABLE, "keep", MessageId.earliest);
        table.put(0, 30);
        table.compact();
        table.put(30, 35);
        admin.topics().skipAllMessages(TABLE, "__compaction");
        admin.topics().unload(TABLE);
        if (!skipsWholeLedgers) {
            new RepairResource(api, String.join(",", disks.lostIds()), REPAIRED).repair();
        }
        for (Log log : Stream.concat(subscriptions.stream(), topics.stream()).toList()) {
            admin.topics().getStats(log.topic());
            recovery(log).skipAll();
        }
        try (TransactionClient client = connect()) {
            for (Log log : coordinators) {
                if (skipsWholeLedgers) {
                    admin.topics().getStats(log.topic());
                    logs.commit(api, log);
                    assertThat(logs.delivered(client, client.subscribe(log.topic())))
                            .containsExactly(0);
                } else if (log.loss().copies() < log.loss().ensemble()) {
                    recovery(log).end(recovery(log).get().at("/inDoubt/0").asText(), "commit");
                }
            }
        }
    }

    /** What each subscription delivers, and which transactions each log has in doubt, once the timeouts have passed. */
    private Map<String, Object> observe() throws Exception {
        Map<String, Object> seen = new TreeMap<>();
        Table table = new Table(plain, admin, TABLE);
        assertThat(table.view()).isEqualTo(KeyedTopic.range(0, 35));
        seen.put("compacted ledger", table.compactedLedger());
        try (TransactionClient client = connect()) {
            logs.awaitTimeouts(client, admin);
            for (Log log :
                    Stream.concat(subscriptions.stream(), coordinators.stream()).toList()) {
                seen.put("delivered by " + log, logs.delivered(client, client.subscribe(log.topic())));
            }
        }
        for (Log log : Stream.concat(topics.stream(), coordinators.stream()).toList()) {
            admin.topics().getStats(log.topic());
            seen.put(
                    "in doubt in " + log.recovery(),
                    recovery(log).awaitRecovered().get("inDoubt"));
        }
        for (Log log : subscriptions) {
            assertThat((List<?>) seen.get("delivered by " + log))
                    .as("released in %s", log)
                    .hasSizeGreaterThanOrEqualTo(log.entries() / 3);
        }
        return seen;
    }

    private TransactionClient connect() throws Exception {
        return new TransactionClient("pulsar://127.0.0.1:" + port, Duration.ofMinutes(3));
    }

    private RecoveryResource recovery(Log log) {
        return new RecoveryResource(api, log.recovery());
    }
}
