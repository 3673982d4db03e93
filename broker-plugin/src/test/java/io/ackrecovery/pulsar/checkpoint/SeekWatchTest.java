package io.ackrecovery.pulsar.checkpoint;

import static io.ackrecovery.pulsar.checkpoint.TestRecords.ack;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.pulsar.checkpoint.SeekWatch.Seek;
import io.ackrecovery.store.record.AckedPosition;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SeekWatchTest {
    private final FakeCursor cursor = new FakeCursor();
    private final SeekWatch watch = new SeekWatch(
            new SubscriptionCursor(cursor.cursor()), () -> new LogPosition(7, 3), TestSummaries::noCommits);

    @BeforeEach
    void commitTenMessages() {
        cursor.markDelete = 9;
        watch.committed(new AckedPosition(1, 9));
    }

    @Test
    void aCheckpointThatBeganBeforeTheLastSeekIsNotEnough() {
        cursor.markDelete = 5;
        Seek first = watch.check().orElseThrow();
        cursor.markDelete = 2;
        Seek second = watch.check().orElseThrow();

        watch.forget(first);
        assertThat(watch.check()).contains(second);

        watch.forget(second);
        assertThat(watch.check()).isEmpty();
    }

    @Test
    void aSeekAlsoUndoesWhatACheckpointWasWriting() {
        cursor.markDelete = 5;
        watch.check();

        watch.repeatedUpTo(new LogPosition(7, 5), Optional.empty());

        assertThat(watch.check()).map(Seek::logEnd).contains(new LogPosition(7, 5));
    }

    @Test
    void aCumulativeAcknowledgementThatOverwritesAnAckSetIsNoSeek() {
        cursor.ackSets.put(10L, new long[] {0b1011});
        watch.committed(new AckedPosition(1, 10, 4, new long[] {0b1011}));

        cursor.ackSets.put(10L, new long[] {0b1110});
        assertThat(watch.check()).isEmpty();

        cursor.ackSets.clear();
        assertThat(watch.check()).isPresent();
    }

    @Test
    void aCommitThatTheCursorHasRefusedIsNoSeek() {
        watch.committed(new AckedPosition(2, 50));
        cursor.isClosed = true;
        watch.committed(new AckedPosition(1, 10));

        assertThat(watch.check()).isEmpty();
    }

    @Test
    void acknowledgementsAfterASeekDoNotKeepTheRecordsFromBeforeIt() {
        cursor.markDelete = 2;
        cursor.ackSets.put(7L, new long[0]);
        Seek seek = watch.check().orElseThrow();
        cursor.markDelete = 5;

        assertThat(new SubscriptionCursor(cursor.cursor()).remaining(ack(txn(1), 1, 3, 7), seek.left()))
                .contains(ack(txn(1), 1));
    }
}
