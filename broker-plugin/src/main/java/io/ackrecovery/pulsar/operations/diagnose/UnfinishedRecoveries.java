package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.SubscriptionNames;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.internal.offload.TieredStorage;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.pulsar.logs.LastSteps;
import io.ackrecovery.pulsar.logs.PolicyLookupFailed;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.store.replay.ReplayTargetBusy;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Remembers when each unfinished recovery began, and its last failure. Any thread may read it. */
public final class UnfinishedRecoveries implements RecoveryObserver {

    private record Begun(Clocks.Moment at, @Nullable Throwable failure) {}

    private final Clocks clocks;
    private final LastSteps lastSteps;
    private final Map<String, Begun> unfinished = new ConcurrentHashMap<>();

    public UnfinishedRecoveries(InstantSource clock, LastSteps lastSteps) {
        this.lastSteps = lastSteps;
        clocks = Clocks.of(clock);
    }

    @Override
    public void phaseChanged(String id, @Nullable RecoveryPhase from, @Nullable RecoveryPhase to) {
        if (to == null || hasEnded(to)) {
            unfinished.remove(id);
        } else {
            unfinished.computeIfAbsent(id, first -> new Begun(clocks.now(), null));
        }
    }

    @Override
    public void attemptFailed(String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        if (cause instanceof AttemptGivenUp && cause.getCause() instanceof ReplayTargetBusy) {
            // The replay has left its memory to others, which says nothing about its storage.
            return;
        }
        unfinished.computeIfPresent(id, (same, begun) -> new Begun(begun.at(), cause));
    }

    /** A replay that advances has overcome its failure, although its status still shows it. */
    @Override
    public void progressed(String id, Progress before, Progress now) {
        if (now.handedOver() > before.handedOver()) {
            unfinished.computeIfPresent(
                    id, (same, begun) -> begun.failure() == null ? begun : new Begun(begun.at(), null));
        }
    }

    @Override
    public void ended(String id, Outcome outcome, int attempts, Duration took) {
        if (outcome instanceof Outcome.Stopped stopped) {
            unfinished.computeIfPresent(id, (same, begun) -> new Begun(begun.at(), stopped.cause()));
        }
    }

    private static boolean hasEnded(RecoveryPhase phase) {
        return phase == RecoveryPhase.RECOVERED || phase == RecoveryPhase.CLOSING;
    }

    public Stream<String> logs() {
        return Stream.concat(unfinished.keySet().stream(), lastSteps.stuck().keySet().stream())
                .distinct();
    }

    private Optional<Begun> find(String log) {
        return Optional.ofNullable(unfinished.get(log))
                .or(() -> Optional.ofNullable(lastSteps.stuck().get(log))
                        .map(since -> new Begun(clocks.at(since), null)));
    }

    /** The time is in milliseconds since 1970. */
    Stream<String> failedOrBegunBefore(long time) {
        return logs().filter(log -> find(log)
                .filter(begun -> begun.failure() != null || clocks.wallOf(begun.at()) < time)
                .isPresent());
    }

    Optional<Throwable> failure(String log) {
        return Optional.ofNullable(unfinished.get(log)).map(Begun::failure).map(Causes::unwrap);
    }

    /** Empty if the recovery has ended meanwhile. */
    Optional<RecoveryFacts> describe(
            RecoveryStatus status, SubscriptionNames.Name name, @Nullable Long entries, boolean servesConsumers) {
        return find(status.id())
                .filter(begun -> !hasEnded(status.phase()))
                .map(begun -> new RecoveryFacts(
                        status.id(),
                        name.topic(),
                        name.subscription(),
                        status.phase(),
                        clocks.wallOf(begun.at()),
                        servesConsumers ? null : entries,
                        status.progress().applied(),
                        status.progress().expected(),
                        status.timeLeft() == null ? null : status.timeLeft().toMillis(),
                        begun.failure() instanceof ReplayTargetFailed late && late.getCause() == null
                                ? LastSteps.OWNER
                                : status.waitingFor(),
                        begun.failure() == null ? null : describe(Causes.unwrap(begun.failure()), status),
                        servesConsumers));
    }

    private static RecoveryFacts.Failure describe(Throwable cause, RecoveryStatus status) {
        LogGap gap = cause instanceof LogException failure ? failure.gap() : null;
        // If the failure names no entries, only a snapshot can be skipped.
        boolean awaitsSnapshot =
                gap == null && status.skippable() && LogKind.of(status.id()) == LogKind.TRANSACTION_BUFFER;
        return new RecoveryFacts.Failure(
                awaitsSnapshot ? Problem.SNAPSHOT_UNAVAILABLE : problem(cause),
                Causes.textWithInnermost(cause).replace("log " + LogKind.managedLedgerOf(status.id()) + ": ", ""),
                gap == null ? null : gap.first().ledgerId(),
                cause instanceof LogUnavailable unavailable
                        ? unavailable.bookies().stream().sorted().toList()
                        : List.of(),
                status.skippable(),
                null,
                TieredStorage.of(cause).orElse(null),
                cause.getCause() instanceof PolicyLookupFailed);
    }

    /** A broker reloads a log that has moved, so the advice for {@code MOVED} does not apply. */
    private static Problem problem(Throwable cause) {
        Problem problem = Problem.of(cause);
        return problem == Problem.MOVED ? Problem.OTHER : problem;
    }
}
