package io.ackrecovery.pulsar.guard;

import io.ackrecovery.pulsar.compat.StockInternals;
import java.lang.StackWalker.StackFrame;
import java.util.Optional;
import org.apache.pulsar.broker.TransactionMetadataStoreService;

/**
 * Why a transaction is read from its coordinator. Pulsar calls {@code getTxnMeta} for every purpose, so only the calling
 * method shows it.
 */
enum TransactionReader {

    /** The admin API, or other code that only looks at the transaction. */
    QUERY,

    /** The broker checks the owner or the status for a request, which it may still refuse. */
    CHECK,

    /** The broker is about to send a commit or abort to the topics and subscriptions. */
    ATTEMPT;

    /** Must be called within {@code getTxnMeta}. Takes microseconds, which is too long for every transaction. */
    static TransactionReader current() {
        return caller().filter(caller -> caller.getClassName().equals(TransactionMetadataStoreService.class.getName()))
                .map(caller -> caller.getMethodName().equals(StockInternals.endAttemptMethod()) ? ATTEMPT : CHECK)
                .orElse(QUERY);
    }

    private static Optional<StackFrame> caller() {
        return StackWalker.getInstance()
                .walk(frames -> frames.dropWhile(frame -> !isRead(frame))
                        .dropWhile(TransactionReader::isRead)
                        .findFirst());
    }

    private static boolean isRead(StackFrame frame) {
        return frame.getMethodName().equals("getTxnMeta");
    }
}
