package io.ackrecovery.operations.hanging;

import java.util.List;
import java.util.stream.Stream;

/** The words in which a {@link Ruling} gives its evidence. In each, "it" is the transaction. */
final class Clauses {

    // What the coordinator says.
    static final String MAY_BE_RUNNING = "it is not known whether the coordinator is still running it";
    static final String RUNNING =
            "the coordinator is still running it; wait for its timeout, or use pulsar-admin transactions abort-transaction";
    static final String COORDINATOR_COMMITS = "its coordinator has recorded its commit";
    static final String COORDINATOR_ABORTS = "its coordinator has recorded its abort";
    static final String TIMED_OUT = "it has timed out in its coordinator";
    static final String NEVER_ASSIGNED = "no coordinator of this Pulsar cluster has assigned its id";

    // What an operator has stored.
    static final String OPERATOR_COMMIT = "an operator has decided to commit it";
    static final String OPERATOR_ABORT = "an operator has decided to abort it";
    static final String BINDING_COMMIT = "an operator has decided to commit it, which can still take effect";
    static final String BINDING_ABORT = "an operator has decided to abort it, which can still take effect";
    static final String NO_OPERATOR = "no operator has ended it";

    // What topics and subscriptions have recorded.
    static final String COMMIT_MARKER = "a topic or subscription has recorded its commit";
    static final String ABORT_MARKER = "a topic or subscription has recorded its abort";
    static final String HIDDEN = "a topic has recorded its abort, and hides its messages";
    static final String RELEASED = "a subscription has recorded an abort, and delivers the acknowledged messages again";
    static final String ABORTED_SOMEWHERE = "a topic or subscription has aborted it";
    static final String ABORT_IS_NO_PROOF =
            "that is no proof: Pulsar also aborts a committed transaction whose records are lost";
    static final String REUSED =
            "messages are open although it has ended, usually because its client has sent them after the commit;"
                    + " after a migration or failover, its id may belong to two transactions";
    static final String NO_RECORD = "no remaining log of this Pulsar cluster records a decision";
    static final String SEARCH_INCOMPLETE = "the search for a decision is incomplete";
    static final String MAY_BE_IN_GAP = "lost entries may have recorded one";

    // Why a commit releases the acknowledgements.
    static final String ACKS_LATE = "it has acknowledged after its end";
    static final String ACKS_MAY_BE_LATE = "they may have been written after its end";
    static final String RESULTS_UNDELIVERABLE = "not all its messages can be delivered";
    static final String NO_RESULT = "no result waits for them, so they may be late or their results aborted";

    private Clauses() {}

    static String unknown(ScalableState scalable) {
        return "the decision is unknown: " + scalable.clause();
    }

    /** @param regular the evidence about the transaction of the regular coordinator */
    static List<String> ofTwoTransactions(ScalableState scalable, List<String> regular) {
        return Stream.concat(
                        Stream.of(
                                "the decision is unknown: two transactions may have this id",
                                "for one, " + scalable.clause()),
                        regular.stream().map(fact -> "for the other, " + fact))
                .toList();
    }
}
