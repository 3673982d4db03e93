package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.cli.internal.TopicEntries;
import io.ackrecovery.supervisor.internal.DurationText;
import java.time.Duration;
import java.time.InstantSource;
import picocli.CommandLine.Option;

/** Options for finding hanging transactions. */
public final class HangingOptions {

    private static final Duration MAX_PAUSE = Duration.ofHours(1);

    @Option(
            names = "--hanging-after",
            paramLabel = "TIME",
            defaultValue = "1m",
            description = "Time after its timeout, commit or abort from which an unfinished transaction is hanging.")
    private Duration grace;

    @Option(
            names = "--confirm-after",
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "Pause before the second look at transactions that seem to hang, 0s to 1h.")
    private Duration pause;

    /** @throws CommandFailed if an option is invalid */
    public HangingCheck check(LogAccess access, InstantSource clock) {
        return check(access, TopicEntries.PLAIN, clock);
    }

    /** For the commands of this project only, because {@link TopicEntries} is no API. */
    public HangingCheck check(LogAccess access, TopicEntries topicEntries, InstantSource clock) {
        if (pause.compareTo(MAX_PAUSE) > 0) {
            throw CommandFailed.usage("--confirm-after " + DurationText.of(pause) + ": must be from 0s to 1h");
        }
        return new HangingCheck(
                () -> StoredTransactionLogs.connect(access, topicEntries),
                access.parallelism(),
                access.timeout(),
                grace,
                () -> Thread.sleep(pause.toMillis()),
                clock);
    }
}
