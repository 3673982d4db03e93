package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.pulsar.subscriptions.TopicLog;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.jspecify.annotations.Nullable;

/** The configuration that a new log gets from its topic, for the attempts of one load. Thread-safe. */
final class NewLogConfig {

    /** @param ofSettings a hash, because a broker has hundreds of settings, and secrets among them */
    private record Found(ManagedLedgerConfig ofTopic, int ofSettings, ManagedLedgerConfig ofLog) {}

    private final PersistentTopic topic;
    private final TopicLog log;
    private volatile @Nullable Found found;

    NewLogConfig(PersistentTopic topic, TopicLog log) {
        this.topic = topic;
        this.log = log;
    }

    /**
     * For retries, because {@link TopicLog#configOfTopic} can leak. Keeps its result until a dynamic setting of the broker changes, or until Pulsar applies a change of policies, which gives
     * the topic's managed ledger a new configuration.
     */
    CompletableFuture<ManagedLedgerConfig> lookUpIfChanged() {
        ManagedLedgerConfig ofTopic = topic.getManagedLedger().getConfig();
        int ofSettings = topic.getBrokerService().getRuntimeConfiguration().hashCode();
        Found last = found;
        if (last != null && last.ofTopic() == ofTopic && last.ofSettings() == ofSettings) {
            return CompletableFuture.completedFuture(last.ofLog());
        }
        return log.configOfTopic().thenApply(ofLog -> {
            found = new Found(ofTopic, ofSettings, ofLog);
            return ofLog;
        });
    }
}
