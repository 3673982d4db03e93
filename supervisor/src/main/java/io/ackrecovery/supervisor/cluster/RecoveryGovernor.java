package io.ackrecovery.supervisor.cluster;

import io.ackrecovery.supervisor.policy.Ticker;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leases permits to the nodes of a cluster. A cluster singleton. Its state is not persisted: a new governor rebuilds it from the nodes'
 * reports.
 */
final class RecoveryGovernor extends AbstractBehavior<RecoveryGovernor.Command> {
    private static final Logger log = LoggerFactory.getLogger(RecoveryGovernor.class);

    private final GovernorAccounts accounts;
    private final Ticker ticker;
    private final Cluster cluster;
    private final Map<String, ActorRef<NodeLease>> nodes = new HashMap<>();

    interface Command {}

    private record RoundDue() implements Command {}

    private record MembersChanged() implements Command {}

    private RecoveryGovernor(
            ActorContext<Command> context, GovernorSettings settings, Ticker ticker, RandomGenerator random) {
        super(context);
        this.ticker = ticker;
        this.cluster = Cluster.get(context.getSystem());
        this.accounts = new GovernorAccounts(settings, random.nextLong(), ticker.nanos());
        onMembersChanged();
        cluster.subscriptions()
                .tell(Subscribe.create(
                        context.messageAdapter(ClusterEvent.MemberEvent.class, event -> new MembersChanged()),
                        ClusterEvent.MemberEvent.class));
        log.info("This node is now the recovery governor");
    }

    static Behavior<Command> create(GovernorSettings settings, Ticker ticker, RandomGenerator random) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(new RoundDue(), settings.reportInterval());
            return new RecoveryGovernor(context, settings, ticker, random);
        }));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(ReportMessage.class, this::onReported)
                .onMessage(RoundDue.class, due -> onRoundDue())
                .onMessage(MembersChanged.class, changed -> onMembersChanged())
                .build();
    }

    private Behavior<Command> onReported(ReportMessage message) {
        if (message.report() != null && message.replyTo() != null) {
            nodes.put(message.report().node(), message.replyTo());
            accounts.onReport(message.report(), ticker.nanos());
        }
        return this;
    }

    private Behavior<Command> onRoundDue() {
        accounts.nextLeases(ticker.nanos())
                .forEach(lease -> nodes.get(lease.node()).tell(lease));
        nodes.keySet().retainAll(accounts.nodes());
        return this;
    }

    private Behavior<Command> onMembersChanged() {
        Set<String> addresses = new TreeSet<>();
        for (Member member : cluster.state().getMembers()) {
            addresses.add(NodeAddress.of(member));
        }
        accounts.members(addresses, ticker.nanos());
        return this;
    }
}
