package io.ackrecovery.admin.hanging;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The hanging transactions of one broker. No method blocks. A refusing method throws or fails with a {@link
 * io.ackrecovery.admin.recoveries.Refusal}.
 */
public interface HangingTransactions {

    /** The result of the last periodic check, or of a recent {@link #look} since then. */
    HangingReport report();

    /** The id of this broker. */
    String broker();

    /** The ids of all running brokers of the Pulsar cluster. */
    CompletionStage<List<String>> brokers();

    /** Where this caller finds the API of another broker: the URL before {@code /api/v1}. */
    CompletionStage<String> locate(String broker, Caller caller);

    /** Loads those of the topics that this broker owns. Loads no coordinator, and ends nothing. */
    CompletionStage<EndPreview> preview(String transaction, List<String> topics);

    /**
     * Ends the transaction on this broker and, if its coordinator is here, in the participants that the coordinator
     * knows. Durable on success; may be repeated after any result.
     *
     * @param unlisted the transaction's participants on other brokers; a coordinator of this broker ends it there too
     * @param giveUp whether the coordinator may end the transaction without the participants that were deleted
     * @return the state of the transaction before the command
     */
    CompletionStage<EndPreview> end(
            String transaction, List<String> topics, List<Participant> unlisted, boolean commit, boolean giveUp);

    /** Like the other {@code end}, with the facts of other brokers. */
    default CompletionStage<EndPreview> end(String transaction, TransactionRequest request, boolean commit) {
        return end(transaction, request.topics(), request.unlisted(), commit, request.giveUp());
    }

    /** Checks now, also the transactions that are too young for the periodic check. Loads nothing. */
    default CompletionStage<HangingReport> look() {
        return CompletableFuture.completedStage(report());
    }

    /** Judges the facts of a transaction, and reads nothing else. */
    default RulingView rule(List<String> facts) {
        throw unsupported();
    }

    /** Starts a search of all logs, or reports on the one that is running. Only one answer says that it is done. */
    default CompletionStage<SearchProgress> search(String transaction) {
        throw unsupported();
    }

    /**
     * Like the other {@code search}, but one search serves all transactions of an incident for a while.
     *
     * @param incident transactions that their coordinators no longer have
     */
    default CompletionStage<SearchProgress> search(String transaction, List<String> incident) {
        return search(transaction);
    }

    /**
     * Loads the transaction's coordinator. Pulsar then aborts all of its transactions that have timed out.
     *
     * @param forCommit whether to refuse if the load could abort this transaction
     */
    default CompletionStage<Void> loadCoordinator(String transaction, boolean forCommit) {
        throw unsupported();
    }

    /** This broker's part of a command for many transactions. Returns a result for each step, in their order. */
    default CompletionStage<List<EndStep.Result>> steps(List<EndStep> steps) {
        throw unsupported();
    }

    /**
     * Runs the command on all brokers, unless an equal one is running. A confirmed one goes on without its caller.
     *
     * @param caller the name of a client whose rights were checked
     * @return the result, or after a short wait the progress
     */
    default CompletionStage<EndReport> start(EndCommand command, String caller, Brokers brokers) {
        throw unsupported();
    }

    /** Answers like {@link #start}. */
    default CompletionStage<EndReport> progress(String id) {
        throw unsupported();
    }

    private static Refusal unsupported() {
        return new Refusal(404, "this broker does not serve this path");
    }

    /** How long a preview or an end may take. */
    Duration timeout();
}
