package io.ackrecovery.admin.messages;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The first message of an open transaction in one topic, as JSON; openapi.json explains the fields. An answer must have
 * it in a field named {@code firstMessage}, where {@link MessageKeys} finds it.
 *
 * @param ageInMillis by the producer's clock, so it must decide nothing
 */
public record FirstMessage(
        String topic,
        String position,
        String producer,
        String sentAt,
        long ageInMillis,
        @Nullable String key,
        String keyKind,
        String text,
        String keyText,
        boolean lacksId) {

    /** For a caller that may not consume from the topic, and for anything that is stored. */
    public FirstMessage withoutKey() {
        return new FirstMessage(
                topic,
                position,
                producer,
                sentAt,
                ageInMillis,
                null,
                "withheld",
                text,
                "Its key needs the right to consume from that topic.",
                lacksId);
    }

    /** The hints of its transaction, with the one that this message adds. */
    public List<String> addTo(List<String> hints) {
        return lacksId
                ? Stream.concat(hints.stream(), Stream.of("messages_without_id"))
                        .distinct()
                        .toList()
                : hints;
    }

    /** Keeps users' text out of logs. */
    @Override
    public String toString() {
        return "message " + position + " of " + topic;
    }
}
