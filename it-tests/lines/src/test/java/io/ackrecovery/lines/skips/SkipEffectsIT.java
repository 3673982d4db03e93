package io.ackrecovery.lines.skips;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static io.ackrecovery.lines.fixtures.DoomedBookies.STRIPED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Dashboard;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.log.bookkeeper.BookieDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.common.util.FieldParser;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds the preview of a topic's skip against what its consumers then get. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("version")
class SkipEffectsIT {

    private enum Damage {
        DELETED,
        /** The bookies of the first fragment, or of one stripe, do not have the ledger. */
        DENIED,
        /** The bookies of both fragments do not have it. */
        ALL_DENIED,
        /** The bookies have the ledger, but not the entries 3 to 8. */
        HOLE,
        UNAVAILABLE,
        /** The entry 7. */
        CORRUPT
    }

    private enum Layout {
        PLAIN,
        STRIPED,
        /** The entries from 4 on are on other bookies. */
        FRAGMENTS,
        /** The topic has a shadow topic. */
        SHADOWED
    }

    /** The damaged ledger has the messages 0 to 11, each as the entry of that number. */
    private static final int ENTRIES = 12;

    private static final int BEFORE = 100;
    private static final int AFTER = 200;
    private static final String GO_ON = "after a skip consumers go on";

    @AutoClose
    private static DoomedBookies bookies;

    private static OperatorShell shell;
    private static int topics;

