package io.ackrecovery.admin.recoveries;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.recoveries.NodePages.NodePage;
import io.ackrecovery.supervisor.Recoveries;
import io.ackrecovery.supervisor.RecoverySupervisor.Accepted;
import io.ackrecovery.supervisor.RecoverySupervisor.CommandReply;
import io.ackrecovery.supervisor.RecoverySupervisor.Rejected;
import io.ackrecovery.supervisor.cluster.ClusterAnswers;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.GapTimes;
import io.ackrecovery.supervisor.status.LossPreview;
import io.ackrecovery.supervisor.status.LossPreviews;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** Queries and commands for this node's recoveries, from HTTP requests and from other nodes. Callers have checked access. */
public final class LocalRecoveries {
    static final Answer NOT_FOUND = Answer.error(404, "no recovery with this id");

    private static final Answer TOO_LARGE = Answer.error(
            502, "the answer is larger than this node can receive; ask the node that has the recovery at its web port");

    private final AdminContext operations;
    private final Recoveries recoveries;
    private final LossPreviews previews;

    public LocalRecoveries(AdminContext operations) {
        this.operations = operations;
        this.recoveries = operations.recoveries();
        this.previews = operations.previews();
    }

    CompletionStage<NodePages> pages(String after, int limit) {
        return recoveries
                .status(after, limit)
                .thenApply(status -> NodePages.ofThisNode(NodePage.of(operations, status, Optional.empty())));
    }

    /** Answers a request of another node: with null if the request is malformed or the recovery is not here. Never throws. */
    public CompletionStage<String> answerNode(String request) {
        return Json.read(request, RecoveryRequest.class).map(this::answerNode).orElseGet(() -> done(null));
    }

    private CompletionStage<String> answerNode(RecoveryRequest request) {
        RecoveryRequest.Type type = request.type();
        if (type == RecoveryRequest.Type.page) {
            int limit = Math.max(1, Math.min(request.limit(), NodePage.MAX_RECOVERIES));
            return recoveries
                    .status(request.after(), limit)
                    .thenCombine(recoveries.use(), (status, use) -> fitting(NodePage.of(operations, status, use)));
        }
        return answer(request)
                .exceptionally(failure -> Answer.failed("peer " + type.name(), failure))
                .thenApply(answer -> {
                    if (type.isCommand()) {
                        CommandAudit.command(type.name(), request.id(), request.from(), answer);
                    }
                    return answer == NOT_FOUND ? null : fitting(answer);
                });
    }

    /** The asking node fetches the rest with its next page. */
    private static String fitting(NodePage page) {
        String text = Json.text(page);
        return text.length() <= ClusterAnswers.MAX_CHARS || page.recoveries().size() < 2
                ? text
                : fitting(page.firstHalf());
    }

    /** An error instead of shorter lists, which the asking node would show as complete. */
    private static String fitting(Answer answer) {
        String text = Json.text(RecoveryRequest.Reply.of(answer));
        return text.length() <= ClusterAnswers.MAX_CHARS ? text : Json.text(RecoveryRequest.Reply.of(TOO_LARGE));
    }

    /** Returns the instance {@link #NOT_FOUND} if the recovery is not on this node. The stage may fail, for example with a {@link Refusal}. */
    CompletionStage<Answer> answer(RecoveryRequest request) {
        Instant sent = operations.history().time();
        return carryOut(request, sent).thenApply(answer -> {
            if (request.type().isCommand() && answer.isAccepted()) {
                String detail = answer.note().isEmpty() ? null : answer.note();
                operations.history().command(sent, request.id(), request.type().name(), request.from(), detail);
            }
            return answer;
        });
    }

    private CompletionStage<Answer> carryOut(RecoveryRequest request, Instant sent) {
        String id = request.id();
        return switch (request.type()) {
            case page -> throw new IllegalArgumentException("a page is not a request for one recovery");
            case find ->
                onRecovery(
                        id,
                        status -> previews.inDoubt(id)
                                .thenApply(inDoubt -> Answer.ok(RecoveryView.detailed(status, inDoubt, operations))));
            case preview -> onRecovery(id, this::preview);
            case retry -> onRecovery(id, status -> reply(recoveries.retry(id)));
            case skip -> onRecovery(id, status -> skip(status, request, sent));
            case close -> onRecovery(id, status -> reply(recoveries.close(id)));
            case commit -> onRecovery(id, status -> end(request, sent, true));
            case abort -> onRecovery(id, status -> end(request, sent, false));
        };
    }

