package io.ackrecovery.pulsar.logs;

import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;

/**
 * What our transaction buffer knows about the entries of its topic that a repair has given up. Subscriptions ask
 * through this type, so that their provider links on a Pulsar that lacks a member of that buffer.
 */
public interface GivenUpEntries {

    /** Whether the topic lists such entries. */
    boolean canMeetLoss();

    /** Whether the next read of this cursor leaves out this entry. */
    boolean passes(ManagedCursor cursor, Position entry);
}
