package io.ackrecovery.admin.recoveries;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ackrecovery.admin.AdminSettings;
import io.ackrecovery.admin.recoveries.NodePages.NodePage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Answers one request for a page of recoveries. Reads pages from one node or all nodes until the limit is reached, {@code max-scan}
 * recoveries were examined, or no more follow. Recoveries with the same id on several nodes are always on the same page, because the next
 * page starts after an id.
 */
public final class RecoverySearch {
    private final Source source;
    private final RecoveryQuery query;
    private final AdminSettings settings;
    private final List<RecoveryView> found = new ArrayList<>();
    private final Set<String> unresponsive = new TreeSet<>();
    private String last;
    private int scanned;

    /** Where pages are read from. */
    interface Source {
        /** @param after the page starts after this id */
        CompletionStage<NodePages> pages(String after, int limit);
    }

    /**
     * A page of recoveries as JSON.
     *
     * @param next the {@code after} parameter for the next page; null on the last page
     * @param summary covers all recoveries, regardless of the filter
     * @param unresponsive nodes that are missing in the page and in the summary; null if only one node was searched
     */
    public record PageView(
            List<RecoveryView> recoveries,
            String next,
            @JsonUnwrapped SummaryView summary,
            @JsonInclude(JsonInclude.Include.NON_NULL) Set<String> unresponsive) {}

    RecoverySearch(Source source, RecoveryQuery query, AdminSettings settings) {
        this.source = source;
        this.query = query;
        this.settings = settings;
        this.last = query.after();
    }

    CompletionStage<PageView> run() {
        return source.pages(last, pageSize()).thenCompose(this::onPages);
    }

    /** With a filter it is unknown how many recoveries match, so pages are as large as allowed. */
    private int pageSize() {
        return query.isFilter()
                ? Math.min(settings.maxPageSize(), settings.maxScan() - scanned)
                : query.limit() - found.size();
    }

    private CompletionStage<PageView> onPages(NodePages pages) {
        List<RecoveryView> merged = merge(pages);
        unresponsive.addAll(pages.unresponsive());
        boolean more = pages.byNode().values().stream().anyMatch(NodePage::more);
        for (RecoveryView recovery : merged) {
            if (isDone() && !recovery.id().equals(last)) {
                more = true;
                break;
            }
            scanned++;
            last = recovery.id();
            if (query.matches(recovery)) {
                found.add(recovery);
            }
        }
        if (more && !isDone() && !merged.isEmpty()) {
            return run();
        }
        boolean oneNode = query.scope() == RecoveryQuery.Scope.node;
        return CompletableFuture.completedStage(
                new PageView(found, more ? last : null, pages.summary(), oneNode ? null : unresponsive));
    }

    /** Merges pages by id. Stops at the end of the shortest incomplete page, because later ids of that node are not known yet. */
    private static List<RecoveryView> merge(NodePages pages) {
        String end = pages.byNode().values().stream()
                .filter(page -> page.more() && !page.recoveries().isEmpty())
                .map(page -> page.recoveries().get(page.recoveries().size() - 1).id())
                .min(Comparator.naturalOrder())
                .orElse(null);
        return merge(pages, end);
    }

    /** @param end the last id to include; null for all */
    public static List<RecoveryView> merge(NodePages pages, String end) {
        List<RecoveryView> merged = new ArrayList<>();
        pages.byNode()
                .forEach((node, page) -> page.recoveries().stream()
                        .filter(recovery -> end == null || recovery.id().compareTo(end) <= 0)
                        .forEach(recovery -> merged.add(recovery.withNode(node))));
        merged.sort(Comparator.comparing(RecoveryView::id).thenComparing(RecoveryView::node));
        return merged;
    }

    private boolean isDone() {
        return found.size() >= query.limit() || query.isFilter() && scanned >= settings.maxScan();
    }
}
