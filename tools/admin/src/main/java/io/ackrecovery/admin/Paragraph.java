package io.ackrecovery.admin;

import java.util.List;

/**
 * Sentences for people, with a kind by which a client decides where and how to show them. As JSON; openapi.json explains
 * the fields.
 */
public record Paragraph(String kind, String text) {

    private static final String LASTING = "lasting_caution";

    public static Paragraph note(String text) {
        return new Paragraph("note", text);
    }

    /** @param lasts whether it still holds after its step */
    public static Paragraph caution(String text, boolean lasts) {
        return new Paragraph(lasts ? LASTING : "caution", text);
    }

    /** Whether it is a caution that still holds after its step. */
    public boolean lasts() {
        return kind.equals(LASTING);
    }

    /** @param cautions those of the texts that are no notes */
    public static List<Paragraph> of(List<String> texts, List<Paragraph> cautions) {
        return texts.stream()
                .map(text -> cautions.stream()
                        .filter(caution -> caution.text.equals(text))
                        .findFirst()
                        .orElseGet(() -> note(text)))
                .toList();
    }
}
