package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Prints who sent the first message of a transaction, when, and with which key. */
record FirstMessageText(JsonNode message) {

    /** The earliest that these answers of brokers have. */
    static Optional<FirstMessageText> of(Stream<JsonNode> answers) {
        return answers.map(answer -> answer.path("firstMessage"))
                .filter(JsonNode::isObject)
                .map(FirstMessageText::new)
                .max(Comparator.comparingLong(FirstMessageText::ageInMillis));
    }

    /** Negative if the producer's clock is ahead by more than the age. */
    long ageInMillis() {
        return message.path("ageInMillis").asLong();
    }

    /** A clause that follows "open for". */
    String age() {
        return ageInMillis() / 1000 + " s by its producer's clock";
    }

    String sentences() {
        return message.path("text").asText() + " " + message.path("keyText").asText();
    }
}
