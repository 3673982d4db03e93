package io.ackrecovery.operations.hanging;

import static io.ackrecovery.operations.hanging.Fact.COMMIT_MARKER;
import static io.ackrecovery.operations.hanging.Fact.ENTRIES_LOST;
import static io.ackrecovery.operations.hanging.Fact.ERASED;
import static io.ackrecovery.operations.hanging.Fact.FORGOTTEN;
import static io.ackrecovery.operations.hanging.Fact.IN_DOUBT;
import static io.ackrecovery.operations.hanging.Fact.NEVER_ASSIGNED;
import static io.ackrecovery.operations.hanging.Fact.NO_COORDINATOR;
import static io.ackrecovery.operations.hanging.Fact.OPERATOR_COMMIT;
import static io.ackrecovery.operations.hanging.Fact.RUNNING;
import static io.ackrecovery.operations.hanging.Fact.SEARCHED_ALL;

import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.Leftover;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The facts about one transaction, with the questions that both the rule and the cautions ask of them. */
public final class TransactionFacts {

    private final Set<Fact> facts;

    /** Answers from different times can differ. The first in the order of {@link Fact} counts. */
    private final @Nullable Fact coordinator;

    private final ScalableState scalable;

    public TransactionFacts(Set<Fact> facts) {
        this.facts = Set.copyOf(facts);
        coordinator = EnumSet.range(RUNNING, NEVER_ASSIGNED).stream()
                .filter(facts::contains)
                .findFirst()
                .orElse(null);
        scalable = ScalableState.of(facts);
    }

    /** Whether this is the answer of the coordinator that counts. */
    public boolean is(Fact ofCoordinator) {
        return coordinator == ofCoordinator;
    }

    public boolean has(Fact... anyOf) {
        for (Fact fact : anyOf) {
            if (facts.contains(fact)) {
                return true;
            }
        }
        return false;
    }

    Set<Fact> and(Fact fact) {
        return Fact.union(facts, Set.of(fact));
    }

    public ScalableState scalable() {
        return scalable;
    }

    public boolean mayBeRunning() {
        return coordinator == null || is(RUNNING);
    }

    /** Whether the regular coordinator does not have the transaction. */
    public boolean isGone() {
        return is(ERASED) || is(FORGOTTEN) || is(NEVER_ASSIGNED);
    }

    public boolean hasLostRecords() {
        return has(ENTRIES_LOST) || is(ERASED) || is(IN_DOUBT);
    }

    /** Whether only a scalable coordinator has assigned the id. */
    public boolean isScalable() {
        return scalable != ScalableState.NOT_ASSIGNED && is(NEVER_ASSIGNED);
    }

    /**
     * Whether a log that was not searched may have the decision. That also holds for an id that seems unassigned: a
     * coordinator whose log was deleted denies its own ids.
     */
    public boolean isIncomplete() {
        return (isGone() || is(IN_DOUBT)) && !has(SEARCHED_ALL);
    }

    /** How a clean-up sees the transaction in the topic that protects it least. */
    public Leftover asLeftover() {
        Optional<Decision> stored = Stream.of(Decision.values())
                .filter(decision -> has(Fact.ofOperator(decision)))
                .findFirst();
        return new Leftover(stored, has(Fact.KEPT_OPEN), has(Fact.TOPIC_IN_DOUBT) && !has(Fact.TOPIC_NOT_IN_DOUBT));
    }

    /** Whether neither kind of coordinator knows of having assigned the id. */
    public boolean isUnassigned() {
        return has(NEVER_ASSIGNED) && scalable == ScalableState.NOT_ASSIGNED && isGone();
    }

    /** Whether a commit of an unassigned id suggests that the coordinator has lost its log. */
    public boolean hasCounterGoneBack() {
        return isUnassigned()
                && !has(NO_COORDINATOR)
                && (has(FORGOTTEN) || (has(COMMIT_MARKER) && !has(OPERATOR_COMMIT)));
    }

    /** Whether the id probably comes from another Pulsar cluster. No search rules out a commit there. */
    public boolean isForeign() {
        return isUnassigned() && !hasCounterGoneBack();
    }
}
