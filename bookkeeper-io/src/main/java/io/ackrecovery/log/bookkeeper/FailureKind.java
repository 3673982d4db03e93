package io.ackrecovery.log.bookkeeper;

import static java.util.Map.entry;

import io.ackrecovery.log.DigestMismatch;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogFenced;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import java.util.Map;
import org.apache.bookkeeper.client.api.BKException.Code;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.pulsar.metadata.api.MetadataStoreException;

/** The meaning of a library exception for the reader or owner of a log, regardless of where it happened. */
enum FailureKind {
    UNAVAILABLE,
    LEDGER_LOST,
    ENTRY_LOST,
    DIGEST_MISMATCH,
    FENCED,
    /**
     * The metadata was written concurrently: by another owner, or by this one if a write was repeated after a lost
     * response.
     */
    BAD_VERSION,
    CLOSED,
    REFUSED;

    /** Error codes of BookKeeper. */
    static final Map<Integer, FailureKind> CODES = Map.ofEntries(
            // Not failures. Reporting them as failures is a bug, which a retry does not fix.
            entry(Code.OK, REFUSED),
            entry(Code.UNINITIALIZED, REFUSED),
            // Bookies, the metadata store or the network are unavailable.
            entry(Code.ReadException, UNAVAILABLE),
            entry(Code.NoBookieAvailableException, UNAVAILABLE),
            entry(Code.NotEnoughBookiesException, UNAVAILABLE),
            entry(Code.BookieHandleNotAvailableException, UNAVAILABLE),
            entry(Code.ZKException, UNAVAILABLE),
            entry(Code.LedgerRecoveryException, UNAVAILABLE),
            entry(Code.WriteException, UNAVAILABLE),
            entry(Code.MetaStoreException, UNAVAILABLE),
            entry(Code.AddEntryQuorumTimeoutException, UNAVAILABLE),
            entry(Code.TimeoutException, UNAVAILABLE),
            entry(Code.WriteOnReadOnlyBookieException, UNAVAILABLE),
            entry(Code.TooManyRequestsException, UNAVAILABLE),
            entry(Code.DataUnknownException, UNAVAILABLE),
            entry(Code.ReplicationException, UNAVAILABLE),
            entry(Code.UnclosedFragmentException, UNAVAILABLE),
            entry(Code.UnexpectedConditionException, UNAVAILABLE),
            // Failed TLS handshakes and authentication, which also occur while a bookie restarts. A wrong ledger
            // password is reported with the second code too; LastLedgerCheck detects it.
            entry(Code.SecurityException, UNAVAILABLE),
            entry(Code.UnauthorizedAccessException, UNAVAILABLE),
            // Occurs while bookies are being upgraded.
            entry(Code.ProtocolVersionException, UNAVAILABLE),
            // Resolved by a retry: a closed handle, an interrupted thread, two concurrent recoveries of a ledger, a
            // ledger id that was assigned twice.
            entry(Code.LedgerClosedException, UNAVAILABLE),
            entry(Code.InterruptedException, UNAVAILABLE),
            entry(Code.MetadataVersionException, UNAVAILABLE),
            entry(Code.LedgerExistException, UNAVAILABLE),
            // Losses.
            entry(Code.NoSuchLedgerExistsException, LEDGER_LOST),
            entry(Code.NoSuchLedgerExistsOnMetadataServerException, LEDGER_LOST),
            entry(Code.NoSuchEntryException, ENTRY_LOST),
            entry(Code.DigestMatchException, DIGEST_MISMATCH),
            entry(Code.LedgerFencedException, FENCED),
            entry(Code.ClientClosedException, CLOSED),
            // Permanent: the request is invalid.
            entry(Code.QuorumException, REFUSED),
            entry(Code.DigestNotInitializedException, REFUSED),
            entry(Code.IncorrectParameterException, REFUSED),
            entry(Code.DuplicateEntryIdException, REFUSED),
            entry(Code.IllegalOpException, REFUSED),
            entry(Code.LedgerIdOverflowException, REFUSED),
            entry(Code.MetadataSerializationException, REFUSED));

