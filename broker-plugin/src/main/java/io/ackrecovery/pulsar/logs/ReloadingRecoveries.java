package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.Recoveries;
import io.ackrecovery.supervisor.RecoverySupervisor.Accepted;
import io.ackrecovery.supervisor.RecoverySupervisor.CommandReply;
import io.ackrecovery.supervisor.RecoverySupervisor.Rejected;
import io.ackrecovery.supervisor.permit.PermitUse;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import io.ackrecovery.supervisor.status.SupervisorStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A broker's recoveries, as the admin API sees them. A stopped recovery cannot continue because its handle has failed, so a retry or skip
 * reloads its topic instead. A transaction buffer can also skip its snapshot, of which the supervisor knows nothing.
 */
public record ReloadingRecoveries(
        Recoveries supervised,
        WorkingLogs working,
        LastSteps lastSteps,
        ActorRef<BrokerLogs.Command> logs,
        Duration answerTimeout)
        implements Recoveries {

    @Override
    public CompletionStage<SupervisorStatus> status(String after, int limit) {
        return supervised
                .status(after, limit)
                .thenApply(page -> working.withAdopted(page, after, limit))
                .thenCompose(page -> Stages.forEach(
                                page.recoveries(), page.recoveries().size(), this::withCommands)
                        .thenApply(recoveries -> new SupervisorStatus(
                                recoveries.stream().map(lastSteps::correct).toList(),
                                page.total(),
                                lastSteps.correct(page.byPhase()),
                                page.outage(),
                                page.permitLimit(),
                                page.permitsInUse(),
                                page.retryPermitLimit(),
                                page.retryPermitsInUse(),
                                page.more())));
    }

    @Override
    public CompletionStage<Optional<PermitUse>> use() {
        return supervised.use();
    }

    @Override
    public CompletionStage<Optional<RecoveryStatus>> find(String log) {
        return supervised
                .find(log)
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedStage(working.findAdopted(log))
                        : withCommands(found.get()).thenApply(Optional::of))
                .thenApply(found -> found.map(lastSteps::correct));
    }

    private CompletionStage<RecoveryStatus> withCommands(RecoveryStatus status) {
        if (status.skippable() || status.lastCause() == null || LogKind.of(status.id()) != LogKind.TRANSACTION_BUFFER) {
            return CompletableFuture.completedStage(withCommands(status, working.gapsOf(status), false));
        }
        return ask(status.id(), BrokerLog.TellAwaitsSnapshot::new)
                .exceptionally(late -> false)
                .thenApply(awaitsSnapshot -> withCommands(status, status.gaps(), awaitsSnapshot));
    }

    /** A reload creates a new target, so it also continues a recovery that the supervisor cannot. */
    static RecoveryStatus withCommands(RecoveryStatus status, List<Gap> gaps, boolean awaitsSnapshot) {
        boolean needsReload = status.phase() == RecoveryPhase.STOPPED && !status.canRetry();
        return new RecoveryStatus(
                status.id(),
                status.phase(),
                status.attempts(),
                status.progress(),
                gaps,
                status.lastCause(),
                status.nextRetryIn(),
                status.timeLeft(),
                status.skippable() || awaitsSnapshot,
                status.skipAllowed(),
                status.waitingFor(),
                status.canRetry() || needsReload,
                status.canSkip() || awaitsSnapshot || (needsReload && status.skippable()));
    }

    @Override
    public CompletionStage<CommandReply> retry(String log) {
        return ask(log, BrokerLog.Retry::new)
                .thenCompose(
                        reply -> reply.map(CompletableFuture::completedStage).orElseGet(() -> supervised.retry(log)));
    }

    @Override
    public CompletionStage<CommandReply> skip(String log, String lastCause) {
        return ask(log, BrokerLog.SkipSnapshot::new)
                .thenCompose(skipped -> skipped ? endBackoff(log) : skipLoss(log, lastCause));
    }

    /** The retry is rejected if an attempt is running, which is just as good. */
    private CompletionStage<CommandReply> endBackoff(String log) {
        return supervised.retry(log).handle((reply, failure) -> new Accepted(log));
    }

    private CompletionStage<CommandReply> skipLoss(String log, String lastCause) {
        return this.<Optional<CommandReply>>ask(log, answer -> new BrokerLog.Skip(lastCause, answer))
                .thenCompose(reply ->
                        reply.map(CompletableFuture::completedStage).orElseGet(() -> supervised.skip(log, lastCause)));
    }

    @Override
    public boolean canClose() {
        return false;
    }

    /** Rejected: closing only the recovery would leave the subscription's clients waiting. */
    @Override
    public CompletionStage<CommandReply> close(String log) {
        return CompletableFuture.completedFuture(
                new Rejected(log, "a broker closes a recovery with its topic; unload the topic instead"));
    }

    private <T> CompletionStage<T> ask(String log, Function<CompletableFuture<T>, BrokerLog.Command> command) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        logs.tell(new BrokerLogs.ToLog(log, command.apply(answer)));
        return answer.orTimeout(answerTimeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
