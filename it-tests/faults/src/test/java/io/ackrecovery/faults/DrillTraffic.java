package io.ackrecovery.faults;

import static io.ackrecovery.faults.FaultRun.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Event.History;
import io.ackrecovery.faults.Event.What;
import io.ackrecovery.it.support.PluginFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClient;

/** The application and the idle subscriptions of a drill in which they keep running, and no loss is excused. */
final class DrillTraffic {

    private static final int COMMITS_BEFORE = 20;

    private final PulsarCluster cluster;
    private final Path application;
    private final Path own;
    private final IdleSubscriptions idle;

    /** Also starts the cluster, with one bookie more than a ledger has copies. */
    static DrillTraffic start(PulsarCluster cluster, Options options, PluginFiles plugin, int copies) throws Exception {
        List<String> settings = new ArrayList<>(Disaster.RETENTION);
        settings.add("managedLedgerDefaultEnsembleSize=" + copies);
        settings.add("managedLedgerDefaultWriteQuorum=" + copies);
        settings.addAll(options.settings());
        cluster.startWith(bookies(copies), options.drill(), options.provider(), plugin, settings);
        return new DrillTraffic(cluster, options);
    }

    static List<String> bookies(int copies) {
        return Stream.concat(PulsarCluster.BOOKIES.stream(), Stream.of(PulsarCluster.SPARE))
                .limit(copies + 1L)
                .toList();
    }

    private DrillTraffic(PulsarCluster cluster, Options options) throws Exception {
        this.cluster = cluster;
        application = options.folder().resolve("application.json");
        own = options.folder().resolve("test.json");
        PulsarClient client = PulsarCluster.retry(() -> Application.client(cluster.serviceUrl()));
        Application.subscribe(client, Application.RESULTS, DrillCheck.WAITING).close();
        try (History history = new History(own)) {
            idle = new IdleSubscriptions(client, history, options.seed(), options.subscriptions());
        }
        Files.createFile(application);
        cluster.runApplication(
                Application.class.getName(),
                cluster.serviceUrl(),
                application.toString(),
                Long.toString(options.seed()),
                "false");
        PulsarCluster.awaitRecovery().until(() -> events(What.COMMITTED).count() >= COMMITS_BEFORE);
    }

    void awaitServed() throws Exception {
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

    void end() throws Exception {
        cluster.endApplication();
        try (PulsarAdmin admin = cluster.admin()) {
            PulsarCluster.awaitRecovery()
                    .until(() -> admin.transactions()
                            .getSlowTransactions(0, TimeUnit.SECONDS)
                            .isEmpty());
        }
    }

    Stream<Event> events(What... kinds) throws IOException {
        return History.read(application).stream().filter(event -> List.of(kinds).contains(event.what()));
    }

    /** Comes between {@link #end} and {@link #check}, so that the messages are read from the bookies. */
    void unload() throws Exception {
        try (PulsarAdmin admin = cluster.admin()) {
            for (String topic : DrillCheck.TOPICS) {
                admin.topics().createSubscription(topic, DrillCheck.AGAIN, MessageId.earliest);
            }
            admin.namespaces().unload("public/default");
        }
    }

    void checkIds() throws IOException {
        assertThat(events(What.COMMITTING, What.ABORTING).map(Event::transaction))
                .as("ids, which must neither repeat nor jump")
                .doesNotHaveDuplicates()
                .allMatch(id -> id.matches("\\(\\d+,\\d{1,6}\\)"));
    }

    void check() throws Exception {
        checkIds();
        assertThat(new DrillCheck(History.read(own), History.read(application), Set.of()).run(cluster))
                .isEmpty();
    }
}
