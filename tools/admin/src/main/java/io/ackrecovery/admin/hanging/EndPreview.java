package io.ackrecovery.admin.hanging;

import io.ackrecovery.admin.messages.FirstMessage;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What one broker knows of a transaction before it is ended, as JSON; openapi.json explains the fields. */
public record EndPreview(
        String broker,
        String transaction,
        String coordinator,
        @Nullable String decision,
        List<Participant> participants,
        List<String> examinedTopics,
        List<String> missingTopics,
        List<Participant> notRecovered,
        List<String> mayHaveCommitted,
        List<Participant> abortedIn,
        List<String> obstacles,
        List<String> notes,
        List<String> facts,
        List<String> hints,
        boolean ownsCoordinator,
        boolean coordinatorUnloaded,
        @Nullable FirstMessage firstMessage) {

    /** A broker of 3.0 sends no hints. */
    public EndPreview {
        hints = Objects.requireNonNullElse(hints, List.of());
    }

    public EndPreview with(FirstMessage first) {
        return new EndPreview(
                broker,
                transaction,
                coordinator,
                decision,
                participants,
                examinedTopics,
                missingTopics,
                notRecovered,
                mayHaveCommitted,
                abortedIn,
                obstacles,
                notes,
                facts,
                first.addTo(hints),
                ownsCoordinator,
                coordinatorUnloaded,
                first);
    }
}
