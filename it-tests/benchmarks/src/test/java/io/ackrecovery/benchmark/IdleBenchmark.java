package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.TestSupervisor;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.store.PendingAckTarget;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Measures the memory of idle recoveries: actor, supervisor state and trim index. All of them share one in-memory log and one target,
 * because a broker keeps the managed ledger open anyway.
 */
final class IdleBenchmark {

    private static final int ENTRIES = 100;

    private static final byte[] PAYLOAD = PendingAckRecordFormat.encode(
            new PendingAckRecord.IndividualAck(new TxnId(1, 1), List.of(new AckedPosition(5, 5))));

    /** Short intervals, so that the memory of finished recoveries and cancelled timers is free before it is measured. */
    private static final String SETTINGS =
            "ack-recovery.supervisor { housekeeping-interval = 5s, outage.window = 1s, max-recoveries = 1000000 }";

    private static final long SETTLED_MILLIS = 10_000;

    private IdleBenchmark() {}

    static void run(Options options) throws Exception {
        int stores = options.number("--stores", 10_000);
        PendingAckTarget target = entries -> CompletableFuture.completedFuture(null);
        PendingAckLog sameForAll = new MemoryLog(Collections.nCopies(ENTRIES, PAYLOAD));
        PendingAckLogs logs = (name, abandoned) -> CompletableFuture.completedFuture(sameForAll);
        try (TestSupervisor supervisor = TestSupervisor.unobserved(logs, SETTINGS)) {
            recover(supervisor, target, 0, 100);
            long before = usedAfterCollection();
            recover(supervisor, target, 100, 100 + stores);
            long after = usedAfterCollection();
            Findings findings = new Findings(options);
            findings.add(
                    "%,d idle recoveries".formatted(stores),
                    Map.of("bytes of heap each", (double) (after - before) / stores));
            findings.write();
        }
    }

    private static void recover(TestSupervisor supervisor, PendingAckTarget target, int from, int to) {
        List<CompletableFuture<Outcome>> recoveries = IntStream.range(from, to)
                .mapToObj(i -> supervisor.recover("log-" + i, target))
                .toList();
        for (CompletableFuture<Outcome> recovery : recoveries) {
            if (!(recovery.join() instanceof Outcome.Complete)) {
                throw new IllegalStateException(recovery.join().toString());
            }
        }
    }

    private static long usedAfterCollection() throws InterruptedException {
        Thread.sleep(SETTLED_MILLIS);
        for (int i = 0; i < 5; i++) {
            System.gc();
            Thread.sleep(200);
        }
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
