package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.Await;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.HangingKind;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.KeptIds;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One comparison of the suspects with their coordinators. A transaction begins in its coordinator first and ends there
 * last. So if it is open in a participant both before and after its coordinator is read, that coordinator must have it.
 */
final class Look {

    /** For the keys of the metadata store that each transaction has. */
    private static final int KEYS_AT_ONCE = 64;

    private final TransactionLogs logs;
    private final int parallelism;
    private final Duration timeout;
    private final Set<String> notKnown;
    private final Map<Long, KeptIds> kept = new ConcurrentHashMap<>();
    private final Set<Long> nonexistentCoordinators = ConcurrentHashMap.newKeySet();

    /** For each coordinator without a log, the line for {@link #notKnown}. */
    private final Map<Long, String> withoutLog = new ConcurrentHashMap<>();

    /**
     * @param timeout the time that {@code logs} may take to read one log
     * @param notKnown receives what could not be compared; must be thread-safe
     */
    Look(TransactionLogs logs, int parallelism, Duration timeout, Set<String> notKnown) {
        this.logs = logs;
        this.parallelism = parallelism;
        this.timeout = timeout;
        this.notKnown = notKnown;
    }

    /**
     * Returns the findings ordered by transaction. Blocks.
     *
     * @param late a transaction is late if it is in doubt, or was due before this time
     */
    List<Finding> at(Suspects suspects, Instant late) throws InterruptedException {
        Map<Long, Map<TxnId, CoordinatedTransaction>> coordinators = coordinators(suspects, late);
        notKnown.addAll(suspects.notKnown());
        List<Candidate> candidates = new ArrayList<>();
        suspects.transactions().forEach((id, openIn) -> {
            Map<TxnId, CoordinatedTransaction> coordinator = coordinators.get(id.mostBits());
            if (coordinator != null) {
                Candidate.of(id, openIn, Optional.ofNullable(coordinator.get(id)), late)
                        .ifPresent(candidates::add);
            }
        });
        Map<TxnId, Set<Fact>> scalable = scalable(candidates);
        candidates.removeIf(each -> !scalable.containsKey(each.id()));
        Map<ParticipantId, ParticipantState> states = participants(candidates);
        Map<TxnId, Decision> decisions = decisions(candidates);
        Map<Long, TransactionCounter> counters = counters(candidates);
        return candidates.stream()
                .map(candidate -> candidate.with(
                        states,
                        decisions,
                        scalable.getOrDefault(candidate.id(), Set.of()),
                        absence(candidate.id(), counters),
                        kept.getOrDefault(candidate.id().mostBits(), KeptIds.NONE)
                                .contains(candidate.id().leastBits())))
                .filter(Finding::remains)
                .toList();
    }

    private Finding.Absence absence(TxnId id, Map<Long, TransactionCounter> counters) {
        if (nonexistentCoordinators.contains(id.mostBits())) {
            return Finding.Absence.NO_COORDINATOR;
        }
        if (withoutLog.containsKey(id.mostBits())) {
            return Finding.Absence.NEVER_ASSIGNED;
        }
        TransactionCounter counter = counters.get(id.mostBits());
        return switch (counter == null ? Fact.FORGOTTEN : Fact.ofAbsent(id.leastBits(), counter)) {
            case NEVER_ASSIGNED -> Finding.Absence.NEVER_ASSIGNED;
            case ERASED -> Finding.Absence.ERASED;
            default -> Finding.Absence.FORGOTTEN;
        };
    }

    /** Omits unreadable counters. Their coordinators' transactions count as forgotten, which has the stricter rule. */
    private Map<Long, TransactionCounter> counters(List<Candidate> candidates) throws InterruptedException {
        Map<Long, TransactionCounter> counters = new ConcurrentHashMap<>();
        forEach(
                candidates.stream()
                        .filter(each -> each.logged().isEmpty())
                        .map(each -> each.id().mostBits())
                        .filter(id -> !nonexistentCoordinators.contains(id) && !withoutLog.containsKey(id))
                        .distinct()
                        .toList(),
                id -> logs.counter(id)
                        .thenAccept(counter -> counters.put(id, counter))
                        .thenAcceptBoth(logs.kept(id), (counted, ids) -> kept.put(id, ids))
                        .exceptionally(unreadable -> null));
        return counters;
    }

