package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.MalformedEntry;
import io.ackrecovery.store.record.MalformedRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;

/**
 * The records of a batch, up to the first entry that cannot be decoded.
 *
 * @param batch the undecoded batch
 * @param next where to continue reading after these records: the entry that cannot be decoded, or the end of the batch
 * @param failure why decoding ended early, or null
 */
public record DecodedBatch<R>(LogBatch batch, List<R> records, LogPosition next, Throwable failure) {

    private static final int HEX_BYTES = 32;

    public static <R> DecodedBatch<R> of(String logName, LogBatch batch, RecordHandler.Decoder<R> decoder) {
        List<R> records = new ArrayList<>(batch.entries().size());
        LogPosition next = batch.next();
        Throwable failure = null;
        for (LogEntry entry : batch.entries()) {
            try {
                records.add(decoder.decode(entry));
            } catch (MalformedRecord e) {
                failure = malformed(logName, batch, records.size(), e);
            } catch (RuntimeException e) {
                failure = e;
            }
            if (failure != null) {
                next = entry.position();
                break;
            }
        }
        return new DecodedBatch<>(batch, Collections.unmodifiableList(records), next, failure);
    }

    /** The first {@code count} records; {@code count} is at least one and less than the number of records. */
    DecodedBatch<R> first(int count) {
        return new DecodedBatch<>(batch, records.subList(0, count), positionOf(count), null);
    }

    LogPosition positionOf(int index) {
        return batch.entries().get(index).position();
    }

    LogGap gapAt(int index) {
        return gapAt(batch, index);
    }

    private static LogGap gapAt(LogBatch batch, int index) {
        List<LogEntry> entries = batch.entries();
        LogPosition resumeAt =
                index + 1 < entries.size() ? entries.get(index + 1).position() : batch.next();
        return new LogGap(entries.get(index).position(), resumeAt, 1);
    }

    private static MalformedEntry malformed(String logName, LogBatch batch, int index, MalformedRecord cause) {
        LogEntry entry = batch.entries().get(index);
        return new MalformedEntry(
                "entry " + entry.position() + " of log " + logName + ": " + cause.getMessage() + "; "
                        + hex(entry.payload()),
                gapAt(batch, index),
                entry,
                cause);
    }

    /** The first bytes in hex; {@link MalformedEntry} has all of them. */
    private static String hex(byte[] payload) {
        int shown = Math.min(payload.length, HEX_BYTES);
        String more = shown < payload.length ? " ..." : "";
        return payload.length + " bytes: " + HexFormat.of().formatHex(payload, 0, shown) + more;
    }
}
