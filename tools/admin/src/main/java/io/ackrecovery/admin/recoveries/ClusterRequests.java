package io.ackrecovery.admin.recoveries;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.ClusterPeers;
import io.ackrecovery.admin.TermNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Lists the nodes of the cluster; without a cluster, only this node. */
public final class ClusterRequests {
    private static final String QUESTION = "question";

    private final AdminContext operations;

    public ClusterRequests(AdminContext operations) {
        this.operations = operations;
    }

    /** Whether this node is in a cluster. */
    enum State {
        /** Clustering is disabled. */
        NONE,
        /** This node is in a cluster. */
        JOINED,
        /** This node is not in a cluster at the moment. It recovers without a lease. */
        DISCONNECTED
    }

    /**
     * The cluster as JSON.
     *
     * @param unresponsive addresses of nodes that did not answer in time
     * @param state a {@link State} in lower case
     * @param governor the address of the recovery governor; null unless joined
     * @param broker the id of this broker, which shows clients that it can ask the others; omitted on a node
     */
    record ClusterView(
            List<NodeView> nodes,
            List<String> unresponsive,
            String state,
            String governor,
            @JsonInclude(JsonInclude.Include.NON_NULL) String broker) {}

    /**
     * One node as JSON.
     *
     * @param self whether it is the node that answers the request
     * @param address HOST:PORT of its cluster port; null unless joined
     * @param leased permits of the lease: for first attempts if it limits those, otherwise for retries; 0 without a lease, null if unknown
     */
    public record NodeView(String name, boolean self, SummaryView summary, String address, Integer leased) {}

    /**
     * What this node sends to a broker that asks at its web port.
     *
     * @param address null unless joined
     * @param answer as it would be sent on the cluster's port; null if there is none
     */
    record NodeReply(@Nullable String address, @Nullable String answer) {}

    /** Answers a read of another node. Without a question, the reply has only the address. */
    public CompletionStage<Answer> node(Request request) {
        request.allowParameters(List.of(QUESTION));
        String question = request.parameter(QUESTION);
        if (Json.read(question, RecoveryRequest.class)
                .filter(asked -> asked.type().isCommand())
                .isPresent()) {
            throw new Refusal(400, "this path takes no command; use /api/v1/recoveries/ID/COMMAND");
        }
        String address = operations
                .peers()
                .flatMap(ClusterPeers::place)
                .map(ClusterPeers.Place::address)
                .orElse(null);
        return new LocalRecoveries(operations)
                .answerNode(question)
                .thenApply(answer -> Answer.ok(new NodeReply(address, answer)));
    }

    public CompletionStage<Answer> nodes(Request request) {
        return nodes(request, Optional.empty());
    }

    /** @param broker the id of this broker; empty on a node */
    public CompletionStage<Answer> nodes(Request request, Optional<String> broker) {
        request.allowParameters(List.of());
        Optional<ClusterPeers> peers = operations.peers();
        Optional<ClusterPeers.Place> here = peers.flatMap(ClusterPeers::place);
        State state = here.isPresent() ? State.JOINED : peers.isPresent() ? State.DISCONNECTED : State.NONE;
        String self = here.map(ClusterPeers.Place::address).orElse(null);
        RecoverySearch.Source source =
                here.isPresent() ? new PeerClient(peers.get())::pages : new LocalRecoveries(operations)::pages;
        return source.pages("", 1).thenApply(pages -> {
            List<NodeView> nodes = new ArrayList<>();
            pages.byNode()
                    .forEach((node, page) -> nodes.add(new NodeView(
                            page.name(), Objects.equals(node, self), page.summary(), node, page.leased())));
            return Answer.ok(new ClusterView(
                    nodes,
                    List.copyOf(pages.unresponsive()),
                    TermNames.of(state),
                    here.map(ClusterPeers.Place::governor).orElse(null),
                    broker.orElse(null)));
        });
    }
}
