package io.ackrecovery.operations.hanging;

import io.ackrecovery.store.internal.Decision;
import java.util.EnumSet;
import java.util.Set;

/**
 * What one log has of a transaction.
 *
 * @param isOpen whether the log has messages or acknowledgements that no marker follows
 */
public record Trace(boolean isOpen, Set<Decision> markers) {

    public static final Trace NONE = new Trace(false, Set.of());

    public Trace {
        markers = Set.copyOf(markers);
    }

    Trace withRecord() {
        return new Trace(true, markers);
    }

    Trace withMarker(Decision marker) {
        Set<Decision> all = EnumSet.of(marker);
        all.addAll(markers);
        return new Trace(false, all);
    }

    /** A topic hides the messages that follow an abort, and does not wait for them. */
    public Set<Fact> inTopic(boolean isTerminated) {
        Set<Fact> facts = ofMarkers(Fact.MESSAGES_ABORTED);
        if (isOpen && !markers.contains(Decision.ABORT)) {
            facts.add(isTerminated ? Fact.TERMINATED : markers.isEmpty() ? Fact.MESSAGES_OPEN : Fact.MESSAGES_LATE);
        }
        return facts;
    }

    public Set<Fact> inSubscription() {
        Set<Fact> facts = ofMarkers(Fact.ACKS_ABORTED);
        if (isOpen) {
            facts.add(markers.isEmpty() ? Fact.ACKS_OPEN : Fact.ACKS_LATE);
        }
        return facts;
    }

    private Set<Fact> ofMarkers(Fact aborted) {
        Set<Fact> facts = EnumSet.noneOf(Fact.class);
        markers.forEach(marker -> facts.add(marker == Decision.COMMIT ? Fact.COMMIT_MARKER : aborted));
        return facts;
    }
}
