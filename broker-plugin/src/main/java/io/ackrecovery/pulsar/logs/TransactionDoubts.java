package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.Caution;
import io.ackrecovery.operations.advice.SkipAdvice;
import io.ackrecovery.pulsar.topics.SkipEffect;
import io.ackrecovery.pulsar.topics.SkipNotes;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.LossPreview;
import io.ackrecovery.supervisor.status.LossPreview.Affected;
import io.ackrecovery.supervisor.status.LossPreview.Effect;
import io.ackrecovery.supervisor.status.LossPreviews;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * What a skip loses or leaves in doubt in this broker. For transaction coordinators and transaction buffers, lost data may have ended any
 * transaction that was open before it. None of them is ended automatically.
 *
 * @param pendingAcks previews for pending-ack logs
 * @param mayHeal whether the gap of a log is unavailable rather than lost
 * @param onConsumers see {@link SkipNotes}
 */
public record TransactionDoubts(
        LossPreviews pendingAcks,
        Predicate<String> mayHeal,
        Function<String, Optional<SkipEffect.Note>> onConsumers,
        CleanUp cleanUp,
        ActorRef<BrokerLogs.Command> logs,
        Duration answerTimeout)
        implements LossPreviews {

    private static final String UNCOUNTED = LossPreview.INCOMPLETE
            + "the open transactions could not be counted. After the skip, status lists those in doubt.";

    private static final String KEPT = "Transactions that were open before the gap"
            + " and do not end after it stay open, and hold back consumers of what they have written, until you commit or abort"
            + " them.";

    private static final String COORDINATOR =
            "New transactions get numbers above all that the lost records can have used."
                    + " Those that only topics or subscriptions still know appear in pulsar-admin ack-recovery find-hanging.";

    private static final LossPreview SNAPSHOT = new LossPreview(
            new Gap("snapshot", Gap.UNKNOWN),
            List.of(),
            0,
            Stream.concat(
                            Stream.of("The snapshot is unavailable. A skip reads the whole topic instead."),
                            Advice.beforeSkipOfSnapshot().stream())
                    .toList());

    @Override
    public Optional<Gap> gap(String id) {
        return pendingAcks.gap(id);
    }

    @Override
    public void onSkipped(String id) {
        pendingAcks.onSkipped(id);
    }

    @Override
    public CompletionStage<Optional<LossPreview>> of(String id) {
        Optional<Gap> gap = gap(id);
        LogKind kind = LogKind.of(id);
        if (kind == LogKind.TRANSACTION_BUFFER && gap.isEmpty()) {
            return ask(id, BrokerLog.TellAwaitsSnapshot::new)
                    .thenApply(awaits -> awaits ? Optional.of(SNAPSHOT) : Optional.empty());
        }
        if (kind == LogKind.PENDING_ACKS || gap.isEmpty()) {
            return pendingAcks.of(id).thenApply(preview -> preview.map(each -> withCautions(id, each)));
        }
        return ask(id, BrokerLog.TellOpenAtGap::new)
                .thenApply(open -> Optional.of(
                        open.map(known -> preview(id, gap.get(), known)).orElseGet(() -> uncounted(id, gap.get()))));
    }

    /** The reader of a pending-ack log knows only the cautions that hold outside a broker too. */
    private LossPreview withCautions(String id, LossPreview preview) {
        List<LossPreview.Caution> cautions = Stream.concat(preview.cautions().stream(), cautions(id).stream())
                .distinct()
                .toList();
        List<String> notes = Stream.concat(
                        preview.notes().stream(),
                        Stream.concat(
                                cautions.stream().map(LossPreview.Caution::note), Stream.of(SkipAdvice.KEEP_INPUTS)))
                .distinct()
                .toList();
        return new LossPreview(
                preview.gap(), preview.transactions(), preview.transactionCount(), notes, cautions, preview.coverage());
    }

    public LossPreview uncounted(String id, Gap gap) {
        return new LossPreview(
                gap,
                List.of(),
                0,
                Stream.concat(Stream.of(UNCOUNTED), notes(id).stream()).toList(),
                cautions(id),
                LossPreview.Coverage.PARTIAL);
    }

    private List<String> notes(String id) {
        LogKind kind = LogKind.of(id);
        List<String> notes = new ArrayList<>(Advice.beforeSkip(kind, mayHeal.test(id), cleanUp));
        onConsumers.apply(id).ifPresent(note -> notes.add(note.text()));
        notes.addAll(List.of(KEPT, LossPreview.UNKNOWN_TRANSACTIONS));
        if (kind == LogKind.COORDINATOR) {
            notes.add(COORDINATOR);
        }
        notes.add(SkipAdvice.KEEP_INPUTS);
        return notes;
    }

    private List<LossPreview.Caution> cautions(String id) {
        return Stream.concat(
                        Caution.of(new Caution.Skip(LogKind.of(id), mayHeal.test(id), cleanUp)).stream()
                                .map(caution -> new LossPreview.Caution(caution.line(), caution.lasts())),
                        // As a lasting caution, the result of the skip repeats it.
                        onConsumers.apply(id).stream()
                                .filter(note -> !note.consumersGoOn())
                                .map(note -> new LossPreview.Caution(note.text(), true)))
                .toList();
    }

    public LossPreview preview(String id, Gap gap, List<TxnId> inDoubt) {
        List<Affected> affected = inDoubt.stream()
                .limit(LossPreview.MOST_TRANSACTIONS)
                .map(transaction -> new Affected(transaction.toString(), Effect.IN_DOUBT, List.of(), 0))
                .toList();
        return new LossPreview(gap, affected, inDoubt.size(), notes(id), cautions(id), LossPreview.Coverage.COMPLETE);
    }

    @Override
    public CompletionStage<List<String>> inDoubt(String id) {
        return doubtful(id)
                .thenApply(transactions ->
                        transactions.stream().map(TxnId::toString).toList());
    }

    private CompletionStage<List<TxnId>> doubtful(String id) {
        return LogKind.of(id) == LogKind.PENDING_ACKS
                ? CompletableFuture.completedStage(List.of())
                : ask(id, BrokerLog.TellDoubtful::new);
    }

    @Override
    public CompletionStage<Void> end(String id, String transaction, boolean commit) {
        return this.<List<TxnId>>ask(id, BrokerLog.TellDoubtful::new)
                .thenCompose(doubtful -> doubtful.stream()
                        .filter(known -> known.toString().equals(transaction))
                        .findFirst()
                        .map(known -> this.<Void>ask(id, answer -> new BrokerLog.EndTransaction(known, commit, answer)))
                        .orElseGet(() -> LossPreviews.super.end(id, transaction, commit)));
    }

    private <T> CompletionStage<T> ask(String log, Function<CompletableFuture<T>, BrokerLog.Command> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        logs.tell(new BrokerLogs.ToLog(log, question.apply(answer)));
        return Stages.withTimeout(answerTimeout, answer, TimeoutException::new);
    }
}
