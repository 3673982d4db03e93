package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** A broker's sentences. Only their kind decides where they are printed. */
record Paragraph(String kind, String text) {

    static final String NOTE = "note";
    static final String CAUTION = "caution";
    static final String LASTING_CAUTION = "lasting_caution";

    /** Those of a finding, step, preview or advice. */
    static List<Paragraph> of(JsonNode owner) {
        return Output.elements(owner.path("paragraphs")).stream()
                .map(each -> new Paragraph(
                        each.path("kind").asText(), each.path("text").asText()))
                .toList();
    }

    boolean isCaution() {
        return kind.equals(CAUTION) || lasts();
    }

    /** Whether the result of a step must repeat it. */
    boolean lasts() {
        return kind.equals(LASTING_CAUTION);
    }
}
