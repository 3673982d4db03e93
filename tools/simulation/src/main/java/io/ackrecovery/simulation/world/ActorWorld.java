package io.ackrecovery.simulation.world;

import com.typesafe.config.Config;
import io.ackrecovery.simulation.Scenario;
import io.ackrecovery.simulation.time.EventLoop;
import io.ackrecovery.simulation.time.VirtualSystem;
import io.ackrecovery.supervisor.RecoveryFactory;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.SupervisorSettings;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Runs a program's own actors under supervisors, in virtual time; see {@link Scenario#runActors}. */
public final class ActorWorld implements AutoCloseable {
    private final Scenario scenario;
    private final SupervisorSettings settings;
    private final EventLoop loop;
    private final VirtualSystem system;
    private final Map<String, Outcome> outcomes = new TreeMap<>();
    private @Nullable AssertionError failedAssertion;

    public ActorWorld(Scenario scenario) {
        Config config = scenario.config();
        this.scenario = scenario;
        this.settings = SupervisorSettings.create(config);
        this.loop = new EventLoop(scenario.seed());
        this.system = new VirtualSystem(loop, config);
    }

    public <R> Map<String, Outcome> run(RecoveryFactory<R> factory, Function<Ticker, Map<String, R>> requests) {
        loop.begin();
        // Sorted, because the order of Map.of differs from one process to the next.
        List<Map.Entry<String, R>> all = List.copyOf(new TreeMap<>(requests.apply(loop::nanos)).entrySet());
        system.<Outcome>inbox(outcome -> outcomes.put(outcome.id(), outcome), replyTo -> {
            for (int node = 0; node < scenario.nodes(); node++) {
                startNode(node, factory, all, replyTo);
            }
        });
        boolean finished = loop.run(scenario.until(), () -> outcomes.size() == all.size(), this::requireAssertions);
        if (!finished && scenario.hasDefaultLimit()) {
            throw new AssertionError(
                    "the default time limit of %s ended the run with seed %d. Set a limit with until(...), or let these end sooner: %s"
                            .formatted(scenario.until(), scenario.seed(), firstWithoutOutcome(all)));
        }
        return new TreeMap<>(outcomes);
    }

    private <R> void startNode(
            int node, RecoveryFactory<R> factory, List<Map.Entry<String, R>> all, ActorRef<Outcome> replyTo) {
        system.spawn(
                RecoverySupervisor.create(
                        factory,
                        scenario.failurePolicy(),
                        settings,
                        new FailedAssertions(),
                        loop::nanos,
                        new SplittableRandom(scenario.seed() * 31 + node)),
                "node-" + node,
                supervisor -> {
                    for (int i = node; i < all.size(); i += scenario.nodes()) {
                        Map.Entry<String, R> job = all.get(i);
                        supervisor.tell(
                                new Recover<>(job.getKey(), job.getValue(), scenario.isSkipAllowed(i), replyTo));
                    }
                });
    }

    private boolean requireAssertions() {
        if (failedAssertion != null) {
            throw failedAssertion;
        }
        return true;
    }

    private <R> List<String> firstWithoutOutcome(List<Map.Entry<String, R>> all) {
        return all.stream()
                .map(Map.Entry::getKey)
                .filter(id -> !outcomes.containsKey(id))
                .limit(10)
                .toList();
    }

    @Override
    public void close() {
        system.close();
        loop.close();
    }

    /** A restart would hide them. */
    private final class FailedAssertions implements RecoveryObserver {
        @Override
        public void attemptFailed(String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
            OutcomeCollector.assertionIn(cause)
                    .ifPresent(error -> failedAssertion = new AssertionError(
                            "the actor of '%s' failed with seed %d: %s".formatted(id, scenario.seed(), error), error));
        }
    }
}
