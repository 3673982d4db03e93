package io.ackrecovery.operations.hanging;

import io.ackrecovery.store.internal.Decision;
import java.util.Set;

/** What a scalable coordinator has recorded under an id. Of answers from different times, the first here counts. */
public enum ScalableState {
    COMMITTED("has recorded its commit"),
    ABORTED("has recorded its abort"),
    OPEN("has it open until its client or its timeout ends it"),
    UNKNOWN("has no readable record of it, which has probably expired"),
    NOT_ASSIGNED("has not assigned its id");

    private final String predicate;

    ScalableState(String predicate) {
        this.predicate = predicate;
    }

    static ScalableState of(Set<Fact> facts) {
        if (facts.contains(Fact.SCALABLE_COMMITTED)) {
            return COMMITTED;
        }
        if (facts.contains(Fact.SCALABLE_ABORTED)) {
            return ABORTED;
        }
        if (facts.contains(Fact.SCALABLE_OPEN)) {
            return OPEN;
        }
        return facts.contains(Fact.SCALABLE_UNKNOWN) ? UNKNOWN : NOT_ASSIGNED;
    }

    public boolean confirms(Decision end) {
        return this == (end == Decision.COMMIT ? COMMITTED : ABORTED);
    }

    /** The client of an open transaction can still decide against either end. */
    public boolean opposes(Decision end) {
        return this == OPEN || this == (end == Decision.COMMIT ? ABORTED : COMMITTED);
    }

    public String clause() {
        return "its scalable coordinator " + predicate;
    }
}