    private record Candidate(
            TxnId id, HangingKind kind, Optional<CoordinatedTransaction> logged, Set<ParticipantId> participants) {

        static Optional<Candidate> of(
                TxnId id, List<ParticipantId> openIn, Optional<CoordinatedTransaction> logged, Instant late) {
            Set<ParticipantId> participants = new HashSet<>(openIn);
            logged.ifPresent(transaction -> participants.addAll(transaction.participants()));
            boolean isLate = logged.isPresent() && logged.get().isLate(late);
            return HangingKind.of(logged.map(CoordinatedTransaction::status), isLate)
                    .map(kind -> new Candidate(id, kind, logged, participants));
        }

        Finding with(
                Map<ParticipantId, ParticipantState> states,
                Map<TxnId, Decision> decisions,
                Set<Fact> scalable,
                Finding.Absence absence,
                boolean isKept) {
            Map<ParticipantId, ParticipantState> own = new TreeMap<>();
            participants.forEach(participant -> own.put(participant, Objects.requireNonNull(states.get(participant))));
            return new Finding(
                    id, kind, logged, own, Optional.ofNullable(decisions.get(id)), scalable, absence, isKept);
        }
    }

    /** Omits the coordinators whose logs cannot be read. */
    private Map<Long, Map<TxnId, CoordinatedTransaction>> coordinators(Suspects suspects, Instant late)
            throws InterruptedException {
        Map<Long, Map<TxnId, CoordinatedTransaction>> read = new ConcurrentHashMap<>();
        forEach(suspects.coordinators(), id -> {
            String which = "transactions of coordinator " + id + ": ";
            if (suspects.isUnreadable(id)) {
                notKnown.add(which + "its log was not read completely");
                return CompletableFuture.completedFuture(null);
            }
            return logs.coordinator(id, found -> suspects.admit(found.id(), found.isLate(late)))
                    .thenAccept(found -> read.put(
                            id, found.stream().collect(Collectors.toMap(CoordinatedTransaction::id, one -> one))))
                    .exceptionally(failure -> {
                        if (Causes.unwrap(failure) instanceof TransactionLogs.NoSuchCoordinator) {
                            nonexistentCoordinators.add(id);
                            read.put(id, Map.of());
                        } else if (Causes.unwrap(failure) instanceof TransactionLogs.NoLog missing) {
                            withoutLog.put(id, which + missing.getMessage());
                            read.put(id, Map.of());
                        } else {
                            notKnown.add(which + Causes.text(failure));
                        }
                        return null;
                    });
        });
        return read;
    }

    private Map<ParticipantId, ParticipantState> participants(List<Candidate> candidates) throws InterruptedException {
        Map<ParticipantId, Set<TxnId>> wanted = new TreeMap<>();
        for (Candidate candidate : candidates) {
            candidate
                    .participants()
                    .forEach(participant -> wanted.computeIfAbsent(participant, first -> new HashSet<>())
                            .add(candidate.id()));
        }
        Map<ParticipantId, ParticipantState> states = new ConcurrentHashMap<>();
        forEach(
                List.copyOf(wanted.entrySet()),
                each -> logs.participant(each.getKey(), each.getValue())
                        .exceptionally(failure -> {
                            notKnown.add("transactions in " + each.getKey() + ": " + Causes.text(failure));
                            return new ParticipantState.Unreadable(Causes.text(failure));
                        })
                        .thenAccept(state -> states.put(each.getKey(), state)));
        return states;
    }

    private Map<TxnId, Decision> decisions(List<Candidate> candidates) throws InterruptedException {
        Map<TxnId, Decision> decisions = new ConcurrentHashMap<>();
        forEach(
                candidates,
                KEYS_AT_ONCE,
                each -> logs.decision(each.id())
                        .thenAccept(stored -> stored.ifPresent(decision -> decisions.put(each.id(), decision)))
                        .exceptionally(failure -> {
                            notKnown.add("the decisions of operators: " + Causes.text(failure));
                            return null;
                        }));
        return decisions;
    }

    /**
     * Omits the transactions that cannot be judged. Only a scalable coordinator explains an id whose regular
     * coordinator has no log.
     */
    private Map<TxnId, Set<Fact>> scalable(List<Candidate> candidates) throws InterruptedException {
        Map<TxnId, Set<Fact>> records = new ConcurrentHashMap<>();
        forEach(
                candidates,
                KEYS_AT_ONCE,
                each -> logs.scalable(each.id())
                        .thenAccept(facts -> {
                            String missingLog = withoutLog.get(each.id().mostBits());
                            if (facts.isEmpty() && missingLog != null) {
                                notKnown.add(missingLog);
                            } else {
                                records.put(each.id(), facts);
                            }
                        })
                        .exceptionally(failure -> {
                            notKnown.add("transactions whose records in the metadata store were not read: "
                                    + Causes.text(failure));
                            return null;
                        }));
        return records;
    }

    private <T> void forEach(List<T> all, Function<T, CompletionStage<Void>> read) throws InterruptedException {
        forEach(all, parallelism, read);
    }

    private <T> void forEach(List<T> all, int atOnce, Function<T, CompletionStage<Void>> read)
            throws InterruptedException {
        Await.result(Stages.forEach(all, atOnce, read), timeout.multipliedBy(all.size() + 1L));
    }
}
