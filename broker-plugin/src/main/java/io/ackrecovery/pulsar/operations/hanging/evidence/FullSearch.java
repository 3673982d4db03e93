package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.internal.offload.TieredStorage;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Offloaded;
import io.ackrecovery.operations.advice.TieredStorageAdvice;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.UnloadedLogs;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Reads all topics and pending-ack logs of the Pulsar cluster for some transactions, one log at a time. Used once, on
 * the thread of {@link PulsarCalls}.
 */
final class FullSearch {

    private static final int MAX_UNREADABLE = 100;

    private static final String LOST = "entries are lost, and were not skipped; audit prints what to do";

    /** How many timeouts the search may last without progress, or without a request for its progress. */
    private static final int PATIENCE = 6;

    private record Found(Set<Fact> facts, List<Participant> logs) {}

    private final UnloadedLogs unloaded;
    private final Clocks clocks;
    private final Map<TxnId, Found> found = new HashMap<>();
    private final List<String> unreadable = new ArrayList<>();
    private final List<String> withGaps = new ArrayList<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private List<FoundLog> all = List.of();
    private int searched;
    private long entries;
    private long progressedAt;
    private long askedAt;

    /** Where the current log has ledgers that the bookies have deleted. */
    private Optional<String> tieredStorage = Optional.empty();

    FullSearch(UnloadedLogs unloaded, Clocks clocks, Set<TxnId> transactions) {
        this.unloaded = unloaded;
        this.clocks = clocks;
        transactions.forEach(each -> found.put(each, new Found(EnumSet.noneOf(Fact.class), new ArrayList<>())));
        progressedAt = clocks.monotonic();
        askedAt = progressedAt;
    }

