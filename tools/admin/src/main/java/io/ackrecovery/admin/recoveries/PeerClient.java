package io.ackrecovery.admin.recoveries;

import io.ackrecovery.admin.ClusterPeers;
import io.ackrecovery.admin.recoveries.NodePages.NodePage;
import io.ackrecovery.supervisor.cluster.ClusterAnswers;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Forwards requests to other nodes. */
final class PeerClient {
    private static final String LIMIT = "ack-recovery.cluster.answer-timeout";

    private final ClusterPeers peers;

    PeerClient(ClusterPeers peers) {
        this.peers = peers;
    }

    static Refusal notClustered() {
        return new Refusal(400, "clustering is disabled: set ack-recovery.cluster.enabled");
    }

    boolean isThisNode(String node) {
        return peers.place().filter(here -> here.address().equals(node)).isPresent();
    }

    /** The same page from all nodes, including this one. */
    CompletionStage<NodePages> pages(String after, int limit) {
        RecoveryRequest request = RecoveryRequest.page(after, Math.min(limit, NodePage.MAX_RECOVERIES));
        return ask(null, request).thenApply(NodePages::of);
    }

    /** Finds the owner first. A command sent to all nodes could be carried out by several of them. */
    CompletionStage<Answer> answer(RecoveryRequest request) {
        return pages(Owners.before(request.id()), 1).thenCompose(found -> {
            Set<String> owners = Owners.of(request.id(), found);
            if (owners.size() == 1) {
                return answer(owners.iterator().next(), request);
            }
            return CompletableFuture.completedStage(owners.isEmpty() ? notFound(found) : ambiguous(owners));
        });
    }

    /** Forwards the request to the node with this address. */
    CompletionStage<Answer> answer(String node, RecoveryRequest request) {
        return ask(node, request).thenApply(answers -> {
            if (!answers.silent().isEmpty()) {
                return noAnswer(node, request);
            }
            return Optional.ofNullable(answers.answers().get(node))
                    .flatMap(text -> Json.read(text, RecoveryRequest.Reply.class))
                    .map(reply -> reply.toAnswer(node))
                    .orElse(LocalRecoveries.NOT_FOUND);
        });
    }

    private CompletionStage<ClusterAnswers> ask(String node, RecoveryRequest request) {
        String via = peers.place().map(here -> " via " + here.address()).orElse("");
        return peers.ask(node, Json.text(request.via(via))).exceptionally(disconnected -> {
            throw new Refusal(503, "no other cluster node is reachable; try again later");
        });
    }

    private static Answer notFound(NodePages found) {
        return found.unresponsive().isEmpty()
                ? LocalRecoveries.NOT_FOUND
                : Answer.error(
                        503,
                        "no recovery with this id on the nodes that answered; no answer from: "
                                + String.join(", ", new TreeSet<>(found.unresponsive())));
    }

    private static Answer ambiguous(Set<String> owners) {
        return Answer.error(
                409,
                "several nodes have a recovery with this id; select one with ?node=ADDRESS: "
                        + String.join(", ", owners));
    }

    private static Answer noAnswer(String node, RecoveryRequest request) {
        String unknown = request.type().isCommand() ? "; the command may have been carried out" : "";
        return Answer.error(503, "node " + node + " did not answer within " + LIMIT + unknown);
    }
}
