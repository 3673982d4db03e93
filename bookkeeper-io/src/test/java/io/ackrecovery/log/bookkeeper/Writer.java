package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;

/** Writes a log like a broker, for tests. Every writer starts a new ledger. Methods block. */
public final class Writer implements AutoCloseable {
    private final ManagedLedger managedLedger;
    private final ManagedCursor cursor;
    private long lastEntry = -1;

    public Writer(ManagedLedgerFactoryImpl factory, String log, ManagedLedgerConfig config) {
        try {
            managedLedger = factory.open(log, config);
            cursor = managedLedger.openCursor(LogKind.of(log).cursor(), InitialPosition.Earliest);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Appends entries of 100 bytes. */
    List<LogPosition> append(int entries) {
        return IntStream.range(0, entries)
                .mapToObj(entry -> append(new byte[100]))
                .toList();
    }

    public LogPosition append(byte[] payload) {
        try {
            Position written = managedLedger.addEntry(payload);
            lastEntry = written.getEntryId();
            return new LogPosition(written.getLedgerId(), written.getEntryId());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    void markDelete(LogPosition upTo) throws Exception {
        Cursors.withLedger(cursor).markDelete(Positions.toManagedLedger(upTo));
    }

    void delete(LogPosition entry) throws Exception {
        Cursors.withLedger(cursor).delete(Positions.toManagedLedger(entry));
    }

    /** The id of the last entry in the current ledger; -1 before the first. */
    public long lastEntry() {
        return lastEntry;
    }

    public ManagedLedger managedLedger() {
        return managedLedger;
    }

    public ManagedCursor cursor() {
        return cursor;
    }

    @Override
    public void close() {
        try {
            managedLedger.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
