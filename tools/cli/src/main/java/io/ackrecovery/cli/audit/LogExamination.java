package io.ackrecovery.cli.audit;

import io.ackrecovery.cli.Meter;
import io.ackrecovery.cli.MeteredLogs;
import io.ackrecovery.cli.Replays;
import io.ackrecovery.cli.TransactionReplay;
import io.ackrecovery.cli.audit.LogReport.Kind;
import io.ackrecovery.cli.hanging.Suspects;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.DroppedLedgers;
import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredCursor;
import io.ackrecovery.log.bookkeeper.TopicSnapshot;
import io.ackrecovery.operations.advice.OfflineAdvice;
import io.ackrecovery.operations.advice.StockRisk;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.FoundLog.Subscription;
import io.ackrecovery.operations.survey.LedgerFacts;
import io.ackrecovery.operations.survey.LogSurvey;
import io.ackrecovery.operations.survey.ReadOnlyCluster;
import io.ackrecovery.store.BufferTransactions;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.store.record.OpenTransaction;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.replay.LogReplay;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Examines one log: reads its metadata, and replays it if a broker would. */
final class LogExamination {

    private final ReadOnlyCluster cluster;
    private final MeteredLogs logs;
    private final Replays replays;
    private final boolean skipLostData;
    private final Set<String> bookies;
    private final Map<String, List<Subscription>> shared;
    private final InstantSource clock;
    private final Suspects suspects;
    private final StorageExamination storage;

    /**
     * What is known about a log before its replay.
     *
     * @param dependent see {@link LogReport#dependentLedgers}
     */
    private record Surveyed(LogSurvey metadata, List<Long> dependent, Set<StockRisk> risks) {}

    LogExamination(
            ReadOnlyCluster cluster,
            MeteredLogs logs,
            Replays replays,
            boolean skipLostData,
            Set<String> bookies,
            Map<String, List<Subscription>> shared,
            InstantSource clock,
            Suspects suspects) {
        this.cluster = cluster;
        this.logs = logs;
        this.replays = replays;
        this.skipLostData = skipLostData;
        this.bookies = bookies;
        this.shared = shared;
        this.clock = clock;
        this.suspects = suspects;
        storage = new StorageExamination(cluster);
    }

    /** The stage never fails. */
    CompletionStage<LogReport> examine(FoundLog log) {
        return cluster.survey(log.name(), log.subscription())
                .thenCompose(metadata -> surveyed(log, metadata))
                .thenCompose(survey -> log.isUsed()
                        ? replay(log, survey)
                        : CompletableFuture.completedFuture(
                                notReplayed(log, LogVerdict.NOT_LOADED, null, survey, null)))
                .exceptionallyCompose(failure -> unreadable(log, Causes.unwrap(failure)));
    }

    private CompletionStage<LogReport> replay(FoundLog log, Surveyed survey) {
        if (log.kind() == LogKind.TRANSACTION_BUFFER) {
            return replayTopic(log, survey);
        }
        if (log.kind() == LogKind.COORDINATOR) {
            return replayCoordinator(log, survey);
        }
        LogPosition settled = survey.metadata().subscription();
        AuditTarget target = new AuditTarget(new TopicPosition(settled.ledgerId(), settled.entryId()));
        TransactionReplay replay =
                new TransactionReplay(new PendingAckRecovery(log.name(), target), target::openTransactions);
        return replay(log, replay, skipLostData, open -> Shrinking.of(target, open))
                .thenApply(replayed -> report(log, survey, replayed, null, target::stockRisks));
    }

    private CompletionStage<LogReport> replayCoordinator(FoundLog log, Surveyed survey) {
        Set<StockRisk> risks = EnumSet.noneOf(StockRisk.class);
        return DroppedLedgers.of(cluster.storedLogs().metadata(), log.name())
                .thenCompose(dropped -> {
                    TransactionReplay replay = TransactionReplay.ofCoordinator(
                            log.name(), survey.metadata().cursor(), (entry, records) -> {}, dropped, unfinished -> {
                                if (unfinished.inDoubt()) {
                                    risks.add(StockRisk.IN_DOUBT);
                                }
                                if (unfinished.status() == Status.OPEN
                                        && unfinished.records().get(0).count() > 1) {
                                    risks.add(StockRisk.BATCHED_BEGINNING);
                                }
                            });
                    return replay(log, replay, false, open -> null);
                })
                .thenApply(replayed -> report(log, survey, replayed, null, () -> risks));
    }

