package io.ackrecovery.admin.internal;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.recoveries.Request;
import java.util.concurrent.CompletionStage;

/** The endpoints of a broker for the repair after lost disks. No method blocks; each may throw or fail with a refusal. */
public interface Repairs {

    /** Starts a preview or repair in this broker, or joins the same one. */
    CompletionStage<?> start(Request request, Brokers brokers);

    /** A repair stops if its progress is no longer requested. */
    CompletionStage<?> progress(Request request, String id);

    /** What a repair must know of this broker, in a format for brokers only. */
    CompletionStage<?> facts(Request request);

    /** Unlike Pulsar's own command, this does not load the topic or coordinator first. */
    CompletionStage<?> unload(Request request);

    /** Lets a recovery make its next attempt now. */
    CompletionStage<?> resume(Request request);
}
