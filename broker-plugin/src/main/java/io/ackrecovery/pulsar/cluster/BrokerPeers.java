package io.ackrecovery.pulsar.cluster;

import com.typesafe.config.Config;
import io.ackrecovery.admin.ClusterPeers;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.cluster.ClusterAnswers;
import io.ackrecovery.supervisor.cluster.ClusterNode;
import io.ackrecovery.supervisor.cluster.ClusterSettings;
import io.ackrecovery.supervisor.cluster.OutcomeGauge;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pulsar.broker.PulsarService;

/**
 * The nodes of all brokers, as seen from one broker. A live broker that has no node in the cluster is reported as unresponsive, since its
 * recoveries are missing from the result.
 */
public final class BrokerPeers implements ClusterPeers {
    private final ClusterNode node;
    private final ClusterPeers peers;
    private final ClusterRegistry registry;
    private final Duration answerTimeout;
    private final CertificateWatch certificate;
    private final Optional<ActorRef<Discovery.Command>> discovery;

    private BrokerPeers(
            ClusterNode node,
            ClusterRegistry registry,
            ClusterSettings settings,
            Optional<ActorRef<Discovery.Command>> discovery) {
        this.node = node;
        this.peers = ClusterPeers.of(node);
        this.registry = registry;
        this.answerTimeout = settings.answerTimeout();
        this.certificate = new CertificateWatch(settings.tls());
        this.discovery = discovery;
    }

    /**
     * Starts the broker's node. It joins the seed nodes, if any are set, and otherwise finds the other brokers through the metadata store.
     *
     * @param system the actor system of the supervisor, started with {@link io.ackrecovery.supervisor.cluster.GovernorSettings#fallback}
     * @param gauge an observer of the supervisor
     * @param config the configuration of the cluster's actor system
     */
    public static BrokerPeers start(
            PulsarService broker,
            ActorSystem<RecoverySupervisor.Command> system,
            OutcomeGauge gauge,
            ClusterSettings settings,
            DiscoverySettings discovery,
            Config config) {
        SplittableRandom random = new SplittableRandom();
        ActorRef<RecoverySupervisor.Command> supervisor = system;
        ClusterNode node =
                ClusterNode.start(system, supervisor, gauge, settings, config, Ticker.system(), random.split());
        ClusterRegistry registry = new MetadataRegistry(OwnNodes.of(broker), broker.getBrokerId(), random.nextInt());
        if (!settings.seedNodes().isEmpty()) {
            return new BrokerPeers(node, registry, settings, Optional.empty());
        }
        Discovery.Setup setup = new Discovery.Setup(
                registry,
                () -> node.incarnation().map(JoiningNode.OfIncarnation::new),
                new JoinDecider(broker.getBrokerId(), discovery.foundAfter(), random.split()),
                discovery,
                Ticker.system(),
                random.split());
        return new BrokerPeers(
                node,
                registry,
                settings,
                Optional.of(system.systemActorOf(Discovery.create(setup), "discovery", Props.empty())));
    }

    public CertificateWatch certificate() {
        return certificate;
    }

    @Override
    public Optional<Place> place() {
        return peers.place();
    }

    @Override
    public CompletionStage<ClusterAnswers> ask(String addressee, String question) {
        CompletionStage<ClusterAnswers> answers = peers.ask(addressee, question);
        return addressee != null
                ? answers
                : answers.thenCombine(brokersOutside(), (received, brokers) -> {
                    Set<String> silent = new TreeSet<>(received.silent());
                    silent.addAll(brokers);
                    return new ClusterAnswers(received.answers(), silent);
                });
    }

    /**
     * Empty if the metadata store is unavailable. With seed nodes no broker registers, so all others are listed. That
     * errs on the safe side: commands ask only the cluster if no broker is outside.
     */
    private CompletionStage<Set<String>> brokersOutside() {
        return registry.brokersOutside(node.members())
                .toCompletableFuture()
                .copy()
                .completeOnTimeout(Set.of(), answerTimeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(unavailable -> Set.of());
    }

    @Override
    public void answer(Function<String, CompletionStage<String>> answers) {
        peers.answer(answers);
    }

    /**
     * Leaves the cluster and does not join again, see {@link ClusterNode#leave}. The broker's entry in the registry is deleted when its
     * metadata session ends.
     */
    public CompletionStage<Void> leave() {
        discovery.ifPresent(actor -> actor.tell(new Discovery.Stop()));
        return node.leave();
    }
}
