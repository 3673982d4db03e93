package io.ackrecovery.store;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.replay.RecordHandler;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/**
 * Applies pending-ack records to a {@link PendingAckTarget}. An entry can be trimmed when the mark-delete position of the
 * subscription has reached everything that the entry acknowledges.
 */
final class PendingAckHandler implements RecordHandler<PendingAckEntry> {

    private final PendingAckTarget target;
    private final TrimIndex trimIndex;

    /** The last log position in the index: first from replayed entries, then from entries that the owner appended. */
    private LogPosition indexed = LogPosition.EARLIEST;

    private boolean trimBlocked;

    PendingAckHandler(PendingAckTarget target, TrimIndex trimIndex) {
        this.target = target;
        this.trimIndex = trimIndex;
    }

    @Override
    public Decoder<PendingAckEntry> decoder() {
        HighestAcked highest = new HighestAcked();
        return entry -> {
            highest.read(entry.payload());
            return new PendingAckEntry(entry, highest);
        };
    }

    @Override
    public CompletionStage<Void> apply(List<PendingAckEntry> entries) {
        return target.apply(entries);
    }

    @Override
    public OptionalInt withdraw() {
        return target.withdraw();
    }

    @Override
    public void onApplied(List<PendingAckEntry> entries) {
        trimIndex.addAll(entries);
        indexed = entries.get(entries.size() - 1).position();
    }

    @Override
    public void onOvertaken() {
        target.onOvertaken();
    }

    @Override
    public Optional<LogPosition> trimmable() {
        trimIndex.compact();
        target.appended().filter(more -> more.upTo().isAfter(indexed)).ifPresent(more -> {
            trimIndex.add(more.upTo(), more.highestAcked());
            indexed = more.upTo();
        });
        Optional<TopicPosition> settled = target.settled();
        Optional<LogPosition> upTo = trimIndex.trimmable(settled.orElse(TopicPosition.EARLIEST));
        trimBlocked = trimIndex.size() > 0
                && settled.or(target::markDeleted)
                        .filter(reached -> trimIndex.trimmable(reached).isEmpty())
                        .isPresent();
        return upTo;
    }

    @Override
    public boolean isTrimBlocked() {
        return trimBlocked;
    }

    @Override
    public void onTrimmed(LogPosition upTo) {
        trimIndex.trimmed(upTo);
    }

    @Override
    public void onLogReleased() {
        trimIndex.clear();
    }
}
