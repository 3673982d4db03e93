package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.FakeSources.NOW;
import static io.ackrecovery.pulsar.operations.diagnose.FakeSources.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.diagnose.Diagnosis;
import io.ackrecovery.admin.diagnose.Diagnosis.Finding;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.operations.advice.AdminCommands;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.advice.CursorAdvice;
import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.operations.advice.FailureAdvice;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.pulsar.operations.advice.AdviceViews;
import io.ackrecovery.pulsar.operations.diagnose.RecoveryFacts.Failure;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Consumers;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Hold;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.State;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Subscription;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an investigation of scripted facts explains. */
class ExplainerTest {

    private static final TxnId ID = new TxnId(0, 17);
    private static final Owner OWNER = Owner.answering("a:1");
    private static final Consumers READY = new Consumers(1, 1, 0, false, 0, 0);
    private static final Consumers FULL = new Consumers(1, 0, 0, false, 0, 0);
    private static final Consumers NONE = new Consumers(0, 0, 0, false, 0, 0);
    private static final Subscription IDLE = new Subscription("s", true, READY, 0, 0, "", null, false, null);
    private static final String BUFFER = LogKind.bufferOf("t/n/persistent/orders");

    private final FakeSources cluster = new FakeSources();

    @Test
    void saysWhatItCheckedIfNothingIsWrong() {
        loaded(TOPIC, IDLE);
        Diagnosis diagnosis = cluster.diagnose();
        assertThat(diagnosis.findings()).isEmpty();
        assertThat(diagnosis.incomplete()).isEmpty();
        assertThat(diagnosis.checked().toString()).contains("loaded on a:1", "1 of 1 consumers", "Not checked");
        assertThat(cluster.requests).containsExactly("a:1", "a:1");
    }

    @Test
    void endsWithWhatIsWrongInThePulsarCluster() {
        RecoveryFacts stopped = recovery(
                LogKind.logOfCoordinator(0), FakeSources.COORDINATOR, null, RecoveryPhase.STOPPED, Problem.LOST);
        cluster.coordinators.add(stopped);
        cluster.around = new ClusterFacts(
                List.of(new BrokerFacts(
                        List.of(stopped), List.of(), 1, BrokerFacts.Transactions.NONE, List.of(), List.of())),
                new TreeMap<>(Map.of("b:1", "broker b:1 does not have the plug-in")),
                Optional.of(new BookieFacts(1, List.of(), List.of("bk2:3181", "bk3:3181"), 2)),
                Optional.of(2));

        loaded(TOPIC, IDLE);
        assertThat(cluster.diagnose().findings())
                .extracting(Finding::cause)
                .containsExactly("brokers_missing", "bookies_down", "too_few_bookies", "coordinator_stopped");
        assertThat(cluster.diagnose().incomplete())
                .as("another broker does not fail a script")
                .isEmpty();

        loaded(TOPIC, waiting(NONE, ""));
        assertThat(cluster.diagnose().findings())
                .as("the coordinator is explained once")
                .extracting(Finding::cause)
                .containsExactly(
                        "recovery_stopped", "no_consumer", "brokers_missing", "bookies_down", "too_few_bookies");
    }

    @Test
    void partitionsAddUpTheirUnacknowledgedMessages() {
        for (int index = 0; index < 3; index++) {
            loaded(TOPIC + "-partition-" + index, waiting(new Consumers(1, 0, 1, false, 10, 0), ""));
        }
        assertThat(only("unacked_limit").details()).contains("Its consumers have not acknowledged 30 messages.");
    }

