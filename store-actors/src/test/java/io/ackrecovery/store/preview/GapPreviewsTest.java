package io.ackrecovery.store.preview;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.LossPreview;
import io.ackrecovery.supervisor.status.LossPreview.Effect;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GapPreviewsTest {
    private static final String LOG = "log";

    private final InMemoryLogs logs = new InMemoryLogs();
    private final LossBook losses = new LossBook();
    private final GapPreviews previews = previews("max-running = 1");

    @Test
    void hasNoPreviewWithoutALoss() {
        assertThat(await(ask())).isEmpty();
        assertThat(previews.gap(LOG)).isEmpty();
    }

    @Test
    void describesTheGapAndTheAffectedTransactions() {
        append(ack(1, LongStream.range(0, 30).toArray()));
        lose(ack(2, 5));
        append(new PendingAckRecord.Commit(new TxnId(1, 2), AckType.INDIVIDUAL));

        LossPreview preview = await(ask()).orElseThrow();

        assertThat(preview.gap().where()).matches("entry \\d+:0");
        assertThat(preview.gap().entries()).isEqualTo(1);
        assertThat(previews.gap(LOG)).contains(preview.gap());
        assertThat(preview.transactionCount()).isEqualTo(2);
        assertThat(preview.transactions())
                .satisfiesExactly(
                        lost -> {
                            assertThat(lost.transaction()).isEqualTo("(1,2)");
                            assertThat(lost.effect()).isEqualTo(Effect.ACKNOWLEDGEMENTS_LOST);
                        },
                        pending -> {
                            assertThat(pending.effect()).isEqualTo(Effect.MAY_STAY_PENDING);
                            assertThat(pending.positions())
                                    .hasSize(LossPreview.MOST_POSITIONS)
                                    .contains("9:0");
                            assertThat(pending.positionCount()).isEqualTo(30);
                        });
        assertThat(preview.notes())
                .filteredOn(note -> note.matches("(?i).*are not in this log.*"))
                .hasSize(1);
        assertThat(preview.notes())
                .anyMatch(note -> note.contains("processed twice"))
                .anyMatch(note -> note.contains("still open") && note.contains("delivered again"))
                .contains("A skip does this.", "Looked at 1 entry before the gap and 1 after it.");
    }

    @Test
    void declaresTransactionsInsideTheGapUnknown() {
        append(ack(1, 1));
        lose(ack(2, 5));

        LossPreview preview = await(ask()).orElseThrow();

        assertThat(preview.transactions())
                .extracting(LossPreview.Affected::transaction)
                .doesNotContain("(1,2)");
        assertThat(preview.notes()).contains(LossPreview.UNKNOWN_TRANSACTIONS);
    }

    @Test
    void limitsTheListedTransactions() {
        int all = LossPreview.MOST_TRANSACTIONS + 1;
        LongStream.rangeClosed(1, all).forEach(transaction -> append(ack(transaction, transaction)));
        lose(ack(all + 1, 5_000));

        LossPreview preview = await(ask()).orElseThrow();

        assertThat(preview.transactions()).hasSize(LossPreview.MOST_TRANSACTIONS);
        assertThat(preview.transactionCount()).isEqualTo(all);
    }

    @Test
    void saysThatTheSizeOfAnUnclosedLedgerIsUnknown() {
        append(ack(1, 1));
        lose(ack(2, 5));
        LogGap known = losses.of(LOG).orElseThrow();
        LogGap unknown = new LogGap(known.first(), known.resumeAt(), LogGap.UNKNOWN);
        losses.attemptFailed(
                LOG, 2, RecoveryPhase.RECOVERING, new LedgerLost("gone", unknown, null), new Verdict.Stop());

        assertThat(await(ask()).orElseThrow().notes())
                .anyMatch(note -> note.contains("number of lost entries is unknown"));
    }

    @Test
    void suggestsARetryIfTheDataIsReadableAgain() {
        append(ack(1, 1));
        lose(ack(2, 5));
        logs.repair(LOG);
        assertThat(await(ask()).orElseThrow().notes()).first().asString().contains("retry instead");
    }

    @Test
    void describesOnlyTheGapIfTheLogCannotBeRead() {
        append(ack(1, 1));
        lose(ack(2, 5));
        logs.on(LOG, Call.OPEN, 1, Fault.fail(new LogUnavailable("bookies are down", null)));
        LossPreview preview = await(ask()).orElseThrow();
        assertThat(preview.gap().entries()).isEqualTo(1);
        assertThat(preview.notes())
                .anyMatch(note -> note.contains("could not be read") && note.contains("bookies are down"));
    }

    @Test
    void readsPastAnUnavailableLedgerAndWarnsThatItMayComeBack() {
        append(ack(1, 1));
        logs.roll(LOG);
        LogPosition unavailable = append(ack(2, 5));
        logs.roll(LOG);
        append(ack(3, 7));
        logs.makeUnreadable(LOG, unavailable);
        LogGap rest = new LogGap(unavailable, new LogPosition(unavailable.ledgerId() + 1, 0), 4);
        losses.attemptFailed(
                LOG,
                1,
                RecoveryPhase.RECOVERING,
                new LogUnavailable("away", rest, null),
                new Verdict.Restart(Duration.ZERO));

        assertThat(await(ask()).orElseThrow().notes())
                .anyMatch(note -> note.contains("not known to be lost"))
                .contains("Looked at 1 entry before the gap and 1 after it.");
    }

    @Test
    void limitsConcurrentPreviews() {
        append(ack(1, 1));
        lose(ack(2, 5));
        Fault.Hold hold = Fault.hold();
        logs.on(LOG, Call.OPEN, 1, hold);
        CompletableFuture<Optional<LossPreview>> first = ask();
        losses.attemptFailed(
                "other",
                1,
                RecoveryPhase.RECOVERING,
                new LedgerLost("gone", losses.of(LOG).orElseThrow(), null),
                new Verdict.Stop());
        CompletableFuture<Optional<LossPreview>> second = previews.of("other").toCompletableFuture();
        assertThat(second).isNotDone();
        assertThat(logs.calls("other", Call.OPEN)).isZero();
        hold.release();
        assertThat(await(first)).isPresent();
        assertThat(await(second)).isPresent();
        assertThat(await(ask())).isPresent();
    }

    @Test
    void keepsWhatItHasFoundAndGoesOnReadingAfterItsTimeout() {
        GapPreviews impatient = previews("timeout = 100ms");
        Fault.Hold slow = appendLedgersAndHoldTheSecondRead();

        LossPreview first = await(impatient.of(LOG).toCompletableFuture()).orElseThrow();
        int opens = logs.calls(LOG, Call.OPEN);
        slow.release();
        LossPreview second = await(impatient.of(LOG).toCompletableFuture()).orElseThrow();

        assertThat(first.transactionCount()).isPositive();
        assertThat(first.coverage()).isEqualTo(LossPreview.Coverage.READING);
        assertThat(first.notes()).first().asString().startsWith(LossPreview.INCOMPLETE);
        assertThat(second.transactionCount()).isEqualTo(5);
        assertThat(second.coverage()).isEqualTo(LossPreview.Coverage.COMPLETE);
        assertThat(second.notes()).noneMatch(note -> note.contains("incomplete"));
        assertThat(logs.calls(LOG, Call.OPEN)).isEqualTo(opens);
        assertThat(logs.openHandles()).isZero();
    }

    @Test
    void longPreviewsThatAreRequestedInTurnAllCompleteAndReadTheirLogsOnce() {
        GapPreviews impatient = previews("timeout = 100ms, max-running = 2");
        Map<String, Fault.Hold> slow = new LinkedHashMap<>();
        for (int number = 0; number < 6; number++) {
            slow.put("log" + number, loseAndHoldTheFirstRead("log" + number));
        }

        List<String> open = new ArrayList<>(slow.keySet());
        while (!open.isEmpty()) {
            for (String log : open) {
                LossPreview preview =
                        await(impatient.of(log).toCompletableFuture()).orElseThrow();
                assertThat(preview.coverage()).isEqualTo(LossPreview.Coverage.READING);
                assertThat(logs.openHandles()).isLessThanOrEqualTo(2);
            }
            String first = open.remove(0);
            slow.get(first).release();
            LossPreview done = await(impatient.of(first).toCompletableFuture()).orElseThrow();
            assertThat(done.coverage()).as(first).isEqualTo(LossPreview.Coverage.COMPLETE);
            assertThat(done.transactionCount()).isEqualTo(1);
            assertThat(logs.calls(first, Call.OPEN)).as("opens of %s", first).isEqualTo(1);
        }
        assertThat(logs.openHandles()).isZero();
    }

    @Test
    void resultsThatNoRequestFetchesAreLimited() {
        GapPreviews impatient = previews("timeout = 100ms, max-running = 1");
        for (int number = 0; number < 4; number++) {
            Fault.Hold slow = loseAndHoldTheFirstRead("log" + number);
            await(impatient.of("log" + number).toCompletableFuture());
            slow.release();
        }
        loseAndHoldTheFirstRead("last").release();

        assertThat(await(impatient.of("last").toCompletableFuture())
                        .orElseThrow()
                        .notes())
                .first()
                .asString()
                .contains("waits for the previews of other logs", "ack-recovery.preview.max-running");
        await(impatient.of("log0").toCompletableFuture());
        assertThat(await(impatient.of("last").toCompletableFuture())
                        .orElseThrow()
                        .coverage())
                .isEqualTo(LossPreview.Coverage.COMPLETE);
    }

    @Test
    void aSkipGetsTheLastFinishedPreviewAndStopsTheNextOne() {
        append(ack(1, 1));
        lose(ack(2, 5));
        LossPreview shown = await(ask()).orElseThrow();
        logs.on(LOG, Call.READ, logs.calls(LOG, Call.READ) + 1, Fault.hold());
        CompletableFuture<Optional<LossPreview>> audited = ask();

        previews.onSkipped(LOG);

        assertThat(audited).isCompletedWithValue(Optional.of(shown));
        assertThat(logs.openHandles()).isZero();
    }

    @Test
    void aSkipWithoutAFinishedPreviewEndsTheReadAtItsTimeout() {
        GapPreviews impatient = previews("timeout = 1s");
        appendLedgersAndHoldTheSecondRead();
        CompletableFuture<Optional<LossPreview>> audited = impatient.of(LOG).toCompletableFuture();

        impatient.onSkipped(LOG);

        LossPreview preview = await(audited).orElseThrow();
        assertThat(preview.transactionCount()).isPositive();
        assertThat(preview.coverage()).isEqualTo(LossPreview.Coverage.PARTIAL);
        assertThat(preview.notes()).noneMatch(note -> note.contains("Request it again"));
        assertThat(logs.openHandles()).isZero();
    }

    @Test
    void aNewGapGetsANewPreview() {
        GapPreviews impatient = previews("timeout = 100ms");
        appendLedgersAndHoldTheSecondRead();
        await(impatient.of(LOG).toCompletableFuture());
        logs.repair(LOG);
        lose(ack(7, 7));

        LossPreview preview = await(impatient.of(LOG).toCompletableFuture()).orElseThrow();

        assertThat(preview.coverage()).isEqualTo(LossPreview.Coverage.COMPLETE);
        assertThat(preview.transactionCount()).isEqualTo(6);
        assertThat(logs.openHandles()).isZero();
    }

    @Test
    void keepsWhatItHasFoundBeforeAFailedRead() {
        append(ack(1, 1));
        logs.roll(LOG);
        append(ack(2, 2));
        lose(ack(3, 3));
        logs.on(LOG, Call.READ, 2, Fault.fail(new LogUnavailable("bookies are down", null)));

        LossPreview preview = await(ask()).orElseThrow();

        assertThat(preview.transactionCount()).isPositive();
        assertThat(preview.coverage()).isEqualTo(LossPreview.Coverage.PARTIAL);
        assertThat(preview.notes()).first().asString().startsWith(LossPreview.INCOMPLETE);
    }

    @ParameterizedTest
    @CsvSource({"2, COMPLETE", "1, PARTIAL"})
    void isCompleteUpToTheLimitOfEntries(int limit, LossPreview.Coverage coverage) {
        append(ack(1, 1));
        lose(ack(2, 2));
        append(ack(3, 3));

        assertThat(await(previews("max-entries = " + limit).of(LOG).toCompletableFuture())
                        .orElseThrow()
                        .coverage())
                .isEqualTo(coverage);
    }

    private Fault.Hold appendLedgersAndHoldTheSecondRead() {
        for (int transaction = 1; transaction <= 5; transaction++) {
            append(ack(transaction, transaction));
            logs.roll(LOG);
        }
        lose(ack(6, 6));
        Fault.Hold hold = Fault.hold();
        logs.on(LOG, Call.READ, 2, hold);
        return hold;
    }

    private Fault.Hold loseAndHoldTheFirstRead(String log) {
        logs.append(log, PendingAckRecordFormat.encode(ack(1, 1)));
        lose(log, ack(2, 2));
        Fault.Hold hold = Fault.hold();
        logs.on(log, Call.READ, 1, hold);
        return hold;
    }

    private GapPreviews previews(String settings) {
        return new GapPreviews(
                losses,
                logs,
                PreviewSettings.create(ConfigFactory.parseString("ack-recovery.preview {" + settings + "}")
                        .withFallback(ConfigFactory.defaultReference())),
                "A skip does this.",
                Runnable::run);
    }

    private CompletableFuture<Optional<LossPreview>> ask() {
        return previews.of(LOG).toCompletableFuture();
    }

    private static PendingAckRecord ack(long transaction, long... entries) {
        return new PendingAckRecord.IndividualAck(
                new TxnId(1, transaction),
                LongStream.of(entries)
                        .mapToObj(entry -> new AckedPosition(9, entry))
                        .toList());
    }

    private LogPosition append(PendingAckRecord record) {
        return logs.append(LOG, PendingAckRecordFormat.encode(record));
    }

    /** Appends the record in a separate ledger and deletes that ledger. */
    private void lose(PendingAckRecord record) {
        lose(LOG, record);
    }

    private void lose(String log, PendingAckRecord record) {
        logs.roll(log);
        logs.append(log, PendingAckRecordFormat.encode(record));
        List<Long> ledgers = logs.ledgers(log);
        long lost = ledgers.get(ledgers.size() - 1);
        logs.roll(log);
        logs.deleteLedger(log, lost);
        LogGap gap = new LogGap(new LogPosition(lost, 0), new LogPosition(lost + 1, 0), 1);
        losses.attemptFailed(log, 1, RecoveryPhase.RECOVERING, new LedgerLost("gone", gap, null), new Verdict.Stop());
    }

    private static <T> T await(CompletableFuture<T> answer) {
        return answer.orTimeout(10, TimeUnit.SECONDS).join();
    }
}
