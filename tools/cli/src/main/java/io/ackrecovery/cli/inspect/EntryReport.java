package io.ackrecovery.cli.inspect;

import io.ackrecovery.cli.RecordText;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.operations.bookies.RawCopy;
import io.ackrecovery.store.record.MalformedRecord;
import java.util.HexFormat;
import java.util.List;

/**
 * Report of one entry.
 *
 * @param payload payload in hex; null if the entry cannot be read
 * @param records decoded records as text; null if the entry cannot be read or decoded
 * @param failure why the entry cannot be read or decoded; null for none
 * @param copies the copy on each bookie if the entry cannot be read; otherwise null
 */
record EntryReport(int version, String entry, String payload, List<String> records, String failure, List<Copy> copies) {

    /**
     * @param answer {@code ok}, or the error of the bookie
     * @param bytes header, digest and payload in hex
     */
    record Copy(String bookie, String answer, String bytes) {}

    static EntryReport of(LogKind kind, LogEntry entry) {
        String payload = HexFormat.of().formatHex(entry.payload());
        String position = entry.position().toString();
        try {
            List<String> records = RecordText.of(kind, entry);
            return new EntryReport(InspectReport.VERSION, position, payload, records, null, null);
        } catch (MalformedRecord malformed) {
            return new EntryReport(InspectReport.VERSION, position, payload, null, malformed.getMessage(), null);
        }
    }

    static EntryReport undecoded(LogEntry entry) {
        String payload = HexFormat.of().formatHex(entry.payload());
        return new EntryReport(InspectReport.VERSION, entry.position().toString(), payload, null, null, null);
    }

    static EntryReport unreadable(LogPosition position, String failure, List<RawCopy> copies) {
        List<Copy> reported = copies.stream()
                .map(copy ->
                        new Copy(copy.bookie(), copy.answer(), HexFormat.of().formatHex(copy.bytes())))
                .toList();
        return new EntryReport(InspectReport.VERSION, position.toString(), null, null, failure, reported);
    }

    boolean isReadable() {
        return failure == null;
    }
}