    @ParameterizedTest
    @CsvSource({
        "0, 30, 0, false, not_acknowledged, 0",
        "0, 31, 0, false, not_acknowledged, 0",
        "0, 29, 0, false,                 , 0",
        "0, 30, 5, false,                 , 1",
        "5, 30, 0, false,                 , 1",
        "0, 30, 0, true,                  , 1",
        "5, 30, 5, false, not_dispatched,   0"
    })
    void aBacklogWithoutProgressIsNeverClear(
            int unreadBefore, int backlog, int unread, boolean isHeldNow, String cause, int incomplete) {
        loaded(TOPIC, new Subscription("s", true, READY, 30, unreadBefore, "", null, false, null));
        cluster.betweenLooks = () -> loaded(
                TOPIC,
                new Subscription("s", true, READY, backlog, unread, "", null, false, null),
                isHeldNow ? new Hold[] {hold(ID, TOPIC)} : new Hold[0]);

        Diagnosis diagnosis = cluster.diagnose();

        assertThat(diagnosis.findings())
                .extracting(Finding::cause)
                .isEqualTo(Stream.ofNullable(cause).toList());
        assertThat(diagnosis.incomplete()).hasSize(incomplete);
    }

    @Test
    void aReplayThatEndsBetweenTheLooksHidesNoTransaction() {
        recovering(recovery(BUFFER, TOPIC, null, RecoveryPhase.RECOVERING, null));
        cluster.betweenLooks = () -> open(Fact.RUNNING);

        only("transaction_running");
    }

    @Test
    void aTopicThatKeepsChangingIsNotExamined() {
        AtomicInteger looks = new AtomicInteger();
        loaded(TOPIC, IDLE);
        cluster.betweenLooks = () -> loaded(
                TOPIC, new Subscription("s" + looks.incrementAndGet(), true, READY, 9, 9, "", null, false, null));

        assertThat(cluster.diagnose().incomplete()).singleElement().asString().contains("during the diagnosis");
        assertThat(looks).hasValue(2);
    }

    @Test
    void aSubscriptionThatHasReadEverythingDoesNotLookStuck() {
        loaded(TOPIC, new Subscription("s", true, READY, 30, 0, "", null, false, null));
        assertThat(cluster.diagnose().checked())
                .contains("Subscription s: 1 of 1 consumers can take messages. It has read all that can be delivered.");
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNING", "COMMITTING", "ABORTING", "IN_DOUBT", "TIMED_OUT"})
    void aTenantLearnsNothingOfTheOtherTenantsOfATransaction(Fact coordinator) {
        String foreign = "persistent://secret/n/input";
        open(
                coordinator,
                new Participant(TOPIC, null, "holds it", false),
                new Participant(foreign, "secret-sub", "holds it", false),
                new Participant(foreign + "-gone", null, "is deleted", true));
        recovering(recovery(
                "secret/n/persistent/input-secret-sub", foreign, "secret-sub", RecoveryPhase.STOPPED, Problem.LOST));
        cluster.recorded = CompletableFuture.failedFuture(new TimeoutException("cannot read " + foreign));

        assertThat(cluster.diagnose().toString()).containsPattern("secret|tc:1");
        assertThat(cluster.diagnoseAsTenant().toString())
                .contains(ID + " holds back")
                .doesNotContain("secret", "tc:1", "end-transaction");
    }

    @Test
    void aTransactionWhoseLogsWereNotReachedIsNotExamined() {
        open(Fact.FORGOTTEN);
        cluster.notReached.add(ID);

        assertThat(cluster.diagnose().incomplete())
                .anyMatch(each -> each.contains("the decision of transaction " + ID));
    }

    @Test
    void aTenantLearnsOfAnOutageWithoutItsNames() {
        RecoveryFacts stopped = recovery(
                LogKind.logOfCoordinator(0), FakeSources.COORDINATOR, null, RecoveryPhase.STOPPED, Problem.LOST);
        cluster.coordinators.add(stopped);
        cluster.around = new ClusterFacts(
                List.of(new BrokerFacts(
                        List.of(stopped), List.of(), 1, BrokerFacts.Transactions.NONE, List.of(), List.of())),
                new TreeMap<>(Map.of("b:1", "broker b:1 did not answer")),
                Optional.of(new BookieFacts(1, List.of(), List.of("bk2:3181"), 1)),
                Optional.of(2));

        for (Runnable topic : List.<Runnable>of(
                () -> loaded(TOPIC, IDLE),
                () -> loaded(TOPIC, IDLE, hold(ID, TOPIC)),
                () -> cluster.put(TopicFacts.notLoaded(TOPIC, OWNER)))) {
            topic.run();
            assertThat(cluster.diagnoseAsTenant().toString())
                    .contains("has stopped", "1 of 2 bookies is down", "1 of 2 brokers", "Ask an operator")
                    .doesNotContain("pulsar/system", "ledger 44", "bk2", "b:1", "tc:1");
        }
    }

    @Test
    void aYoungTransactionGetsNoAbort() {
        loaded(TOPIC, IDLE, hold(ID, TOPIC));
        long begunAt = NOW - FakeSources.HELD_BACK_AFTER.toMillis() + 1;
        cluster.known.add(new TransactionLookup.Known(ID, Set.of(Fact.RUNNING), begunAt, NOW + 900_000, List.of()));

        Finding found = only("transaction_running");

        assertThat(commands(found)).isEmpty();
        assertThat(found.steps()).singleElement().asString().contains("Wait for its client", "2 min");
    }

    @Test
    void aRunningTransactionHasItsTimesAndAWarningBeforeItsAbort() {
        open(Fact.RUNNING);
        Finding found = only("transaction_running");
        assertThat(found.since()).isEqualTo("2026-01-01T11:59:00Z");
        assertThat(found.endsAt()).isEqualTo("2026-01-01T15:00:00Z");
        assertThat(found.entries()).isEqualTo(269);
        assertThat(found.endsByItself()).isTrue();
        assertThat(found.details()).anyMatch(line -> line.contains("would lose"));
        assertThat(commands(found))
                .containsExactly("pulsar-admin transactions abort-transaction --most-sig-bits 0 --least-sig-bits 17");
        assertThat(cluster.requests).doesNotContain("logs");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, Long.MAX_VALUE})
    void aWrongClockOfTheProducerIsIgnored(long published) {
        open(Fact.RUNNING);
        loaded(TOPIC, IDLE, new Hold(ID, TOPIC, null, "5:1", 1, published, false, false));
        assertThat(only("transaction_running").since()).isEqualTo("2026-01-01T11:58:00Z");
    }

