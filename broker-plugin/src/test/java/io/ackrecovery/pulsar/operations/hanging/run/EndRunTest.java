package io.ackrecovery.pulsar.operations.hanging.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

import io.ackrecovery.admin.hanging.EndCommand;
import io.ackrecovery.admin.hanging.EndReport;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which steps a command sends to the brokers, and in which order. */
class EndRunTest {

    private static final String ONE = "'transactions': ['(0,1)']";
    private static final String PREVIEW = "{" + ONE + "}";
    private static final String COMMIT = "{" + ONE + ", 'decision': 'commit', 'confirmed': true}";
    private static final String ABORT = COMMIT.replace("commit", "abort");
    private static final String ALL = "{'allDecided': true, 'confirmed': true}";
    private static final String COMMITTED = "erased commit_marker messages_open";

    private final ScriptedBrokers brokers = new ScriptedBrokers();

    @Test
    void aCommitOnOneBrokerForbidsTheAbortOnAllAndMessagesGoFirst() {
        brokers.has("a", "(0,1)", "erased acks_open").has("b", "(0,1)", "erased commit_marker");

        assertFails(ABORT, "the recorded decision is commit");
        assertThat(brokers.run(PREVIEW).failed()).isFalse();
        assertThat(brokers.ends).isEmpty();

        assertThat(brokers.run(COMMIT).summary()).isEqualTo("Transaction (0,1) is committed.");
        assertThat(brokers.ends)
                .containsExactly(
                        "b (0,1) commit messages", "a (0,1) commit messages", "b (0,1) commit", "a (0,1) commit");
        assertThat(brokers.steps)
                .allSatisfy(step -> assertThat(step.request().facts()).contains("acks_open", "commit_marker"));
        assertThat(brokers.requests).allMatch(request -> request.caller().name().equals("admin at 10.0.0.9:1"));
    }

    @Test
    void endsNothingUnlessEveryBrokerAndTopicWasExamined() {
        brokers.has("a", "(0,1)", COMMITTED);

        assertFails(
                COMMIT.replace("}", ", 'topics': ['t/n/unowned']}"), "no broker has examined persistent://t/n/unowned");
        brokers.failure =
                (broker, step) -> Optional.of(Answer.error(502, "it is down")).filter(any -> broker.equals("b"));
        assertFails(COMMIT, "Nothing was ended. Broker b: it is down");
        assertFails(ALL, "Broker b: it is down");

        assertThat(brokers.ends).isEmpty();
    }

