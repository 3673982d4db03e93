package io.ackrecovery.log.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Cursor;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.CursorState;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Offloaded;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Range;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedgerException.MetadataNotFoundException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.MetaStore;
import org.apache.bookkeeper.mledger.impl.MetaStore.MetaStoreCallback;
import org.apache.bookkeeper.mledger.proto.MLDataFormats.BatchedEntryDeletionIndexInfo;
import org.apache.bookkeeper.mledger.proto.MLDataFormats.KeyValue;
import org.apache.bookkeeper.mledger.proto.MLDataFormats.LongListMap;
import org.apache.bookkeeper.mledger.proto.MLDataFormats.LongProperty;
import org.apache.bookkeeper.mledger.proto.MLDataFormats.ManagedCursorInfo;
import org.apache.bookkeeper.mledger.proto.MLDataFormats.ManagedLedgerInfo;
import org.apache.bookkeeper.mledger.proto.MLDataFormats.ManagedLedgerInfo.LedgerInfo;
import org.apache.bookkeeper.mledger.proto.MLDataFormats.MessageRange;
import org.apache.bookkeeper.mledger.proto.MLDataFormats.NestedPositionInfo;
import org.apache.bookkeeper.mledger.proto.MLDataFormats.OffloadContext;
import org.apache.bookkeeper.mledger.proto.MLDataFormats.OffloadDriverMetadata;
import org.apache.bookkeeper.mledger.proto.MLDataFormats.PositionInfo;
import org.junit.jupiter.api.Test;

/** Runs with the classes of Pulsar 4.0. */
class ProtobufMetadataTest {

    private static final LedgerInfo CLOSED = LedgerInfo.newBuilder()
            .setLedgerId(3)
            .setEntries(10)
            .setSize(1_000)
            .setTimestamp(77)
            .build();
    private static final LedgerInfo OPEN =
            LedgerInfo.newBuilder().setLedgerId(5).build();

    private final ManagedLedgerMetadata metadata = new ProtobufMetadata();

    /** Answers every call that has a callback. */
    private static MetaStore store(Object answer) {
        return store(answer, new ArrayList<>());
    }

    /** @param written receives what is written */
    private static MetaStore store(Object answer, List<Object> written) {
        return (MetaStore) Proxy.newProxyInstance(
                MetaStore.class.getClassLoader(), new Class<?>[] {MetaStore.class}, (proxy, called, arguments) -> {
                    @SuppressWarnings("unchecked")
                    MetaStoreCallback<Object> callback = (MetaStoreCallback<Object>) arguments[arguments.length - 1];
                    if (called.getName().equals("asyncUpdateCursorInfo")) {
                        written.add(arguments[2]);
                    }
                    if (answer instanceof MetadataNotFoundException failure) {
                        callback.operationFailed(failure);
                    } else {
                        callback.operationComplete(answer, null);
                    }
                    return null;
                });
    }

    private static LedgerInfo offloaded(boolean complete) {
        OffloadContext context = OffloadContext.newBuilder()
                .setUidMsb(1)
                .setUidLsb(2)
                .setComplete(complete)
                .setBookkeeperDeleted(true)
                .setDriverMetadata(OffloadDriverMetadata.newBuilder()
                        .setName("s3")
                        .addProperties(KeyValue.newBuilder().setKey("bucket").setValue("b")))
                .build();
        return CLOSED.toBuilder().setOffloadContext(context).build();
    }

    @Test
    void listsLedgersAndProperties() {
        ManagedLedgerInfo info = ManagedLedgerInfo.newBuilder()
                .addLedgerInfo(CLOSED)
                .addLedgerInfo(OPEN)
                .addProperties(KeyValue.newBuilder().setKey("a").setValue("b"))
                .build();

        assertThat(metadata.listing(store(info), "log"))
                .isCompletedWithValue(new ManagedLedgerMetadata.Listing(
                        List.of(
                                new Ledger(3, 10, 1_000, 77, Optional.empty()),
                                new Ledger(5, 0, 0, 0, Optional.empty())),
                        Map.of("a", "b")));
    }

    @Test
    void failsIfTheManagedLedgerDoesNotExist() {
        CompletableFuture<?> listing = metadata.listing(store(new MetadataNotFoundException("gone")), "log");

        assertThatThrownBy(listing::join).hasCauseInstanceOf(MetadataNotFoundException.class);
    }

    @Test
    void findsCompleteCopiesInTieredStorage() {
        ManagedLedgerInfo info = ManagedLedgerInfo.newBuilder()
                .addLedgerInfo(offloaded(true))
                .addLedgerInfo(offloaded(false))
                .build();

        assertThat(metadata.listing(store(info), "log").join().ledgers())
                .extracting(Ledger::offloaded)
                .containsExactly(
                        Optional.of(new Offloaded(new UUID(1, 2), Map.of("bucket", "b"), true)), Optional.empty());
    }