    @Test
    void aTransactionThatEndsOrBeginsBetweenTheLooksIsNoFinding() {
        open(Fact.FORGOTTEN);
        cluster.betweenLooks = () -> loaded(TOPIC, IDLE, hold(new TxnId(0, 18), TOPIC));
        assertThat(cluster.diagnose().findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "COMMITTING,transaction_ending",
        "ABORTING,transaction_ending",
        "IN_DOUBT,transaction_in_doubt",
        "TIMED_OUT,transaction_hanging",
        "ERASED,transaction_hanging",
        "FORGOTTEN,transaction_hanging",
        "NEVER_ASSIGNED,transaction_hanging"
    })
    void everyEndAndItsConsequenceComeFromTheRuling(Fact coordinator, String cause) {
        open(coordinator);
        for (Fact recorded : EnumSet.range(Fact.OPERATOR_COMMIT, Fact.MESSAGES_OPEN)) {
            cluster.recorded = CompletableFuture.completedFuture(Set.of(recorded));
            Ruling ruling = Ruling.of(EnumSet.of(coordinator, recorded, Fact.MESSAGES_OPEN));
            Finding found = only(cause);
            assertThat(commands(found)).isEqualTo(ruling.commands(ID, List.of(TOPIC), false));
            assertThat(found.details()).containsSequence(EndAdvice.of(ruling).explanation());
            assertThat(ruling.offered())
                    .allSatisfy(end -> assertThat(found.details().toString())
                            .contains(EndAdvice.of(ruling).effect(end).split("(?<=[.]) ", -1)));
        }
    }

