package io.ackrecovery.admin.hanging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ackrecovery.admin.Paragraph;
import java.util.List;

/** A ruling with the words that all tools print for it, as JSON; openapi.json explains the fields. */
public record AdvisedRuling(@JsonUnwrapped RulingView ruling, Advice advice) {

    /** The hanging transactions of a broker that has the table of advice. */
    public interface Source {
        AdvisedRuling advise(List<String> facts);
    }

    /** What to read before a command. */
    public record Advice(
            List<String> explanation,
            List<String> notes,
            End commit,
            End abort,
            String section,
            List<Paragraph> paragraphs) {}

    /** When to choose one of the two ends, and what it costs. */
    public record End(String action, String effect, List<String> cautions, List<String> lastingCautions) {}
}
