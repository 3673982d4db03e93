package io.ackrecovery.store.preview;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.store.internal.Plural;
import io.ackrecovery.store.record.OpenTransaction;
import io.ackrecovery.store.replay.LogReplay;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.LossPreview;
import io.ackrecovery.supervisor.status.LossPreview.Affected;
import io.ackrecovery.supervisor.status.LossPreview.Effect;
import io.ackrecovery.supervisor.status.LossPreviews;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Previews what a skip would lose, by reading the rest of the log. Limits the number of concurrent previews. Thread-safe. */
public final class GapPreviews implements LossPreviews {

    public static final String EFFECT_ON_MESSAGES =
            "The topic's messages are not in this log. Those that the skipped entries acknowledged can be"
                    + " processed twice, and others can stay pending.";

    public static final String ONLY_IF_GONE = "Skip it only if its storage is gone for good";
    public static final String MAY_RETURN =
            "The ledger is unavailable, not known to be lost: if its storage comes back, the recovery continues.";

    private static final String EFFECT_ON_OPEN_TRANSACTIONS =
            "If a transaction is still open, the messages that it acknowledged in the gap are delivered again, although it can still commit.";

    private static final String STILL_READING =
            "the log is still being read. Request it again within a minute to see more.";
    private static final String UNREAD_ENTRIES =
            "The entries that were not read can show more transactions, and can end those that are listed.";

    private final LossBook losses;
    private final Surveys surveys;
    private final String skipEffect;

    /**
     * @param losses must observe the recoveries
     * @param logs must not fence the owners of the logs
     * @param skipEffect what else a skip does, as a sentence for operators
     * @param executor decodes entries, one batch per task
     */
    public GapPreviews(
            LossBook losses, PendingAckLogs logs, PreviewSettings settings, String skipEffect, Executor executor) {
        this.losses = losses;
        this.skipEffect = skipEffect;
        surveys = new Surveys(logs, settings, executor);
    }

    @Override
    public Optional<Gap> gap(String id) {
        return losses.of(id).map(LogReplay::describe);
    }

    @Override
    public CompletionStage<Optional<LossPreview>> of(String id) {
        Optional<LogGap> gap = losses.of(id);
        return gap.isEmpty() ? CompletableFuture.completedFuture(Optional.empty()) : of(id, gap.get());
    }

    @Override
    public void onSkipped(String id) {
        surveys.onSkipped(id);
    }

    private CompletionStage<Optional<LossPreview>> of(String id, LogGap gap) {
        boolean mayHeal = losses.mayHeal(id);
        return surveys.of(id, gap, losses.scattered(id))
                .thenApply(survey -> Optional.of(preview(gap, mayHeal, survey)));
    }

    private LossPreview preview(LogGap gap, boolean mayHeal, GapSurvey survey) {
        List<String> notes = notes(gap, mayHeal);
        if (survey.isReadableAgain()) {
            notes.add(0, "The data can be read again: retry instead of skipping.");
        } else {
            notes.add("Looked at %s before the gap and %d after it."
                    .formatted(Plural.count(survey.entriesBefore(), "entry", "entries"), survey.entriesAfter()));
        }
        LossPreview.Coverage coverage = LossPreview.Coverage.COMPLETE;
        if (survey.isReading() || !survey.endedBy().isEmpty()) {
            coverage = survey.isReading() ? LossPreview.Coverage.READING : LossPreview.Coverage.PARTIAL;
            notes.add(0, LossPreview.INCOMPLETE + (survey.endedBy().isEmpty() ? STILL_READING : survey.endedBy()));
            notes.add(1, UNREAD_ENTRIES);
        }
        List<Affected> affected = Stream.concat(
                        survey.acknowledgementsLost().stream()
                                .map(lost -> new Affected(lost.toString(), Effect.ACKNOWLEDGEMENTS_LOST, List.of(), 0)),
                        survey.mayStayPending().stream().map(GapPreviews::pending))
                .limit(LossPreview.MOST_TRANSACTIONS)
                .toList();
        int count =
                survey.acknowledgementsLost().size() + survey.mayStayPending().size();
        return new LossPreview(LogReplay.describe(gap), affected, count, notes, cautions(mayHeal), coverage);
    }

    private List<String> notes(LogGap gap, boolean mayHeal) {
        List<String> notes = new ArrayList<>(List.of(EFFECT_ON_MESSAGES));
        cautions(mayHeal).forEach(caution -> notes.add(caution.note()));
        notes.addAll(List.of(LossPreview.UNKNOWN_TRANSACTIONS, EFFECT_ON_OPEN_TRANSACTIONS));
        if (gap.entries() == LogGap.UNKNOWN) {
            notes.add("The number of lost entries is unknown: the ledger was never closed.");
        }
        notes.add(skipEffect);
        return notes;
    }

    static List<LossPreview.Caution> cautions(boolean mayHeal) {
        return mayHeal
                ? List.of(new LossPreview.Caution("Caution: " + ONLY_IF_GONE + ". " + MAY_RETURN, false))
                : List.of();
    }

    private static Affected pending(OpenTransaction transaction) {
        List<String> positions = Stream.concat(
                        transaction.individual().stream().map(Object::toString),
                        transaction.cumulative().stream().map(upTo -> "all up to " + upTo))
                .toList();
        int shown = Math.min(positions.size(), LossPreview.MOST_POSITIONS);
        return new Affected(
                transaction.txnId().toString(), Effect.MAY_STAY_PENDING, positions.subList(0, shown), positions.size());
    }
}
