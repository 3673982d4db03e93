package io.ackrecovery.lines.installation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.LostLedger;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A release of Pulsar that has renamed a method which only tools or one provider use. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class MissingMemberIT {

    private static final String OFF = "A feature of Ack Recovery is off";
    private static final List<String> ROUTES =
            List.of("recoveries", "brokers", "hanging/now", "diagnosis/cluster", "repair/facts");

    @AutoClose
    private static BrokerCluster cluster;

    private static TxnID decided;

    private final int port = FreePort.take();
    private final int webPort = FreePort.take();

    @BeforeAll
    static void storeSkipsAndADecision() throws Exception {
        cluster = new BrokerCluster();
        try (RunningBroker ours = cluster.run(BrokerCluster.OURS, conf -> {
            LostLedger.configure(conf);
            BrokerCluster.serveApi(conf);
        })) {
            LostLedger.writeHealthy(ours);
            LostLedger.SUBSCRIPTION.create(ours);
            LostLedger.TOPIC.create(ours);
            ours.client().close();
            LostLedger.COORDINATOR.create(ours);
            for (LostLedger log : LostLedger.values()) {
                log.loadOnce(ours);
                assertThat(new RecoveryResource(ours, log.recovery()).skipAll()).isNotEmpty();
            }
            Coordinators coordinators = Coordinators.of(ours.broker());
            coordinators.loadEventually(0);
            decided = coordinators.begin(0, TimeUnit.HOURS.toMillis(1));
            ours.broker()
                    .getLocalMetadataStore()
                    .put(
                            "/ack-recovery/decisions/0-" + decided.getLeastSigBits(),
                            "COMMIT".getBytes(ISO_8859_1),
                            Optional.empty())
                    .get();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            getShadowSourceTopic      | 0 | 1 | diagnosis/cluster
            addProducedPartitionToTxn | 1 | 3 | hanging/now diagnosis/cluster repair/facts
            isProxyRole               | 1 | 1 | recoveries brokers hanging/now diagnosis/cluster repair/facts
            """)
    void theReplayRunsOn(String method, int offAtStart, int off, String refused, @TempDir Path home) throws Exception {
        install(home, cluster);
        rename(method, home.resolve("lib/renamed.jar"));
        assertThat(check(home))
                .noneMatch(line -> line.startsWith("ack-recovery-check error"))
                .filteredOn(line -> line.matches("ack-recovery-check warning No .*" + method))
                .hasSize(off);

        try (JavaProcess broker = JavaProcess.broker(home)) {
            broker.awaitReady();
            useEachLog();
            assertThat(broker.out())
                    .noneMatch(line -> line.contains("Recovery stopped"))
                    .filteredOn(line -> line.contains(OFF))
                    .hasSize(offAtStart);

            for (int round = 0; round < 2; round++) {
                askRoutes(List.of(refused.split(" ")), method);
            }
            assertThat(broker.out()).filteredOn(line -> line.contains(OFF)).hasSize(off);
            broker.signal("TERM");
            broker.awaitExit();
        }
    }

    @Test
    void aGuardIsOffWithoutTheMethodThatItLooksFor(@TempDir Path home) throws Exception {
        install(home, cluster);
        rename("endTxnInTransactionBuffer", home.resolve("lib/renamed.jar"));

        assertThat(check(home))
                .noneMatch(line -> line.startsWith("ack-recovery-check error"))
                .anyMatch(line -> line.matches(".* warning No guard given-up-end, .*endTxnInTransactionBuffer.*"))
                .filteredOn(line -> line.contains("guards="))
                .singleElement()
                .asString()
                .doesNotContain("given-up-end");
        try (JavaProcess broker = JavaProcess.broker(home)) {
            broker.awaitReady();
            useEachLog();
            assertThat(broker.newOut().lines())
                    .filteredOn(line -> line.contains(OFF))
                    .singleElement()
                    .asString()
                    .contains("guard given-up-end");
            broker.signal("TERM");
            broker.awaitExit();
        }
    }

    @Test
    void twoProvidersRunWithoutAMemberOfTheThird(@TempDir Path home) throws Exception {
        // Pulsar's own buffer would read the other cluster's damaged topic forever, on a shared thread.
        try (BrokerCluster healthy = new BrokerCluster()) {
            healthy.run(BrokerCluster.STOCK).close();
            install(home, healthy);
            removeTheRefusedBufferProvider(home);
            abortAcknowledgements(home);
        }
    }

    private static void removeTheRefusedBufferProvider(Path home) throws Exception {
        rename("checkIfFirstSnapshotting", home.resolve("lib/renamed.jar"));
        assertThat(check(home))
                .filteredOn(line -> line.startsWith("ack-recovery-check error"))
                .singleElement()
                .asString()
                .contains("remove the plug-in's TransactionBufferProvider");
        Path conf = home.resolve("conf/broker.conf");
        Files.writeString(conf, Files.readString(conf).replaceAll(".*ActorTransactionBufferProvider", ""));
    }

    private void abortAcknowledgements(Path home) throws Exception {
        try (JavaProcess broker = JavaProcess.broker(home)) {
            broker.awaitReady();
            try (TransactionClient client = new TransactionClient("pulsar://127.0.0.1:" + port, Pause.TIMEOUT)) {
                Consumer<Integer> consumer = client.subscribe("aborted");
                client.produce("aborted", 2);
                for (int round = 0; round < 2; round++) {
                    Transaction transaction = client.begin();
                    List<Message<Integer>> messages = TransactionClient.receive(consumer, 2);
                    assertThat(messages)
                            .doesNotContainNull()
                            .map(Message::getValue)
                            .containsOnly(0, 1);
                    TransactionClient.ack(consumer, transaction, messages);
                    TransactionClient.abort(transaction);
                }
            }
            assertThat(broker.out()).noneMatch(line -> line.contains("NoSuchMethodError"));
            broker.signal("TERM");
            broker.awaitExit();
        }
    }

    private void useEachLog() throws Exception {
        try (TransactionClient client = new TransactionClient("pulsar://127.0.0.1:" + port, Pause.TIMEOUT)) {
            assertThat(TransactionClient.receive(client.subscribe(LostLedger.HEALTHY), 2))
                    .map(Message::getValue)
                    .containsExactly(1, 2);
            assertThat(TransactionClient.receive(client.subscribe(LostLedger.SUBSCRIPTION.topic()), 2))
                    .map(Message::getValue)
                    .containsExactly(0, 36);
            Transaction transaction = client.begin();
            client.produce(LostLedger.TOPIC.topic(), transaction, 25, 1);
            TransactionClient.commit(transaction);
            assertThatThrownBy(() -> client.end(decided, false)).hasMessageContaining("An operator has committed");
        }
    }

    private void askRoutes(List<String> refused, String method) throws Exception {
        HttpClient http = HttpClient.newHttpClient();
        for (String route : ROUTES) {
            URI uri = URI.create("http://127.0.0.1:" + webPort + "/admin/v3/ack-recovery/api/v1/" + route);
            HttpResponse<String> answer = http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
            assertThat(answer.statusCode() + " " + answer.body())
                    .as(route)
                    .matches(
                            refused.contains(route)
                                    ? "(?s)501 .*" + method + "; upgrade Ack Recovery.*"
                                    : "(?s)200 .*");
        }
    }

    private void install(Path home, BrokerCluster on) throws Exception {
        BrokerHome.install(
                home,
                on.metadataUrl(),
                port,
                webPort,
                List.of(
                        "transactionPendingAckStoreProviderClassName=" + BrokerCluster.OURS,
                        "transactionMetadataStoreProviderClassName=io.ackrecovery.pulsar.ActorTransactionMetadataStoreProvider",
                        "transactionBufferProviderClassName=io.ackrecovery.pulsar.ActorTransactionBufferProvider",
                        "additionalServlets=ack-recovery",
                        "additionalServletDirectory=./brokerAdditionalServlet",
                        "narExtractionDirectory=" + home.resolve("tmp")));
    }

    private static List<String> check(Path home) throws Exception {
        try (JavaProcess check =
                JavaProcess.server(home, List.of(), "io.ackrecovery.pulsar.InstallationCheck", "conf/broker.conf")) {
            check.awaitExit();
            return check.out();
        }
    }

    /** Copies the classes that declare or call the method. A name of the same length keeps a class file valid. */
    private static void rename(String method, Path jar) throws IOException {
        try (ZipOutputStream renamed = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (String library : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                if (library.matches(".*/pulsar-(broker|transaction)-[^/]*jar")) {
                    rename(method, library, renamed);
                }
            }
        }
    }

    private static void rename(String method, String library, ZipOutputStream renamed) throws IOException {
        try (ZipFile original = new ZipFile(library)) {
            for (ZipEntry entry : Collections.list(original.entries())) {
                String code = new String(original.getInputStream(entry).readAllBytes(), ISO_8859_1);
                if (code.contains(method)) {
                    renamed.putNextEntry(new ZipEntry(entry.getName()));
                    renamed.write(
                            code.replace(method, "x" + method.substring(1)).getBytes(ISO_8859_1));
                }
            }
        }
    }
}
