package io.ackrecovery.simulation.world;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.ReadState;
import io.ackrecovery.log.internal.Ticket;
import io.ackrecovery.log.memory.Call;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The logs as seen by one node: calls go through the {@link Network} and are never answered after the node has died. */
final class NodeLogs implements PendingAckLogs {

    private final SimulatedNode node;
    private final World world;
    private int open;

    NodeLogs(SimulatedNode node, World world) {
        this.node = node;
        this.world = world;
    }

    /** Number of open logs. */
    int openHandles() {
        return open;
    }

    @Override
    public CompletionStage<PendingAckLog> open(String name, Set<Long> abandoned) {
        SimulatedLog log = world.log(SimulatedLog.numberOf(name));
        return call(CallSite.of(node, log, Call.OPEN), () -> world.logs().open(name, abandoned))
                .thenApply(opened -> {
                    open++;
                    return new NodeLog(log, opened);
                });
    }

    private <T> CompletionStage<T> call(CallSite site, Supplier<CompletionStage<T>> call) {
        return node.isAlive() ? world.network().call(site, call) : new CompletableFuture<>();
    }

    /** A simulated log has one read at a time, which reaches the windows through the network. */
    private final class InWindows implements ReadState {

        private final SimulatedLog log;

        InWindows(SimulatedLog log) {
            this.log = log;
        }

        @Override
        public boolean isQueued() {
            return node.reads().latest(log).filter(Ticket::isQueued).isPresent();
        }

        @Override
        public boolean isHeldBack() {
            return node.reads().latest(log).filter(Ticket::isHeldBack).isPresent();
        }

        @Override
        public Optional<String> awaitedStorage() {
            return node.reads().latest(log).flatMap(Ticket::bookie);
        }
    }

    private final class NodeLog extends ForwardingLog {

        private final SimulatedLog simulated;
        private boolean closed;

        NodeLog(SimulatedLog simulated, PendingAckLog opened) {
            super(opened);
            this.simulated = simulated;
        }

        @Override
        public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
            int entries = Math.min(maxEntries, node.reads().begin(simulated, from));
            CallSite site = new CallSite(node, simulated, Call.READ, from, entries);
            return LogRead.of(call(site, () -> log.read(from, entries, maxBytes)), new InWindows(simulated));
        }

        @Override
        public CompletionStage<Void> confirmOwned() {
            return call(CallSite.of(node, simulated, Call.CONFIRM), log::confirmOwned);
        }

        @Override
        public CompletionStage<Optional<String>> evidenceAgainst(LogPosition position) {
            CallSite site = new CallSite(node, simulated, Call.EVIDENCE, position, 1);
            return call(
                    site,
                    () -> log.evidenceAgainst(position)
                            .thenCompose(unreadable -> node.reads().evidence(site, unreadable.isPresent())));
        }

        @Override
        public CompletionStage<Void> approve(ApprovedGaps gaps) {
            return call(CallSite.of(node, simulated, Call.APPROVE), () -> log.approve(gaps));
        }

        @Override
        public CompletionStage<Void> trim(LogPosition upTo) {
            return call(new CallSite(node, simulated, Call.TRIM, upTo, 0), () -> log.trim(upTo));
        }

        @Override
        public CompletionStage<Void> close() {
            if (!closed) {
                closed = true;
                open--;
            }
            return call(CallSite.of(node, simulated, Call.CLOSE), log::close);
        }
    }
}
