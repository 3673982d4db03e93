package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.survey.FoundLog;
import io.ackrecovery.log.survey.StoredLogs;
import io.ackrecovery.store.hanging.Fact;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Reads all topics and pending-ack logs of the Pulsar cluster for one transaction, one log at a time. Used once, on the
 * thread of {@link Calls}.
 */
final class FullSearch {

    private static final int MAX_UNREADABLE = 100;

    /** How many timeouts the search may last without progress, or without a request for its progress. */
    private static final int PATIENCE = 6;

    private final UnloadedLogs unloaded;
    private final InstantSource clock;
    private final TxnId transaction;
    private final Set<Fact> facts = EnumSet.noneOf(Fact.class);
    private final List<Participant> found = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private List<FoundLog> all = List.of();
    private int searched;
    private long entries;
    private long progressedAt;
    private long askedAt;

    FullSearch(UnloadedLogs unloaded, InstantSource clock, TxnId transaction) {
        this.unloaded = unloaded;
        this.clock = clock;
        this.transaction = transaction;
        progressedAt = clock.millis();
        askedAt = progressedAt;
    }

    FullSearch start() {
        unloaded.blindSpot().ifPresent(unreadable::add);
        unloaded.open()
                .thenCompose(logs -> logs.participants()
                        .thenAcceptAsync(
                                listed -> {
                                    all = listed;
                                    readNext(logs);
                                },
                                thread()))
                .exceptionallyAsync(
                        failure -> {
                            giveUp("cannot list the logs: " + Causes.text(failure));
                            return null;
                        },
                        thread());
        return this;
    }

    private void readNext(StoredLogs logs) {
        if (!proceed()) {
            return;
        }
        if (searched == all.size()) {
            if (unreadable.isEmpty()) {
                facts.add(Fact.SEARCHED_ALL);
            }
            done.complete(null);
            return;
        }
        FoundLog log = all.get(searched);
        // A topic without a sign of transactions is read too, because its snapshot may be lost.
        CompletableFuture<Set<Fact>> read =
                Stages.call(() -> unloaded.facts(logs, log, transaction, Long.MAX_VALUE, this::onEntry));
        read.exceptionallyCompose(failure -> logs.mayHaveTransactions(log)
                        .thenCompose(mayHave -> mayHave ? read : CompletableFuture.completedFuture(Set.of())))
                .whenCompleteAsync(
                        (inLog, failure) -> {
                            if (failure == null) {
                                onRead(log, inLog);
                            } else {
                                onUnreadable(log, Causes.text(failure));
                            }
                            searched++;
                            readNext(logs);
                        },
                        thread());
    }

    private boolean onEntry() {
        entries++;
        return proceed();
    }

    private void onUnreadable(FoundLog log, String reason) {
        if (unreadable.size() < MAX_UNREADABLE) {
            unreadable.add(log.asTopic() + ": " + reason);
        }
    }

    private void onRead(FoundLog log, Set<Fact> read) {
        Set<Fact> inLog = new HashSet<>(read);
        if (inLog.remove(Fact.NOT_RECOVERED)) {
            onUnreadable(log, "entries are lost, and were not skipped");
        }
        if (!inLog.isEmpty() && !done.isDone()) {
            facts.addAll(inLog);
            found.add(new Participant(
                    log.topic().orElseThrow(),
                    log.subscription().map(FoundLog.Subscription::name).orElse(null),
                    String.join(", ", Fact.names(inLog)).replace('_', ' '),
                    false,
                    inLog.contains(Fact.TERMINATED)));
        }
    }

    private boolean proceed() {
        progressedAt = clock.millis();
        if (isAbandoned()) {
            giveUp("the client has stopped asking");
        }
        return !done.isDone();
    }

    boolean isAbandoned() {
        return isLongAgo(askedAt);
    }

    private boolean isLongAgo(long time) {
        return clock.millis() - time > PATIENCE * unloaded.calls().timeout().toMillis();
    }

    private void giveUp(String reason) {
        if (done.complete(null)) {
            unreadable.add(reason);
        }
    }

    /** Answers when the search is done, or after this time. */
    CompletableFuture<SearchProgress> progress(Duration wait) {
        askedAt = clock.millis();
        if (isLongAgo(progressedAt)) {
            giveUp("no answer from "
                    + (searched < all.size() ? all.get(searched).asTopic() : "the metadata store"));
        }
        return done.copy()
                .completeOnTimeout(null, wait.toMillis(), TimeUnit.MILLISECONDS)
                .thenApplyAsync(
                        none -> new SearchProgress(
                                done.isDone(),
                                all.size(),
                                searched,
                                entries,
                                List.copyOf(found),
                                List.copyOf(unreadable),
                                Fact.names(facts)),
                        thread());
    }

    private Executor thread() {
        return unloaded.calls().thread();
    }
}
