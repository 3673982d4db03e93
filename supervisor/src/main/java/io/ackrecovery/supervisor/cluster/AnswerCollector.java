package io.ackrecovery.supervisor.cluster;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;

/** Sends one request to nodes of the cluster. Stops when all have answered, or after {@code answer-timeout}. */
final class AnswerCollector {
    private final ClusterGuardian.Ask ask;
    private final Map<String, String> answers = new HashMap<>();
    private final Set<String> silent;

    /** The parts of unfinished answers, by node and index. */
    private final Map<String, Map<Integer, String>> parts = new HashMap<>();

    private record AnswerTimeout() {}

    private AnswerCollector(ClusterGuardian.Ask ask, Set<String> asked) {
        this.ask = ask;
        this.silent = new TreeSet<>(asked);
    }

    /** @param asked addresses of the nodes that must answer */
    static Behavior<Object> create(ClusterGuardian.Ask ask, Set<String> asked, Duration limit) {
        Behavior<Object> collecting = Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startSingleTimer(new AnswerTimeout(), limit);
            AnswerCollector collector = new AnswerCollector(ask, asked);
            ActorRef<Object> self = context.getSelf();
            context.getSystem().receptionist().tell(Receptionist.find(PeerRequestHandler.KEY, self.narrow()));
            PeerRequest question = new PeerRequest(ask.node(), ask.question(), self.narrow());
            return Behaviors.receive(Object.class)
                    .onMessage(Receptionist.Listing.class, listing -> {
                        listing.getAllServiceInstances(PeerRequestHandler.KEY).forEach(node -> node.tell(question));
                        return Behaviors.same();
                    })
                    .onMessage(PeerReply.class, collector::onAnswer)
                    .onMessage(PeerReplyPart.class, collector::onPart)
                    .onMessage(AnswerTimeout.class, due -> collector.end())
                    .build();
        }));
        // The timer still answers the request.
        return Behaviors.supervise(collecting).onFailure(SupervisorStrategy.resume());
    }

    /** A node counts as silent until all its parts have arrived. */
    private Behavior<Object> onPart(PeerReplyPart part) {
        boolean isValid = part.text() != null
                && part.index() >= 0
                && part.index() < part.count()
                && part.count() <= PeerReplyPart.MAX_COUNT;
        if (!isValid || !silent.contains(part.node())) {
            return Behaviors.same();
        }
        Map<Integer, String> received = parts.computeIfAbsent(part.node(), node -> new TreeMap<>());
        received.put(part.index(), part.text());
        return received.size() < part.count()
                ? Behaviors.same()
                : onAnswer(new PeerReply(
                        part.node(), String.join("", parts.remove(part.node()).values())));
    }

    private Behavior<Object> onAnswer(PeerReply answer) {
        if (silent.remove(answer.node()) && answer.answer() != null) {
            answers.put(answer.node(), answer.answer());
        }
        return silent.isEmpty() ? end() : Behaviors.same();
    }

    private Behavior<Object> end() {
        ask.answer().complete(new ClusterAnswers(answers, silent));
        return Behaviors.stopped();
    }
}