    /**
     * Exceptions of the managed ledger and the metadata store, as far as Pulsar 4.0 has them. It lacks {@code
     * NotEmptyException}, which only a deletion throws.
     */
    static final Map<Class<? extends Exception>, FailureKind> CLASSES = Map.ofEntries(
            entry(ManagedLedgerException.class, UNAVAILABLE),
            entry(ManagedLedgerException.MetaStoreException.class, UNAVAILABLE),
            entry(ManagedLedgerException.BadVersionException.class, BAD_VERSION),
            // Deleted concurrently. Opening the log again creates it.
            entry(ManagedLedgerException.MetadataNotFoundException.class, UNAVAILABLE),
            entry(ManagedLedgerException.ManagedLedgerNotFoundException.class, UNAVAILABLE),
            entry(ManagedLedgerException.CursorNotFoundException.class, UNAVAILABLE),
            entry(ManagedLedgerException.ManagedLedgerFencedException.class, FENCED),
            entry(ManagedLedgerException.ManagedLedgerTerminatedException.class, REFUSED),
            entry(ManagedLedgerException.NoMoreEntriesToReadException.class, UNAVAILABLE),
            entry(ManagedLedgerException.InvalidCursorPositionException.class, REFUSED),
            entry(ManagedLedgerException.InvalidReplayPositionException.class, REFUSED),
            // Another operation is in progress.
            entry(ManagedLedgerException.ConcurrentFindCursorPositionException.class, UNAVAILABLE),
            entry(ManagedLedgerException.ConcurrentWaitCallbackException.class, UNAVAILABLE),
            entry(ManagedLedgerException.OffloadInProgressException.class, UNAVAILABLE),
            entry(ManagedLedgerException.OffloadReadHandleClosedException.class, UNAVAILABLE),
            entry(ManagedLedgerException.TooManyRequestsException.class, UNAVAILABLE),
            entry(ManagedLedgerException.ManagedLedgerInterceptException.class, UNAVAILABLE),
            entry(ManagedLedgerException.ManagedLedgerAlreadyClosedException.class, CLOSED),
            entry(ManagedLedgerException.CursorAlreadyClosedException.class, CLOSED),
            entry(ManagedLedgerException.ManagedLedgerFactoryClosedException.class, CLOSED),
            entry(ManagedLedgerException.NonRecoverableLedgerException.class, ENTRY_LOST),
            entry(ManagedLedgerException.LedgerNotExistException.class, LEDGER_LOST),
            // Connection, session and timeout failures have no class of their own.
            entry(MetadataStoreException.class, UNAVAILABLE),
            entry(MetadataStoreException.NotFoundException.class, UNAVAILABLE),
            entry(MetadataStoreException.AlreadyExistsException.class, UNAVAILABLE),
            entry(MetadataStoreException.LockBusyException.class, UNAVAILABLE),
            entry(MetadataStoreException.BadVersionException.class, BAD_VERSION),
            entry(MetadataStoreException.AlreadyClosedException.class, CLOSED),
            entry(MetadataStoreException.ContentDeserializationException.class, REFUSED),
            entry(MetadataStoreException.InvalidImplementationException.class, REFUSED),
            entry(MetadataStoreException.InvalidPathException.class, REFUSED));

    /**
     * A loss without a gap cannot be skipped, and it is not proven: the owner may have just deleted the ledger. A
     * digest mismatch on opening a ledger means a wrong digest type, not a damaged entry. Outside the log's ledgers, as
     * in that of a cursor, it comes from a ledger handle, which reports it even if an intact copy is only away.
     */
    LogException exception(FailureContext context, String message, Throwable cause) {
        return switch (this) {
            case UNAVAILABLE -> new LogUnavailable(message, cause);
            case FENCED, BAD_VERSION -> new LogFenced(message, cause);
            case CLOSED -> new LogClosed(message, cause);
            case REFUSED -> new LogRefused(message, cause);
            case LEDGER_LOST ->
                context.ledger() == null
                        ? new LogUnavailable(message, cause)
                        : new LedgerLost(message, context.ledger(), cause);
            case ENTRY_LOST ->
                context.entries() == null
                        ? new LogUnavailable(message, cause)
                        : new EntryLost(message, context.entries(), cause);
            case DIGEST_MISMATCH -> {
                if (context.entries() != null) {
                    yield new DigestMismatch(message, context.entries(), cause);
                }
                yield context.ledger() == null ? new LogUnavailable(message, cause) : new LogRefused(message, cause);
            }
        };
    }
}
