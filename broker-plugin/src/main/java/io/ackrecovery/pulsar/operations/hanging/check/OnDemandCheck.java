package io.ackrecovery.pulsar.operations.hanging.check;

import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.ParticipantLocks;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import io.ackrecovery.pulsar.operations.hanging.evidence.EvidenceSearch;
import io.ackrecovery.pulsar.runtime.Clocks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.jspecify.annotations.Nullable;

/** The check that an operator asks for. Runs on the thread of {@link PulsarCalls}, and never during a periodic check. */
public record OnDemandCheck(
        BrokerCheck check, Coordinators coordinators, AbsentCoordinators absent, EvidenceSearch search, Clocks clocks) {

    /** Before each pass. A healthy end of a transaction takes less. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final int MAX_LISTED = 100;

    public CompletableFuture<HangingReport> run(@Nullable String off) {
        return refreshDoubts().thenCompose(refreshed -> look(off));
    }

    /** Tells the check which transactions the coordinators of this broker have in doubt. The periodic one needs that too. */
    public CompletableFuture<Void> refreshDoubts() {
        return inDoubt()
                .thenAccept(doubtful -> check.onDoubts(
                        doubtful.stream().map(Requests::transaction).collect(Collectors.toSet())));
    }

    private CompletableFuture<List<String>> inDoubt() {
        List<Long> inUse = coordinators.local().entrySet().stream()
                .filter(each -> !each.getValue().unfinished().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        return Stages.forEach(inUse, PulsarCalls.AT_ONCE, search::inDoubt)
                .thenApplyAsync(
                        all -> all.stream().flatMap(List::stream).toList(),
                        search.calls().thread());
    }

    private CompletableFuture<HangingReport> look(@Nullable String off) {
        long begun = check.beginLook(open());
        CompletableFuture<HangingReport> looked =
                check.isTracking() ? pass(begun).thenCompose(first -> confirm(begun)) : check.look(open(), begun);
        return looked.thenCompose(found -> notExamined(found)
                .thenCombine(
                        absent.find(open(), clocks.wall()),
                        (omitted, stored) -> stored.addTo(new HangingReport(
                                off,
                                found.checkedAt(),
                                found.count(),
                                found.transactions(),
                                found.notKnown(),
                                found.incomplete(),
                                found.pending(),
                                omitted))));
    }

    private CompletableFuture<HangingReport> confirm(long begun) {
        return pass(begun)
                .thenCompose(found -> check.hasMoreToLookAt(begun)
                                && clocks.monotonic() - begun
                                        < 2 * search.calls().timeout().toMillis()
                        ? confirm(begun)
                        : CompletableFuture.completedFuture(found));
    }

    private CompletableFuture<HangingReport> pass(long begun) {
        Executor later = CompletableFuture.delayedExecutor(
                PAUSE.toMillis(), TimeUnit.MILLISECONDS, search.calls().thread());
        return CompletableFuture.supplyAsync(this::open, later).thenCompose(open -> check.look(open, begun));
    }

    /** Names the holders of these transactions whose lock is not released. */
    public static CompletableFuture<List<String>> stuck(
            ParticipantLocks locks, Map<TxnID, List<LoadedParticipant>> open) {
        return locks.stuck(open.values().stream().flatMap(List::stream).toList())
                .thenApply(stuck -> stuck.stream()
                        .map(holder -> holder.name() + " " + ParticipantLocks.STUCK)
                        .toList());
    }

    private Map<TxnID, List<LoadedParticipant>> open() {
        return LoadedParticipant.byTransaction(coordinators.broker());
    }

    private CompletableFuture<List<String>> notExamined(HangingReport found) {
        Set<String> listed = found.transactions().stream()
                .map(HangingReport.Hanging::transaction)
                .collect(Collectors.toSet());
        Stream<String> notRecovered = LoadedParticipant.notRecovered(coordinators.broker()).stream()
                .map(each -> each.name() + " is not recovered");
        return inDoubt()
                .thenApply(inDoubt -> inDoubt.stream()
                        .filter(id -> !listed.contains(id))
                        .map(id -> "transaction " + id + " is in doubt, and hangs unless its client ends it"))
                .thenCombine(
                        stuck(search.locks(), open()),
                        (inDoubt, stuck) -> Stream.of(stuck.stream(), notRecovered, inDoubt)
                                .flatMap(texts -> texts)
                                .limit(MAX_LISTED)
                                .toList());
    }
}