    @Test
    void aCumulativeAcknowledgementIsNotSaidToHoldBackMessages() {
        Hold cumulative = new Hold(ID, TOPIC, "s", "5:1", 2, null, false, false);
        open(Fact.RUNNING);
        loaded(TOPIC, IDLE, cumulative);
        assertThat(only("transaction_running").details().get(0))
                .isEqualTo("Cause: Transaction (0,17) has an open cumulative acknowledgement in subscription s.");
        assertThat(only("transaction_running").subscription()).isEqualTo("s");

        loaded(TOPIC, IDLE, cumulative, new Hold(ID, TOPIC, "single", null, 1, null, false, false));
        assertThat(only("transaction_running").details().get(0))
                .contains("holds back the messages that it has acknowledged in subscription single, and has an open");
    }

    @Test
    void aTopicThatIsNotLoadedMayHaveWaitingClients() {
        cluster.put(TopicFacts.notLoaded(TOPIC, OWNER));

        assertThat(only("not_loaded").details().get(0)).isEqualTo("Cause: No broker has loaded the topic.");
        assertThat(only("not_loaded").details().get(1)).contains("Not checked", "__change_events");
    }

    @Test
    void anIdOfACoordinatorThatDoesNotExistHangs() {
        loaded(TOPIC, IDLE, hold(new TxnId(7, 1), TOPIC));
        assertThat(only("transaction_hanging").details().get(1)).contains("No coordinator");
    }

    @Test
    void noEndIsAdvisedWithoutAnAnswerOfTheCoordinator() {
        loaded(TOPIC, IDLE, hold(ID, TOPIC));
        assertThat(commands(only("coordinator_unavailable"))).isEmpty();
        cluster.silent.add("tc:1");
        assertThat(commands(only("coordinator_unavailable")))
                .singleElement()
                .asString()
                .contains("transaction-metadata");
        assertThat(cluster.diagnose().incomplete())
                .containsExactly(
                        "Not examined: broker tc:1.",
                        "Not examined: some transaction coordinators: broker tc:1 did not answer.");
    }

    @Test
    void followsTheChainFromTheTopicToTheBookie() {
        loaded(TOPIC, IDLE, hold(ID, TOPIC));
        cluster.coordinators.add(recovery(
                LogKind.logOfCoordinator(0),
                FakeSources.COORDINATOR,
                null,
                RecoveryPhase.BACKING_OFF,
                Problem.UNAVAILABLE));
        Finding found = only("coordinator_unavailable");
        assertThat(found.summary() + found.details())
                .containsSubsequence("(0,17)", "coordinator 0", "ledger 44", "bk2:3181 (down), bk1:3181 (registered)");
        assertThat(commands(found)).singleElement().asString().endsWith("repair --bookies bk2:3181");
        assertThat(found.endsByItself()).isTrue();
    }

    @Test
    void theSkipOfACoordinatorIsPrintedOnceForAllItsTransactions() {
        loaded(TOPIC, IDLE, hold(ID, TOPIC), hold(new TxnId(0, 18), TOPIC));
        cluster.coordinators.add(recovery(
                LogKind.logOfCoordinator(0), FakeSources.COORDINATOR, null, RecoveryPhase.STOPPED, Problem.LOST));

        List<Finding> findings = cluster.diagnose().findings();

        assertThat(findings).hasSize(2);
        assertThat(commands(findings.get(0)))
                .endsWith("pulsar-admin ack-recovery skip --topic "
                        + LogNaming.coordinatorTopic(LogKind.logOfCoordinator(0))
                        + " --kind transaction_coordinator --yes");
        assertThat(findings.get(1).steps()).singleElement().asString().contains("steps above");
    }

    @ParameterizedTest
    @EnumSource(Problem.class)
    void everyStepForARecoveryComesFromTheTable(Problem problem) {
        for (String log : List.of("log", BUFFER, LogKind.logOfCoordinator(0))) {
            String subscription = log.equals("log") ? "s" : null;
            recovering(recovery(log, TOPIC, subscription, RecoveryPhase.STOPPED, problem));
            Advice advice = FailureAdvice.of(
                    problem,
                    Advice.Log.of(log, TOPIC, subscription),
                    new FailureAdvice.Known(
                            false, problem == Problem.LOST, 44L, BookieAdvice.Disks.KNOWN, CleanUp.UNKNOWN));

            assertThat(only("recovery_stopped").steps())
                    .filteredOn(step -> !step.text().contains("the inputs"))
                    .isEqualTo(advice.steps().stream()
                            .map(step -> step.equals(BookieAdvice.REPAIR)
                                    ? BookieAdvice.toRepair(List.of("bk2:3181"))
                                    : step)
                            .map(AdviceViews::step)
                            .toList());
        }
    }

