package io.ackrecovery.cli.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.StoredCursor;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.hanging.Traces;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SubscriptionReadingTest {

    /** After an unload, Pulsar delivers these messages although the transaction is open. */
    @Test
    void doesNotClaimThatACumulativeAcknowledgementHoldsMessages() {
        TxnId open = new TxnId(0, 1);
        SubscriptionReading reading = new SubscriptionReading(
                Set.of(open), new Traces(LogKind.PENDING_ACKS, Set.of(open)), StoredCursor.NONE);

        reading.apply(List.of(
                new PendingAckEntry(new LogPosition(9, 0), List.of(new CumulativeAck(open, new AckedPosition(5, 4))))));

        assertThat(((ParticipantState.Read) reading.result(List.of()))
                        .holds()
                        .get(open)
                        .text())
                .isEqualTo("holds a cumulative acknowledgement up to 5:4");
    }
}
