package io.ackrecovery.lines.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.LostLedger;
import io.ackrecovery.lines.fixtures.Release;
import io.ackrecovery.lines.installation.PulsarHost.Ran;
import io.ackrecovery.lines.installation.PulsarHost.User;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A subscription and a topic have each lost a ledger. The operator has the broker archive, and follows what is printed. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ReadmeInstallationIT {

    private static final String INPUT = LostLedger.SUBSCRIPTION.topic();
    private static final String OUTPUT = LostLedger.TOPIC.topic();
    private static final Pattern LINE_TO_ADD = Pattern.compile("(?m)^warning .*add to (\\S+) the line: (.*)$");
    private static final Pattern COMMAND_OF_ROOT = Pattern.compile("(?m)^warning .*run \"(.*)\" as root");

    private BrokerCluster cluster;
    private PulsarHost host;

    @BeforeEach
    void loseLedgers(@TempDir Path folder) throws Exception {
        cluster = new BrokerCluster();
        try (RunningBroker stock = cluster.run(BrokerCluster.STOCK, LostLedger::configure)) {
            LostLedger.SUBSCRIPTION.create(stock);
            LostLedger.TOPIC.create(stock);
        }
        host = new PulsarHost(folder);
        host.append("conf/broker.conf", "clusterName=it\nmetadataStoreUrl=" + cluster.metadataUrl());
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void theLinesOfTheReadmeSufficeToEndAnIncident() throws Exception {
        host.installFromReadme("broker.conf");

        try (JavaProcess broker = host.startBroker()) {
            List<String> stops = load(broker);
            endIncident();

            assertThat(stops).allMatch(line -> line.endsWith("pulsar-admin ack-recovery diagnose prints the commands"));
            assertThat(host.pulsarAdmin(User.OPERATOR, "ack-recovery find-hanging"))
                    .satisfies(ran -> assertThat(ran.out()).contains("audit"))
                    .satisfies(ran -> assertThat(ran.err()).containsOnlyOnce("ack-recovery-VERSION.tar.gz"));
        }
        assertCheckHasNoWarning();
    }

    @Test
    void aBrokerWithoutTheServletLogsHowToGetIt() throws Exception {
        host.installWithoutServlet("broker.conf");
        try (JavaProcess broker = host.startBroker()) {
            assertThat(load(broker))
                    .allSatisfy(line -> assertThat(line)
                            .doesNotContain("Retry or skip it")
                            .contains("'bin/ack-recovery check PULSAR_HOME'", "add the lines that it prints")
                            .endsWith("restart this broker. Then run pulsar-admin ack-recovery diagnose"));
            addWhatCheckPrints();
            assertCheckHasNoWarning();
            broker.signal("TERM");
            broker.awaitExit();
        }

        try (JavaProcess broker = host.startBroker()) {
            load(broker);
            endIncident();
        }
    }

    /** Returns the log lines of both stops. */
    private List<String> load(JavaProcess broker) throws Exception {
        try (TransactionClient client = new TransactionClient(host.serviceUrl(), Pause.TIMEOUT)) {
            assertThatThrownBy(() -> client.subscribe(INPUT)).hasMessageContaining("LedgerLost");
            client.subscribe(OUTPUT).close();
        }
        Pause.until(() -> stops(broker).stream().anyMatch(line -> line.contains(LostLedger.TOPIC.recovery())));
        assertThat(stops(broker)).anyMatch(line -> line.contains(LostLedger.SUBSCRIPTION.recovery()));
        return stops(broker);
    }

    private static List<String> stops(JavaProcess broker) throws IOException {
        return broker.out().stream()
                .filter(line -> line.contains("Recovery stopped"))
                .toList();
    }

    private void endIncident() throws Exception {
        host.paste("diagnose", " skip ");

        try (TransactionClient client = new TransactionClient(host.serviceUrl(), Pause.TIMEOUT)) {
            assertThat(client.deliveredBeforeNext(client.subscribe(INPUT))).containsExactly(0, 36, 37, 38, 39);
            assertThat(client.deliveredBeforeNext(client.subscribe(OUTPUT)))
                    .isEqualTo(IntStream.range(10, 25).boxed().toList());
        }
    }

    private void addWhatCheckPrints() throws Exception {
        Ran check = host.check(User.SERVICE);
        assertThat(check.code()).isZero();
        for (MatchResult command :
                COMMAND_OF_ROOT.matcher(check.out()).results().toList()) {
            assertThat(host.run(User.ROOT, command.group(1).replace("BROKER_USER", User.SERVICE.owner()))
                            .code())
                    .isZero();
        }
        for (MatchResult line : LINE_TO_ADD.matcher(check.out()).results().toList()) {
            host.append(line.group(1), line.group(2));
        }
    }

    private void assertCheckHasNoWarning() throws Exception {
        Ran check = host.check(User.SERVICE);
        assertThat(check.out()).doesNotContainPattern(Release.unexpected("warning|off"));
        assertThat(check.code()).isZero();
    }
}
