package io.ackrecovery.pulsar.topics;

import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.supervisor.status.GapTimes;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

    /** When the messages of {@link #missingLedgers} were sent, by ledger. Thread-safe; the history fills it. */
    Map<Long, GapTimes> missingTimes();

    /** Reads this entry as a replay would. Empty if it can be read, and fails if it is only unavailable. */
    CompletableFuture<Optional<LostEntries>> lostAt(LogPosition entry);

    /** The ids of the entries before this gap of the replay that its skip gives up too. */
    CompletableFuture<BitSet> lostBefore(LogException failure);

    /**
     * Gives up these entries, and reloads the topic. No transaction may be open before their end: a snapshot then passes
     * them first, so that no replay meets the gap.
     */
    CompletableFuture<Void> giveUp(LostEntries lost);
}
