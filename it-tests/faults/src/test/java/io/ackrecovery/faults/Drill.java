package io.ackrecovery.faults;

import static io.ackrecovery.faults.FaultRun.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Disaster.Fate;
import io.ackrecovery.faults.Event.History;
import io.ackrecovery.faults.Event.What;
import io.ackrecovery.it.support.PluginFiles;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Schema;

/**
 * Two bookies lose their disks under traffic. An operator follows what the tools print, the application goes on, all
 * brokers restart, and every topic is read again from its start.
 */
final class Drill {

    private static final List<String> DOOMED = PulsarCluster.BOOKIES.subList(0, 2);
    private static final String SURVIVOR = PulsarCluster.BOOKIES.get(2);
    private static final int COMMITS_PER_PHASE = 20;
    private static final int MESSAGES_WITHOUT_COMMITS = 200;

    private final PulsarCluster cluster;
    private final Options options;
    private final Disaster disaster;
    private final Path before;
    private final Path after;
    private final Path own;
    private final DrillTables tables;

    Drill(PulsarCluster cluster, Options options) {
        this.cluster = cluster;
        this.options = options;
        disaster = Disaster.of(options.seed(), options.loss());
        before = options.folder().resolve("application.json");
        after = options.folder().resolve("application-after.json");
        own = options.folder().resolve("test.json");
        tables = new DrillTables(cluster);
    }

    /** Returns whether all rules hold. */
    boolean run(PluginFiles plugin) throws Exception {
        say("%s", disaster);
        if (disaster.fate() == Fate.BACK_WITH_CHECK) {
            cluster.setBookieSettings(PulsarCluster.INTEGRITY_CHECK);
        }
        cluster.startWith(
                DOOMED,
                options.drill(),
                options.provider(),
                plugin,
                Stream.concat(disaster.settings().stream(), options.settings().stream())
                        .toList());
        try (History history = new History(own)) {
            IdleSubscriptions idle = populate(history);
            loseDisks();
            Set<MessageKey> gone = withoutCopy();
            say("%d messages have no copy left.", gone.size());
            assertThat(gone).isNotEmpty();

            DrillOperator operator = new DrillOperator(cluster, options.folder(), History.read(before));
            repair(operator, gone);
            goOn(history);
            restartBrokers();
            if (disaster.hasSegments()) {
                operator.skipForeignSegments(Application.RESULTS);
            }
            assertThat(idle.notAccepting(PulsarCluster.RECOVERY))
                    .as("subscriptions that accept no consumer")
                    .isEmpty();
            List<Checker.Violation> violations = new DrillCheck(earlier(), History.read(after), gone).run(cluster);
            violations.stream().limit(20).forEach(violation -> say("%s", violation));
            tables.check();
            operator.audit();
            say(violations.isEmpty() ? "No rule was broken." : "Rules were broken. Repeat with the same options.");
            return violations.isEmpty();
        }
    }

    private List<Event> earlier() throws IOException {
        return Stream.concat(History.read(own).stream(), History.read(before).stream())
                .toList();
    }

    /** The application's first ledgers are all on the doomed bookies, and those of the idle topics on any two of three. */
    private IdleSubscriptions populate(History history) throws Exception {
        PulsarClient client = Application.client(cluster.serviceUrl());
        Application.subscribe(client, Application.RESULTS, DrillCheck.WAITING).close();
        startApplication(before);
        awaitCommits(before, 1);
        tables.begin();
        cluster.startAndAwait(List.of(SURVIVOR));
        IdleSubscriptions idle = new IdleSubscriptions(client, history, options.seed(), options.subscriptions());
        cluster.startAndAwait(List.of(PulsarCluster.SPARE));
        tables.grow();
        awaitCommits(before, COMMITS_PER_PHASE);
        return idle;
    }

