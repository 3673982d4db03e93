package io.ackrecovery.admin.http;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.AdminSettings;
import io.ackrecovery.admin.brokers.BrokerLink;
import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.brokers.Forwarding;
import io.ackrecovery.admin.diagnose.Diagnoses;
import io.ackrecovery.admin.hanging.HangingRequests;
import io.ackrecovery.admin.hanging.HangingTransactions;
import io.ackrecovery.admin.internal.OnBehalfOf;
import io.ackrecovery.admin.internal.Repairs;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller.Need;
import io.ackrecovery.admin.recoveries.CommandAudit;
import io.ackrecovery.admin.recoveries.LocalRecoveries;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Routes requests to their endpoints after checking access, and turns every failure into an answer. */
final class Api {
    /** A request waits in turn for the list of brokers or an owner, and for up to two rounds of answers. */
    private static final int WAITS_FOR_BROKERS = 3;

    private final List<Route> routes;
    private final Optional<Brokers> brokers;
    private final Optional<AuthorizedPeers> peers;
    private final Duration answerTimeout;
    private final Duration transactionTimeout;

    /** Connects the API of this broker with the others; empty outside a broker. */
    interface Connector {
        Optional<Brokers> connect(Function<Request, CompletionStage<Answer>> local);
    }

    Api(AdminSettings settings, AdminContext operations, EventHub events) {
        this(
                settings,
                operations,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                local -> Optional.empty(),
                events);
    }

    /** Also begins to answer the requests of other nodes. */
    Api(
            AdminSettings settings,
            AdminContext operations,
            Optional<HangingTransactions> hanging,
            Optional<Diagnoses> diagnoses,
            Optional<Repairs> repairs,
            Connector connector,
            EventHub events) {
        brokers = connector.connect(this::answer);
        peers = brokers.flatMap(others -> operations.peers().map(port -> new AuthorizedPeers(port, others)));
        AdminContext node = peers.map(others -> others.addTo(operations)).orElse(operations);
        node.peers().ifPresent(others -> others.answer(new LocalRecoveries(node)::answerNode));
        routes = Routes.of(settings, node, new HangingRequests(hanging), diagnoses, repairs, brokers, events);
        answerTimeout = settings.answerTimeout();
        transactionTimeout = hanging.map(HangingTransactions::timeout).orElse(answerTimeout);
    }

    /** Ends after the waits for other brokers, so that the answer can name a broker that hangs. */
    Duration timeout(Request request) {
        Optional<Forwarding> forwarding;
        try {
            forwarding = Forwarding.parse(request);
        } catch (Refusal malformed) {
            return answerTimeout;
        }
        Duration own = ownTimeout(forwarding.map(Forwarding::request).orElse(request));
        return brokers.map(Brokers::link)
                .filter(link -> forwarding.map(named -> named.leaves(link)).orElseGet(() -> mayAskBrokers(request)))
                .map(link -> own.plus(link.settings().timeout().multipliedBy(WAITS_FOR_BROKERS)))
                .orElse(own);
    }

    private boolean mayAskBrokers(Request request) {
        return Routes.asksBrokers(request)
                || peers.filter(AuthorizedPeers::usesWebPorts).isPresent();
    }

    /** A command for a transaction loads topics and reads logs, which takes longer than an answer of the supervisor. */
    private Duration ownTimeout(Request request) {
        return Routes.examinesTransactions(String.join("/", request.path())) ? transactionTimeout : answerTimeout;
    }

    /** Never throws; the stage never fails. */
    CompletionStage<Answer> answer(Request request) {
        try {
            Optional<Forwarding> forwarding = brokers.flatMap(any -> Forwarding.parse(request));
            return route(forwarding.map(Forwarding::request).orElse(request), forwarding);
        } catch (Refusal malformed) {
            return done(malformed.answer());
        }
    }

    private CompletionStage<Answer> route(Request request, Optional<Forwarding> forwarding) {
        List<Route> matching =
                routes.stream().filter(route -> route.matches(request.path())).toList();
        return matching.stream()
                .filter(route -> route.accepts(request.method()))
                .findFirst()
                .or(() -> matching.stream().findFirst())
                .map(route -> answer(route, request, forwarding))
                .orElseGet(() -> done(Answer.NO_SUCH_PATH));
    }

    private CompletionStage<Answer> answer(Route route, Request request, Optional<Forwarding> forwarding) {
        if (!route.accepts(request.method())) {
            return done(Answer.error(405, "this path only accepts " + route.methods())
                    .with("Allow", route.methods()));
        }
        CompletionStage<Void> rights = checkRights(route, request);
        if (route.need() != Need.READ) {
            return serve(route, request, forwarding, rights);
        }
        return rights.thenCompose(allowed -> request.caller().mayReadAll())
                .thenCompose(all -> all
                        ? serve(route, request, forwarding, rights)
                        : route.tenants()
                                .answer(request, route.id(request.path()), asked -> onBehalf(asked, forwarding)))
                .exceptionally(failure -> Answer.failed(route.method() + " " + route.name(), failure));
    }

    private CompletionStage<Answer> onBehalf(Request asked, Optional<Forwarding> forwarding) {
        Request own = new Request(
                asked.method(),
                asked.path(),
                asked.parameters(),
                asked.body(),
                new OnBehalfOf(asked.caller()),
                asked.forgeable());
        return route(own, forwarding.map(named -> new Forwarding(named.broker(), own, named.origin())));
    }

    private CompletionStage<Answer> serve(
            Route route, Request request, Optional<Forwarding> forwarding, CompletionStage<Void> rights) {
        String id = route.id(request.path());
        Optional<Forwarding> leaving = forwarding.filter(named -> named.leaves(link()));
        CompletionStage<Request> accepted = rights.thenApply(allowed -> forwarding.isEmpty() || leaving.isPresent()
                ? request
                : forwarding.get().accept(link(), route.need()));
        CompletionStage<Answer> answer = accepted.thenCompose(allowed -> leaving.isPresent()
                        ? brokers.orElseThrow().ask(leaving.get().broker(), allowed, ownTimeout(allowed))
                        : route.endpoint().answer(allowed, id))
                .exceptionally(failure -> Answer.failed(route.method() + " " + route.name(), failure));
        if (route.need() != Need.COMMAND) {
            return answer;
        }
        return answer.thenCombine(accepted.exceptionally(refused -> request), (result, logged) -> {
            CommandAudit.command(
                    route.name(),
                    id.isEmpty() ? "all " + request.parameters() : id,
                    logged.caller().name(),
                    result);
            return result;
        });
    }

    private BrokerLink link() {
        return brokers.orElseThrow().link();
    }

    private static CompletionStage<Void> checkRights(Route route, Request request) {
        if (route.need() == Need.COMMAND && request.forgeable()) {
            return CompletableFuture.failedStage(
                    new Refusal(403, "a command from a web page must have the Content-Type application/json"));
        }
        try {
            return request.caller().require(route.need());
        } catch (RuntimeException thrown) {
            return CompletableFuture.failedStage(thrown);
        }
    }

    private static CompletionStage<Answer> done(Answer answer) {
        return CompletableFuture.completedStage(answer);
    }
}
