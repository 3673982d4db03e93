package io.ackrecovery.admin.diagnose;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.TopicLoss;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The diagnoses of one broker. No method blocks or changes anything; each may throw or fail with a {@link Refusal}. */
public interface Diagnoses {

    /** Asks the owners of the topic and of its coordinators for the facts of the next two methods. */
    CompletionStage<Diagnosis> diagnose(String topic, @Nullable String subscription, Brokers brokers, Caller caller);

    /** What this broker has of a topic or its partitions, in a format for brokers only. */
    CompletionStage<?> topicFacts(String topic, @Nullable String subscription);

    /** What the coordinators of this broker have of these transactions, in a format for brokers only. */
    CompletionStage<?> coordinatorFacts(List<String> transactions);

    /** Asks all brokers for {@link #brokerFacts}. openapi.json describes the result as ClusterDiagnosis. */
    default CompletionStage<?> diagnoseCluster(Brokers brokers, Caller caller) {
        throw unsupported();
    }

    /** Like {@link #diagnoseCluster}, for a caller that polls: starts no search of all ledgers. */
    default CompletionStage<?> diagnoseClusterWithoutSearch(Brokers brokers, Caller caller) {
        return diagnoseCluster(brokers, caller);
    }

    /** A summary of what is wrong in this broker, in a format for brokers only. */
    default CompletionStage<?> brokerFacts(boolean onlyCoordinators) {
        throw unsupported();
    }

    /** For each partition of the topic that this broker has loaded, the first loss at which its cursors stop. */
    default CompletionStage<List<TopicLoss>> losses(String topic) {
        throw unsupported();
    }

    private static Refusal unsupported() {
        return new Refusal(404, "this broker does not serve this path");
    }
}