    private void loseDisks() throws Exception {
        say("%s lose their disks.", DOOMED);
        String crashed = PulsarCluster.BROKERS.get(new SplittableRandom(options.seed()).nextInt(2));
        if (disaster.brokerCrashes()) {
            cluster.kill(crashed);
        }
        for (String bookie : DOOMED) {
            cluster.kill(bookie);
        }
        if (disaster.brokerCrashes()) {
            cluster.startAndAwait(List.of(crashed));
        } else {
            awaitTrafficOnOtherBookies();
        }
        BookKeeper bookKeeper = cluster.bookKeeper();
        PulsarCluster.awaitRecovery()
                .until(() -> bookKeeper
                                .getMetadataClientDriver()
                                .getRegistrationClient()
                                .getWritableBookies()
                                .get()
                                .getValue()
                                .size()
                        == 2);
        bookKeeper.close();
        cluster.kill(PulsarCluster.APPLICATION);
    }

    /** Commits can cease: a subscription delivers nothing more once it needs a lost message or schema. */
    private void awaitTrafficOnOtherBookies() throws IOException {
        long commits = count(before, What.COMMITTED) + COMMITS_PER_PHASE / 2;
        long messages = count(before, What.SENT) + MESSAGES_WITHOUT_COMMITS;
        PulsarCluster.awaitRecovery()
                .until(() -> count(before, What.COMMITTED) >= commits || count(before, What.SENT) >= messages);
    }

    /** From the metadata alone, and so independent of the repair. */
    private Set<MessageKey> withoutCopy() throws Exception {
        Set<String> doomed = DOOMED.stream().map(cluster::bookieId).collect(Collectors.toSet());
        tables.onLoss(doomed);
        Set<MessageKey> gone = new HashSet<>();
        BookKeeper bookKeeper = cluster.bookKeeper();
        for (Event event : earlier()) {
            MessageKey sent = event.message();
            if (event.what() == What.SENT
                    && sent.ledger() >= 0
                    && LedgerDamage.copiesOf(
                                    bookKeeper.getLedgerMetadata(sent.ledger()).get(), sent.entry())
                            .allMatch(doomed::contains)) {
                gone.add(sent);
            }
        }
        bookKeeper.close();
        return gone;
    }

    private void repair(DrillOperator operator, Set<MessageKey> gone) throws Exception {
        if (disaster.fate() == Fate.BACK_WITH_CHECK) {
            for (String bookie : DOOMED) {
                cluster.empty(bookie);
                cluster.awaitUnregistered(bookie);
            }
            cluster.startAndAwait(DOOMED);
        } else if (disaster.fate() == Fate.BACK_AFTER_RESTART) {
            for (String bookie : DOOMED) {
                awaitRefusedStart(bookie);
            }
        }
        String printed = operator.diagnose();
        if (disaster.fate() == Fate.BACK_EMPTY) {
            operator.disableAutorecovery(SURVIVOR);
            for (String bookie : DOOMED) {
                cluster.format(bookie);
            }
            cluster.startAndAwait(DOOMED);
        }
        operator.preview(printed);
        if (disaster.repairIsKilled()) {
            operator.repairUntilKilled(printed);
        }
        String result = operator.repair(printed);
        if (options.loss() != Loss.BOOKIES) {
            assertThat(result)
                    .as("the topics that have lost messages")
                    .contains(earlier().stream()
                            .filter(event -> event.what() == What.SENT && gone.contains(event.message()))
                            .map(event -> event.where().replace("persistent://", ""))
                            .collect(Collectors.toSet()));
        }
        restoreCopies(result);
        operator.requireNoFindings();
        if (disaster.fate() == Fate.BACK_EMPTY) {
            cluster.bookKeeperShell(SURVIVOR, "autorecovery", "--enable");
        } else if (disaster.fate() == Fate.BACK_WITH_DATA) {
            cluster.startAndAwait(DOOMED);
        }
    }

