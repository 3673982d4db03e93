package io.ackrecovery.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Fills one page with the recoveries that a tenant may read. The pages of the API end where {@code max-scan} or their
 * limit is reached, which depends on the recoveries of others. So this search follows them until it finds a readable
 * recovery beyond the limit, or leaves the namespace. Used once; its steps run one after another.
 */
final class TenantSearch {

    private final Caller tenant;
    private final String prefix;
    private final int limit;
    private final Function<String, CompletionStage<Answer>> pageAfter;
    private final List<ObjectNode> found = new ArrayList<>();
    private String lastFound = "";
    private String searchedTo = "";
    private boolean isComplete = true;

    /**
     * The readable recoveries, ordered by id.
     *
     * @param next the id of the last recovery, if further readable recoveries follow
     * @param isComplete whether every node has answered
     * @param failure the answer to a request for a further page, if that request has failed
     */
    record Result(List<ObjectNode> recoveries, Optional<String> next, boolean isComplete, Optional<Answer> failure) {}

    TenantSearch(Caller tenant, String namespace, int limit, Function<String, CompletionStage<Answer>> pageAfter) {
        this.tenant = tenant;
        this.prefix = namespace + "/";
        this.limit = limit;
        this.pageAfter = pageAfter;
    }

    CompletionStage<Result> from(Answer answer) {
        if (answer.error().isPresent()) {
            return CompletableFuture.completedStage(
                    new Result(List.of(), Optional.empty(), false, Optional.of(answer)));
        }
        JsonNode page = Json.tree(answer.body());
        isComplete &= page.path("unresponsive").isEmpty();
        return from(page.path("recoveries").findParents("id"), page.path("next").textValue());
    }

    CompletionStage<Result> from(List<JsonNode> recoveries, @Nullable String next) {
        List<CompletableFuture<Boolean>> rights = recoveries.stream()
                .map(recovery -> TenantReads.mayRead(tenant, recovery).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(rights.toArray(CompletableFuture<?>[]::new))
                .thenCompose(checked -> {
                    for (int index = 0; index < recoveries.size(); index++) {
                        if (rights.get(index).getNow(false) && !offer((ObjectNode) recoveries.get(index))) {
                            return end(Optional.of(lastFound));
                        }
                    }
                    return continueAfter(next);
                });
    }

    /** False if the page is full. Recoveries with the same id share a page, because the next page starts after an id. */
    private boolean offer(ObjectNode recovery) {
        String id = recovery.get("id").asText();
        if (found.size() >= limit && !id.equals(lastFound)) {
            return false;
        }
        found.add(recovery.retain(TenantReads.RECOVERY));
        lastFound = id;
        return true;
    }

    /** The ids of a namespace share a prefix, so the search jumps to the prefix and ends behind it. */
    private CompletionStage<Result> continueAfter(@Nullable String next) {
        if (next == null || (next.compareTo(prefix) > 0 && !next.startsWith(prefix))) {
            return end(Optional.empty());
        }
        if (next.compareTo(searchedTo) <= 0) {
            return from(Answer.error(502, "a broker sends the same page again"));
        }
        searchedTo = next.startsWith(prefix) ? next : prefix;
        return pageAfter.apply(searchedTo).thenCompose(this::from);
    }

    private CompletionStage<Result> end(Optional<String> next) {
        return CompletableFuture.completedStage(new Result(found, next, isComplete, Optional.empty()));
    }
}
