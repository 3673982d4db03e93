package io.ackrecovery.operations.survey;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.TopicNames;
import java.util.List;
import java.util.Optional;

/**
 * A log, or a managed ledger with the name of one.
 *
 * @param name of the managed ledger, or as {@link LogKind#bufferOf} returns it
 * @param subscription that a pending-ack log belongs to; empty if the namespace has no such subscription, and for other kinds
 * @param cursors names of its cursors; empty for a topic
 */
public record FoundLog(String name, Optional<Subscription> subscription, List<String> cursors) {

    /**
     * A subscription and the managed ledger of its topic.
     *
     * @param topic with tenant and namespace, as {@code persistent://tenant/namespace/topic}
     * @param topicLog name of the topic's managed ledger
     * @param cursor name of the subscription's cursor in {@code topicLog}
     */
    public record Subscription(String topic, String name, String topicLog, String cursor) {}

    public FoundLog {
        cursors = List.copyOf(cursors);
    }

    public LogKind kind() {
        return LogKind.of(name);
    }

    /** Whether this is not a log despite its name: it has cursors, but not the one that a broker creates. */
    public boolean isForeign() {
        return !cursors.isEmpty() && !cursors.contains(kind().cursor());
    }

    /** Whether a broker would load the log. Nothing uses the pending-ack log of a subscription that does not exist. */
    public boolean isUsed() {
        return kind() != LogKind.PENDING_ACKS || subscription.isPresent();
    }

    /** The topic with the subscription or transactions of the log; empty for other logs. */
    public Optional<String> topic() {
        return kind() == LogKind.TRANSACTION_BUFFER ? Optional.of(asTopic()) : subscription.map(Subscription::topic);
    }

    /** The name under which Pulsar's tools address the managed ledger, as {@code persistent://tenant/namespace/name}. */
    public String asTopic() {
        return TopicNames.topicOf(LogKind.managedLedgerOf(name)).orElse(name);
    }
}
