package io.ackrecovery.lines;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * What the release of Pulsar under test does. Pulsar backports its changes one by one, so a version number cannot say
 * that. Each answer comes from a name that the change has brought into Pulsar's class file, and never from the plug-in.
 * The tests expect the behaviour that goes with the answer, so a wrong answer fails them.
 */
public final class Release {

    private static final String BROKER = "org/apache/pulsar/broker/";
    private static final String HANDLE = BROKER + "transaction/pendingack/impl/PendingAckHandleImpl";
    private static final String STORE = BROKER + "transaction/pendingack/impl/MLPendingAckStore";
    private static final String BUFFER = BROKER + "transaction/buffer/impl/TopicTransactionBuffer";
    private static final String LEDGERS = "org/apache/bookkeeper/mledger/impl/";
    private static final String CURSOR = LEDGERS + "ManagedCursorImpl";

    private Release() {}

    /** False if {@code .ci/pulsar} has chosen the release, which the manual and the plug-in may not know yet. */
    static boolean isDefault() {
        return System.getProperty("other.pulsar") == null;
    }

    /** A pattern for the lines of {@code check} with such a status, except the warning of an untested release. */
    static String unexpected(String status) {
        return "(?m)^(" + status + ") " + (isDefault() ? "" : "(?!.*is tested with)");
    }

    /** Whether the end of a transaction waits for a topic that no broker serves, and leaves out a deleted one. */
    public static boolean skipsOnlyDeletedTopics() {
        return names(BROKER + "transaction/buffer/impl/TransactionBufferHandlerImpl", "TopicDoesNotExistException");
    }

    /** Whether the commit of a cumulative acknowledgement waits for its mark-delete, and fails with it. */
    public static boolean failsACommitThatTheCursorRefuses() {
        return names(HANDLE, "acknowledgeMessageAsync");
    }

    /** Otherwise the thread that has written the end applies it. */
    public static boolean endsTransactionsOnTheHandlesThread() {
        return names(HANDLE, "thenRunAsync");
    }

    /** Otherwise it repeats the read forever. */
    public static boolean failsAPendingAckReplayAtALoss() {
        return names(STORE + "$FillEntryQueueCallback", "takeReadFailure");
    }

    public static boolean endsReplaysAtAnUnload() {
        return names(STORE + "$PendingAckReplay", "stopReplay");
    }

    public static boolean finishesBuffersOnTheSnapshotThread() {
        return names(BUFFER, "submitRecoveryReplay");
    }

    public static boolean queuesPlainMessagesDuringARecovery() {
        return names(BUFFER, "PendingAddEntryTask");
    }

    public static boolean hasSnapshotTablesForEachThread() {
        return names(BROKER + "service/SystemTopicTxnBufferSnapshotService", "ThreadLocal");
    }

    public static boolean readsSegmentsWithoutTheCache() {
        return names(LEDGERS + "ReadOnlyManagedLedgerImpl", "initializeLastConfirmedEntry");
    }

    public static boolean terminatesAfterOtherWrites() {
        return names(LEDGERS + "ManagedLedgerImpl", "pendingTermination");
    }

    public static boolean marksAPartOfALedgersFirstBatch() {
        return names(CURSOR, "moveForwardPosition");
    }

    public static boolean protectsCursorsFromFormerOwners() {
        return names(CURSOR, "adoptCursorInfoIfNotOlder");
    }

    public static boolean storesWhetherACursorIsIdle() {
        return names(CURSOR, "idlePersisted");
    }

    public static boolean ignoresReadsFromBeforeARedelivery() {
        return names(BROKER + "service/persistent/PersistentDispatcherSingleActiveConsumer", "readOpEpoch");
    }

    /** Whether the filter for interceptors reads a request's body only when asked, and hands out one stream of it. */
    public static boolean readsEachBodyOnDemand() {
        return names(BROKER + "web/RequestWrapper", "inputStream");
    }

    public static boolean asksServletsForAJettyHolder() {
        return names(BROKER + "web/plugin/servlet/AdditionalServlet", "getServletHolder");
    }

    public static boolean interceptsJakartaRequests() {
        return names(BROKER + "intercept/BrokerInterceptor", "jakarta/servlet");
    }

    private static boolean names(String type, String name) {
        try (InputStream code = ClassLoader.getSystemResourceAsStream(type + ".class")) {
            if (code == null) {
                throw new IllegalStateException("This release of Pulsar lacks " + type + ": adapt " + Release.class);
            }
            return new String(code.readAllBytes(), StandardCharsets.ISO_8859_1).contains(name);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
