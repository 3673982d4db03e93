package io.ackrecovery.admin.hanging;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The preview or end of one transaction on one broker, in a request for many. Only brokers send it.
 *
 * @param decision null for a preview
 * @param isGone whether the broker of its coordinator has just said that it does not have the transaction
 */
public record EndStep(String transaction, @Nullable String decision, boolean isGone, TransactionRequest request) {

    public EndStep {
        Objects.requireNonNull(transaction);
        Objects.requireNonNull(request);
    }

    /** The body of the request. No transaction may have two steps. */
    public record All(List<EndStep> steps) {
        public All {
            steps = List.copyOf(steps);
        }
    }

    /** What the route for one transaction would have answered. */
    public record Result(
            int status, @Nullable String error, @Nullable EndPreview preview) {}

    /** The body of the answer, in the order of the steps. */
    public record Results(List<Result> results) {}
}
