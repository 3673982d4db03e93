package io.ackrecovery.cli.demo;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.ackrecovery.log.MalformedEntry;
import io.ackrecovery.supervisor.status.Gap;
import java.util.HexFormat;
import java.util.List;

/**
 * Outcome of one log of the demo.
 *
 * @param fault the injected fault
 * @param outcome complete, partial or stopped
 * @param expected the expected outcome
 * @param applied number of applied entries
 * @param gaps skipped entries; the number is -1 if unknown
 * @param cause failure that ended the recovery; null for none
 * @param entryBytes first {@value #MAX_BYTES} bytes of a corrupt entry in hex; null for other causes
 * @param next what an operator can do; null if no action is needed or the failure is unknown
 * @param steps the same, step by step
 * @param complaint difference from the expected outcome; empty for none
 */
record LogResult(
        String id,
        String log,
        String fault,
        String outcome,
        String expected,
        int attempts,
        int failedAttempts,
        long applied,
        long written,
        List<Gap> gaps,
        String cause,
        String entryBytes,
        String next,
        @JsonIgnore List<String> steps,
        String complaint) {

    static final int MAX_BYTES = 1_024;

    boolean asWanted() {
        return complaint.isEmpty();
    }

    static LogResult of(DemoLog log, OutcomeSummary outcome, boolean skip, AttemptCounter attempts) {
        Expectation expectation = Expectation.of(log, skip);
        return new LogResult(
                log.id(),
                log.written().name(),
                log.written().fault().label(),
                outcome.verdict(),
                expectation.verdict(),
                attempts.attempts(log.id()),
                attempts.failedAttempts(log.id()),
                log.target().applied(),
                log.written().entries(),
                outcome.gaps(),
                outcome.why(),
                entryBytes(outcome.cause()),
                outcome.remedy(),
                outcome.steps(),
                expectation.complaint(log, outcome));
    }

    private static String entryBytes(Throwable cause) {
        if (!(cause instanceof MalformedEntry malformed)) {
            return null;
        }
        byte[] payload = malformed.entry().payload();
        return HexFormat.of().formatHex(payload, 0, Math.min(payload.length, MAX_BYTES));
    }
}
