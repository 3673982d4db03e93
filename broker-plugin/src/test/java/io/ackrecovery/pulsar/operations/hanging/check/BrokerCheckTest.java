package io.ackrecovery.pulsar.operations.hanging.check;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.evidence.EvidenceSearch;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionEvidence;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.pulsar.runtime.HangingSettings;
import io.ackrecovery.pulsar.transactions.TransactionAges;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.TransactionCoordinatorStats;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BrokerCheckTest {

    private static final Duration INTERVAL = Duration.ofSeconds(15);
    private static final HangingSettings SETTINGS =
            new HangingSettings(true, INTERVAL, Duration.ofSeconds(30), 50, 2, 100, Duration.ofSeconds(10));
    private static final TxnID ID = new TxnID(0, 5);
    private static final CoordinatorAnswer FORGOTTEN =
            new CoordinatorAnswer.Forgotten(Fact.FORGOTTEN, new TransactionCounter(1_000_000));
    private static final TransactionEvidence UNDECIDED = TransactionEvidence.of(Set.of(Fact.FORGOTTEN));

    private final Coordinators coordinators = mock(Coordinators.class);
    private final EvidenceSearch evidence = mock(EvidenceSearch.class);
    private final TransactionCoordinatorStats stats = new TransactionCoordinatorStats();
    private final Map<TxnID, List<LoadedParticipant>> open = new HashMap<>(Map.of(ID, List.of()));
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final MetadataStore store = MetadataStoreFactory.create(
            "memory:local", MetadataStoreConfig.builder().build());
    private final PulsarCalls calls = new PulsarCalls(Runnable::run, Duration.ofMinutes(1));
    private final LongTransactions ofOtherBroker = new LongTransactions(store, calls);
    private long nanos = -Duration.ofDays(1).toNanos();
    private final BrokerCheck check = new BrokerCheck(
            SETTINGS,
            new Clocks(() -> now, () -> nanos),
            coordinators,
            evidence,
            new LongTransactions(store, calls),
            "");

    BrokerCheckTest() throws MetadataStoreException {}

    @AfterEach
    void closeStore() throws Exception {
        store.close();
    }

    @BeforeEach
    void coordinatorIsOnAnotherBroker() {
        stats.state = "Ready";
        stats.leastSigBits = 1000;

        when(evidence.withParticipants(any(), any())).thenReturn(completedFuture(UNDECIDED));
        when(coordinators.exists(0)).thenReturn(completedFuture(true));
        when(coordinators.stats(0)).thenReturn(completedFuture(Optional.of(stats)));
        when(coordinators.statsIfOwned(0)).thenReturn(completedFuture(Optional.of(stats)));
        when(coordinators.inLog(0)).thenReturn(completedFuture(Map.of()));
        when(coordinators.load(0)).thenReturn(CompletableFuture.failedFuture(new TimeoutException()));
        searchReaches(Integer.MAX_VALUE);
        answers(FORGOTTEN);
    }

    @Test
    void asksOnlyAboutAnOldTransactionAndReportsItAfterASecondLook() {
        checks(2);
        verify(coordinators, never()).stats(anyLong());
        assertThat(checks(1).count()).isZero();
        assertThat(checks(1).transactions()).singleElement().satisfies(found -> {
            assertThat(found.ageInMillis()).isEqualTo(45_000);
            assertThat(found.commands()).hasSize(2);
            assertThat(found.commandParts().decisions()).containsExactly("commit", "abort");
            assertThat(found.commandParts().previews())
                    .map(preview -> preview + " --yes")
                    .isEqualTo(found.commands());
        });

        assertThat(checks(100).count()).isOne();
        verify(coordinators, times(2)).stats(0);
        verify(coordinators, never()).ask(any());
        verify(evidence).run(any(), anyLong());
        open.clear();
        assertThat(checks(1).count()).isZero();
    }

    @Test
    void aCoordinatorWithoutAnAnswerConfirmsNothing() {
        checks(3);
        when(coordinators.stats(0)).thenReturn(CompletableFuture.failedFuture(new TimeoutException()));

        HangingReport report = checks(100);

        assertThat(report.count()).isZero();
        assertThat(report.notKnown()).containsExactly(new HangingReport.NotKnown(0, 1, "TimeoutException"));
        verify(coordinators, never()).load(anyLong());
    }

    @Test
    void withoutAListOnlyTheLowWaterMarkShowsThatATransactionIsForgotten() {
        hasOldest(3);
        HangingReport report = checks(20);
        assertThat(report.count()).isZero();
        assertThat(report.notKnown()).isEmpty();

        hasOldest(6);

        assertThat(checks(2).count()).isOne();
        verify(coordinators, never()).inLog(anyLong());
        verify(coordinators, never()).ask(any());
    }

    @Test
    void aCoordinatorThatClosesDuringOneReadingCausesNoFinding() {
        checks(3);
        stats.state = "Closing";

        HangingReport report = checks(5);

        assertThat(report.count()).isZero();
        assertThat(report.notKnown()).hasSize(1);
    }

    @Test
    void saysThatSomeTransactionsAreNotFollowed() {
        hasOldest(3);
        LongStream.range(10, 100).forEach(number -> open.put(new TxnID(0, number), List.of()));

        assertThat(checks(3).incomplete()).isTrue();
    }

    @Test
    void hangingTransactionsKeepTheirPlacesUpToTheLimit() {
        LongStream.range(10, 100).forEach(number -> open.put(new TxnID(0, number), List.of()));

        assertThat(checks(40).count()).isEqualTo(SETTINGS.maxTransactions());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 100, 200})
    void healthyTransactionsBeyondTheLimitDoNotHideAHangingOne(long number) {
        TxnID hanging = new TxnID(0, number);
        Map<TxnID, TxnMeta> running = new HashMap<>();
        LongStream.rangeClosed(1, 200).filter(other -> other != number).forEach(other -> {
            TxnID id = new TxnID(0, other);
            TxnMeta transaction = mock(TxnMeta.class);
            when(transaction.id()).thenReturn(id);
            when(transaction.status()).thenReturn(TxnStatus.OPEN);
            running.put(id, transaction);
            open.put(id, List.of());
        });
        publish(running);
        hasOldest(number == 1 ? 2 : 1);
        checks(3);
        open.put(hanging, List.of());

        assertThat(checks(20).transactions())
                .extracting(HangingReport.Hanging::transaction)
                .containsExactly(hanging.toString());
        assertThat(checks(7).count()).isOne();
    }

    @Test
    void anOutdatedListCausesNoFindingAndFewReadsOfTheLog() {
        hasOldest(3);
        publish(Map.of(ID, begin(Duration.ofHours(1))));
        publish(Map.of());
        when(coordinators.inLog(0)).thenReturn(completedFuture(Map.of(ID.getLeastSigBits(), Status.OPEN)));

        assertThat(checks(2 + 32).count()).isZero();

        verify(coordinators, times(6)).inLog(0);
    }

    @Test
    void aLogThatCannotBeReadConfirmsNothing() {
        hasOldest(3);
        publish(Map.of(ID, begin(Duration.ofHours(1))));
        publish(Map.of());
        when(coordinators.inLog(0)).thenReturn(CompletableFuture.failedFuture(new TimeoutException()));

        HangingReport report = checks(20);

        assertThat(report.count()).isZero();
        assertThat(report.notKnown()).hasSize(1);
    }

    @Test
    void loadsACoordinatorWithGrowingPauses() {
        when(coordinators.stats(0)).thenReturn(completedFuture(Optional.empty()));

        assertThat(checks(2 + 16).count()).isZero();

        verify(coordinators, times(5)).load(0);
    }

    @Test
    void countsATransactionWhoseCoordinatorDoesNotExist() {
        when(coordinators.stats(0)).thenReturn(completedFuture(Optional.empty()));
        when(coordinators.exists(0)).thenReturn(completedFuture(false));

        assertThat(checks(5).count()).isOne();

        verify(coordinators, never()).load(anyLong());
    }

    @Test
    void eachStatusInALocalCoordinatorGetsItsOwnTime() {
        TxnMeta transaction = begin(INTERVAL.multipliedBy(10));
        when(coordinators.local())
                .thenReturn(Map.of(0L, new Coordinators.Local(Map.of(ID, transaction), stats, Optional.empty())));
        open.clear();
        assertThat(checks(12).count()).isZero();
        assertThat(checks(1).transactions().get(0).kind()).isEqualTo("overdue");
        checks(100);
        verify(evidence).run(any(), anyLong());
        verify(evidence, times(6)).withParticipants(any(), any());

        when(transaction.status()).thenReturn(TxnStatus.COMMITTING);
        searchFails();
        assertThat(checks(2).count()).isZero();
        HangingReport.Hanging stuck = checks(1).transactions().get(0);
        assertThat(stuck.kind()).isEqualTo("stuck_committing");
        assertThat(stuck.commands()).singleElement().asString().contains("--commit");
    }

    @Test
    void longTransactionsThatTheirCoordinatorListsDoNotDelayAFinding() {
        Map<TxnID, TxnMeta> running = new HashMap<>();
        for (long number = 1; number < 49; number++) {
            TxnID id = new TxnID(0, number);
            TxnMeta transaction = mock(TxnMeta.class);
            when(transaction.id()).thenReturn(id);
            when(transaction.status()).thenReturn(TxnStatus.OPEN);
            running.put(id, transaction);
            open.put(id, List.of());
        }
        publish(running);
        hasOldest(1);
        TxnID hanging = new TxnID(0, 49);
        open.put(hanging, List.of());

        HangingReport report = checks(4);

        assertThat(report.count()).isOne();
        assertThat(report.notKnown()).isEmpty();
    }

    @Test
    void doesNotReadTheLogForAListedTransactionUntilTheListDropsIt() {
        hasOldest(3);
        publish(Map.of(ID, begin(Duration.ofHours(1))));
        checks(100);
        verify(coordinators, never()).inLog(anyLong());

        publish(Map.of());

        assertThat(checks(2).count()).isOne();
        verify(coordinators, never()).ask(any());
    }

    /** The coordinator would query the topics of the other one, also in a namespace that has left. */
    @Test
    void aLookAsksOnlyAboutWhatTheLogDoesNotHave() {
        hasOldest(3);
        TxnID running = new TxnID(0, 6);
        open.put(running, List.of());
        when(coordinators.inLog(0)).thenReturn(completedFuture(Map.of(running.getLeastSigBits(), Status.OPEN)));
        long begun = check.beginLook(open);

        check.look(open, begun).join();

        assertThat(check.look(open, begun).join().transactions())
                .extracting(HangingReport.Hanging::transaction)
                .containsExactly(ID.toString());
        assertThat(check.hasMoreToLookAt(begun)).isFalse();
        verify(coordinators, never()).ask(running);
        verify(coordinators, never()).stats(anyLong());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void aLookFindsWhatWasSeenBeforeAStepOfTheWallClock(int hours) {
        checks(1);
        now = now.plus(Duration.ofHours(hours));

        long begun = check.beginLook(open);

        assertThat(check.look(open, begun).join().pending()).isOne();
        assertThat(check.look(open, begun).join().count()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void aStepOfTheWallClockNeitherHastensNorDelaysAFinding(int hours) {
        checks(1);
        now = now.plus(Duration.ofHours(hours));

        checks(1);
        verify(coordinators, never()).stats(anyLong());
        assertThat(checks(2).transactions())
                .singleElement()
                .satisfies(found -> assertThat(found.ageInMillis()).isEqualTo(45_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransactionIsOverdueOnlyByBothClocks(boolean isReplayed) {
        TxnMeta transaction = begin(INTERVAL.multipliedBy(10));
        TransactionAges ages = new TransactionAges(() -> nanos);
        ages.onLoaded(now.toEpochMilli());
        if (!isReplayed) {
            ages.onBegun(ID);
        }
        when(coordinators.local())
                .thenReturn(Map.of(0L, new Coordinators.Local(Map.of(ID, transaction), stats, Optional.of(ages))));

        now = now.plus(Duration.ofHours(1));
        assertThat(checks(12).count()).isZero();
        assertThat(checks(1).transactions().get(0).ageInMillis()).isEqualTo(13 * INTERVAL.toMillis());

        now = now.minus(Duration.ofHours(2));
        assertThat(checks(1).count()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void aStepOfTheWallClockDoesNotChangeWhetherALoadAfterALossIsRecent(int hours) {
        TransactionAges ages = new TransactionAges(() -> nanos);
        ages.onLoaded(now.toEpochMilli());
        stats.recoverEndTime = now.toEpochMilli();
        stats.leastSigBits = TransactionCounter.NUMBERS_OF_A_GAP;
        List<Coordinators.Local> loaded = List.of(new Coordinators.Local(Map.of(), stats, Optional.of(ages)));
        RecentSkips skips = new RecentSkips(() -> now, () -> Long.MIN_VALUE);

        now = now.plus(Duration.ofHours(hours));

        assertThat(skips.any(SETTINGS, loaded)).isTrue();
        checks(40);
        assertThat(skips.any(SETTINGS, loaded)).isFalse();
    }

    @Test
    void aLookDoesNotWaitForTheAgeAndCountsWhatIsUnconfirmed() {
        long begun = check.beginLook(open);

        assertThat(check.look(open, begun).join().pending()).isOne();
        assertThat(check.look(open, begun).join().count()).isOne();
        assertThat(check.hasMoreToLookAt(begun)).isFalse();
    }

    @Test
    void aLookSendsABoundedNumberOfQueriesAtOnce() {
        hasOldest(3);
        LongStream.range(10, 20).forEach(number -> open.put(new TxnID(0, number), List.of()));
        when(coordinators.ask(any())).thenReturn(new CompletableFuture<>());

        assertThat(check.look(open, check.beginLook(open))).isNotDone();

        verify(coordinators, times(4)).ask(any());
    }

    @Test
    void aLookLoadsNoCoordinator() {
        when(coordinators.statsIfOwned(0)).thenReturn(completedFuture(Optional.empty()));

        assertThat(check.look(open, check.beginLook(open)).join().notKnown()).hasSize(1);
        verify(coordinators, never()).load(anyLong());
    }

    @Test
    void searchesForAllHangingTransactionsAtOnce() {
        LongStream.range(10, 40).forEach(number -> open.put(new TxnID(0, number), List.of()));

        HangingReport report = checks(4);

        assertThat(report.pending()).isZero();
        assertThat(report.transactions()).hasSize(31).noneMatch(HangingReport.Hanging::pending);
        verify(evidence).run(any(), anyLong());
    }

    @Test
    void whatIsNotSearchedIsPendingHasNoCommandAndComesFirstInTheNextLook() {
        open.put(new TxnID(0, 6), List.of());
        searchReaches(1);

        HangingReport report = checks(4);

        assertThat(report.count()).isEqualTo(2);
        assertThat(report.pending()).isOne();
        assertThat(report.transactions())
                .filteredOn(HangingReport.Hanging::pending)
                .singleElement()
                .satisfies(waiting -> {
                    assertThat(waiting.commands()).isEmpty();
                    assertThat(waiting.commandParts().decisions()).isEmpty();
                });
        assertThat(check.look(open, check.beginLook(open)).join().pending()).isZero();
    }

    @Test
    void aFailedSearchLeavesNoCommand() {
        searchFails();

        HangingReport report = checks(4);

        assertThat(report.pending()).isOne();
        assertThat(report.transactions().get(0).commands()).isEmpty();
    }

    @Test
    void aFailedReadIsPendingAndSearchedAgain() {
        searchFinds(withFailedRead(Fact.FORGOTTEN));

        HangingReport report = checks(4);

        assertThat(report.pending()).isOne();
        assertThat(report.transactions().get(0).commands()).isEmpty();
        searchFinds(TransactionEvidence.of(Set.of(Fact.FORGOTTEN, Fact.COMMIT_MARKER)));
        assertThat(checks(1).transactions().get(0).commandParts().decisions()).containsExactly("commit");
    }

    @Test
    void aDecisionIsNotPendingAfterAFailedRead() {
        searchFinds(withFailedRead(Fact.FORGOTTEN, Fact.COMMIT_MARKER));

        assertThat(checks(4).transactions().get(0).commandParts().decisions()).containsExactly("commit");
    }

    @Test
    void aLogThatStaysUnreadableGetsCommandsThatSearchAndIsStillReadAgain() {
        searchFinds(withFailedRead(Fact.FORGOTTEN, Fact.MESSAGES_OPEN));
        assertThat(checks(5).pending()).isOne();

        HangingReport report = checks(1);

        assertThat(report.pending()).isZero();
        assertThat(report.transactions().get(0).commands()).hasSize(2);
        assertThat(report.transactions().get(0).warnings().toString()).contains("not all logs were searched");
        searchFinds(TransactionEvidence.of(Set.of(Fact.FORGOTTEN, Fact.COMMIT_MARKER)));
        assertThat(checks(4).transactions().get(0).commandParts().decisions()).containsExactly("commit");
    }

    @Test
    void theRulingFromBeforeACommandIsNotShownAfterIt() {
        checks(4);
        searchReaches(0);

        check.onEnded(ID);

        HangingReport report = checks(1);
        assertThat(report.pending()).isOne();
        assertThat(report.transactions().get(0).commands()).isEmpty();
    }

    private static TransactionEvidence withFailedRead(Fact... facts) {
        TransactionEvidence found = mock(TransactionEvidence.class, delegatesTo(TransactionEvidence.of(Set.of(facts))));
        doReturn(true).when(found).hasFailedRead();
        return found;
    }

    private void searchFinds(TransactionEvidence found) {
        doReturn(completedFuture(new EvidenceSearch.Results(Map.of(ID, found), Map.of())))
                .when(evidence)
                .run(any(), anyLong());
    }

    @Test
    void aLookLeavesPendingWhatASlowCoordinatorHasNoTimeFor() {
        hasOldest(3);
        LongStream.range(10, 40).forEach(number -> open.put(new TxnID(0, number), List.of()));
        when(coordinators.ask(any())).thenAnswer(call -> {
            nanos += SETTINGS.timeout().toNanos() * 2 / 3;
            return completedFuture(FORGOTTEN);
        });

        assertThat(check.look(open, check.beginLook(open)).join().pending()).isEqualTo(31);
        verify(coordinators, times(2)).ask(any());
    }

    private void searchReaches(int transactions) {
        doAnswer(call -> completedFuture(new EvidenceSearch.Results(
                        call.<List<EvidenceSearch.Asked>>getArgument(0).stream()
                                .limit(transactions)
                                .collect(Collectors.toMap(EvidenceSearch.Asked::transaction, each -> UNDECIDED)),
                        Map.of())))
                .when(evidence)
                .run(any(), anyLong());
    }

    private void searchFails() {
        doReturn(CompletableFuture.failedFuture(new TimeoutException()))
                .when(evidence)
                .run(any(), anyLong());
    }

    private TxnMeta begin(Duration timeout) {
        TxnMeta transaction = mock(TxnMeta.class);
        when(transaction.id()).thenReturn(ID);
        when(transaction.status()).thenReturn(TxnStatus.OPEN);
        when(transaction.getOpenTimestamp()).thenReturn(now.toEpochMilli());
        when(transaction.getTimeoutAt()).thenReturn(timeout.toMillis());
        return transaction;
    }

    private void publish(Map<TxnID, TxnMeta> running) {
        ofOtherBroker
                .publish(Map.of(0L, new Coordinators.Local(running, stats, Optional.empty())), now.toEpochMilli(), 0)
                .join();
    }

    private void hasOldest(long number) {
        stats.lowWaterMark = number - 1;
        stats.ongoingTxnSize = 2;
    }

    private void answers(CoordinatorAnswer coordinatorAnswer) {
        when(coordinators.ask(any())).thenReturn(completedFuture(coordinatorAnswer));
    }

    private HangingReport checks(int count) {
        HangingReport report = HangingReport.EMPTY;
        for (int i = 0; i < count; i++) {
            now = now.plus(INTERVAL);
            nanos += INTERVAL.toNanos();
            report = check.run(open).join();
        }
        return report;
    }
}
