package io.ackrecovery.pulsar.topics;

import io.ackrecovery.store.preview.LossBook;
import java.util.Optional;
import org.apache.pulsar.broker.service.BrokerService;

/** Finds what a skip would do to the consumers of a loaded topic. */
public record SkipNotes(BrokerService broker, LossBook losses) {

    /** Empty unless this is the recovery of a topic that has failed at a gap. */
    public Optional<SkipEffect.Note> of(String log) {
        return Topics.ofRecovery(broker, log)
                .flatMap(topic -> losses.failure(log)
                        .map(failure -> Topics.noteOfSkip(topic, Topics.effectOfSkip(topic, failure))));
    }
}
