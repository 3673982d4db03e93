package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.log.internal.loss.Losses;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;

/** Writes and opens logs on three embedded bookies, for tests. Methods block. */
final class RealLogs implements AutoCloseable {
    static final ReadSettings READS = new ReadSettings(
            true, Duration.ofMillis(500), Duration.ofMinutes(1), 32 << 20, Long.MAX_VALUE, Long.MAX_VALUE);

    final EmbeddedBookKeeper bookKeeper;
    final BookKeeper client;
    final ManagedLedgerFactoryImpl factory;

    /** Writers of the logs that {@link #append} has written. */
    private final Map<String, Writer> writers = new HashMap<>();

    /** For a static field with {@code @AutoClose}. */
    static RealLogs start() {
        try {
            return new RealLogs();
        } catch (Exception failed) {
            throw new IllegalStateException("no bookies", failed);
        }
    }

    private RealLogs() throws Exception {
        // No request may time out: a write that did would change its ensemble, and a read would ask another copy.
        bookKeeper = EmbeddedBookKeeper.builder()
                .bookies(3)
                .readTimeout(Duration.ofMinutes(1))
                .start();
        client = bookKeeper.newClient();
        factory = bookKeeper.newManagedLedgerFactory(client);
    }

    ManagedLedgerConfig config() {
        return bookKeeper.config(1_000);
    }

    Writer writer(String name) {
        return new Writer(factory, name, config());
    }

    /** Writes {@code ledgers} ledgers with {@code entries} entries of 100 bytes each. */
    List<LogPosition> write(String name, int ledgers, int entries, ManagedLedgerConfig config) {
        List<LogPosition> written = new ArrayList<>();
        for (int ledger = 0; ledger < ledgers; ledger++) {
            try (Writer writer = new Writer(factory, name, config)) {
                for (int entry = 0; entry < entries; entry++) {
                    written.add(writer.append(new byte[100]));
                }
            }
        }
        return written;
    }

    List<LogPosition> write(String name, int ledgers, int entries) {
        return write(name, ledgers, entries, config());
    }

    /** Appends one entry. Starts a new ledger after every {@code perLedger} entries. */
    LogPosition append(String name, byte[] payload, int perLedger) {
        Writer writer = writers.get(name);
        if (writer != null && writer.lastEntry() + 1 == perLedger) {
            closeWriter(name);
        }
        return writers.computeIfAbsent(name, this::writer).append(payload);
    }

    /** Closes the writer that {@link #append} uses. */
    void closeWriter(String name) {
        writers.remove(name).close();
    }

    void deleteLedger(long ledger) {
        try {
            client.deleteLedger(ledger);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Without the entries that were read during the open, so that each read meets the faults of a test. */
    PendingAckLog open(String name, ManagedLedgerConfig config, ReadSettings reads) {
        ManagedLedgerLogs logs = new ManagedLedgerLogs(factory, client, log -> config, reads);
        BookKeeperLog log = (BookKeeperLog) Answers.of(logs.open(name, Set.of()));
        log.early().close();
        return log;
    }

    PendingAckLog open(String name) {
        return open(name, config(), READS);
    }

    /** A log over the open parts of the writer. */
    PendingAckLog over(Writer writer) {
        return over(writer, client, BatchReads.through(client, READS));
    }

    /** The same, but read entry by entry, so that only {@code reader} is used. */
    PendingAckLog over(Writer writer, org.apache.bookkeeper.client.api.BookKeeper reader) {
        return over(writer, reader, BatchReads.through(client, READS.withoutBatches()));
    }

    PendingAckLog over(Writer writer, org.apache.bookkeeper.client.api.BookKeeper reader, BatchReads batches) {
        LogParts parts = new LogParts(writer.managedLedger(), writer.cursor(), factory.getMetaStore(), reader, batches);
        return ManagedLedgerLog.asOfNow(parts, Set.of(), Losses.NONE, upTo -> {});
    }

    /** The same client, but counting how many ledgers it opens. */
    org.apache.bookkeeper.client.api.BookKeeper counting(AtomicInteger opens) {
        Class<?> type = org.apache.bookkeeper.client.api.BookKeeper.class;
        return (org.apache.bookkeeper.client.api.BookKeeper)
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("newOpenLedgerOp")) {
                        opens.incrementAndGet();
                    }
                    return method.invoke(client, arguments);
                });
    }

    @Override
    public void close() {
        bookKeeper.close();
    }
}
