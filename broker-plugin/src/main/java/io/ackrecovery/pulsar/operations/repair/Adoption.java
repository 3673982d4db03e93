package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.pulsar.operations.repair.Damage.Compacted;
import io.ackrecovery.pulsar.operations.repair.Damage.Trait;
import java.util.List;
import java.util.Optional;

/**
 * Decides which compacted ledger a topic gets if its compactor points to none that exists: a pure function.
 *
 * @param choice the ledger that the operator has chosen, or {@link #NONE}
 */
record Adoption(Pointer pointer, List<Candidate> candidates, Optional<Long> choice) {

    /** Stands for no ledger. Compacted readers then get the topic's own messages, from its start. */
    static final long NONE = -1;

    enum Pointer {
        /** The cursor is readable and names no ledger, as before the first compaction or after a truncation. */
        ABSENT,
        /** The cursor is readable, and names a deleted ledger. */
        DANGLING,
        /** The latest state of the cursor has no copy. */
        LOST
    }

    /** @param start the position before the topic's first entry */
    Damage applyTo(Damage topic, LogPosition start) {
        Damage withNone =
                topic.withCompacted(new Compacted(LedgerLoss.none(NONE).withEnd(LedgerLoss.End.LOST), start, false));
        if (choice.equals(Optional.of(NONE)) && !(pointer == Pointer.ABSENT && candidates.isEmpty())) {
            return chosen(withNone);
        }
        Optional<Candidate> adopted = candidates.stream().filter(this::adopts).findAny();
        if (adopted.isPresent()) {
            Damage linked = topic.withCompacted(adopted.get().adopted());
            return choice.isPresent() ? chosen(linked) : linked;
        }
        if (pointer == Pointer.ABSENT || (pointer == Pointer.LOST && candidates.isEmpty())) {
            return topic.withCandidates(candidates);
        }
        // Without a readable entry in any candidate, each choice would have the same result.
        return candidates.stream().allMatch(each -> each.ledger().lastReadable() < 0)
                ? withNone
                : topic.withCandidates(candidates).with(Trait.UNDECIDED, true);
    }

    private Damage chosen(Damage topic) {
        return topic.withCandidates(candidates).with(Trait.CHOSEN, true);
    }

    private boolean adopts(Candidate candidate) {
        return choice.isPresent()
                // After a read that has merely failed, the horizon is not known.
                ? choice.get() == candidate.id()
                        && (candidate.lastMessage().isPresent()
                                || candidate.ledger().isAny())
                : pointer == Pointer.LOST && candidates.size() == 1 && candidate.isProven();
    }
}
