package io.ackrecovery.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.cli.ExitCode;
import io.ackrecovery.cli.audit.SnapshotReport.Loss;
import io.ackrecovery.cli.hanging.HangingComparison;
import io.ackrecovery.log.bookkeeper.SnapshotDamage.Part;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.operations.survey.LogFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command that deletes a snapshot topic is printed only if it is safe for every topic of the namespace. */
class DamagedSnapshotsTest {

    private static final String SNAPSHOTS = "persistent://t/n/__transaction_buffer_snapshot";
    private static final LogReport SAFE = affected(Part.MESSAGES, false, false);

    @Test
    void marksComeBeforeTheDeletion() {
        assertThat(commands(SAFE, affected(Part.MESSAGES, true, false)))
                .containsExactly(
                        "pulsar-admin topics update-properties --property ackRecoveryTransactions=true persistent://t/n/a",
                        "pulsar-admin topics unload persistent://t/n/a");
        assertThat(commands(SAFE)).containsExactly("pulsar-admin topics delete --force " + SNAPSHOTS);
    }

    @Test
    void aTopicThatCannotBeMarkedOrReadPreventsTheDeletion() {
        assertThat(commands(SAFE, affected(Part.MESSAGES, true, true))).isEmpty();
        assertThat(commands(SAFE, topic(LogVerdict.UNKNOWN, null))).isEmpty();
    }

    @Test
    void marksNeedAVerdictOnEveryTopicAndStoppedClients() {
        for (Part part : List.of(Part.MESSAGES, Part.LAST_LEDGER)) {
            LogReport unmarked = affected(part, true, false);

            assertThat(commands(report(Shard.ALL, "a*", unmarked))).isEmpty();
            assertThat(commands(unmarked, topic(LogVerdict.UNKNOWN, null))).isEmpty();
            assertThat(remedy(unmarked)).contains("stop the producers and consumers", "cannot be printed again");
        }
    }

    @Test
    void theWarningAboutTerminatedTopicsComesWithTheMarks() {
        LogReport[] logs = {affected(Part.LAST_LEDGER, true, false), affected(Part.LAST_LEDGER, true, true)};

        assertThat(commands(logs)).hasSize(2);
        assertThat(remedy(logs)).contains("do not consume", "persistent://t/n/a");
    }

    @Test
    void bothStepsNameTheBrokersThatIgnoreTheMark() {
        for (LogReport log : List.of(SAFE, affected(Part.LAST_LEDGER, true, false))) {
            assertThat(remedy(log)).contains("brokerEntryPayloadProcessors", "Kafka");
        }
    }

    @Test
    void segmentsAreNeverDeleted() {
        assertThat(commands(affected(Part.SEGMENT, false, false))).isEmpty();
    }

    @Test
    void onlyTheWholeNamespaceAllowsTheDeletion(@TempDir Path folder) throws IOException {
        AuditReport shard = report(new Shard(1, 2), "*", SAFE);
        List<Path> files = List.of(folder.resolve("1"), folder.resolve("2"));
        new ObjectMapper().writeValue(files.get(0).toFile(), shard);
        new ObjectMapper().writeValue(files.get(1).toFile(), report(new Shard(2, 2), "*"));

        assertThat(commands(report(Shard.ALL, "a*", SAFE))).isEmpty();
        assertThat(commands(shard)).isEmpty();
        assertThat(commands(ShardMerge.of(files))).isEqualTo(commands(SAFE));
    }

    private static String remedy(LogReport... logs) {
        return report(Shard.ALL, "*", logs).damagedSnapshots().get(0).remedy();
    }

    private static List<String> commands(LogReport... logs) {
        return commands(report(Shard.ALL, "*", logs));
    }

    private static List<String> commands(AuditReport report) {
        assertThat(report.exitCode()).isEqualTo(ExitCode.UNHEALTHY);
        return report.damagedSnapshots().get(0).commands();
    }

    private static AuditReport report(Shard shard, String topics, LogReport... logs) {
        return AuditReport.of(
                "zk:x",
                shard,
                AuditScope.of(new LogFilter("t", "n", topics), Set.of()),
                false,
                Instant.EPOCH,
                Duration.ZERO,
                List.of(logs),
                HangingComparison.NONE,
                EmptiedBookies.NONE,
                null);
    }

    private static LogReport affected(Part part, boolean needsMark, boolean terminated) {
        return topic(
                LogVerdict.LOADS,
                new SnapshotReport(List.of(new Loss(SNAPSHOTS, 7, part)), needsMark, terminated, List.of()));
    }

    private static LogReport topic(LogVerdict verdict, SnapshotReport snapshot) {
        return new LogReport(
                "a",
                LogReport.Kind.topic,
                "persistent://t/n/a",
                null,
                verdict,
                null,
                List.of(),
                null,
                0,
                0,
                1,
                null,
                null,
                0,
                null,
                null,
                List.of(),
                null,
                null,
                null,
                null,
                snapshot,
                List.of(),
                false);
    }
}
