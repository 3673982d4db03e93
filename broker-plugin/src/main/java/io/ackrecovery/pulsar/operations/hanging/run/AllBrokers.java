package io.ackrecovery.pulsar.operations.hanging.run;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.EndReport;
import io.ackrecovery.admin.hanging.EndStep;
import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The requests of one command to the brokers, in the name of its caller. Each method blocks, and throws a {@link Refusal}
 * that names the broker if one gives no usable answer.
 *
 * @param caller a superuser, whose rights were checked once, for the request that started the command
 * @param timeout how long a broker may work on one request
 */
record AllBrokers(Brokers brokers, String caller, Duration timeout, int maxBodyBytes) {

    static final int MAY_BE_REPEATED = 503;
    static final int ATTEMPTS = 3;

    private static final int BROKERS_AT_ONCE = 32;

    /** Keeps the work for one request well within its timeout, and its answer small. */
    private static final int MAX_STEPS = 250;

    /** A broker is gone, cannot be asked, or is too slow. */
    private static final Set<Integer> NO_ANSWER = Set.of(404, 502, 504);

    /** Gets the keys of messages. Each answer to a client has them only if that client may see them. */
    private record Operator(String name) implements Caller {

        @Override
        public CompletionStage<Void> require(Need need) {
            return CompletableFuture.completedStage(null);
        }

        @Override
        public CompletionStage<Boolean> mayConsume(String topic) {
            return CompletableFuture.completedStage(true);
        }
    }

    List<String> ids() {
        List<String> ids = OwnBroker.await(brokers.link()
                .running()
                .toCompletableFuture()
                .copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS));
        if (ids.isEmpty()) {
            throw new Refusal(MAY_BE_REPEATED, "No broker is registered in the metadata store; try again later");
        }
        return ids.stream().sorted().toList();
    }

    /** @param now whether the brokers look again, instead of reporting their last check */
    SortedMap<String, HangingReport> hanging(boolean now) {
        return onEach(
                ids(),
                broker -> ask(broker, "GET", now ? List.of("hanging", "now") : List.of("hanging"), new byte[0])
                        .thenApply(answer -> read(broker, answer, HangingReport.class)));
    }

    /** The recovery of a coordinator, if it waits for an operator in any broker. */
    Optional<EndReport.Stopped> stoppedRecovery(long coordinator) {
        String log = LogKind.logOfCoordinator(coordinator);
        return onEach(ids(), broker -> ask(broker, "GET", List.of("recoveries", log), new byte[0])).entrySet().stream()
                .filter(each ->
                        Json.tree(each.getValue().body()).path("phase").asText().equals("stopped"))
                .map(each -> new EndReport.Stopped(log, each.getKey()))
                .findFirst();
    }

    /**
     * Asks the brokers at once. Each gets one request after the other, because a request loads many topics.
     *
     * @param isAlone whether the steps are those of the only transaction that is ending. They then take its own routes
     * @return for each broker, the results in the order of its steps
     */
    SortedMap<String, List<EndStep.Result>> send(Map<String, List<EndStep>> steps, boolean isAlone) {
        return onEach(
                List.copyOf(steps.keySet()), broker -> send(broker, steps.getOrDefault(broker, List.of()), isAlone, 1));
    }

    private CompletableFuture<List<EndStep.Result>> send(
            String broker, List<EndStep> steps, boolean isAlone, int attempt) {
        CompletableFuture<List<EndStep.Result>> sent = isAlone
                ? Stages.forEach(steps, 1, step -> sendOne(broker, step))
                : Stages.forEach(perRequest(steps), 1, some -> sendMany(broker, some, 1))
                        .thenApply(all -> all.stream().flatMap(List::stream).toList());
        return sent.thenCompose(results -> {
            List<EndStep> failed = IntStream.range(0, steps.size())
                    .filter(index -> results.get(index).status() == MAY_BE_REPEATED)
                    .mapToObj(steps::get)
                    .toList();
            return failed.isEmpty() || attempt == ATTEMPTS
                    ? sent
                    : send(broker, failed, isAlone, attempt + 1).thenApply(again -> replaced(results, again));
        });
    }

    private static List<EndStep.Result> replaced(List<EndStep.Result> results, List<EndStep.Result> ofFailed) {
        Iterator<EndStep.Result> again = ofFailed.iterator();
        List<EndStep.Result> all = new ArrayList<>(results);
        all.replaceAll(result -> result.status() == MAY_BE_REPEATED ? again.next() : result);
        return all;
    }

    private CompletableFuture<EndStep.Result> sendOne(String broker, EndStep step) {
        String command = Optional.ofNullable(step.decision()).orElse("preview");
        return ask(broker, "POST", List.of("transactions", step.transaction(), command), Json.bytes(step.request()))
                .thenApply(answer -> answer.error().isPresent() && !NO_ANSWER.contains(answer.status())
                        ? new EndStep.Result(answer.status(), answer.error().get(), null)
                        : new EndStep.Result(answer.status(), null, read(broker, answer, EndPreview.class)));
    }

    private CompletableFuture<List<EndStep.Result>> sendMany(String broker, List<EndStep> steps, int attempt) {
        return ask(broker, "POST", List.of("transactions", "steps"), Json.bytes(new EndStep.All(steps)))
                .thenCompose(answer -> answer.status() == MAY_BE_REPEATED && attempt < ATTEMPTS
                        ? sendMany(broker, steps, attempt + 1)
                        : CompletableFuture.completedFuture(
                                read(broker, answer, EndStep.Results.class).results()));
    }

    private List<List<EndStep>> perRequest(List<EndStep> steps) {
        List<List<EndStep>> requests = new ArrayList<>();
        Set<String> transactions = new HashSet<>();
        int room = 0;
        for (EndStep step : steps) {
            int bytes = Json.bytes(step).length + 1;
            if (bytes > room || transactions.size() == MAX_STEPS || transactions.contains(step.transaction())) {
                requests.add(new ArrayList<>());
                transactions.clear();
                room = maxBodyBytes - Json.bytes(new EndStep.All(List.of())).length;
            }
            requests.get(requests.size() - 1).add(step);
            transactions.add(step.transaction());
            room -= bytes;
        }
        return requests;
    }

    private CompletableFuture<Answer> ask(String broker, String method, List<String> path, byte[] body) {
        Request bare = Brokers.request(method, path, Map.of(), new Operator(caller));
        return brokers.ask(broker, new Request(method, bare.path(), Map.of(), body, bare.caller(), false), timeout)
                .toCompletableFuture();
    }

    private static <T> T read(String broker, Answer answer, Class<T> type) {
        if (answer.error().isPresent()) {
            throw new Refusal(
                    answer.status(), "Broker " + broker + ": " + answer.error().get());
        }
        return Json.read(Json.tree(answer.body()), type)
                .orElseThrow(() -> new Refusal(502, "Broker " + broker + " runs another version of the plug-in"));
    }

    private static <T> SortedMap<String, T> onEach(List<String> ids, Function<String, CompletableFuture<T>> request) {
        List<T> answers = OwnBroker.await(Stages.forEach(ids, BROKERS_AT_ONCE, request));
        SortedMap<String, T> byBroker = new TreeMap<>();
        IntStream.range(0, ids.size()).forEach(index -> byBroker.put(ids.get(index), answers.get(index)));
        return byBroker;
    }
}
