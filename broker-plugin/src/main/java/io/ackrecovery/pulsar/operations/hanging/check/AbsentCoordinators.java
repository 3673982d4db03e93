package io.ackrecovery.pulsar.operations.hanging.check;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.hanging.HangingReport.Hanging;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.HangingKind;
import io.ackrecovery.operations.text.CheckResult;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.UnloadedLogs.Damage;
import io.ackrecovery.pulsar.operations.hanging.evidence.EvidenceSearch;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionEvidence;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.CoordinatorTransactions.Unfinished;
import io.ackrecovery.store.record.CoordinatorDetails;
import io.ackrecovery.store.record.CoordinatorRecord;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionSubscription;

/**
 * Finds the transactions in doubt of the coordinators that are not loaded. A load would not end them, so they hang
 * although no broker has them in memory. Leaves a coordinator to its owner if it has one, and loads and assigns nothing.
 * Runs on the thread of {@link PulsarCalls}, one call at a time.
 */
public final class AbsentCoordinators {

    /** Their logs are searched at once, so that a look waits for one timeout at most. The others are only counted. */
    private static final int MAX_LISTED = 16;

    private static final int MAX_NOT_EXAMINED = 100;

    /** The count of the result includes the transactions that are not listed. */
    public record Found(CheckResult result, List<Hanging> listed) {

        public HangingReport addTo(HangingReport report) {
            return new HangingReport(
                    report.off(),
                    report.checkedAt(),
                    report.count() + (result instanceof CheckResult.Finding all ? all.count() : 0),
                    Stream.concat(report.transactions().stream(), listed.stream())
                            .sorted(Comparator.comparingLong(each -> -each.ageInMillis()))
                            .toList(),
                    report.notKnown(),
                    report.incomplete(),
                    report.pending()
                            + (int) listed.stream().filter(Hanging::pending).count(),
                    Stream.concat(result.notExamined().stream(), report.notExamined().stream())
                            .limit(MAX_NOT_EXAMINED)
                            .toList());
        }
    }

    /** @param result names what was not examined */
    private record Part<T>(CheckResult result, List<T> items) {

        static <T> Part<T> failed(String why) {
            return new Part<>(CheckResult.notExamined(why), List.of());
        }

        static <T> Part<T> of(List<Part<T>> parts) {
            return new Part<>(
                    parts.stream().map(Part::result).reduce(CheckResult.clear(), CheckResult::and),
                    parts.stream().flatMap(part -> part.items().stream()).toList());
        }
    }

    private record Damaged(long coordinator, Damage damage) {}

    private record InDoubt(TxnID id, Optional<Instant> begun, TransactionEvidence evidence, boolean isSearched) {

        Hanging describe(Map<TxnID, List<LoadedParticipant>> open, long now) {
            long age = Math.max(0, now - begun.map(Instant::toEpochMilli).orElse(now));
            Hanging known = TrackedTransaction.describe(
                    id, HangingKind.IN_DOUBT, age, evidence, open.getOrDefault(id, List.of()));
            return isSearched ? known : known.asPending();
        }
    }

    private final Coordinators coordinators;
    private final EvidenceSearch search;
    private final Supplier<Stream<String>> recovering;

    /** The logs that were last read, and what they showed. */
    private List<Damaged> lastDamaged = List.of();

    private Part<InDoubt> lastRead = new Part<>(CheckResult.clear(), List.of());

    /** For how many periodic checks that read counts, and how many have followed it. */
    private int pause;

    private int checks;

    /** @param recovering the logs whose recovery in this broker has not finished */
    public AbsentCoordinators(Coordinators coordinators, EvidenceSearch search, Supplier<Stream<String>> recovering) {
        this.coordinators = coordinators;
        this.search = search;
        this.recovering = recovering;
    }

    /**
     * For an operator's look: reads every damaged log. Never fails.
     *
     * @param now milliseconds since 1970
     */
    CompletableFuture<Found> find(Map<TxnID, List<LoadedParticipant>> open, long now) {
        return find(open, now, false);
    }

    /**
     * For the periodic check: reads the damaged logs only after a change or a pause. Does not name the coordinators that
     * are recovering, which have their own status and findings. Never fails.
     */
    public CompletableFuture<Found> check(Map<TxnID, List<LoadedParticipant>> open, long now) {
        return find(open, now, true);
    }

    private CompletableFuture<Found> find(Map<TxnID, List<LoadedParticipant>> open, long now, boolean isPeriodic) {
        return damaged(isPeriodic)
                .thenCompose(damaged -> (isPeriodic && damaged.items().equals(lastDamaged) && ++checks < pause
                                ? completedFuture(lastRead)
                                : readAndKeep(damaged.items()))
                        .thenApply(read -> describe(damaged.result().and(read.result()), read.items(), open, now)));
    }

    private CompletableFuture<Part<Damaged>> damaged(boolean isPeriodic) {
        Set<Long> ready = coordinators.local().keySet();
        Set<String> unfinished = recovering.get().collect(Collectors.toSet());
        return coordinators
                .count()
                .thenCompose(count -> Stages.forEach(
                        LongStream.range(0, count)
                                .filter(id -> !ready.contains(id))
                                .filter(id -> !isPeriodic || !unfinished.contains(LogKind.logOfCoordinator(id)))
                                .boxed()
                                .toList(),
                        PulsarCalls.AT_ONCE,
                        id -> unfinished.contains(LogKind.logOfCoordinator(id))
                                ? completedFuture(Part.<Damaged>failed("coordinator " + id + " is not recovered"))
                                : damage(id)))
                .thenApply(Part::of)
                .exceptionally(failure -> Part.failed("the coordinators are not listed: " + Causes.text(failure)));
    }