    FullSearch start() {
        unloaded.blindSpot().ifPresent(unreadable::add);
        unloaded.open()
                .thenCompose(logs -> logs.participants()
                        .thenAcceptAsync(
                                listed -> {
                                    all = listed.stream()
                                            .filter(this::canDecode)
                                            .toList();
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

    private boolean canDecode(FoundLog log) {
        return log.kind() != LogKind.TRANSACTION_BUFFER || unloaded.canDecodeTopics();
    }

    private void readNext(StoredLogs logs) {
        if (!proceed()) {
            return;
        }
        if (searched == all.size()) {
            done.complete(null);
            return;
        }
        FoundLog log = all.get(searched);
        withStorageOf(log, logs)
                .thenCompose(storage ->
                        unloaded.trace(log, found.keySet(), reader -> read(storage, log, reader), this::onEntry))
                .thenAcceptAsync(read -> onRead(log, read), thread())
                .whenCompleteAsync(
                        (none, failure) -> {
                            if (failure != null) {
                                onUnreadable(log, Causes.text(failure));
                            }
                            searched++;
                            tieredStorage = Optional.empty();
                            readNext(logs);
                        },
                        thread());
    }

    /** Downloads cost time and money, so a topic without a sign of transactions gets no offloader. */
    private CompletableFuture<StoredLogs> withStorageOf(FoundLog log, StoredLogs onBookies) {
        return onBookies
                .metadata()
                .ledgers(LogKind.managedLedgerOf(log.name()))
                .thenApplyAsync(
                        ledgers -> {
                            tieredStorage = ledgers.stream()
                                    .flatMap(ledger -> ledger.offloaded().stream())
                                    .filter(Offloaded::only)
                                    .findFirst()
                                    .map(TieredStorage::nameOf);
                            return tieredStorage.isPresent();
                        },
                        thread())
                .thenCompose(isOffloaded ->
                        isOffloaded ? onBookies.mayHaveTransactions(log) : CompletableFuture.completedFuture(false))
                .thenCompose(needsOffloader ->
                        needsOffloader ? unloaded.openWithOffloader(log) : CompletableFuture.completedFuture(onBookies))
                .exceptionally(reportedByTheRead -> onBookies);
    }

    private static String describe(Throwable failure) {
        return TieredStorage.of(failure)
                .map(storage -> new TieredStorageAdvice(storage).forSearch(Causes.text(failure)))
                .orElse(Causes.text(failure));
    }

    /**
     * Reports damage without failing, so that the markers before it count. A topic without a sign of transactions is
     * read too, because its snapshot may be lost, but its damage does not make the search incomplete.
     */
    private CompletableFuture<Boolean> read(StoredLogs logs, FoundLog log, Predicate<LogEntry> reader) {
        return logs.readLast(log.name(), Long.MAX_VALUE, reader, () -> thread().execute(() -> onGap(log)))
                .thenCompose(isWhole -> isReplayable(logs, log, isWhole))
                .thenApply(isReplayable -> isReplayable ? Optional.<String>empty() : Optional.of(LOST))
                .exceptionally(failure -> Optional.of(describe(failure)))
                .thenCompose(damage -> damage.isEmpty()
                        ? CompletableFuture.completedFuture(damage)
                        : logs.mayHaveTransactions(log).thenApply(mayHave -> damage.filter(any -> mayHave)))
                .thenApplyAsync(
                        damage -> {
                            damage.ifPresent(reason -> onUnreadable(log, reason));
                            return damage.isEmpty();
                        },
                        thread());
    }

    /**
     * A loss makes the search incomplete only if a replay meets it. No skip covers one before the cursor or snapshot,
     * and Pulsar may trim those entries at any time.
     */
    private CompletableFuture<Boolean> isReplayable(StoredLogs logs, FoundLog log, boolean isWhole) {
        // Only the opening for a replay notices that a pending-ack log has lost its last ledger.
        return isWhole && log.kind() != LogKind.PENDING_ACKS
                ? CompletableFuture.completedFuture(true)
                : logs.open(log.name(), Set.of())
                        .thenCompose(opened -> isWhole
                                ? opened.close().thenApply(closed -> true)
                                : logs.read(opened, entry -> proceed()));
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

    private void onGap(FoundLog log) {
        if (withGaps.size() < MAX_UNREADABLE) {
            withGaps.add(log.asTopic());
        }
    }

    private void onRead(FoundLog log, UnloadedLogs.Read read) {
        found.forEach((transaction, soFar) -> {
            Set<Fact> inLog = read.facts(transaction);
            if (!inLog.isEmpty() && !done.isDone()) {
                soFar.facts().addAll(inLog);
                soFar.logs()
                        .add(new Participant(
                                log.topic().orElseThrow(),
                                log.subscription()
                                        .map(FoundLog.Subscription::name)
                                        .orElse(null),
                                String.join(", ", Fact.names(inLog)).replace('_', ' '),
                                false,
                                inLog.contains(Fact.TERMINATED)));
            }
        });
    }

    private boolean proceed() {
        progressedAt = clocks.monotonic();
        if (isAbandoned()) {
            giveUp("the client has stopped asking");
        }
        return !done.isDone();
    }

    boolean isAbandoned() {
        return isLongAgo(askedAt);
    }

    private boolean isLongAgo(long time) {
        return clocks.monotonic() - time > PATIENCE * unloaded.calls().timeout().toMillis();
    }

    private void giveUp(String reason) {
        if (done.complete(null)) {
            unreadable.add(reason);
        }
    }

    /** Answers when the search is done, or after this time. */
    CompletableFuture<SearchProgress> progress(TxnId transaction, Duration wait) {
        askedAt = clocks.monotonic();
        if (isLongAgo(progressedAt)) {
            giveUp("no answer from "
                    + (searched < all.size() ? all.get(searched).asTopic() : "the metadata store")
                    + tieredStorage
                            .map(storage -> ", which has offloaded ledgers. "
                                    + new TieredStorageAdvice(storage)
                                            .toRestore()
                                            .text())
                            .orElse(""));
        }
        return done.copy()
                .completeOnTimeout(null, wait.toMillis(), TimeUnit.MILLISECONDS)
                .thenApplyAsync(none -> report(transaction, Set.of()), thread());
    }

    /**
     * The result for a later command. A low-water mark may have aborted open messages since, and its marker may be
     * trimmed. So they count only if the command, which loads their topics, still finds them.
     */
    SearchProgress earlierResult(TxnId transaction) {
        return report(transaction, Set.of(Fact.MESSAGES_OPEN));
    }

    private SearchProgress report(TxnId transaction, Set<Fact> outdated) {
        Found own = Objects.requireNonNull(found.get(transaction));
        Set<Fact> facts = new HashSet<>(own.facts());
        facts.removeAll(outdated);
        if (!withGaps.isEmpty()) {
            facts.add(Fact.ENTRIES_LOST);
        }
        if (isComplete()) {
            facts.add(Fact.SEARCHED_ALL);
        }
        return new SearchProgress(
                done.isDone(),
                all.size(),
                searched,
                entries,
                List.copyOf(own.logs()),
                List.copyOf(unreadable),
                Fact.names(facts),
                List.copyOf(withGaps));
    }

    boolean isComplete() {
        return done.isDone() && unreadable.isEmpty();
    }

    private Executor thread() {
        return unloaded.calls().thread();
    }
}
