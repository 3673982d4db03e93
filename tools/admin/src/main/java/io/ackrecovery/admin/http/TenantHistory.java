package io.ackrecovery.admin.http;

import static io.ackrecovery.admin.http.HistoryRequests.EVENTS;
import static io.ackrecovery.admin.http.HistoryRequests.LIMIT;
import static io.ackrecovery.admin.http.HistoryRequests.PROBLEMS;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.RecoveryRequests;
import io.ackrecovery.admin.recoveries.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The stored records of a tenant's topics: without repairs, other topics, and the names and addresses of operators. */
final class TenantHistory {

    private static final String INCOMPLETE = "Records may be missing. An operator can see why.";

    private TenantHistory() {}

    /** A {@link TenantRule}. */
    static CompletionStage<Answer> answer(Request request, String id, Function<Request, CompletionStage<Answer>> api) {
        return TenantReads.requireFilter(request)
                .thenCompose(allowed -> api.apply(withoutLimit(request)))
                .thenCompose(answer -> answer.status() == 200
                        ? reduce(Json.tree(answer.body()), request)
                        : CompletableFuture.completedStage(answer));
    }

    /** The limit must count only what the caller sees. */
    private static Request withoutLimit(Request request) {
        Map<String, List<String>> parameters = new HashMap<>(request.parameters());
        parameters.remove(LIMIT);
        return new Request(
                request.method(), request.path(), parameters, request.body(), request.caller(), request.forgeable());
    }

    private static CompletionStage<Answer> reduce(JsonNode body, Request request) {
        int limit = RecoveryRequests.historyLimit(request);
        List<HistoryRecord> records = StreamSupport.stream(body.path(EVENTS).spliterator(), false)
                .flatMap(event -> Json.read(event, HistoryRecord.class).stream())
                .filter(record -> !record.event().equals(HistoryRecord.REPAIR))
                .toList();
        Caller caller = request.caller();
        Map<String, CompletableFuture<Boolean>> rights = records.stream()
                .flatMap(TenantHistory::topics)
                .filter(HistoryRequests.query(request)::covers)
                .distinct()
                .collect(Collectors.toMap(
                        topic -> topic, topic -> caller.mayReadTopic(topic).toCompletableFuture()));
        Predicate<String> mayRead =
                topic -> rights.containsKey(topic) && rights.get(topic).getNow(false);
        return CompletableFuture.allOf(rights.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(checked -> Answer.ok(Map.of(
                        EVENTS,
                        records.stream()
                                .flatMap(record -> reduce(record, mayRead).stream())
                                .limit(limit)
                                .toList(),
                        PROBLEMS,
                        body.path(PROBLEMS).isEmpty() ? List.of() : List.of(INCOMPLETE),
                        HistoryRequests.DROPPED,
                        body.path(HistoryRequests.DROPPED))));
    }

    private static Stream<String> topics(HistoryRecord record) {
        return Stream.of(
                        Stream.ofNullable(record.topic()),
                        record.account().parts().stream().map(Account.Part::topic),
                        Stream.ofNullable(record.account().origin()).map(Account.Origin::topic))
                .flatMap(Function.identity());
    }

    private static Optional<HistoryRecord> reduce(HistoryRecord record, Predicate<String> mayRead) {
        Account all = record.account();
        List<Account.Part> parts =
                all.parts().stream().filter(part -> mayRead.test(part.topic())).toList();
        Account.Origin origin = Optional.ofNullable(all.origin())
                .filter(first -> mayRead.test(first.topic()))
                .orElse(null);
        boolean isOwn = record.topic() != null && mayRead.test(record.topic());
        if (!isOwn && (parts.isEmpty() || record.transaction() == null)) {
            return Optional.empty();
        }
        return Optional.of(new HistoryRecord(
                record.at(),
                record.event(),
                record.node(),
                null,
                isOwn ? record.id() : null,
                isOwn ? record.topic() : null,
                isOwn ? record.subscription() : null,
                record.transaction(),
                record.detail(),
                isOwn
                        ? new Account(all.gaps(), all.transactions(), parts, origin, all.note(), all.omitted())
                        : Account.ofParts(parts, origin)));
    }
}