    private CompletionStage<Answer> end(RecoveryRequest request, Instant sent, boolean commit) {
        String transaction = request.subject();
        Consumer<String> store = new CommandRecords(operations, sent, request).ofEnd(transaction);
        return previews.end(request.id(), transaction, commit)
                .thenApply(ended -> {
                    store.accept(transaction);
                    return Answer.accepted().withNote(transaction);
                })
                .exceptionally(failure -> {
                    if (Causes.unwrap(failure) instanceof IllegalStateException reason) {
                        throw new Refusal(409, reason.getMessage());
                    }
                    throw new CompletionException(failure);
                });
    }

    private CompletionStage<Answer> preview(RecoveryStatus status) {
        refuseUnlessSkippable(status);
        return previews.of(status.id())
                .exceptionally(LocalRecoveries::unavailable)
                .thenCombine(
                        previews.findTimes(status.id()),
                        (found, times) ->
                                Answer.ok(found.map(loss -> PreviewView.of(status, loss, times.map(TimesView::of)))
                                        .orElseGet(() -> PreviewView.of(status))));
    }

    private static Optional<LossPreview> unavailable(Throwable failure) {
        if (Causes.unwrap(failure) instanceof IllegalStateException reason) {
            throw new Refusal(503, reason.getMessage());
        }
        throw new CompletionException(failure);
    }

    private CompletionStage<Answer> skip(RecoveryStatus status, RecoveryRequest request, Instant sent) {
        refuseUnlessSkippable(status);
        if (!PreviewView.name(status).equals(request.subject())) {
            throw new Refusal(
                    409, "the preview is outdated; request a new one for the last failure: " + status.lastCause());
        }
        return skipAndLog(status, request.from(), new CommandRecords(operations, sent, request));
    }

    /** Requests the preview before the skip, which discards it, and logs it when it is complete. */
    private CompletionStage<Answer> skipAndLog(RecoveryStatus status, String from, CommandRecords records) {
        String id = status.id();
        Optional<GapTimes> times = previews.times(id);
        String skipped =
                previews.gap(id).map(gap -> HistoryRecord.skipping(gap, times)).orElse("");
        CompletionStage<Optional<LossPreview>> loss = previews.of(id);
        Consumer<Boolean> store = records.ofSkip(loss);
        return reply(recoveries.skip(id, status.lastCause())).thenApply(answer -> {
            store.accept(answer.isAccepted());
            if (!answer.isAccepted()) {
                return answer;
            }
            previews.onSkipped(id);
            loss.whenComplete((found, failure) ->
                    CommandAudit.skipped(id, from, failure == null ? found.orElse(null) : null, failure));
            return Answer.accepted(null, times.map(TimesView::of).orElse(null)).withNote(skipped);
        });
    }

    private static void refuseUnlessSkippable(RecoveryStatus status) {
        if (!status.skippable()) {
            throw new Refusal(409, "the last failure cannot be skipped");
        }
    }

    /** Looks the recovery up first, to distinguish 404 from 409. */
    private CompletionStage<Answer> onRecovery(String id, Function<RecoveryStatus, CompletionStage<Answer>> then) {
        return recoveries.find(id).thenCompose(found -> found.isEmpty() ? done(NOT_FOUND) : then.apply(found.get()));
    }

    private static CompletionStage<Answer> reply(CompletionStage<CommandReply> reply) {
        return reply.thenApply(LocalRecoveries::answer);
    }

    private static Answer answer(CommandReply reply) {
        if (reply instanceof Rejected rejected) {
            return Answer.error(409, rejected.reason());
        }
        if (reply instanceof Accepted) {
            return Answer.accepted();
        }
        throw new IllegalStateException("unexpected reply: " + reply);
    }

    private static <T> CompletionStage<T> done(T answer) {
        return CompletableFuture.completedStage(answer);
    }
}
