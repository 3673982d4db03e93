package io.ackrecovery.admin.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.GapTimes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A skip, a missing ledger, a repair or the end of a transaction, as it is stored and shown; openapi.json explains the fields.
 *
 * @param by null for an automatic skip, and for a missing ledger
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HistoryRecord(
        String at,
        String event,
        String node,
        @Nullable String by,
        @Nullable String id,
        @Nullable String topic,
        @Nullable String subscription,
        @Nullable String transaction,
        String detail,
        Account account) {

    public static final String SKIP = "skip";
    public static final String LOSS = "loss";
    public static final String REPAIR = "repair";

    public HistoryRecord {
        at = Instant.parse(at).truncatedTo(ChronoUnit.MILLIS).toString();
        Objects.requireNonNull(event);
        Objects.requireNonNull(node);
        Objects.requireNonNull(detail);
        Objects.requireNonNull(account);
    }

    /** Of a command that names no recovery. */
    public static HistoryRecord of(
            Instant at, String event, String node, String by, @Nullable String transaction, String detail) {
        return new HistoryRecord(at.toString(), event, node, by, null, null, null, transaction, detail, Account.NONE);
    }

    /** The detail of an operator's skip. */
    public static String skipping(Gap gap, Optional<GapTimes> times) {
        return "skipping " + gap.where() + ": "
                + (gap.entries() == Gap.UNKNOWN
                        ? "unknown number of entries"
                        : gap.entries() + (gap.entries() == 1 ? " entry" : " entries"))
                + times.map(found -> ", " + found.text()).orElse("");
    }

    public Instant time() {
        return Instant.parse(at);
    }

    public HistoryRecord with(Account known) {
        return with(detail, known);
    }

    public HistoryRecord with(String text, Account known) {
        return new HistoryRecord(at, event, node, by, id, topic, subscription, transaction, text, known);
    }
}
