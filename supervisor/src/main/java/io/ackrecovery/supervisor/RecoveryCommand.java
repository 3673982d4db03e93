package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.policy.AttemptGivenUp;

/**
 * Commands from a supervisor to the actor of one recovery. The actor must do no I/O before its first {@link BeginAttempt}, nor between a
 * {@link RecoveryReport.Failed} and the next BeginAttempt.
 */
public sealed interface RecoveryCommand {

    /**
     * Start an attempt; its permit has been granted. Replay from the first entry, or resume after the last applied one. Later reports
     * carry this attempt's number. Drop results of earlier attempts.
     *
     * @param attempt 1 for the first, increasing
     * @param skipLoss continue without the unreadable data that caused the last failure; only set if that failure was reported as skippable.
     *     The outcome is then partial; report {@link RecoveryReport.Skipped} to name the gap
     */
    record BeginAttempt(int attempt, boolean skipLoss) implements RecoveryCommand {}

    /**
     * End this attempt; its permit is revoked. Start no more reads, and report {@link RecoveryReport.Failed} with an {@link
     * AttemptGivenUp} once the target has responded. Ignore this command if the attempt has ended.
     *
     * <p>Also sent after {@code attempt-timeout}. An actor that then stays silent for {@code close-timeout} is stopped.
     */
    record GiveUp(int attempt) implements RecoveryCommand {}

    /** End as partial after the last failure: report {@link RecoveryReport.Recovered} with the applied entries. */
    record AcceptPartial() implements RecoveryCommand {}

    /** The recovery is stopped: release all resources and keep the progress. No reply. */
    record Halt() implements RecoveryCommand {}

    /** Sent every {@code housekeeping-interval} once recovered, for periodic work such as trimming the log. */
    record Housekeep() implements RecoveryCommand {}

    /** Release all resources and stop the actor. Takes precedence over every other command. */
    record CloseRecovery() implements RecoveryCommand {}
}
