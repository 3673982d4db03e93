package io.ackrecovery.lines.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumingThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Subscriptions whose names have characters that logs, URLs or shells treat specially. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class SubscriptionNamesIT {

    private static final String TOPIC = "persistent://public/default/odd-names";
    private static final List<String> NAMES = List.of("eu/billing", "eu:billing", "my sub 100%", "müller-日本");
    private static final List<String> PIECES = List.of(
            "a",
            "b",
            "-",
            "-",
            "/",
            ":",
            " ",
            "%",
            "%2F",
            "+",
            ".x",
            "ü",
            "😀",
            "\n",
            "*",
            "persistent",
            "-partition-1");

    private static RunningBroker broker;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi);
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
    }

    @Test
    void randomNamesHaveTheLogsThatPulsarGivesThem() throws Exception {
        Class<?> type = broker.pluginLoader().loadClass("io.ackrecovery.pulsar.subscriptions.SubscriptionName");
        Method ourLog = type.getDeclaredMethod("log");
        ourLog.setAccessible(true);
        Random random = new Random(1);
        int compared = 0;
        for (int i = 0; i < 5_000; i++) {
            String topic = "persistent://t-1/n-1/" + name(random);
            String subscription = name(random);
            Optional<String> log = pulsarsLog(topic, subscription);
            if (log.isPresent()) {
                Object name = type.getConstructor(String.class, String.class).newInstance(topic, subscription);
                List<Object> owners = List.copyOf(
                        (List<?>) type.getMethod("withLog", String.class).invoke(null, log.get()));

                assertThat(ourLog.invoke(name)).as("%s", name).isEqualTo(log.get());
                assertThat(owners)
                        .contains(name)
                        .allSatisfy(owner -> assertThat(pulsarsLog(
                                        (String) type.getMethod("topic").invoke(owner),
                                        (String) type.getMethod("subscription").invoke(owner)))
                                .as("%s", owner)
                                .isEqualTo(log));
                compared++;
            }
        }
        assertThat(compared).isGreaterThan(3_000);
    }

    private static String name(Random random) {
        return random.ints(1 + random.nextInt(5), 0, PIECES.size())
                .mapToObj(PIECES::get)
                .collect(Collectors.joining());
    }

    private static Optional<String> pulsarsLog(String topic, String subscription) {
        try {
            return Optional.of(SubscriptionLogs.name(topic, subscription));
        } catch (IllegalArgumentException rejected) {
            return Optional.empty();
        }
    }

    @Test
    void aLossIsFoundShownAndSkippedByName(BrokerCluster cluster) throws Exception {
        loseALedgerOfEachLog();

        Map<String, JsonNode> logs = audit(cluster).logsOf(TOPIC);
        assertThat(logs).containsOnlyKeys(NAMES);
        assertThat(logs.values()).allMatch(log -> log.get("verdict").asText().equals("stops"));

        assertThatThrownBy(() -> broker.client().subscribe(TOPIC, NAMES.get(0))).hasMessageContaining("ledger");
        assumingThat(Browser.isInstalled(), SubscriptionNamesIT::assertTheDashboardShowsTheNames);

        OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
        for (String name : NAMES) {
            broker.unload(TOPIC);
            String skip = logs.get(name).get("skipCommand").asText();
            assertThat(shell.paste(skip.replace(" --yes", ""))).contains("Looked at", "others unknown");
            assertThat(shell.paste(skip)).contains(TOPIC + " " + name, "continues without this data");
            try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC, name)) {
                assertThat(TransactionClient.delivered(consumer))
                        .as(name)
                        .containsExactlyInAnyOrderElementsOf(
                                IntStream.range(10, 20).boxed().toList());
            }
        }
    }

    /** An open transaction holds all messages. The lost ledger has its acknowledgements of 10 to 19. */
    private static void loseALedgerOfEachLog() throws Exception {
        List<Consumer<Integer>> consumers = new ArrayList<>();
        for (String name : NAMES) {
            consumers.add(broker.client().subscribe(TOPIC, name));
        }
        broker.client().produce(TOPIC, 25);
        for (Consumer<Integer> consumer : consumers) {
            TransactionClient.ack(consumer, broker.client().begin(), 25);
            consumer.close();
            List<Long> ledgers = List.copyOf(broker.loaded(TOPIC)
                    .getSubscription(consumer.getSubscription())
                    .getPendingAckManageLedger()
                    .get(15, TimeUnit.SECONDS)
                    .getLedgersInfo()
                    .keySet());
            broker.broker().getBookKeeperClient().deleteLedger(ledgers.get(1));
        }
        broker.unload(TOPIC);
    }

    private AuditDocument audit(BrokerCluster cluster) throws Exception {
        String bookie = cluster.bookies().get(0).getBookieId().getId();
        try (JavaProcess process = JavaProcess.audit(
                folder, "--metadata-url", cluster.metadataUrl(), "--topic", TOPIC, "--bookie", bookie)) {
            assertThat(process.awaitExit()).as("%s", process.err()).isEqualTo(2);
            return AuditDocument.of(process.out());
        }
    }

    private static void assertTheDashboardShowsTheNames() throws Exception {
        try (Browser browser = Browser.start()) {
            browser.show(1280, 800, false);
            browser.open(broker.api() + "/");
            Pause.until(() -> shown(browser, "recovered").contains("(coordinator)"));
            browser.type("#search", TOPIC);
            Pause.until(() -> shown(browser, "stopped").equals(Set.copyOf(NAMES)));

            browser.click(".scroll .row");
            Pause.until(() -> browser.text("#details-history").contains("stopped"));
            assertThat(browser.text("#close-recovery")).isEmpty();
            browser.click("#skip");
            Pause.until(() -> browser.text("#preview-notes").contains("More transactions may be affected"));
        }
    }

    private static Set<String> shown(Browser browser, String phase) {
        Set<String> names = new HashSet<>();
        String cells = ".row[data-phase=" + phase + "]:not([hidden]) .subscription";
        browser.script("return [...document.querySelectorAll('" + cells + "')].map((cell) => cell.innerText)")
                .forEach(name -> names.add(name.asText()));
        return names;
    }
}
