package io.ackrecovery.cli.audit;

import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.cli.hanging.HangingComparison;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Merges the JSON documents of all shards into the report of one audit. */
final class ShardMerge {
    private static final double MILLIS = 1_000;

    private ShardMerge() {}

    /** @throws CommandFailed if a file is invalid or a shard is missing */
    static AuditReport of(List<Path> files) {
        try {
            return readAndMerge(files);
        } catch (OutOfMemoryError e) {
            // Each file has a limit, but their sum has none.
            throw CommandFailed.outOfMemory("--merge");
        }
    }

    private static AuditReport readAndMerge(List<Path> files) {
        Map<Shard, Path> found = new HashMap<>();
        List<AuditReport> reports = new ArrayList<>();
        for (Path file : files) {
            AuditReport report = new AuditFile(file).read();
            if (!reports.isEmpty() && !isSameAudit(reports.get(0), report)) {
                throw invalid(
                        file,
                        "belongs to a different audit than " + files.get(0)
                                + "; the number of shards, metadataUrl and skipLostData must be equal");
            }
            String selection = report.scope().selection();
            if (!reports.isEmpty() && !reports.get(0).scope().selection().equals(selection)) {
                throw invalid(
                        file,
                        "has another filter (" + selection + ") than " + files.get(0) + " ("
                                + reports.get(0).scope().selection() + ")");
            }
            Path other = found.put(report.shard(), file);
            if (other != null) {
                throw invalid(file, "duplicate of shard " + report.shard() + " in " + other);
            }
            reports.add(report);
        }
        int count = reports.get(0).shard().count();
        String missing = IntStream.rangeClosed(1, count)
                .mapToObj(number -> new Shard(number, count))
                .filter(shard -> !found.containsKey(shard))
                .map(Shard::toString)
                .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            throw CommandFailed.usage("--merge: missing shards: " + missing);
        }
        AuditReport merged = merge(reports);
        if (merged.logs().isEmpty() && !merged.scope().coversAllTopics()) {
            throw invalid(files.get(0), "this audit has examined no log; its filter may have matched nothing");
        }
        return merged;
    }

    private static boolean isSameAudit(AuditReport one, AuditReport other) {
        return one.shard().count() == other.shard().count()
                && one.metadataUrl().equals(other.metadataUrl())
                && one.skipLostData() == other.skipLostData();
    }

    private static AuditReport merge(List<AuditReport> shards) {
        Instant started = shards.stream()
                .map(shard -> Instant.parse(shard.begun()))
                .min(Comparator.naturalOrder())
                .orElseThrow();
        Instant ended = shards.stream()
                .map(ShardMerge::ended)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        List<LogReport> logs = shards.stream()
                .flatMap(shard -> shard.logs().stream())
                .sorted(Comparator.comparing(LogReport::log))
                .toList();
        // One listing of the bookies serves all shards.
        AuditReport any = shards.stream()
                .filter(shard -> !shard.scope().omitsWritableBookies())
                .findFirst()
                .orElse(shards.get(0));
        return AuditReport.of(
                any.metadataUrl(),
                Shard.ALL,
                any.scope(),
                any.skipLostData(),
                started,
                Duration.between(started, ended),
                logs,
                HangingComparison.merge(shards.stream()
                        .sorted(Comparator.comparing(ShardMerge::ended))
                        .map(AuditReport::hanging)
                        .toList()),
                shards.stream().map(AuditReport::emptiedBookies).reduce(EmptiedBookies.NONE, EmptiedBookies::plus),
                shards.stream()
                        .map(AuditReport::bookies)
                        .filter(Objects::nonNull)
                        .min(Comparator.comparingInt(BookieStates::writable))
                        .orElse(null));
    }

    private static Instant ended(AuditReport shard) {
        return Instant.parse(shard.begun()).plusMillis(Math.round(shard.seconds() * MILLIS));
    }

    private static CommandFailed invalid(Path file, String why) {
        return new AuditFile(file).invalid(why);
    }
}