    @Test
    void aStoppedCoordinatorExplainsOnlyAMissingConsumer() {
        cluster.coordinators.add(recovery(
                LogKind.logOfCoordinator(0), FakeSources.COORDINATOR, null, RecoveryPhase.STOPPED, Problem.LOST));
        loaded(TOPIC, IDLE);
        assertThat(cluster.diagnose().findings()).isEmpty();
        loaded(TOPIC, waiting(NONE, ""));
        List<Finding> findings = cluster.diagnose().findings();
        assertThat(findings).extracting(Finding::cause).containsExactly("recovery_stopped", "no_consumer");
        assertThat(findings.get(0).steps().get(2).text()).contains("keep transactional clients stopped");
    }

    @Test
    void anEndThatWaitsForAStoppedParticipantLeadsToItsRepair() {
        String input = "persistent://t/n/input";
        open(Fact.COMMITTING, new Participant(input, "s", "", false));
        recovering(recovery("log", input, "s", RecoveryPhase.STOPPED, Problem.LOST));
        assertThat(commands(only("transaction_ending")))
                .contains(AdminCommands.onSubscription("skip", input, "s") + " --yes");
        recovering(recovery("log", input, "unrelated", RecoveryPhase.STOPPED, Problem.LOST));
        assertThat(commands(only("transaction_ending")))
                .singleElement()
                .asString()
                .contains("--commit");
    }

    @Test
    void aDeletedParticipantIsGivenUp() {
        open(Fact.ABORTING, new Participant("persistent://t/n/gone", null, "was deleted", true));
        assertThat(commands(only("transaction_ending")))
                .singleElement()
                .asString()
                .contains("--abort --give-up");
    }

