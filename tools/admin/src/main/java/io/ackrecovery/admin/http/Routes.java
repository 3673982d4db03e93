package io.ackrecovery.admin.http;

import static java.util.Map.entry;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.AdminSettings;
import io.ackrecovery.admin.BuildInfo;
import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.brokers.GatheredRequests;
import io.ackrecovery.admin.diagnose.Diagnoses;
import io.ackrecovery.admin.diagnose.DiagnosisRequests;
import io.ackrecovery.admin.hanging.EndRequests;
import io.ackrecovery.admin.hanging.HangingRequests;
import io.ackrecovery.admin.http.Route.Endpoint;
import io.ackrecovery.admin.internal.Repairs;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller.Need;
import io.ackrecovery.admin.recoveries.ClusterRequests;
import io.ackrecovery.admin.recoveries.RecoveryRequest.Type;
import io.ackrecovery.admin.recoveries.RecoveryRequests;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.admin.recoveries.TopicSkipRequests;
import io.ackrecovery.supervisor.Recoveries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** All routes of the server; openapi.json describes them. */
final class Routes {
    private static final String TRANSACTIONS = "api/v1/transactions/";
    private static final String ENDS = "api/v1/ends";
    private static final String LOOK = "api/v1/hanging/now";
    private static final String UNLOAD = "api/v1/repair/unload";
    private static final String LOSSES = "api/v1/losses";
    private static final String DIAGNOSIS = "api/v1/diagnosis";
    private static final String CLUSTER_DIAGNOSIS = DIAGNOSIS + "/cluster";

    private static final Answer NO_METRICS =
            Answer.error(404, "this node does not serve metrics; use the metrics exporter of the broker");

    /** The content type of each file of the dashboard, by path. */
    private static final Map<String, String> DASHBOARD = Map.ofEntries(
            entry("", Content.HTML),
            entry("assets/dashboard.css", Content.CSS),
            entry("assets/diagnose.css", Content.CSS),
            entry("assets/diagnose.js", Content.SCRIPT),
            entry("assets/icon.svg", Content.SVG),
            entry("assets/dashboard.js", Content.SCRIPT),
            entry("assets/access.js", Content.SCRIPT),
            entry("assets/address.js", Content.SCRIPT),
            entry("assets/batch.js", Content.SCRIPT),
            entry("assets/changes.js", Content.SCRIPT),
            entry("assets/clicks.js", Content.SCRIPT),
            entry("assets/connection.js", Content.SCRIPT),
            entry("assets/elements.js", Content.SCRIPT),
            entry("assets/opened.js", Content.SCRIPT),
            entry("assets/steps.js", Content.SCRIPT),
            entry("assets/feed.js", Content.SCRIPT),
            entry("assets/format.js", Content.SCRIPT),
            entry("assets/hanging.js", Content.SCRIPT),
            entry("assets/history.js", Content.SCRIPT),
            entry("assets/loss.js", Content.SCRIPT),
            entry("assets/nodes.js", Content.SCRIPT),
            entry("assets/recoveries.js", Content.SCRIPT),
            entry("assets/requests.js", Content.SCRIPT),
            entry("assets/retry.js", Content.SCRIPT),
            entry("assets/scope.js", Content.SCRIPT),
            entry("assets/sent.js", Content.SCRIPT),
            entry("assets/table.js", Content.SCRIPT),
            entry("assets/details.js", Content.SCRIPT),
            entry("assets/finding.js", Content.SCRIPT),
            entry("assets/incident.css", Content.CSS),
            entry("assets/actions.js", Content.SCRIPT),
            entry("assets/decision.js", Content.SCRIPT),
            entry("assets/report.js", Content.SCRIPT),
            entry("assets/ends.js", Content.SCRIPT),
            entry("assets/health.js", Content.SCRIPT),
            entry("assets/reach.js", Content.SCRIPT),
            entry("assets/repair.js", Content.SCRIPT),
            entry("assets/transaction.js", Content.SCRIPT),
            entry("assets/legend.js", Content.SCRIPT),
            entry("assets/sparkline.js", Content.SCRIPT));

    private Routes() {}

