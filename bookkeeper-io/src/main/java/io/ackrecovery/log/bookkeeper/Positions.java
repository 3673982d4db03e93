package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;

/** Converts positions from and to those of the managed ledger. */
public final class Positions {

    private Positions() {}

    /** Null, which means that nothing is stored yet, becomes {@link LogPosition#EARLIEST}. */
    public static LogPosition fromManagedLedger(Position position) {
        return position == null ? LogPosition.EARLIEST : new LogPosition(position.getLedgerId(), position.getEntryId());
    }

    /** Parses {@code LEDGER:ENTRY}, as in Pulsar's statistics. */
    public static LogPosition parse(String text) {
        String[] ids = text.split(":", 2);
        return new LogPosition(Long.parseLong(ids[0]), Long.parseLong(ids[1]));
    }

    public static Position toManagedLedger(LogPosition position) {
        return PositionFactory.create(position.ledgerId(), position.entryId());
    }
}
