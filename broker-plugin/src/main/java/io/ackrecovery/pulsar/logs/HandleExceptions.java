package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.LogException;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.Outcome;
import org.apache.bookkeeper.client.api.BKException;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.ManagedLedgerException.ManagedLedgerFencedException;
import org.apache.bookkeeper.mledger.ManagedLedgerException.NonRecoverableLedgerException;
import org.apache.pulsar.broker.service.BrokerServiceException.NotAllowedException;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.metadata.api.MetadataStoreException;

/**
 * Maps failures to exceptions for Pulsar's pending-ack handle. Depending on the exception's class, the handle either retries forever, with
 * a backoff from 100 ms to one minute, or fails until the topic is loaded again.
 */
public final class HandleExceptions {

    private HandleExceptions() {}

    /** Whether the handle would retry. Must match {@code PendingAckHandleImpl.isRetryableException}. */
    static boolean isRetried(Throwable failure) {
        return failure instanceof ManagedLedgerException
                        && !(failure instanceof ManagedLedgerFencedException)
                        && !(failure instanceof NonRecoverableLedgerException)
                || failure instanceof PulsarClientException.BrokerPersistenceException
                || failure instanceof PulsarClientException.LookupException
                || failure instanceof PulsarClientException.ConnectException
                || failure instanceof MetadataStoreException
                || failure instanceof BKException;
    }

    /** A failure that the handle retries. */
    public static Exception transientFailure(String message, Throwable cause) {
        return new ManagedLedgerException(message, cause);
    }

    /**
     * For a log that was closed or fenced before anything was replayed. The handle retries, unless the cause is that this broker does not own
     * the topic.
     */
    static Throwable ofEarlyEnd(Throwable cause) {
        Throwable why = cause.getCause();
        return why instanceof ServiceUnitNotReadyException || isRetried(why)
                ? why
                : transientFailure(cause.getMessage(), cause);
    }

    /** The supervisor has refused the recovery because of a limit. The handle retries. */
    static Exception ofRefusal(Outcome.Refused refused) {
        return transientFailure("Recovery was refused: " + refused.reason(), null);
    }

    /** For a store that was closed during its replay. The handle does not retry; clients look up the topic again. */
    public static ServiceUnitNotReadyException closedUnderReplay(String log) {
        return new ServiceUnitNotReadyException("Log " + log + " was closed before its replay ended");
    }

    /** For the requests that have waited for a load that failed. The handle does not retry; coordinators repeat a commit or abort. */
    public static ServiceUnitNotReadyException notReplayed(String log) {
        return new ServiceUnitNotReadyException("Log " + log + " was not replayed");
    }

    /** Like {@link #notReplayed}, for a recovery that has stopped before the log was open. */
    public static ServiceUnitNotReadyException notOpened(String log, Throwable cause) {
        ServiceUnitNotReadyException exception =
                new ServiceUnitNotReadyException("Log " + log + " was not opened: " + Causes.text(cause));
        exception.initCause(cause);
        return exception;
    }

    /** For an exception before the handle has its store. The handle retries. */
    static Exception unexpected(String log, Throwable cause) {
        return transientFailure("Log " + log + " was not loaded: " + Causes.text(cause), cause);
    }

    /** The load's actor or actor system has ended. The handle retries and finds a new one. */
    public static Exception supervisionEnded(String log) {
        return transientFailure(
                "Log " + log + " was not loaded: Ack Recovery's actor system has ended or restarted", null);
    }

    /** Fails the handle's future before the handle does, since its own exception does not contain the cause. */
    public static void failHandle(PendingAckHandleImpl handle, Throwable cause) {
        if (handle != null) {
            handle.pendingAckHandleFuture().completeExceptionally(notAllowed(cause));
        }
    }

    /** For a recovery that has stopped: the original exception, unless the handle would retry it. */
    public static Throwable ofStop(Throwable cause) {
        Throwable original = cause instanceof LogException && cause.getCause() != null ? cause.getCause() : cause;
        return original instanceof ManagedLedgerException && !isRetried(original) ? original : notAllowed(cause);
    }

    /** Neither the handle nor clients retry this exception. Its message names the ledger or entry. */
    private static NotAllowedException notAllowed(Throwable cause) {
        NotAllowedException exception = new NotAllowedException(
                "Pending acknowledgements cannot be recovered, subscription is not loaded: " + Causes.text(cause));
        exception.initCause(cause);
        return exception;
    }
}
