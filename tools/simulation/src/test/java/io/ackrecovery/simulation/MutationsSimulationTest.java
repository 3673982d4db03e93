package io.ackrecovery.simulation;

import static io.ackrecovery.simulation.Mutation.inReplay;
import static io.ackrecovery.simulation.Mutation.inStore;
import static io.ackrecovery.simulation.Mutation.inSupervisor;

import io.ackrecovery.simulation.outcome.OutcomesSimulationTest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects bugs into the production code; the simulation must detect each of them. If it does not detect one, add the missing
 * check. The test changes and compiles the source of one class and loads the whole project again with it.
 */
@Tag("long")
@Tag("weekly")
class MutationsSimulationTest {

    /** Most bugs show in the first ten seeds. */
    private static final int SEEDS = 400;

    static Stream<Mutation> mutations() {
        return Stream.of(PACING, SUPERVISING, READING, CLOSING).flatMap(List::stream);
    }

    private static final List<Mutation> PACING = List.of(
            inSupervisor(
                    "AttemptGate",
                    "skip the backoff",
                    "new BackoffPassed(id, failedAttempt), delay)",
                    "new BackoffPassed(id, failedAttempt), Duration.ZERO)"),
            inSupervisor(
                    "policy/Backoff", "do not double the backoff", "Math.pow(2, doublings)", "Math.pow(1, doublings)"),
            inSupervisor("policy/FailureHistory", "ignore progress", "progressed ? 1 :", "false ? 1 :"),
            inSupervisor("AttemptGate", "leak a permit", "setup.permits().release(id);", ""),
            inSupervisor(
                    "permit/PermitQueue",
                    "grant one permit too many",
                    "held.size() < permits()",
                    "held.size() <= permits()"),
            inSupervisor(
                    "permit/Permits",
                    "queue failed recoveries with the others",
                    "(retry ? retries : first).add(id, failures);",
                    "first.add(id, failures);"),
            inSupervisor(
                    "permit/Permits",
                    "let stalled attempts keep their permits",
                    "queue.revokeStalled(maxEnding - ending.size() - taken.size())",
                    "queue.revokeStalled(0)"),
            inSupervisor("Attempts", "treat slow logs as hanging", "        stalledAttempt = 0;\n", ""),
            inSupervisor(
                    "permit/OutageBreaker",
                    "detect no outage",
                    "state == OutageState.CLOSED && isOutage()",
                    "false && isOutage()"),
            inSupervisor(
                    "Attempts",
                    "wait for a probe beyond the longest backoff",
                    "gate.extendBackoff(longestBackoff(), number);",
                    "gate.extendBackoff(Duration.ofDays(1), number);"),
            inSupervisor(
                    "permit/RetryProbes",
                    "let all recoveries probe concurrently",
                    "if (!pausing) {",
                    "if (!waiting.containsKey(id)) {"),
            inSupervisor(
                    "status/LineLimit", "warn without limit", "if (admitted < lines) {", "if (admitted < 1000) {"));

    private static final List<Mutation> SUPERVISING = List.of(
            inSupervisor(
                    "policy/FailurePolicy",
                    "do not confirm a loss",
                    "history.sameClassInARow() > rule.confirmations()",
                    "history.sameClassInARow() >= rule.confirmations()"),
            inSupervisor(
                    "SupervisedRecovery",
                    "do not answer a Recover that is closed",
                    "        if (!over) {\n            end(",
                    "        if (over) {\n            end("),
            inSupervisor(
                    "SupervisedRecovery",
                    "restart into a target that has received entries",
                    "obstacle = replayed.isTargetUntouched()",
                    "obstacle = true"),
            inSupervisor(
                    "RejectionReasons",
                    "skip one gap too many",
                    "replayed.gaps().size() >= maxGaps",
                    "replayed.gaps().size() > maxGaps"),
            inSupervisor(
                    "status/RecoveryLogger",
                    "log each stop twice",
                    "            log.error(",
                    "            log.error(\"stopped\");\n            log.error("),
            inStore(
                    "PendingAckFailurePolicy",
                    "retry when another owner has the log",
                    "LogFenced.class, Rule.complete()",
                    "LogFenced.class, Rule.restart()"));

