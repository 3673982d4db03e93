package io.ackrecovery.operations.advice;

import io.ackrecovery.log.TopicNames;
import io.ackrecovery.operations.advice.Advice.Step;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link Advice} about a topic, its consumers, and the transactions that hold it back.
 *
 * @param hasPartitions whether the topic is a partitioned one, and not a single partition
 */
public record TopicAdvice(String topic, boolean hasPartitions) {
    private Step withStatistics(String action) {
        return Step.of(
                action,
                AdminCommands.onTopic(
                        hasPartitions ? "topics partitioned-stats --per-partition" : "topics stats", topic));
    }

    static Step toUnload(String action, String topic) {
        return new Step(action, List.of(Advice.RECONNECT), AdminCommands.onTopic("topics unload", topic));
    }

    public static Step forSilentOwner() {
        return Step.of("If that broker is down, wait: another takes over when its metadata session has expired.");
    }

    public Step toAskPulsar() {
        return withStatistics(
                "If it runs, read consumers, availablePermits, unackedMessages and ongoingTxnCount in Pulsar's"
                        + " statistics. This loads the topic.");
    }

    public static Step whileLoading() {
        return Step.of(
                "If this lasts, check the bookies and the metadata store, and search that broker's log for the topic.");
    }

    public static Step whileClosing() {
        return Step.of("If this lasts, take a thread dump of that broker and restart it.");
    }

    public static Step forFenced(String topic) {
        return toUnload("Unload the topic.", topic);
    }

    public static Step forMissingLedger() {
        return Step.of(
                "Tell the owners of the application. The ledger's messages may be lost, and a transaction whose"
                        + " commit was in it can become aborted in this topic. No command brings them back, and history keeps the record.");
    }

    public static Step forSharedLog() {
        return Step.of(
                "Move the consumers of one of the two subscriptions to a new name. Delete the old subscription only after the"
                        + " transactions of both have ended, because Pulsar deletes the log with it.");
    }

    /** Pulsar fails at the topic's own ledgers, before any recovery begins. */
    public static Step forRefusedLoad() {
        return Step.of(
                "BookKeeper says that access is refused. Set managedLedgerPassword to the value with which the ledgers were"
                        + " written, and restart the broker. If it has that value, check bookkeeperClientAuthenticationPlugin and its"
                        + " parameters. Do not repair or skip.");
    }

    public Step toLoad() {
        return withStatistics("Load the topic, which shows the error if that fails. Then diagnose it again.");
    }

    /**
     * Follows {@link #toLoad}. If Pulsar refuses the lookup, no broker has a failed load to report.
     *
     * @param owner the broker that has the topic's bundle; empty if none has
     */
    public static Step forRefusedLookup(String owner) {
        return Step.of("If the error is \"Namespace missing local cluster\", add this Pulsar cluster to the namespace"
                + " with pulsar-admin namespaces set-clusters."
                + (owner.isEmpty()
                        ? ""
                        : " If the error is \"Can't find owner\" for minutes, an unload may hang: restart broker "
                                + owner + ".")
                + " Commits and aborts in this topic can wait until then.");
    }

    public Step forNoSubscription() {
        return Step.of("Check the names that the consumers use.", AdminCommands.onTopic("topics subscriptions", topic));
    }

    public static Step forUnreadySubscription(String broker) {
        return Step.of("If this lasts, search the log of broker " + broker
                + " for the topic, and run bin/ack-recovery audit.");
    }

    public static Step forNoConsumer(boolean hasSchemaDamage) {
        return Step.of(
                hasSchemaDamage
                        ? "Restore the schema first, as described above."
                        : "If no consumer is running, start one. If one is running, its log says why it does not connect.");
    }

    /** The policy belongs to the partitioned topic. Its change needs no loaded topic. */
    public static Advice toLoadWithoutDeduplication(String partition) {
        String topic = TopicNames.withoutPartition(partition);
        return Advice.inOrder(
                Step.of(
                        "Restore the ledger if you can. Otherwise turn off deduplication for this topic."
                                + " A message that a producer sends again can then be stored twice.",
                        AdminCommands.onTopic("topicPolicies set-deduplication --disable", topic)),
                Step.of(
                        "Load the topic. If this fails, repeat it after a few seconds.",
                        AdminCommands.onTopic("topics stats", partition)),
                Step.of(
                        "Turn deduplication on again. Then diagnose the topic again, because its consumers stop at that ledger too.",
                        AdminCommands.onTopic("topicPolicies set-deduplication --enable", topic)));
    }

