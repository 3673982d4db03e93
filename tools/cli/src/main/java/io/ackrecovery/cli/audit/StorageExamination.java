package io.ackrecovery.cli.audit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.bookkeeper.TopicSnapshot;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.advice.BookieAdvice.Disks;
import io.ackrecovery.operations.advice.FailureAdvice;
import io.ackrecovery.operations.advice.OfflineAdvice;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.bookies.CopyChecks;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.LedgerFacts;
import io.ackrecovery.operations.survey.ReadOnlyCluster;
import io.ackrecovery.store.internal.CleanUp;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Adds to an audit what a replay does not show: the answers of single bookies, and the stored losses. Thread-safe. */
final class StorageExamination {
    private static final int AT_ONCE = 8;
    private static final long TIMEOUT_SECONDS = 60;

    private final CopyChecks checks;
    private final StoredMetadata stored;

    StorageExamination(ReadOnlyCluster cluster) {
        checks = cluster.copyChecks();
        stored = cluster.storedLogs().metadata();
    }

    /** The stage never fails. */
    CompletableFuture<CauseReport> cause(FoundLog log, Throwable failure) {
        CauseReport plain = CauseReport.of(failure, log.kind());
        Problem problem = Problem.of(failure);
        return Stages.call(() -> checks.explain(failure, stored, log.name()))
                .thenCompose(found -> found.isEmpty()
                        ? withListing(log, failure, plain)
                        : toRepair(problem, found)
                                .thenApply(bookies -> plain.withCopies(found.get(), bookies)
                                        .withSteps(
                                                Disks.of(found.get()).callForRepair(problem)
                                                        ? steps(log.kind(), failure, found.get(), bookies)
                                                        : plain.steps())))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(unknown -> plain);
    }

    /** For a failure whose bookies are not known. */
    private CompletableFuture<CauseReport> withListing(FoundLog log, Throwable failure, CauseReport plain) {
        return OfflineAdvice.isUnexplained(failure)
                ? checks.down()
                        .thenApply(down -> plain.withSteps(OfflineAdvice.steps(failure, log.kind(), !down.isEmpty())))
                : completedFuture(plain);
    }

    static List<String> steps(LogKind kind, Throwable failure, CopyFacts copies, List<String> toRepair) {
        Problem problem = Problem.of(failure);
        FailureAdvice.Known known =
                new FailureAdvice.Known(false, false, copies.ledger(), Disks.of(copies), CleanUp.UNKNOWN);
        boolean showsFault = copies.any(Reply.DISCONNECTED, Reply.NONE, Reply.NO_LEDGER, Reply.READ_ERROR);
        String first = OfflineAdvice.isUnexplained(failure) && !showsFault
                ? OfflineAdvice.UNKNOWN_CAUSE
                : FailureAdvice.of(problem, Advice.Log.unnamed(kind), known)
                        .steps()
                        .get(0)
                        .text();
        if (toRepair.isEmpty()) {
            return List.of(first);
        }
        List<String> both = List.of(first, BookieAdvice.toRepair(toRepair).text());
        // For a loss, the report shows the restore and the repair as one paragraph.
        return problem == Problem.LOST ? List.of(OfflineAdvice.text(both)) : both;
    }

    /** Empty unless lost disks have damaged the snapshot. */
    CompletableFuture<List<String>> toRepair(TopicSnapshot snapshot) {
        return Stages.forEach(
                        snapshot.damage(),
                        AT_ONCE,
                        damage -> checks.at(damage.loss()).thenCompose(copies -> toRepair(Problem.LOST, copies)))
                .thenApply(all -> all.stream().flatMap(List::stream).distinct().toList());
    }

    private CompletableFuture<List<String>> toRepair(Problem problem, Optional<CopyFacts> found) {
        List<String> suspects = found.filter(copies -> Disks.of(copies).callForRepair(problem))
                .map(CopyFacts::suspects)
                .orElse(List.of());
        return suspects.isEmpty()
                ? completedFuture(suspects)
                : checks.down()
                        .thenApply(down -> Stream.concat(down.stream(), suspects.stream())
                                .distinct()
                                .sorted()
                                .toList());
    }

    /** The ledgers that would lose entries without these bookies. */
    CompletableFuture<List<Long>> dependent(List<LedgerFacts> ledgers, Set<String> bookies) {
        List<LedgerFacts> concerned = ledgers.stream()
                .filter(ledger -> !ledger.offloaded()
                        && ledger.ensembles().values().stream()
                                .flatMap(List::stream)
                                .anyMatch(bookies::contains))
                .toList();
        return Stages.forEach(
                        concerned,
                        AT_ONCE,
                        ledger -> ledger.dependsOn(bookies)
                                ? completedFuture(true)
                                : checks.dependsOn(ledger.id(), bookies))
                .thenApply(depends -> IntStream.range(0, concerned.size())
                        .filter(depends::get)
                        .mapToObj(index -> concerned.get(index).id())
                        .toList());
    }

    /** Whether a topic retains entries whose messages only the plug-in hides. A deleted ledger delivers none. */
    CompletableFuture<Boolean> hidesEntries(FoundLog log, List<LedgerFacts> ledgers) {
        return log.kind() != LogKind.TRANSACTION_BUFFER
                ? completedFuture(false)
                : new StoredLosses(checks.store())
                        .of(LogKind.topicOf(log.name()))
                        .thenApply(losses -> ledgers.stream()
                                .filter(ledger -> ledger.state() != LedgerFacts.State.GONE || ledger.offloaded())
                                .anyMatch(ledger -> losses.gone().containsKey(ledger.id())
                                        || losses.unread().containsKey(ledger.id())));
    }
}
