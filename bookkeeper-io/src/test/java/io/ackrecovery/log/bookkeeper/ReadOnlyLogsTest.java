package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.SnapshotTopics.Partitioning;
import io.ackrecovery.log.internal.writes.LogProperties;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Cursor;
import io.netty.buffer.ByteBufUtil;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.bookkeeper.client.BookKeeper.DigestType;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.client.api.LedgerMetadata.State;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.bookkeeper.mledger.impl.MetaStore;
import org.apache.bookkeeper.mledger.impl.MetaStore.MetaStoreCallback;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadOnlyLogsTest {

    @AutoClose
    private static final RealLogs logs = RealLogs.start();

    private static PendingAckLog open(String name) {
        return Answers.of(readOnly().open(name, Set.of()));
    }

    private static ReadOnlyLogs readOnly() {
        return new ReadOnlyLogs(logs.factory.getMetaStore(), logs.client, logs.config(), RealLogs.READS);
    }

    @Test
    void readsALogThatIsStillWritten() throws Exception {
        try (Writer owner = logs.writer("live")) {
            List<LogPosition> written = new ArrayList<>(owner.append(20));

            PendingAckLog log = open("live");

            assertThat(log.end()).isEqualTo(written.get(19));
            assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
            LogPosition next = owner.append(new byte[100]);
            assertThat(next).isEqualTo(written.get(19).next());
            assertThat(logs.client.getLedgerMetadata(next.ledgerId()).get().getState())
                    .isEqualTo(State.OPEN);
            Answers.of(log.confirmOwned());
            Answers.of(log.close());
        }
    }

    @Test
    void readsAnEmptyLogThatIsStillWritten() {
        try (Writer owner = logs.writer("live-empty")) {
            PendingAckLog log = open("live-empty");

            assertThat(log.size()).isZero();
            assertThat(log.end()).isLessThan(log.first());
            assertThat(owner.append(new byte[1]).entryId()).isZero();
        }
    }

    @Test
    void startsAfterTheTrimPositionOfTheOwner() throws Exception {
        try (Writer owner = logs.writer("trimmed")) {
            List<LogPosition> written = owner.append(20);
            owner.markDelete(written.get(4));
            owner.markDelete(written.get(11));

            PendingAckLog log = open("trimmed");

            assertThat(log.first()).isEqualTo(written.get(12));
            assertThat(log.size()).isEqualTo(8);
        }
        assertThat(open("trimmed").first().entryId()).isEqualTo(12);
    }

    @Test
    void readsApprovedGapsButStoresNone() {
        ApprovedGaps approved = new ApprovedGaps(Set.of(), Set.of(new LogPosition(Long.MAX_VALUE, 3)));
        logs.write("approved", 1, 10);
        PendingAckLog owned = logs.open("approved");
        Answers.of(owned.approve(approved));

        PendingAckLog log = open("approved");
        Answers.of(log.approve(new ApprovedGaps(Set.of(Long.MAX_VALUE), Set.of())));

        assertThat(log.approved()).isEqualTo(approved);
        assertThat(owned.approved()).isEqualTo(approved);
        Answers.of(owned.close());
        assertThat(open("approved").approved()).isEqualTo(approved);
    }

    @Test
    void ignoresMalformedApprovedGaps() {
        try (Writer owner = logs.writer("malformed")) {
            owner.append(1);
            Answers.of(LogProperties.set(owner.managedLedger(), StoredApprovals.PROPERTY, "of a later version"));

            assertThat(open("malformed").approved()).isEqualTo(ApprovedGaps.NONE);
            assertThat(logs.over(owner).approved()).isEqualTo(ApprovedGaps.NONE);
        }
    }

    /** The owner of a coordinator's log deletes the records of each transaction that has ended. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void skipsEntriesThatTheOwnerHasDeletedIndividually(boolean storedAsBits) throws Exception {
        String name = "pulsar/system/persistent/__transaction_log_" + (storedAsBits ? 1 : 0);
        ManagedLedgerConfig config = logs.config();
        config.setPersistIndividualAckAsLongArray(storedAsBits);
        List<LogPosition> needed = new ArrayList<>();
        long emptyLedger = -1;
        for (int ledger = 0; ledger < 3; ledger++) {
            try (Writer owner = new Writer(logs.factory, name, config)) {
                List<LogPosition> written = owner.append(10);
                List<LogPosition> deleted = ledger == 1 ? written : written.subList(2, 5);
                owner.cursor()
                        .delete(deleted.stream().map(Positions::toManagedLedger).toList());
                needed.addAll(written);
                needed.removeAll(deleted);

                emptyLedger = ledger == 1 ? written.get(0).ledgerId() : emptyLedger;

                assertThat(Answers.positions(Answers.readAll(open(name)))).isEqualTo(needed);
            }
            assertThat(Answers.positions(Answers.readAll(open(name)))).isEqualTo(needed);
        }
        logs.client.deleteLedger(emptyLedger);
        assertThat(Answers.positions(Answers.readAll(open(name)))).isEqualTo(needed);
    }

    @Test
    void readsATopicAfterItsLastSnapshot() throws Exception {
        List<LogPosition> busy = logs.write("t/n/persistent/busy", 2, 10);
        List<LogPosition> idle = logs.write("t/n/persistent/idle", 1, 10);
        List<LogPosition> other = logs.write("t/n/persistent/other", 1, 10);
        long compacted = compactedLedger("persistent://t/n/idle", idle.get(4));
        try (Writer snapshots = logs.writer("t/n/persistent/__transaction_buffer_snapshot")) {
            ManagedCursor compaction =
                    Cursors.withLedger(snapshots.managedLedger().openCursor("__compaction"));
            compaction.markDelete(
                    Positions.toManagedLedger(snapshots.append(
                            ByteBufUtil.getBytes(SnapshotMessages.snapshot("persistent://t/n/idle", idle.get(4))))),
                    Map.of("CompactedTopicLedger", compacted));
            for (LogPosition position : List.of(busy.get(3), busy.get(12))) {
                snapshots.append(ByteBufUtil.getBytes(SnapshotMessages.snapshot("persistent://t/n/busy", position)));
            }

            assertThat(transactionsOf("busy")).isEqualTo(busy.subList(13, 20));
            assertThat(transactionsOf("idle")).isEqualTo(idle.subList(5, 10));
            assertThat(transactionsOf("other")).isEqualTo(other);
        }
    }

    @Test
    void findsASnapshotThatIsCompactedAgainWhileItIsRead() throws Exception {
        LogPosition snapshot = new LogPosition(3, 4);
        long before = compactedLedger("persistent://t/compacting/topic", snapshot);
        long after = compactedLedger("persistent://t/compacting/topic", snapshot);
        String name = "t/compacting/persistent/__transaction_buffer_snapshot";
        List<LogPosition> written = logs.write(name, 1, 2);
        compact(name, written.get(0), before);

        BufferSnapshots snapshots = new BufferSnapshots(afterTheFirstCursorRead(() -> {
            compact(name, written.get(1), after);
            logs.deleteLedger(before);
        }));

        assertThat(Answers.of(snapshots.of("t/compacting/persistent/topic")).replayedAfter())
                .isEqualTo(snapshot);
    }

    @Test
    void lostSingleSnapshotsSpareATopicWithAnIndexOnlyIfBrokersUseSegments() throws Exception {
        String topic = "t/both/persistent/topic";
        String single = "t/both/persistent" + SnapshotTopics.SINGLE;
        long lost = logs.write(single, 2, 1).get(0).ledgerId();
        logs.deleteLedger(lost);
        try (Writer indexes = logs.writer("t/both/persistent" + SnapshotTopics.INDEXES)) {
            // No segments, no aborts, position 3:4.
            indexes.append(ByteBufUtil.getBytes(
                    SnapshotMessages.message("persistent://t/both/topic", new byte[] {0, 2, 0, 8, 6})));
        }
        StoredMetadata stored = new StoredMetadata(logs.factory.getMetaStore(), logs.client, logs.config());
        SnapshotTopics topics = new SnapshotTopics(stored, logs.client, SnapshotFormat.SEGMENTED, Partitioning.UNKNOWN);
        SnapshotDamage damage = Answers.of(topics.findDamage(topic, () -> {})).orElseThrow();

        assertThat(damage.ledger()).isEqualTo(lost);
        assertThat(Answers.of(topics.indexed(topic + "2"))).containsExactly(topic);
        for (SnapshotFormat format : SnapshotFormat.values()) {
            boolean spared = format == SnapshotFormat.SEGMENTED;
            assertThat(damage.sparesIndexed(format)).isEqualTo(spared);
            assertThat(Answers.of(new BufferSnapshots(stored, format, Partitioning.UNKNOWN).of(topic))
                            .replayedAfter())
                    .isEqualTo(spared ? new LogPosition(3, 4) : LogPosition.EARLIEST);
        }
        assertThat(Answers.of(topics.persists(damage))).isTrue();
        logs.factory.delete(single);
        assertThat(Answers.of(topics.persists(damage))).isFalse();
    }

    @Test
    void aLeftoverWithANewerLedgerHidesNoDamage() throws Exception {
        String single = "t/leftover/persistent" + SnapshotTopics.SINGLE;
        long lost = logs.write(single + "-partition-0", 2, 1).get(0).ledgerId();
        logs.deleteLedger(lost);
        logs.write(single, 2, 1);
        StoredMetadata stored = new StoredMetadata(logs.factory.getMetaStore(), logs.client, logs.config());
        SnapshotTopics topics = new SnapshotTopics(
                stored,
                logs.client,
                SnapshotFormat.SINGLE,
                topic -> CompletableFuture.completedFuture(Optional.of(topic.equals(single))));

        assertThat(Answers.of(topics.findDamage("t/leftover/persistent/topic", () -> {})))
                .map(SnapshotDamage::ledger)
                .contains(lost);
    }

    private static long compactedLedger(String topic, LogPosition snapshot) throws Exception {
        LedgerHandle compacted = logs.client.createLedger(1, 1, DigestType.CRC32, new byte[0]);
        compacted.addEntry(
                ByteBufUtil.getBytes(SnapshotMessages.compacted(SnapshotMessages.snapshot(topic, snapshot))));
        compacted.close();
        return compacted.getId();
    }

    private static void compact(String topic, LogPosition upTo, long ledger) throws Exception {
        try (Writer owner = logs.writer(topic)) {
            Cursors.withLedger(owner.managedLedger().openCursor("__compaction", InitialPosition.Earliest))
                    .markDelete(Positions.toManagedLedger(upTo), Map.of("CompactedTopicLedger", ledger));
        }
    }

    /** Runs {@code change} when the metadata of a cursor has been read for the first time, but not yet returned. */
    private static StoredMetadata afterTheFirstCursorRead(Executable change) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (!method.getName().equals("asyncGetCursorInfo") || !isFirst.getAndSet(false)) {
                return method.invoke(logs.factory.getMetaStore(), arguments);
            }
            CompletableFuture<Callable<?>> answer = new CompletableFuture<>();
            MetaStoreCallback<?> holding = proxy(
                    MetaStoreCallback.class,
                    (callback, result, values) -> answer.complete(() -> result.invoke(arguments[2], values)));
            method.invoke(logs.factory.getMetaStore(), arguments[0], arguments[1], holding);
            Callable<?> outdated = Answers.of(answer);
            change.execute();
            return outdated.call();
        };
        return new StoredMetadata(proxy(MetaStore.class, handler), logs.client, logs.config());
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static List<LogPosition> transactionsOf(String topic) {
        return Answers.positions(Answers.readAll(open(LogKind.bufferOf("t/n/persistent/" + topic))));
    }

    @Test
    void findsRecordsThatTheOwnerHasDeletedFromAnEntry() throws Exception {
        String name = "pulsar/system/persistent/__transaction_log_2";
        ManagedLedgerConfig config = logs.config();
        config.setDeletionAtBatchIndexLevelEnabled(true);
        try (Writer owner = new Writer(logs.factory, name, config)) {
            List<LogPosition> written = owner.append(3);
            LogPosition entry = written.get(1);
            owner.cursor()
                    .delete(List.of(
                            AckSetStateUtil.createPositionWithAckSet(
                                    entry.ledgerId(), entry.entryId(), new long[] {0b101}),
                            Positions.toManagedLedger(written.get(2))));

            StoredCursor cursor = Answers.of(new StoredMetadata(logs.factory.getMetaStore(), logs.client, config)
                    .cursor(name, LogKind.COORDINATOR.cursor()));

            assertThat(cursor.isDeleted(entry, 0)).isFalse();
            assertThat(cursor.isDeleted(entry, 1)).isTrue();
            assertThat(Answers.positions(Answers.readAll(open(name)))).contains(entry);
        }
    }

    @Test
    void usesTheStoredPositionIfTheCursorLedgerIsLost() throws Exception {
        try (Writer owner = logs.writer("cursor-lost")) {
            List<LogPosition> written = owner.append(20);
            owner.markDelete(written.get(4));
            owner.markDelete(written.get(11));
            Cursor cursor = storedCursor("cursor-lost");
            logs.client.deleteLedger(cursor.ledgerId());

            assertThat(open("cursor-lost").first())
                    .isLessThan(written.get(12))
                    .isIn(
                            written.get(0),
                            Positions.fromManagedLedger(cursor.state().markDelete())
                                    .next());
        }
    }

    private static Cursor storedCursor(String log) {
        return Answers.of(StoredMetadata.FORMAT.cursor(logs.factory.getMetaStore(), log, ManagedLedgerLogs.CURSOR));
    }

    @Test
    void followsACursorWhoseLedgerIsReplacedWhileItIsRead() throws Exception {
        String name = "cursor-replaced";
        ManagedLedgerConfig config = logs.config().setMetadataMaxEntriesPerLedger(3);
        try (Writer owner = new Writer(logs.factory, name, config)) {
            List<LogPosition> written = owner.append(20);
            owner.markDelete(written.get(4));
            long cursorLedger = storedCursor(name).ledgerId();

            StoredMetadata stored = afterTheFirstCursorRead(() -> {
                for (LogPosition position : written.subList(5, 12)) {
                    owner.markDelete(position);
                }
                await().until(() -> isDeleted(cursorLedger));
            });

            assertThat(Answers.of(stored.markDelete(name, ManagedLedgerLogs.CURSOR)))
                    .isBetween(written.get(4), written.get(11));
        }
    }

    @Test
    void skipsALedgerThatItsOwnerTrims() throws Exception {
        logs.write("trimmed-during-read", 1, 10);
        try (Writer owner = logs.writer("trimmed-during-read")) {
            List<LogPosition> written = owner.append(10);
            PendingAckLog log = open("trimmed-during-read");

            owner.markDelete(written.get(3));
            await().until(() -> isDeleted(log.first().ledgerId()));

            assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
        }
    }

    private static boolean isDeleted(long ledger) {
        StoredMetadata stored = new StoredMetadata(logs.factory.getMetaStore(), logs.client, logs.config());
        return Answers.of(stored.entries(ledger)).isEmpty();
    }

    @Test
    void skipsALostLedgerThatItsOwnerStillListsButNoLongerNeeds() throws Exception {
        ManagedLedgerConfig retaining = logs.config();
        retaining.setRetentionTime(-1, TimeUnit.SECONDS).setRetentionSizeInMB(-1);
        logs.write("retained", 1, 10);
        try (Writer owner = new Writer(logs.factory, "retained", retaining)) {
            List<LogPosition> written = owner.append(10);
            PendingAckLog log = open("retained");

            owner.markDelete(written.get(3));
            logs.client.deleteLedger(log.first().ledgerId());

            assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
        }
    }

    /** Only brokers have the offloader. Without it, the ledger must not be reported as lost. */
    @Test
    void refusesAnOffloadedLedgerWithoutAnOffloader() throws Exception {
        ManagedLedgerConfig offloading = logs.config();
        offloading.setLedgerOffloader(new MemoryOffloader());
        List<LogPosition> written = logs.write("offloaded", 3, 10, offloading);
        try (Writer writer = new Writer(logs.factory, "offloaded", offloading)) {
            writer.managedLedger().offloadPrefix(Positions.toManagedLedger(written.get(19)));
        }
        logs.client.deleteLedger(written.get(0).ledgerId());

        LogRefused refused = Answers.failure(open("offloaded").read(written.get(0), 1, 1000), LogRefused.class);

        assertThat(refused).hasMessageContaining("ledger " + written.get(0).ledgerId() + " is in tiered storage only");
    }

    @Test
    void rejectsATrim() {
        List<LogPosition> written = logs.write("untrimmed", 1, 5);
        PendingAckLog log = open("untrimmed");

        Answers.failure(log.trim(written.get(3)), LogRefused.class);

        assertThat(open("untrimmed").first()).isEqualTo(written.get(0));
    }

    @Test
    void rejectsCallsAfterClose() {
        logs.write("closed", 1, 5);
        PendingAckLog log = open("closed");

        Answers.of(log.close());
        Answers.of(log.close());

        Answers.failure(log.read(log.first(), 1, 1), LogClosed.class);
        Answers.failure(log.confirmOwned(), LogClosed.class);
    }
}
