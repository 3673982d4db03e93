package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Divides a checkpoint where Pulsar's {@linkplain LogStorage#trimMarks trim marks} divide the log. Pulsar can then trim
 * the checkpoint in the same steps as the entries that it replaces. Not thread-safe.
 */
final class CheckpointSections {
    /** @param after the last entry of the log before this section */
    private record Section(LogPosition after, CheckpointEntries entries) {}

    private final int maxEntryBytes;
    private final Supplier<TxnId> ids = CheckpointEntries.ownIds();
    /** By the number of their first record in the log. */
    private final NavigableMap<Long, Section> sections = new TreeMap<>();
    /** How many entries of the checkpoint replace the log up to the end of a section. */
    private final NavigableMap<LogPosition, Integer> replacing = new TreeMap<>();

    private LogPosition last = LogPosition.EARLIEST;

    CheckpointSections(int maxEntryBytes) {
        this.maxEntryBytes = maxEntryBytes;
        begin(0);
    }

    /** Takes each entry of the log, before its records. */
    void onEntry(LogPosition entry, long firstRecord, Set<LogPosition> marks) {
        if (marks.contains(last)) {
            // Encoded records take far less heap. The last section still waits for the ends of its transactions.
            sections.headMap(sections.lastKey())
                    .values()
                    .forEach(section -> section.entries().endEntry());
            begin(firstRecord);
        }
        last = entry;
    }

    private void begin(long firstRecord) {
        sections.put(firstRecord, new Section(last, new CheckpointEntries(maxEntryBytes, ids)));
    }

    /** The section that Pulsar trims when it would have trimmed this record of the log. */
    CheckpointEntries of(long record) {
        return sections.floorEntry(record).getValue().entries();
    }

    /**
     * Ends with an entry that has no effect and belongs to no section, so the log cannot become empty, which Pulsar
     * cannot replay.
     */
    List<byte[]> finish() {
        List<byte[]> entries = new ArrayList<>();
        for (Section section : sections.values()) {
            replacing.put(section.after(), entries.size());
            entries.addAll(section.entries().encoded());
        }
        replacing.put(last, entries.size());
        entries.add(
                PendingAckRecordFormat.encodeBatch(List.of(new Commit(Checkpoint.TRANSACTION, AckType.INDIVIDUAL))));
        return entries;
    }

    /** How many of the finished entries have only acknowledgements from the log up to this mark. */
    int entriesUpTo(LogPosition mark) {
        return replacing.floorEntry(mark).getValue();
    }

    boolean splitsTransaction() {
        return all().anyMatch(CheckpointEntries::splitsTransaction);
    }

    long bytes() {
        return all().mapToLong(CheckpointEntries::bytes).sum();
    }

    long positions() {
        return all().mapToLong(CheckpointEntries::positions).sum();
    }

    private Stream<CheckpointEntries> all() {
        return sections.values().stream().map(Section::entries);
    }
}
