package io.ackrecovery.lines.hanging;

import static io.ackrecovery.lines.fixtures.CrashedPipeline.BOOKS;
import static io.ackrecovery.lines.fixtures.CrashedPipeline.COORDINATOR;
import static io.ackrecovery.lines.fixtures.Payments.ORDERS;
import static io.ackrecovery.lines.fixtures.Payments.RESULTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.CrashedPipeline;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.Payments;
import io.ackrecovery.lines.fixtures.Payments.Attempt;
import io.ackrecovery.lines.fixtures.Payments.Commit;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.lines.fixtures.TwoBrokers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pulsar.client.admin.Topics;
import org.apache.pulsar.client.api.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Both brokers of a pipeline are killed within its transactions, and a ledger of each kind is lost. An operator pastes
 * what the tools print, and follows {@code docs/applications.md}. In the end, each order has exactly one payment.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class CrashedPipelineIT {

    private static final String DIAGNOSE = "pulsar-admin ack-recovery diagnose";
    private static final String PIPELINE = TransactionClient.SUBSCRIPTION;
    private static final String COME_AGAIN = "docs/applications.md#inputs-that-come-again";
    private static final Pattern RANGE = Pattern.compile("was sent between (\\S+) and (\\S+)\\.");

    /** The times that a skip has printed. */
    private record Range(Instant from, Instant to) {
        static Range of(String printed) {
            MatchResult times = find(RANGE, printed);
            return new Range(Instant.parse(times.group(1)), Instant.parse(times.group(2)));
        }
    }

    @TempDir
    Path folder;

    private final Payments.Log log = new Payments.Log();
    private CrashedPipeline pipeline;
    private TwoBrokers brokers;

    @BeforeEach
    void start() throws Exception {
        pipeline = new CrashedPipeline(folder, log);
    }

    @AfterEach
    void stop() throws Exception {
        pipeline.stop();
    }

    @Test
    void thePrintedCommandsEndTheIncident() throws Exception {
        brokers = pipeline.crash();

        String wayOut = paste(DIAGNOSE);
        List<String> commands = commands(wayOut);
        // The ledgers cannot be restored.
        commands.removeIf(command -> command.contains(" retry "));
        assertThat(commands)
                .satisfiesExactly(
                        keep -> assertThat(keep).contains("create-subscription", ORDERS),
                        topic -> assertThat(topic).contains(" skip ", RESULTS),
                        subscription -> assertThat(subscription).contains(" skip ", ORDERS),
                        coordinator -> assertThat(coordinator).contains(" skip ", COORDINATOR),
                        release -> assertThat(release).contains("unsubscribe", ORDERS));
        assertThat(wayOut).containsSubsequence(COME_AGAIN, commands.get(0));
        paste(commands.get(0));
        Range lostResults = Range.of(paste(commands.get(1)));
        assertThat(paste(preview(commands.get(2)))).containsOnlyOnce(COME_AGAIN);
        String skipped = paste(commands.get(2));
        assertThat(skipped).contains(COME_AGAIN);
        paste(commands.get(3));

        List<String> ends = endTransactionsInDoubt();
        assertThat(paste(DIAGNOSE)).contains("Found nothing wrong");

        List<Integer> paid = resume(Range.of(skipped).to());
        List<Attempt> missing = log.byTransaction.values().stream()
                .filter(attempt -> attempt.commit() != Commit.NOT_CALLED && !paid.contains(attempt.order()))
                .toList();
        assertThat(missing)
                .isNotEmpty()
                .allSatisfy(attempt -> assertThat(attempt.sent()).isBetween(lostResults.from(), lostResults.to()));

        long firstLedger = brokers.far().ledgersOf(ORDERS).get(0);
        brokers.far().unload(ORDERS);
        assertThat(trimOrders()).contains(firstLedger);
        redo(lostResults, paid);
        paste(commands.get(4));
        Pause.until(() -> !trimOrders().contains(firstLedger));

        try (Payments payments = new Payments(brokers.near().client(), PIPELINE, log)) {
            for (String subscription : List.of(BOOKS, "new")) {
                assertThat(paid(payments, subscription))
                        .containsExactlyInAnyOrderElementsOf(
                                IntStream.range(0, log.orders).boxed().toList());
            }
        }
        assertThat(paste("pulsar-admin ack-recovery history"))
                .contains(ends)
                .contains("skip in public/default/payments", "skip in sub on public/far/orders")
                .contains("sent between " + lostResults.from() + " and " + lostResults.to())
                .doesNotContain("order-");
    }

    @Test
    void lossesThatStopNoRecoveryGetARangeAndARecord() throws Exception {
        brokers = pipeline.crashAheadOfTheBooks();

        new DiagnosisResource(brokers.near()).ofCluster("ledger_missing", "was sent between");
        String findings = paste(DIAGNOSE + " " + RESULTS);
        assertThat(findings).containsSubsequence("ack-recovery-keep", " skip ").doesNotContain("reset-cursor");
        assertThat(commands(findings)).singleElement().asString().contains(" skip ");
        List<Range> ranges =
                List.of(Range.of(findings), Range.of(paste(commands(findings).get(0))));

        try (Payments payments = new Payments(brokers.near().client(), PIPELINE, log)) {
            for (String subscription : List.of(BOOKS, "new")) {
                List<Integer> paid = paid(payments, subscription);
                assertThat(log.byTransaction.values())
                        .filteredOn(attempt -> !paid.contains(attempt.order()))
                        .hasSize(8)
                        .allSatisfy(attempt -> {
                            Range range = ranges.get(attempt.order() < 20 ? 1 : 0);
                            assertThat(attempt.sent()).isBetween(range.from(), range.to());
                        });
            }
        }
        try (RunningBroker later = pipeline.restartAll()) {
            SnapshotNamespace.load(later, RESULTS);
            String history = new OperatorShell(
                            Files.createDirectory(folder.resolve("later")),
                            later.broker().getWebServiceAddress())
                    .paste("pulsar-admin ack-recovery history");
            assertThat(history)
                    .containsOnlyOnce("loss in public/default/payments")
                    .containsOnlyOnce("skip in public/default/payments")
                    .contains(ranges.stream()
                            .map(range -> "sent between " + range.from() + " and " + range.to())
                            .toList());
        }
    }

    /** The application's log decides. Where it does not know the outcome, the preview must. Returns the ends. */
    private List<String> endTransactionsInDoubt() throws Exception {
        String findHanging = "pulsar-admin ack-recovery find-hanging";
        assertThat(commands(paste(DIAGNOSE))).contains(findHanging);
        Map<String, List<String>> found = brokers.findHanging();
        assertThat(found.keySet()).map(id -> log.byTransaction.get(id).commit()).contains(Commit.UNANSWERED);
        List<String> ends = new ArrayList<>();
        for (Map.Entry<String, List<String>> each : found.entrySet()) {
            Commit commit = log.byTransaction.get(each.getKey()).commit();
            String end = commit == Commit.NOT_CALLED ? "abort" : "commit";
            List<String> right = each.getValue().stream()
                    .filter(line -> line.contains(" --" + end + " "))
                    .toList();
            assertThat(right).as("%s of %s", end, each).hasSize(1);
            if (commit == Commit.UNANSWERED) {
                assertThat(paste(preview(right.get(0)))).contains("Decision: commit", "applies its acknowledgements");
            }
            paste(right.get(0));
            ends.add(end + " of transaction " + each.getKey());
        }
        return ends;
    }

    /** The steps of "Inputs that come again". Returns the orders that have a payment at the end of the input. */
    private List<Integer> resume(Instant mayComeAgainUntil) throws Exception {
        try (Payments payments = new Payments(brokers.near().client(), PIPELINE, log)) {
            List<Integer> paid = paid(payments, BOOKS);
            List<Integer> dropped = new ArrayList<>();
            int last = payments.order();
            Message<Integer> order;
            do {
                order = payments.receive();
                if (!published(order).isAfter(mayComeAgainUntil) && paid.contains(order.getValue())) {
                    dropped.add(order.getValue());
                    payments.drop(order);
                } else {
                    payments.pay(order);
                }
            } while (order.getValue() != last);
            assertThat(dropped)
                    .as("paid orders that came again, which only a lost acknowledgement may cause")
                    .isNotEmpty()
                    .isSubsetOf(pipeline.nearLostAcknowledgements());
            Pause.until(() -> topics().getStats(ORDERS, true)
                            .getSubscriptions()
                            .get(PIPELINE)
                            .getMsgBacklog()
                    == 0);
            return paid(payments, BOOKS);
        }
    }

    /** The steps of "Redo lost results". */
    private void redo(Range lost, List<Integer> paid) throws Exception {
        MatchResult first = find(
                Pattern.compile("\"ledgerId\" : (-?\\d+),\\s+\"entryId\" : (-?\\d+)"),
                paste("pulsar-admin topics get-message-id --datetime "
                        + lost.from().minus(Duration.ofMinutes(10)) + " " + ORDERS));
        paste("pulsar-admin topics create-subscription -s redo -m %s:%s %s"
                .formatted(first.group(1), first.group(2), ORDERS));
        try (Payments payments = new Payments(brokers.near().client(), "redo", log)) {
            for (var order = payments.receive(); !published(order).isAfter(lost.to()); order = payments.receive()) {
                if (!paid.contains(order.getValue())) {
                    payments.pay(order);
                }
            }
        }
        paste("pulsar-admin topics unsubscribe -s redo " + ORDERS);
    }

    /** Fails if an order has two payments, or one whose commit was never called. */
    private List<Integer> paid(Payments payments, String subscription) throws Exception {
        List<Message<Integer>> results = payments.results(subscription);
        assertThat(results).map(log::of).noneMatch(attempt -> attempt.commit() == Commit.NOT_CALLED);
        List<Integer> orders = results.stream().map(Message::getValue).toList();
        assertThat(orders).doesNotHaveDuplicates();
        return orders;
    }

    /** Returns the ledgers that remain. */
    private List<Long> trimOrders() throws Exception {
        topics().getSubscriptions(ORDERS);
        topics().trimTopic(ORDERS);
        return brokers.far().ledgersOf(ORDERS);
    }

    private Topics topics() throws Exception {
        return brokers.near().broker().getAdminClient().topics();
    }

    private String paste(String command) throws Exception {
        return brokers.shell().paste(command);
    }

    private static String preview(String command) {
        return command.replace(" --yes", "");
    }

    private static Instant published(Message<Integer> order) {
        return Instant.ofEpochMilli(order.getPublishTime());
    }

    private static MatchResult find(Pattern pattern, String printed) {
        assertThat(printed).containsPattern(pattern);
        return pattern.matcher(printed).results().findFirst().orElseThrow();
    }

    private static List<String> commands(String printed) {
        return new ArrayList<>(printed.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("pulsar-admin "))
                .toList());
    }
}
