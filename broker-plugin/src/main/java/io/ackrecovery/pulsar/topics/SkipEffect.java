package io.ackrecovery.pulsar.topics;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.EntrySet;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogCorrupted;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.ObjectMissing;
import java.util.BitSet;
import org.apache.bookkeeper.client.api.BKException;
import org.apache.bookkeeper.client.api.BKException.Code;

/**
 * Decides whether the skip of a topic's gap lets its readers pass that gap. They acknowledge what they pass, so it takes
 * BookKeeper's answer that no copy exists. The preview and the skip both ask this class.
 */
public enum SkipEffect {
    /** The metadata store does not have the ledger. */
    LEDGER_DELETED("The ledger was deleted"),

    /** Every bookie of these entries has answered that it does not have them. */
    NO_COPY("No bookie has these entries"),

    NOT_PROVEN("These entries are not proven lost"),

    CORRUPT("These entries are damaged, but still exist"),

    OFFLOADED("These entries were offloaded, and tiered storage may still have them");

    private final String reason;

    SkipEffect(String reason) {
        this.reason = reason;
    }

    /**
     * @param failure at which the replay has skipped, or would skip
     * @param isOffloaded whether the topic lists a copy of the gap's ledger in tiered storage
     */
    public static SkipEffect of(LogException failure, boolean isOffloaded) {
        if (isOffloaded || failure instanceof ObjectMissing) {
            return OFFLOADED;
        }
        if (failure instanceof LogCorrupted) {
            return CORRUPT;
        }
        // An entry that only keeps failing is an EntryLost too, but has another cause.
        if (!(failure instanceof LedgerLost || failure instanceof EntryLost)
                || !(failure.getCause() instanceof BKException answer)) {
            return NOT_PROVEN;
        }
        return switch (answer.getCode()) {
            case Code.NoSuchLedgerExistsOnMetadataServerException -> LEDGER_DELETED;
            case Code.NoSuchLedgerExistsException, Code.NoSuchEntryException -> NO_COPY;
            default -> NOT_PROVEN;
        };
    }

    /**
     * The ids of the entries that readers pass, in the ledger of the failure's gap. A deleted ledger has also lost the
     * entries before the snapshot, where the gap of a replay begins. For any other ledger, only its bookies can say that:
     * see {@link GivenUpEntries#lostBefore}.
     */
    public BitSet gone(LogException failure) {
        LogGap gap = failure.gap();
        if (!isProven() || gap.entries() == LogGap.UNKNOWN) {
            return new BitSet();
        }
        if (!failure.scattered().isEmpty()) {
            return EntrySet.copyOf(failure.scattered()).ids();
        }
        int first = Math.toIntExact(gap.first().entryId());
        BitSet entries = new BitSet();
        entries.set(this == LEDGER_DELETED ? 0 : first, Math.toIntExact(first + gap.entries()));
        return entries;
    }

    /**
     * Those entries of {@link #gone(LogException)} that a new skip gives up. The replay has measured the gap again since
     * the preview, and may have found more than the operator has approved.
     *
     * @param stored the earlier skips, perhaps of an earlier release, which keep the meaning that they had
     */
    public BitSet givenUp(LogException failure, ApprovedGaps skips, ApprovedGaps stored) {
        if (!failure.scattered().isEmpty()) {
            EntrySet lost = EntrySet.copyOf(failure.scattered());
            BitSet entries = gone(failure);
            entries.and(lost.coveredBy(skips).ids());
            entries.andNot(lost.coveredBy(stored).ids());
            return entries;
        }
        ApprovedGaps gap = ApprovedGaps.of(failure);
        return skips.covers(gap) && !stored.covers(gap) ? gone(failure) : new BitSet();
    }

    public String reason() {
        return reason;
    }

    public boolean isProven() {
        return this == LEDGER_DELETED || this == NO_COPY;
    }

    /** What a preview says about the topic's consumers. */
    public Note note(boolean isReplicated, boolean hasShadow) {
        if (!isProven()) {
            return new Note(
                    reason + ", so a skip does not move consumers past them. If consumers stop there, diagnose the"
                            + " topic for the next step.",
                    false);
        }
        if (isReplicated) {
            return new Note(
                    reason + ", but another Pulsar cluster may still have the messages, so a skip does not move the"
                            + " subscriptions of this replicated topic. Diagnose the topic for the step that moves each.",
                    false);
        }
        return new Note(
                reason + ", so after a skip consumers go on without "
                        + (this == LEDGER_DELETED ? "its messages" : "the messages of this ledger that no bookie has")
                        + ", even if the data returns."
                        + (hasShadow ? " Each shadow topic needs its own skip: diagnose it." : ""),
                true);
    }

    /** @param consumersGoOn false if the operator has more to do after the skip */
    public record Note(String text, boolean consumersGoOn) {}
}
