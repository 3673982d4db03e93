package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.FakeSources.NOW;
import static io.ackrecovery.pulsar.operations.diagnose.FakeSources.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.admin.brokers.Gathered;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.operations.advice.Caution;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Sample;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Transactions;
import io.ackrecovery.pulsaradmin.Printed;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order and the number of the skips in a diagnosis. The facts pass through JSON, as between brokers. */
class WayOutTest {

    private static final String SKIP = "pulsar-admin ack-recovery skip ";

    private final Gathered gathered = new Gathered(new TreeMap<>(), new TreeMap<>());
    private BookieFacts bookies = new BookieFacts(3, List.of(), List.of(), 2);

    @Test
    void allLogsHaveTheirCommandsInOneOrder() throws IOException {
        add(Transactions.NONE, Stream.of(coordinator(0), subscription("a"), topic("z")));
        add(Transactions.NONE, Stream.of(coordinator(1), subscription("b"), subscription("c"), topic("y")));

        String output = print();

        Printed.assertIsAsInFile("way-out", output);
        assertThat(skips(output))
                .map(command -> command.replaceAll(".*/| --.*", ""))
                .containsExactly(
                        "y",
                        "z",
                        "a",
                        "b",
                        "c",
                        "transaction_coordinator_assign-partition-0",
                        "transaction_coordinator_assign-partition-1");
        assertThat(Printed.cautions(beforeSkips(output)))
                .isEqualTo("DROP_DONE_INPUTS STOP_CLIENTS_IF_STOCK NO_STOCK_BROKER NO_FAILOVER");
        assertThat(output.substring(output.indexOf(SKIP))).doesNotContain(" retry --", "create-subscription");
    }

    @Test
    void theCautionsOfHangingTransactionsPrecedeASkip() {
        Sample hanging = new Sample(List.of(new BrokerFacts.Held("(0,1)", TOPIC, NOW)), false);
        add(
                new Transactions(
                        1,
                        true,
                        hanging,
                        Sample.NONE,
                        List.of(),
                        false,
                        List.of(Caution.STOP_CLIENTS.line()),
                        HeldTopics.NONE),
                Stream.of(topic("a")));

        assertThat(Printed.cautions(beforeSkips(print()))).isEqualTo("STOP_CLIENTS");
    }

    @Test
    void thousandsOfLogsNeedNoMoreThanDozens() {
        add(Transactions.NONE, subscriptions(40));
        String dozens = print();
        add(Transactions.NONE, subscriptions(5000).skip(40));

        assertThat(print().lines()).hasSameSizeAs(dozens.lines().toList());
        assertThat(skips(dozens))
                .hasSize(RecoveryGroup.MAX_LISTED + 2)
                .endsWith(SKIP + "--all-stopped --all-brokers --kind subscription --yes");
    }

    @Test
    void manyCoordinatorsShareOneCommand() {
        add(Transactions.NONE, IntStream.range(0, 16).mapToObj(WayOutTest::coordinator));

        assertThat(skips(print()))
                .containsExactly(SKIP + "--all-stopped --all-brokers --kind transaction_coordinator --yes");
    }

    @Test
    void noCommandSkipsUnlistedLogsWhileABookieIsDown() {
        bookies = new BookieFacts(2, List.of(), List.of("down:1"), 2);
        add(Transactions.NONE, subscriptions(40));

        assertThat(print()).contains("Diagnose again for the others").doesNotContain("skip --all-stopped");
    }

    @Test
    void aLogThatNeedsARepairGetsNoSkip() {
        add(Transactions.NONE, Stream.of(subscription("a"), subscription("b").with(copies(Reply.NO_LEDGER))));

        assertThat(print()).containsSubsequence(" repair --bookies ", SKIP);
        assertThat(skips(print())).singleElement().asString().contains("/a ");
    }

    @ParameterizedTest
    @CsvSource({"READ_ERROR, 1", "NO_ENTRY, 1", "INTACT, 0", "NONE, 0", "DISCONNECTED, 0", "NO_LEDGER, 0", "UNKNOWN, 0"
    })
    void anUnreadableEntryGetsASkipIfNoOtherBookieCanHaveIt(Reply other, int skips) {
        RecoveryFacts retrying =
                failed(subscription("a").log(), "a", "s", RecoveryPhase.BACKING_OFF, Problem.UNAVAILABLE);
        add(Transactions.NONE, Stream.of(retrying.with(copies(other))));

        assertThat(skips(print())).hasSize(skips).allMatch(each -> each.contains("--unavailable"));
    }

    private static CopyFacts copies(Reply other) {
        return new CopyFacts(7, new TreeMap<>(Map.of("bk1:1", Reply.READ_ERROR, "bk2:1", other)));
    }

    private static List<String> skips(String output) {
        return output.lines()
                .map(String::strip)
                .filter(line -> line.startsWith(SKIP))
                .toList();
    }

    private static String beforeSkips(String output) {
        return output.substring(0, output.indexOf(SKIP));
    }

    private String print() {
        JsonNode diagnosis = Json.tree(
                new ClusterExplainer(ClusterFacts.of(gathered, Optional.of(bookies), Optional.of(2)), NOW).explain());
        return Printed.diagnosis(diagnosis);
    }

    private void add(Transactions transactions, Stream<RecoveryFacts> recoveries) {
        Map<Boolean, List<RecoveryFacts>> areCoordinators =
                recoveries.collect(Collectors.partitioningBy(each -> LogKind.of(each.log()) == LogKind.COORDINATOR));
        List<RecoveryGroup> groups =
                RecoveryGroup.merge(areCoordinators.get(false).stream().map(RecoveryGroup::of));
        gathered.answers()
                .put(
                        "a:" + gathered.answers().size(),
                        Json.tree(new BrokerFacts(
                                areCoordinators.get(true), groups, 1, transactions, List.of(), List.of())));
    }

    private static Stream<RecoveryFacts> subscriptions(int count) {
        return IntStream.range(10_000, 10_000 + count).mapToObj(id -> subscription("o" + id));
    }

    private static RecoveryFacts subscription(String topic) {
        return stopped("t/n/persistent/" + topic + "-s__transaction_pending_ack", topic, "s");
    }

    private static RecoveryFacts topic(String topic) {
        return stopped(LogKind.bufferOf("t/n/persistent/" + topic), topic, null);
    }

    private static RecoveryFacts coordinator(int id) {
        return stopped(LogKind.logOfCoordinator(id), "assign", null);
    }

    private static RecoveryFacts stopped(String log, String topic, String subscription) {
        return failed(log, topic, subscription, RecoveryPhase.STOPPED, Problem.LOST);
    }

    private static RecoveryFacts failed(
            String log, String topic, String subscription, RecoveryPhase phase, Problem problem) {
        RecoveryFacts.Failure failure = new RecoveryFacts.Failure(problem, "cannot read ledger 7", 7L, List.of(), true);
        return new RecoveryFacts(
                log, "persistent://t/n/" + topic, subscription, phase, NOW, null, 1, 2, null, null, failure, false);
    }
}
