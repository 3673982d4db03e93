package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.operations.bookies.EmptiedBookieSearch;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.pulsar.operations.diagnose.StorageFacts.Symptom;
import io.ackrecovery.pulsar.topics.SkippedSnapshots;
import io.ackrecovery.pulsar.topics.SnapshotScans;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.common.naming.TopicName;
import org.jspecify.annotations.Nullable;

/** Collects the {@link StorageFacts} of this broker. Concurrent requests share one result. Use it only on its thread. */
final class LocalStorage {
    /** Below the default time for which another broker waits for the answer. */
    private static final Duration TIMEOUT = Duration.ofSeconds(7);

    private static final int MAX_SCANS = 3;
    private static final int MAX_LISTED = 32;

    private final LedgerChecks checks;
    private final FailedLoads loads;
    private final RecentSearch recent;
    private final Ticker ticker;
    private final Executor thread;
    private final SnapshotScans scans = new SnapshotScans();
    private final EmptiedBookieSearch emptied = new EmptiedBookieSearch();
    private @Nullable CompletableFuture<StorageFacts> latest;

    LocalStorage(LedgerChecks checks, FailedLoads loads, Ticker ticker, Executor thread) {
        this.checks = checks;
        this.loads = loads;
        this.ticker = ticker;
        this.thread = thread;
        recent = new RecentSearch(ticker);
    }

    CompletableFuture<StorageFacts> collect() {
        if (latest == null || latest.isDone()) {
            latest = look();
        }
        return latest;
    }

    /** Searches the whole Pulsar cluster. A search that takes too long goes on for the next diagnosis. Never fails. */
    CompletableFuture<EmptiedBookies> emptiedBookies() {
        CompletableFuture<EmptiedBookies> search = Stages.call(checks.transactions()::storage)
                .thenCompose(stored -> emptied.run(checks.copies(), stored))
                .thenApply(recent::keep);
        return Stages.withTimeout(
                        TIMEOUT,
                        search.copy(),
                        () -> new TimeoutException("the search is still running; try again later"))
                .exceptionally(failure -> emptied.known().plus(EmptiedBookies.notExamined(Causes.text(failure))));
    }

    /** Starts no search. Thread-safe. */
    EmptiedBookies knownEmptiedBookies() {
        return recent.findings();
    }

    private CompletableFuture<StorageFacts> look() {
        List<PersistentTopic> topics = new ArrayList<>();
        checks.broker().getBrokerService().forEachTopic(loaded -> {
            if (loaded instanceof PersistentTopic topic && !topic.isClosingOrDeleting()) {
                topics.add(topic);
            }
        });
        Set<String> omitted = new ConcurrentSkipListSet<>();
        CompletableFuture<List<Symptom>> failed =
                orOmitted(() -> loads.lasting(checks, omitted::add), List.of(), "failed loads", omitted);
        CompletableFuture<List<Symptom>> skipped =
                orOmitted(() -> skipped(topics), List.of(), "skipped snapshots", omitted);
        CompletableFuture<List<Symptom>> awaited = orOmitted(this::awaitedSnapshots, List.of(), "snapshots", omitted);
        CompletableFuture<CursorSearch.Result> cursors = orOmitted(
                () -> new CursorSearch(checks, ticker, thread, omitted).run(topics),
                CursorSearch.Result.NONE,
                "cursors",
                omitted);
        CompletableFuture<LedgerSample.Result> sample =
                orOmitted(new LedgerSample(checks)::take, LedgerSample.Result.NONE, "ledgers", omitted);
        return CompletableFuture.allOf(failed, skipped, awaited, cursors)
                .thenCombine(
                        sample,
                        (all, sampled) -> new StorageFacts(
                                failed.getNow(List.of()),
                                skipped.getNow(List.of()),
                                Stream.concat(sampled.unreadable().stream(), awaited.getNow(List.of()).stream())
                                        .toList(),
                                cursors.getNow(CursorSearch.Result.NONE).stuck(),
                                sampled.suspects(),
                                List.copyOf(omitted),
                                cursors.getNow(CursorSearch.Result.NONE).untried(),
                                topics.stream()
                                        .flatMap(topic -> MissingLedgerFindings.Missing.in(topic).stream())
                                        .limit(MAX_LISTED)
                                        .toList()));
    }

    private <T> CompletableFuture<T> orOmitted(
            Supplier<CompletableFuture<T>> check, T nothing, String what, Set<String> omitted) {
        return LedgerChecks.within(TIMEOUT, check).exceptionally(failure -> {
            omitted.add("the " + what + " of broker " + checks.broker().getBrokerId() + ": " + Causes.text(failure));
            return nothing;
        });
    }

    private static String namespace(String topic) {
        return TopicName.get(topic).getNamespace();
    }

    private CompletableFuture<List<Symptom>> skipped(List<PersistentTopic> topics) {
        List<List<PersistentTopic>> namespaces = topics.stream()
                .filter(SkippedSnapshots::includes)
                .sorted(Comparator.comparing(PersistentTopic::getName))
                .collect(Collectors.groupingBy(topic -> namespace(topic.getName()), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .limit(MAX_LISTED)
                .toList();
        return Stages.forEach(namespaces.stream().limit(MAX_SCANS).toList(), MAX_SCANS, this::stillUnreadable)
                .thenApply(found -> Stream.concat(
                                found.stream().flatMap(Optional::stream),
                                namespaces.stream()
                                        .skip(MAX_SCANS)
                                        .map(each -> symptom(each, "its snapshots were not read again", null)))
                        .toList());
    }

    private CompletableFuture<Optional<Symptom>> stillUnreadable(List<PersistentTopic> namespace) {
        return checks.snapshots(namespace.get(0).getName(), scans, LedgerChecks.TIMEOUT)
                .thenApply(found -> {
                    if (found.isEmpty()) {
                        namespace.forEach(SkippedSnapshots::remove);
                    }
                    return found.map(snapshots -> symptom(namespace, snapshots.error(), snapshots.copies()));
                })
                .exceptionally(failure -> Optional.of(symptom(namespace, Causes.text(failure), null)));
    }

    private static Symptom symptom(List<PersistentTopic> topics, String text, @Nullable CopyFacts copies) {
        return new Symptom(topics.get(0).getName(), text, topics.size(), copies);
    }

    /** Pulsar's reader only times out, so the failure of a recovery that waits for it names no ledger. */
    private CompletableFuture<List<Symptom>> awaitedSnapshots() {
        Set<String> namespaces = new HashSet<>();
        List<String> topics = checks.unfinished()
                .logs()
                .filter(log -> LogKind.of(log) == LogKind.TRANSACTION_BUFFER)
                .filter(log -> checks.unfinished()
                        .failure(log)
                        .filter(failure -> Problem.of(failure) == Problem.UNAVAILABLE)
                        .isPresent())
                .flatMap(log -> TopicNames.topicOf(LogKind.topicOf(log)).stream())
                .sorted()
                .filter(topic -> namespaces.add(namespace(topic)))
                .limit(MAX_SCANS)
                .toList();
        return Stages.forEach(
                        topics,
                        MAX_SCANS,
                        topic -> checks.snapshots(topic, scans, LedgerChecks.TIMEOUT)
                                .exceptionally(unexplained -> Optional.empty())
                                .thenApply(found -> found.filter(each -> each.copies() != null
                                                && each.copies().hasNoCopy())
                                        .map(each -> new Symptom(topic, each.error(), 1, each.copies()))))
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
    }
}
