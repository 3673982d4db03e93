package io.ackrecovery.cli.audit;

import io.ackrecovery.cli.Meter;
import io.ackrecovery.cli.MeteredLogs;
import io.ackrecovery.cli.PulsarAdminCommand;
import io.ackrecovery.cli.Replays;
import io.ackrecovery.cli.TransactionReplay;
import io.ackrecovery.cli.audit.LogReport.Kind;
import io.ackrecovery.cli.hanging.Suspects;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.StoredCursor;
import io.ackrecovery.log.survey.FoundLog;
import io.ackrecovery.log.survey.FoundLog.Subscription;
import io.ackrecovery.log.survey.LedgerFacts;
import io.ackrecovery.log.survey.LogSurvey;
import io.ackrecovery.log.survey.ReadOnlyCluster;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.store.record.OpenTransaction;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Examines one log: reads its metadata, and replays it if a broker would. */
final class LogExamination {

    private final ReadOnlyCluster cluster;
    private final MeteredLogs logs;
    private final Replays replays;
    private final boolean skipLostData;
    private final Set<String> bookies;
    private final InstantSource clock;
    private final Suspects suspects;

    LogExamination(
            ReadOnlyCluster cluster,
            MeteredLogs logs,
            Replays replays,
            boolean skipLostData,
            Set<String> bookies,
            InstantSource clock,
            Suspects suspects) {
        this.cluster = cluster;
        this.logs = logs;
        this.replays = replays;
        this.skipLostData = skipLostData;
        this.bookies = bookies;
        this.clock = clock;
        this.suspects = suspects;
    }

    /** The stage never fails. */
    CompletionStage<LogReport> examine(FoundLog log) {
        return cluster.survey(log.name(), log.subscription())
                .thenCompose(survey -> log.isUsed()
                        ? replay(log, survey)
                        : CompletableFuture.completedFuture(notReplayed(log, LogVerdict.NOT_LOADED, null, survey)))
                .exceptionally(failure -> unreadable(log, Causes.unwrap(failure)));
    }

    private CompletionStage<LogReport> replay(FoundLog log, LogSurvey survey) {
        if (log.kind() != LogKind.PENDING_ACKS) {
            TransactionReplay replay = TransactionReplay.of(log.name(), survey.cursor(), (entry, records) -> {});
            return replay(log, survey, replay, false, open -> null);
        }
        LogPosition settled = survey.subscription();
        AuditTarget target = new AuditTarget(new TopicPosition(settled.ledgerId(), settled.entryId()));
        TransactionReplay replay =
                new TransactionReplay(new PendingAckRecovery(log.name(), target), target::openTransactions);
        return replay(log, survey, replay, skipLostData, open -> Shrinking.of(target, open));
    }

    private CompletionStage<LogReport> replay(
            FoundLog log,
            LogSurvey survey,
            TransactionReplay replay,
            boolean skipAllowed,
            Function<List<OpenTransaction>, Shrinking> shrinking) {
        return replays.replay(replay.recovery(), skipAllowed)
                .thenApply(outcome ->
                        report(log, survey, new Replayed(outcome, replay, shrinking, logs.take(log.name()))));
    }

    private record Replayed(
            Outcome outcome,
            TransactionReplay replay,
            Function<List<OpenTransaction>, Shrinking> shrinking,
            Meter meter) {

        boolean isReadCompletely() {
            return outcome instanceof Outcome.Complete
                    || outcome instanceof Outcome.Partial partial && partial.cause() == null;
        }

        CauseReport cause() {
            if (outcome instanceof Outcome.Partial partial) {
                return CauseReport.of(partial.cause());
            }
            if (outcome instanceof Outcome.Stopped stopped) {
                return CauseReport.of(stopped.cause());
            }
            if (outcome instanceof Outcome.Refused refused) {
                return CauseReport.withoutKind(refused.reason());
            }
            return outcome == null ? CauseReport.withoutKind("not read completely within --log-timeout") : null;
        }

        List<Gap> gaps() {
            if (outcome instanceof Outcome.Partial partial) {
                return partial.gaps();
            }
            return outcome instanceof Outcome.Stopped stopped ? stopped.gaps() : List.of();
        }
    }

    private LogReport report(FoundLog log, LogSurvey survey, Replayed replayed) {
        boolean complete = replayed.isReadCompletely();
        List<OpenTransaction> open = complete ? replayed.replay().open().get() : List.of();
        Meter meter = replayed.meter();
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
                survey.bytes(),
                survey.ledgers().size(),
                complete ? (Long) meter.took().toMillis() : null,
                null,
                open.size(),
                TransactionAge.oldest(open, survey.ledgers(), clock.instant()),
                complete ? replayed.shrinking().apply(open) : null,
                missing(survey),
                null,
                dependent(survey),
                null);
    }

    /** Report of a log whose metadata could not be read. */
    LogReport unreadable(FoundLog log, Throwable failure) {
        suspects.addUnread(log);
        LogSurvey nothing = new LogSurvey(List.of(), StoredCursor.NONE, LogPosition.EARLIEST);
        return notReplayed(log, LogVerdict.UNKNOWN, CauseReport.of(failure), nothing);
    }

    /** Report of a log that was not replayed. */
    private LogReport notReplayed(FoundLog log, LogVerdict verdict, CauseReport cause, LogSurvey survey) {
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
                survey.bytes(),
                survey.ledgers().size(),
                null,
                null,
                0,
                null,
                null,
                missing(survey),
                Kind.of(log) == Kind.orphan
                        ? PulsarAdminCommand.deleteLog(log.name()).orElse(null)
                        : null,
                dependent(survey),
                null);
    }

    private static List<Long> missing(LogSurvey survey) {
        return survey.ledgers().stream()
                .filter(ledger -> ledger.state() == LedgerFacts.State.GONE && !ledger.offloaded())
                .map(LedgerFacts::id)
                .toList();
    }

    private List<Long> dependent(LogSurvey survey) {
        return bookies.isEmpty()
                ? null
                : survey.ledgers().stream()
                        .filter(ledger -> ledger.dependsOn(bookies))
                        .map(LedgerFacts::id)
                        .toList();
    }
}
