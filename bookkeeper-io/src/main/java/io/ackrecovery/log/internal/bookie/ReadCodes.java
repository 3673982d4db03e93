package io.ackrecovery.log.internal.bookie;

import io.ackrecovery.log.internal.Reply;
import java.util.Set;
import org.apache.bookkeeper.client.BKException;

/** The meaning of BookKeeper's code for a read from one bookie. */
public final class ReadCodes {

    private static final Set<Integer> NO_RESPONSE = Set.of(
            BKException.Code.BookieHandleNotAvailableException,
            BKException.Code.TimeoutException,
            BKException.Code.ClientClosedException);

    private ReadCodes() {}

    /** Whether this code comes from the client, and not from a bookie. */
    public static boolean isNoResponse(int code) {
        return NO_RESPONSE.contains(code);
    }

    /** What the code of a read says about one copy of the entry. */
    public static Reply replyOf(int code) {
        return switch (code) {
            case BKException.Code.OK -> Reply.INTACT;
            case BKException.Code.NoSuchLedgerExistsException -> Reply.NO_LEDGER;
            case BKException.Code.NoSuchEntryException -> Reply.NO_ENTRY;
            case BKException.Code.DigestMatchException -> Reply.WRONG_DIGEST;
            case BKException.Code.BookieHandleNotAvailableException -> Reply.DISCONNECTED;
            case BKException.Code.ReadException -> Reply.READ_ERROR;
            case BKException.Code.DataUnknownException -> Reply.UNKNOWN;
            default -> Reply.NONE;
        };
    }
}
