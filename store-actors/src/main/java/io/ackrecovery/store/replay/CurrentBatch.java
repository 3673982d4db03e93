package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogBatch;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The batch that the target of an attempt is applying, with its deadline. Records and reports the progress. */
final class CurrentBatch<R> {

    private final Setup setup;
    private final Replay replay;
    private final int attempt;
    private final RecordHandler<R> records;
    private @Nullable DecodedBatch<R> batch;
    private @Nullable CompletionStage<Void> stage;
    private Optional<LateBatch<?>> late = Optional.empty();

    CurrentBatch(Setup setup, Replay replay, int attempt, RecordHandler<R> records) {
        this.setup = setup;
        this.replay = replay;
        this.attempt = attempt;
        this.records = records;
    }

    boolean isApplying() {
        return batch != null;
    }

    /** The batch that has timed out in this attempt, unless it was withdrawn. */
    Optional<LateBatch<?>> late() {
        return late;
    }

    @SuppressWarnings("ReferenceEquality") // Equal batches take their memory twice.
    boolean holds(LogBatch read) {
        return batch != null && batch.batch() == read;
    }

    void apply(DecodedBatch<R> next) {
        if (next.records().isEmpty()) {
            replay.continueFrom(next.next());
            return;
        }
        batch = next;
        replay.handedOver(next.records().size());
        reportProgress();
        setup.startDeadline(Message.Awaited.APPLY, setup.settings().applyTimeout());
        stage = Calls.guarded(() -> records.apply(next.records()));
        Calls.pipeTo(
                stage,
                setup.self(),
                done -> new Message.Applied(attempt),
                cause -> new Message.ApplyFailed(attempt, cause));
    }

    void onApplied() {
        DecodedBatch<R> ended = end();
        countApplied(ended, ended.records().size());
    }

    ReplayTargetFailed onFailed(Throwable thrown) {
        DecodedBatch<R> ended = end();
        OptionalInt applied = appliedBefore(thrown, ended);
        applied.ifPresent(count -> {
            replay.onRejected(ended.gapAt(count));
            countApplied(ended, count);
        });
        return targetFailed(thrown, applied.isPresent());
    }

    /**
     * For the answer to a batch of an earlier attempt. A failure at a known position gets no verdict: the timeout has had
     * one, and that record comes again.
     */
    Optional<ReplayTargetFailed> countLate(DecodedBatch<R> ended, Optional<Throwable> failure) {
        OptionalInt applied = failure.map(thrown -> appliedBefore(thrown, ended))
                .orElse(OptionalInt.of(ended.records().size()));
        applied.ifPresent(count -> countApplied(ended, count));
        return failure.filter(thrown -> applied.isEmpty()).map(thrown -> targetFailed(thrown, false));
    }

    /** How many records of the batch were applied before this failure; empty if it does not say. */
    private static OptionalInt appliedBefore(Throwable thrown, DecodedBatch<?> ended) {
        int applied = thrown instanceof PartlyApplied partly ? partly.applied() : -1;
        return applied >= 0 && applied < ended.records().size() ? OptionalInt.of(applied) : OptionalInt.empty();
    }

    private ReplayTargetFailed targetFailed(Throwable thrown, boolean positionKnown) {
        Throwable cause = thrown instanceof PartlyApplied ? Causes.unwrap(thrown.getCause()) : thrown;
        String what = "target failed to apply entries of log " + setup.logName() + ": " + Causes.text(cause);
        return new ReplayTargetFailed(what, cause, positionKnown);
    }

    /** A blocking applier that is slow but does not hang gets another period. Returns whether it has got one. */
    boolean extendDeadline() {
        boolean advanced = BlockingHandler.hasAdvanced(records);
        if (advanced) {
            setup.startDeadline(Message.Awaited.APPLY, setup.settings().applyTimeout());
        }
        return advanced;
    }

    Throwable onOverdue() {
        if (withdraw()) {
            return new ReplayTargetBusy(overdueText(setup));
        }
        BlockingHandler.abandon(records);
        // The answer that is piped already has the number of this attempt, so a later attempt would drop it.
        Calls.pipeTo(
                Objects.requireNonNull(stage),
                setup.self(),
                done -> new Message.LateAnswer(Optional.empty()),
                cause -> new Message.LateAnswer(Optional.of(cause)));
        late = Optional.of(new LateBatch<>(records, end()));
        return ReplayTargetFailed.stillRunning(overdueText(setup));
    }

    static String overdueText(Setup setup) {
        return "target did not apply entries of log " + setup.logName() + " within "
                + Setup.text(setup.settings().applyTimeout());
    }

    /** Takes back the entries that the target has not applied yet. False if there is no batch, or the target cannot. */
    boolean withdraw() {
        OptionalInt applied = isApplying() ? Calls.withdraw(records) : OptionalInt.empty();
        applied.ifPresent(count -> countApplied(end(), count));
        return applied.isPresent();
    }

    private DecodedBatch<R> end() {
        DecodedBatch<R> ended = Objects.requireNonNull(batch);
        batch = null;
        stage = null;
        setup.cancelDeadline(Message.Awaited.APPLY);
        setup.cancelDeadline(Message.Awaited.OVERDRAFT);
        return ended;
    }

    private void countApplied(DecodedBatch<R> ended, int count) {
        int size = ended.records().size();
        DecodedBatch<R> done = count == 0 || count == size ? ended : ended.first(count);
        replay.handedOver(count - size);
        if (count > 0) {
            records.onApplied(done.records());
            replay.applied(count, done.positionOf(count - 1));
            replay.continueFrom(done.next());
        }
        reportProgress();
    }

    private void reportProgress() {
        setup.report(new RecoveryReport.Progressed(setup.id(), attempt, replay.progress()));
    }
}