    public static Step forUnreadableSchema() {
        return Step.of(
                "Do not read this schema or connect further clients. If a bookie denies the entry, Pulsar deletes all versions.");
    }

    public static Step toDeleteSchema(String topic) {
        return Step.of(
                "Get all versions of the schema from the application. Then delete all stored versions, also those that are intact.",
                AdminCommands.onTopic("schemas delete --force", topic));
    }

    public static Step toUploadSchema(String topic) {
        return Step.of(
                "Upload each version of the schema before you start a producer. Begin with the oldest: messages name their version"
                        + " by its number. With the version in FILE, run: "
                        + AdminCommands.onTopic("schemas upload --filename FILE", topic));
    }

    /** For a compacted ledger that was deleted. */
    public static Advice toDropCompacted(String topic) {
        return Advice.inOrder(
                Step.of(
                        "Restore the ledger if you can. Otherwise delete the compaction, so that consumers read the topic itself."
                                + " Keys whose messages the topic no longer retains are lost.",
                        AdminCommands.onTopic("topics unsubscribe --subscription __compaction", topic)),
                toUnload("Then unload the topic.", topic));
    }

    /** A loaded topic keeps the bookies that a ledger had when it was opened, also after their replacement. */
    public static Advice forFailedRead(String topic) {
        return Advice.inOrder(toUnload(
                "A bookie has this entry, but the broker's read fails. The broker may still ask bookies that were replaced."
                        + " If this lasts, unload the topic.",
                topic));
    }

    public static Advice forUnreadableCompacted(String topic, @Nullable CopyFacts copies) {
        return copies != null && copies.hasCopy()
                ? forFailedRead(topic)
                : Advice.inOrder(
                        BookieAdvice.toRestore(BookieAdvice.Disks.of(copies)),
                        BookieAdvice.REPAIR,
                        toUnload("If consumers still stand when the bookies are back, unload the topic.", topic));
    }

    public static Step toRestartDispatch(String topic) {
        return toUnload(
                "If none of these applies and it still stands after a minute, unload the topic. That restarts its reads.",
                topic);
    }

    public Step forUnackedLimit(boolean ofSubscription) {
        return withStatistics(
                "Find the consumers with many unackedMessages, and check their application. If it needs so many,"
                        + " raise maxUnackedMessagesPer" + (ofSubscription ? "Subscription" : "Consumer")
                        + " or the policy that overrides it.");
    }

    public Step forNoPermits() {
        return withStatistics(
                "Find the addresses of the consumers, and check whether their application is slow or blocked.");
    }

    public Step forNoDispatch() {
        return withStatistics(
                "Possible causes: Pulsar pauses for up to a minute after a failed read, which its log shows as 'Error reading entries'."
                        + " A dispatch rate limit applies. The messages are delayed. A Key_Shared consumer holds up the others.");
    }

    public Step forUnacknowledged() {
        return withStatistics(
                "This is normal while the application works on these messages, or if they are delayed. Otherwise find the"
                        + " consumers with unackedMessages. After an abort, Pulsar can also keep a part of a batch that the Go"
                        + " client has acknowledged: docs/pulsar-defects.md#parts-of-batches");
    }

    public static Step forTerminated() {
        return Step.of("After a migration, the other Pulsar cluster may have the messages: run find-hanging there."
                + " Otherwise send them again to another topic, also the later ones of other producers.");
    }

    public static Step toAskCoordinator(TxnId id) {
        return Step.of(
                "If it runs, ask Pulsar for the status and timeout of the transaction.",
                "pulsar-admin transactions transaction-metadata --most-sig-bits " + id.mostBits() + " --least-sig-bits "
                        + id.leastBits());
    }

    public static Step toLoadCoordinator() {
        return Step.of("A coordinator that loads aborts what has timed out, on a stock broker also what is in doubt."
                + " To load it, connect a client with transactions."
                + " To see its transactions first, run bin/ack-recovery audit.");
    }

    public static Step toLetClientEnd() {
        return Step.of("If its client is still running it, let the client end it.");
    }
}
