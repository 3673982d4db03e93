package io.ackrecovery.admin.hanging;

import io.ackrecovery.admin.Paragraph;
import io.ackrecovery.admin.messages.FirstMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The progress or result of an {@link EndCommand}, as JSON; openapi.json explains the fields. */
public record EndReport(
        String id,
        String broker,
        boolean done,
        String summary,
        boolean failed,
        @Nullable String agreement,
        @Nullable SearchProgress search,
        List<Row> transactions,
        List<Paragraph> paragraphs,
        @Nullable Detail detail) {

    public static EndReport running(String id, String broker, String progress) {
        return new EndReport(id, broker, false, progress, false, null, null, List.of(), List.of(), null);
    }

    /** One transaction in a table. Its reason does not name it, so that equal ones can be printed once. */
    public record Row(
            String transaction, String state, @Nullable String end, String label, String holds, String reason) {}

    /** What a command for one transaction has found. */
    public record Detail(
            @Nullable AdvisedRuling ruling,
            List<Participant> participants,
            List<String> notes,
            @Nullable FirstMessage firstMessage,
            List<Choice> choices,
            @Nullable Stopped stopped,
            List<EndPreview> previews) {}

    /** What a confirmed command for one of the two ends would meet. */
    public record Choice(
            String end,
            boolean offered,
            boolean releases,
            @Nullable String refusal,
            List<String> risks,
            @Nullable String loss) {}

    /** The recovery that keeps a coordinator from loading. */
    public record Stopped(String id, String broker) {}
}
