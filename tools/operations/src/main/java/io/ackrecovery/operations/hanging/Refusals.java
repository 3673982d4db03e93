package io.ackrecovery.operations.hanging;

import io.ackrecovery.store.internal.Decision;

/** The words in which a {@link Ruling} refuses an end: the reason, and then the remedy. */
final class Refusals {

    private Refusals() {}

    static String againstDecision(Decision recorded, String evidence) {
        return "the recorded decision is " + recorded + ": " + evidence + "; end it with --" + recorded;
    }

    static String againstRecord(String evidence) {
        return evidence + "; if the application shows that this end is right for all that is open, add --accept-loss";
    }

    static String abortOfReusedId(String evidence) {
        return evidence
                + "; an abort can hide committed messages, and the preview of --commit shows what that end costs";
    }

    static String abortOfCommitted(String evidence) {
        return evidence + "; the abort hides committed messages, so it needs --accept-loss";
    }

    static String unsearchedCommit(TransactionFacts facts) {
        return "it may have been committed in a log that was not searched" + toSearch(facts);
    }

    static String unsearchedAbort(TransactionFacts facts) {
        return "its results may be aborted in a topic that was not searched" + toSearch(facts);
    }

    static String unrecovered(TransactionFacts facts) {
        return "what is not recovered may have the decision" + toSearch(facts);
    }

    /** Only the routes for one broker refuse an end before any search. */
    private static String toSearch(TransactionFacts facts) {
        return facts.has(Fact.SEARCH_FAILED)
                ? "; the search could not read all logs: restore those that it names or skip their losses, or"
                        + " check them in the application and repeat the command with --search --accept-loss"
                : "; add --search to read all logs first, or --accept-loss to go on without that";
    }
}
