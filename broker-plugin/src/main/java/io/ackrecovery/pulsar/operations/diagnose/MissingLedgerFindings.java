package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.Draft.count;
import static io.ackrecovery.pulsar.operations.diagnose.RecoveryGroup.MAX_EXAMPLES;

import io.ackrecovery.operations.advice.SkipAdvice;
import io.ackrecovery.operations.advice.TopicAdvice;
import io.ackrecovery.pulsar.topics.GivenUpEntries;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.jspecify.annotations.Nullable;

/** The findings about topics whose load has found that a used last ledger is missing. Such a load stops nothing. */
final class MissingLedgerFindings {

    private MissingLedgerFindings() {}

    /**
     * Brokers exchange this as JSON.
     *
     * @param sent for each ledger whose times are known, a sentence with them
     */
    record Missing(
            String topic, List<Long> ledgers, @Nullable List<String> sent) {

        static Optional<Missing> in(PersistentTopic topic) {
            return topic.getTransactionBuffer() instanceof GivenUpEntries buffer
                            && !buffer.missingLedgers().isEmpty()
                    ? Optional.of(new Missing(topic.getName(), buffer.missingLedgers(), sent(buffer)))
                    : Optional.empty();
        }

        private static List<String> sent(GivenUpEntries buffer) {
            return buffer.missingLedgers().stream()
                    .flatMap(ledger -> Stream.ofNullable(buffer.missingTimes().get(ledger))
                            .map(times -> "The data in ledger " + ledger + " was " + times.text() + "."))
                    .toList();
        }

        private Draft withTimes(Draft draft) {
            Stream.ofNullable(sent).flatMap(List::stream).forEach(draft::detail);
            return draft;
        }

        private String names() {
            return ledgers.stream().map(ledger -> "ledger " + ledger).collect(Collectors.joining(" and "));
        }
    }

    static Draft inTopic(Missing missing) {
        return explained(missing.withTimes(
                new Draft(Cause.LEDGER_MISSING, "The topic has loaded without " + missing.names() + ".")
                        .in(missing.topic(), null)));
    }

    static Optional<Draft> inCluster(List<Missing> topics) {
        if (topics.isEmpty()) {
            return Optional.empty();
        }
        Draft draft = new Draft(
                        Cause.LEDGER_MISSING,
                        "At least " + count(topics.size(), "topic has", "topics have") + " loaded without a ledger.")
                .inCluster(topics.size());
        topics.stream()
                .sorted(Comparator.comparing(Missing::topic))
                .limit(MAX_EXAMPLES)
                .forEach(each ->
                        each.withTimes(draft.in(each.topic(), null).detail(each.topic() + ": " + each.names())));
        return Optional.of(explained(draft));
    }

    private static Draft explained(Draft draft) {
        return draft.detail("Such a ledger had entries, and no longer exists. Consumers go on without it.")
                .detail("It may be lost, or Pulsar may have trimmed it while a subscription was seeking into it.")
                .ends("at the first load after a new snapshot, unless the topic is terminated", null)
                .step(SkipAdvice.toKeepAfterLoss())
                .step(TopicAdvice.forMissingLedger());
    }
}
