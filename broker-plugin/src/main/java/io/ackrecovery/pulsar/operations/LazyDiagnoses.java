package io.ackrecovery.pulsar.operations;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.diagnose.Diagnoses;
import io.ackrecovery.admin.diagnose.Diagnosis;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.TopicLoss;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The routes of {@link Tool#DIAGNOSE}. */
record LazyDiagnoses(LazyTool<Diagnoses> tool) implements Diagnoses {

    @Override
    public CompletionStage<Diagnosis> diagnose(
            String topic, @Nullable String subscription, Brokers brokers, Caller caller) {
        return tool.call(started -> started.diagnose(topic, subscription, brokers, caller));
    }

    @Override
    public CompletionStage<?> diagnoseCluster(Brokers brokers, Caller caller) {
        return tool.call(started -> started.diagnoseCluster(brokers, caller));
    }

    @Override
    public CompletionStage<?> diagnoseClusterWithoutSearch(Brokers brokers, Caller caller) {
        return tool.call(started -> started.diagnoseClusterWithoutSearch(brokers, caller));
    }

    @Override
    public CompletionStage<?> topicFacts(String topic, @Nullable String subscription) {
        return tool.call(started -> started.topicFacts(topic, subscription));
    }

    @Override
    public CompletionStage<?> coordinatorFacts(List<String> transactions) {
        return tool.call(started -> started.coordinatorFacts(transactions));
    }

    @Override
    public CompletionStage<?> brokerFacts(boolean onlyCoordinators) {
        return tool.call(started -> started.brokerFacts(onlyCoordinators));
    }

    @Override
    public CompletionStage<List<TopicLoss>> losses(String topic) {
        return tool.call(started -> started.losses(topic));
    }
}
