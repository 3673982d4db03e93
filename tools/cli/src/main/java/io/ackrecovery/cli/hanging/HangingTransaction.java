package io.ackrecovery.cli.hanging;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Feature;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.ackrecovery.cli.hanging.ParticipantReport.State;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.HangingKind;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that was hanging in two comparisons of the logs; the components are fields of the JSON document.
 *
 * @param atLeastSeconds and {@code atMostSeconds} bound the age of its first remaining record
 * @param coordinatorEntry the entry from which the transaction keeps its coordinator's log from being trimmed
 * @param decision the only right end; null if the logs do not show it
 * @param commands one command for each end that may be right
 * @param facts the facts from which the decision follows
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

        List<String> commands,
        List<String> facts) {

    private static final Pattern ID = Pattern.compile("\\((-?\\d+),(-?\\d+)\\)");

    public HangingTransaction {
        transaction = parse(transaction).toString();
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(why, "why");
        participants = List.copyOf(participants);
        commands = List.copyOf(commands);
        facts = facts == null ? impliedFacts(kind, participants, decision) : List.copyOf(facts);
    }

    /** A document of an earlier version has no facts. */
    private static List<String> impliedFacts(
            HangingKind kind, List<ParticipantReport> participants, @Nullable Decision decision) {
        Set<Fact> facts = EnumSet.of(
                switch (kind) {
                    case UNKNOWN_TO_COORDINATOR -> Fact.FORGOTTEN;
                    case OVERDUE -> decision == Decision.ABORT ? Fact.TIMED_OUT : Fact.IN_DOUBT;
                    case IN_DOUBT -> Fact.IN_DOUBT;
                    case STUCK_COMMITTING -> Fact.COMMITTING;
                    case STUCK_ABORTING -> Fact.ABORTING;
                });
        if (decision != null && (facts.contains(Fact.FORGOTTEN) || facts.contains(Fact.IN_DOUBT))) {
            facts.add(decision == Decision.COMMIT ? Fact.COMMIT_MARKER : Fact.ACKS_ABORTED);
        }
        participants.stream()
                .filter(participant -> participant.state() == State.held)
                .forEach(held -> facts.add(held.subscription() == null ? Fact.MESSAGES_OPEN : Fact.ACKS_OPEN));
        return Fact.names(facts);
    }

    static HangingTransaction of(
            TxnId id,
            HangingKind kind,
            long atLeastSeconds,
            @Nullable Long atMostSeconds,
            String why,
            @Nullable String coordinatorEntry,
            List<ParticipantReport> participants,
            Set<Fact> facts) {
        Ruling ruling = Ruling.of(facts);
        return new HangingTransaction(
                id.toString(),
                kind,
                atLeastSeconds,
                atMostSeconds,
                why,
                coordinatorEntry,
                participants,
                ruling.decision().orElse(null),
                commands(id, kind, participants, ruling),
                facts.stream().sorted().map(Fact::toString).toList());
    }

    private static List<String> commands(
            TxnId id, HangingKind kind, List<ParticipantReport> participants, Ruling ruling) {
        List<String> topics = participants.stream()
                .filter(participant -> participant.state() == State.held)
                .map(ParticipantReport::topic)
                .toList();
        boolean giveUp = kind != HangingKind.UNKNOWN_TO_COORDINATOR
                && participants.stream().anyMatch(participant -> participant.state() == State.gone);
        List<String> all = participants.stream().map(ParticipantReport::topic).toList();
        return ruling.commands(id, topics.isEmpty() && !giveUp ? all : topics, giveUp);
    }

    /** @param reports what several shards report about one transaction, from the earliest to the latest */
    static HangingTransaction merge(List<HangingTransaction> reports) {
        Map<ParticipantId, ParticipantReport> participants = new TreeMap<>();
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
                reports.stream().flatMap(HangingTransaction::knownFacts).collect(Collectors.toSet()));
    }

    Ruling ruling() {
        return Ruling.of(knownFacts().collect(Collectors.toSet()));
    }

    /** Omits unknown facts, which a document of a later version may have. */
    private Stream<Fact> knownFacts() {
        return facts.stream().map(Fact::named).flatMap(Optional::stream);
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
