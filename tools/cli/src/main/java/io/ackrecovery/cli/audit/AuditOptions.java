package io.ackrecovery.cli.audit;

import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.cli.internal.TopicEntries;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.survey.ClusterAddress;
import io.ackrecovery.operations.survey.LogFilter;
import io.ackrecovery.supervisor.internal.DurationText;
import java.time.Duration;
import java.util.Set;

/**
 * Options of the audit.
 *
 * @param parallelism number of logs to read concurrently, 1 to {@link #MAX_PARALLELISM}
 * @param logTimeout timeout for reading one log, 1 s to 24 h
 * @param bookies reports the logs that depend on these bookies; empty for none
 */
record AuditOptions(
        ClusterAddress address,
        TopicEntries topicEntries,
        LogFilter filter,
        Shard shard,
        int parallelism,
        boolean skipLostData,
        Duration logTimeout,
        Set<String> bookies) {

    static final int MAX_PARALLELISM = 1_000;

    AuditOptions {
        if (parallelism < 1 || parallelism > MAX_PARALLELISM) {
            throw CommandFailed.usage("--parallelism " + parallelism + ": must be from 1 to " + MAX_PARALLELISM);
        }
        if (logTimeout.toSeconds() < 1 || logTimeout.toHours() > 24) {
            throw CommandFailed.usage("--log-timeout " + DurationText.of(logTimeout) + ": must be from 1s to 24h");
        }
        bookies = Set.copyOf(bookies);
    }

    Set<LogKind> kinds() {
        return topicEntries == TopicEntries.PLAIN
                ? Set.of(LogKind.values())
                : Set.of(LogKind.PENDING_ACKS, LogKind.COORDINATOR);
    }
}
