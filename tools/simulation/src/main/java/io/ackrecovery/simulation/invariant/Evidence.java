package io.ackrecovery.simulation.invariant;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.simulation.Command;
import io.ackrecovery.simulation.world.Event;
import io.ackrecovery.simulation.world.SimulatedLog;
import io.ackrecovery.simulation.world.Trace;
import io.ackrecovery.simulation.world.World;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Verdict;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * I14: no recovery skips an entry that has an intact copy, or stops because it takes such entries for lost. Only an
 * operator, or a rule of the user for that case, may give up a ledger that stays unavailable.
 */
final class Evidence implements Trace.Watcher {
    private final World world;
    private final Set<Long> offeredLedgers = new HashSet<>();
    private final Set<Integer> logsThatMayGiveUp = new HashSet<>();

    Evidence(World world) {
        this.world = world;
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Commanded commanded && commanded.command() == Command.SKIP) {
            logsThatMayGiveUp.add(commanded.log());
        } else if (event instanceof Event.AttemptFailed failed) {
            onFailed(failed, world.log(failed.log()));
        } else if (event instanceof Event.GapSkipped skipped) {
            SimulatedLog log = world.log(skipped.log());
            GapText.entriesOf(skipped.gap(), log).stream()
                    .filter(entry -> log.isIntact(entry) && !isGivenUp(log, entry))
                    .findFirst()
                    .ifPresent(entry -> broken(log, "skipped the intact entry " + log.position(entry)));
        }
    }

    private void onFailed(Event.AttemptFailed failed, SimulatedLog log) {
        if (failed.cause() instanceof LogUnavailable unavailable && unavailable.gap() != null) {
            offeredLedgers.add(unavailable.gap().first().ledgerId());
            if (world.scenario().failurePolicy().ruleFor(unavailable).kind() != Rule.Kind.RESTART) {
                logsThatMayGiveUp.add(log.number());
            }
        } else if (failed.cause() instanceof LogLoss loss
                && failed.verdict() instanceof Verdict.Stop
                && loss.gap() != null
                && isIntact(loss.gap(), log)) {
            broken(log, "stopped at intact data: " + loss.gap());
        }
    }

    private static boolean isIntact(LogGap gap, SimulatedLog log) {
        return IntStream.range(log.firstAtOrAfter(gap.first()), log.firstAtOrAfter(gap.resumeAt()))
                .allMatch(log::isIntact);
    }

    private boolean isGivenUp(SimulatedLog log, int entry) {
        return logsThatMayGiveUp.contains(log.number())
                && offeredLedgers.contains(log.position(entry).ledgerId());
    }

    private void broken(SimulatedLog log, String what) {
        world.trace().broken("I14", log.name() + ": " + what);
    }
}
