package io.ackrecovery.simulation.world;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.internal.LossCheck;
import io.ackrecovery.log.internal.Priority;
import io.ackrecovery.log.internal.ReadWindows;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.Ticket;
import io.ackrecovery.log.internal.Timing;
import java.time.Duration;
import java.util.HashMap;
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

    /** Completes with {@link SimulatedRead#outcome}. */
    CompletionStage<Reply> send(CallSite site) {
        // Simulated entries have no size, so their number stands for it.
        Priority priority = priorities.computeIfAbsent(site.log(), log -> windows.priority(false, log.size()));
        SimulatedRead read = new SimulatedRead(world, site);
        Ticket ticket = windows.submit(read, priority, true, HEDGE_AFTER);
        latest.put(site.log(), ticket);
        return ticket.done().thenApply(complete -> read.outcome());
    }

    Optional<Ticket> latest(SimulatedLog log) {
        return Optional.ofNullable(latest.get(log));
    }

    /**
     * Looks for evidence against an entry with the product's {@link LossCheck}.
     *
     * @param isUnreadable whether the disks fail at every copy of this entry, and only there
     */
    CompletionStage<Optional<String>> evidence(CallSite site, boolean isUnreadable) {
        LossCheck<String> check = new LossCheck<>(
                bookie -> ask(
                        site,
                        bookie,
                        isUnreadable ? Reply.READ_ERROR : world.bookies().copyOn(bookie, site.from())),
                bookie -> ask(site, bookie, Reply.INTACT));
        return check.of(world.bookies().copiesOf(site.from().ledgerId())).thenCompose(finding -> switch (finding) {
            case READABLE -> CompletableFuture.completedFuture(Optional.empty());
            case LOST -> CompletableFuture.completedFuture(Optional.of("its bookies return another entry"));
            case UNKNOWN -> CompletableFuture.failedFuture(new LogUnavailable("a bookie does not answer", null));
        });
    }

    private CompletableFuture<Reply> ask(CallSite site, String bookie, Reply stored) {
        return world.network().request(site, bookie, 1).thenApply(response -> response.reply(stored));
    }
}
