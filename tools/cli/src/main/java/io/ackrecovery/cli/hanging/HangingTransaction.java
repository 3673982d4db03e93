package io.ackrecovery.cli.hanging;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Feature;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.ackrecovery.cli.hanging.ParticipantReport.State;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.store.hanging.EndCommand;
import io.ackrecovery.store.hanging.HangingKind;
import io.ackrecovery.store.record.TxnId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that two looks have found hanging; the components are fields of the JSON document.
 *
 * @param atLeastSeconds and {@code atMostSeconds} bound the age of its first remaining record
 * @param coordinatorEntry from which it keeps the log of its coordinator from being trimmed
 * @param decision the only right end; null if the logs do not show it
 * @param commands one for each end that may be right
 */
public record HangingTransaction(
        String transaction,

        @JsonSerialize(using = ToStringSerializer.class) @JsonFormat(with = Feature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
        HangingKind kind,

        long atLeastSeconds,
        @Nullable Long atMostSeconds,
        String why,
        @Nullable String coordinatorEntry,
        List<ParticipantReport> participants,

        @JsonSerialize(using = ToStringSerializer.class)
        @JsonFormat(with = Feature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
        @Nullable
        Decision decision,

        List<String> commands) {

    private static final Pattern ID = Pattern.compile("\\((-?\\d+),(-?\\d+)\\)");

    public HangingTransaction {
        transaction = parse(transaction).toString();
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(why, "why");
        participants = List.copyOf(participants);
        commands = List.copyOf(commands);
    }

    static HangingTransaction of(
            TxnId id,
            HangingKind kind,
            long atLeastSeconds,
            @Nullable Long atMostSeconds,
            String why,
            @Nullable String coordinatorEntry,
            List<ParticipantReport> participants,
            @Nullable Decision decision) {
        List<String> commands = Stream.of(Decision.values())
                .filter(end -> decision == null || end == decision)
                .map(end -> command(id, kind, participants, end))
                .toList();
        return new HangingTransaction(
                id.toString(),
                kind,
                atLeastSeconds,
                atMostSeconds,
                why,
                coordinatorEntry,
                participants,
                decision,
                commands);
    }

    private static String command(TxnId id, HangingKind kind, List<ParticipantReport> participants, Decision end) {
        List<String> topics = participants.stream()
                .filter(participant -> participant.state() == State.held)
                .map(ParticipantReport::topic)
                .toList();
        boolean giveUp = kind != HangingKind.UNKNOWN_TO_COORDINATOR
                && participants.stream().anyMatch(participant -> participant.state() == State.gone);
        return EndCommand.of(id, end, topics, giveUp);
    }

    /** @param reports of one transaction by several shards, the latest last */
    static HangingTransaction merge(List<HangingTransaction> reports) {
        Map<Participant, ParticipantReport> participants = new TreeMap<>();
        reports.forEach(report -> report.participants.forEach(one -> participants.put(one.participant(), one)));
        List<Long> atMost = reports.stream()
                .flatMap(report -> Stream.ofNullable(report.atMostSeconds))
                .toList();
        HangingTransaction latest = reports.get(reports.size() - 1);
        return of(
                latest.id(),
                latest.kind,
                reports.stream()
                        .mapToLong(HangingTransaction::atLeastSeconds)
                        .max()
                        .orElseThrow(),
                atMost.size() < reports.size() ? null : Collections.max(atMost),
                latest.why,
                latest.coordinatorEntry,
                List.copyOf(participants.values()),
                reports.stream()
                        .flatMap(report -> Stream.ofNullable(report.decision))
                        .reduce(ParticipantState::stronger)
                        .orElse(null));
    }

    TxnId id() {
        return parse(transaction);
    }

    private static TxnId parse(String transaction) {
        Matcher parts = ID.matcher(transaction);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a transaction: " + transaction);
        }
        return new TxnId(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
    }
}
