package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.offload.TieredStorage;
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
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads all topics and pending-ack logs of the Pulsar cluster for some transactions. Used once, on the thread of
 * {@link PulsarCalls}.
 */
final class FullSearch {

    /** Most logs are short, so the windows of the bookies do not limit them. More would delay the broker's own reads. */
    private static final int AT_ONCE = 16;

    private static final int MAX_UNREADABLE = 100;

    private static final int MAX_OTHER_TOPICS = 10_000;

    private static final Set<Fact> OPEN =
            Set.of(Fact.MESSAGES_OPEN, Fact.MESSAGES_LATE, Fact.ACKS_OPEN, Fact.ACKS_LATE);

    private static final String LOST = "entries are lost, and were not skipped; audit prints what to do";

    /** How many timeouts the search may last without progress, or without a request for its progress. */
    private static final int PATIENCE = 6;

    /** @param logs by their names, like the other results, because the reads end in any order */
    private record Found(Set<Fact> facts, SortedMap<String, Participant> logs) {}

    private final UnloadedLogs unloaded;
    private final Clocks clocks;
    private final Map<TxnId, Found> found = new HashMap<>();
    private final NavigableMap<String, String> unreadable = new TreeMap<>();
    private final NavigableMap<String, String> withGaps = new TreeMap<>();
    private final SortedMap<String, FoundLog> running = new TreeMap<>();

    private final Set<String> othersOpen = new HashSet<>();

    /** Why the search is incomplete, apart from unreadable logs. */
    private final List<String> omitted = new ArrayList<>();

    /** The logs that could not be read without an offloader, and their tiered storage. */
    private final Map<FoundLog, String> offloaded = new LinkedHashMap<>();

    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private List<FoundLog> all = List.of();
    private int searched;
    private long entries;
    private long progressedAt;
    private long askedAt;

    FullSearch(UnloadedLogs unloaded, Clocks clocks, Set<TxnId> transactions) {
        this.unloaded = unloaded;
        this.clocks = clocks;
        transactions.forEach(each -> found.put(each, new Found(EnumSet.noneOf(Fact.class), new TreeMap<>())));
        progressedAt = clocks.monotonic();
        askedAt = progressedAt;
    }

    FullSearch start() {
        unloaded.blindSpot().ifPresent(omitted::add);
        unloaded.open()
                .thenCompose(logs -> logs.participants()
                        .thenComposeAsync(
                                listed -> {
                                    all = listed.stream()
                                            .filter(this::canDecode)
                                            .toList();
                                    return searchAll(logs);
                                },
                                thread()))
                .thenRunAsync(() -> done.complete(null), thread())
                .exceptionallyAsync(
                        failure -> {
                            giveUp(List.of("cannot list the logs: " + Causes.text(failure)));
                            return null;
                        },
                        thread());
        return this;
    }

    private boolean canDecode(FoundLog log) {
        return log.kind() != LogKind.TRANSACTION_BUFFER || unloaded.canDecodeTopics();
    }

    /** Downloads come last and one at a time, because they share the few threads of an offloader with consumers. */
    private CompletableFuture<?> searchAll(StoredLogs onBookies) {
        return forEach(all, AT_ONCE, log -> search(log, onBookies))
                .thenComposeAsync(
                        none -> forEach(
                                List.copyOf(offloaded.keySet()),
                                1,
                                log -> unloaded.openWithOffloader(log)
                                        .exceptionally(reportedByTheRead -> onBookies)
                                        .thenComposeAsync(storage -> search(log, storage), thread())),
                        thread());
    }

    private CompletableFuture<?> forEach(
            List<FoundLog> logs, int atOnce, Function<FoundLog, CompletableFuture<Void>> step) {
        return Stages.forEach(logs, atOnce, log -> {
            if (!proceed()) {
                return CompletableFuture.<Void>completedFuture(null);
            }
            running.put(log.name(), log);
            return step.apply(log).thenRunAsync(() -> running.remove(log.name()), thread());
        });
    }

    private CompletableFuture<Void> search(FoundLog log, StoredLogs storage) {
        boolean isFirstRead = !offloaded.containsKey(log);
        return Stages.call(
                        () -> unloaded.trace(log, found.keySet(), reader -> read(storage, log, reader), this::onEntry))
                .handleAsync(
                        (read, failure) -> {
                            progressedAt = clocks.monotonic();
                            boolean isReadAgain = isFirstRead && offloaded.containsKey(log);
                            if (!isReadAgain) {
                                searched++;
                                if (failure == null) {
                                    onRead(log, read);
                                } else {
                                    onUnreadable(log, Causes.text(failure));
                                }
                            }
                            return null;
                        },
                        thread());
    }

    private static String describe(Throwable failure) {
        return TieredStorage.of(failure)
                .map(storage -> new TieredStorageAdvice(storage).forSearch(Causes.text(failure)))
                .orElse(Causes.text(failure));
    }

