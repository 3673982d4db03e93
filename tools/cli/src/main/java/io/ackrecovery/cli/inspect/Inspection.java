package io.ackrecovery.cli.inspect;

import com.typesafe.config.Config;
import io.ackrecovery.cli.Await;
import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.cli.Meter;
import io.ackrecovery.cli.MeteredLogs;
import io.ackrecovery.cli.PulsarClusterOptions;
import io.ackrecovery.cli.Replays;
import io.ackrecovery.cli.TransactionReplay;
import io.ackrecovery.cli.hanging.HangingCheck;
import io.ackrecovery.cli.hanging.HangingComparison;
import io.ackrecovery.cli.hanging.HangingOptions;
import io.ackrecovery.cli.hanging.LogAccess;
import io.ackrecovery.cli.hanging.Suspects;
import io.ackrecovery.cli.internal.TopicEntries;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.operations.advice.OfflineAdvice;
import io.ackrecovery.operations.bookies.RawCopy;
import io.ackrecovery.operations.survey.ClientLimits;
import io.ackrecovery.operations.survey.ClusterAddress;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.FoundLog.Subscription;
import io.ackrecovery.operations.survey.LogSurvey;
import io.ackrecovery.operations.survey.ReadOnlyCluster;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.record.OpenTransaction;
import io.ackrecovery.store.record.PendingAckState;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Inspects a log of a Pulsar cluster or one of its entries. Blocks. */
record Inspection(ClusterAddress address, TopicEntries topicEntries, LogSelection selection) {

    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration REPLAY_TIMEOUT = Duration.ofHours(24);

    /** Returns one report for each selected log, and at least one. */
    List<InspectReport> run(
            Config config,
            RecoverySettings settings,
            Supplier<RecordWindow> window,
            boolean withRecords,
            HangingOptions hanging)
            throws InterruptedException {
        HangingCheck check = hanging.check(
                new LogAccess(address, config, settings, new RecoveryObserver() {}, 1, REQUEST_TIMEOUT, false),
                topicEntries,
                InstantSource.system());
        Suspects suspects = new Suspects();
        Set<String> used = new HashSet<>();
        List<InspectReport> reports = new ArrayList<>();
        try (ReadOnlyCluster cluster = PulsarClusterOptions.connect(address)) {
            MeteredLogs logs = new MeteredLogs(cluster.logs(settings.log()), Ticker.system());
            for (FoundLog found : find(cluster)) {
                if (isTransformed(found)) {
                    throw CommandFailed.usage(
                            "this topic was not examined, because " + TopicEntries.REASON
                                    + "; add --subscription or --entry, or ask a broker with pulsar-admin ack-recovery diagnose");
                }
                reports.add(replay(cluster, logs, found, config, window.get(), withRecords, suspects));
                if (found.isUsed()) {
                    used.add(found.name());
                }
            }
        }
        HangingComparison compared = check.run(suspects);
        return reports.stream()
                .map(report -> used.contains(report.source()) ? report.with(compared) : report)
                .toList();
    }

    /** Replays the whole log and skips all losses. */
    private static InspectReport replay(
            ReadOnlyCluster cluster,
            MeteredLogs logs,
            FoundLog found,
            Config config,
            RecordWindow window,
            boolean withRecords,
            Suspects suspects)
            throws InterruptedException {
        LogSurvey survey = Await.result(cluster.survey(found.name(), found.subscription()), REQUEST_TIMEOUT);
        Losses losses = new Losses();
        TransactionReplay replay = found.kind() == LogKind.PENDING_ACKS
                ? new TransactionReplay(new PendingAckRecovery(found.name(), window), window::open)
                : TransactionReplay.of(found.name(), survey.cursor(), window::add);
        try (Replays replays =
                new Replays(config, logs, losses, REPLAY_TIMEOUT, PendingAckFailurePolicy.skippingAnyLoss())) {
            Outcome outcome = Await.result(replays.replay(replay.recovery(), true), REPLAY_TIMEOUT.plusMinutes(1));
            List<InspectReport.EntryRecords> records = withRecords ? window.records() : null;
            List<OpenTransaction> open = replay.open().get();
            String failure = failure(outcome);
            if (failure == null) {
                failure = Await.result(cluster.obstacle(found.name()), REQUEST_TIMEOUT)
                        .orElse(null);
            }
            if (failure == null) {
                suspects.addRead(found, open);
            } else {
                suspects.addUnread(found);
            }
            return report(
                    found,
                    survey,
                    logs.take(found.name()),
                    failure,
                    losses.skipped,
                    found.kind() == LogKind.PENDING_ACKS ? window.state() : null,
                    open,
                    records);
        }
    }

