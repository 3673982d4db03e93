package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.pulsar.logs.TxnIds;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.client.api.transaction.TxnID;

/** The searches that continue between the requests for their progress. Used on the thread of {@link Calls}. */
final class FullSearches {

    private static final int MAX_SEARCHES = 8;

    private final UnloadedLogs unloaded;
    private final InstantSource clock;
    private final Map<TxnID, FullSearch> running = new HashMap<>();

    FullSearches(UnloadedLogs unloaded, InstantSource clock) {
        this.unloaded = unloaded;
        this.clock = clock;
    }

    /** Starts the search if there is none. Forgets a result once it is reported, because the logs change. */
    CompletableFuture<SearchProgress> progress(TxnID transaction, Duration wait) {
        running.values().removeIf(FullSearch::isAbandoned);
        if (running.size() >= MAX_SEARCHES && !running.containsKey(transaction)) {
            throw new Refusal(503, "this broker runs " + MAX_SEARCHES + " searches; repeat the command later");
        }
        FullSearch search = running.computeIfAbsent(
                transaction, id -> new FullSearch(unloaded, clock, TxnIds.fromPulsar(id)).start());
        return search.progress(wait).thenApply(progress -> {
            if (progress.done()) {
                running.remove(transaction, search);
            }
            return progress;
        });
    }
}
