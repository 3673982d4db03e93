package io.ackrecovery.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.cli.JsonOutput;
import io.ackrecovery.cli.hanging.HangingComparison;
import io.ackrecovery.cli.internal.TopicEntries;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.operations.survey.LogFilter;
import io.ackrecovery.supervisor.status.Gap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code AuditShardsIT} compares the merged result with an audit by one process. */
class ShardMergeTest {
    private static final Instant BEGUN = Instant.parse("2026-01-02T03:04:05Z");

    @TempDir
    private Path folder;

    @Test
    void mergesLogsAndTimesOfAllShards() throws IOException {
        LogReport a = log("a", 1_000, 10L);
        LogReport b = log("b", 500, null);
        LogReport c = log("c", 3_000, 30L);

        AuditReport merged = ShardMerge.of(List.of(
                file("2", report("zk:x", "2/2", BEGUN.plusSeconds(60), 7, b)),
                file("1", report("zk:x", "1/2", BEGUN, 9, c, a))));

        assertThat(merged).isEqualTo(report("zk:x", "1/1", BEGUN, 67, a, b, c));
        assertThat(ShardMerge.of(List.of(file("merged", merged)))).isEqualTo(merged);
    }

    @Test
    void keepsTheEmptiedBookiesOfTheFirstShard() throws IOException {
        EmptiedBookies emptied = new EmptiedBookies(List.of("a"), List.of("a"), 2, 1, List.of("x"), List.of("y"), null);
        AuditReport first = AuditReport.of(
                "zk:x",
                Shard.parse("1/2"),
                AuditScope.of(LogFilter.ALL, Set.of()),
                false,
                BEGUN,
                Duration.ZERO,
                List.of(),
                HangingComparison.NONE,
                emptied,
                null);

        AuditReport merged = ShardMerge.of(List.of(file("2", report("2/2")), file("1", first)));

        assertThat(merged.emptiedBookies()).isEqualTo(emptied);
        assertThat(merged.exitCode().code()).isEqualTo(2);
    }

    @Test
    void needsTheListOfBookiesFromOneShard() throws IOException {
        Path first = withoutBookies("1/2");

        assertThat(ShardMerge.of(List.of(first, file("listed", report("2/2"))))
                        .exitCode()
                        .code())
                .isZero();
        assertThat(ShardMerge.of(List.of(first, withoutBookies("2/2")))
                        .exitCode()
                        .code())
                .isEqualTo(3);
    }

    private Path withoutBookies(String shard) throws IOException {
        return file(
                shard.substring(0, 1),
                AuditReport.of(
                        "zk:x",
                        Shard.parse(shard),
                        AuditScope.of(LogFilter.ALL, Set.of()).without(List.of(AuditScope.WRITABLE_BOOKIES + ": slow")),
                        false,
                        BEGUN,
                        Duration.ZERO,
                        List.of(),
                        HangingComparison.NONE,
                        EmptiedBookies.NONE,
                        null));
    }

    @Test
    void rejectsMissingShards() throws IOException {
        assertRejected("--merge: missing shards: 1/4, 3/4", file("4", report("4/4")), file("2", report("2/4")));
    }

    @Test
    void rejectsADuplicateShard() throws IOException {
        Path one = file("one", report("1/2"));
        Path again = file("again", report("1/2"));
        assertRejected("--merge " + again + ": duplicate of shard 1/2 in " + one, one, again, file("2", report("2/2")));
    }

    @Test
    void rejectsShardsOfDifferentAudits() throws IOException {
        Path one = file("one", report("1/2"));
        for (AuditReport other : List.of(report("2/3"), report("zk:y", "2/2", BEGUN, 1))) {
            Path file = file("other", other);
            assertRejected("--merge " + file + ": belongs to a different audit than " + one, one, file);
        }
    }

    @Test
    void rejectsShardsWithDifferentFilters() throws IOException {
        Path one = file("one", report("1/2"));
        for (AuditScope scope : List.of(
                AuditScope.of(new LogFilter("t", "*", "*"), Set.of()),
                AuditScope.of(LogFilter.ALL, Set.of("b:3181")),
                AuditScope.of(LogFilter.ALL, Set.of()).with(TopicEntries.TRANSFORMED),
                AuditScope.UNRECORDED)) {
            Path file = file(
                    "other",
                    AuditReport.of(
                            "zk:x",
                            Shard.parse("2/2"),
                            scope,
                            false,
                            BEGUN,
                            Duration.ZERO,
                            List.of(),
                            HangingComparison.NONE,
                            EmptiedBookies.NONE,
                            null));
            assertRejected("--merge " + file + ": has another filter", one, file);
        }
    }

    @Test
    void rejectsFilesThatAreNotAudits() throws IOException {
        for (String text : List.of("", "{}", "[]", "nonsense", "{\"version\": 1, \"shard\": \"3/2\"}")) {
            Path file = Files.writeString(folder.resolve("file"), text);
            assertRejected("--merge " + file + ": not a JSON document of an audit", file);
        }
        assertRejected("--merge " + folder + ": must be a readable file", folder);
        assertRejected("--merge nowhere: must be a readable file", Path.of("nowhere"));
    }

    private static void assertRejected(String message, Path... files) {
        assertThatThrownBy(() -> ShardMerge.of(Arrays.asList(files)))
                .isInstanceOf(CommandFailed.class)
                .hasMessageStartingWith(message);
    }

    private Path file(String name, AuditReport report) throws IOException {
        return Files.writeString(folder.resolve(name), JsonOutput.of(report));
    }

    private static AuditReport report(String shard) {
        return report("zk:x", shard, BEGUN, 1);
    }

    private static AuditReport report(String url, String shard, Instant begun, int seconds, LogReport... logs) {
        return AuditReport.of(
                url,
                Shard.parse(shard),
                AuditScope.of(LogFilter.ALL, Set.of()),
                false,
                begun,
                Duration.ofSeconds(seconds),
                List.of(logs),
                HangingComparison.NONE,
                EmptiedBookies.NONE,
                null);
    }

    /** Sets most fields, so that a field lost in serialization is detected. */
    private static LogReport log(String name, long entries, Long millis) {
        return new LogReport(
                name,
                LogReport.Kind.subscription,
                "persistent://t/n/x",
                "s",
                LogVerdict.STOPS,
                new CauseReport("LedgerLost", "gone", 5L, null, "bring it back"),
                List.of(new Gap("ledger 5", 7)),
                entries,
                4_000,
                5_000,
                3,
                millis,
                null,
                1,
                new TransactionAge("(1,2)", "5:1", 0, 7L),
                new Shrinking("5:1", "9:1", "at 3:1", "(1,2)", "8:1", "abort it", 7L, 1L, "why"),
                List.of(5L),
                "delete it",
                List.of(),
                null,
                null,
                null,
                List.of(),
                false);
    }
}
