package io.ackrecovery.admin.recoveries;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Endpoints for the skip in a topic of this broker whose recovery has not stopped.
 *
 * @param losses finds those of a topic's partitions that this broker has loaded
 */
public record TopicSkipRequests(AdminContext node, Function<String, CompletionStage<List<TopicLoss>>> losses) {

    public static final String LOSSES = "losses";
    public static final String REFUSED = "refused";

    private static final String TOPIC = "topic";

    public CompletionStage<Answer> previews(Request request) {
        return find(request)
                .thenApply(found -> Answer.ok(Map.of(
                        LOSSES,
                        skippable(found).stream()
                                .map(loss -> Json.with(Json.tree(preview(loss)), TOPIC, loss.topic()))
                                .toList(),
                        REFUSED,
                        found.stream()
                                .filter(TopicLoss.Refused.class::isInstance)
                                .toList())));
    }

    public CompletionStage<Answer> skip(Request request) {
        String previewed = Json.onlyField(request.body(), "preview");
        Instant sent = node.history().time();
        return find(request).thenCompose(found -> {
            TopicLoss.Skippable loss = skippable(found).stream()
                    .filter(each -> preview(each).preview().equals(previewed))
                    .findFirst()
                    .orElseThrow(() -> new Refusal(409, "the preview is outdated; request a new one"));
            return loss.skip().get().handle((done, failure) -> {
                if (failure != null) {
                    throw new Refusal(503, "the skip has failed and may be repeated: " + Causes.text(failure));
                }
                return onSkipped(loss, sent, request.caller().name());
            });
        });
    }

    private Answer onSkipped(TopicLoss.Skippable loss, Instant sent, String by) {
        String detail = HistoryRecord.skipping(loss.preview().gap(), Optional.of(loss.times()));
        Account account =
                Account.ofGaps(List.of(Account.Skipped.of(loss.preview().gap(), loss.times())), null);
        HistoryRecord record = new HistoryRecord(
                sent.toString(),
                HistoryRecord.SKIP,
                node.name(),
                by,
                loss.id(),
                loss.topic(),
                null,
                null,
                detail,
                account);
        node.history().stored().ifPresent(stored -> stored.putSkipped(record));
        return Answer.accepted(null, TimesView.of(loss.times())).withNote(detail);
    }

    private CompletionStage<List<TopicLoss>> find(Request request) {
        request.allowParameters(List.of(TOPIC));
        return losses.apply(request.parameter(TOPIC));
    }

    private static List<TopicLoss.Skippable> skippable(List<TopicLoss> found) {
        return found.stream()
                .filter(TopicLoss.Skippable.class::isInstance)
                .map(TopicLoss.Skippable.class::cast)
                .toList();
    }

    /** The name covers the extent, which the cause does not show. */
    private static PreviewView preview(TopicLoss.Skippable loss) {
        return PreviewView.of(
                PreviewView.name(loss.id(), loss.preview().gap().toString()),
                loss.id(),
                loss.cause(),
                loss.preview(),
                Optional.of(TimesView.of(loss.times())));
    }
}
