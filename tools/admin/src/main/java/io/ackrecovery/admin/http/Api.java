package io.ackrecovery.admin.http;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.AdminSettings;
import io.ackrecovery.admin.hanging.HangingTransactions;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller.Need;
import io.ackrecovery.admin.recoveries.CommandAudit;
import io.ackrecovery.admin.recoveries.HangingRequests;
import io.ackrecovery.admin.recoveries.LegacyApi;
import io.ackrecovery.admin.recoveries.LocalRecoveries;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Routes requests to their endpoints after checking access, and turns every failure into an answer. */
final class Api {
    private final List<Route> routes;
    private final Duration answerTimeout;
    private final Duration transactionTimeout;
    private final LegacyApi legacy = new LegacyApi();

    Api(AdminSettings settings, AdminContext operations, EventHub events) {
        this(settings, operations, Optional.empty(), events);
    }

    /** Also begins to answer the requests of other nodes. */
    Api(AdminSettings settings, AdminContext operations, Optional<HangingTransactions> hanging, EventHub events) {
        operations.peers().ifPresent(others -> others.answer(new LocalRecoveries(operations)::answerNode));
        routes = Routes.of(settings, operations, new HangingRequests(hanging), events);
        answerTimeout = settings.answerTimeout();
        transactionTimeout = hanging.map(HangingTransactions::timeout).orElse(answerTimeout);
    }

    /** A command for a transaction loads topics and reads logs, which takes longer than an answer of the supervisor. */
    Duration timeout(Request request) {
        return Routes.examinesTransactions(String.join("/", request.path())) ? transactionTimeout : answerTimeout;
    }

    /** Never throws; the stage never fails. */
    CompletionStage<Answer> answer(Request request) {
        return legacy.answer(request, this::route);
    }

    private CompletionStage<Answer> route(Request request) {
        List<Route> matching =
                routes.stream().filter(route -> route.matches(request.path())).toList();
        return matching.stream()
                .filter(route -> route.accepts(request.method()))
                .findFirst()
                .or(() -> matching.stream().findFirst())
                .map(route -> answer(route, request))
                .orElseGet(() -> done(Answer.error(404, "no such path")));
    }

    private static CompletionStage<Answer> answer(Route route, Request request) {
        if (!route.accepts(request.method())) {
            return done(Answer.error(405, "this path only accepts " + route.methods())
                    .with("Allow", route.methods()));
        }
        String id = route.id(request.path());
        CompletionStage<Answer> answer = attempt(route, request, id)
                .exceptionally(failure -> Answer.failed(route.method() + " " + route.name(), failure));
        return route.need() == Need.COMMAND
                ? answer.whenComplete((result, never) -> CommandAudit.command(
                        route.name(),
                        id.isEmpty() ? "all " + request.parameters() : id,
                        request.caller().name(),
                        result))
                : answer;
    }

    private static CompletionStage<Answer> attempt(Route route, Request request, String id) {
        if (route.need() == Need.COMMAND && request.forgeable()) {
            return CompletableFuture.failedStage(
                    new Refusal(403, "a command from a web page must have the Content-Type application/json"));
        }
        try {
            return request.caller()
                    .require(route.need())
                    .thenCompose(allowed -> route.endpoint().answer(request, id));
        } catch (RuntimeException thrown) {
            return CompletableFuture.failedStage(thrown);
        }
    }

    private static CompletionStage<Answer> done(Answer answer) {
        return CompletableFuture.completedStage(answer);
    }
}
