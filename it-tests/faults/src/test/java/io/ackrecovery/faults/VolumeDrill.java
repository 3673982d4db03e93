package io.ackrecovery.faults;

import static io.ackrecovery.faults.FaultRun.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Event.History;
import io.ackrecovery.faults.Event.What;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.PluginFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClient;

/**
 * One bookie loses its volume under traffic, and is back under its old id before the brokers that have died with it. The
 * application keeps running, and autorecovery stays on.
 */
final class VolumeDrill {

    private static final String VICTIM = PulsarCluster.BOOKIES.get(0);
    private static final String DIAGNOSE = "pulsar-admin ack-recovery diagnose --fail-on-findings";
    private static final String SHELL = "bookkeeper shell ";
    private static final int COMMITS_BEFORE = 20;

    /** Any six seeds in a row have each number of crashes with each number of copies. */
    private record Variant(int crashingBrokers, int copies) {

        static Variant of(long seed) {
            int turn = (int) ((seed - 1) % 6);
            return new Variant((turn + 1) % 3, 2 + turn % 2);
        }
    }

    private final PulsarCluster cluster;
    private final Options options;
    private final Variant variant;
    private final Path application;
    private final Path own;

    VolumeDrill(PulsarCluster cluster, Options options) {
        this.cluster = cluster;
        this.options = options;
        variant = Variant.of(options.seed());
        application = options.folder().resolve("application.json");
        own = options.folder().resolve("test.json");
    }

    /** Fails with an {@link AssertionError} if a rule is broken. */
    void run(PluginFiles plugin) throws Exception {
        say("%s", variant);
        try (History history = new History(own)) {
            if (options.loss() == Loss.VOLUME) {
                cluster.useBookieValues();
                withValues(populate(plugin, history));
            } else {
                withoutCookie(populate(plugin, history));
            }
        }
    }

    private IdleSubscriptions populate(PluginFiles plugin, History history) throws Exception {
        List<String> settings = new ArrayList<>(Disaster.RETENTION);
        settings.add("managedLedgerDefaultEnsembleSize=" + variant.copies());
        settings.add("managedLedgerDefaultWriteQuorum=" + variant.copies());
        settings.addAll(options.settings());
        List<String> bookies = Stream.concat(PulsarCluster.BOOKIES.stream(), Stream.of(PulsarCluster.SPARE))
                .limit(variant.copies() + 1L)
                .toList();
        cluster.startWith(bookies, options.drill(), options.provider(), plugin, settings);
        PulsarClient client = PulsarCluster.retry(() -> Application.client(cluster.serviceUrl()));
        Application.subscribe(client, Application.RESULTS, DrillCheck.WAITING).close();
        IdleSubscriptions idle = new IdleSubscriptions(client, history, options.seed(), options.subscriptions());
        Files.createFile(application);
        cluster.runApplication(
                Application.class.getName(),
                cluster.serviceUrl(),
                application.toString(),
                Long.toString(options.seed()),
                "false");
        PulsarCluster.awaitRecovery().until(() -> events(What.COMMITTED).count() >= COMMITS_BEFORE);
        return idle;
    }

    private void withValues(IdleSubscriptions idle) throws Exception {
        loseVolume(idle);
        if (options.provider().equals("stock")) {
            // It only gives the time. Its own defects would break rules at random.
            return;
        }
        endApplication();

        OperatorShell shell = shell();
        PulsarCluster.awaitRecovery().until(() -> shell.run(DIAGNOSE).succeeded());
        try (PulsarAdmin admin = cluster.admin()) {
            for (String topic : DrillCheck.TOPICS) {
                admin.topics().createSubscription(topic, DrillCheck.AGAIN, MessageId.earliest);
            }
            say("The topics are unloaded, and another bookie stops, so that the restored copies are read.");
            admin.namespaces().unload("public/default");
        }
        cluster.stop(PulsarCluster.BOOKIES.get(1));
        assertThat(new DrillCheck(History.read(own), History.read(application), Set.of()).run(cluster))
                .isEmpty();
        say("No rule was broken.");
    }

