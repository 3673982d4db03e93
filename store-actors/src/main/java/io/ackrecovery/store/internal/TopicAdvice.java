package io.ackrecovery.store.internal;

import io.ackrecovery.store.hanging.AdminCommands;
import io.ackrecovery.store.internal.Advice.Step;
import io.ackrecovery.store.record.TxnId;
import java.util.List;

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

    public Step toLoad() {
        return withStatistics("Load the topic, which shows the error if that fails. Then diagnose it again.");
    }

    public Step forNoSubscription() {
        return Step.of("Check the names that the consumers use.", AdminCommands.onTopic("topics subscriptions", topic));
    }

    public static Step forUnreadySubscription(String broker) {
        return Step.of("If this lasts, search the log of broker " + broker
                + " for the topic, and run bin/ack-recovery audit.");
    }

    public static Step forNoConsumer() {
        return Step.of("Start a consumer. If one is running, its log says why it does not connect.");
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
                "Look for a dispatch rate limit, delayed messages, or a Key_Shared consumer that holds up the others.");
    }

    public static Step forTerminated() {
        return Step.of("Send the messages again to another topic, also the later ones of other producers.");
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
