package io.ackrecovery.pulsar.buffer;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.pulsar.buffer.BufferStart.Source;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException.NonRecoverableLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.junit.jupiter.api.Test;

/** Where the replay of a topic starts. */
class BufferSnapshotTest {

    private static final Position SNAPSHOT = PositionFactory.create(1, 5);
    private static final Position END = PositionFactory.create(1, 9);
    private static final Duration SOON = Duration.ofSeconds(30);

    private final Map<String, String> properties = new HashMap<>();
    private final CompletableFuture<Position> reader = new CompletableFuture<>();
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final BufferSnapshot snapshot;

    BufferSnapshotTest() {
        ManagedLedger log = mock(ManagedLedger.class);
        when(log.getProperties()).thenReturn(properties);
        when(log.getLastConfirmedEntry()).thenReturn(END);
        PersistentTopic topic = mock(PersistentTopic.class);
        when(topic.getName()).thenReturn("persistent://public/default/topic");
        when(topic.getManagedLedger()).thenReturn(log);
        SnapshotLosses noDamage = mock(SnapshotLosses.class, call -> completedFuture(Optional.empty()));
        snapshot = new BufferSnapshot(topic, this::newProcessor, new SnapshotReads(), noDamage);
    }

    @Test
    void aTopicWithoutTransactionsIsNotRead() {
        reader.complete(null);

        assertStart(snapshot.read(), Source.NO_TRANSACTIONS, END);
    }

    @Test
    void aTopicWhoseSnapshotHasVanishedIsReadWhole() {
        properties.put(BufferSnapshots.HAD_TRANSACTIONS, "true");
        reader.complete(null);

        assertStart(snapshot.read(), Source.MISSING_SNAPSHOT, PositionFactory.EARLIEST);
    }

    @Test
    void aLostSegmentDiscardsThoseThatWereLoaded() {
        AbortedTxnProcessor used = snapshot.processor();
        reader.completeExceptionally(new NonRecoverableLedgerException("deleted"));

        assertStart(snapshot.read(), Source.LOST_SNAPSHOT, PositionFactory.EARLIEST);
        assertThat(snapshot.processor()).isNotSameAs(used);
    }

    @Test
    void onlyAnOperatorGivesUpAnUnavailableSnapshot() {
        reader.completeExceptionally(new IOException("the bookie is down"));

        assertThatThrownBy(snapshot.read()::join).hasRootCauseMessage("the bookie is down");
        assertStart(snapshot.skip(), Source.SKIPPED_SNAPSHOT, PositionFactory.EARLIEST);
    }

    @Test
    void aRunningReadServesTheNextAttemptAndWinsAgainstASkip() {
        CompletableFuture<BufferStart> first = snapshot.read();
        assertThat(begun).succeedsWithin(SOON);
        List<CompletableFuture<BufferStart>> all = List.of(first, snapshot.read(), snapshot.skip());

        reader.complete(SNAPSHOT);

        all.forEach(start -> assertStart(start, Source.SNAPSHOT, SNAPSHOT));
        verify(snapshot.processor()).recoverFromSnapshot();
    }

    private AbortedTxnProcessor newProcessor() {
        AbortedTxnProcessor processor = mock(AbortedTxnProcessor.class);
        when(processor.recoverFromSnapshot()).thenAnswer(call -> {
            begun.complete(null);
            return reader;
        });
        return processor;
    }

    private static void assertStart(CompletableFuture<BufferStart> start, Source source, Position after) {
        assertThat(start).succeedsWithin(SOON).isEqualTo(new BufferStart(source, after));
    }
}
