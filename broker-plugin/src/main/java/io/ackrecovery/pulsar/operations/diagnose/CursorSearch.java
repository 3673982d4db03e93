package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.bookkeeper.ManagedLedgerLog;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.pulsar.operations.diagnose.StorageFacts.StuckCursor;
import io.ackrecovery.pulsar.operations.diagnose.TopicCursor.Look;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;

/**
 * Finds the cursors of one broker that cannot read on: among all those of topics with a known gap, and in two samples
 * of the others. Use it only on its thread.
 *
 * @param omitted receives what a failure or a limit has left out, as clauses
 */
record CursorSearch(LedgerChecks checks, Ticker ticker, Executor thread, Set<String> omitted) {

    /** The size of each sample: of cursors for which a consumer waits, and of the rest. */
    static final int SAMPLE = 32;

    private static final int MAX_TOPICS = 1024;
    private static final int AT_ONCE = 128;
    private static final Duration STANDSTILL = Duration.ofMillis(500);

    /** @param untried the number of cursors that stand still beyond the samples */
    record Result(List<StuckCursor> stuck, int untried) {
        static final Result NONE = new Result(List.of(), 0);
    }

    /** @param isOptional whether no consumer and no gap calls for this look, so that its failure is no omission */
    private record Examined(TopicCursor cursor, Look look, boolean isOptional) {}

    CompletableFuture<Result> run(List<PersistentTopic> topics) {
        List<TopicCursor> cursors = topics.stream()
                .map(LoadedTopic::new)
                .filter(LoadedTopic::isRecovered)
                .flatMap(LoadedTopic::cursors)
                .filter(TopicCursor::hasBacklog)
                .toList();
        if (cursors.isEmpty()) {
            return completedFuture(Result.NONE);
        }
        return CompletableFuture.runAsync(
                        () -> {},
                        CompletableFuture.delayedExecutor(STANDSTILL.toMillis(), TimeUnit.MILLISECONDS, thread))
                .thenCombine(gaps(cursors), (paused, gaps) -> gaps)
                .thenComposeAsync(gaps -> read(cursors, gaps, CursorSearch::isOnBookies), thread);
    }

    /** Dashboards repeat this search, and a read from tiered storage is slow and has a price. */
    private static boolean isOnBookies(TopicCursor cursor) {
        return !ManagedLedgerLog.isOffloaded(cursor.log(), cursor.next().getLedgerId());
    }

    /** By the name of the managed ledger. Never fails. */
    private CompletableFuture<Map<String, TopicGaps>> gaps(List<TopicCursor> cursors) {
        return LedgerChecks.within(
                        LedgerChecks.TIMEOUT,
                        () -> new StoredLosses(checks.broker().getLocalMetadataStore())
                                .managedLedgers()
                                .thenCompose(damaged -> gapsOf(cursors.stream()
                                        .map(TopicCursor::log)
                                        .filter(log -> damaged.contains(log.getName()))
                                        .distinct()
                                        .toList())))
                .exceptionally(failure -> {
                    omitted.add("the known gaps of the topics" + onBroker() + ": " + Causes.text(failure));
                    return Map.of();
                });
    }

    private CompletableFuture<Map<String, TopicGaps>> gapsOf(List<ManagedLedger> damaged) {
        if (damaged.size() > MAX_TOPICS) {
            omitted.add("the topics with known gaps after the first " + MAX_TOPICS + onBroker());
        }
        return Stages.forEach(
                        damaged.stream().limit(MAX_TOPICS).toList(),
                        AT_ONCE,
                        log -> TopicGaps.stored(checks, log).thenApply(gaps -> Map.entry(log, gaps)))
                .thenApply(all -> all.stream()
                        .filter(each -> each.getValue().concerns(each.getKey()))
                        .collect(Collectors.toMap(
                                each -> each.getKey().getName(), Map.Entry::getValue, (first, same) -> first)));
    }

    private String onBroker() {
        return " on broker " + checks.broker().getBrokerId();
    }

    /** In each sample, the oldest positions come first, because cursors that are only throttled move on. */
    CompletableFuture<Result> read(
            List<TopicCursor> cursors, Map<String, TopicGaps> gaps, Predicate<TopicCursor> isCheap) {
        List<TopicCursor> still = cursors.stream()
                .filter(each -> !gaps.containsKey(each.log().getName()) && each.standsStill())
                .sorted(Comparator.comparing(TopicCursor::start))
                .toList();
        List<TopicCursor> waiting =
                still.stream().filter(TopicCursor::isAwaited).limit(SAMPLE).toList();
        List<TopicCursor> idle = still.stream()
                .filter(each -> !each.isAwaited() && isCheap.test(each))
                .limit(SAMPLE)
                .toList();
        EntryReads reads = new EntryReads(checks, ticker, thread);
        List<TopicCursor> required = Stream.concat(
                        waiting.stream(),
                        cursors.stream()
                                .filter(each -> gaps.containsKey(each.log().getName())))
                .toList();
        List<CompletableFuture<Examined>> looks = new ArrayList<>();
        required.forEach(each ->
                looks.add(each.look(gaps.getOrDefault(each.log().getName(), TopicGaps.NONE), reads)
                        .thenApply(look -> new Examined(each, look, false))));
        idle.forEach(
                each -> looks.add(each.look(TopicGaps.NONE, reads).thenApply(look -> new Examined(each, look, true))));
        return Stages.forEach(looks, looks.size(), each -> each)
                .thenApply(all -> judge(all, still.size() - waiting.size() - idle.size()));
    }

    private Result judge(List<Examined> all, int beyondSamples) {
        List<StuckCursor> stuck = new ArrayList<>();
        List<Examined> unknown = new ArrayList<>();
        for (Examined each : all) {
            if (each.look().isCertain()) {
                each.cursor().stuck(each.look()).ifPresent(stuck::add);
            } else if (each.look().doubt() != null) {
                unknown.add(each);
            }
        }
        List<Examined> needed =
                unknown.stream().filter(each -> !each.isOptional()).toList();
        if (!needed.isEmpty()) {
            TopicCursor first = needed.get(0).cursor();
            omitted.add("whether " + first.name() + " can read on in "
                    + first.topic().getName()
                    + (needed.size() > 1 ? ", and " + (needed.size() - 1) + " more" : "")
                    + "; diagnose that topic: " + needed.get(0).look().doubt());
        }
        return new Result(limited(stuck), beyondSamples + unknown.size() - needed.size());
    }

    /** Each topic gets one cursor before any gets a second. One topic more than a finding names shows the limit. */
    private static List<StuckCursor> limited(List<StuckCursor> stuck) {
        Map<String, Integer> perTopic = new HashMap<>();
        return stuck.stream()
                .sorted(StuckCursor.ORDER)
                .map(each -> Map.entry(perTopic.merge(each.topic(), 1, Integer::sum), each))
                .toList()
                .stream()
                .sorted(Map.Entry.comparingByKey())
                .limit(TopicList.MAX + 1L)
                .map(Map.Entry::getValue)
                .toList();
    }
}