    private static final List<Mutation> READING = List.of(
            inReplay(
                    "Phase",
                    "accept answers to earlier attempts",
                    "answer.attempt() != attempt",
                    "answer.attempt() < 0"),
            inReplay("ReadAhead", "complete early", "from.isAfter(replay.end())", "!replay.end().isAfter(from)"),
            inReplay(
                    "Replay",
                    "replay from the start after a reopen",
                    "next == null || (log.first().isAfter(next) && !needsEntriesBeforeFirst(log))",
                    "true"),
            inReplay(
                    "Recovering",
                    "continue reading after a failed read",
                    "if (failure == null && reads.wantsMore())",
                    "if (reads.wantsMore())"),
            inReplay(
                    "Recovering",
                    "continue applying after a failed apply",
                    "discardRest(target.onFailed(failed.cause()));",
                    "failure = target.onFailed(failed.cause());"),
            inReplay("ReadAhead", "read ahead without limit", "size() < settings.readAhead()", "size() < 64"),
            inReplay(
                    "Replay",
                    "skip a whole range for one lost entry",
                    "gap.isSingleEntry() && (requested == 1 || gap.first().equals(next))",
                    "true"),
            inReplay(
                    "GatheringEvidence",
                    "treat missing evidence as evidence",
                    "evidence.ifPresentOrElse(replay::onEvidence, replay.suspectEntry()::onNoEvidence);",
                    "replay.onEvidence(evidence.orElse(\"nothing\"));"),
            inStore(
                    "TrimIndex",
                    "trim unsettled entries",
                    "return i == 0 ? Optional.empty() : Optional.of(logAt(i - 1));",
                    "return size == 0 ? Optional.empty() : Optional.of(logAt(Math.min(i, size - 1)));"),
            inReplay(
                    "ConfirmingOwnership",
                    "skip the ownership check at the end",
                    "return new ConfirmingOwnership(setup, replay, attempt, false).checkOwner();",
                    "return Recovered.complete(setup, replay, attempt);"));

    private static final List<Mutation> CLOSING = List.of(
            inReplay(
                    "LogSlot",
                    "keep a log that opens too late",
                    "                close(opened.log());",
                    "                wanted = false;"),
            inReplay(
                    "LogSlot",
                    "keep a log whose open was abandoned",
                    "Calls.onSuccess(opening, late -> Calls.guarded(late::close));",
                    ""),
            inReplay(
                    "LogSlot",
                    "open again before the first open is abandoned",
                    "missedDeadlines < setup.settings().openAbandonAfter()",
                    "missedDeadlines < 1"));

    static Stream<Mutation> ofOutcomes() {
        return Stream.of(
                inSupervisor(
                        "SupervisedRecovery",
                        "trust the actor's list of gaps",
                        "new ReplayProgress(recovered.progress(), gaps)",
                        "new ReplayProgress(recovered.progress(), recovered.gaps())"),
                inSupervisor(
                        "SupervisedRecovery",
                        "replace a stopped recovery whose target has entries",
                        " && replayed.isTargetUntouched()",
                        ""),
                inReplay("AwaitingPermit", "forget a batch that has timed out", "late.isPresent()", "false"),
                inSupervisor(
                        "Failure",
                        "complete while a batch is running",
                        "verdict instanceof Verdict.Complete && runningBatch().isPresent()",
                        "false"),
                inSupervisor(
                        "Failure",
                        "let any row for the wrapper repeat a batch",
                        "repeatsBatches || acceptsBatch",
                        "wrapperListed"),
                inReplay(
                        "BlockingHandler",
                        "call an abandoned batch applied",
                        "throw new PartlyApplied(index, new ReplayTargetBusy(\"the rest of the batch was abandoned\"));",
                        "return;"));
    }

    @ParameterizedTest
    @MethodSource("ofOutcomes")
    void givesAWrongOutcome(Mutation mutation) {
        mutation.requireDetected(OutcomesSimulationTest.class, 5);
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void isDetected(Mutation mutation) {
        mutation.requireDetected(SeedRun.class, SEEDS);
    }
}
