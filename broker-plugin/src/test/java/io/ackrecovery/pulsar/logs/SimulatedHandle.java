package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.FoldingTarget;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.PendingAckRecovery;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;

/**
 * Behaves like Pulsar's pending-ack handle: retries 100 ms after a transient failure, even after it was closed.
 */
final class SimulatedHandle {

    enum State {
        LOADING,
        READY,
        FAILED
    }

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final SimulatedSubscription subscription;
    private final SimulatedBroker broker;
    private final InMemoryLogs logs;
    private Load load;
    private State state = State.LOADING;
    private boolean closing;
    private boolean closed;

    SimulatedHandle(SimulatedSubscription subscription, SimulatedBroker broker, InMemoryLogs logs) {
        this.subscription = subscription;
        this.broker = broker;
        this.logs = logs;
    }

    State state() {
        return state;
    }

    /** Whether it is ready or closed. */
    boolean isSettled() {
        return closing || state == State.READY;
    }

    SimulatedBroker broker() {
        return broker;
    }

    void load() {
        state = State.LOADING;
        load = new Load();
        broker.tell(new BrokerLogs.Load(subscription.log(), load));
    }

    /** After {@code then} has run, another broker may open the log. */
    void close(Runnable then) {
        closing = true;
        CompletableFuture<Void> unloaded = new CompletableFuture<>();
        broker.tell(new BrokerLogs.ToLog(subscription.log(), new BrokerLog.Unload(load, unloaded)));
        unloaded.thenRun(() -> {
            closed = true;
            then.run();
        });
    }

    private final class Load implements LoadRequest {
        private final FoldingTarget target = new FoldingTarget();
        private boolean hasStore;
        private boolean hasRequested;
        private boolean answered;
        private final OwnerCalls calls =
                new OwnerCalls(subscription.log(), broker.world().executor());

        @Override
        public OwnerCalls calls() {
            return calls;
        }

        @Override
        public Optional<Exception> closedReason() {
            return closing || isReplaced() ? Optional.of(new ServiceUnitNotReadyException("closed")) : Optional.empty();
        }

        @Override
        public boolean isReplaced() {
            return subscription.current() != SimulatedHandle.this;
        }

        @Override
        public CompletionStage<Optional<LogOpener>> prepare() {
            return subscription.later(Optional.of(abandoned -> {
                long called = broker.world().nanos();
                return logs.open(subscription.log(), abandoned).thenApply(log -> {
                    // A close waits at most this long for a pending open.
                    boolean hung = broker.world().nanos() - called >= CLOSE_TIMEOUT.toNanos();
                    subscription.require(!closed || hung, "the log was opened after its close had completed");
                    subscription.opened(log);
                    return new Opened(log, this);
                });
            }));
        }

        @Override
        public CompletionStage<Void> confirmOwner() {
            return subscription
                    .later(null)
                    .thenCompose(none -> closedReason()
                            .<CompletionStage<Void>>map(CompletableFuture::failedStage)
                            .orElseGet(() -> CompletableFuture.completedStage(null)));
        }

        @Override
        public LogRecovery recovery(ApprovedGaps approved) {
            return new PendingAckRecovery(subscription.log(), target, approved);
        }

        @Override
        public boolean isUntouched() {
            return target.entriesApplied() == 0;
        }

        @Override
        public void useStockStore() {
            throw new AssertionError("the log is in BookKeeper");
        }

        @Override
        public void recovered() {
            answer();
            subscription.require(
                    target.entriesApplied() == subscription.entries(),
                    "ready after " + target.entriesApplied() + " of " + subscription.entries() + " entries");
            state = State.READY;
        }

        @Override
        public void stopped(Throwable cause) {
            subscription.require(false, "stopped, although all faults are transient: " + cause);
        }

        @Override
        public void failed(Throwable failure) {
            if (hasStore && !hasRequested) {
                // The handle already has its store; its request for a replay will fail.
                return;
            }
            answer();
            state = State.FAILED;
            if (HandleExceptions.isRetried(failure)) {
                subscription.require(target.entriesApplied() == 0, "retries although entries were applied");
                subscription.after(Duration.ofMillis(100), SimulatedHandle.this::load);
            }
        }

        /** A real handle does this when it receives its store. */
        private void requestReplay() {
            hasStore = true;
            subscription.after(Duration.ofMillis(1), () -> {
                hasRequested = true;
                broker.tell(new BrokerLogs.ToLog(subscription.log(), new BrokerLog.ReplayRequested(this)));
            });
        }

        private boolean isFenced(PendingAckLog log) {
            return !subscription.isLastOpened(log);
        }

        private void answer() {
            subscription.require(!answered, "answered twice");
            answered = true;
        }

        @Override
        public void reload() {
            subscription.reload(SimulatedHandle.this);
        }
    }

    private record Opened(PendingAckLog log, Load load) implements LoadRequest.OpenLog {

        @Override
        public void provideStore() {
            load.requestReplay();
        }

        @Override
        public boolean isSameAs(LoadRequest.OpenLog other) {
            return equals(other);
        }

        @Override
        public CompletionStage<PendingAckLog> read(Set<Long> abandoned) {
            return CompletableFuture.completedFuture(new Read(log));
        }

        @Override
        public boolean isFenced() {
            return load.isFenced(log);
        }

        @Override
        public CompletionStage<Void> close() {
            return log.close();
        }
    }

    /** Closing this leaves the log open for the handle's store. */
    private static final class Read extends ForwardingLog {

        Read(PendingAckLog log) {
            super(log);
        }

        @Override
        public CompletionStage<Void> close() {
            return CompletableFuture.completedFuture(null);
        }
    }
}
