package io.ackrecovery.admin.http;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.hanging.EndAccounts;
import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.EndStep;
import io.ackrecovery.admin.hanging.HangingRequests;
import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.messages.MessageKeys;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.CommandAudit;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Request;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Previews and ends hanging transactions in this broker, and stores each end in the history. */
record RecordedEnds(AdminContext node, HangingRequests hanging, PreviewedOrigins previewed) {

    CompletionStage<Answer> preview(Request request, String transaction) {
        return whenShown(hanging.preview(request, transaction), this::onPreviewed);
    }

    CompletionStage<Answer> end(Request request, String transaction, boolean commit) {
        Instant sent = node.history().time();
        return whenShown(
                hanging.end(request, transaction, commit),
                ended -> store(
                        request,
                        sent,
                        ended,
                        commit,
                        Json.object(request.body()).path("messagesOnly").asBoolean()));
    }

    /** Each end gets the record and the line in the audit log that its own request would get. */
    CompletionStage<Answer> steps(Request request) {
        request.allowParameters(List.of());
        List<EndStep> steps = Json.body(request.body(), EndStep.All.class).steps();
        Instant sent = node.history().time();
        CompletionStage<List<EndStep.Result>> results = after(
                hanging.here().steps(steps),
                all -> IntStream.range(0, all.size()).forEach(i -> onStep(request, sent, steps.get(i), all.get(i))));
        return MessageKeys.forCaller(request.caller(), results.thenApply(all -> Answer.ok(new EndStep.Results(all))));
    }

    private void onStep(Request request, Instant sent, EndStep step, EndStep.Result result) {
        EndPreview shown = result.preview();
        String decision = step.decision();
        if (decision == null) {
            Optional.ofNullable(shown).ifPresent(this::onPreviewed);
            return;
        }
        CommandAudit.command(
                decision,
                step.transaction(),
                request.caller().name(),
                shown == null
                        ? Answer.error(result.status(), String.valueOf(result.error()))
                        : HangingRequests.ended(step.request(), shown));
        if (shown != null) {
            store(
                    request,
                    sent,
                    shown,
                    HangingRequests.isCommit(decision),
                    step.request().messagesOnly());
        }
    }

    private void onPreviewed(EndPreview shown) {
        Optional.ofNullable(EndAccounts.of(shown).origin())
                .ifPresent(origin -> previewed.add(
                        shown.transaction(), origin, node.history().time()));
    }

    private void store(Request request, Instant sent, EndPreview ended, boolean commit, boolean messagesOnly) {
        Optional<Account.Origin> origin = previewed.take(ended.transaction(), sent);
        if (origin.isPresent() || EndAccounts.hasPart(ended)) {
            Account account = commit && !messagesOnly
                    ? EndAccounts.ofCommit(ended, hanging.here().rule(ended.facts()))
                    : EndAccounts.of(ended);
            HistoryRecord record = HistoryRecord.of(
                            sent,
                            commit ? "commit" : "abort",
                            node.name(),
                            request.caller().name(),
                            ended.transaction(),
                            ended.transaction())
                    .with(origin.map(account::with).orElse(account));
            node.history().stored().ifPresent(stored -> stored.put(record));
        }
    }

    private static CompletionStage<Answer> whenShown(CompletionStage<Answer> answer, Consumer<EndPreview> then) {
        return after(answer, given -> {
            if (given.status() == 200) {
                Json.read(Json.tree(given.body()), EndPreview.class).ifPresent(then);
            }
        });
    }

    /** Returns the same result, also if {@code then} throws. */
    private static <T> CompletionStage<T> after(CompletionStage<T> result, Consumer<T> then) {
        return result.thenAccept(then).handle((done, failure) -> result).thenCompose(Function.identity());
    }
}
