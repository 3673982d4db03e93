package io.ackrecovery.pulsar.operations;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.operations.history.GapTimeSearches;
import io.ackrecovery.pulsar.topics.GivenUpEntries;
import io.ackrecovery.pulsar.topics.Topics;
import io.ackrecovery.store.preview.LossBook;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.GapTimes;
import io.ackrecovery.supervisor.status.LossPreview;
import io.ackrecovery.supervisor.status.LossPreviews;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;

/** Adds the times of gaps to the previews of a broker. Reads only when a preview asks. Thread-safe. */
final class TimedPreviews implements LossPreviews {

    /** @param last the result of the latest search that has ended */
    private record Search(LogGap gap, CompletableFuture<GapTimes> result, GapTimes last) {

        GapTimes latest() {
            return result.getNow(last);
        }
    }

    private final LossPreviews previews;
    private final LossBook losses;
    private final PulsarService broker;
    private final GapTimeSearches times;

    /** By log. Each new search removes those whose gap {@link #losses} no longer has. */
    private final Map<String, Search> searches = new ConcurrentHashMap<>();

    TimedPreviews(LossPreviews previews, LossBook losses, PulsarService broker, GapTimeSearches times) {
        this.previews = previews;
        this.losses = losses;
        this.broker = broker;
        this.times = times;
    }

    /** Requests share a running search. */
    @Override
    public CompletionStage<Optional<GapTimes>> findTimes(String id) {
        Optional<LogGap> gap = losses.of(id);
        if (gap.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        searches.keySet().removeIf(log -> current(log).isEmpty());
        Search begun =
                new Search(gap.get(), new CompletableFuture<>(), times(id).orElse(GapTimes.UNKNOWN));
        Search shared = searches.merge(
                id,
                begun,
                (earlier, later) ->
                        earlier.gap().equals(later.gap()) && !earlier.result().isDone() ? earlier : later);
        if (shared.equals(begun)) {
            Stages.forward(search(id, gap.get()), begun.result());
        }
        return shared.result().thenApply(Optional::of);
    }

    @Override
    public Optional<GapTimes> times(String id) {
        return current(id).map(Search::latest);
    }

    private Optional<Search> current(String id) {
        return Optional.ofNullable(searches.get(id))
                .filter(search -> losses.of(id).equals(Optional.of(search.gap())));
    }

    private CompletableFuture<GapTimes> search(String id, LogGap gap) {
        LogPosition resumeAt = losses.scattered(id).stream()
                .map(LogPosition::next)
                .filter(position -> position.isAfter(gap.resumeAt()))
                .max(Comparator.naturalOrder())
                .orElse(gap.resumeAt());
        return firstGivenUp(id, gap.first()).thenCompose(first -> times.find(id, first, resumeAt));
    }

    /** The skip in a topic can give up entries before its gap. */
    private CompletableFuture<LogPosition> firstGivenUp(String id, LogPosition first) {
        return Topics.ofRecovery(broker.getBrokerService(), id)
                .map(PersistentTopic::getTransactionBuffer)
                .filter(GivenUpEntries.class::isInstance)
                .flatMap(buffer -> losses.failure(id).map(((GivenUpEntries) buffer)::lostBefore))
                .orElseGet(() -> CompletableFuture.completedFuture(new BitSet()))
                .thenApply(
                        earlier -> earlier.isEmpty() ? first : new LogPosition(first.ledgerId(), earlier.nextSetBit(0)))
                .exceptionally(unknown -> new LogPosition(first.ledgerId(), 0));
    }

    @Override
    public Optional<Gap> gap(String id) {
        return previews.gap(id);
    }

    @Override
    public CompletionStage<List<String>> inDoubt(String id) {
        return previews.inDoubt(id);
    }

    @Override
    public CompletionStage<Void> end(String id, String transaction, boolean commit) {
        return previews.end(id, transaction, commit);
    }

    @Override
    public void onSkipped(String id) {
        searches.remove(id);
        previews.onSkipped(id);
    }

    @Override
    public CompletionStage<Optional<LossPreview>> of(String id) {
        return previews.of(id);
    }
}
