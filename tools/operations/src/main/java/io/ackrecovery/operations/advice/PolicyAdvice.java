package io.ackrecovery.operations.advice;

import io.ackrecovery.log.TopicNames;
import io.ackrecovery.operations.advice.Advice.Step;
import java.util.List;
import java.util.Locale;

/** The part of {@link Advice} for a log whose policies Pulsar cannot turn into a configuration. */
public final class PolicyAdvice {

    private PolicyAdvice() {}

    /**
     * Only the offload policy of a topic fails a lookup. For that of a namespace, Pulsar goes on without an offloader.
     *
     * @param error Pulsar passes on only the text of the cause
     */
    public static Advice of(Advice.Log log, String error) {
        String topic = log.subscription() == null ? null : log.topic();
        return topic != null && namesOffloader(error)
                ? forOffloadPolicy(TopicNames.withoutPartition(topic))
                : Advice.inOrder(
                        Step.of(
                                "Correct what the error names. If it names no policy, check the metadata store,"
                                        + " and diagnose the namespace's topic __change_events, which has the policies of its topics."));
    }

    private static boolean namesOffloader(String error) {
        return error.toLowerCase(Locale.ROOT).contains("offloader");
    }

    private static Advice forOffloadPolicy(String topic) {
        return Advice.inOrder(
                Step.of(
                        "Save the offload policy of the topic. Do not unload the topic, which could not load again.",
                        AdminCommands.onTopic("topicPolicies get-offload-policies", topic)),
                Step.of("To keep that policy, correct it, or install its offloader and restart the brokers."),
                new Step(
                        "Otherwise remove it.",
                        List.of("The policy of the namespace then applies. Ledgers that are offloaded already need an"
                                + " offloader that can read them."),
                        AdminCommands.onTopic("topicPolicies remove-offload-policies", topic)));
    }
}