    static List<Route> of(
            AdminSettings settings,
            AdminContext operations,
            HangingRequests hanging,
            Optional<Diagnoses> diagnoses,
            Optional<Repairs> repairs,
            Optional<Brokers> brokers,
            EventHub events) {
        RecoveryRequests recoveries = new RecoveryRequests(operations, settings);
        Optional<GatheredRequests> all = brokers.map(others -> new GatheredRequests(others, settings));
        Recoveries supervised = operations.recoveries();
        List<Route> routes = new ArrayList<>();
        DASHBOARD.forEach(
                (path, type) -> routes.add(file(path, type, "dashboard/" + (path.isEmpty() ? "index.html" : path))));
        routes.add(file("api/v1/openapi.json", Content.JSON, "openapi.json"));
        routes.add(open("health", (request, none) -> done(Answer.state("up"))));
        routes.add(
                open("ready", (request, none) -> supervised.status("", 1).thenApply(status -> Answer.state("ready"))));
        routes.add(read("metrics", (request, none) -> done(metrics(operations))));
        routes.add(read("api/v1/version", (request, none) -> done(version(request))));
        routes.add(read("api/v1/rights", (request, none) -> Rights.answer(request)));
        routes.add(read("api/v1/recoveries", scoped(all, GatheredRequests::page, recoveries::page))
                .forTenants(new TenantPages(settings, brokers)));
        routes.add(read("api/v1/recoveries/{id}", only(recoveries, Type.find)).forTenants(TenantReads::recovery));
        routes.add(read("api/v1/recoveries/{id}/preview", only(recoveries, Type.preview))
                .forTenants(TenantReads::preview));
        HistoryRequests history = new HistoryRequests(operations);
        Endpoint inMemory = scoped(all, GatheredRequests::history, request -> done(recoveries.history(request)));
        routes.add(read("api/v1/history", (request, none) -> history.answer(request, inMemory))
                .forTenants(TenantHistory::answer));
        routes.add(read(
                "api/v1/cluster",
                scoped(
                        all,
                        GatheredRequests::nodes,
                        request -> new ClusterRequests(operations)
                                .nodes(
                                        request,
                                        brokers.map(others -> others.link().self())))));
        routes.add(read("api/v1/cluster/node", (request, none) -> new ClusterRequests(operations).node(request)));
        routes.add(read("api/v1/events", (request, none) -> done(events(request, events))));
        routes.add(command("api/v1/recoveries/retry", scoped(all, GatheredRequests::retryAll, recoveries::retryAll)));
        routes.add(command("api/v1/recoveries/{id}/retry", only(recoveries, Type.retry)));
        routes.add(command("api/v1/recoveries/{id}/skip", about("preview", recoveries, Type.skip)));
        routes.add(command("api/v1/recoveries/{id}/commit", about("transaction", recoveries, Type.commit)));
        routes.add(command("api/v1/recoveries/{id}/abort", about("transaction", recoveries, Type.abort)));
        routes.add(command("api/v1/recoveries/{id}/close", only(recoveries, Type.close)));
        routes.add(read("api/v1/hanging", scoped(all, GatheredRequests::hanging, hanging::list)));
        routes.add(read(LOOK, (request, none) -> hanging.look(request)));
        routes.add(read("api/v1/ruling", (request, none) -> hanging.rule(request)));
        routes.add(read("api/v1/brokers", (request, none) -> hanging.brokers(request)));
        EndRequests everywhere = new EndRequests(hanging, brokers);
        routes.add(command(ENDS, (request, none) -> everywhere.start(request)));
        routes.add(read(ENDS + "/{id}", everywhere::progress));
        RecordedEnds ends = new RecordedEnds(operations, hanging, new PreviewedOrigins());
        routes.add(command(TRANSACTIONS + "steps", (request, none) -> ends.steps(request)));
        routes.add(command(TRANSACTIONS + "{id}/preview", ends::preview));
        routes.add(command(TRANSACTIONS + "{id}/search", hanging::search));
        routes.add(command(TRANSACTIONS + "{id}/load-coordinator", hanging::loadCoordinator));
        routes.add(command(TRANSACTIONS + "{id}/commit", (request, id) -> ends.end(request, id, true)));
        routes.add(command(TRANSACTIONS + "{id}/abort", (request, id) -> ends.end(request, id, false)));
        DiagnosisRequests diagnosis = new DiagnosisRequests(diagnoses, brokers);
        routes.add(
                read(DIAGNOSIS, (request, none) -> diagnosis.diagnose(request)).forTenants(TenantReads::diagnosis));
        routes.add(read(CLUSTER_DIAGNOSIS, (request, none) -> diagnosis.diagnoseCluster(request)));
        routes.add(read(DIAGNOSIS + "/broker", (request, none) -> diagnosis.brokerFacts(request)));
        routes.add(read(DIAGNOSIS + "/topic", (request, none) -> diagnosis.topicFacts(request)));
        routes.add(read(DIAGNOSIS + "/coordinators", (request, none) -> diagnosis.coordinatorFacts(request)));
        TopicSkipRequests skips = new TopicSkipRequests(operations, diagnosis::losses);
        routes.add(read(LOSSES, scoped(all, GatheredRequests::losses, skips::previews)));
        routes.add(command(LOSSES + "/skip", (request, none) -> skips.skip(request)));
        routes.addAll(
                repairs(() -> repairs.orElseThrow(() -> new Refusal(404, "only a broker serves this path")), brokers));
        return List.copyOf(routes);
    }

