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
        boolean idMayBeReused) {

    /** For an id that only one transaction has. */
    public RulingView(
            String outcome,
            @Nullable String decision,
            String reason,
            @Nullable String unexamined,
            boolean needsSearch,
            End commit,
            End abort,
            List<String> evidence) {
        this(outcome, decision, reason, unexamined, needsSearch, commit, abort, evidence, false);
    }

    /** With the reason as the only evidence. */
    public RulingView(
            String outcome,
            @Nullable String decision,
            String reason,
            @Nullable String unexamined,
            boolean needsSearch,
            End commit,
            End abort) {
        this(outcome, decision, reason, unexamined, needsSearch, commit, abort, List.of(reason));
    }

    /** What one of the two commands would do. */
    public record End(@Nullable String refusal, String acknowledgements, String effect, boolean withheld) {

        public End(@Nullable String refusal, String acknowledgements, String effect) {
            this(refusal, acknowledgements, effect, false);
        }
    }
}
