package io.ackrecovery.store.replay;

import static io.ackrecovery.store.replay.StoreDriver.LOG;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.status.Gap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The handler and the supervisor learn of all that a replay leaves out, and it leaves out no more than it must. */
class GapsTest {

    private static final Fault OUT = Fault.fail(new LogUnavailable("out", null));

    private final ScriptedLog log = new ScriptedLog();
    private final List<LogPosition> applied = new ArrayList<>();
    private final List<LogGap> skipped = new ArrayList<>();

    /** Two ledgers of six entries. */
    private final StoreDriver store = StoreDriver.create(
                    "max-batch-entries = 3, suspect-after = 1, reopen-after = 100", new Positions(), log::around)
            .write(6)
            .roll()
            .write(6);

    private final class Positions implements RecordHandler<LogPosition> {
        @Override
        public Decoder<LogPosition> decoder() {
            return LogEntry::position;
        }

        @Override
        public CompletionStage<Void> apply(List<LogPosition> records) {
            applied.addAll(records);
            return ScriptedTarget.done();
        }

        @Override
        public void onSkipped(LogGap gap) {
            skipped.add(gap);
        }
    }

    @Test
    void aMissingLastLedgerIsOneGapThatLeavesNothingInDoubt() {
        log.missingLedgers = List.of(99L);
        store.logs.on(LOG, Call.READ, 1, OUT);

        store.begin().begin();

        assertOnlyGap(new Gap("missing last ledger 99, which may be lost", Gap.UNKNOWN));
        assertThat(applied).hasSize(12);
        assertThat(skipped).isEmpty();
    }

    @Test
    void aLastLedgerThatIsGoneAtTheSecondOpenIsOneGap() {
        LogPosition end = new LogPosition(at(11).ledgerId() + 10, 5);
        log.end = Optional.of(end);
        store.logs.on(LOG, Call.READ, 1, OUT).on(LOG, Call.CONFIRM, 1, OUT);
        store.begin().command(new RecoveryCommand.Halt());
        log.end = Optional.empty();

        store.begin().begin();

        assertOnlyGap(new Gap("missing tail after " + at(11) + " up to " + end, Gap.UNKNOWN));
    }

    @Test
    void entriesThatARepairHasGivenUpAreOneGapInAllAttempts() {
        log.givenUp = () -> List.of(entry(4));
        store.logs.on(LOG, Call.READ, 1, OUT);

        store.begin().begin();

        assertOnlyGap(LogReplay.describe(entry(4)));
        assertThat(skipped).containsExactly(entry(4));
    }

    @Test
    void nothingIsReplayedIfTheGivenUpEntriesAreNotKnown() {
        log.givenUp = () -> {
            throw new IllegalStateException("broken");
        };

        assertThat(store.begin().failed().cause()).hasMessage("broken");
        assertThat(applied).isEmpty();
        assertThat(store.logs.openHandles()).isZero();
    }

    @Test
    void theHandlerLearnsOfScatteredEntriesWithoutThoseBetweenThem() {
        log.unreadable = CompletableFuture.completedFuture(Set.of(at(0), at(2)));
        store.logs.on(LOG, Call.READ, 1, Fault.fail(new EntryLost("lost", entry(0), null)));

        store.begin().skip();

        assertThat(skipped).containsExactly(entry(0), entry(2));
    }

    @Test
    void aLossThatHasHealedCannotBeSkippedAfterALaterFailure() {
        store.logs.on(LOG, Call.READ, 1, Fault.fail(new EntryLost("lost", entry(0), null)));
        store.logs.on(LOG, Call.READ, 4, OUT);
        assertThat(store.begin().failed().skippable()).isTrue();

        assertThat(store.begin().failed().skippable()).isFalse();
        assertThat(store.skip().recovered().gaps()).isEmpty();
        assertThat(applied).isEqualTo(store.written());
    }

    @Test
    void aLostEntryWithinAReadCannotBeSkippedBeforeThoseInFrontOfItAreApplied() {
        store.logs.on(LOG, Call.READ, 1, Fault.fail(new EntryLost("lost", entry(2), null)));

        assertThat(store.begin().failed().skippable()).isFalse();
    }

    @Test
    void aLedgerThatIsLostAtASecondOpenTakesNoEarlierEntryWithIt() {
        LogGap ledger = new LogGap(at(6), new LogPosition(at(6).ledgerId() + 1, 0), 6);
        store.logs.on(LOG, Call.READ, 2, OUT).on(LOG, Call.OPEN, 2, Fault.fail(new LedgerLost("lost", ledger, null)));

        store.begin().command(new RecoveryCommand.Halt()).begin().skip();

        assertThat(applied).containsSequence(store.written().subList(0, 6));
        assertThat(skipped).containsExactly(ledger);
    }

    @Test
    void oneUnavailableEntryIsOfferedOnlyAfterAReadOfThatEntryAlone() {
        log.unavailable = (real, from) -> new LogGap(from, from.next(), 1);
        store.logs.on(LOG, Call.READ, 1, OUT).on(LOG, Call.EVIDENCE, 1, OUT).on(LOG, Call.READ, 2, OUT);
        store.logs.on(LOG, Call.READ, 3, OUT);

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(store.begin().failed().skippable()).isFalse();
            assertThat(store.failed().cause()).isInstanceOf(LogUnavailable.class);
        }
        assertThat(store.begin().failed().cause())
                .isInstanceOfSatisfying(
                        LogUnavailable.class, offer -> assertThat(offer.gap()).isEqualTo(entry(0)));
        store.skip();

        assertThat(applied).isEqualTo(store.writtenWithout(0));
    }

    @Test
    void anApprovedEntryWithinAnUnavailableReadIsFoundAtTheNextAttempt() {
        approve(new ApprovedGaps(Set.of(), Set.of(at(5))));
        log.unavailable = (real, from) -> new LogGap(from, from.next(), 1);
        store.logs.makeUnreadable(LOG, at(5));
        store.logs.on(LOG, Call.READ, 2, OUT);

        assertThat(store.begin().failed().skippable()).isFalse();
        assertThat(store.begin().failed().approved()).isTrue();
        store.skip();

        assertThat(applied).isEqualTo(store.writtenWithout(5));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anApprovedLedgerIsSkippedToItsEndButOnlyItsUnreadableEntriesAreCounted(boolean isLost) {
        approve(new ApprovedGaps(Set.of(at(0).ledgerId()), Set.of()));
        LogGap fragment = new LogGap(at(3), at(5), 2);
        log.unavailable = (real, from) -> fragment;
        store.logs.on(LOG, Call.READ, 2, isLost ? Fault.fail(new LedgerLost("lost", fragment, null)) : OUT);

        assertThat(store.begin().failed().approved()).isTrue();
        store.skip();

        assertThat(applied).isEqualTo(store.writtenWithout(3, 4, 5));
        assertThat(skipped).containsExactly(new LogGap(at(3), at(6), 2));
    }

    private void approve(ApprovedGaps gaps) {
        assertThat(store.logs
                        .open(LOG, Set.of())
                        .thenCompose(open -> open.approve(gaps).thenCompose(stored -> open.close())))
                .isCompleted();
    }

    private void assertOnlyGap(Gap gap) {
        assertThat(store.recovered().gaps()).containsExactly(gap);
        assertThat(store.reports(RecoveryReport.Skipped.class))
                .extracting(RecoveryReport.Skipped::gap)
                .containsExactly(gap);
    }

    private LogGap entry(int index) {
        return new LogGap(at(index), at(index).next(), 1);
    }

    private LogPosition at(int index) {
        return store.written().get(index);
    }
}
