package io.ackrecovery.operations.advice;

import static io.ackrecovery.operations.hanging.Fact.ERASED;
import static io.ackrecovery.operations.hanging.Fact.IN_DOUBT;
import static io.ackrecovery.operations.hanging.Fact.KEPT_OPEN;
import static io.ackrecovery.operations.hanging.Fact.MESSAGES_LATE;
import static io.ackrecovery.operations.hanging.Fact.MESSAGES_OPEN;
import static io.ackrecovery.operations.hanging.Fact.NEVER_ASSIGNED;
import static io.ackrecovery.operations.hanging.Fact.NO_COORDINATOR;
import static io.ackrecovery.operations.hanging.Fact.OPERATOR_ABORT;
import static io.ackrecovery.operations.hanging.Fact.OTHERS_AT_RISK;
import static io.ackrecovery.store.internal.Decision.ABORT;
import static io.ackrecovery.store.internal.Decision.COMMIT;

import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.operations.hanging.TransactionFacts;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.internal.Leftover;
import java.util.Optional;

/** What later transactions can do to a hanging one, by the rule of {@link Leftover}. */
enum RunningClients {
    /** No broker ends it in a wrong way. */
    HARMLESS,
    /** Its topics have it in doubt, so they run the plug-in's buffer, which keeps it open. */
    KEPT_IN_DOUBT,
    /** Only Pulsar's own buffers and stores can end it in a wrong way. */
    HARMFUL_ON_STOCK,
    HARMFUL;

    static RunningClients of(Ruling ruling) {
        RunningClients own = forItself(ruling, ruling.facts());
        boolean mayLetThemRun = own == KEPT_IN_DOUBT || (own == HARMFUL_ON_STOCK && ruling.cleanUp() != CleanUp.ABORTS);
        return mayLetThemRun && ruling.facts().has(OTHERS_AT_RISK) ? HARMFUL : own;
    }

    private static RunningClients forItself(Ruling ruling, TransactionFacts facts) {
        if (facts.is(IN_DOUBT)) {
            // No low-water mark passes this one, but the same gap may have held others.
            return HARMFUL_ON_STOCK;
        }
        if (!facts.isGone() || facts.has(NO_COORDINATOR)) {
            return HARMLESS;
        }
        Leftover leftover = facts.asLeftover();
        // A new transaction can get an unassigned id: the counter jumps only with an operator's end.
        if (facts.has(NEVER_ASSIGNED) && !leftover.isKept()) {
            return HARMFUL;
        }
        // A commit would apply these acknowledgements, and the same gap may have held transactions that no tool has
        // seen.
        if (facts.is(ERASED) && !leftover.isKept()) {
            return HARMFUL;
        }
        boolean mayBeCommitted = ruling.offers(COMMIT) || (facts.isIncomplete() && !facts.has(OPERATOR_ABORT));
        boolean hasMessagesToLose = mayBeCommitted && facts.has(MESSAGES_OPEN, MESSAGES_LATE);
        if (hasMessagesToLose && leftover.ofMessages().equals(Optional.of(ABORT))) {
            return HARMFUL;
        }
        if (facts.has(KEPT_OPEN)) {
            return HARMFUL_ON_STOCK;
        }
        if (!hasMessagesToLose) {
            return HARMLESS;
        }
        return leftover.isInDoubt() ? KEPT_IN_DOUBT : HARMFUL_ON_STOCK;
    }
}
