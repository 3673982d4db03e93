package io.ackrecovery.admin.brokers;

import io.ackrecovery.admin.messages.MessageKeys;
import io.ackrecovery.admin.recoveries.Addressed;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Caller.Need;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Asks one broker or all brokers, this one included. The others see this broker's role, so the rights of the caller must
 * have been checked before. Thread-safe; no method blocks, and every stage has a timeout.
 */
public final class Brokers {

    private final BrokerLink link;
    private final GatherSettings settings;
    private final ScheduledExecutorService timer;
    private final Function<Request, CompletionStage<Answer>> local;
    private final RequestSlots slots;

    /** The total size of the answers that are held until slower brokers have answered. */
    private final AtomicLong heldBytes = new AtomicLong();

    /**
     * @param timer has one thread
     * @param local the API of this broker
     */
    public Brokers(BrokerLink link, ScheduledExecutorService timer, Function<Request, CompletionStage<Answer>> local) {
        this.link = link;
        this.settings = link.settings();
        this.timer = timer;
        this.local = local;
        this.slots = new RequestSlots(settings.maxRequests(), timer);
    }

    public BrokerLink link() {
        return link;
    }

    /** See {@link BrokerLink#owner}. */
    public CompletionStage<Optional<String>> owner(String topic) {
        return within(
                settings.timeout(), link.owner(topic).toCompletableFuture().copy());
    }

    /** A request for a path below {@code api/v1}, in decoded segments. */
    public static Request request(String method, List<String> path, Map<String, String> parameters, Caller caller) {
        Map<String, List<String>> lists = new HashMap<>();
        parameters.forEach((name, value) -> lists.put(name, List.of(value)));
        return new Request(method, Forwarding.path(path), lists, new byte[0], caller, false);
    }

    /**
     * Never fails. The body of a success is a {@link JsonNode}.
     *
     * @param work how long that broker may take in addition to the timeout of the settings
     */
    public CompletionStage<Answer> ask(String broker, Request request, Duration work) {
        return send(broker, request, settings.timeout().plus(work))
                .thenApply(reply -> reply.answer().error().isPresent()
                        ? reply.answer()
                        : new Answer(reply.answer().status(), reply.json(), Map.of(), "by broker " + broker));
    }

    /**
     * Asks all brokers at the same time. Never fails.
     *
     * @param question creates the request from the number of brokers
     */
    public CompletionStage<Gathered> askAll(IntFunction<Request> question) {
        return within(settings.timeout(), link.running().toCompletableFuture().copy())
                .handle((running, failure) -> {
                    Gathered gathered = new Gathered(new TreeMap<>(), new TreeMap<>());

                    Set<String> asked = new TreeSet<>(Set.of(link.self()));
                    if (failure == null) {
                        asked.addAll(running);
                    } else {
                        gathered.missing()
                                .put(
                                        Gathered.UNLISTED,
                                        "only broker " + link.self()
                                                + " was asked, because the metadata store does not list the others: "
                                                + Causes.text(Causes.unwrap(failure)));
                    }

                    return collect(asked, question.apply(asked.size()), gathered);
                })
                .thenCompose(Function.identity());
    }

    private CompletionStage<Gathered> collect(Set<String> asked, Request question, Gathered gathered) {
        Map<String, CompletableFuture<Reply>> replies = new HashMap<>();
        asked.forEach(broker -> replies.put(
                broker, send(broker, question, settings.timeout()).thenApply(reply -> hold(broker, reply))));
        return CompletableFuture.allOf(replies.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> {
                    replies.forEach((broker, done) -> {
                        Reply reply = done.getNow(null);
                        heldBytes.addAndGet(-reply.bytes());
                        reply.problem(broker)
                                .ifPresentOrElse(
                                        problem -> gathered.missing().put(broker, problem),
                                        () -> gathered.answers().put(broker, reply.json()));
                    });
                    return gathered;
                });
    }

    private Reply hold(String broker, Reply reply) {
        if (reply.bytes() == 0 || heldBytes.addAndGet(reply.bytes()) <= settings.maxBytes()) {
            return reply;
        }
        heldBytes.addAndGet(-reply.bytes());
        return Reply.unusable(broker, "was left out, because ackRecoveryGatherMaxBytes is reached; try again later");
    }

    private CompletableFuture<Reply> send(String broker, Request request, Duration timeout) {
        if (request.caller() instanceof Addressed) {
            return CompletableFuture.completedFuture(
                    new Reply(Answer.error(400, "this request asks several brokers; name none in its path"), 0));
        }
        boolean isCommand = request.method().equals("POST");
        CompletableFuture<Reply> reply;
        if (broker.equals(link.self())) {
            Request addressed = new Forwarding(broker, request, Optional.empty())
                    .accept(link, isCommand ? Need.COMMAND : Need.READ);
            reply = within(
                    timeout, local.apply(addressed).toCompletableFuture().thenApply(answer -> new Reply(answer, 0)));
        } else {
            String target = Forwarding.target(broker, request, link);
            String method = isCommand ? "POST" : "GET";
            reply = within(timeout, slots.run(broker, () -> link.send(broker, method, target, request.body())))
                    .thenApply(response -> Reply.of(broker, response))
                    .thenCompose(received -> MessageKeys.forCaller(request.caller(), received.answer())
                            .thenApply(answer -> new Reply(answer, received.bytes())));
        }
        return reply.exceptionally(failure -> Reply.failed(broker, isCommand, failure));
    }

    private <T> CompletableFuture<T> within(Duration timeout, CompletableFuture<T> result) {
        Future<?> deadline = timer.schedule(
                () -> result.completeExceptionally(new TimeoutException()), timeout.toMillis(), TimeUnit.MILLISECONDS);
        return result.whenComplete((value, failure) -> deadline.cancel(false));
    }
}
