package io.ackrecovery.pulsar.topics;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.store.preview.LossBook;
import java.util.Optional;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;

/** Finds what a skip would do to the consumers of a loaded topic. */
public record SkipNotes(BrokerService broker, LossBook losses) {

    /** Empty unless this is the recovery of a topic that has failed at a gap. */
    public Optional<SkipEffect.Note> of(String log) {
        return Optional.of(log)
                .filter(id -> LogKind.of(id) == LogKind.TRANSACTION_BUFFER)
                .flatMap(id -> TopicNames.topicOf(LogKind.topicOf(id)))
                .flatMap(broker::getTopicReference)
                .filter(PersistentTopic.class::isInstance)
                .map(PersistentTopic.class::cast)
                .flatMap(topic -> losses.failure(log)
                        .map(failure -> Topics.effectOfSkip(topic, failure).note(Topics.isReplicated(topic))));
    }
}
