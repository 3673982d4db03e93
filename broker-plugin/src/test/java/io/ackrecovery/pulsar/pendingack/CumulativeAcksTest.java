package io.ackrecovery.pulsar.pendingack;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.junit.jupiter.api.Test;

class CumulativeAcksTest {

    private Position markDelete = PositionFactory.EARLIEST;
    private final CumulativeAcks acks = new CumulativeAcks(() -> markDelete);
    private final List<String> handled = new ArrayList<>();

    @Test
    void passesOnAnAcknowledgementWhenItIsCommitted() {
        replay(PendingAckOp.ACK, 1, 100);
        assertThat(handled).isEmpty();

        replay(PendingAckOp.COMMIT, 1, 0);

        assertThat(handled).containsExactly("ACK 1 100", "COMMIT 1");
    }

    @Test
    void aRefusedAcknowledgementIsNotCommittedByAnotherTransaction() {
        replay(PendingAckOp.ACK, 1, 100);
        replay(PendingAckOp.ACK, 2, 200);
        replay(PendingAckOp.COMMIT, 1, 0);
        acks.finish(this::handle);

        assertThat(handled).containsExactly("ACK 1 100", "COMMIT 1");
    }

    @Test
    void theAbortOfARefusedAcknowledgementKeepsTheAcceptedOne() {
        replay(PendingAckOp.ACK, 1, 100);
        replay(PendingAckOp.ACK, 2, 200);
        replay(PendingAckOp.ABORT, 2, 0);
        replay(PendingAckOp.COMMIT, 1, 0);

        assertThat(handled).containsExactly("ACK 1 100", "COMMIT 1");
    }

    /** The acknowledgement of transaction 1 has been trimmed. */
    @Test
    void aCommitOfAnotherTransactionShowsThatTheAcknowledgementWasRefused() {
        replay(PendingAckOp.ACK, 2, 200);
        replay(PendingAckOp.COMMIT, 1, 0);
        acks.finish(this::handle);

        assertThat(handled).isEmpty();
    }

    /** A stock broker of Pulsar 5.0 can refuse an acknowledgement while it stores the mark-delete position of a committed one. */
    @Test
    void aCommitTakesEffectAfterTheRefusedAcknowledgementOfAnother() {
        replay(PendingAckOp.ACK, 1, 100);
        replay(PendingAckOp.COMMIT, 1, 0);
        replay(PendingAckOp.ACK, 2, 200);
        replay(PendingAckOp.ACK, 3, 300);
        replay(PendingAckOp.COMMIT, 3, 0);
        acks.finish(this::handle);

        assertThat(handled).containsExactly("ACK 1 100", "COMMIT 1", "ACK 3 300", "COMMIT 3");
    }

    @Test
    void aRefusedAcknowledgementIsNotCommittedAfterAnAcceptedOneOfTheSameTransaction() {
        replay(PendingAckOp.ACK, 1, 100);
        replay(PendingAckOp.ACK, 2, 200);
        replay(PendingAckOp.ABORT, 1, 0);
        replay(PendingAckOp.ACK, 2, 150);
        replay(PendingAckOp.COMMIT, 2, 0);

        assertThat(handled).containsExactly("ACK 2 150", "COMMIT 2");
    }

    @Test
    void anAcknowledgementOfCommittedMessagesDoesNotKeepOutOthers() {
        replay(PendingAckOp.ACK, 1, 100);
        replay(PendingAckOp.COMMIT, 1, 0);
        replay(PendingAckOp.ACK, 2, 50);
        replay(PendingAckOp.ACK, 3, 300);
        acks.finish(this::handle);

        assertThat(handled).containsExactly("ACK 1 100", "COMMIT 1", "ACK 3 300");
    }

    /** The messages had been acknowledged without a transaction. */
    @Test
    void aRefusedAcknowledgementEndsWithItsTransaction() {
        replay(PendingAckOp.ACK, 1, 100);
        replay(record(PendingAckOp.ABORT, 1, 0).setAckType(AckType.Individual));
        acks.finish(this::handle);

        assertThat(handled).isEmpty();
    }