    /** Follows the last step of the repair's result. */
    private void restoreCopies(String result) throws Exception {
        BookieReplacement replace = new BookieReplacement(cluster);
        assertThat(result).containsIgnoringWhitespaces("new ids, or restart all brokers");
        if (disaster.fate() == Fate.BACK_EMPTY || disaster.fate() == Fate.BACK_WITH_CHECK) {
            replace.restartBrokers();
        }
        if (disaster.fate() != Fate.BACK_WITH_CHECK) {
            PulsarCluster.awaitRecovery().untilAsserted(() -> replace.paste(SURVIVOR, result));
        }
        if (disaster.fate() == Fate.GONE) {
            for (String bookie : DOOMED) {
                cluster.rename(bookie);
                cluster.empty(bookie);
            }
            cluster.startAndAwait(DOOMED);
        } else if (disaster.fate() == Fate.BACK_AFTER_RESTART) {
            repeatUntilCopied(replace, result);
            replace.restartBrokers();
            for (String bookie : DOOMED) {
                assertThat(replace.paste(
                                SURVIVOR, BookieReplacement.commandOf("After a repair", cluster.bookieId(bookie))))
                        .as("the ledgers without a copy")
                        .contains("ensembles");
                cluster.format(bookie);
            }
            cluster.startAndAwait(DOOMED);
        }
    }

    private void repeatUntilCopied(BookieReplacement replace, String result) throws Exception {
        BookKeeper bookKeeper = cluster.bookKeeper();
        try {
            PulsarCluster.awaitRecovery().untilAsserted(() -> {
                replace.paste(SURVIVOR, result);
                assertThat(withOneCopy(bookKeeper)).isEmpty();
            });
        } finally {
            bookKeeper.close();
        }
        say("The copies are restored.");
    }

    private List<String> withOneCopy(BookKeeper bookKeeper) throws Exception {
        List<String> doomed = DOOMED.stream().map(cluster::bookieId).toList();
        List<String> found = new ArrayList<>();
        for (long id : new BookKeeperAdmin(bookKeeper).listLedgers()) {
            LedgerMetadata ledger = bookKeeper.getLedgerMetadata(id).get();
            if (ledger.getAllEnsembles().keySet().stream()
                    .filter(first -> !ledger.isClosed() || first <= ledger.getLastEntryId())
                    .anyMatch(first -> LedgerDamage.copiesOf(ledger, first)
                                    .filter(doomed::contains)
                                    .count()
                            == 1)) {
                found.add(id + " " + ledger.toSafeString());
            }
        }
        return found;
    }

    private void awaitRefusedStart(String bookie) throws Exception {
        cluster.empty(bookie);
        cluster.start(bookie);
        PulsarCluster.awaitRecovery().until(() -> {
            try (Stream<String> lines = cluster.logLines(bookie)) {
                return lines.anyMatch(line -> line.contains("InvalidCookieException"));
            }
        });
        cluster.kill(bookie);
    }

    private void goOn(History history) throws Exception {
        say("The application goes on.");
        try (PulsarClient client = Application.client(cluster.serviceUrl())) {
            // As the repair says, producers come first, because they define the lost schemas.
            for (String topic : DrillCheck.TOPICS) {
                try (Producer<String> producer =
                        client.newProducer(Schema.STRING).topic(topic).create()) {
                    if (!topic.equals(Application.RESULTS)) {
                        history.addMessage(What.SENT, topic, MessageKey.of(producer.send("after")), "after");
                    }
                }
            }
        }
        startApplication(after);
        tables.goOn();
        awaitCommits(after, COMMITS_PER_PHASE);
        cluster.endApplication();
        try (PulsarAdmin admin = cluster.admin()) {
            for (String topic : DrillCheck.TOPICS) {
                admin.topics().createSubscription(topic, DrillCheck.AGAIN, MessageId.earliest);
            }
            PulsarCluster.awaitRecovery()
                    .until(() -> admin.transactions()
                            .getSlowTransactions(0, TimeUnit.SECONDS)
                            .isEmpty());
        }
    }

    private void restartBrokers() throws Exception {
        say("All brokers restart.");
        for (String broker : PulsarCluster.BROKERS) {
            cluster.kill(broker);
        }
        cluster.startAndAwait(PulsarCluster.BROKERS);
    }

    private void startApplication(Path history) throws IOException {
        cluster.runApplication(
                Application.class.getName(),
                cluster.serviceUrl(),
                history.toString(),
                Long.toString(options.seed()),
                "false");
    }

    private static void awaitCommits(Path history, long commits) {
        PulsarCluster.awaitRecovery().until(() -> count(history, What.COMMITTED) >= commits);
    }

    private static long count(Path history, What what) throws IOException {
        return History.read(history).stream()
                .filter(event -> event.what() == what)
                .count();
    }
}