    EntryReport entry(LogPosition position) throws InterruptedException {
        try (ReadOnlyCluster cluster = PulsarClusterOptions.connect(address)) {
            FoundLog found = findWith(cluster, position);
            try {
                LogEntry entry = Await.result(cluster.entry(position), REQUEST_TIMEOUT);
                return isTransformed(found) ? EntryReport.undecoded(entry) : EntryReport.of(found.kind(), entry);
            } catch (CommandFailed e) {
                return EntryReport.unreadable(position, e.getMessage(), copies(cluster, position));
            }
        }
    }

    private boolean isTransformed(FoundLog log) {
        return log.kind() == LogKind.TRANSACTION_BUFFER && topicEntries == TopicEntries.TRANSFORMED;
    }

    /** Empty if the ledger no longer exists. */
    private static List<RawCopy> copies(ReadOnlyCluster cluster, LogPosition position) throws InterruptedException {
        try {
            return Await.result(cluster.copies(position), REQUEST_TIMEOUT);
        } catch (CommandFailed e) {
            return List.of();
        }
    }

    private FoundLog findWith(ReadOnlyCluster cluster, LogPosition position) throws InterruptedException {
        List<FoundLog> logs = find(cluster);
        List<Long> ledgers = new ArrayList<>();
        for (FoundLog log : logs) {
            LogSurvey survey = Await.result(cluster.survey(log.name(), log.subscription()), REQUEST_TIMEOUT);
            survey.ledgers().forEach(ledger -> ledgers.add(ledger.id()));
            if (ledgers.contains(position.ledgerId())) {
                return log;
            }
        }
        String searched = logs.size() == 1 ? "log " + logs.get(0).name() : "the partitioned topic";
        throw CommandFailed.usage(
                "--entry " + position + ": " + searched + " does not contain this ledger; its ledgers are " + ledgers);
    }

    private List<FoundLog> find(ReadOnlyCluster cluster) throws InterruptedException {
        List<FoundLog> found = selection.find(cluster, topicEntries, REQUEST_TIMEOUT);
        if (found.isEmpty()) {
            throw CommandFailed.usage("log " + selection.names().get(0) + " does not exist in the Pulsar cluster at "
                    + address.metadataUrl() + "; use audit to list all logs");
        }
        return found;
    }

    /** Collects the losses that the replay skips. */
    private static final class Losses implements RecoveryObserver {
        private final List<LogException> skipped = new CopyOnWriteArrayList<>();

        @Override
        public void attemptFailed(String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
            if (verdict instanceof Verdict.Skip && cause instanceof LogException loss) {
                skipped.add(loss);
            }
        }
    }

    private static InspectReport report(
            FoundLog log,
            LogSurvey survey,
            Meter meter,
            String failure,
            List<LogException> losses,
            PendingAckState state,
            List<OpenTransaction> open,
            List<InspectReport.EntryRecords> records) {
        return new InspectReport(
                InspectReport.VERSION,
                log.name(),
                log.topic().orElse(null),
                log.subscription().map(Subscription::name).orElse(null),
                log.isForeign(),
                log.isUsed() || log.isForeign()
                        ? null
                        : OfflineAdvice.deleteLog(log.name()).orElse(null),
                text(survey.cursor().markDelete()),
                text(survey.subscription()),
                survey.ledgers().stream().map(LedgerReport::of).toList(),
                meter.first() == null ? null : meter.first().toString(),
                meter.end() == null ? null : meter.end().toString(),
                meter.size() < 0 ? null : (Long) meter.size(),
                failure == null,
                failure,
                losses.stream().map(loss -> Loss.of(loss, log.kind())).toList(),
                state == null ? null : state.endedRecords(),
                state == null ? null : Checkpoint.entriesLeft(state),
                OpenTransactionReport.of(open),
                records,
                null);
    }

    private static String text(LogPosition position) {
        return position.equals(LogPosition.EARLIEST) ? null : position.toString();
    }

    /** Null if the replay reached the end. */
    private static String failure(Outcome outcome) {
        if (outcome instanceof Outcome.Complete) {
            return null;
        }
        if (outcome instanceof Outcome.Partial partial) {
            return Causes.text(partial.cause());
        }
        if (outcome instanceof Outcome.Stopped stopped) {
            return OfflineAdvice.error(stopped.cause()) + ClientLimits.hint(stopped.cause());
        }
        return outcome instanceof Outcome.Refused refused ? refused.reason() : "the replay did not end in time";
    }
}
