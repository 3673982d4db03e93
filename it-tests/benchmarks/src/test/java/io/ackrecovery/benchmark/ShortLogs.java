package io.ackrecovery.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Many short logs that are loaded concurrently. */
final class ShortLogs {

    private static final int WRITERS = 16;
    private static final EntryShape SHAPE = new EntryShape(false, 60);

    private ShortLogs() {}

    /** Writes logs of two ledgers, several at once because each takes a while. */
    static List<BrokerLog> write(BenchmarkBroker broker, int count, int entries) throws Exception {
        int entriesPerLedger = Math.max(1, entries / 2);
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
        try {
            List<Future<BrokerLog>> writing = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                writing.add(writers.submit(() -> broker.write(SHAPE, entries, entriesPerLedger)));
            }
            List<BrokerLog> logs = new ArrayList<>();
            for (Future<BrokerLog> log : writing) {
                logs.add(log.get());
            }
            return logs;
        } finally {
            writers.shutdownNow();
        }
    }
}
