package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.bookies.CopyFacts;
import java.util.List;
import java.util.Optional;

/**
 * What the bookies show, and so which steps for them apply.
 *
 * @param hasSuspects whether a bookie is down, empty or faulty
 * @param withoutFault the step if none is
 */
record BookieEvidence(boolean hasDown, boolean hasSuspects, Advice.Step withoutFault) {

    static BookieEvidence of(ClusterFacts cluster) {
        return new BookieEvidence(
                !cluster.bookiesDown().isEmpty(),
                !cluster.suspects().isEmpty(),
                cluster.stuck().isEmpty() ? BookieAdvice.UNKNOWN_CAUSE : toRestart(cluster.stuck()));
    }

    /** @param drafts the findings about the topic */
    static BookieEvidence of(ClusterFacts cluster, Observations seen, List<Draft> drafts) {
        BookieEvidence around = of(cluster);
        boolean hasDown = around.hasDown || !seen.bookies().down().isEmpty();
        return new BookieEvidence(
                hasDown,
                hasDown || around.hasSuspects || drafts.stream().anyMatch(draft -> !draft.suspects.isEmpty()),
                seen.isForTenant() ? Advice.toAskAnOperator() : around.withoutFault);
    }

    static Advice.Step toRestart(List<BrokerFacts.Stuck> brokers) {
        return BookieAdvice.forStuckConnections(Draft.list(
                brokers.stream().map(each -> "broker " + each.broker()).toList()));
    }

    /** The answers about the data of a finding outweigh the state of other bookies. */
    BookieEvidence narrowedTo(List<CopyFacts> copies) {
        return copies.isEmpty()
                ? this
                : new BookieEvidence(
                        copies.stream().anyMatch(each -> each.any(Reply.DISCONNECTED)),
                        copies.stream().anyMatch(each -> !each.suspects().isEmpty()),
                        withoutFault);
    }

    /** What takes the place of {@link BookieAdvice#START}. Empty if the repair is the step. */
    Optional<Advice.Step> toStart() {
        return hasDown
                ? Optional.of(BookieAdvice.START)
                : Optional.of(withoutFault).filter(any -> !hasSuspects);
    }
}
