package io.ackrecovery.admin.brokers;

import io.ackrecovery.admin.brokers.BrokerLink.Response;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/**
 * Limits the running requests to other brokers. One broker gets only a share, so that the requests to a broker that
 * hangs delay no others. The waiting requests are limited by those that the admin API admits. Thread-safe: all state is
 * used on the one thread of the timer.
 */
final class RequestSlots {

    private static final int SHARES = 8;

    private final int max;
    private final ScheduledExecutorService timer;
    private final Set<Call> waiting = new LinkedHashSet<>();
    private final Map<String, Integer> runningByBroker = new HashMap<>();
    private int running;

    private record Call(
            String broker, Supplier<CompletableFuture<Response>> send, CompletableFuture<Response> result) {}

    RequestSlots(int max, ScheduledExecutorService timer) {
        this.max = max;
        this.timer = timer;
    }

    /** If the caller completes the result, the request is cancelled or never sent. */
    CompletableFuture<Response> run(String broker, Supplier<CompletableFuture<Response>> send) {
        Call call = new Call(broker, send, new CompletableFuture<>());
        timer.execute(() -> {
            if (!tryStart(call)) {
                waiting.add(call);
            }
            call.result.whenCompleteAsync((response, failure) -> onEnded(call), timer);
        });
        return call.result;
    }

    private boolean tryStart(Call call) {
        if (call.result.isDone() || running >= max || runningByBroker.getOrDefault(call.broker, 0) >= max / SHARES) {
            return false;
        }
        running++;
        runningByBroker.merge(call.broker, 1, Integer::sum);
        try {
            CompletableFuture<Response> sent = call.send.get();
            sent.thenApply(call.result::complete).exceptionally(call.result::completeExceptionally);
            call.result.whenComplete((response, failure) -> sent.cancel(false));
        } catch (RuntimeException failed) {
            call.result.completeExceptionally(failed);
        }
        return true;
    }

    private void onEnded(Call call) {
        if (waiting.remove(call)) {
            return;
        }
        running--;
        runningByBroker.computeIfPresent(call.broker, (broker, count) -> count == 1 ? null : count - 1);
        for (Iterator<Call> oldestFirst = waiting.iterator(); oldestFirst.hasNext(); ) {
            if (tryStart(oldestFirst.next())) {
                oldestFirst.remove();
                return;
            }
        }
    }
}
