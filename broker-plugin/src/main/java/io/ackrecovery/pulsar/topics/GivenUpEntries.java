package io.ackrecovery.pulsar.topics;

import java.util.List;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;

/**
 * What our transaction buffer knows about the entries of its topic that are lost. Subscriptions ask
 * through this type, so that their provider links on a Pulsar that lacks a member of that buffer.
 */
public interface GivenUpEntries {

    /** Whether the topic lists entries that a repair or a skip has given up. */
    boolean canMeetLoss();

    /** Whether the next read of this cursor leaves out this entry. */
    boolean passes(ManagedCursor cursor, Position entry);

    /** The used ledgers without which the topic has loaded, although no operator has given them up. */
    List<Long> missingLedgers();
}
