package io.ackrecovery.pulsar.operations.repair;

import com.google.common.collect.Streams;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.pulsar.operations.diagnose.BookieFacts;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.policies.data.PersistencePolicies;

/** Names the topics that cannot load, damaged or not, because their next ledger needs more bookies than can write. */
record EnsembleCheck(Survey survey, BookieFacts bookies) {

    /** Reads only the metadata store. */
    List<String> ofNamespaces(List<FoundLog> scope) {
        return problems(
                scope,
                topic -> Work.await(survey.broker()
                                .getPulsarResources()
                                .getNamespaceResources()
                                .getPoliciesAsync(NamespaceName.get(topic.namespace())))
                        .map(policies -> policies.persistence)
                        .map(this::needed)
                        .orElse(bookies.needed()));
    }

    /** Pulsar loads a system topic to read a topic's own policy, so this asks only if the last ledger needed more. */
    List<String> ofTopics(List<FoundLog> scope, PulsarAdmin admin) {
        return problems(
                scope,
                topic -> Streams.findLast(survey.ledgers(topic.managedLedger()).stream())
                        .flatMap(last -> Work.await(survey.stored().ledgerMetadata(last.id())))
                        .filter(last -> topic.isUserTopic()
                                && last.getEnsembleSize() > bookies.writable()
                                && survey.broker().getConfiguration().isTopicLevelPoliciesEnabled())
                        .map(last -> Work.await(
                                admin.topicPolicies().getPersistenceAsync(TopicNames.withoutPartition(topic.topic()))))
                        .map(this::needed)
                        .orElse(0));
    }

    private int needed(PersistencePolicies policy) {
        return BookieFacts.needed(
                survey.broker().getConfiguration(), policy.getBookkeeperEnsemble(), policy.getBookkeeperWriteQuorum());
    }

    private List<String> problems(List<FoundLog> scope, Function<Damage, Integer> needed) {
        List<Damage> topics = scope.stream()
                .filter(log -> log.subscription().isEmpty())
                .map(Damage::none)
                .toList();
        return survey
                .work()
                .map(
                        "Checking ensembles",
                        topics,
                        topic -> Optional.of(needed.apply(topic))
                                .filter(count -> count > bookies.writable())
                                .map(count -> topic + " cannot load: its ledgers need " + count + " bookies, and "
                                        + bookies.writable() + " can write. Add bookies."))
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }
}
