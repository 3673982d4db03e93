package io.ackrecovery.simulation.world;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.simulation.Disaster;
import io.ackrecovery.simulation.Policy;
import io.ackrecovery.supervisor.RecoverySupervisor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Schedules the disasters of a scenario. */
final class DisasterScript {

    /** The time between the death of a node and the takeover of its logs. */
    private static final Duration TAKEOVER = Duration.ofSeconds(12);

    private final World world;
    private final List<Disaster> disasters;
    private final long lastMoment;

    /** Those that have begun and not ended, of the kinds that last. A resource follows the worst that is on it. */
    private final List<Disaster> active = new ArrayList<>();

    private int pending;

    DisasterScript(World world, List<Disaster> disasters) {
        this.world = world;
        this.disasters = disasters;
        this.lastMoment = disasters.stream()
                .map(Disaster::until)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO)
                .toNanos();
    }

    /** Call this before the first Recover, because a target gets its fault when it is created. */
    void addTargetFaults() {
        for (Disaster disaster : disasters) {
            if (disaster instanceof Disaster.BadTarget bad) {
                world.operator().addTargetFault(bad);
            }
        }
    }

    void schedule() {
        disasters.stream()
                .filter(disaster -> !(disaster instanceof Disaster.BadTarget))
                .forEach(this::schedule);
    }

    /** Whether all disasters have happened and ended. */
    boolean isOver() {
        return pending == 0 && world.loop().nanos() >= lastMoment;
    }

    private void schedule(Disaster disaster) {
        if (disaster instanceof Disaster.BadCall bad) {
            world.network().script(bad);
        } else if (disaster instanceof Disaster.Throws fault) {
            world.failures().add(fault);
        } else if (disaster instanceof Disaster.Crash crash) {
            world.addCrash(crash);
        } else if (disaster instanceof Disaster.OperatorCommand operatorCommand) {
            schedule(operatorCommand.at(), () -> send(operatorCommand));
        } else if (disaster instanceof Disaster.StartsLate late) {
            world.at(late.at(), () -> {
                world.unfired().onFired(late);
                world.recover(world.log(late.log()));
            });
        } else {
            schedule(disaster.at(), () -> begin(disaster));
        }
    }

    /** Counts scheduled events, because events for the current time may not have run yet. */
    private void schedule(Duration at, Runnable event) {
        pending++;
        world.at(at, () -> {
            pending--;
            event.run();
        });
    }

    private void send(Disaster.OperatorCommand operatorCommand) {
        SimulatedLog log = world.log(operatorCommand.log());
        boolean skip = world.scenario().isSkipAllowed(operatorCommand.log());
        world.unfired().onFired(operatorCommand);
        world.operator().command(operatorCommand.command(), world.nodeOf(log), log, skip);
    }

    private void begin(Disaster disaster) {
        if (world.hasEnded()) {
            return;
        }
        int log = disaster instanceof Disaster.OfLog one ? one.log() : Event.NONE;
        world.trace().add(new Event.DisasterBegan(world.loop().nanos(), Event.NONE, log, disaster));
        world.unfired().onBegan(disaster);
        if (disaster instanceof Disaster.CorruptCopy corrupt) {
            world.bookies().corruptFirstCopy(world.log(corrupt.log()).at(corrupt.where()));
        } else if (disaster instanceof Disaster.Fenced fenced) {
            world.logs().fence(world.log(fenced.log()).name());
        } else if (disaster instanceof Disaster.NodeDies dies) {
            world.unfired().onFired(dies);
            world.replaceNode(dies.node(), TAKEOVER);
        } else {
            active.add(disaster);
            updateResourceOf(disaster);
            if (!(disaster instanceof Disaster.Damage damage && damage.lasts() == null)) {
                world.at(disaster.until(), () -> end(disaster));
            }
        }
    }

    private void end(Disaster disaster) {
        if (world.hasEnded()) {
            return;
        }
        active.remove(disaster);
        updateResourceOf(disaster);
        if (disaster instanceof Disaster.BookiesDown down) {
            IntStream.range(down.first(), down.first() + down.count())
                    .mapToObj(world.bookies()::name)
                    .filter(world.bookies()::isUp)
                    .forEach(bookie -> reportReturn(Set.of(bookie)));
        } else if (disaster instanceof Disaster.MetadataLost && !isMetadataLost()) {
            reportReturn(Set.of());
        }
    }

    private void updateResourceOf(Disaster changed) {
        SimulatedBookies bookies = world.bookies();
        Network network = world.network();
        if (changed instanceof Disaster.BookiesDown) {
            bookies.setDown(active(Disaster.BookiesDown.class).toList());
        } else if (changed instanceof Disaster.BusyBookies) {
            bookies.setRate(active(Disaster.BusyBookies.class)
                    .mapToInt(Disaster.BusyBookies::readsPerSecond)
                    .min()
                    .orElse(SimulatedBookies.FULL_RATE));
        } else if (changed instanceof Disaster.StuckReadThread) {
            bookies.setStuck(active(Disaster.StuckReadThread.class).toList());
        } else if (changed instanceof Disaster.MetadataLost) {
            network.metadataLost(isMetadataLost());
        } else if (changed instanceof Disaster.Slowness) {
            network.slowDown(active(Disaster.Slowness.class)
                    .mapToInt(Disaster.Slowness::factor)
                    .max()
                    .orElse(1));
        } else if (changed instanceof Disaster.Hangs hangs) {
            active(Disaster.Hangs.class)
                    .filter(other -> other.log() == hangs.log())
                    .map(Disaster.Hangs::each)
                    .max(Comparator.naturalOrder())
                    .ifPresentOrElse(each -> network.hang(hangs.log(), each), () -> network.stopHanging(hangs.log()));
        } else if (changed instanceof Disaster.Damage damage) {
            world.logs().repair(world.log(damage.log()).name());
            active(Disaster.Damage.class)
                    .filter(other -> other.log() == damage.log())
                    .forEach(this::damage);
        }
    }

    private boolean isMetadataLost() {
        return active(Disaster.MetadataLost.class).findAny().isPresent();
    }

    private <D extends Disaster> Stream<D> active(Class<D> kind) {
        return active.stream().filter(kind::isInstance).map(kind::cast);
    }

    /** What the plug-in does when a bookie responds again, or the metadata session returns. */
    private void reportReturn(Set<String> storage) {
        if (world.scenario().policy() == Policy.SUPERVISED) {
            world.nodes().forEach(node -> node.tell(new RecoverySupervisor.StorageReturned(storage)));
        }
    }

    private void damage(Disaster.Damage damage) {
        SimulatedLog log = world.log(damage.log());
        InMemoryLogs logs = world.logs();
        LogPosition position = log.at(damage.where());
        if (!logs.ledgers(log.name()).contains(position.ledgerId())) {
            return;
        }
        log.onDamaged(position, damage.kind() == Disaster.DamageKind.LOST_LEDGER);
        switch (damage.kind()) {
            case LOST_ENTRY -> logs.loseEntry(log.name(), position);
            case LOST_LEDGER -> logs.deleteLedger(log.name(), position.ledgerId());
            case CORRUPT_ENTRY -> logs.corruptEntry(log.name(), position);
            case TRUNCATED_ENTRY -> log.truncate(position, logs);
            case UNREADABLE_ENTRY -> logs.makeUnreadable(log.name(), position);
        }
    }
}
