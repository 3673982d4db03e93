package io.ackrecovery.simulation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.simulation.time.NoManifestLoader;
import io.ackrecovery.simulation.world.ActorWorld;
import io.ackrecovery.simulation.world.World;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.RecoveryFactory;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Describes a simulation: how many nodes recover how many logs, with which policy and settings, and which disasters happen.
 * Immutable; the builder methods return a new scenario. Runs of equal scenarios are identical.
 *
 * @param seed determines every order, latency and jitter
 * @param logs number of logs, at least 1
 * @param entries number of entries in each log, at least 1
 * @param ledgers number of ledgers in each log, from 1 to {@code entries}
 * @param nodes number of brokers, at least 1; log n belongs to node n modulo this number
 * @param bookies number of bookies, at least 1; each entry is stored on two of them
 * @param settings HOCON that overrides the {@code reference.conf} of all modules
 * @param until virtual time limit
 * @param skipEvery every n-th log may skip lost data; 0 for none
 * @param ownPolicy replaces the failure policy of {@code policy}
 * @param workload replaces the pending-ack records and their target; see {@link #replaying}
 * @param hasDefaultLimit whether {@code until} is that of {@link #ofSeed} or {@link #outage}, and not the user's choice
 */
public record Scenario(
        long seed,
        Policy policy,
        int logs,
        int entries,
        int ledgers,
        int nodes,
        int bookies,
        Config settings,
        Duration until,
        int skipEvery,
        List<Disaster> disasters,
        Optional<FailurePolicy> ownPolicy,
        Optional<Workload> workload,
        boolean hasDefaultLimit) {

    /** The arguments of {@link #replaying}. */
    public record Workload(BiFunction<Integer, Integer, byte[]> payloads, IntFunction<RecordHandler<?>> handlers) {
        public Workload {
            Objects.requireNonNull(payloads, "payloads");
            Objects.requireNonNull(handlers, "handlers");
        }
    }

    /** The time that {@link #outage} allows for recovery after the outage. */
    public static final Duration RECOVERY_LIMIT = Duration.ofMinutes(20);

    /** When the bookies of {@link #outage} fail: most logs are open by then, and few have been read. */
    public static final Duration OUTAGE_BEGINS = Duration.ofMillis(10);

    private static final String SKIP_LOST_DATA = "ack-recovery.skip-lost-data";
    private static final int BOOKIES = 6;

    /** Each broker limits only its own reads, so enough brokers fill the queue of any bookie. */
    private static final int BROKERS_PER_SURVIVING_BOOKIE = 8;

    private static final int ENTRIES = 100;
    private static final int LEDGERS = 4;
    private static final Duration DEFAULT_LIMIT = Duration.ofHours(1);

    public Scenario {
        Objects.requireNonNull(policy, "policy");
        Objects.requireNonNull(ownPolicy, "ownPolicy");
        if (workload.isPresent() && policy != Policy.SUPERVISED) {
            throw new IllegalArgumentException("a handler of your own needs the policy supervised: " + policy);
        }
        atLeastOne("logs", logs);
        atLeastOne("entries", entries);
        atLeastOne("ledgers", ledgers);
        atLeastOne("nodes", nodes);
        atLeastOne("bookies", bookies);
        if (ledgers > entries) {
            throw new IllegalArgumentException("ledgers must be at most entries = " + entries + ": " + ledgers);
        }
        disasters = List.copyOf(disasters);
        for (Disaster disaster : disasters) {
            requireTargetExists(disaster, logs, nodes, bookies);
        }
    }

    private static void requireTargetExists(Disaster disaster, int logs, int nodes, int bookies) {
        if (disaster instanceof Disaster.OfLog one) {
            require(one.log() >= 0 && one.log() < logs, "there is no log " + one.log(), disaster);
        }
        if (disaster instanceof Disaster.NodeDies dies) {
            require(dies.node() >= 0 && dies.node() < nodes, "there is no node " + dies.node(), disaster);
        }
        if (disaster instanceof Disaster.StuckReadThread stuck) {
            require(stuck.bookie() >= 0 && stuck.bookie() < bookies, "there is no bookie " + stuck.bookie(), disaster);
        }
        if (disaster instanceof Disaster.CorruptCopy) {
            require(bookies > 1, "there is no second bookie for the intact copy", disaster);
        }
        if (disaster instanceof Disaster.BookiesDown down) {
            require(down.first() >= 0 && down.first() < bookies, "there is no bookie " + down.first(), disaster);
            require(
                    down.count() >= 1 && down.count() <= bookies,
                    "there are no " + down.count() + " bookies",
                    disaster);
        }
        if (disaster instanceof Disaster.OperatorCommand operatorCommand) {
            require(
                    operatorCommand.command() != Command.CLOSE_ALL,
                    "CLOSE_ALL cannot be scheduled; every run ends with it",
                    disaster);
        }
    }

    private static void require(boolean condition, String otherwise, Disaster disaster) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise + ": " + disaster);
        }
    }

    /** Ten logs of 100 entries in four ledgers, one node, three bookies, a limit of one hour, and no disasters. */
    public static Scenario ofSeed(long seed) {
        return new Scenario(
                seed,
                Policy.SUPERVISED,
                10,
                ENTRIES,
                LEDGERS,
                1,
                3,
                ConfigFactory.empty(),
                DEFAULT_LIMIT,
                0,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                true);
    }

    /**
     * Half of the bookies fail just after the brokers have started to recover all their logs. Each log has 100 entries in four ledgers with
     * two copies each. Logs with a ledger whose copies are both unavailable cannot be read to their end; the others can. The run ends when
     * all logs are recovered, but no later than {@link #RECOVERY_LIMIT} after the outage. There are six bookies, and one for
     * about every four brokers if that is more.
     */
    public static Scenario outage(long seed, int logs, int brokers, Duration lasts) {
        int surviving = Math.max(BOOKIES / 2, (brokers - 1) / BROKERS_PER_SURVIVING_BOOKIE + 1);
        return ofSeed(seed)
                .logs(logs, ENTRIES, LEDGERS)
                .nodes(brokers)
                .bookies(2 * surviving)
                .until(OUTAGE_BEGINS.plus(lasts).plus(RECOVERY_LIMIT), true)
                .with(new Disaster.BookiesDown(0, surviving, OUTAGE_BEGINS, lasts, false));
    }

    private static void atLeastOne(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " must be at least 1: " + value);
        }
    }

    public Scenario under(Policy other) {
        return new Scenario(
                seed,
                other,
                logs,
                entries,
                ledgers,
                nodes,
                bookies,
                settings,
                until,
                skipEvery,
                disasters,
                ownPolicy,
                workload,
                hasDefaultLimit);
    }

    /** Lets the supervisors use this table. Their verdicts are checked against it. */
    public Scenario failurePolicy(FailurePolicy table) {
        return new Scenario(
                seed,
                policy,
                logs,
                entries,
                ledgers,
                nodes,
                bookies,
                settings,
                until,
                skipEvery,
                disasters,
                Optional.of(table),
                workload,
                hasDefaultLimit);
    }

    public FailurePolicy failurePolicy() {
        return ownPolicy.orElseGet(policy::failurePolicy);
    }

    /**
     * Fills the logs with your records, and replays them into your handlers. A seed repeats its run if both functions and
     * the handlers behave the same each time.
     *
     * <p>Virtual time stands still until the stage of {@link RecordHandler#apply} completes, so {@link
     * RecordHandler#withdraw} is never called. If that takes over 10 s of real time, {@link #run} throws an {@link
     * IllegalStateException}. Failures of decoding and applying get their rule. An exception of another method that
     * crashes the actor violates I8.
     *
     * <p>No handler is called after the scenario has ended, so their state matches {@link SimulationResult#outcomes}.
     *
     * @param payloads takes the numbers of a log and of an entry, both from 0, and returns the bytes of that entry
     * @param handlers takes the number of a log, and returns a handler with an empty state. Called for each recovery:
     *     again after a {@link Disaster.NodeDies}, but not for a restart
     */
    public Scenario replaying(BiFunction<Integer, Integer, byte[]> payloads, IntFunction<RecordHandler<?>> handlers) {
        Optional<Workload> own = Optional.of(new Workload(payloads, handlers));
        return new Scenario(
                seed,
                policy,
                logs,
                entries,
                ledgers,
                nodes,
                bookies,
                settings,
                until,
                skipEvery,
                disasters,
                ownPolicy,
                own,
                hasDefaultLimit);
    }

    public Scenario logs(int count, int entriesEach, int ledgersEach) {
        return new Scenario(
                seed,
                policy,
                count,
                entriesEach,
                ledgersEach,
                nodes,
                bookies,
                settings,
                until,
                skipEvery,
                disasters,
                ownPolicy,
                workload,
                hasDefaultLimit);
    }

    public Scenario nodes(int count) {
        return new Scenario(
                seed,
                policy,
                logs,
                entries,
                ledgers,
                count,
                bookies,
                settings,
                until,
                skipEvery,
                disasters,
                ownPolicy,
                workload,
                hasDefaultLimit);
    }

    public Scenario bookies(int count) {
        return new Scenario(
                seed,
                policy,
                logs,
                entries,
                ledgers,
                nodes,
                count,
                settings,
                until,
                skipEvery,
                disasters,
                ownPolicy,
                workload,
                hasDefaultLimit);
    }

    /** @param hocon overrides the current settings */
    public Scenario settings(String hocon) {
        return settings(ConfigFactory.parseString(hocon));
    }

    public Scenario settings(Config over) {
        return new Scenario(
                seed,
                policy,
                logs,
                entries,
                ledgers,
                nodes,
                bookies,
                over.withFallback(settings),
                until,
                skipEvery,
                disasters,
                ownPolicy,
                workload,
                hasDefaultLimit);
    }

    /** Sets the time limit. Unlike the default, {@link SimulationResult#verify} accepts that it cuts the run short. */
    public Scenario until(Duration end) {
        return until(end, false);
    }

    private Scenario until(Duration end, boolean isDefault) {
        return new Scenario(
                seed, policy, logs, entries, ledgers, nodes, bookies, settings, end, skipEvery, disasters, ownPolicy,
                workload, isDefault);
    }

    /**
     * Lets the rule {@code stopOrSkip()} skip in every n-th log.
     *
     * @param every 1 for all logs, 0 for none
     */
    public Scenario skipping(int every) {
        return new Scenario(
                seed,
                policy,
                logs,
                entries,
                ledgers,
                nodes,
                bookies,
                settings,
                until,
                every,
                disasters,
                ownPolicy,
                workload,
                hasDefaultLimit);
    }

    /** Adds disasters. */
    public Scenario with(Disaster... more) {
        List<Disaster> all = new ArrayList<>(disasters);
        all.addAll(List.of(more));
        return withOnly(all);
    }

    Scenario withOnly(List<Disaster> those) {
        return new Scenario(
                seed,
                policy,
                logs,
                entries,
                ledgers,
                nodes,
                bookies,
                settings,
                until,
                skipEvery,
                those,
                ownPolicy,
                workload,
                hasDefaultLimit);
    }

    public boolean startsLate(int log) {
        return disasters.stream().anyMatch(one -> one instanceof Disaster.StartsLate later && later.log() == log);
    }

    public boolean isSkipAllowed(int log) {
        return (skipEvery > 0 && log % skipEvery == 0)
                || (settings.hasPath(SKIP_LOST_DATA) && SettingsBinder.flag(settings, SKIP_LOST_DATA));
    }

    public Config config() {
        Config reference = ConfigFactory.defaultReference(NoManifestLoader.INSTANCE);
        SettingNames.check(settings, reference);
        return policy.settings().withFallback(settings).withFallback(reference);
    }

    /**
     * Runs the scenario on the calling thread. With the policy {@code supervised}, the run then ends all disasters, checks that every log
     * could be recovered anew, and closes everything. The outcomes and figures are those before that check. The run stops at the first
     * violation of an invariant.
     *
     * @throws IllegalArgumentException naming an invalid setting
     */
    public SimulationResult run() {
        return run(false, true);
    }

    /** Like {@link #run}, but continues after a violation, to measure its cost. */
    public SimulationResult measure() {
        return run(false, false);
    }

    /** Like {@link #run}, with a hash of all events in the result. Equal scenarios have equal hashes in every process. */
    SimulationResult runHashing() {
        return run(true, true);
    }

    /**
     * Runs actors of your own instead of logs, on the calling thread. The seed, failure policy, settings, nodes, skips and time limit
     * apply. No invariant is checked. The actors must use only Pekko's timers and the given clock, and no other thread.
     *
     * @param requests takes the virtual clock, which starts at 0, and returns the request for each id
     * @return the outcome of each id, unless {@link #until} has cut it short
     * @throws AssertionError if an actor throws one, or has no outcome at the default time limit
     * @throws IllegalArgumentException if the scenario has disasters, a workload or another {@link Policy}, which all need logs
     */
    public <R> Map<String, Outcome> runActors(RecoveryFactory<R> factory, Function<Ticker, Map<String, R>> requests) {
        if (!disasters.isEmpty() || workload.isPresent() || policy != Policy.SUPERVISED) {
            throw new IllegalArgumentException(
                    "with, replaying and under apply only to logs; let your actors fail by the clock instead");
        }
        try (ActorWorld world = new ActorWorld(this)) {
            return world.run(factory, requests);
        }
    }

    private SimulationResult run(boolean hashing, boolean stopping) {
        try (World world = new World(this, hashing, stopping)) {
            return world.run();
        }
    }
}
