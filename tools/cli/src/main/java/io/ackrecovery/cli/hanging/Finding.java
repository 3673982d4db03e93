package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.hanging.ParticipantState.Hold;
import io.ackrecovery.cli.hanging.ParticipantState.Read;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.HangingKind;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What one comparison of the logs has found about a transaction that may hang.
 *
 * @param logged the transaction in its coordinator's log; empty if that log does not have it
 * @param ofOperator the decision that a command has stored
 * @param scalable what a scalable coordinator has recorded under the id
 * @param isKept whether the id is one of the {@code KeptIds}
 */
record Finding(
        TxnId id,
        HangingKind kind,
        Optional<CoordinatedTransaction> logged,
        Map<ParticipantId, ParticipantState> participants,
        Optional<Decision> ofOperator,
        Set<Fact> scalable,
        Absence absence,
        boolean isKept) {

    /** Why a coordinator does not have a transaction. */
    enum Absence {
        FORGOTTEN,
        ERASED,
        NEVER_ASSIGNED,
        NO_COORDINATOR
    }

    /** Whether any log still has the transaction, and a command can change that. */
    boolean remains() {
        return logged.isPresent() || (!holds().isEmpty() && !Ruling.of(facts()).isGivenUp());
    }

    private List<Hold> holds() {
        return ofParticipants(Read::holds).toList();
    }

    private <T> Stream<T> ofParticipants(Function<Read, Map<TxnId, T>> part) {
        return participants.values().stream()
                .flatMap(state -> state instanceof Read read
                        ? Stream.ofNullable(part.apply(read).get(id))
                        : Stream.<T>empty());
    }

    /** @param seen a time at which the transaction was open already */
    HangingTransaction report(Instant seen, Instant now) {
        Optional<Instant> begun = logged.flatMap(CoordinatedTransaction::begun);
        Instant latest =
                begun.or(() -> first(Hold::latest)).filter(seen::isAfter).orElse(seen);
        long atLeast = Math.max(0, Duration.between(latest, now).toSeconds());
        Optional<Long> atMost = begun.or(() -> first(Hold::earliest)
                        .filter(time -> holds().stream()
                                .allMatch(hold -> hold.earliest().isPresent())))
                .map(earliest ->
                        Math.max(atLeast, Duration.between(earliest, now).toSeconds()));
        boolean isEarly =
                logged.filter(open -> open.inDoubt() && !open.wasDueBefore(now)).isPresent();
        return HangingTransaction.of(
                id,
                isEarly ? HangingKind.IN_DOUBT : kind,
                atLeast,
                atMost.orElse(null),
                why(),
                logged.map(transaction -> transaction.first().toString()).orElse(null),
                participants.entrySet().stream()
                        .map(each -> ParticipantReport.of(id, each.getKey(), each.getValue()))
                        .toList(),
                facts());
    }

    private Optional<Instant> first(Function<Hold, Optional<Instant>> time) {
        return holds().stream().map(time).flatMap(Optional::stream).min(Comparator.naturalOrder());
    }

    private Set<Fact> facts() {
        Set<Fact> facts = EnumSet.of(logged.map(late -> Fact.ofCoordinator(late.status(), late.inDoubt(), true))
                .orElse(
                        switch (absence) {
                            case FORGOTTEN -> Fact.FORGOTTEN;
                            case ERASED -> Fact.ERASED;
                            case NEVER_ASSIGNED, NO_COORDINATOR -> Fact.NEVER_ASSIGNED;
                        }));
        if (logged.isEmpty() && isKept) {
            facts.add(Fact.KEPT_OPEN);
        }
        if (absence == Absence.NO_COORDINATOR) {
            facts.add(Fact.NO_COORDINATOR);
        }
        ofOperator.map(Fact::ofOperator).ifPresent(facts::add);
        if (facts.contains(Fact.OPERATOR_COMMIT) && facts.removeAll(Set.of(Fact.TIMED_OUT, Fact.ABORTING))) {
            // As a coordinator loads it.
            facts.add(Fact.IN_DOUBT);
        }
        facts.addAll(scalable);
        if ((logged.isEmpty() && absence == Absence.ERASED)
                || participants.values().stream().anyMatch(state -> state instanceof Read read && read.hasGap())) {
            facts.add(Fact.ENTRIES_LOST);
        }
        participants.forEach((participant, state) -> {
            if (state instanceof Read read) {
                facts.addAll(
                        participant.subscription() == null
                                ? read.of(id).inTopic(read.isTerminated())
                                : read.of(id).inSubscription());
                if (participant.subscription() == null && read.holds().containsKey(id)) {
                    facts.add(Fact.ofTopic(read.inDoubt().contains(id)));
                }
                if (read.isTerminated() && logged.isPresent()) {
                    facts.add(Fact.TERMINATED);
                }
            } else if (state instanceof ParticipantState.Unreadable) {
                facts.add(Fact.NOT_RECOVERED);
            }
        });
        return facts;
    }

    private String why() {
        String coordinator = "coordinator " + id.mostBits();
        if (Ruling.of(facts()).isScalable()) {
            return "scalable " + coordinator + " has assigned this id, and ends nothing in a regular topic";
        }
        if (absence == Absence.NO_COORDINATOR) {
            return coordinator + " does not exist";
        }
        if (logged.isEmpty()) {
            return coordinator + (absence == Absence.NEVER_ASSIGNED ? " has not assigned this id" : " does not have it")
                    + ", and will never end it";
        }
        if (logged.get().inDoubt()) {
            return "records that " + coordinator + " has skipped may have ended it, so its timeout does not apply";
        }
        Instant due = logged.get().due().orElseThrow().truncatedTo(ChronoUnit.SECONDS);
        String what = kind == HangingKind.OVERDUE
                ? "it timed out at " + due + ", but " + coordinator + " has not aborted it"
                : coordinator + " decided at " + due + ", but has not finished";
        if (facts().contains(Fact.TERMINATED)) {
            return what + "; a topic is terminated";
        }
        boolean fails = kind != HangingKind.OVERDUE
                && participants.entrySet().stream()
                        .filter(each -> !each.getValue().equals(ParticipantState.Unreadable.TRANSFORMED))
                        .anyMatch(each -> ParticipantReport.of(id, each.getKey(), each.getValue())
                                .state()
                                .fails());
        return what
                + (fails
                        ? "; a participant is gone or unreadable"
                        : "; if the coordinator is not loaded, any client with transactions loads it");
    }
}
