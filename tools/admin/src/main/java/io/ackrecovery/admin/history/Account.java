package io.ackrecovery.admin.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.GapTimes;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a {@link HistoryRecord} has given up or ended; openapi.json explains the fields. Has no field for a message's key. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Account(
        List<Skipped> gaps,
        List<Affected> transactions,
        List<Part> parts,
        @Nullable Origin origin,
        @Nullable String note,
        int omitted) {

    public static final Account NONE = ofParts(List.of(), null);

    /** Of a skip without a preview. */
    public static final Account UNKNOWN = ofGaps(List.of(), "The affected transactions are unknown.");

    public Account {
        gaps = List.copyOf(gaps);
        transactions = List.copyOf(transactions);
        parts = List.copyOf(parts);
    }

    public static Account ofParts(List<Part> parts, @Nullable Origin origin) {
        return new Account(List.of(), List.of(), parts, origin, null, 0);
    }

    public static Account ofGaps(List<Skipped> gaps, @Nullable String note) {
        return new Account(gaps, List.of(), List.of(), null, note, 0);
    }

    public Account with(Origin first) {
        return new Account(gaps, transactions, parts, first, note, omitted);
    }

    /** A gap, and when its data was sent. Null means unknown. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Skipped(
            String where,
            @Nullable Long entries,
            @Nullable String from,
            @Nullable String to) {

        public static Skipped of(Gap gap, GapTimes times) {
            return new Skipped(
                    gap.where(),
                    gap.entries() == Gap.UNKNOWN ? null : gap.entries(),
                    times.from().map(Instant::toString).orElse(null),
                    times.to().map(Instant::toString).orElse(null));
        }
    }

    /** A transaction that the preview of a skip lists. */
    public record Affected(String transaction, String effect) {}

    /** A participant of an ended transaction, or a topic in which a repair has given up data. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Part(
            String topic,
            @Nullable String subscription,
            @Nullable String detail) {

        public Part {
            Objects.requireNonNull(topic);
        }
    }

    /** The first message of an ended transaction. */
    public record Origin(String topic, String position, String producer, String sentAt) {

        public Origin {
            Objects.requireNonNull(topic);
            sentAt = Instant.parse(sentAt).toString();
        }
    }
}