    @Test
    void passesOnTheAcknowledgementOfAnOpenTransactionAtTheEnd() {
        replay(PendingAckOp.ACK, 1, 100);
        replay(PendingAckOp.ACK, 1, 150);
        replay(PendingAckOp.ACK, 1, 120);
        acks.finish(this::handle);

        assertThat(handled).containsExactly("ACK 1 150");
    }

    @Test
    void aLaterMessageOfTheSameBatchCounts() {
        long[] left = {0b1100, 0b1000, 0b1110};
        for (long ackSet : left) {
            PendingAckMetadataEntry record = record(PendingAckOp.ACK, 1, 100);
            record.getPendingAckMetadataAt(0).addAckSet(ackSet);
            replay(record);
        }
        List<Long> accepted = new ArrayList<>();
        acks.finish(record -> accepted.add(record.getPendingAckMetadataAt(0).getAckSetAt(0)));
        assertThat(accepted).containsExactly(0b1000L);
    }

    @Test
    void anAcknowledgementThatTheCursorHasPassedDoesNotKeepOutOthers() {
        markDelete = PositionFactory.create(1, 4);
        replay(PendingAckOp.ACK, 1, 2);
        replay(PendingAckOp.ACK, 2, 14);
        replay(record(PendingAckOp.ABORT, 1, 0).setAckType(AckType.Individual));

        acks.finish(this::handle);

        assertThat(handled).containsExactly("ACK 2 14");
    }

    @Test
    void theAbortOfAHolderThatTheCursorHasPassedShowsThatOthersWereRefused() {
        markDelete = PositionFactory.create(1, 4);
        replay(PendingAckOp.ACK, 1, 2);
        replay(PendingAckOp.ACK, 2, 14);
        replay(PendingAckOp.ABORT, 1, 0);

        acks.finish(this::handle);

        assertThat(handled).isEmpty();
    }

    @Test
    void theAbortOfATrimmedHolderLetsTheNextTransactionIn() {
        replay(PendingAckOp.ACK, 2, 20);
        replay(PendingAckOp.ABORT, 1, 0);
        replay(PendingAckOp.ACK, 3, 15);

        acks.finish(this::handle);

        assertThat(handled).containsExactly("ACK 3 15");
    }

    @Test
    void anAcknowledgementThatTheCursorHasPassedReplacesARefusedOne() {
        markDelete = PositionFactory.create(1, 4);
        replay(PendingAckOp.ACK, 1, 6);
        replay(PendingAckOp.ACK, 2, 14);
        replay(PendingAckOp.ABORT, 1, 0);
        replay(PendingAckOp.ACK, 2, 4);
        replay(PendingAckOp.COMMIT, 2, 0);

        assertThat(handled).containsExactly("ACK 2 4", "COMMIT 2");
    }

    private void replay(PendingAckOp op, long transaction, long entry) {
        replay(record(op, transaction, entry));
    }

    private void replay(PendingAckMetadataEntry record) {
        acks.replay(record, this::handle);
        record.clear(); // The replay reuses it.
    }

    private static PendingAckMetadataEntry record(PendingAckOp op, long transaction, long entry) {
        PendingAckMetadataEntry record = new PendingAckMetadataEntry()
                .setPendingAckOp(op)
                .setAckType(AckType.Cumulative)
                .setTxnidMostBits(0)
                .setTxnidLeastBits(transaction);
        if (op == PendingAckOp.ACK) {
            record.addPendingAckMetadata().setLedgerId(1).setEntryId(entry);
        }
        return record;
    }

    private void handle(PendingAckMetadataEntry record) {
        String positions = record.getPendingAckMetadatasCount() == 0
                ? ""
                : " " + record.getPendingAckMetadataAt(0).getEntryId();
        handled.add(record.getPendingAckOp() + " " + record.getTxnidLeastBits() + positions);
    }
}
