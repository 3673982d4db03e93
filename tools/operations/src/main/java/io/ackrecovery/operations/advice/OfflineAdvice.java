package io.ackrecovery.operations.advice;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.internal.offload.TieredStorage;
import java.util.List;
import java.util.Optional;

/** Advice in reports that are made without a broker. */
public final class OfflineAdvice {

    private OfflineAdvice() {}

    /** The advice for a failure as one text, without commands. */
    public static String of(Throwable cause, LogKind kind) {
        Problem problem = Problem.of(cause);
        Optional<String> tiered = TieredStorage.of(cause);
        if (tiered.isPresent()) {
            return problem == Problem.REFUSED
                    ? TieredStorageAdvice.WITHOUT_BROKER
                    : new TieredStorageAdvice(tiered.get()).toRestore().text();
        }
        Long ledger = cause instanceof LogLoss loss && loss.gap() != null
                ? (Long) loss.gap().first().ledgerId()
                : null;
        return FailureAdvice.of(problem, Advice.Log.unnamed(kind), FailureAdvice.Known.offline(problem, ledger))
                .text();
    }

    /** The steps of such a text, which reports store as one field. A step ends with a retry, or precedes "Otherwise". */
    public static List<String> steps(String text) {
        return List.of(text.split("(?<=retry\\.) |(?<=\\.) (?=Otherwise )"));
    }

    /** Deletes a log that nothing uses; empty if Pulsar's tools cannot address it, because it is in no namespace. */
    public static Optional<String> deleteLog(String log) {
        return TopicNames.topicOf(log)
                .filter(topic -> !TopicNames.localName(topic).contains("/"))
                .map(topic -> AdminCommands.onTopic("topics delete", topic));
    }
}
