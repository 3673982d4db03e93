package io.ackrecovery.admin.hanging;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What follows from some facts about a transaction, as JSON; openapi.json explains the fields. */
public record RulingView(
        String outcome,
        @Nullable String decision,
        String reason,
        @Nullable String unexamined,
        boolean needsSearch,
        End commit,
        End abort,
        List<String> evidence,
        boolean idMayBeReused,
        boolean proven,
        boolean stopsClients) {

    /** What one of the two commands would do. */
    public record End(@Nullable String refusal, String acknowledgements, String effect, boolean withheld) {}
}
