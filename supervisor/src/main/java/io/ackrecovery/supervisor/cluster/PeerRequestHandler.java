package io.ackrecovery.supervisor.cluster;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers {@link PeerRequest}s, including those from this node. */
final class PeerRequestHandler {
    static final ServiceKey<PeerRequest> KEY = ServiceKey.create(PeerRequest.class, "ack-recovery-node");

    private static final Logger LOG = LoggerFactory.getLogger(PeerRequestHandler.class);

    private PeerRequestHandler() {}

    static Behavior<PeerRequest> create(LocalNode node) {
        return Behaviors.setup(context -> {
            String address = NodeAddress.of(Cluster.get(context.getSystem()).selfMember());
            context.getSystem().receptionist().tell(Receptionist.register(KEY, context.getSelf()));
            return Behaviors.receiveMessage(asked -> {
                if (asked.node() == null || asked.node().equals(address)) {
                    node.requestHandler()
                            .get()
                            .apply(asked.question())
                            .thenAccept(answer -> reply(asked.replyTo().unsafeUpcast(), address, answer));
                }
                return Behaviors.same();
            });
        });
    }

    /** Pekko would drop a message that exceeds its frame. */
    private static void reply(ActorRef<Object> collector, String address, String answer) {
        if (answer == null || ClusterAnswers.fitsOneMessage(answer)) {
            collector.tell(new PeerReply(address, answer));
        } else if (answer.length() <= ClusterAnswers.MAX_CHARS) {
            PeerReplyPart.split(address, answer).forEach(collector::tell);
        } else {
            LOG.warn(
                    "Cluster: answer is too large to send: chars={} max={}", answer.length(), ClusterAnswers.MAX_CHARS);
        }
    }
}
