package io.ackrecovery.pulsar.logs;

import io.ackrecovery.pulsar.logs.LoadRequest.OpenLog;
import java.util.concurrent.CompletionStage;

/**
 * Opens a log while its topic loads, before the subscription exists. It only saves time: it reports no failure, and the
 * load then opens the log as usual. Thread-safe; no method blocks.
 */
public interface EarlyOpen {

    /** Completes when this no longer has the log: it was not opened, is closed again, or was handed on. Never fails. */
    CompletionStage<Void> start();

    /** Whether its subscription may still ask for the log. Reads only local state. */
    boolean isAwaited();

    /** Opens nothing more, and closes the log once it is open, unless it was handed on by then. */
    void giveUp();

    /**
     * Completes with the log, which the caller must close. Fails if this load cannot have it, but only after the log has
     * closed.
     */
    CompletionStage<OpenLog> handTo(LoadRequest load);
}
