package io.ackrecovery.faults;

import static io.ackrecovery.faults.FaultRun.say;

import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import io.ackrecovery.faults.Event.What;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.PulsarClient;

/**
 * The rules of the {@link Checker} after a {@link Drill}. Two things are excused: messages that had no copy left, and
 * acknowledgements from before the repair that are forgotten.
 */
record DrillCheck(List<Event> before, List<Event> after, Set<MessageKey> gone) {

    static final List<String> TOPICS = Stream.of(
                    Application.TOPICS, List.of(Application.RESULTS), IdleSubscriptions.TOPICS)
            .flatMap(List::stream)
            .toList();

    /** The subscription of each topic that is created after the repair. */
    static final String AGAIN = "again";

    /** A subscription of the results that has read nothing since before the loss. */
    static final String WAITING = "waiting";

    List<Violation> run(PulsarCluster cluster) throws Exception {
        Checker checker = new Checker(Stream.concat(before.stream(), after.stream())
                .filter(event -> event.what() != What.SENT || !gone.contains(event.message()))
                .toList());
        Set<String> earlier = transactions(before);
        List<Violation> violations = new ArrayList<>(readAll(cluster, checker));
        violations.removeIf(
                each -> Set.of(Rule.DELIVERED_AGAIN, Rule.ACKNOWLEDGED_TWICE).contains(each.rule())
                        && earlier.contains(each.transaction()));
        violations.addAll(new Checker(after).checkReceived());
        transactions(after).stream()
                .filter(earlier::contains)
                .forEach(id -> violations.add(
                        new Violation(Rule.ID_ASSIGNED_TWICE, "coordinator", "before and after the repair", id)));
        say("Checked: %s.", checker.summary());
        return violations;
    }

    private static Set<String> transactions(List<Event> history) {
        return history.stream().map(Event::transaction).filter(Objects::nonNull).collect(Collectors.toSet());
    }

    private static List<Violation> readAll(PulsarCluster cluster, Checker checker) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (PulsarClient client = PulsarCluster.retry(() -> Application.client(cluster.serviceUrl()))) {
            List<Callable<List<Violation>>> reads = new ArrayList<>();
            for (String topic : TOPICS) {
                subscriptionsOf(topic)
                        .forEach(subscription -> reads.add(() -> read(client, checker, topic, subscription)));
            }
            List<Violation> violations = new ArrayList<>();
            for (Future<List<Violation>> read : threads.invokeAll(reads)) {
                violations.addAll(read.get());
            }
            return violations;
        } finally {
            threads.shutdownNow();
        }
    }

    private static List<String> subscriptionsOf(String topic) {
        if (topic.equals(Application.RESULTS)) {
            return List.of(AGAIN, WAITING);
        }
        return Application.TOPICS.contains(topic)
                ? List.of(AGAIN, Application.SINGLE, Application.CUMULATIVE)
                : List.of(AGAIN);
    }

    private static List<Violation> read(PulsarClient client, Checker checker, String topic, String subscription)
            throws Exception {
        try (Consumer<String> consumer = FaultRun.repeat(
                topic, PulsarCluster.RECOVERY, () -> Application.subscribe(client, topic, subscription))) {
            return checker.check(
                    topic, subscription, FaultRun.delivered(consumer, checker.expected(topic, subscription)));
        }
    }
}
