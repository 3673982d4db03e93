package io.ackrecovery.pulsar.operations.history;

import io.ackrecovery.admin.hanging.EndAccounts;
import io.ackrecovery.admin.hanging.HangingTransactions;
import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.history.StoredHistory;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.List;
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

    /** Requests share a running read, so that their number does not multiply the load on the store. */
    private CompletableFuture<Found> reading = CompletableFuture.completedFuture(new Found(List.of(), List.of()));

    public BrokerHistory(PulsarService broker, HangingTransactions transactions, Duration answerTimeout) {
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
    public CompletionStage<Found> read() {
        return Stages.withTimeout(
                        readTimeout, sharedRead(), () -> new TimeoutException("the metadata store has not answered"))
                .exceptionally(failure -> new Found(
                        List.of(),
                        List.of("The stored records cannot be read: " + Causes.text(Causes.unwrap(failure)) + ".")))
                .thenApply(found -> new Found(
                        found.records(),
                        Stream.concat(found.problems().stream(), writer.problem().stream())
                                .toList()));
    }

    /** On another thread, because some stores answer in the call. */
    private synchronized CompletableFuture<Found> sharedRead() {
        if (reading.isDone()) {
            reading = CompletableFuture.completedFuture(Stages.BLOCKING)
                    .thenComposeAsync(nodes::read, Stages.BLOCKING)
                    .orTimeout(1, TimeUnit.MINUTES);
        }
        return reading;
    }

    @Override
    public CompletionStage<Account> describe(String transaction) {
        return Stages.call(() -> transactions.preview(transaction, List.of()))
                .thenApply(EndAccounts::of)
                .exceptionally(unknown -> Account.NONE);
    }
}
