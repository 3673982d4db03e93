package io.ackrecovery.pulsar.operations.hanging.check;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.admin.hanging.HangingReport.Hanging;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.HangingKind;
import io.ackrecovery.operations.text.CheckResult;
import io.ackrecovery.pulsar.logs.TxnIds;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.evidence.EvidenceSearch;
import io.ackrecovery.store.CoordinatorTransactions.Unfinished;
import io.ackrecovery.store.record.CoordinatorDetails;
import io.ackrecovery.store.record.CoordinatorRecord;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
 *
 * @param recovering the logs whose recovery in this broker has not finished
 */
public record AbsentCoordinators(
        Coordinators coordinators, EvidenceSearch search, Supplier<Stream<String>> recovering) {

    /** Their logs are searched at once, so that a look waits for one timeout at most. The others are only counted. */
    private static final int MAX_LISTED = 16;

    /** The count of the result includes the transactions that are not listed. */
    record Found(CheckResult result, List<Hanging> listed) {}

    private record Read(CheckResult result, List<Unfinished> inDoubt) {

        static Read failed(String why) {
            return new Read(CheckResult.notExamined(why), List.of());
        }
    }

    /**
     * Never fails.
     *
     * @param now milliseconds since 1970
     */
    CompletableFuture<Found> find(Map<TxnID, List<LoadedParticipant>> open, long now) {
        Set<Long> ready = coordinators.local().keySet();
        Set<String> unfinished = recovering.get().collect(Collectors.toSet());
        return coordinators
                .count()
                .thenCompose(count -> Stages.forEach(
                        LongStream.range(0, count)
                                .filter(id -> !ready.contains(id))
                                .boxed()
                                .toList(),
                        PulsarCalls.AT_ONCE,
                        id -> unfinished.contains(LogKind.logOfCoordinator(id))
                                ? completedFuture(Read.failed("coordinator " + id + " is not recovered"))
                                : read(id)))
                .exceptionally(
                        failure -> List.of(Read.failed("the coordinators are not listed: " + Causes.text(failure))))
                .thenCompose(all -> list(all, open, now));
    }

    private CompletableFuture<Read> read(long id) {
        return coordinators
                .isOwnedElsewhere(id)
                .thenCompose(isElsewhere -> isElsewhere
                        ? completedFuture(List.<Unfinished>of())
                        : search.participants().unloaded().inDoubt(id))
                .thenApply(inDoubt -> new Read(CheckResult.of(inDoubt.size(), List.of()), inDoubt))
                .exceptionally(failure -> Read.failed("coordinator " + id
                        + " is not loaded, and may have transactions in doubt: " + Causes.text(failure)));
    }

    private CompletableFuture<Found> list(List<Read> all, Map<TxnID, List<LoadedParticipant>> open, long now) {
        CheckResult result = all.stream().map(Read::result).reduce(CheckResult.CLEAR, CheckResult::and);
        return Stages.forEach(
                        all.stream()
                                .flatMap(read -> read.inDoubt().stream())
                                .limit(MAX_LISTED)
                                .toList(),
                        MAX_LISTED,
                        transaction -> Stages.call(() -> describe(transaction, open, now)))
                .thenApply(listed -> new Found(result, listed))
                .exceptionally(failure -> new Found(
                        result.and(CheckResult.notExamined(
                                "the transactions in doubt, which audit lists: " + Causes.text(failure))),
                        List.of()));
    }

    private CompletableFuture<Hanging> describe(
            Unfinished transaction, Map<TxnID, List<LoadedParticipant>> open, long now) {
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
        long age = Math.max(
                0, now - records.get(0).written().map(Instant::toEpochMilli).orElse(now));
        return search.participants()
                .of(id, topics, subscriptions, 0)
                .thenCompose(listed -> search.recorded(id, listed))
                .thenApply(evidence -> TrackedTransaction.describe(
                        id,
                        HangingKind.IN_DOUBT,
                        age,
                        evidence.and(Set.of(Fact.IN_DOUBT)),
                        open.getOrDefault(id, List.of())));
    }

    private static CoordinatorDetails details(CoordinatorRecord record) {
        try {
            return CoordinatorDetails.of(record);
        } catch (MalformedRecord malformed) {
            throw new CompletionException(malformed);
        }
    }
}
