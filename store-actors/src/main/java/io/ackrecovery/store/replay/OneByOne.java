package io.ackrecovery.store.replay;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Applies the records of a batch one after the other, and so knows which of them has failed. */
record OneByOne<R>(RecordHandler.Decoder<R> decoder, RecordHandler.Applier<R> applier) implements RecordHandler<R> {

    @Override
    public CompletionStage<Void> apply(List<R> records) {
        for (int applied = 0; applied < records.size(); applied++) {
            try {
                applier.apply(records.get(applied));
            } catch (Exception failure) {
                return CompletableFuture.failedFuture(new PartlyApplied(applied, failure));
            }
        }
        return CompletableFuture.completedFuture(null);
    }
}
