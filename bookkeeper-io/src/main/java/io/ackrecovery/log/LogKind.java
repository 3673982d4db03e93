package io.ackrecovery.log;

/** The kinds of logs that a broker replays. The name of a log has its kind. */
public enum LogKind {

    /** The transactional acknowledgements of one subscription. Also used for names that have no kind. */
    PENDING_ACKS("__pending_ack_state"),

    /** The transactions of one transaction coordinator. */
    COORDINATOR("transaction.subscription"),

    /** The messages and markers of transactions in a topic. The topic itself is the log, and has no cursor for this. */
    TRANSACTION_BUFFER("");

    private static final String COORDINATOR_PREFIX = "pulsar/system/persistent/__transaction_log_";
    private static final String BUFFER_SUFFIX = "__transaction_buffer";

    private final String cursor;

    LogKind(String cursor) {
        this.cursor = cursor;
    }

    /** @param log the name of the managed ledger, or a name that {@link #bufferOf} has returned */
    public static LogKind of(String log) {
        if (log.endsWith(BUFFER_SUFFIX)) {
            return TRANSACTION_BUFFER;
        }
        return log.startsWith(COORDINATOR_PREFIX) ? COORDINATOR : PENDING_ACKS;
    }

    /**
     * The name of a topic's transaction buffer as a log.
     *
     * @param topic the name of the topic's managed ledger
     */
    public static String bufferOf(String topic) {
        return topic + BUFFER_SUFFIX;
    }

    /** The name of the topic's managed ledger, for a name that {@link #bufferOf} has returned. */
    public static String topicOf(String buffer) {
        return buffer.substring(0, buffer.length() - BUFFER_SUFFIX.length());
    }

    /** The name of the log of the coordinator with this id. */
    public static String logOfCoordinator(long id) {
        return COORDINATOR_PREFIX + id;
    }

    /** The name of the managed ledger that has the entries of the log. */
    public static String managedLedgerOf(String log) {
        return of(log) == TRANSACTION_BUFFER ? topicOf(log) : log;
    }

    /** The durable cursor of the log. Entries up to its mark-delete position are no longer needed. */
    public String cursor() {
        return cursor;
    }
}
