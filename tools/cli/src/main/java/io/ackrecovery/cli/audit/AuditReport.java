package io.ackrecovery.cli.audit;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.ackrecovery.cli.ExitCode;
import io.ackrecovery.cli.audit.LogReport.Kind;
import io.ackrecovery.cli.hanging.HangingComparison;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.operations.text.CheckResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of an audit; the components are the fields of the JSON document, see {@code docs/json.md}.
 *
 * @param version version of the document; increases when a field is removed or changes its meaning
 * @param bookies null if they are not known
 */
record AuditReport(
        int version,
        String metadataUrl,
        Shard shard,
        AuditScope scope,
        String begun,
        double seconds,
        boolean skipLostData,
        int logCount,
        int loads,
        int partial,
        int stops,
        int unknown,
        int orphans,
        int foreign,
        long entries,
        long bytes,
        long orphanBytes,
        Long entriesPerSecond,
        List<LogReport> logs,
        HangingComparison hanging,
        List<DamagedSnapshots> damagedSnapshots,
        String repairCommand,
        EmptiedBookies emptiedBookies,
        BookieStates bookies) {

    static final int VERSION = 1;
    private static final double MILLIS = 1_000;

    static AuditReport of(
            String metadataUrl,
            Shard shard,
            AuditScope scope,
            boolean skipLostData,
            Instant started,
            Duration duration,
            List<LogReport> logs,
            HangingComparison hanging,
            EmptiedBookies emptied,
            BookieStates bookies) {
        long read = logs.stream()
                .filter(log -> log.replayMillis() != null)
                .mapToLong(LogReport::entries)
                .sum();
        long millis = logs.stream()
                .filter(log -> log.replayMillis() != null)
                .mapToLong(LogReport::replayMillis)
                .sum();
        double perMilli = millis == 0 ? 0 : (double) read / millis;

        List<LogReport> estimated =
                logs.stream().map(log -> log.withEstimate(perMilli)).toList();
        return new AuditReport(
                VERSION,
                metadataUrl,
                shard,
                scope,
                started.toString(),
                duration.toMillis() / MILLIS,
                skipLostData,
                logs.size(),
                count(logs, LogVerdict.LOADS),
                count(logs, LogVerdict.PARTIAL),
                count(logs, LogVerdict.STOPS),
                count(logs, LogVerdict.UNKNOWN),
                count(logs, Kind.orphan),
                count(logs, Kind.foreign),
                logs.stream()
                        .filter(log -> log.entries() != null)
                        .mapToLong(LogReport::entries)
                        .sum(),
                logs.stream().mapToLong(LogReport::bytes).sum(),
                logs.stream()
                        .filter(log -> log.kind() == Kind.orphan)
                        .mapToLong(LogReport::storedBytes)
                        .sum(),
                read == 0 ? null : (Long) Math.round(perMilli * MILLIS),
                estimated,
                hanging,
                DamagedSnapshots.of(logs, shard.equals(Shard.ALL) && scope.coversWholeNamespaces()),
                BookieAdvice.toRepair(LogReport.toRepair(logs)).command(),
                emptied,
                bookies);
    }

    private static int count(List<LogReport> logs, LogVerdict verdict) {
        return (int) logs.stream().filter(log -> log.verdict() == verdict).count();
    }

    private static int count(List<LogReport> logs, Kind kind) {
        return (int) logs.stream().filter(log -> log.kind() == kind).count();
    }

    /** Then no log loads, because a load creates a ledger. */
    boolean hasOnlyReadOnlyBookies() {
        return bookies != null && bookies.onlyRead();
    }

    /** Of the logs and the bookies, within the {@link #coverage}. */
    CheckResult result() {
        List<String> notExamined = new ArrayList<>();
        if (unknown > 0) {
            notExamined.add("whether the logs that could not be read would load");
        }
        if (emptiedBookies.hasFailed()) {
            notExamined.add("whether bookies have come back empty");
        }
        if (scope.omitsWritableBookies()) {
            notExamined.add(AuditScope.WRITABLE_BOOKIES);
        }
        int findings = partial + stops + damagedSnapshots.size() + emptiedBookies.ledgers();
        return CheckResult.of(findings + (hasOnlyReadOnlyBookies() ? 1 : 0), notExamined);
    }

    /** Clear if all logs were selected. Options and settings choose them, so this changes no exit code. */
    CheckResult coverage() {
        List<String> others = new ArrayList<>();
        if (!scope.coversAllTopics()) {
            others.add("Before you start stopped clients, audit without a filter.");
        }
        if (!shard.equals(Shard.ALL)) {
            others.add("Before you start stopped clients, merge the results of all shards.");
        }
        if (scope.omitsTopicEntries()) {
            others.add("Only brokers can examine the topics. Before you start stopped clients, load all topics, and"
                    + " then run pulsar-admin ack-recovery find-hanging: docs/extensions.md#payload-processors");
        }
        return CheckResult.of(0, others);
    }

    @JsonIgnore
    ExitCode exitCode() {
        return exitCode(result());
    }

    private static ExitCode exitCode(CheckResult result) {
        if (result instanceof CheckResult.Finding) {
            return ExitCode.UNHEALTHY;
        }
        return result instanceof CheckResult.Clear ? ExitCode.OK : ExitCode.UNREACHABLE;
    }

    /**
     * With {@code --fail-on-hanging}. A shared log counts as one that would not load: the plug-in refuses it to one
     * subscription, and a stock broker can hang on it. The other risks for a stock broker must not count, because they
     * also occur in a healthy Pulsar cluster.
     */
    ExitCode exitCodeWithHanging() {
        int shared = (int) logs.stream().filter(LogReport::shared).count();
        return exitCode(result().and(hanging.result()).and(CheckResult.of(shared, List.of())));
    }

    /** With {@code --for-stock}. Documents of earlier versions do not say what a stock broker would do. */
    ExitCode exitCodeForStock() {
        ExitCode code = exitCodeWithHanging();
        if (code == ExitCode.UNHEALTHY) {
            return code;
        }
        if (logs.stream().anyMatch(LogReport::isWorseOnStock)) {
            return ExitCode.WORSE_ON_STOCK;
        }
        return logs.stream().anyMatch(log -> log.onStock() == null) ? ExitCode.UNREACHABLE : code;
    }
}
