package io.ackrecovery.cli;

import io.ackrecovery.operations.advice.AdminCommands;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.OfflineAdvice;
import io.ackrecovery.operations.advice.SnapshotAdvice;
import io.ackrecovery.store.record.TxnId;
import java.util.Optional;

/**
 * Commands of Pulsar's own command line that the reports suggest, ready to be pasted into a shell.
 *
 * @deprecated use {@link AdminCommands}, or the commands in a report
 */
@Deprecated
public final class PulsarAdminCommand {

    /** What to check first. */
    public static final String BEFORE_ABORT = Advice.BEFORE_ABORT;

    /** What to check first. */
    public static final String BEFORE_DELETE = Advice.BEFORE_DELETE;

    /**
     * What to check first.
     *
     * @deprecated the warning depends on the kind of log; {@link Remedy} includes it
     */
    @Deprecated
    public static final String BEFORE_SKIP =
            "Before you skip lost data, check that it cannot be restored. Without --yes, the command only shows what is lost.";

    private PulsarAdminCommand() {}

    /** Aborts an open transaction. */
    public static String abort(TxnId transaction) {
        return AdminCommands.abort(transaction);
    }

    /**
     * Deletes a managed ledger with its ledgers.
     *
     * @param topic the managed ledger as a topic; no broker may have it open
     */
    public static String delete(String topic) {
        return AdminCommands.onTopic("topics delete", topic);
    }

    /** Deletes a system topic with snapshots, or one partition of it. Brokers are connected to it. */
    public static String deleteSnapshots(String topic) {
        return SnapshotAdvice.deleteSnapshots(topic);
    }

    /** Marks a topic as one with transactions, as the plug-in does when it loads one. */
    public static String mark(String topic) {
        return SnapshotAdvice.mark(topic);
    }

    public static String unload(String topic) {
        return AdminCommands.onTopic("topics unload", topic);
    }

    /** Deletes a log that nothing uses; empty if Pulsar's tools cannot address it, because it is in no namespace. */
    public static Optional<String> deleteLog(String log) {
        return OfflineAdvice.deleteLog(log);
    }

    /** Skips the lost data at which the recovery of a subscription stops. */
    public static String skip(String topic, String subscription) {
        return AdminCommands.skip(topic, subscription);
    }

    /** Skips the lost data at which the recovery of a topic's transactions stops. */
    public static String skipInTopic(String topic) {
        return AdminCommands.skipInTopic(topic);
    }

    /** Skips the lost data at which the recovery of the coordinator with this log stops. */
    public static String skipInCoordinator(String log) {
        return AdminCommands.skipInCoordinator(log);
    }
}
