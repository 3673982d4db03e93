package io.ackrecovery.log.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Decides whether an entry whose reads keep failing is lost. It is lost only if each of its bookies fails a direct
 * request for the entry, and then returns a neighbour: another entry of the same ledger.
 *
 * @param <B> identifies a bookie
 * @param askForEntry sends one request; like {@code askForNeighbour}, it reports a failure as a reply
 */
public record LossCheck<B>(
        Function<B, CompletableFuture<Reply>> askForEntry, Function<B, CompletableFuture<Reply>> askForNeighbour) {

    public enum Finding {
        READABLE,
        LOST,
        /** A bookie has not answered, or fails for other entries too. */
        UNKNOWN
    }

    /** Does not wait for the other bookies once one has returned the entry, because they may hang. */
    public CompletableFuture<Finding> of(List<B> bookies) {
        CompletableFuture<Finding> readable = new CompletableFuture<>();
        CompletableFuture<Finding> ofAll = completedFuture(Finding.LOST);
        for (B bookie : bookies) {
            CompletableFuture<Finding> ofCopy = ofCopy(bookie).whenComplete((finding, failure) -> {
                if (finding == Finding.READABLE) {
                    readable.complete(finding);
                }
            });
            ofAll = ofAll.thenCombine(ofCopy, (others, copy) -> copy == Finding.LOST ? others : copy);
        }
        return readable.applyToEither(ofAll, readable::getNow);
    }

    private CompletableFuture<Finding> ofCopy(B bookie) {
        return askForEntry.apply(bookie).thenCompose(reply -> switch (Availability.of(reply)) {
            case READABLE -> completedFuture(Finding.READABLE);
            case UNDECIDED, IN_LIMBO -> completedFuture(Finding.UNKNOWN);
            case AWAY, DAMAGED, ABSENT ->
                returnsNeighbour(bookie).thenApply(works -> works ? Finding.LOST : Finding.UNKNOWN);
        });
    }

    /** The first request can still get the connection that the entry has broken. */
    private CompletableFuture<Boolean> returnsNeighbour(B bookie) {
        return askForNeighbour
                .apply(bookie)
                .thenCompose(
                        reply -> reply == Reply.DISCONNECTED ? askForNeighbour.apply(bookie) : completedFuture(reply))
                .thenApply(reply -> reply == Reply.INTACT || reply == Reply.WRONG_DIGEST);
    }
}
