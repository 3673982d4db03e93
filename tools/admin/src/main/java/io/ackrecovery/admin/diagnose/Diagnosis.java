package io.ackrecovery.admin.diagnose;

import io.ackrecovery.admin.Paragraph;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why the consumers of a topic get nothing, as JSON; openapi.json explains the fields.
 *
 * @param findings the findings of the topic, the most urgent first, then those of the Pulsar cluster
 * @param incomplete what should have been examined and was not, as sentences
 */
public record Diagnosis(
        String topic,
        @Nullable String subscription,
        String checkedAt,
        List<Finding> findings,
        List<String> checked,
        List<String> incomplete) {

    /**
     * One reason, which several partitions, logs, brokers or bookies can share.
     *
     * @param details sentences that follow the chain of causes, and repeat the fields after it for people
     * @param entries an upper bound of the entries that wait
     * @param endsByItself null if that is not known
     * @param scope "topic" or "cluster"
     * @param count the number of partitions, logs, transactions, brokers or bookies that share the reason
     * @param paragraphs the details without the link to the section of the manual
     */
    public record Finding(
            String cause,
            List<String> topics,
            @Nullable String subscription,
            @Nullable String transaction,
            String summary,
            List<String> details,
            @Nullable String since,
            @Nullable Long entries,
            @Nullable Boolean endsByItself,
            @Nullable String endsAt,
            List<Step> steps,
            String scope,
            int count,
            String reason,
            List<Paragraph> paragraphs,
            String section) {}

    /**
     * What an operator can do. The steps of a finding can be alternatives.
     *
     * @param text when to take the step, and its consequence
     * @param paragraphs the text without its mention of the preview
     * @param reference whether it only refers to the steps of an earlier finding
     */
    public record Step(
            String text,
            @Nullable String command,
            List<Paragraph> paragraphs,
            @Nullable String preview,
            @Nullable Skipped skips,
            @Nullable Action runs,
            boolean reference) {}

    /** What a command of the plug-in does, so that a client can do the same through the API. */
    public record Action(
            String name,
            @Nullable String kind,
            @Nullable String topic,
            @Nullable String subscription,
            @Nullable String transaction,
            List<String> bookies) {}

    /** The recovery that a command skips data of. */
    public record Skipped(String topic, @Nullable String subscription) {}
}
