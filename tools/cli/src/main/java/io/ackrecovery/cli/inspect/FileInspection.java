package io.ackrecovery.cli.inspect;

import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.MalformedEntry;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Inspects entries from an exported file. Missing entries are not reported, because the file does not list them. */
record FileInspection(Path file, RecordWindow window, boolean withRecords) {

    /** A ledger of Pulsar's default size. Each loss keeps its exceptions. */
    private static final int MAX_MALFORMED = 50_000;

    InspectReport run() {
        try {
            return inspect();
        } catch (OutOfMemoryError e) {
            throw CommandFailed.outOfMemory("--file " + file);
        }
    }

    private InspectReport inspect() {
        List<LogEntry> entries = RawEntries.read(file);
        List<Loss> losses = new ArrayList<>();
        for (LogEntry entry : entries) {
            try {
                window.apply(
                        List.of(new PendingAckEntry(entry.position(), PendingAckRecordFormat.decode(entry.payload()))));
            } catch (MalformedRecord malformed) {
                if (losses.size() == MAX_MALFORMED) {
                    throw CommandFailed.usage("--file " + file + ": more than " + MAX_MALFORMED
                            + " entries are not pending-ack records; export the ledgers of a pending-ack log");
                }
                losses.add(Loss.of(malformed(entry, malformed), LogKind.PENDING_ACKS));
            }
        }
        return new InspectReport(
                InspectReport.VERSION,
                file.toString(),
                null,
                null,
                false,
                null,
                null,
                null,
                List.of(),
                entries.get(0).position().toString(),
                entries.get(entries.size() - 1).position().toString(),
                (long) entries.size(),
                true,
                null,
                losses,
                window.state().endedRecords(),
                Checkpoint.entriesLeft(window.state()),
                OpenTransactionReport.of(window.open()),
                withRecords ? window.records() : null,
                null);
    }

    private static MalformedEntry malformed(LogEntry entry, MalformedRecord cause) {
        LogGap gap = new LogGap(entry.position(), entry.position().next(), 1);
        return new MalformedEntry("entry " + entry.position() + ": " + cause.getMessage(), gap, entry, cause);
    }
}
