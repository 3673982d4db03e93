package io.ackrecovery.lines.installation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker restarts with invalid settings, after the snapshot topics were replaced. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class InvalidSettingIT {

    @AutoClose
    private static BrokerCluster cluster;

    @BeforeAll
    static void replaceSnapshots() throws Exception {
        cluster = new BrokerCluster();
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, SnapshotNamespace::configure)) {
            for (String name : List.of("public/misspelt", "public/switch")) {
                SnapshotNamespace namespace = SnapshotNamespace.create(broker, name, false);
                String topic = namespace.write("orders");
                Pause.until(() ->
                        broker.loaded(topic).getManagedLedger().getProperties().containsKey("ackRecoveryTransactions"));
                broker.unload(topic);
                broker.broker()
                        .getAdminClient()
                        .topics()
                        .delete(namespace.topic("__transaction_buffer_snapshot"), true);
            }
        }
    }

    @Test
    void theOtherSettingsApplyOutsideTheCluster() throws Exception {
        try (LogLines lines = new LogLines()) {
            assertHidesAborted(
                    "public/misspelt",
                    Map.of(
                            "ackRecoveryStoreOpenTimout", "7s",
                            "ackRecoveryStoreReadTimeout", "soon",
                            "ackRecoverySupervisorMaxPermits", "7",
                            "ackRecoveryClusterEnabled", "true",
                            "ackRecoveryClusterPort", "0"));

            assertThat(lines.at(Level.ERROR))
                    .allMatch(line -> line.startsWith("Invalid setting"))
                    .satisfiesExactly(
                            line -> assertThat(line).contains("ackRecoveryStoreOpenTimout is not a setting"),
                            line -> assertThat(line).contains("ackRecoveryStoreReadTimeout must be a duration"));
            assertThat(startLine(lines)).contains("maxPermits=7 ", "cluster=off", "replayOnly=false");
        }
    }

    @Test
    void anInvalidSwitchLeavesOnlyTheReplay() throws Exception {
        try (LogLines lines = new LogLines()) {
            assertHidesAborted("public/switch", Map.of("ackRecoveryBrokerDisabledGuards", "late-akc"));

            assertThat(lines.at(Level.ERROR))
                    .singleElement()
                    .asString()
                    .contains("ackRecoveryBrokerDisabledGuards", "only the replay is on");
            assertThat(startLine(lines)).contains("replayOnly=true", "guards=none", "checkpoints=none");
        }
    }

    @Test
    void withTheServletTheFirstErrorNamesTheSettingAndTheBrokerEnds(@TempDir Path home) throws Exception {
        BrokerHome.install(
                home,
                cluster.metadataUrl(),
                FreePort.take(),
                FreePort.take(),
                List.of(
                        "transactionCoordinatorEnabled=true",
                        "transactionPendingAckStoreProviderClassName=" + BrokerCluster.OURS,
                        "additionalServlets=ack-recovery",
                        "additionalServletDirectory=./brokerAdditionalServlet",
                        "narExtractionDirectory=./unpacked",
                        "ackRecoveryStoreReadTimeout=soon"));

        try (JavaProcess broker = JavaProcess.broker(home)) {
            assertThat(broker.awaitExit()).isNotZero();
            assertThat(broker.out())
                    .filteredOn(line -> line.contains(" ERROR "))
                    .first()
                    .asString()
                    .contains("Invalid setting, so this broker does not start", "ackRecoveryStoreReadTimeout must be");
        }
    }

    private static void assertHidesAborted(String namespace, Map<String, String> settings) throws Exception {
        try (RunningBroker broker = cluster.run(
                        BrokerCluster.OURS, conf -> conf.getProperties().putAll(settings));
                Consumer<Integer> consumer = broker.client().subscribe("persistent://" + namespace + "/orders")) {
            assertThat(broker.client().deliveredBeforeNext(consumer)).isEqualTo(SnapshotNamespace.COMMITTED);
        }
    }

    private static String startLine(LogLines lines) {
        return lines.all().stream()
                .filter(line -> line.startsWith("Ack Recovery is active"))
                .findFirst()
                .orElseThrow();
    }
}
