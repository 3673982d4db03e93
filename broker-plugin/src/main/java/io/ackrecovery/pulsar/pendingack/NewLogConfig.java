package io.ackrecovery.pulsar.pendingack;

import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.common.naming.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * The configuration that a new log gets from its topic, for the attempts of one load. If the topic has an offload policy, each lookup
 * creates an offloader that nothing closes. So a result is kept until Pulsar applies a change of policies, which gives the topic's managed
 * ledger a new configuration. Thread-safe.
 */
final class NewLogConfig {

    private record Found(ManagedLedgerConfig ofTopic, ManagedLedgerConfig ofLog) {}

    private final PersistentTopic topic;
    private volatile @Nullable Found found;

    NewLogConfig(PersistentTopic topic) {
        this.topic = topic;
    }

    CompletableFuture<ManagedLedgerConfig> get() {
        ManagedLedgerConfig ofTopic = topic.getManagedLedger().getConfig();
        Found last = found;
        if (last != null && last.ofTopic() == ofTopic) {
            return CompletableFuture.completedFuture(last.ofLog());
        }
        return topic.getBrokerService()
                .getManagedLedgerConfig(TopicName.get(topic.getName()))
                .thenApply(ofLog -> {
                    found = new Found(ofTopic, ofLog);
                    return ofLog;
                });
    }
}