    /** Checks no message, because Pulsar cuts the ledgers of topics before the plug-in runs. */
    private void withoutCookie(IdleSubscriptions idle) throws Exception {
        Map<LedgerHandle, Long> confirmed = openLedgersOfLogs();
        loseVolume(idle);
        confirmed.keySet().removeIf(ledger -> !ledger.isClosed());
        confirmed.forEach(
                (ledger, entry) -> assertThat(ledger.getLedgerMetadata().getLastEntryId())
                        .as("the end of ledger %d", ledger.getId())
                        .isGreaterThanOrEqualTo(entry));
        say("%d ledgers of logs were closed with all their entries.", confirmed.size());
        endApplication();
        say("%s loses its volume again, and autorecovery misses that.", VICTIM);
        cluster.bookKeeperShell(PulsarCluster.BOOKIES.get(1), "autorecovery", "--disable");
        cluster.kill(VICTIM);
        cluster.format(VICTIM);
        start(List.of(VICTIM));
        OperatorShell shell = shell();
        String diagnosis = shell.pasteRefused(DIAGNOSE);
        assertThat(diagnosis)
                .contains("may have been cut", "Stop " + cluster.bookieId(VICTIM))
                .doesNotContain(" repair ");
        assertThat(lackingInAudit("audit-before")).isPositive();
        String restore = diagnosis
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith(SHELL))
                .findFirst()
                .orElseThrow();
        cluster.stop(VICTIM);
        cluster.bookKeeperShell(
                PulsarCluster.BOOKIES.get(1), restore.substring(SHELL.length()).split(" ", -1));
        start(List.of(VICTIM));
        assertThat(shell.run(DIAGNOSE).output())
                .contains("Pulsar cluster at")
                .doesNotContain("lost a disk", "Not examined");
        assertThat(lackingInAudit("audit-after")).isZero();
        say("No rule was broken.");
    }

    /** With their last confirmed entries. The handles follow the metadata. */
    private Map<LedgerHandle, Long> openLedgersOfLogs() throws Exception {
        BookKeeper bookKeeper = cluster.bookKeeper();
        BookKeeperAdmin admin = new BookKeeperAdmin(bookKeeper);
        Map<LedgerHandle, Long> confirmed = new HashMap<>();
        for (long id : admin.listLedgers()) {
            LedgerMetadata ledger = bookKeeper.getLedgerMetadata(id).get();
            Map<String, byte[]> owner = ledger.getCustomMetadata();
            String log = new String(owner.getOrDefault("pulsar/managed-ledger", new byte[0]), StandardCharsets.UTF_8);
            if (!ledger.isClosed()
                    && !owner.containsKey("pulsar/cursor")
                    && log.matches(".*__transaction_(log_\\d+|pending_ack)")) {
                LedgerHandle handle = admin.openLedgerNoRecovery(id);
                confirmed.put(handle, handle.getLastAddConfirmed());
            }
        }
        assertThat(confirmed).isNotEmpty();
        return confirmed;
    }

    private void loseVolume(IdleSubscriptions idle) throws Exception {
        List<String> crashed = PulsarCluster.BROKERS.subList(0, variant.crashingBrokers());
        say("%s loses its volume. Brokers that die with it: %s.", VICTIM, crashed);
        for (String broker : crashed) {
            cluster.kill(broker);
        }
        cluster.kill(VICTIM);
        if (options.loss() == Loss.VOLUME) {
            cluster.empty(VICTIM);
        } else {
            cluster.format(VICTIM);
        }
        start(List.of(VICTIM));
        start(crashed);
        long back = System.currentTimeMillis();
        PulsarCluster.awaitRecovery().until(() -> servedSince(back) >= 2L * Application.TOPICS.size());
        say(
                "Each subscription has committed again %d s after the servers were ready.",
                TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis() - back));
        assertThat(idle.notAccepting(PulsarCluster.RECOVERY))
                .as("subscriptions that accept no consumer")
                .isEmpty();
    }

    /** Counts the subscriptions with a committed acknowledgement from after this time. */
    private long servedSince(long time) throws IOException {
        Set<String> committed = events(What.COMMITTED).map(Event::transaction).collect(Collectors.toSet());
        return events(What.ACKNOWLEDGED, What.ACKNOWLEDGED_UP_TO)
                .filter(event -> event.at() > time && committed.contains(event.transaction()))
                .map(Event::where)
                .distinct()
                .count();
    }

    private void endApplication() throws Exception {
        cluster.endApplication();
        assertThat(events(What.COMMITTING, What.ABORTING).map(Event::transaction))
                .as("ids, which must neither repeat nor jump")
                .doesNotHaveDuplicates()
                .allMatch(id -> id.matches("\\(\\d+,\\d{1,6}\\)"));
        try (PulsarAdmin admin = cluster.admin()) {
            PulsarCluster.awaitRecovery()
                    .until(() -> admin.transactions()
                            .getSlowTransactions(0, TimeUnit.SECONDS)
                            .isEmpty());
        }
    }

    private Stream<Event> events(What... kinds) throws IOException {
        return History.read(application).stream().filter(event -> List.of(kinds).contains(event.what()));
    }

    private OperatorShell shell() throws IOException {
        return new OperatorShell(
                Files.createDirectory(options.folder().resolve("operator")),
                cluster.webUrl(PulsarCluster.BROKERS.get(1)));
    }

    private int lackingInAudit(String name) throws Exception {
        try (JavaProcess audit =
                JavaProcess.audit(options.folder().resolve(name), "--metadata-url", cluster.metadataUrl())) {
            audit.awaitExit();
            return AuditDocument.of(audit.out())
                    .root()
                    .requiredAt("/emptiedBookies/ledgers")
                    .asInt();
        }
    }

    private void start(List<String> servers) throws IOException {
        for (String server : servers) {
            cluster.start(server);
        }
        cluster.awaitReady();
    }
}