    /** The replay comes first, because it retries snapshots that are unavailable. */
    private CompletionStage<LogReport> replayTopic(FoundLog log, Surveyed survey) {
        BufferTransactions transactions = new BufferTransactions(aborted -> false);
        AtomicBoolean hasTransactions = new AtomicBoolean();
        TransactionReplay replay =
                TransactionReplay.ofTopic(log.name(), transactions, (entry, records) -> hasTransactions.set(true));
        return replay(log, replay, false, open -> null).thenCompose(replayed -> {
            if (transactions.hasMetUnreadable()) {
                suspects.addUndecoded();
            }
            if (replayed.meter().size() < 0 && LogVerdict.of(replayed.outcome()) == LogVerdict.UNKNOWN) {
                return CompletableFuture.completedFuture(report(log, survey, replayed, null, Set::of));
            }
            return cluster.snapshot(log.name())
                    .thenCompose(snapshot -> storage.toRepair(snapshot).thenApply(toRepair -> {
                        SnapshotReport found = SnapshotReport.of(
                                snapshot,
                                hasTransactions.get() || !(replayed.outcome() instanceof Outcome.Complete),
                                toRepair);
                        return snapshot.isReplayed()
                                ? report(log, survey, replayed, found, () -> stockRisks(snapshot, survey, transactions))
                                : notReplayed(log, LogVerdict.LOADS, null, survey, found);
                    }));
        });
    }

    /** @param transactions those that the replay has found after the snapshot */
    private static Set<StockRisk> stockRisks(TopicSnapshot snapshot, Surveyed survey, BufferTransactions transactions) {
        List<LedgerFacts> ledgers = survey.metadata().ledgers();
        if (!transactions.aborted().isEmpty()
                && snapshot.terminated()
                && !ledgers.isEmpty()
                && ledgers.get(ledgers.size() - 1).entries() <= 0) {
            return Set.of(StockRisk.TERMINATED);
        }
        if (snapshot.hasLostMarkers()) {
            return Set.of(StockRisk.LOST_MARKERS);
        }
        return transactions.foundAny() && snapshot.position().isEmpty() ? Set.of(StockRisk.NO_SNAPSHOT) : Set.of();
    }

    private List<String> onStock(FoundLog log, Set<StockRisk> risks) {
        List<String> lines = new ArrayList<>();
        if (shared.containsKey(log.name())) {
            lines.add(shared.get(log.name()).stream()
                    .map(each -> "subscription " + each.name() + " of " + each.topic())
                    .collect(Collectors.joining(" and ", "This is the log of ", ". " + StockRisk.SHARED_LOG.text())));
        }
        risks.stream().sorted().map(StockRisk::text).forEach(lines::add);
        return lines;
    }

    private CompletionStage<Replayed> replay(
            FoundLog log,
            TransactionReplay replay,
            boolean skipAllowed,
            Function<List<OpenTransaction>, Shrinking> shrinking) {
        return replays.replay(replay.recovery(), skipAllowed).thenCompose(outcome -> {
            Meter meter = logs.take(log.name());
            return cause(log, outcome).thenApply(cause -> new Replayed(outcome, cause, replay, shrinking, meter));
        });
    }

    private CompletionStage<CauseReport> cause(FoundLog log, Outcome outcome) {
        if (outcome instanceof Outcome.Partial partial && partial.cause() != null) {
            return storage.cause(log, partial.cause());
        }
        if (outcome instanceof Outcome.Stopped stopped) {
            return storage.cause(log, stopped.cause());
        }
        if (outcome instanceof Outcome.Refused refused) {
            return CompletableFuture.completedStage(CauseReport.withoutKind(refused.reason()));
        }
        return CompletableFuture.completedStage(
                outcome == null ? CauseReport.withoutKind("not read completely within --log-timeout") : null);
    }

    private record Replayed(
            Outcome outcome,
            CauseReport cause,
            TransactionReplay replay,
            Function<List<OpenTransaction>, Shrinking> shrinking,
            Meter meter) {

        boolean isReadCompletely() {
            return outcome instanceof Outcome.Complete
                    || outcome instanceof Outcome.Partial partial && partial.cause() == null;
        }

        /** A malformed entry is read, and then skipped. */
        boolean endsWithGap() {
            return isReadCompletely()
                    && meter.size() > 0
                    && (!meter.hasReadEnd()
                            || gaps().contains(LogReplay.describe(
                                    new LogGap(meter.end(), meter.end().next(), 1))));
        }

        List<Gap> gaps() {
            if (outcome instanceof Outcome.Partial partial) {
                return partial.gaps();
            }
            return outcome instanceof Outcome.Stopped stopped ? stopped.gaps() : List.of();
        }
    }

