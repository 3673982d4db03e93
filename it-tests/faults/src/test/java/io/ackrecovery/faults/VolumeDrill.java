package io.ackrecovery.faults;

import static io.ackrecovery.faults.FaultRun.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.PluginFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.client.api.LedgerMetadata;

/**
 * One bookie loses its volume under traffic, and returns under its old id. Brokers can die with it. The application keeps
 * running, and autorecovery stays on.
 */
final class VolumeDrill {

    private static final String VICTIM = PulsarCluster.BOOKIES.get(0);
    private static final String DIAGNOSE = "pulsar-admin ack-recovery diagnose --fail-on-findings";
    private static final Pattern CLOSING = Pattern.compile("Opening Ledger (\\d+) for Recovery");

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
    private final BookieReplacement replace;

    VolumeDrill(PulsarCluster cluster, Options options) {
        this.cluster = cluster;
        this.options = options;
        variant = Variant.of(options.seed());
        replace = new BookieReplacement(cluster);
    }

    /** Fails with an {@link AssertionError} if a rule is broken. */
    void run(PluginFiles plugin) throws Exception {
        say("%s", variant);
        DrillTraffic traffic = DrillTraffic.start(cluster, options, plugin, variant.copies());
        if (options.loss() == Loss.VOLUME) {
            byTheManual(traffic);
        } else {
            withoutCookie(traffic);
        }
    }

    private void byTheManual(DrillTraffic traffic) throws Exception {
        loseVolume();
        traffic.awaitServed();
        if (options.provider().equals("stock")) {
            // It only gives the time. Its own defects would break rules at random.
            return;
        }
        traffic.end();

        OperatorShell shell = shell();
        PulsarCluster.awaitRecovery().until(() -> shell.run(DIAGNOSE).succeeded());
        say("The topics are unloaded, and another bookie stops, so that the restored copies are read.");
        traffic.unload();
        cluster.stop(PulsarCluster.BOOKIES.get(1));
        traffic.check();
        say("No rule was broken.");
    }

    /** Checks no message, because Pulsar cuts the ledgers of topics before the plug-in runs. */
    private void withoutCookie(DrillTraffic traffic) throws Exception {
        Map<LedgerHandle, Long> confirmed = openLedgersOfLogs();
        loseVolume();
        traffic.awaitServed();
        confirmed.keySet().removeIf(ledger -> !ledger.isClosed());
        List<Long> cut = confirmed.keySet().stream()
                .filter(ledger -> ledger.getLedgerMetadata().getLastEntryId() < confirmed.get(ledger))
                .map(LedgerHandle::getId)
                .toList();
        assertThat(cut).as("ledgers of logs that were cut").isSubsetOf(closedByAutorecovery());
        say("%d ledgers of logs were closed. Autorecovery has cut %d.", confirmed.size(), cut.size());
        traffic.end();
        if (cut.isEmpty()) {
            traffic.checkIds();
        }
        say("%s loses its volume again, and autorecovery misses that.", VICTIM);
        cluster.bookKeeperShell(PulsarCluster.BOOKIES.get(1), "autorecovery", "--disable");
        cluster.kill(VICTIM);
        cluster.format(VICTIM);
        cluster.startAndAwait(List.of(VICTIM));
        OperatorShell shell = shell();
        String diagnosis = shell.pasteRefused(DIAGNOSE);
        assertThat(diagnosis)
                .contains("may have been cut", "Stop " + cluster.bookieId(VICTIM))
                .doesNotContain(" repair ");
        assertThat(lackingInAudit("audit-before")).isPositive();
        assertThat(diagnosis)
                .containsIgnoringWhitespaces(
                        "restart all brokers",
                        "autorecovery",
                        BookieReplacement.commandOf("After a loss", cluster.bookieId(VICTIM)));
        cluster.stop(VICTIM);
        cluster.bookKeeperShell(PulsarCluster.BOOKIES.get(1), "autorecovery", "--enable");
        replace.underOldId(VICTIM);
        assertThat(shell.run(DIAGNOSE).output())
                .contains("Pulsar cluster at")
                .doesNotContain("lost a disk", "Not examined");
        assertThat(lackingInAudit("audit-after")).isZero();
        say("No rule was broken.");
    }

    /** A load leaves these as they are, like a stock broker. */
    private List<Long> closedByAutorecovery() throws IOException {
        List<Long> closed = new ArrayList<>();
        for (String bookie : DrillTraffic.bookies(variant.copies())) {
            try (Stream<String> lines = cluster.logLines(bookie)) {
                lines.flatMap(line -> CLOSING.matcher(line).results())
                        .forEach(found -> closed.add(Long.valueOf(found.group(1))));
            }
        }
        return closed;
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

    private void loseVolume() throws Exception {
        List<String> crashed = PulsarCluster.BROKERS.subList(0, variant.crashingBrokers());
        say("%s loses its volume. Brokers that die with it: %s.", VICTIM, crashed);
        for (String broker : crashed) {
            cluster.kill(broker);
        }
        cluster.kill(VICTIM);
        if (options.loss() == Loss.VOLUME) {
            cluster.startAndAwait(crashed);
            replace.underOldId(VICTIM);
        } else {
            cluster.format(VICTIM);
            cluster.startAndAwait(List.of(VICTIM));
            cluster.startAndAwait(crashed);
        }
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
}