    @Test
    void noCommandIsRepeatedForATerminatedTopic() {
        open(Fact.FORGOTTEN);
        loaded(TOPIC, IDLE, new Hold(ID, TOPIC, null, "5:1", 1, null, false, true));
        cluster.recorded = CompletableFuture.completedFuture(Set.of(Fact.OPERATOR_ABORT));
        assertThat(commands(only("transaction_hanging"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "STOPPED,LOST,recovery_stopped,false,--kind transaction_buffer --yes",
        "STOPPED,DAMAGED,recovery_stopped,false,an intact copy of ledger 44",
        "STOPPED,MALFORMED,recovery_stopped,false,upgrade",
        "STOPPED,REFUSED,recovery_stopped,false,managedLedgerPassword",
        "STOPPED,OTHER,recovery_stopped,false,report a bug",
        "BACKING_OFF,SNAPSHOT_UNAVAILABLE,snapshot_unavailable,true,skip --snapshot",
        "OPENING,UNAVAILABLE,storage_unavailable,true,Start the bookies",
        "BACKING_OFF,OTHER,recovering,,thread dump",
        "AWAITING_PERMIT,,recovering,true,MaxPermits",
        "RECOVERING,,recovering,true,Wait"
    })
    void aRecoveryHidesItsMissingConsumersAndHasItsOwnRemedy(
            RecoveryPhase phase, Problem problem, String cause, Boolean ends, String remedy) {
        recovering(recovery(BUFFER, TOPIC, null, phase, problem));
        Finding found = only(cause);
        assertThat(found.endsByItself()).isEqualTo(ends);
        assertThat(found.steps().toString()).contains(remedy);
        assertThat(commands(found)
                        .contains(
                                "pulsar-admin ack-recovery skip --topic " + TOPIC + " --kind transaction_buffer --yes"))
                .isEqualTo(problem == Problem.LOST);
    }

    @ParameterizedTest
    @CsvSource({
        "0,0,0,false,no_consumer",
        "2,0,0,false,no_permits",
        "2,0,1,false,unacked_limit",
        "2,2,0,true,unacked_limit",
        "2,1,1,false,not_dispatched"
    })
    void namesTheReasonsOfPulsar(int connected, int ready, int atLimit, boolean allAtLimit, String cause) {
        loaded(TOPIC, waiting(new Consumers(connected, ready, atLimit, allAtLimit, 5, NOW - 60_000), ""));
        assertThat(only(cause).subscription()).isEqualTo("s");
        assertThat(only(cause).since()).isEqualTo(connected == 0 ? null : "2026-01-01T11:59:00Z");
    }

    @Test
    void aBusyConsumerAndAFreshMessageAreNoFindings() {
        loaded(TOPIC, waiting(FULL, "5:1"));
        cluster.betweenLooks = () -> loaded(TOPIC, waiting(FULL, "5:9"));
        assertThat(cluster.diagnose().findings()).isEmpty();
        loaded(TOPIC, IDLE);
        cluster.betweenLooks = () -> loaded(TOPIC, waiting(READY, ""));
        assertThat(cluster.diagnose().findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "true,47,0,messages_lost,1",
        "true,47,3,messages_lost,0",
        "true,,0,messages_lost,0",
        "false,,0,messages_unavailable,0"
    })
    void whereNoSkipAppliesOnlyLostMessagesArePassed(boolean lost, Long next, long before, String cause, int commands) {
        TopicFacts.Unreadable entry = new TopicFacts.Unreadable(
                44,
                0,
                lost,
                "error",
                List.of(),
                before,
                CursorAdvice.Role.SUBSCRIPTION,
                false,
                next == null ? null : new CursorAdvice.Gap("44:9", next + ":0", false, false),
                null,
                null,
                false,
                null);
        loaded(TOPIC, new Subscription("s", true, READY, 9, 9, "", entry, false, null));
        assertThat(commands(only(cause)))
                .hasSize(commands)
                .isSubsetOf("pulsar-admin topics reset-cursor --subscription s --messageId 47:0 " + TOPIC);
    }

    @Test
    void oneRepairNamesTheBookiesThatAreDownOrEmptyButNotToATenant() {
        recovering(recovery(BUFFER, TOPIC, null, RecoveryPhase.STOPPED, Problem.LOST)
                .with(new CopyFacts(44, new TreeMap<>(Map.of("a;b", Reply.NO_LEDGER, "sound", Reply.NO_ENTRY)))));

        assertThat(commands(only("recovery_stopped")))
                .endsWith("pulsar-admin ack-recovery repair --bookies 'a;b,bk2:3181'")
                .noneMatch(command -> command.contains(" skip "));
        assertThat(cluster.diagnoseAsTenant().toString())
                .contains("Ask an operator")
                .doesNotContain("bk2");
    }

    @Test
    void anEntryThatWasNotReadDoesNotCountAsReadable() {
        loaded(TOPIC, new Subscription("s", true, READY, 9, 9, "", null, true, null));
        assertThat(cluster.diagnose().findings()).isEmpty();
        assertThat(cluster.diagnose().incomplete()).singleElement().asString().contains("name a partition");
        cluster.betweenLooks = () -> loaded(TOPIC, new Subscription("s", true, READY, 9, 9, "moved", null, true, null));
        assertThat(cluster.diagnose().incomplete()).isEmpty();
    }

    @Test
    void aSilentCoordinatorMayExplainAMissingConsumer() {
        loaded(TOPIC, waiting(NONE, ""));
        cluster.silent.add("tc:1");
        assertThat(cluster.diagnose().incomplete()).singleElement().asString().contains("coordinators", "tc:1");
    }

    @ParameterizedTest
    @CsvSource({"LOADED,no_subscription,0", "LOADING,loading,1", "CLOSING,closing,1", "NOT_LOADED,not_loaded,1"})
    void unreadSnapshotsMatterOnlyUntilTheTopicIsLoaded(State state, String cause, int incomplete) {
        cluster.snapshots = CompletableFuture.failedFuture(new TimeoutException());
        cluster.put(new TopicFacts(
                TOPIC, OWNER, state, List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), false));
        only(cause);
        assertThat(cluster.diagnose().incomplete()).hasSize(incomplete);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0, false, messages_lost,            are blocked",
        "0, 0, true,  messages_lost,            will be blocked",
        "1, 1, true,  messages_lost,            will be blocked",
        "1, 0, false, messages_lost,            are blocked",
        "1, 0, true,  messages_lost no_permits, will be blocked"
    })
    void aLostEntryIsAFindingWithOrWithoutAConsumer(
            int connected, int ready, boolean ahead, String causes, String effect) {
        TopicFacts.Unreadable entry = new TopicFacts.Unreadable(
                44,
                0,
                true,
                "error",
                List.of(),
                0,
                CursorAdvice.Role.SUBSCRIPTION,
                false,
                null,
                null,
                null,
                ahead,
                null);
        TopicFacts.Consumers consumers = new TopicFacts.Consumers(connected, ready, 0, false, 0, 0);
        loaded(TOPIC, new Subscription("s", true, consumers, 9, 9, "", entry, false, null));

        List<Finding> findings = cluster.diagnose().findings();

        assertThat(findings).extracting(Finding::cause).containsExactly(causes.split(" ", -1));
        assertThat(findings.get(0).summary()).endsWith(effect + ".");
    }

