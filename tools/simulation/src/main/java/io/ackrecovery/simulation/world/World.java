package io.ackrecovery.simulation.world;

import com.typesafe.config.Config;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.simulation.Command;
import io.ackrecovery.simulation.Disaster;
import io.ackrecovery.simulation.Figures;
import io.ackrecovery.simulation.Policy;
import io.ackrecovery.simulation.Scenario;
import io.ackrecovery.simulation.SimulationResult;
import io.ackrecovery.simulation.invariant.Invariants;
import io.ackrecovery.simulation.invariant.PhaseTracker;
import io.ackrecovery.simulation.time.EventLoop;
import io.ackrecovery.simulation.time.VirtualSystem;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A running scenario: nodes, logs, bookies and time. Everything runs on the thread that calls {@link #run()}. */
public final class World implements AutoCloseable {

    private static final Duration HEALED_TIME = Duration.ofHours(1);
    /** Longer than the latest answer to any call. */
    private static final Duration LATE_ANSWERS = Duration.ofMinutes(10);

    private final Scenario scenario;
    private final boolean stopping;
    private final RecoverySettings settings;
    private final EventLoop loop;
    private final Trace trace;
    private final InMemoryLogs logs;
    private final SimulatedBookies bookies;
    private final Network network;
    private final VirtualSystem system;
    private final SimulatedOperator operator = new SimulatedOperator(this);
    private final List<SimulatedLog> written = new ArrayList<>();
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final Map<Integer, Queue<Disaster.Crash>> crashes = new HashMap<>();
    private final FigureCollector figures;
    private final PhaseTracker phases = new PhaseTracker();
    private final OutcomeCollector outcomes = new OutcomeCollector();
    private final ScriptedFailures failures;
    private final UnfiredDisasters unfired;
    private int nodesMade;
    private boolean scenarioEnded;
    private @Nullable RuntimeException aborted;

    /**
     * @param hashing whether to compute a hash of all events
     * @param stopping whether to stop at the first violation of an invariant
     */
    public World(Scenario scenario, boolean hashing, boolean stopping) {
        Config config = scenario.config();
        this.scenario = scenario;
        this.stopping = stopping;
        this.settings = RecoverySettings.create(config);
        this.loop = new EventLoop(scenario.seed());
        this.trace = new Trace(hashing);
        this.logs = new InMemoryLogs(loop);
        this.bookies = new SimulatedBookies(scenario.bookies(), scenario.seed());
        this.unfired = new UnfiredDisasters(scenario.disasters(), loop::nanos);
        this.failures = new ScriptedFailures(unfired);
        this.network = new Network(loop, trace, bookies, settings.store(), failures, unfired);
        this.figures = new FigureCollector(scenario, bookies);
        logs.faults(network);
        for (int i = 0; i < scenario.logs(); i++) {
            written.add(write(i));
        }
        figures.written(written);
        List<Trace.Watcher> watchers = new ArrayList<>(List.of(phases, figures, outcomes));
        watchers.addAll(Invariants.all(this));
        trace.setWatchers(watchers);
        this.system = new VirtualSystem(loop, config);
    }

    private SimulatedLog write(int log) {
        int entries = scenario.entries();
        int ledgers = scenario.ledgers();
        return scenario.workload()
                .map(Scenario.Workload::payloads)
                .map(payloads -> new SimulatedLog(log, entries, ledgers, logs, entry -> payloads.apply(log, entry)))
                .orElseGet(() -> new SimulatedLog(log, entries, ledgers, logs));
    }

    /** Runs the scenario, from the first Recover to the last close. */
    public SimulationResult run() {
        loop.begin();
        for (int i = 0; i < scenario.nodes(); i++) {
            nodes.add(startNode());
        }
        DisasterScript script = new DisasterScript(this, scenario.disasters());
        script.addTargetFaults();
        written.stream().filter(log -> !scenario.startsLate(log.number())).forEach(this::recover);
        script.schedule();
        boolean over = run(scenario.until(), () -> script.isOver() && isFinished());
        Duration ended = Duration.ofNanos(loop.nanos());
        Figures taken = figures.figures();
        Map<Integer, Outcome> reached = outcomes.outcomes();
        Map<Class<?>, Integer> decided = outcomes.decisions();
        List<Disaster> missed = unfired.list();
        if (scenario.policy() == Policy.SUPERVISED && !isBroken()) {
            new HealAndClose(this).run();
        }
        return new SimulationResult(
                scenario,
                trace.breach(),
                trace.broken(),
                taken,
                over,
                ended,
                loop.steps(),
                trace.events(),
                trace.hash(),
                reached,
                decided,
                missed,
                outcomes.failedAssertions());
    }

    void recover(SimulatedLog log) {
        operator.command(Command.RECOVER, nodeOf(log), log, scenario.isSkipAllowed(log.number()));
    }

    /** Runs until the condition holds, the time limit is reached or an invariant is violated. Returns whether the condition holds. */
    public boolean run(Duration limit, BooleanSupplier over) {
        return loop.run(limit, over, this::mayGoOn);
    }

    private boolean mayGoOn() {
        if (aborted != null) {
            throw aborted;
        }
        return !isBroken();
    }

    /** Makes the run throw this after the current task. For callers inside an actor, which would catch it. */
    void abort(RuntimeException reason) {
        aborted = reason;
    }

    private boolean isBroken() {
        return stopping && trace.breach() != null;
    }

    private SimulatedNode startNode() {
        SimulatedNode node = new SimulatedNode(nodesMade++, this);
        node.start();
        return node;
    }

    /** Kills a node. A new node recovers its logs after this time. */
    void replaceNode(int slot, Duration after) {
        SimulatedNode dead = nodes.get(slot);
        dead.die();
        written.stream().filter(log -> nodeOf(log) == dead).forEach(log -> outcomes.forget(log.number()));
        SimulatedNode next = startNode();
        nodes.set(slot, next);
        phases.nodeReplaced();
        loop.after(after.toNanos(), () -> {
            phases.nodeStarted();
            written.stream()
                    .filter(log -> nodeOf(log) == next && operator.hasRequested(log))
                    .forEach(this::recover);
        });
    }

    boolean isFinished() {
        return phases.isFinished() && operator.hasNoOpenCommands();
    }

    Duration healedLimit() {
        return now().plus(HEALED_TIME);
    }

    Duration lateAnswerLimit() {
        return now().plus(LATE_ANSWERS);
    }

    private Duration now() {
        return Duration.ofNanos(loop.nanos());
    }

    void at(Duration moment, Runnable action) {
        loop.after(moment.toNanos() - loop.nanos(), action);
    }

    void after(long seconds, Runnable action) {
        loop.after(TimeUnit.SECONDS.toNanos(seconds), action);
    }

    void addCrash(Disaster.Crash crash) {
        crashes.computeIfAbsent(crash.log(), none -> new ArrayDeque<>()).add(crash);
    }

    Disaster.Crash takeCrash(int log) {
        return crashes.containsKey(log) ? crashes.get(log).poll() : null;
    }

    /** Ends all disasters. */
    void heal() {
        scenarioEnded = true;
        failures.heal();
        crashes.clear();
        operator.heal();
        network.heal();
        written.forEach(log -> logs.repair(log.name()));
    }

    /** Whether the scenario has ended, and only the final checks or the shutdown remain. */
    boolean hasEnded() {
        return scenarioEnded;
    }

    ScriptedFailures failures() {
        return failures;
    }

    UnfiredDisasters unfired() {
        return unfired;
    }

    OutcomeCollector outcomes() {
        return outcomes;
    }

    public Scenario scenario() {
        return scenario;
    }

    public RecoverySettings settings() {
        return settings;
    }

    EventLoop loop() {
        return loop;
    }

    public Trace trace() {
        return trace;
    }

    public InMemoryLogs logs() {
        return logs;
    }

    SimulatedBookies bookies() {
        return bookies;
    }

    Network network() {
        return network;
    }

    VirtualSystem system() {
        return system;
    }

    SimulatedOperator operator() {
        return operator;
    }

    public PhaseTracker phases() {
        return phases;
    }

    public List<SimulatedNode> nodes() {
        return nodes;
    }

    List<SimulatedLog> written() {
        return written;
    }

    public SimulatedLog log(int number) {
        return written.get(number);
    }

    SimulatedNode nodeOf(SimulatedLog log) {
        return nodes.get(log.number() % nodes.size());
    }

    @Override
    public void close() {
        scenarioEnded = true;
        system.close();
        loop.close();
    }
}
