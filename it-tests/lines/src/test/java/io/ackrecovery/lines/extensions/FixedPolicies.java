package io.ackrecovery.lines.extensions;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pulsar.broker.service.TopicPoliciesService;
import org.apache.pulsar.broker.service.TopicPolicyListener;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.TopicPolicies;

/** Gives every topic the same policies, without a system topic. */
@SuppressWarnings("try") // Of the inherited close.
public final class FixedPolicies implements TopicPoliciesService {

    static final int MAX_PRODUCERS = 77;

    @Override
    public CompletableFuture<Optional<TopicPolicies>> getTopicPoliciesAsync(TopicName topic, GetType type) {
        TopicPolicies policies = new TopicPolicies();
        policies.setMaxProducerPerTopic(MAX_PRODUCERS);
        return CompletableFuture.completedFuture(
                type == GetType.GLOBAL_ONLY ? Optional.empty() : Optional.of(policies));
    }

    @Override
    public CompletableFuture<Void> updateTopicPoliciesAsync(
            TopicName topic, boolean isGlobal, boolean onlyIfPresent, Consumer<TopicPolicies> change) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("the policies are fixed"));
    }

    @Override
    public CompletableFuture<Void> deleteTopicPoliciesAsync(TopicName topic) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    @SuppressWarnings("deprecation") // Since Pulsar 4.2, where it is still abstract.
    public boolean registerListener(TopicName topic, TopicPolicyListener listener) {
        return true;
    }

    @Override
    public void unregisterListener(TopicName topic, TopicPolicyListener listener) {}
}