    @Test
    void endsNothingIfABrokerObjects() {
        brokers.has("a", "(0,1)", COMMITTED);
        brokers.obstacles = List.of("another must end first");

        assertFails(COMMIT, "another must end first");
        assertFails(ALL, "1 obstructed");
        assertThat(brokers.run(PREVIEW).detail().choices())
                .allMatch(each -> each.refusal() != null && each.loss() == null);
        assertThat(brokers.ends).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            never_assigned messages_open       | ""                                   | 1
            never_assigned no_coordinator messages_open | ""                          | 1
            forgotten messages_open            | ""                                   | 1
            in_doubt                           | ""                                   | 1
            forgotten commit_marker            | ""                                   | 1
            forgotten commit_marker acks_late  | ""                                   | 0
            committing messages_open           | ""                                   | 0
            committing messages_open           | , 'search': true                     | 1
            forgotten messages_open            | , 'acceptLoss': true                 | 0
            forgotten messages_open            | , 'acceptLoss': true, 'search': true | 1
            """)
    void searchesIfALogThatWasNotReadCouldChangeTheEnd(String facts, String options, int searches) {
        brokers.has("a", "(0,1)", facts);

        assertThat(brokers.run(COMMIT.replace("}", options + "}")).failed()).isFalse();
        assertThat(brokers.searches).hasSize(searches);
    }

    @Test
    void aFailedSearchAllowsNoGuessAndNamesTheCostOfOne() {
        brokers.has("a", "(0,1)", "never_assigned messages_open");
        brokers.searchFinds = List.of();
        brokers.unreadable = List.of("a topic");

        assertFails(COMMIT, "the search could not read all logs");
        assertFails(ABORT, "the search could not read all logs");
        assertThat(brokers.run(PREVIEW).detail().choices())
                .hasSize(2)
                .allSatisfy(choice -> assertThat(choice.loss()).contains("may show the other end"));
        assertThat(brokers.ends).isEmpty();
    }

    @Test
    void allDecidedEndsOnlyWhatTheEvidenceProves() {
        List<String> facts = List.of(
                COMMITTED,
                "forgotten messages_aborted acks_open",
                "erased messages_open",
                "forgotten commit_marker messages_late",
                "erased commit_marker messages_aborted messages_open",
                "never_assigned acks_aborted messages_open",
                "erased acks_aborted messages_open",
                "forgotten entries_lost commit_marker messages_open topic_not_in_doubt",
                "forgotten messages_aborted messages_open",
                "forgotten entries_lost commit_marker messages_open topic_in_doubt");
        IntStream.range(0, facts.size()).forEach(index -> brokers.has("a", "(0," + index + ")", facts.get(index)));

        assertThat(brokers.run("{'allDecided': true}").summary())
                .isEqualTo("10 transactions: 1 to abort, 2 to commit, 7 undecided.");
        assertThat(brokers.ends).isEmpty();
        EndReport report = brokers.run(ALL);

        assertThat(report.failed()).isFalse();
        assertThat(report.summary()).isEqualTo("10 transactions: 1 aborted, 2 committed, 7 undecided.");
        assertThat(brokers.ends)
                .filteredOn(end -> end.startsWith("a"))
                .containsExactly(
                        "a (0,0) commit messages",
                        "a (0,9) commit messages",
                        "a (0,0) commit",
                        "a (0,1) abort",
                        "a (0,9) commit");
        assertThat(brokers.searches).hasSize(2).allMatch(wanted -> wanted.size() == facts.size());
    }

    @Test
    void aTopicWithAnOpenTransactionThatDoesNotLoadIsNoAllClear() {
        assertThat(brokers.run(ALL).summary()).startsWith("No hanging transaction was found");

        brokers.othersOpen = Set.of("persistent://t/n/unowned");

        assertFails(ALL, "it is not known whether they hang");
        assertThat(brokers.run(ALL).paragraphs().toString()).contains("Not examined: persistent://t/n/unowned");
    }

    @Test
    void aResultSaysThatOnlyItsSearchHasFoundLostEntries() {
        brokers.has("a", "(0,1)", COMMITTED + " acks_open");
        brokers.searchFinds = List.of("searched_all", "entries_lost");

        assertThat(brokers.run(ALL).transactions().get(0).reason()).contains("redo-lost-results");
    }

    @Test
    void manyShareRequestsThatFitAndOneThatFailsHoldsUpNoOther() {
        IntStream.range(0, 100).forEach(index -> brokers.has("a", "(0," + index + ")", COMMITTED));
        brokers.failure = (broker, step) -> Optional.of(Answer.error(503, "its topic hangs"))
                .filter(any -> broker.equals("a")
                        && step.decision() != null
                        && step.transaction().equals("(0,7)"));

        assertFails(ALL, "99 committed, 1 not finished");

        assertThat(brokers.ends)
                .filteredOn(end -> end.contains("(0,7)"))
                .hasSize(1 + AllBrokers.ATTEMPTS)
                .allMatch(end -> end.endsWith("messages"));
        assertThat(brokers.requests)
                .hasSizeLessThan(100)
                .allMatch(request -> request.body().length <= ScriptedBrokers.MAX_BODY_BYTES);
        assertThat(brokers.steps).filteredOn(step -> step.isGone()).hasSize(2 * 99 + AllBrokers.ATTEMPTS);
    }

    @Test
    void oneThatCouldHarmAnotherEndsAloneAfterTheOthers() {
        brokers.has("a", "(0,1)", COMMITTED).has("a", "(0,2)", COMMITTED);
        brokers.obstaclesAmongOthers.put("(0,1)", List.of("Pulsar would also abort another"));

        assertThat(brokers.run(ALL).summary()).isEqualTo("2 transactions: 2 committed.");
        assertThat(brokers.ends).containsSubsequence("a (0,2) commit", "b (0,1) commit messages", "a (0,1) commit");
    }

    @Test
    void aRefusalOfOneOfSeveralLeavesTheOthers() {
        brokers.has("a", "(0,1)", COMMITTED).has("a", "(0,2)", "erased messages_open");

        assertFails(ABORT.replace("'(0,1)'", "'(0,1)', '(0,2)'"), "1 aborted, 1 refused");
        assertThat(brokers.ends).containsExactly("b (0,2) abort", "a (0,2) abort");
    }

    @Test
    void noInputIsAcknowledgedWhileATopicIsNotRecovered() {
        brokers.has("a", "(0,1)", COMMITTED + " acks_open");
        brokers.notRecovered = List.of(new Participant("persistent://t/n/stopped", null, "is not recovered", false));

        assertThat(brokers.run(PREVIEW).detail().choices().get(0).risks())
                .singleElement()
                .asString()
                .contains("only in part", "t/n/stopped");
        assertFails(COMMIT, "repeat the command after the recovery");
        assertThat(brokers.ends).isNotEmpty().allMatch(end -> end.endsWith("messages"));
    }

    @Test
    void aConfirmationHoldsOnlyForWhatItsPreviewHasShown() {
        brokers.has("a", "(0,1)", "erased messages_open");
        String confirmation =
                COMMIT.replace("}", ", 'agreement': '" + brokers.run(PREVIEW).agreement() + "'}");

        brokers.has("b", "(0,1)", "erased acks_open");
        assertFails(confirmation, "the preview has changed");
        assertThat(brokers.ends).isEmpty();

        assertThat(brokers.run(COMMIT.replace(
                                "}", ", 'agreement': '" + brokers.run(PREVIEW).agreement() + "'}"))
                        .failed())
                .isFalse();
    }

    @Test
    void onlyAConfirmedCommandLoadsACoordinatorAndNoneWaitsForAStoppedOne() {
        brokers.has("a", "(0,1)", COMMITTED);
        brokers.isCoordinatorUnloaded = true;
        assertThat(brokers.run(PREVIEW).transactions().get(0).state()).isEqualTo("coordinator_unloaded");

        brokers.coordinatorPhase = "stopped";
        assertFails(COMMIT, "First retry that recovery, or skip");
        assertThat(brokers.run(PREVIEW).detail().stopped().broker()).isEqualTo("b");
        verify(brokers.own, never()).loadCoordinator(anyLong(), any());

        brokers.coordinatorPhase = "recovered";
        doAnswer(call -> brokers.isCoordinatorUnloaded = false)
                .when(brokers.own)
                .loadCoordinator(anyLong(), any());
        assertThat(brokers.run(COMMIT).summary()).contains("is committed");
    }

    @Test
    void aRepeatedCommandJoinsTheRunningOneAndTheirNumberIsBounded() {
        brokers.has("a", "(0,1)", COMMITTED);
        List<Runnable> begun = new ArrayList<>();
        EndRuns runs = new EndRuns(brokers.own, task -> {
            begun.add(task);
            return new Thread(() -> {});
        });
        EndCommand command = ScriptedBrokers.command(COMMIT);

        runs.start(command, "admin", brokers.brokers());
        CompletionStage<EndReport> repeated = runs.start(command, "admin", brokers.brokers());
        assertThat(begun).hasSize(1);
        String id = repeated.toCompletableFuture().join().id();
        begun.get(0).run();

        assertThat(runs.progress(id).toCompletableFuture().join().summary()).contains("is committed");
        assertThatThrownBy(() -> runs.progress("other")).isInstanceOf(Refusal.class);
        assertThatThrownBy(() -> IntStream.range(0, 9)
                        .forEach(index -> runs.start(
                                ScriptedBrokers.command(PREVIEW.replace(",1", "," + index)),
                                "admin",
                                brokers.brokers())))
                .hasMessageContaining("runs 8 commands");
    }

    private void assertFails(String command, String summary) {
        EndReport report = brokers.run(command);

        assertThat(report.summary()).contains(summary);
        assertThat(report.failed()).isTrue();
    }
}
