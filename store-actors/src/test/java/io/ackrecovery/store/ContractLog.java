package io.ackrecovery.store;

import static org.awaitility.Awaitility.await;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.bookkeeper.Cursors;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.log.bookkeeper.PlainLedgerLogs;
import io.ackrecovery.log.bookkeeper.PlainLedgerLogs.LastLedger;
import io.ackrecovery.log.memory.InMemoryLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.client.api.WriteHandle;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;

/** One log as its writer sees it, for each way to store a log. Methods block. */
interface ContractLog {

    int PER_LEDGER = 10;

    PendingAckLogs logs();

    /** Appends a ledger of {@link #PER_LEDGER} entries. */
    List<LogPosition> append() throws Exception;

    /** Opens the log as another process, and appends a ledger. */
    void takeOver() throws Exception;

    /** Returns when the ledgers before the one of this entry are deleted. */
    void trim(LogPosition upTo) throws Exception;

    void lose(long ledger) throws Exception;

    record InMemory(String name, InMemoryLogs logs) implements ContractLog {

        @Override
        public List<LogPosition> append() {
            List<LogPosition> written = new ArrayList<>();
            while (written.size() < PER_LEDGER) {
                written.add(logs.append(name, new byte[1]));
            }
            logs.roll(name);
            return written;
        }

        @Override
        public void takeOver() {
            logs.fence(name);
            append();
        }

        @Override
        public void trim(LogPosition upTo) {
            logs.trim(name, upTo);
        }

        @Override
        public void lose(long ledger) {
            logs.deleteLedger(name, ledger);
        }
    }

    record Managed(
            String name,
            PendingAckLogs logs,
            BookKeeper client,
            ManagedLedgerFactoryImpl writer,
            ManagedLedgerFactoryImpl other,
            ManagedLedgerConfig config)
            implements ContractLog {

        @Override
        public List<LogPosition> append() throws Exception {
            return append(writer);
        }

        private List<LogPosition> append(ManagedLedgerFactoryImpl factory) throws Exception {
            ManagedLedger ledger = cursor(factory).getManagedLedger();
            List<LogPosition> written = new ArrayList<>();
            while (written.size() < PER_LEDGER) {
                Position added = ledger.addEntry(new byte[1]);
                written.add(new LogPosition(added.getLedgerId(), added.getEntryId()));
            }
            long full = written.get(0).ledgerId();
            until(() -> ledger.getLedgersInfo().lastKey() > full);
            return written;
        }

        private ManagedCursor cursor(ManagedLedgerFactoryImpl factory) throws Exception {
            return Cursors.withLedger(
                    factory.open(name, config).openCursor(ManagedLedgerLogs.CURSOR, InitialPosition.Earliest));
        }

        @Override
        public void takeOver() throws Exception {
            append(other);
        }

        @Override
        public void trim(LogPosition upTo) throws Exception {
            ManagedCursor cursor = cursor(writer);
            ManagedLedger ledger = cursor.getManagedLedger();
            List<Long> before =
                    List.copyOf(ledger.getLedgersInfo().headMap(upTo.ledgerId()).keySet());
            cursor.markDelete(PositionFactory.create(upTo.ledgerId(), upTo.entryId()));
            until(() -> {
                ledger.trimConsumedLedgersInBackground(new CompletableFuture<>());
                return before.stream()
                        .allMatch(id -> Answers.of(client.getLedgerMetadata(id).handle((found, gone) -> gone != null)));
            });
        }

        /** Closes the log with one entry in its last ledger. */
        LogPosition endWithOneEntry() throws Exception {
            ManagedLedger ledger = cursor(writer).getManagedLedger();
            Position added = ledger.addEntry(new byte[1]);
            ledger.close();
            return new LogPosition(added.getLedgerId(), added.getEntryId());
        }

        /** Deletes one entry, and stores the cursor. */
        void delete(LogPosition entry) throws Exception {
            ManagedCursor cursor = cursor(writer);
            cursor.delete(PositionFactory.create(entry.ledgerId(), entry.entryId()));
            cursor.getManagedLedger().close();
        }

        @Override
        public void lose(long ledger) throws Exception {
            client.deleteLedger(ledger);
        }

        private static void until(Callable<Boolean> condition) {
            await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5)).until(condition);
        }
    }

    record Plain(String name, BookKeeper client, LastLedger last, List<Long> ids) implements ContractLog {

        private static final byte[] PASSWORD = {1};

        Plain(String name, BookKeeper client, LastLedger last) {
            this(name, client, last, new CopyOnWriteArrayList<>());
        }

        @Override
        public PendingAckLogs logs() {
            return new PlainLedgerLogs(client, DigestType.CRC32C, PASSWORD, last, log -> log.equals(name) ? ids : null);
        }

        @Override
        public List<LogPosition> append() throws Exception {
            WriteHandle ledger = addOpenLedger();
            List<LogPosition> written = new ArrayList<>();
            while (written.size() < PER_LEDGER) {
                written.add(new LogPosition(ledger.getId(), ledger.append(new byte[1])));
            }
            ledger.close();
            return written;
        }

        WriteHandle addOpenLedger() {
            WriteHandle ledger = Answers.of(client.newCreateLedgerOp()
                    .withEnsembleSize(1)
                    .withWriteQuorumSize(1)
                    .withAckQuorumSize(1)
                    .withDigestType(DigestType.CRC32C)
                    .withPassword(PASSWORD)
                    .execute());
            ids.add(ledger.getId());
            return ledger;
        }

        @Override
        public void takeOver() throws Exception {
            append();
        }

        @Override
        public void trim(LogPosition upTo) throws Exception {
            while (ids.get(0) < upTo.ledgerId()) {
                lose(ids.remove(0));
            }
        }

        @Override
        public void lose(long ledger) throws Exception {
            client.deleteLedger(ledger);
        }
    }
}
