package io.ackrecovery.lines.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.pulsar.client.api.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code inspect --file} reads what this line's BookKeeper shell prints for the manual's command. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class ExportIT {

    private static final String TOPIC = "persistent://public/default/exported";
    private static final Pattern COMMAND = Pattern.compile("bookkeeper shell ([^`>\n]+)");

    @TempDir
    private Path folder;

    @Test
    void theOutputOfTheShellIsRead() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker stock = cluster.run(BrokerCluster.STOCK)) {
            try (Consumer<Integer> consumer = stock.client().subscribe(TOPIC)) {
                stock.client().produce(TOPIC, 15);
                TransactionClient.ack(consumer, stock.client().begin(), 15);
            }
            Path export = export(cluster, stock.ledgersOfLog(TOPIC).get(0));

            try (JavaProcess inspect = JavaProcess.ackRecovery(
                    folder.resolve("inspect"), "inspect", "--file", export.toString(), "--output", "json")) {
                assertThat(inspect.awaitExit())
                        .as("%s %s", inspect.err(), Files.readString(export))
                        .isZero();
                JsonNode report = new ObjectMapper().readTree(inspect.newOut());
                assertThat(report.get("entries").asInt()).isEqualTo(BrokerCluster.ENTRIES_PER_LEDGER);
                assertThat(report.get("openTransactions")).hasSize(1);
            }
        }
    }

    private Path export(BrokerCluster cluster, long ledger) throws Exception {
        String arguments = COMMAND.matcher(Files.readString(Path.of("../../../docs/audit.md")))
                .results()
                .map(command -> command.group(1))
                .filter(command -> command.contains("readledger"))
                .findFirst()
                .orElseThrow();
        Path home = Files.createDirectory(folder.resolve("shell"));
        Path conf = Files.writeString(
                home.resolve("bookkeeper.conf"),
                "metadataServiceUri=" + cluster.metadataUrl().replace("zk:", "zk+null://") + "/ledgers");
        // BookKeeper 4.18 has the ids in the context of a log line, %X.
        Path logging = Files.writeString(home.resolve("log4j2.xml"), """
                <Configuration>
                  <Appenders><Console name="OUT"><PatternLayout pattern="%d %p %c - %m %X%n"/></Console></Appenders>
                  <Loggers><Root level="info"><AppenderRef ref="OUT"/></Root></Loggers>
                </Configuration>
                """);
        List<String> command = new ArrayList<>(List.of(
                "-Dlog4j2.configurationFile=" + logging,
                "org.apache.bookkeeper.bookie.BookieShell",
                "-conf",
                conf.toString()));
        command.addAll(List.of(
                arguments.strip().replace("LEDGER", Long.toString(ledger)).split(" ")));
        String classPath = System.getProperty("java.class.path")
                + File.pathSeparator
                + Path.of("target", "broker-libraries", "*").toAbsolutePath();
        try (JavaProcess shell = JavaProcess.foreign(home, List.of(), classPath, command)) {
            assertThat(shell.awaitExit()).as("%s %s", shell.out(), shell.err()).isZero();
            return Files.write(folder.resolve("export"), shell.out());
        }
    }
}
