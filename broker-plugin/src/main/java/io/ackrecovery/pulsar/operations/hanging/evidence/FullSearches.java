package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.UnloadedLogs;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The searches that continue between the requests for their progress. Used on the thread of {@link PulsarCalls}. */
public final class FullSearches {

    private static final int MAX_SEARCHES = 8;

    /** Long enough to paste the commands of an incident. */
    private static final Duration KEPT_FOR = Duration.ofMinutes(30);

    private record Running(FullSearch search, Set<TxnId> incident) {}

    private final UnloadedLogs unloaded;
    private final Clocks clocks;
    private final Map<Set<TxnId>, Running> running = new HashMap<>();

    /** The last complete search for an incident. */
    private @Nullable Running kept;

    private long keptUntil = Long.MIN_VALUE;

    public FullSearches(UnloadedLogs unloaded, Clocks clocks) {
        this.unloaded = unloaded;
        this.clocks = clocks;
    }

    /**
     * Starts the search if there is none. A result is reported once, because the logs change, except to the
     * transactions of an incident.
     *
     * @param incident transactions that their coordinators no longer have, so that no client can still commit them. A
     *     caller that passes any must examine the logs of the result again
     */
    public CompletableFuture<SearchProgress> progress(TxnId transaction, Set<TxnId> incident, Duration wait) {
        return progress(Set.of(transaction), incident, true, wait).thenApply(searched -> searched.of(transaction));
    }

    /** The same for any number of transactions. */
    public CompletableFuture<Searched> progress(
            Set<TxnId> transactions, Set<TxnId> incident, boolean takesEarlierResult, Duration wait) {
        running.values().removeIf(each -> each.search().isAbandoned());
        if (clocks.monotonic() > keptUntil) {
            kept = null;
        }
        if (!running.containsKey(transactions)) {
            if (takesEarlierResult
                    && kept != null
                    && incident.containsAll(transactions)
                    && kept.incident().containsAll(transactions)) {
                return CompletableFuture.completedFuture(kept.search().earlierResult(transactions));
            }
            if (running.size() >= MAX_SEARCHES) {
                throw new Refusal(503, "this broker runs " + MAX_SEARCHES + " searches; repeat the command later");
            }
        }
        Running own = running.computeIfAbsent(transactions, first -> start(transactions, incident));
        return own.search().progress(transactions, wait).thenApply(progress -> {
            if (progress.overall().done()
                    && running.remove(transactions, own)
                    && own.search().isComplete()
                    && !own.incident().isEmpty()) {
                kept = own;
                keptUntil = clocks.monotonic() + KEPT_FOR.toMillis();
            }
            return progress;
        });
    }

    private Running start(Set<TxnId> transactions, Set<TxnId> incident) {
        Set<TxnId> all = new HashSet<>(incident);
        all.addAll(transactions);
        return new Running(new FullSearch(unloaded, clocks, all).start(), incident);
    }
}