    private CompletableFuture<Part<Damaged>> damage(long id) {
        return coordinators
                .isOwnedElsewhere(id)
                .thenCompose(isElsewhere -> isElsewhere
                        ? completedFuture(Optional.<Damage>empty())
                        : search.participants().unloaded().damage(id))
                .thenApply(found -> new Part<>(
                        CheckResult.clear(),
                        found.map(damage -> new Damaged(id, damage)).stream().toList()))
                .exceptionally(failure -> unread(id, failure));
    }

    private static <T> Part<T> unread(long id, Throwable failure) {
        return Part.failed(
                "coordinator " + id + " is not loaded, and may have transactions in doubt: " + Causes.text(failure));
    }

    /** The pause ends also without a change, since bookies return and participants change. It grows after a failure. */
    private CompletableFuture<Part<InDoubt>> readAndKeep(List<Damaged> damaged) {
        return Stages.forEach(damaged, PulsarCalls.AT_ONCE, each -> read(each.coordinator()))
                .thenCompose(all -> list(Part.of(all)))
                .thenApply(read -> {
                    int afterFailure = damaged.equals(lastDamaged) && !isComplete(lastRead)
                            ? Math.min(2 * pause, TrackedTransaction.MAX_INTERVALS)
                            : 1;
                    pause = isComplete(read) ? TrackedTransaction.MAX_INTERVALS : afterFailure;
                    checks = 0;
                    lastDamaged = damaged;
                    lastRead = read;
                    return read;
                });
    }

    private static boolean isComplete(Part<?> part) {
        return part.result().notExamined().isEmpty();
    }

    private CompletableFuture<Part<Unfinished>> read(long id) {
        return search.participants()
                .unloaded()
                .inDoubt(id)
                .thenApply(inDoubt -> new Part<>(CheckResult.of(inDoubt.size(), List.of()), inDoubt))
                .exceptionally(failure -> unread(id, failure));
    }

    private CompletableFuture<Part<InDoubt>> list(Part<Unfinished> all) {
        return Stages.forEach(all.items().stream().limit(MAX_LISTED).toList(), MAX_LISTED, this::withParticipants)
                .thenCompose(this::withRecords)
                .thenApply(listed -> new Part<>(all.result().and(notSearched(listed)), listed))
                .exceptionally(failure -> new Part<>(all.result().and(notListed(failure)), List.of()));
    }

    private static CheckResult notSearched(List<InDoubt> listed) {
        return CheckResult.of(
                0,
                listed.stream()
                        .filter(each -> !each.isSearched())
                        .map(each -> "the logs of transaction " + each.id()
                                + " were not reached in time; audit also searches them")
                        .toList());
    }

    private static Found describe(
            CheckResult result, List<InDoubt> listed, Map<TxnID, List<LoadedParticipant>> open, long now) {
        try {
            return new Found(
                    result,
                    listed.stream().map(each -> each.describe(open, now)).toList());
        } catch (RuntimeException failure) {
            return new Found(result.and(notListed(failure)), List.of());
        }
    }

    private static CheckResult notListed(Throwable failure) {
        return CheckResult.notExamined("the transactions in doubt, which audit lists: " + Causes.text(failure));
    }

    private CompletableFuture<InDoubt> withParticipants(Unfinished transaction) {
        TxnID id = TxnIds.toPulsar(transaction.records().get(0).txnId());
        List<CoordinatorDetails> records =
                transaction.records().stream().map(AbsentCoordinators::details).toList();
        List<String> topics = new ArrayList<>();
        List<TransactionSubscription> subscriptions = new ArrayList<>();
        for (CoordinatorDetails record : records) {
            topics.addAll(record.topics());
            record.subscriptions()
                    .forEach(each -> subscriptions.add(TransactionSubscription.builder()
                            .topic(each.topic())
                            .subscription(each.name())
                            .build()));
        }
        return search.participants()
                .of(id, topics, subscriptions, 0)
                .thenApply(listed -> new InDoubt(
                        id,
                        records.get(0).written(),
                        new TransactionEvidence(Set.of(Fact.IN_DOUBT), listed, List.of()),
                        false));
    }

    private CompletableFuture<List<InDoubt>> withRecords(List<InDoubt> all) {
        if (all.isEmpty()) {
            return completedFuture(all);
        }
        Map<TxnID, List<Participant>> logs = new LinkedHashMap<>();
        all.forEach(each -> logs.put(each.id(), each.evidence().listed()));
        return search.recorded(logs)
                .thenApply(found -> all.stream()
                        .map(each -> new InDoubt(
                                each.id(),
                                each.begun(),
                                found.getOrDefault(each.id(), each.evidence())
                                        .and(each.evidence().facts()),
                                found.containsKey(each.id())))
                        .toList());
    }

    private static CoordinatorDetails details(CoordinatorRecord record) {
        try {
            return CoordinatorDetails.of(record);
        } catch (MalformedRecord malformed) {
            throw new CompletionException(malformed);
        }
    }
}