    /**
     * Reports damage without failing, so that the markers before it count. A topic without a sign of transactions is
     * read too, because its snapshot may be lost, but its damage does not make the search incomplete. Nor does it
     * get an offloader, because downloads cost time and money.
     */
    private CompletableFuture<Boolean> read(StoredLogs logs, FoundLog log, Predicate<LogEntry> reader) {
        return logs.readLast(log.name(), Long.MAX_VALUE, reader, () -> thread().execute(() -> onGap(log)))
                .thenCompose(isWhole -> isReplayable(logs, log, isWhole))
                .handle((isReplayable, failure) -> failure == null && isReplayable
                        ? CompletableFuture.completedFuture(true)
                        : logs.mayHaveTransactions(log)
                                .thenApplyAsync(
                                        mayHave -> {
                                            if (mayHave) {
                                                onDamage(log, failure);
                                            }
                                            return !mayHave;
                                        },
                                        thread()))
                .thenCompose(isComplete -> isComplete);
    }

    /** @param failure null if entries are lost */
    private void onDamage(FoundLog log, @Nullable Throwable failure) {
        Optional<String> tiered = Optional.ofNullable(failure).flatMap(TieredStorage::of);
        if (tiered.isPresent() && !offloaded.containsKey(log)) {
            offloaded.put(log, tiered.get());
        } else {
            onUnreadable(log, failure == null ? LOST : describe(failure));
        }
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
        addIfAmongFirst(unreadable, log, log.asTopic() + ": " + reason);
    }

    private void onGap(FoundLog log) {
        addIfAmongFirst(withGaps, log, log.asTopic());
    }

    private void addIfAmongFirst(NavigableMap<String, String> lines, FoundLog log, String line) {
        if (!done.isDone()) {
            lines.putIfAbsent(log.name(), line);
        }
        if (lines.size() > MAX_UNREADABLE) {
            lines.pollLastEntry();
        }
    }

    private void onRead(FoundLog log, UnloadedLogs.Read read) {
        if (!done.isDone() && othersOpen.size() < MAX_OTHER_TOPICS && read.hasOtherOpen()) {
            log.topic().ifPresent(othersOpen::add);
        }
        read.seen().forEach(transaction -> {
            Found soFar = Objects.requireNonNull(found.get(transaction));
            Set<Fact> inLog = read.facts(transaction);
            if (!inLog.isEmpty() && !done.isDone()) {
                soFar.facts().addAll(inLog);
                soFar.logs()
                        .put(
                                log.name(),
                                new Participant(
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
            giveUp(List.of("the client has stopped asking"));
        }
        return !done.isDone();
    }

    boolean isAbandoned() {
        return isLongAgo(askedAt);
    }

    private boolean isLongAgo(long time) {
        return clocks.monotonic() - time > PATIENCE * unloaded.calls().timeout().toMillis();
    }

    private void giveUp(List<String> reasons) {
        if (!done.isDone()) {
            omitted.addAll(reasons);
            done.complete(null);
        }
    }

    private String noAnswerFrom(FoundLog log) {
        return "no answer from " + log.asTopic()
                + Optional.ofNullable(offloaded.get(log))
                        .map(storage -> ", which has offloaded ledgers. "
                                + new TieredStorageAdvice(storage).toRestore().text())
                        .orElse("");
    }

    /** Answers when the search is done, or after this time. */
    CompletableFuture<Searched> progress(Set<TxnId> transactions, Duration wait) {
        askedAt = clocks.monotonic();
        if (isLongAgo(progressedAt)) {
            giveUp(
                    running.isEmpty()
                            ? List.of("no answer from the metadata store")
                            : running.values().stream().map(this::noAnswerFrom).toList());
        }
        return done.copy()
                .completeOnTimeout(null, wait.toMillis(), TimeUnit.MILLISECONDS)
                .thenApplyAsync(none -> result(transactions, Set.of()), thread());
    }

    /**
     * The result for a later command. A low-water mark may have aborted open messages since, and its marker may be
     * trimmed. So they count only if the command, which loads their topics, still finds them.
     */
    Searched earlierResult(Set<TxnId> transactions) {
        return result(transactions, Set.of(Fact.MESSAGES_OPEN));
    }

    private Searched result(Set<TxnId> transactions, Set<Fact> outdated) {
        return new Searched(
                report(new Found(Set.of(), new TreeMap<>()), outdated),
                transactions.stream()
                        .collect(Collectors.toMap(
                                id -> id, id -> report(Objects.requireNonNull(found.get(id)), outdated))),
                Stream.concat(
                                othersOpen.stream(),
                                found.entrySet().stream()
                                        .filter(each -> !transactions.contains(each.getKey())
                                                && !Collections.disjoint(
                                                        each.getValue().facts(), OPEN))
                                        .flatMap(each -> each.getValue().logs().values().stream())
                                        .map(Participant::topic))
                        .collect(Collectors.toSet()));
    }

    private SearchProgress report(Found own, Set<Fact> outdated) {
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
                List.copyOf(own.logs().values()),
                Stream.concat(unreadable.values().stream(), omitted.stream()).toList(),
                Fact.names(facts),
                List.copyOf(withGaps.values()));
    }

    boolean isComplete() {
        return done.isDone() && unreadable.isEmpty() && omitted.isEmpty();
    }

    private Executor thread() {
        return unloaded.calls().thread();
    }
}
