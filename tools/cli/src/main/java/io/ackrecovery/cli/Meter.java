package io.ackrecovery.cli;

import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Counts the entries and bytes that were read from one log. Thread-safe. */
public final class Meter {

    private final Ticker ticker;
    private boolean started;
    private long startedAt;
    private long lastAt;
    private long size = -1;
    private LogPosition first;
    private LogPosition end;
    private boolean hasReadEnd;
    private long entries;
    private final Set<Long> missingLedgers = new HashSet<>();
    private long bytes;

    Meter(Ticker ticker) {
        this.ticker = ticker;
    }

    synchronized void start() {
        if (!started) {
            started = true;
            startedAt = ticker.nanos();
            lastAt = startedAt;
        }
    }

    synchronized void opened(PendingAckLog log) {
        if (size < 0) {
            size = log.size();
            first = log.first();
            end = log.end();
        }
        missingLedgers.addAll(log.missingLedgers());
        lastAt = ticker.nanos();
    }

    synchronized void read(LogBatch batch) {
        entries += batch.entries().size();
        hasReadEnd |=
                batch.entries().stream().anyMatch(entry -> entry.position().equals(end));
        bytes += batch.entries().stream()
                .mapToLong(entry -> entry.payload().length)
                .sum();
        lastAt = ticker.nanos();
    }

    /** Number of entries to replay when the log was opened; -1 if it was not opened. */
    public synchronized long size() {
        return size;
    }

    /** First entry to replay; null if the log was not opened. */
    public synchronized LogPosition first() {
        return first;
    }

    /** Last entry to replay; null if the log was not opened. */
    public synchronized LogPosition end() {
        return end;
    }

    /** Whether a read has returned the entry at {@link #end}. */
    public synchronized boolean hasReadEnd() {
        return hasReadEnd;
    }

    /** How many of the replay's gaps are {@link PendingAckLog#missingLedgers}. */
    public synchronized int missingLedgers() {
        return missingLedgers.size();
    }

    /** Entries read. An entry that is read twice counts twice. */
    public synchronized long entries() {
        return entries;
    }

    /** Payload bytes read. */
    public synchronized long bytes() {
        return bytes;
    }

    /** Time from the first attempt to open the log to the last completed call. */
    public synchronized Duration took() {
        return Duration.ofNanos(lastAt - startedAt);
    }
}