    private static List<Route> repairs(Supplier<Repairs> here, Optional<Brokers> brokers) {
        return List.of(
                command(
                        "api/v1/repairs",
                        (request, none) ->
                                here.get().start(request, brokers.orElseThrow()).thenApply(Answer::ok)),
                read(
                        "api/v1/repairs/{id}",
                        (request, id) -> here.get().progress(request, id).thenApply(Answer::ok)),
                read(
                        "api/v1/repair/facts",
                        (request, none) -> here.get().facts(request).thenApply(Answer::ok)),
                command(
                        UNLOAD,
                        (request, none) -> here.get().unload(request).thenApply(done -> Answer.state("unloaded"))),
                command(
                        "api/v1/repair/resume",
                        (request, none) -> here.get().resume(request).thenApply(done -> Answer.state("resumed"))));
    }

    /** Whether the answer waits for other brokers. */
    static boolean asksBrokers(Request request) {
        return request.parameter("scope").equals("brokers")
                || List.of(DIAGNOSIS, CLUSTER_DIAGNOSIS).contains(String.join("/", request.path()));
    }

    static boolean examinesTransactions(String path) {
        return path.startsWith(TRANSACTIONS)
                || path.startsWith(ENDS)
                || path.startsWith(LOSSES)
                || path.equals(LOOK)
                || path.equals(UNLOAD)
                || path.equals(DIAGNOSIS)
                || path.equals(CLUSTER_DIAGNOSIS)
                || path.endsWith("/commit")
                || path.endsWith("/abort");
    }

    private static Route file(String path, String type, String resource) {
        Answer answer = Answer.ok(Content.resource(type, resource));
        return open(path, (request, none) -> done(answer));
    }

    /** An endpoint that {@code scope=brokers} widens. */
    private static Endpoint scoped(
            Optional<GatheredRequests> all,
            BiFunction<GatheredRequests, Request, CompletionStage<Answer>> gathered,
            Function<Request, CompletionStage<Answer>> otherwise) {
        return (request, none) -> GatheredRequests.isRequested(request)
                ? gathered.apply(
                        all.orElseThrow(() -> new Refusal(400, "only a broker accepts scope=brokers")), request)
                : otherwise.apply(request);
    }

    /** An endpoint that only needs the id of the recovery. */
    private static Endpoint only(RecoveryRequests recoveries, Type type) {
        return (request, id) -> recoveries.answer(type, request, id);
    }

    /** An endpoint that also needs this field of the body. */
    private static Endpoint about(String field, RecoveryRequests recoveries, Type type) {
        return (request, id) -> recoveries.answer(type, field, request, id);
    }

    private static Answer metrics(AdminContext operations) {
        return operations
                .metrics()
                .map(text -> Answer.ok(Content.text(Content.METRICS, text.get())))
                .orElse(NO_METRICS);
    }

    private static Answer version(Request request) {
        request.allowParameters(List.of());
        return Answer.ok(BuildInfo.CURRENT);
    }

    private static Answer events(Request request, EventHub events) {
        request.allowParameters(List.of());
        if (request.method().equals("HEAD")) {
            return Answer.ok(Content.text(Content.EVENTS, ""));
        }
        return events.isFull()
                ? Answer.error(503, "ack-recovery.api.events.max-streams is reached; try again later")
                : Answer.ok(events);
    }

    private static Route open(String path, Endpoint endpoint) {
        return Route.of("GET", path, Need.NOTHING, endpoint);
    }

    private static Route read(String path, Endpoint endpoint) {
        return Route.of("GET", path, Need.READ, endpoint);
    }

    private static Route command(String path, Endpoint endpoint) {
        return Route.of("POST", path, Need.COMMAND, endpoint);
    }

    private static CompletionStage<Answer> done(Answer answer) {
        return CompletableFuture.completedStage(answer);
    }
}
