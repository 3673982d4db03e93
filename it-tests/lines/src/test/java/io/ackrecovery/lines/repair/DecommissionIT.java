package io.ackrecovery.lines.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.LostLedger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A bookie has the only copy of a topic without transactions, and an operator who wants to retire it follows the manual. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class DecommissionIT {

    private static final String TOPIC = "persistent://public/default/plain";
    private static final String COUNT = "Count of Ledgers which need to be rereplicated";

    @TempDir
    Path folder;

    @Test
    void aCountOfZeroPermitsNothingAndTheOldDiskBringsTheMessagesBack() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(3);
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    BrokerCluster.serveApi(conf);
                    BrokerCluster.setCopies(conf, 2);
                })) {
            String id = writeOneCopy(broker);
            int index = cluster.bookieIds().indexOf(id);
            assertThat(output(
                            "audit --bookie " + id,
                            JavaProcess.ackRecovery(
                                    home(),
                                    "audit",
                                    "--metadata-url=" + cluster.metadataUrl(),
                                    "--connect-timeout=1m",
                                    "--bookie=" + id)))
                    .contains(
                            "Logs at risk without " + id + ": 0 (counts only transaction logs",
                            "Keep a bookie's disks");

            Files.write(
                    folder.resolve("bookkeeper.conf"),
                    List.of(
                            "metadataServiceUri=" + cluster.metadataUrl().replace("zk:", "zk+null://") + "/ledgers",
                            "advertisedAddress=127.0.0.1",
                            "allowLoopback=true",
                            "openLedgerRereplicationGracePeriod=1000",
                            "rwRereplicateBackoffMs=500"));
            Files.writeString(folder.resolve("logback.xml"), """
                    <configuration>
                      <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                        <encoder><pattern>%msg%n</pattern></encoder>
                      </appender>
                      <logger name="org.apache.bookkeeper.tools" level="INFO"/>
                      <logger name="org.apache.bookkeeper.client.BookKeeperAdmin" level="INFO"/>
                      <root level="ERROR"><appender-ref ref="out"/></root>
                    </configuration>
                    """);
            cluster.stopBookie(index);
            decommissionInVain(id);

            OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
            assertThat(shell.run("pulsar-admin ack-recovery diagnose").output())
                    .contains(id, "#if-the-decommissioning-does-not-end");
            assertThat(shell.paste("pulsar-admin ack-recovery repair --bookies " + id))
                    .containsSubsequence("take none of these steps", "public/default/plain", "Nothing was changed");
            cluster.startBookie(index);
            Awaitility.await().atMost(Pause.TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
                    assertThat(TransactionClient.receive(consumer, 3))
                            .extracting(Message::getValue)
                            .containsExactly(0, 1, 2);
                }
            });
        }
    }

    /** Returns the bookie that has the messages. */
    private static String writeOneCopy(RunningBroker broker) throws Exception {
        LostLedger.writeHealthy(broker);
        BrokerCluster.setCopies(broker.broker().getConfiguration(), 1);
        broker.client().subscribe(TOPIC).close();
        broker.client().produce(TOPIC, 3);
        long ledger = broker.ledgersOf(TOPIC).get(0);
        broker.unload(TOPIC);
        BrokerCluster.setCopies(broker.broker().getConfiguration(), 2);
        return broker.broker()
                .getBookKeeperClient()
                .getLedgerMetadata(ledger)
                .get()
                .getEnsembleAt(0)
                .get(0)
                .getId();
    }

    private void decommissionInVain(String id) throws Exception {
        try (JavaProcess autorecovery = bookKeeper("replication.AutoRecoveryMain")) {
            Pause.until(() -> shell("whoisauditor").contains("Auditor: "));
            try (JavaProcess decommission = bookKeeper("bookie.BookieShell", "decommissionbookie", "-bookieid", id)) {
                Awaitility.await()
                        .atMost(Duration.ofMinutes(3))
                        .until(
                                decommission::out,
                                lines -> lines.stream()
                                                .filter(line -> line.contains(COUNT))
                                                .count()
                                        >= 2);
                System.out.println("$ decommissionbookie -bookieid " + id + "\n" + decommission.newOut());

                assertThat(shell("listledgers", "-meta", "-bookieid", id)).contains("writeQuorumSize=1");
                assertThat(List.of(autorecovery, decommission)).allMatch(JavaProcess::isAlive);
            }
        }
    }

    private String shell(String... arguments) throws Exception {
        return output(String.join(" ", arguments), bookKeeper("bookie.BookieShell", arguments));
    }

    private JavaProcess bookKeeper(String main, String... arguments) throws IOException {
        Stream<String> start = Stream.of(
                "-Dlogback.configurationFile=" + folder.resolve("logback.xml"),
                "org.apache.bookkeeper." + main,
                "--conf",
                folder.resolve("bookkeeper.conf").toString());
        return JavaProcess.server(
                home(), List.of(), Stream.concat(start, Stream.of(arguments)).toArray(String[]::new));
    }

    private Path home() throws IOException {
        return Files.createTempDirectory(folder, "run");
    }

    private static String output(String command, JavaProcess process) throws Exception {
        try (process) {
            process.awaitExit();
            String output = process.newOut() + String.join("\n", process.err());
            System.out.println("$ " + command + "\n" + output);
            return output;
        }
    }
}
