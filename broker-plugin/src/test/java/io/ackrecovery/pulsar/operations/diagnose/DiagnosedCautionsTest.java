package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.FakeSources.NOW;
import static io.ackrecovery.pulsar.operations.diagnose.FakeSources.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Caution;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Sample;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Hold;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import io.ackrecovery.pulsaradmin.Printed;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** The cautions that {@code diagnose} prints, for a topic and for the Pulsar cluster. */
class DiagnosedCautionsTest {

    private static final String ENDS = "../tools/operations/src/test/resources/cautions/ends.csv";
    private static final String LOSSES = "../tools/operations/src/test/resources/cautions/losses.csv";
    private static final TopicFacts.Subscription IDLE = new TopicFacts.Subscription(
            "billing", true, new TopicFacts.Consumers(1, 1, 0, false, 0, 0), 0, 0, "", null, false, null);

    @ParameterizedTest
    @CsvFileSource(files = ENDS)
    void aTopicShowsTheCautionsOfAnEndBeforeItsCommands(String end, String facts, String cautions) {
        String one = withTransactions(1, facts);
        String five = withTransactions(5, facts);

        assertThat(List.of(one, five)).allSatisfy(output -> {
            assertThat(Printed.cautions(output.substring(0, output.indexOf("pulsar-admin ack-recovery end-"))))
                    .isEqualTo(cautions);
            Printed.assertEachCommandStandsAlone(output);
        });
        assertThat(Printed.rows(one)).isLessThanOrEqualTo(Printed.ROWS);
        assertThat(five.split("\n\n", -1)).allMatch(paragraph -> Printed.rows(paragraph) <= Printed.ROWS);
    }

    @Test
    void eachRunningTransactionHasItsOwnAbort() {
        String output = withTransactions(3, "running messages_open");

        assertThat(output.lines().filter(line -> line.contains("abort-transaction")))
                .hasSize(3);
        assertThat(output).containsOnlyOnce("Flink").containsSubsequence("Flink", "abort-transaction");
        Printed.assertEachCommandStandsAlone(output);
    }

    @ParameterizedTest
    @CsvFileSource(files = ENDS)
    void thePulsarClusterShowsThoseThatLast(String end, String facts, String cautions) {
        HangingReport.Hanging hanging = new HangingReport.Hanging(
                "(0,900)",
                "overdue",
                0,
                null,
                List.of(),
                List.of(),
                List.of(facts.split(" ", -1)),
                List.of(),
                "",
                "undecided",
                List.of(),
                new HangingReport.CommandParts(List.of(), List.of(), false, false, false, List.of()),
                false,
                null);
        BrokerFacts.Transactions transactions = new BrokerFacts.Transactions(
                2,
                true,
                new Sample(List.of(new BrokerFacts.Held("(0,900)", TOPIC, NOW)), false),
                Sample.NONE,
                List.of(),
                false,
                LocalSummary.lastingCautions(
                        new HangingReport(null, "now", 1, List.of(hanging), List.of(), false), CleanUp.UNKNOWN),
                HeldTopics.NONE);

        assertThat(Printed.cautions(inCluster(List.of(), transactions)))
                .isEqualTo(Stream.of(cautions.split(" ", -1))
                        .filter(name -> !name.isEmpty() && Caution.valueOf(name).lasts())
                        .collect(Collectors.joining(" ")));
    }

    @ParameterizedTest
    @CsvFileSource(files = LOSSES)
    void aSkipFollowsItsCautions(LogKind kind, String cautions) {
        assertBeforeSkip(failed(kind, RecoveryPhase.STOPPED, Problem.LOST), cautions);
        assertBeforeSkip(
                failed(kind, RecoveryPhase.BACKING_OFF, Problem.UNAVAILABLE),
                ("SKIP_ONLY_IF_GONE " + cautions).strip());
    }

    private static void assertBeforeSkip(RecoveryFacts recovery, String cautions) {
        FakeSources sources = new FakeSources();
        sources.put(loaded(List.of(recovery), List.of()));

        assertThat(List.of(print(sources.diagnose()), inCluster(List.of(recovery), BrokerFacts.Transactions.NONE)))
                .allSatisfy(output -> {
                    assertThat(Printed.cautions(output.substring(0, output.indexOf("pulsar-admin ack-recovery skip"))))
                            .isEqualTo(cautions);
                    assertThat(Printed.rows(output)).isLessThanOrEqualTo(Printed.ROWS);
                });
    }

    private static RecoveryFacts failed(LogKind kind, RecoveryPhase phase, Problem problem) {
        String log = switch (kind) {
            case PENDING_ACKS -> "t/n/persistent/orders-billing__transaction_pending_ack";
            case TRANSACTION_BUFFER -> LogKind.bufferOf("t/n/persistent/orders");
            case COORDINATOR -> LogKind.logOfCoordinator(0);
        };
        RecoveryFacts.Failure failure =
                new RecoveryFacts.Failure(problem, "cannot read ledger 52", 52L, List.of(), true);
        String subscription = kind == LogKind.PENDING_ACKS ? "billing" : null;
        return new RecoveryFacts(log, TOPIC, subscription, phase, NOW, 9L, 20, 35, null, null, failure, false);
    }

    /** The diagnosis finds out by itself that coordinator 2 does not exist. */
    private static String withTransactions(int count, String names) {
        Set<Fact> facts = EnumSet.copyOf(Requests.facts(List.of(names.split(" ", -1))));
        long coordinator = facts.remove(Fact.NO_COORDINATOR) ? 2 : 0;
        Set<Fact> ofCoordinator = EnumSet.range(Fact.RUNNING, Fact.NEVER_ASSIGNED);
        ofCoordinator.retainAll(facts);
        FakeSources sources = new FakeSources();
        sources.recorded = CompletableFuture.completedFuture(facts);
        List<Hold> holds = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            TxnId id = new TxnId(coordinator, 900L + index);
            sources.known.add(new TransactionLookup.Known(id, ofCoordinator, null, null, List.of()));
            holds.add(
                    facts.contains(Fact.ACKS_OPEN) || facts.contains(Fact.ACKS_LATE)
                            ? new Hold(id, TOPIC, "billing", null, 1, NOW, false, false)
                            : new Hold(
                                    id,
                                    TOPIC,
                                    null,
                                    "52:" + index,
                                    9,
                                    NOW,
                                    facts.contains(Fact.TOPIC_IN_DOUBT),
                                    facts.contains(Fact.TERMINATED)));
        }
        sources.put(loaded(List.of(), holds));
        return print(sources.diagnose());
    }

    private static TopicFacts loaded(List<RecoveryFacts> recoveries, List<Hold> holds) {
        Owner owner = Owner.answering("broker-1:8080");
        return new TopicFacts(
                TOPIC,
                owner,
                TopicFacts.State.LOADED,
                recoveries,
                holds,
                List.of(IDLE),
                List.of(),
                List.of(),
                List.of(),
                false);
    }

    private static String inCluster(List<RecoveryFacts> recoveries, BrokerFacts.Transactions transactions) {
        List<RecoveryGroup> groups = RecoveryGroup.merge(recoveries.stream().map(RecoveryGroup::of));
        BrokerFacts broker = new BrokerFacts(List.of(), groups, 1, transactions, List.of(), List.of());
        ClusterFacts cluster =
                new ClusterFacts(List.of(broker), new TreeMap<>(), new FakeSources().around.bookies(), Optional.of(2));
        return print(new ClusterExplainer(cluster, NOW).explain());
    }

    private static String print(Record diagnosis) {
        return Printed.diagnosis(Json.tree(diagnosis));
    }
}
