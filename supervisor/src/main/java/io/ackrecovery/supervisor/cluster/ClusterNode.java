package io.ackrecovery.supervisor.cluster;

import com.typesafe.config.Config;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.policy.Ticker;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * Connects a supervisor to a cluster. The cluster has its own actor system, which is restarted whenever it terminates; the supervisor
 * keeps running without it. Thread-safe; no method blocks.
 */
public final class ClusterNode {
    private final ActorRef<ClusterRestarter.Command> restarter;
    private final AtomicReference<ActorSystem<ClusterGuardian.Ask>> current;
    private final AtomicReference<Function<String, CompletionStage<String>>> requestHandler;
    private final CompletableFuture<Void> left = new CompletableFuture<>();

    private ClusterNode(
            ActorRef<ClusterRestarter.Command> restarter,
            AtomicReference<ActorSystem<ClusterGuardian.Ask>> current,
            AtomicReference<Function<String, CompletionStage<String>>> requestHandler) {
        this.restarter = restarter;
        this.current = current;
        this.requestHandler = requestHandler;
    }

    /**
     * Starts a node, which joins the cluster and applies the governor's leases.
     *
     * @param host the supervisor's actor system; it also runs the actor that restarts the cluster system
     * @param supervisor created with {@link GovernorSettings#fallback} as its limit without a lease
     * @param gauge an observer of the same supervisor
     * @param config for the cluster's actor system: overrides and the {@code reference.conf} of all modules
     * @param ticker the same as the supervisor's
     * @param random used during this call only
     * @throws IllegalStateException naming an optional dependency that is missing
     */
    public static ClusterNode start(
            ActorSystem<?> host,
            ActorRef<RecoverySupervisor.Command> supervisor,
            OutcomeGauge gauge,
            ClusterSettings settings,
            Config config,
            Ticker ticker,
            RandomGenerator random) {
        ClusterLibraries.require(ClusterNode.class.getClassLoader());
        String name = HexFormat.of().toHexDigits(random.nextLong());
        NodeLeases nodeLeases = new NodeLeases(name, settings.governor(), ticker);
        // One per actor system, since they run on different threads.
        RandomGenerator clusterRandom = new SplittableRandom(random.nextLong());
        RandomGenerator restarterRandom = new SplittableRandom(random.nextLong());
        AtomicReference<Function<String, CompletionStage<String>>> requestHandler =
                new AtomicReference<>(question -> CompletableFuture.completedFuture(null));
        LocalNode node = new LocalNode(settings, supervisor, gauge, nodeLeases, ticker, clusterRandom, requestHandler);
        AtomicReference<ActorSystem<ClusterGuardian.Ask>> current = new AtomicReference<>();
        // Not the thread's context class loader: the broker loads this project with a separate class loader.
        ClusterRestarter.Starter starter = restart -> ActorSystem.create(
                ClusterGuardian.create(node),
                ClusterConfig.SYSTEM,
                ActorSystemSetup.create(BootstrapSetup.create(ClusterConfig.of(settings, restart, config))
                        .withClassloader(ClusterNode.class.getClassLoader())));
        ActorRef<ClusterRestarter.Command> restarter = host.systemActorOf(
                ClusterRestarter.create(starter, current, settings, ticker, restarterRandom),
                "cluster-restarter",
                DispatcherSelector.blocking());
        return new ClusterNode(restarter, current, requestHandler);
    }

    /** HOST:PORT of this node; null while it has no cluster system. */
    public String address() {
        return incarnation().map(NodeIncarnation::address).orElse(null);
    }

    /** HOST:PORT of the node that runs the governor; null if unknown. */
    public String governor() {
        ActorSystem<?> system = current.get();
        return system == null ? null : NodeAddress.ofOldest(system);
    }

    /** HOST:PORT of the nodes in this node's cluster, reachable or not; empty while it is in none. */
    public Set<String> members() {
        ActorSystem<?> system = current.get();
        return system == null ? Set.of() : NodeAddress.ofMembers(system);
    }

    /** The current cluster system; empty while there is none. */
    public Optional<NodeIncarnation> incarnation() {
        return Optional.ofNullable(current.get()).map(NodeIncarnation::new);
    }

    /**
     * Joins the cluster through these nodes instead of the configured seed nodes; see {@link NodeIncarnation#join}. No effect while there
     * is no cluster system.
     */
    public void join(List<String> addresses) {
        incarnation().ifPresent(system -> system.join(addresses));
    }

    /**
     * Sends a request to one or all nodes. The embedding program defines its format. The stage completes when all have answered or {@code
     * answer-timeout} has passed; it fails with {@link IllegalStateException} while this node is not in a cluster.
     *
     * @param node address of the node to ask; null for all nodes, including this one
     * @param question at most about 100 KiB
     */
    public CompletionStage<ClusterAnswers> ask(String node, String question) {
        ActorSystem<ClusterGuardian.Ask> system = current.get();
        if (system == null) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("this node is not in a cluster; try again later"));
        }
        CompletableFuture<ClusterAnswers> answer = new CompletableFuture<>();
        system.tell(new ClusterGuardian.Ask(node, question, answer));
        // A callback on the termination itself would keep each answer as long as the system runs. anyOf removes its
        // own.
        CompletableFuture.anyOf(answer, system.getWhenTerminated().toCompletableFuture())
                .whenComplete((first, failure) ->
                        answer.completeExceptionally(new IllegalStateException("this node has left the cluster")));
        return answer;
    }

    /**
     * Sets the handler for requests sent with {@link #ask}.
     *
     * @param answers must not block or throw; may return null as the answer; a failed stage counts as no answer, and so
     *     does an answer above {@link ClusterAnswers#MAX_CHARS}
     */
    public void answer(Function<String, CompletionStage<String>> answers) {
        requestHandler.set(answers);
    }

    /** The cluster's actor system; null while there is none. */
    ActorSystem<?> system() {
        return current.get();
    }

    /**
     * Leaves the cluster gracefully and does not rejoin. The supervisor continues without a lease. Can be called several times.
     */
    public CompletionStage<Void> leave() {
        restarter.tell(new ClusterRestarter.Leave(left));
        return left.copy();
    }
}
