package io.ackrecovery.pulsar.topics;

import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.SnapshotTopics.Partitioning;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.common.naming.TopicName;

/** Answers from the broker's configuration store. Neither creates nor loads a topic. */
public record BrokerPartitioning(BrokerService broker) implements Partitioning {

    @Override
    public CompletableFuture<Optional<Boolean>> isPartitioned(String systemTopic) {
        TopicName topic = TopicName.get(TopicNames.topicOf(systemTopic).orElseThrow());
        return broker.fetchPartitionedTopicMetadataAsync(topic)
                .thenApply(metadata -> Optional.of(metadata.partitions > 0));
    }
}
