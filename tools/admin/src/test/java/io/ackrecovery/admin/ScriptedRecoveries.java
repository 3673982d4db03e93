package io.ackrecovery.admin;

import io.ackrecovery.supervisor.Recoveries;
import io.ackrecovery.supervisor.RecoverySupervisor.Accepted;
import io.ackrecovery.supervisor.RecoverySupervisor.CommandReply;
import io.ackrecovery.supervisor.RecoverySupervisor.Rejected;
import io.ackrecovery.supervisor.permit.PermitUse;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.OutageState;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import io.ackrecovery.supervisor.status.SupervisorStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** In-memory recoveries. Answers immediately unless {@code silent} or {@code failure} is set. */
public final class ScriptedRecoveries implements Recoveries {
    public static final String CAUSE = "LedgerLost: ledger 5 is gone";

    public final Queue<String> commands = new ConcurrentLinkedQueue<>();
    public final Queue<String> pages = new ConcurrentLinkedQueue<>();
    public volatile RuntimeException failure;
    public volatile boolean silent;

    /** While {@code silent}, the answers wait for this. */
    public final CompletableFuture<Void> speaks = new CompletableFuture<>();

    public int pageSize = 1000;

    /** If set, these act like a broker's recoveries, and a retry closes those that match. */
    public Predicate<String> reloaded;

    private final TreeMap<String, RecoveryStatus> recoveries = new TreeMap<>();

    public ScriptedRecoveries add(String id, RecoveryPhase phase) {
        return add(id, phase, phase == RecoveryPhase.STOPPED ? CAUSE : null);
    }

    public ScriptedRecoveries add(String id, RecoveryPhase phase, String lastCause) {
        recoveries.put(
                id,
                new RecoveryStatus(
                        id,
                        phase,
                        2,
                        new Progress(20, 10, 100),
                        List.of(new Gap("ledger 3", 7), new Gap("ledger 4", Gap.UNKNOWN)),
                        lastCause,
                        phase == RecoveryPhase.BACKING_OFF ? Duration.ofMillis(1500) : null,
                        phase == RecoveryPhase.RECOVERING ? Duration.ofMinutes(3) : null,
                        lastCause != null,
                        false));
        return this;
    }

    @Override
    public CompletionStage<SupervisorStatus> status(String after, int limit) {
        pages.add("status " + after + " " + limit);
        List<RecoveryStatus> rest = List.copyOf(recoveries.tailMap(after, false).values());
        List<RecoveryStatus> page = rest.subList(0, Math.min(Math.min(limit, pageSize), rest.size()));
        Map<RecoveryPhase, Integer> byPhase =
                recoveries.values().stream().collect(Collectors.toMap(RecoveryStatus::phase, one -> 1, Integer::sum));
        return answer(new SupervisorStatus(
                page, recoveries.size(), byPhase, OutageState.HALF_OPEN, 32, 3, 4, 1, page.size() < rest.size()));
    }

    @Override
    public CompletionStage<Optional<PermitUse>> use() {
        return answer(Optional.of(new PermitUse(3, 0, 7, 0, 0, 0)));
    }

    @Override
    public CompletionStage<Optional<RecoveryStatus>> find(String id) {
        return answer(Optional.ofNullable(recoveries.get(id)));
    }

    @Override
    public CompletionStage<CommandReply> retry(String id) {
        commands.add("retry " + id);
        boolean isStopped = recoveries.get(id).phase() == RecoveryPhase.STOPPED;
        if (reloaded != null) {
            recoveries.keySet().removeIf(reloaded);
        }
        return answer(isStopped ? new Accepted(id) : new Rejected(id, "not stopped"));
    }

    @Override
    public boolean canClose() {
        return reloaded == null;
    }

    @Override
    public CompletionStage<CommandReply> skip(String id, String lastCause) {
        commands.add("skip " + id + " " + lastCause);
        return answer(
                lastCause.equals(recoveries.get(id).lastCause()) ? new Accepted(id) : new Rejected(id, "but " + CAUSE));
    }

    @Override
    public CompletionStage<CommandReply> close(String id) {
        commands.add("close " + id);
        return answer(new Accepted(id));
    }

    private <T> CompletionStage<T> answer(T value) {
        if (failure != null) {
            return CompletableFuture.failedStage(failure);
        }
        return silent ? speaks.thenApply(none -> value) : CompletableFuture.completedStage(value);
    }
}