    /** @param found called after the open transactions were requested */
    private LogReport report(
            FoundLog log, Surveyed survey, Replayed replayed, SnapshotReport snapshot, Supplier<Set<StockRisk>> found) {
        GoneLedgers gone = new GoneLedgers(log.kind(), survey.metadata());
        boolean complete = replayed.isReadCompletely();
        List<OpenTransaction> open = complete ? replayed.replay().open().get() : List.of();
        Meter meter = replayed.meter();
        Set<StockRisk> risks = new HashSet<>(complete ? found.get() : Set.of());
        risks.addAll(survey.risks());
        // A stock broker drops a missing last ledger too.
        boolean hasSkipped = replayed.gaps().size() > meter.missingLedgers();
        if (hasSkipped) {
            // The last entry of a subscription's log is never trimmed.
            risks.add(
                    log.kind() == LogKind.PENDING_ACKS && replayed.endsWithGap()
                            ? StockRisk.GAP_AT_END
                            : StockRisk.GAP);
        }
        if (complete) {
            suspects.addRead(log, open);
        } else {
            suspects.addUnread(log);
        }
        return new LogReport(
                log.name(),
                Kind.of(log),
                log.topic().orElse(null),
                log.subscription().map(Subscription::name).orElse(null),
                LogVerdict.of(replayed.outcome()),
                replayed.cause(),
                replayed.gaps(),
                meter.size() < 0 ? null : (Long) meter.size(),
                meter.bytes(),
                survey.metadata().bytes(),
                survey.metadata().ledgers().size(),
                complete ? (Long) meter.took().toMillis() : null,
                null,
                open.size(),
                TransactionAge.oldest(open, survey.metadata().ledgers(), clock.instant()),
                complete ? replayed.shrinking().apply(open) : null,
                gone.ids(),
                null,
                survey.dependent(),
                null,
                complete && !hasSkipped ? gone.whyItLoads() : null,
                snapshot,
                onStock(log, risks),
                shared.containsKey(log.name()));
    }

    /**
     * Report of a log whose cursor, snapshot or metadata could not be read. Its ledgers may still be known, and show
     * whether it depends on a bookie. The stage never fails.
     */
    CompletionStage<LogReport> unreadable(FoundLog log, Throwable failure) {
        suspects.addUnread(log);
        CompletionStage<List<LedgerFacts>> listed =
                bookies.isEmpty() ? CompletableFuture.completedStage(List.of()) : cluster.ledgers(log.name());
        return listed.thenCompose(
                        ledgers -> surveyed(log, new LogSurvey(ledgers, StoredCursor.NONE, LogPosition.EARLIEST)))
                .exceptionally(unlisted ->
                        new Surveyed(new LogSurvey(List.of(), StoredCursor.NONE, LogPosition.EARLIEST), null, Set.of()))
                .thenCombine(
                        storage.cause(log, failure),
                        (survey, cause) -> notReplayed(log, LogVerdict.UNKNOWN, cause, survey, null));
    }

    /** Report of a log that was not replayed. */
    private LogReport notReplayed(
            FoundLog log, LogVerdict verdict, CauseReport cause, Surveyed survey, SnapshotReport snapshot) {
        GoneLedgers gone = new GoneLedgers(log.kind(), survey.metadata());
        return new LogReport(
                log.name(),
                Kind.of(log),
                log.topic().orElse(null),
                log.subscription().map(Subscription::name).orElse(null),
                verdict,
                cause,
                List.of(),
                null,
                0,
                survey.metadata().bytes(),
                survey.metadata().ledgers().size(),
                null,
                null,
                0,
                null,
                null,
                gone.ids(),
                Kind.of(log) == Kind.orphan
                        ? OfflineAdvice.deleteLog(log.name()).orElse(null)
                        : null,
                survey.dependent(),
                null,
                verdict == LogVerdict.LOADS ? gone.whyItLoads() : null,
                snapshot,
                onStock(log, survey.risks()),
                shared.containsKey(log.name()));
    }

    private CompletionStage<Surveyed> surveyed(FoundLog log, LogSurvey metadata) {
        return Stages.classified(
                storage.dependent(metadata.ledgers(), bookies)
                        .thenCombine(
                                storage.hidesEntries(log, metadata.ledgers()),
                                (dependent, hides) -> new Surveyed(
                                        metadata,
                                        bookies.isEmpty() ? null : dependent,
                                        hides ? Set.of(StockRisk.HIDDEN_ENTRIES) : Set.of())),
                FailureContext.of(log.name(), "read its metadata"));
    }
}
