package io.ackrecovery.simulation.world;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.Priority;
import io.ackrecovery.log.internal.Read;
import io.ackrecovery.log.internal.ReadWindows;
import io.ackrecovery.log.internal.Ticket;
import io.ackrecovery.log.internal.Timing;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Takes the reads of one node through the product's {@link ReadWindows} to the queues of the simulated bookies. */
final class NodeReads implements Timing {
    private static final Duration HEDGE_AFTER = Duration.ofMillis(500);

    private final World world;
    private final ReadWindows windows;
    private final Map<SimulatedLog, Priority> priorities = new HashMap<>();
    private final Map<SimulatedLog, Ticket> latest = new HashMap<>();

    NodeReads(World world) {
        this.world = world;
        windows = new ReadWindows(this);
    }

    @Override
    public long nanos() {
        return world.loop().nanos();
    }

    @Override
    public void after(long nanos, Runnable task) {
        world.loop().after(nanos, task);
    }

    /** Called before each read of the log. Returns how many entries it may have. */
    int begin(SimulatedLog log, LogPosition from) {
        latest.remove(log);
        return windows.entriesPerRead(world.bookies().copiesOf(from.ledgerId()));
    }

    /** Completes with whether a copy has served the read. */
    CompletionStage<Boolean> send(CallSite site) {
        Priority priority = priorities.computeIfAbsent(site.log(), log -> windows.priority(false, log.size()));
        Ticket ticket = windows.submit(new SimulatedRead(site), priority, true, HEDGE_AFTER);
        latest.put(site.log(), ticket);
        return ticket.done();
    }

    Optional<Ticket> latest(SimulatedLog log) {
        return Optional.ofNullable(latest.get(log));
    }

    private final class SimulatedRead implements Read {
        private final CallSite site;

        SimulatedRead(CallSite site) {
            this.site = site;
        }

        @Override
        public List<String> copies() {
            return world.bookies().copiesOf(site.from().ledgerId());
        }

        @Override
        public Request requestTo(String copy) {
            int entries = site.log().inLedgerFrom(site.from(), site.asked());
            return new Request(entries, 0, entries, onResponse -> {
                CompletableFuture<Result> answer = new CompletableFuture<>();
                world.network().request(site, copy, entries, answer::complete);
                return answer;
            });
        }
    }
}
