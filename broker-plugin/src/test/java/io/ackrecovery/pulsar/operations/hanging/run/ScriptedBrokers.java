package io.ackrecovery.pulsar.operations.hanging.run;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ackrecovery.admin.brokers.BrokerLink;
import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.hanging.EndCommand;
import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.EndReport;
import io.ackrecovery.admin.hanging.EndStep;
import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.admin.hanging.TransactionRequest;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.pulsar.operations.hanging.evidence.Searched;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Brokers that answer with fixed facts, and record the steps that they get. Broker "b" has the coordinator. */
final class ScriptedBrokers {

    static final String TOPIC = "persistent://shop/live/orders";
    static final int MAX_BODY_BYTES = 2048;

    /** Each end as "broker transaction decision", with "messages" if it leaves out the subscriptions. */
    final List<String> ends = new ArrayList<>();

    final List<EndStep> steps = new ArrayList<>();
    final List<Request> requests = new ArrayList<>();
    final List<Set<TxnId>> searches = new ArrayList<>();
    final Map<String, List<String>> obstaclesAmongOthers = new HashMap<>();
    final OwnBroker own = mock(OwnBroker.class);

    List<String> searchFinds = List.of("searched_all");
    List<String> unreadable = List.of();
    Set<String> othersOpen = Set.of();
    List<String> obstacles = List.of();
    List<Participant> notRecovered = List.of();
    boolean isCoordinatorUnloaded;
    String coordinatorPhase = "recovered";

    /** By broker and step. */
    BiFunction<String, EndStep, Optional<Answer>> failure = (broker, step) -> Optional.empty();

    private final Map<String, Map<String, List<String>>> facts = new TreeMap<>();
    private final Brokers brokers = mock(Brokers.class);
    private final Clocks clocks = new Clocks(InstantSource.system(), () -> 0);

    ScriptedBrokers() {
        BrokerLink link = mock(BrokerLink.class);
        when(link.running()).thenReturn(completedFuture(List.of("b", "a")));
        when(brokers.link()).thenReturn(link);
        when(brokers.ask(any(), any(), any()))
                .thenAnswer(call -> completedFuture(answer(call.getArgument(0), call.getArgument(1))));
        when(own.id()).thenReturn("a");
        when(own.clocks()).thenReturn(clocks);
        when(own.cleanUp()).thenReturn(CleanUp.UNKNOWN);
        when(own.timeout()).thenReturn(Duration.ofMinutes(1));
        when(own.maxBodyBytes()).thenReturn(MAX_BODY_BYTES);
        when(own.search(any(), any(), anyBoolean())).thenAnswer(call -> search(call.getArgument(0)));
    }

    /** A transaction holds something on each broker for which it has facts. */
    ScriptedBrokers has(String broker, String transaction, String names) {
        facts.computeIfAbsent(transaction, first -> new HashMap<>()).put(broker, List.of(names.split(" ", -1)));
        return this;
    }

    /** @param json with single quotes */
    static EndCommand command(String json) {
        return Json.read(json.replace('\'', '"'), EndCommand.class).orElseThrow();
    }

    Brokers brokers() {
        return brokers;
    }

    EndReport run(String json) {
        AllBrokers all = new AllBrokers(brokers, "admin at 10.0.0.9:1", Duration.ofMinutes(1), MAX_BODY_BYTES);
        return new EndRun(command(json), own, all, new Progress(clocks, true)).run("1");
    }

    private Searched search(Set<TxnId> wanted) {
        searches.add(wanted);
        SearchProgress result = new SearchProgress(true, 9, 9, 99, List.of(), unreadable, searchFinds, List.of());
        return new Searched(result, wanted.stream().collect(Collectors.toMap(id -> id, id -> result)), othersOpen);
    }

    private Answer answer(String broker, Request request) {
        requests.add(request);
        List<String> path = request.path().subList(2, request.path().size());
        if (path.get(0).equals("hanging")) {
            return Answer.ok(report(broker));
        }
        if (path.get(0).equals("recoveries")) {
            return broker.equals("b") ? Answer.ok(Map.of("phase", coordinatorPhase)) : Answer.error(404, "none");
        }
        if (path.get(1).equals("steps")) {
            List<EndStep.Result> results = new ArrayList<>();
            for (EndStep step : Json.body(request.body(), EndStep.All.class).steps()) {
                Answer answer = answer(broker, step, true);
                if (answer.status() == 502) {
                    return answer;
                }
                results.add(new EndStep.Result(
                        answer.status(),
                        answer.error().orElse(null),
                        answer.body() instanceof EndPreview preview ? preview : null));
            }
            return Answer.ok(new EndStep.Results(results));
        }
        TransactionRequest body = Json.body(request.body(), TransactionRequest.class);
        return answer(
                broker,
                new EndStep(path.get(1), path.get(2).equals("preview") ? null : path.get(2), false, body),
                false);
    }

    private Answer answer(String broker, EndStep step, boolean isAmongOthers) {
        String id = step.transaction();
        if (step.decision() != null) {
            steps.add(step);
            ends.add(broker + " " + id + " " + step.decision() + (step.request().messagesOnly() ? " messages" : ""));
        }
        List<String> found = factsOf(broker, id);
        List<String> topics = step.request().topics().stream()
                .filter(topic -> broker.equals("a") && !topic.endsWith("unowned"))
                .toList();
        return failure.apply(broker, step)
                .orElseGet(() -> Answer.ok(new EndPreview(
                        broker,
                        id,
                        isCoordinatorUnloaded ? "not_known" : "forgotten",
                        null,
                        participants(found),
                        topics,
                        List.of(),
                        notRecovered,
                        List.of(),
                        List.of(),
                        isAmongOthers ? obstaclesAmongOthers.getOrDefault(id, obstacles) : obstacles,
                        List.of(),
                        found,
                        List.of(),
                        broker.equals("b") && !isCoordinatorUnloaded,
                        isCoordinatorUnloaded,
                        null)));
    }

    private List<String> factsOf(String broker, String transaction) {
        return facts.getOrDefault(transaction, Map.of()).getOrDefault(broker, List.of());
    }

    private static List<Participant> participants(List<String> facts) {
        if (facts.isEmpty()) {
            return List.of();
        }
        Participant holder = facts.stream().anyMatch(fact -> fact.startsWith("acks_"))
                ? new Participant(TOPIC, "billing", "holds back the acknowledged messages of 1 entry", false)
                : new Participant(TOPIC, null, "holds back all messages from 52:0 to 52:99", false);
        return List.of(holder.holding());
    }

    private HangingReport report(String broker) {
        List<HangingReport.Hanging> listed = facts.keySet().stream()
                .filter(id -> !factsOf(broker, id).isEmpty())
                .map(id -> new HangingReport.Hanging(
                        id,
                        "unknown_to_coordinator",
                        0,
                        null,
                        participants(factsOf(broker, id)),
                        List.of(),
                        factsOf(broker, id),
                        List.of(),
                        "",
                        "undecided",
                        List.of(),
                        new HangingReport.CommandParts(List.of(), List.of(), false, false, false, List.of()),
                        false,
                        null))
                .toList();
        return new HangingReport(null, "now", listed.size(), listed, List.of(), false);
    }
}