    @Test
    void partitionsShareTheirFindingsAndASilentOwnerIsAskedOnce() {
        cluster.known.add(new TransactionLookup.Known(ID, Set.of(Fact.RUNNING), null, null, List.of()));
        for (int i = 0; i < 50; i++) {
            loaded(TOPIC + "-partition-" + i, waiting(FULL, ""), hold(ID, TOPIC + "-partition-" + i));
        }
        cluster.put(TopicFacts.notLoaded(TOPIC + "-partition-50", Owner.answering("b:1")));
        cluster.silent.add("b:1");
        Diagnosis diagnosis = cluster.diagnose();
        assertThat(diagnosis.findings())
                .extracting(each -> each.cause() + " " + each.entries())
                .containsExactly("owner_not_examined null", "transaction_running 13450", "no_permits 450");
        assertThat(diagnosis.findings().get(2).details().get(1)).endsWith("8, 9 and 40 more.");
        assertThat(diagnosis.incomplete()).containsExactly("Not examined: broker b:1.");
        assertThat(cluster.requests).containsExactly("a:1", "b:1", "tc:1", "a:1");
    }

    @Test
    void anOwnerThatHasLeftTheListIsNamed() {
        loaded(TOPIC, IDLE);
        cluster.owners.put(TOPIC, CompletableFuture.failedFuture(new Refusal(503, "the owner at x is not listed")));
        assertThat(only("owner_not_examined").details()).contains("Reason: the owner at x is not listed.");
    }

    @Test
    void theLimitKeepsTheTransactionsThatHoldBackMost() {
        loaded(
                TOPIC,
                IDLE,
                IntStream.range(0, 12)
                        .mapToObj(i -> new Hold(new TxnId(0, i), TOPIC, null, "5:1", i, null, false, false))
                        .toArray(Hold[]::new));
        Diagnosis diagnosis = cluster.diagnose();
        assertThat(diagnosis.findings())
                .extracting(Finding::transaction)
                .hasSize(10)
                .startsWith("(0,11)");
        assertThat(diagnosis.incomplete()).containsExactly("Not examined: the open transactions after the first 10.");
    }

    @Test
    void aFailedCheckOfTheLoadIsNotExamined() {
        cluster.put(TopicFacts.notLoaded(TOPIC, OWNER));
        cluster.obstacle = CompletableFuture.failedFuture(new TimeoutException("bk1 is slow"));

        assertThat(cluster.diagnose().incomplete())
                .singleElement()
                .asString()
                .contains("Not examined: whether the topic can be loaded: ", "bk1 is slow");
        assertThat(cluster.diagnoseAsTenant().incomplete().toString())
                .contains("whether the topic can be loaded")
                .doesNotContain("bk1");
    }