    private static NestedPositionInfo position(long ledger, long entry) {
        return NestedPositionInfo.newBuilder()
                .setLedgerId(ledger)
                .setEntryId(entry)
                .build();
    }

    private static final MessageRange DELETED = MessageRange.newBuilder()
            .setLowerEndpoint(position(3, 10))
            .setUpperEndpoint(position(5, 2))
            .build();

    /** Of this entry, the record with index 1 was deleted. */
    private static final BatchedEntryDeletionIndexInfo PARTLY_DELETED = BatchedEntryDeletionIndexInfo.newBuilder()
            .setPosition(position(5, 4))
            .addDeleteSet(0b101)
            .build();

    private static final Map<Position, BitSet> REMAINING =
            Map.of(PositionFactory.create(5, 4), BitSet.valueOf(new long[] {0b101}));

    private static Range range(long ledger, long after, long upToLedger, long upTo) {
        return new Range(PositionFactory.create(ledger, after), PositionFactory.create(upToLedger, upTo));
    }

    @Test
    void readsACursor() {
        ManagedCursorInfo info = ManagedCursorInfo.newBuilder()
                .setCursorsLedgerId(-1)
                .setMarkDeleteLedgerId(3)
                .setMarkDeleteEntryId(9)
                .addIndividualDeletedMessages(DELETED)
                .addBatchedEntryDeletionIndexInfo(PARTLY_DELETED)
                .addProperties(LongProperty.newBuilder().setName("a").setValue(7))
                .build();

        assertThat(metadata.cursor(store(info), "log", "cursor"))
                .isCompletedWithValue(new Cursor(
                        -1,
                        new CursorState(
                                PositionFactory.create(3, 9),
                                List.of(range(3, 10, 5, 2)),
                                REMAINING,
                                Map.of("a", 7L))));
    }

    @Test
    void movesOnlyAClosedCursorAndOnlyForward() {
        ManagedCursorInfo closed = ManagedCursorInfo.newBuilder()
                .setCursorsLedgerId(-1)
                .setMarkDeleteLedgerId(3)
                .setMarkDeleteEntryId(9)
                .addProperties(LongProperty.newBuilder().setName("a").setValue(7))
                .build();
        List<Object> written = new ArrayList<>();

        assertThat(metadata.move(store(closed, written), "log", "cursor", PositionFactory.create(3, 12)))
                .isCompleted();
        assertThat(metadata.move(
                        store(closed.toBuilder().setCursorsLedgerId(5).build(), written),
                        "log",
                        "cursor",
                        PositionFactory.create(3, 13)))
                .isCompletedExceptionally();
        assertThat(metadata.move(store(closed, written), "log", "cursor", PositionFactory.create(3, 8)))
                .isCompletedExceptionally();

        assertThat(written)
                .containsExactly(closed.toBuilder().setMarkDeleteEntryId(12).build());
    }

    @Test
    void parsesAnEntryOfACursorLedger() {
        byte[] entry = PositionInfo.newBuilder()
                .setLedgerId(3)
                .setEntryId(4)
                .addIndividualDeletedMessages(DELETED)
                .addBatchedEntryDeletionIndexInfo(PARTLY_DELETED)
                .addProperties(LongProperty.newBuilder().setName("a").setValue(7))
                .build()
                .toByteArray();

        assertThat(metadata.cursorState(entry))
                .isEqualTo(new CursorState(
                        PositionFactory.create(3, 4), List.of(range(3, 10, 5, 2)), REMAINING, Map.of("a", 7L)));
    }

    /** With {@code managedLedgerPersistIndividualAckAsLongArray}. */
    @Test
    void parsesDeletedEntriesThatAreStoredAsBits() {
        byte[] entry = PositionInfo.newBuilder()
                .setLedgerId(3)
                .setEntryId(4)
                .addIndividualDeletedMessageRanges(LongListMap.newBuilder()
                        .setKey(3)
                        .addValues(0b1_0110_0001)
                        .addValues(1))
                .build()
                .toByteArray();

        assertThat(metadata.cursorState(entry).deleted())
                .containsExactly(range(3, -1, 3, 0), range(3, 4, 3, 6), range(3, 7, 3, 8), range(3, 63, 3, 64));
    }

    @Test
    void refusesAMalformedEntry() {
        assertThatThrownBy(() -> metadata.cursorState(new byte[] {1, 2, 3}))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
