package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.TestSupervisor;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.store.FoldingTarget;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.concurrent.TimeUnit;

/** A supervised replay of one log into a {@link FoldingTarget}. */
final class Replay {

    private Replay() {}

    /** @return entries per second */
    static double run(PendingAckLogs logs, LongLog log) throws Exception {
        FoldingTarget target = new FoldingTarget();
        try (TestSupervisor supervisor = new TestSupervisor(logs)) {
            long began = System.nanoTime();
            Outcome outcome = supervisor.recover(log.name(), target).get();
            double seconds = (System.nanoTime() - began) / (double) TimeUnit.SECONDS.toNanos(1);
            if (!(outcome instanceof Outcome.Complete) || target.entriesApplied() != log.entries()) {
                throw new IllegalStateException(outcome + ", applied " + target.entriesApplied());
            }
            return log.entries() / seconds;
        }
    }
}
