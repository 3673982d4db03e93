package io.ackrecovery.admin.recoveries;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.supervisor.cluster.ClusterAnswers;
import io.ackrecovery.supervisor.permit.PermitUse;
import io.ackrecovery.supervisor.status.SupervisorStatus;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The same page of recoveries from one or more nodes.
 *
 * @param byNode keyed by the address of the node; null for this node alone
 * @param unresponsive addresses of nodes without a valid answer in time
 */
public record NodePages(Map<String, NodePage> byNode, Set<String> unresponsive) {

    /**
     * The page of one node, as it is sent between nodes.
     *
     * @param name the name of the node
     * @param recoveries ordered by id
     * @param more whether more recoveries follow
     * @param leased see {@link ClusterRequests.NodeView}
     */
    public record NodePage(
            String name, SummaryView summary, List<RecoveryView> recoveries, boolean more, Integer leased) {
        /** Keeps a page within one message between nodes, unless its names are very long. */
        static final int MAX_RECOVERIES = 200;

        public NodePage {
            Objects.requireNonNull(summary, "summary");
            recoveries = recoveries == null ? List.of() : List.copyOf(recoveries);
        }

        NodePage firstHalf() {
            return new NodePage(name, summary, recoveries.subList(0, recoveries.size() / 2), true, leased);
        }

        static NodePage of(AdminContext node, SupervisorStatus status, Optional<PermitUse> use) {
            return new NodePage(
                    node.name(),
                    SummaryView.of(status),
                    status.recoveries().stream()
                            .map(recovery -> RecoveryView.brief(recovery, node.subscriptions()))
                            .toList(),
                    status.more(),
                    use.map(now -> now.leased() > 0 ? now.leased() : now.retriesLeased())
                            .orElse(null));
        }
    }

    static NodePages of(ClusterAnswers answers) {
        Map<String, NodePage> pages = new TreeMap<>();
        Set<String> unresponsive = new TreeSet<>(answers.silent());
        answers.answers().forEach((node, text) -> {
            Optional<NodePage> page = Json.read(text, NodePage.class);
            page.ifPresentOrElse(valid -> pages.put(node, valid), () -> unresponsive.add(node));
        });
        return new NodePages(pages, unresponsive);
    }

    static NodePages ofThisNode(NodePage page) {
        return new NodePages(Collections.singletonMap(null, page), Set.of());
    }

    /** The summary of all nodes that answered. */
    public SummaryView summary() {
        return SummaryView.sum(byNode.values().stream().map(NodePage::summary).toList());
    }
}
