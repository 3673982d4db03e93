package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.internal.loss.Losses;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.proto.ManagedLedgerInfo.LedgerInfo;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** A topic with three full ledgers and an empty one, read through a managed ledger that can count too few entries. */
class UncountedEntriesTest {
    private static final int PER_LEDGER = 3;

    @AutoClose
    private static final RealLogs logs = RealLogs.start();

    private final AtomicInteger opens = new AtomicInteger();
    private final List<LogPosition> written = new ArrayList<>();

    @AutoClose
    private Writer writer;

    @BeforeEach
    void write(TestInfo test) {
        String name =
                "tenant/ns/persistent/" + test.getTestMethod().orElseThrow().getName();
        written.addAll(logs.write(name, 3, PER_LEDGER));
        writer = logs.writer(name);
    }

    @Test
    void readsTheEntriesAfterTheCountedOnes() {
        PendingAckLog log = open(countingUpTo(written.get(3)), LogPosition.EARLIEST);

        assertThat(log.size()).isEqualTo(written.size());
        assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
    }

    /** This is where the snapshot points while the transaction of the uncounted entry is open. */
    @Test
    void readsThemAlsoIfTheLogStartsAfterTheLastCountedEntry() {
        PendingAckLog log = open(countingUpTo(written.get(4)), written.get(4));

        assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written.subList(5, 9));
    }

    @Test
    void readsThemAlsoIfNoCountedEntryFollows() {
        PendingAckLog log = open(countingUpTo(written.get(7)), written.get(7));

        assertThat(Answers.positions(Answers.readAll(log))).containsExactly(written.get(8));
    }

    @Test
    void readsThemFromTieredStorageWithoutOpeningALedgerTwice() throws Exception {
        MemoryOffloader offloader = offloadTwoLedgers();

        PendingAckLog log = open(countingUpTo(written.get(3)), LogPosition.EARLIEST);

        assertThat(offloader.opens()).as("before the first read").isZero();
        assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
        assertThat(offloader.opens()).isEqualTo(2);
        assertThat(offloader.handles).allMatch(FakeHandle::isClosed);
    }

    @Test
    void aReopenedLogResumesAmongThoseInTieredStorage() throws Exception {
        offloadTwoLedgers();
        ManagedLedger topic = countingUpTo(written.get(3));
        PendingAckLog first = open(topic, LogPosition.EARLIEST);
        LogPosition next = Answers.of(first.read(written.get(3), 1, 1_000)).next();
        Answers.of(first.close());

        PendingAckLog reopened = open(topic, LogPosition.EARLIEST);

        assertThat(reopened.restOfLedger(next).entries()).isEqualTo(2);
        assertThat(Answers.positions(Answers.of(reopened.read(next, 10, 1_000)).entries()))
                .isEqualTo(written.subList(4, 6));
    }

    @Test
    void readsThemFromTheBookiesIfTheOffloadedCopyIsLost() throws Exception {
        offloadTwoLedgers().close();

        PendingAckLog log = open(countingUpTo(written.get(3)), LogPosition.EARLIEST);

        assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
    }

    private MemoryOffloader offloadTwoLedgers() throws Exception {
        MemoryOffloader offloader = new MemoryOffloader();
        writer.managedLedger().getConfig().setLedgerOffloader(offloader);
        writer.managedLedger().offloadPrefix(Positions.toManagedLedger(written.get(6)));
        return offloader;
    }

    @Test
    void opensNeitherEarlierLedgersNorTheOneThatIsWritten() {
        LogPosition last = writer.append(new byte[1]);

        open(writer.managedLedger(), written.get(6));

        assertThat(opens).hasValue(1);
        assertThat(writer.append(new byte[1])).isEqualTo(last.next());
    }

    @Test
    void aLostLedgerFailsOnlyTheReadThatNeedsIt() {
        logs.deleteLedger(written.get(5).ledgerId());

        assertThat(Answers.readAll(open(writer.managedLedger(), written.get(5))))
                .hasSize(PER_LEDGER);
        PendingAckLog log = open(writer.managedLedger(), written.get(4));
        Answers.failure(log.read(log.first(), 1, 1), LedgerLost.class);
    }

    @Test
    void leavesOutLosses() {
        BitSet second = new BitSet();
        second.set(1);

        PendingAckLog log = open(
                writer.managedLedger(),
                written.get(5),
                Losses.NONE.withGone(written.get(7).ledgerId(), second));

        assertThat(Answers.positions(Answers.readAll(log))).containsExactly(written.get(6), written.get(8));
    }

    private PendingAckLog open(ManagedLedger topic, LogPosition after) {
        return open(topic, after, Losses.NONE);
    }

    private PendingAckLog open(ManagedLedger topic, LogPosition after, Losses losses) {
        BatchReads batches = BatchReads.through(logs.client, RealLogs.READS.withoutBatches());
        LogParts parts = new LogParts(topic, null, logs.factory.getMetaStore(), logs.counting(opens), batches);
        return Answers.of(ManagedLedgerLog.ofTopic(parts, after, Set.of(), losses));
    }

    /** The writer's managed ledger, without the entries that follow this one in its ledger. */
    private ManagedLedger countingUpTo(LogPosition last) {
        ManagedLedger real = writer.managedLedger();
        NavigableMap<Long, LedgerInfo> ledgers = new TreeMap<>(real.getLedgersInfo());
        ledgers.compute(
                last.ledgerId(), (id, info) -> new LedgerInfo().copyFrom(info).setEntries(last.entryId() + 1));
        boolean isEnd = real.getLastConfirmedEntry().getLedgerId() == last.ledgerId();
        return (ManagedLedger) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ManagedLedger.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getLedgersInfo" -> ledgers;
                    case "getLastConfirmedEntry" ->
                        isEnd ? Positions.toManagedLedger(last) : real.getLastConfirmedEntry();
                    default -> method.invoke(real, arguments);
                });
    }
}