    private final List<BookieDisk> disks = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        bookies = new DoomedBookies(conf -> FieldParser.update(Map.of("enableShadowTopics", "true"), conf));
        shell = bookies.shell(folder);
    }

    @AfterEach
    void restore() throws Exception {
        disks.forEach(BookieDisk::close);
        disks.clear();
        bookies.restore();
    }

    /** @param covered how many entries of the ledger the snapshot covers; with 13, also the next ledger */
    @ParameterizedTest
    @CsvSource({
        "DELETED,    PLAIN,     0",
        "DELETED,    PLAIN,     6",
        "DELETED,    PLAIN,     13",
        "DENIED,     PLAIN,     0",
        "DENIED,     PLAIN,     6",
        "DENIED,     PLAIN,     13",
        "HOLE,       PLAIN,     6",
        "HOLE,       PLAIN,     13",
        "DENIED,     STRIPED,   6",
        "DENIED,     STRIPED,   13",
        "DENIED,     FRAGMENTS, 2",
        "DENIED,     FRAGMENTS, 13",
        "ALL_DENIED, FRAGMENTS, 6",
        "DELETED,    SHADOWED,  6",
        "DELETED,    SHADOWED,  13"
    })
    void afterOneSkipConsumersGetAllThatExists(Damage damage, Layout layout, int covered) throws Exception {
        String topic = bookies.newTopic("public/effect-" + ++topics);
        LedgerMetadata ledger = write(topic, layout, covered);
        damage(topic, ledger, damage);
        List<Integer> expected = new ArrayList<>(List.of(BEFORE));
        IntStream.range(0, ENTRIES)
                .filter(entry -> switch (damage) {
                    case DENIED -> bookies.survives(ledger, entry);
                    case HOLE -> entry < 3 || entry > 8;
                    default -> false;
                })
                .forEach(expected::add);
        expected.add(AFTER);

        // No recovery stops before the snapshot, so only a consumer shows the loss.
        try (Consumer<Integer> consumer = bookies.broker().client().subscribe(topic, "reader")) {
            assertThat(awaitPreview(topic, "")).contains(GO_ON, "was sent between", "ack-recovery-keep");
            assertThat(shell.paste(skip(topic, "--yes"))).contains("continues without this data", "Skipped ");
            Pause.until(() -> TransactionClient.receive(consumer, 1).get(0).getValue() == AFTER);
        }

        assertThat(bookies.delivered(topic, SUBSCRIPTION)).isEqualTo(expected);
        restore();
        bookies.reload(topic);
        assertThat(bookies.delivered(topic, "new")).isEqualTo(expected);
        assertThat(shell.paste("pulsar-admin ack-recovery history --topic " + topic))
                .containsOnlyOnce("gap: ")
                .contains(" " + ledger.getLedgerId(), "sent between");
    }

    @ParameterizedTest
    @CsvSource({"UNAVAILABLE, 0", "UNAVAILABLE, 6", "UNAVAILABLE, 13", "CORRUPT, 0", "CORRUPT, 6", "CORRUPT, 13"})
    void withoutProofNoConsumerMisses(Damage damage, int covered) throws Exception {
        String topic = bookies.newTopic("public/effect-" + ++topics);
        damage(topic, write(topic, Layout.PLAIN, covered), damage);

        if (covered > ENTRIES) {
            try (Consumer<Integer> consumer = bookies.broker().client().subscribe(topic, "reader")) {
                Pause.until(() -> shell.pasteRefused(skip(topic, "--yes")).contains("cannot be skipped"));
                assertThat(consumer.isConnected()).isTrue();
            }
        } else {
            String option = damage == Damage.UNAVAILABLE ? "--unavailable" : "";
            assertThat(awaitPreview(topic, option))
                    .contains("a skip does not move consumers past them")
                    .doesNotContain(GO_ON);
            shell.paste(skip(topic, option + " --yes"));
            bookies.broker()
                    .loaded(topic)
                    .getTransactionBuffer()
                    .checkIfTBRecoverCompletely()
                    .get();
        }

        restore();
        bookies.reload(topic);
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).hasSize(ENTRIES + 2);
    }

    @Test
    void theDashboardSkipsWhereNoRecoveryHasStopped() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        String topic = bookies.newTopic("public/dashboard");
        damage(topic, write(topic, Layout.PLAIN, ENTRIES + 1), Damage.DELETED);
        try (Consumer<Integer> consumer = bookies.broker().client().subscribe(topic, "reader");
                Browser browser = Browser.start()) {
            Dashboard page = new Dashboard(browser);
            browser.open(bookies.broker().api() + "/");
            page.eventually(() -> assertThat(browser.script("""
                            const button = [...document.querySelectorAll('#health button')]
                              .find((each) => each.textContent.includes('Preview the skip: public/dashboard'));
                            button?.click();
                            return Boolean(button)""").asBoolean()).isTrue());
            page.await("#loss-preview", GO_ON, "was sent between", "ack-recovery-keep");
            browser.screenshot(Path.of("target/screenshots/loss.png"));
            browser.click("#loss-consent");
            page.click("#confirm-loss");
            page.await("#loss-message", "continues without this data");
            Pause.until(() -> TransactionClient.receive(consumer, 1).get(0).getValue() == AFTER);
        }
    }

    private static LedgerMetadata write(String topic, Layout layout, int covered) throws Exception {
        RunningBroker broker = bookies.broker();
        if (layout == Layout.SHADOWED) {
            bookies.admin().topics().createShadowTopic(topic + "-shadow", topic);
            bookies.admin().topics().setShadowTopics(topic, List.of(topic + "-shadow"));
            Pause.until(() -> !broker.loaded(topic).getShadowReplicators().isEmpty());
        }
        bookies.commit(topic, BEFORE);
        SnapshotNamespace.takeSnapshot(broker, topic);
        broker.broker().getConfiguration().setManagedLedgerDefaultEnsembleSize(layout == Layout.STRIPED ? 3 : 2);
        long ledger = bookies.newLedgerOn(layout == Layout.STRIPED ? STRIPED : DOOMED, topic);
        broker.broker().getConfiguration().setManagedLedgerDefaultEnsembleSize(2);
        for (int entry = 0; entry < ENTRIES; entry++) {
            if (entry == covered) {
                SnapshotNamespace.takeSnapshot(broker, topic);
            }
            if (entry == 4 && layout == Layout.FRAGMENTS) {
                bookies.stop(DOOMED);
            }
            broker.client().produce(topic, entry, 1);
        }
        bookies.restore();
        bookies.reload(topic);
        bookies.commit(topic, AFTER);
        if (covered > ENTRIES) {
            SnapshotNamespace.takeSnapshot(broker, topic);
        }
        return bookies.bookKeeper().getLedgerMetadata(ledger).get();
    }

    private void damage(String topic, LedgerMetadata ledger, Damage damage) throws Exception {
        long id = ledger.getLedgerId();
        bookies.broker().unload(topic);
        if (damage == Damage.DELETED) {
            bookies.bookKeeper().deleteLedger(id);
        } else if (damage == Damage.UNAVAILABLE) {
            bookies.stop(DOOMED);
        } else {
            for (int bookie : damage == Damage.ALL_DENIED ? List.of(0, 1, 2, 3, 4) : DOOMED) {
                BookieDisk disk = bookies.diskOf(bookie);
                disks.add(disk);
                switch (damage) {
                    case CORRUPT -> disk.corrupt(id, 7);
                    case HOLE -> IntStream.rangeClosed(3, 8).forEach(entry -> disk.forget(id, entry));
                    default -> disk.forget(id);
                }
            }
        }
        SnapshotNamespace.load(bookies.broker(), topic);
    }

    private static String awaitPreview(String topic, String option) {
        return Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .until(() -> shell.run(skip(topic, option)), OperatorShell.Result::succeeded)
                .output();
    }

    private static String skip(String topic, String options) {
        return "pulsar-admin ack-recovery skip --kind transaction_buffer --topic " + topic + " " + options;
    }
}
