package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.hanging.ParticipantState.Hold;
import io.ackrecovery.cli.hanging.ParticipantState.Read;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.store.hanging.HangingKind;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What one look has seen of a transaction that may hang.
 *
 * @param logged empty if its coordinator does not have it
 */
record Finding(
        TxnId id,
        HangingKind kind,
        Optional<CoordinatedTransaction> logged,
        Map<Participant, ParticipantState> participants) {

    /** Whether any log still has the transaction. */
    boolean remains() {
        return logged.isPresent() || !holds().isEmpty();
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
        return HangingTransaction.of(
                id,
                kind,
                atLeast,
                atMost.orElse(null),
                why(),
                logged.map(transaction -> transaction.first().toString()).orElse(null),
                participants.entrySet().stream()
                        .map(each -> ParticipantReport.of(id, each.getKey(), each.getValue()))
                        .toList(),
                decision().orElse(null));
    }

    private Optional<Instant> first(Function<Hold, Optional<Instant>> time) {
        return holds().stream().map(time).flatMap(Optional::stream).min(Comparator.naturalOrder());
    }

    /** A timeout means abort only if no record can be missing. */
    private Optional<Decision> decision() {
        return logged.flatMap(transaction -> Decision.of(transaction.status()))
                .or(() -> ofParticipants(Read::markers).reduce(ParticipantState::stronger))
                .or(() -> logged.filter(transaction -> !transaction.inDoubt()).map(timedOut -> Decision.ABORT));
    }

    private String why() {
        String coordinator = "coordinator " + id.mostBits();
        if (logged.isEmpty()) {
            return coordinator + " does not have it, and will never end it";
        }
        if (logged.get().inDoubt()) {
            return "records that " + coordinator + " has skipped may have ended it, so its timeout does not apply";
        }
        Instant due = logged.get().due().orElseThrow().truncatedTo(ChronoUnit.SECONDS);
        String what = kind == HangingKind.OVERDUE
                ? "it timed out at " + due + ", but " + coordinator + " has not aborted it"
                : coordinator + " decided at " + due + ", but has not finished";
        boolean fails = kind != HangingKind.OVERDUE
                && participants.entrySet().stream()
                        .anyMatch(each -> ParticipantReport.of(id, each.getKey(), each.getValue())
                                .state()
                                .fails());
        return what
                + (fails
                        ? "; a participant is gone or unreadable"
                        : "; if the coordinator is not loaded, any client with transactions loads it");
    }
}
