package io.ackrecovery.cli.inspect;

import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.MalformedEntry;
import io.ackrecovery.operations.advice.OfflineAdvice;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.HexFormat;
import java.util.List;

/**
 * A part of the log that cannot be replayed.
 *
 * @param kind failure class, see {@code docs/failure-policy.md}
 * @param first first missing position
 * @param resumeAt position at which the log continues
 * @param entries number of missing entries; -1 if unknown
 * @param bytes payload in hex of an entry that cannot be decoded; otherwise null
 * @param steps the remedy, step by step
 */
record Loss(
        String kind,
        String first,
        String resumeAt,
        long entries,
        String message,
        String remedy,
        String bytes,
        List<String> steps) {

    static Loss of(LogException loss, LogKind kind) {
        return new Loss(
                Causes.nameOf(loss.getClass()),
                loss.gap().first().toString(),
                loss.gap().resumeAt().toString(),
                loss.gap().entries(),
                OfflineAdvice.error(loss),
                OfflineAdvice.of(loss, kind),
                loss instanceof MalformedEntry malformed
                        ? HexFormat.of().formatHex(malformed.entry().payload())
                        : null,
                OfflineAdvice.steps(loss, kind));
    }
}
