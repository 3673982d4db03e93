package io.ackrecovery.pulsar.operations.history;

import io.ackrecovery.admin.hanging.EndAccounts;
import io.ackrecovery.admin.hanging.HangingTransactions;
import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryQuery;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.history.StoredHistory;
import io.ackrecovery.admin.internal.LossMetric;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.GapTimes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;

/** The history in the local metadata store of a broker. */
public final class BrokerHistory implements StoredHistory {

    private static final int MAX_OF_KIND = 1_000;

    private final HistoryNodes nodes;
    private final HistoryWriter writer;
    private final HangingTransactions transactions;
    private final Duration readTimeout;
    private final SkipRecords skips;
    private final LossMetric metric;

    /** Equal requests share a running read, so that their number does not multiply the load on the store. */
    private final Map<HistoryQuery, CompletableFuture<Found>> reading = new HashMap<>();

    public BrokerHistory(
            PulsarService broker,
            HangingTransactions transactions,
            SkipRecords skips,
            LossMetric metric,
            Duration answerTimeout) {
        this.skips = skips;
        this.metric = metric;
        nodes = new HistoryNodes(OwnNodes.of(broker), MAX_OF_KIND);
        writer = new HistoryWriter(
                nodes,
                (delay, task) -> CompletableFuture.delayedExecutor(
                                delay.toMillis(), TimeUnit.MILLISECONDS, Stages.BLOCKING)
                        .execute(task),
                () -> broker.getState() == PulsarService.State.Closed);
        this.transactions = transactions;
        readTimeout = answerTimeout.multipliedBy(2).dividedBy(3);
    }

    @Override
    public void put(HistoryRecord record) {
        writer.put(record);
    }

    @Override
    public void putSkipped(HistoryRecord record) {
        metric.add(LossMetric.Cause.SKIP);
        put(record);
    }

    @Override
    public Runnable putOnceSkipped(
            HistoryRecord record, CompletionStage<Optional<GapTimes>> times, CompletionStage<Account> preview) {
        return skips.order(record, times, preview);
    }

    /** The record that has the same name, except for the time. Empty in case of doubt. */
    CompletableFuture<Optional<HistoryRecord>> findSame(HistoryRecord record) {
        String name = HistoryNames.of(record);
        Optional<HistoryRecord> waiting = writer.findSame(name);
        return waiting.isPresent()
                ? CompletableFuture.completedFuture(waiting)
                : Stages.withTimeout(readTimeout, Stages.call(() -> nodes.findSame(name)), TimeoutException::new)
                        .exceptionally(unknown -> Optional.empty());
    }

    @Override
    public CompletionStage<Found> read(HistoryQuery query) {
        return Stages.withTimeout(
                        readTimeout,
                        sharedRead(query),
                        () -> new TimeoutException("the metadata store has not answered"))
                .exceptionally(failure -> new Found(
                        List.of(),
                        List.of("The stored records cannot be read: " + Causes.text(Causes.unwrap(failure)) + "."),
                        List.of()))
                .thenApply(found -> new Found(
                        found.records(),
                        Stream.concat(found.problems().stream(), writer.problem().stream())
                                .toList(),
                        found.dropped()));
    }

    /** On another thread, because some stores answer in the call. */
    private synchronized CompletableFuture<Found> sharedRead(HistoryQuery query) {
        reading.values().removeIf(CompletableFuture::isDone);
        return reading.computeIfAbsent(
                query,
                first -> CompletableFuture.completedFuture(new HistoryRead(nodes, query, Stages.BLOCKING))
                        .thenComposeAsync(HistoryRead::run, Stages.BLOCKING)
                        .orTimeout(1, TimeUnit.MINUTES));
    }

    @Override
    public CompletionStage<Account> describe(String transaction) {
        return Stages.call(() -> transactions.preview(transaction, List.of()))
                .thenApply(EndAccounts::of)
                .exceptionally(unknown -> Account.NONE);
    }
}
