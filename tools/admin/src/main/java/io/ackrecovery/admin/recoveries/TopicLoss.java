package io.ackrecovery.admin.recoveries;

import io.ackrecovery.supervisor.status.GapTimes;
import io.ackrecovery.supervisor.status.LossPreview;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Entries that the cursors of a loaded topic cannot read, although no recovery has stopped. */
public sealed interface TopicLoss {

    /**
     * Entries that are proven lost.
     *
     * @param id that the recovery of the topic has, or would have
     * @param skip gives up exactly the entries of the preview. Can be repeated after a failure
     */
    record Skippable(
            String id,
            String topic,
            String cause,
            LossPreview preview,
            GapTimes times,
            Supplier<CompletionStage<Void>> skip)
            implements TopicLoss {}

    /** Entries that no skip gives up now, with the sentences that say why. */
    record Refused(String reason) implements TopicLoss {}
}