    @Test
    void aFailedScanOfTheSnapshotsOfALoadedTopicIsNamedButFailsNoScript() {
        loaded(TOPIC, IDLE);
        cluster.snapshots = CompletableFuture.failedFuture(new TimeoutException("bk1 is slow"));

        assertThat(cluster.diagnose().checked().toString())
                .contains("Not checked: the snapshots for its next load: ", "bk1 is slow");
        assertThat(cluster.diagnose().incomplete()).isEmpty();
        assertThat(cluster.diagnoseAsTenant().checked().toString())
                .contains("Not checked: the snapshots for its next load")
                .doesNotContain("bk1");
    }

    @Test
    void aCompactedLedgerBeyondTheSampleIsNamedButFailsNoScript() {
        cluster.put(new TopicFacts(
                TOPIC,
                OWNER,
                TopicFacts.State.LOADED,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                false,
                true,
                null,
                null));

        assertThat(cluster.diagnose().checked().toString())
                .contains("Not checked: the compacted ledgers after the first 16");
        assertThat(cluster.diagnose().incomplete()).isEmpty();
    }

    @Test
    void idlePartitionsBeyondTheLimitAreNamedButFailNoScript() {
        for (int index = 0; index < 16; index++) {
            cluster.put(TopicFacts.notLoaded(TOPIC + "-partition-" + index, OWNER));
        }
        assertThat(cluster.diagnose().toString()).doesNotContain("after the first");

        cluster.put(TopicFacts.notLoaded(TOPIC + "-partition-16", OWNER));
        assertThat(cluster.diagnose().findings())
                .singleElement()
                .satisfies(idle -> assertThat(idle.details().toString())
                        .contains("Not checked: the ledgers of idle partitions after the first 16, and whether"));
        assertThat(cluster.diagnose().incomplete()).isEmpty();
    }

    private Finding only(String cause) {
        List<Finding> findings = cluster.diagnose().findings();
        assertThat(findings).extracting(Finding::cause).containsExactly(cause);
        return findings.get(0);
    }

    private static List<String> commands(Finding finding) {
        return finding.steps().stream()
                .map(Diagnosis.Step::command)
                .filter(Objects::nonNull)
                .toList();
    }

    private void open(Fact coordinator, Participant... listed) {
        loaded(TOPIC, IDLE, hold(ID, TOPIC));
        cluster.known.add(
                new TransactionLookup.Known(ID, Set.of(coordinator), NOW - 120_000, NOW + 10_800_000, List.of(listed)));
    }

    private static Hold hold(TxnId id, String topic) {
        return new Hold(id, topic, null, "5:31", 269, NOW - 60_000, false, false);
    }

    private static Subscription waiting(Consumers consumers, String progress) {
        return new Subscription("s", true, consumers, 9, 9, progress, null, false, null);
    }

    private void loaded(String topic, Subscription subscription, Hold... holds) {
        cluster.put(new TopicFacts(
                topic,
                OWNER,
                State.LOADED,
                List.of(),
                List.of(holds),
                List.of(subscription),
                List.of(),
                List.of(),
                List.of(),
                false));
    }

    private void recovering(RecoveryFacts recovery) {
        cluster.put(new TopicFacts(
                recovery.topic(),
                OWNER,
                State.LOADED,
                List.of(recovery),
                List.of(),
                List.of(waiting(NONE, "")),
                List.of(),
                List.of(),
                List.of(),
                false));
    }

    private static RecoveryFacts recovery(
            String log, String topic, String subscription, RecoveryPhase phase, Problem problem) {
        return new RecoveryFacts(
                log,
                topic,
                subscription,
                phase,
                NOW,
                9L,
                1,
                2,
                null,
                null,
                problem == null
                        ? null
                        : new Failure(
                                problem,
                                "cannot read ledger 44",
                                44L,
                                List.of("bk1:3181", "bk2:3181"),
                                problem == Problem.LOST),
                false);
    }
}
