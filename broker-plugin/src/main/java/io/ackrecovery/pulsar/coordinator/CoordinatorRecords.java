package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.pulsar.logs.OwnerCalls;
import io.ackrecovery.store.CoordinatorTransactions;
import io.ackrecovery.store.record.CoordinatorRecord;
import io.ackrecovery.store.replay.RecordHandler;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Applies a coordinator's records outside the replay's actor, because that takes the locks of the log's cursor. The
 * actor uses the transactions only between two batches.
 */
record CoordinatorRecords(CoordinatorTransactions transactions, OwnerCalls calls)
        implements RecordHandler<List<CoordinatorRecord>> {

    @Override
    public Decoder<List<CoordinatorRecord>> decoder() {
        return transactions.decoder();
    }

    @Override
    public CompletionStage<Void> apply(List<List<CoordinatorRecord>> entries) {
        return calls.call(() -> transactions.apply(entries));
    }

    @Override
    public void onSkipped(LogGap gap) {
        transactions.onSkipped(gap);
    }

    @Override
    public void onSkipped(LogGap gap, boolean mayReturn) {
        transactions.onSkipped(gap, mayReturn);
    }
}
