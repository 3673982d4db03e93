package io.ackrecovery.admin.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A skip, a repair or the end of a transaction, as it is stored and shown; openapi.json explains the fields.
 *
 * @param by null for an automatic skip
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
