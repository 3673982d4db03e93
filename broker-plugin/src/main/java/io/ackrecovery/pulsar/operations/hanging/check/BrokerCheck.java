package io.ackrecovery.pulsar.operations.hanging.check;

import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.Participants;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.evidence.EvidenceSearch;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionEvidence;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.pulsar.runtime.HangingSettings;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the open transactions of this broker's topics and subscriptions with their coordinators, and examines the
 * coordinators of this broker. Loads no topic, and ends nothing. Runs on the thread of {@link PulsarCalls}. Times are {@link
 * Clocks#monotonic}.
 */
public final class BrokerCheck {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerCheck.class);
    private static final int MAX_LISTED = 1000;
    private static final Comparator<TxnID> BY_ID =
            Comparator.comparingLong(TxnID::getMostSigBits).thenComparingLong(TxnID::getLeastSigBits);

    private final HangingSettings settings;
    private final Clocks clocks;
    private final Coordinators coordinators;
    private final LongTransactions lists;
    private final RemoteQueries remote;
    private final EvidenceSearch evidence;
    private final String servletNote;
    private final Map<TxnID, TrackedTransaction> transactions = new HashMap<>();
    private Set<TrackedTransaction> logged = Set.of();
    private Set<TxnID> inDoubt = Set.of();
    private TxnID lastTurn = new TxnID(Long.MAX_VALUE, Long.MAX_VALUE);
    private boolean hadLongUnknown;
    private boolean incomplete;

    /** @param servletNote ends each log line that names a command */
    public BrokerCheck(
            HangingSettings settings,
            Clocks clocks,
            Coordinators coordinators,
            EvidenceSearch evidence,
            LongTransactions lists,
            String servletNote) {
        this.servletNote = servletNote;
        this.lists = lists;
        this.settings = settings;
        this.clocks = clocks;
        this.coordinators = coordinators;
        this.evidence = evidence;
        remote = new RemoteQueries(coordinators, lists, settings, clocks);
    }

    /** The previous check must have completed. Keeps no topic afterwards. */
    public CompletableFuture<HangingReport> run(Map<TxnID, List<LoadedParticipant>> open) {
        long now = clocks.monotonic();
        Map<Long, Coordinators.Local> local = coordinators.local();
        follow(open, local, now);
        List<TrackedTransaction> others = answerLocally(local, now, tracked -> tracked.isOld(now));
        // Half the age, so that a transaction is listed before another broker would ask about it.
        return lists.publish(local, clocks.wall(), settings.minAge().toMillis() / 2)
                .thenCompose(published -> remote.ask(others, now, true))
                .thenCompose(asked -> searchEvidence(open, now))
                .thenApply(searched -> report(open, now, tracked -> false));
    }

    /** The coordinators of this broker have these transactions in doubt. They hang even before their timeout. */
    void onDoubts(Set<TxnID> doubtful) {
        inDoubt = doubtful;
    }

    /** Begins an operator's look at all transactions that are open now. Asks nothing yet, because most end soon. */
    long beginLook(Map<TxnID, List<LoadedParticipant>> open) {
        long now = clocks.monotonic();
        follow(open, coordinators.local(), now);
        transactions.values().forEach(TrackedTransaction::searchAgain);
        return now;
    }

    /** One pass of that look. Like {@link #run}, but loads no coordinator and writes nothing. */
    CompletableFuture<HangingReport> look(Map<TxnID, List<LoadedParticipant>> open, long begun) {
        long now = clocks.monotonic();
        Map<Long, Coordinators.Local> local = coordinators.local();
        follow(open, local, now);
        return remote.ask(
                        answerLocally(
                                local, now, tracked -> tracked.wasSeenBy(begun) && tracked.needsAnswerSince(begun)),
                        now,
                        false)
                .thenCompose(asked -> searchEvidence(open, now))
                .thenApply(searched -> report(
                        open,
                        now,
                        tracked -> tracked.wasSeenBy(begun) && (tracked.isSlow() || tracked.needsAnswerSince(begun))));
    }

    boolean isTracking() {
        return !transactions.isEmpty();
    }

    /** Whether another pass of the look would find out more. */
    boolean hasMoreToLookAt(long begun) {
        return seenBy(begun)
                .anyMatch(tracked -> tracked.needsAnswerSince(begun)
                        || (tracked.isHanging() && tracked.searchAt() == TrackedTransaction.AT_ONCE));
    }

    private Stream<TrackedTransaction> seenBy(long time) {
        return transactions.values().stream().filter(tracked -> tracked.wasSeenBy(time));
    }

    /** After a command, which has changed the markers and the stored decision. */
    public void onEnded(TxnID transaction) {
        Optional.ofNullable(transactions.get(transaction)).ifPresent(TrackedTransaction::onEnded);
    }

    private void follow(Map<TxnID, List<LoadedParticipant>> open, Map<Long, Coordinators.Local> local, long now) {
        Set<TxnID> seen = new HashSet<>(open.keySet());
        long wall = clocks.wall();
        local.values().stream()
                .flatMap(Coordinators.Local::all)
                .filter(here -> inDoubt.contains(here.transaction().id()) || !here.isRunning(wall))
                .forEach(here -> seen.add(here.transaction().id()));
        // Healthy transactions must not use up the limit.
        seen.removeIf(id -> !inDoubt.contains(id) && isRunningHere(id, local, wall));
        transactions.keySet().retainAll(seen);
        incomplete = seen.size() > settings.maxTransactions();
        if (incomplete) {
            followInTurns(seen, now);
        } else {
            seen.forEach(
                    id -> transactions.computeIfAbsent(id, first -> new TrackedTransaction(id, settings, clocks, now)));
        }
    }

    /**
     * Transactions that another broker's coordinator has give their places to those that are not followed. The turns go
     * down the ids and then start over, so that new transactions cannot keep an old one waiting.
     */
    private void followInTurns(Set<TxnID> seen, long now) {
        List<TxnID> waiting = seen.stream()
                .filter(id -> !transactions.containsKey(id))
                .sorted(Comparator.comparing((TxnID id) -> BY_ID.compare(id, lastTurn) >= 0)
                        .thenComparing(BY_ID.reversed()))
                .toList();
        List<TrackedTransaction> displaced = transactions.values().stream()
                .filter(TrackedTransaction::isKnownElsewhere)
                .limit(seen.size() - settings.maxTransactions())
                .toList();
        displaced.forEach(tracked -> transactions.remove(tracked.id));
        for (TxnID id : waiting.subList(0, settings.maxTransactions() - transactions.size())) {
            transactions.put(id, new TrackedTransaction(id, settings, clocks, now));
            lastTurn = id;
        }
    }

    private static boolean isRunningHere(TxnID id, Map<Long, Coordinators.Local> local, long wall) {
        Coordinators.Local coordinator = local.get(id.getMostSigBits());
        return coordinator != null
                && coordinator.find(id) instanceof CoordinatorAnswer.Here here
                && here.isRunning(wall);
    }

    /** Returns the transactions about which another broker must be asked. */
    private List<TrackedTransaction> answerLocally(
            Map<Long, Coordinators.Local> local, long now, Predicate<TrackedTransaction> isDue) {
        List<TrackedTransaction> others = new ArrayList<>();
        for (TrackedTransaction tracked : transactions.values()) {
            Coordinators.Local coordinator = local.get(tracked.id.getMostSigBits());
            if (coordinator != null) {
                tracked.onDoubt(inDoubt.contains(tracked.id));
                CoordinatorAnswer answer = coordinator.find(tracked.id);
                if (answer instanceof CoordinatorAnswer.Here || isDue.test(tracked)) {
                    tracked.onAnswer(answer, now);
                }
            } else if (tracked.is(CoordinatorAnswer.Here.class)) {
                tracked.onAnswer(new CoordinatorAnswer.NotKnown("the coordinator has left this broker"), now);
            } else if (isDue.test(tracked) && !tracked.isSettled()) {
                others.add(tracked);
            }
        }
        return others;
    }

    private CompletableFuture<Void> searchEvidence(Map<TxnID, List<LoadedParticipant>> open, long now) {
        Map<Boolean, List<TrackedTransaction>> due = transactions.values().stream()
                .filter(tracked -> tracked.isHanging() && tracked.searchAt() <= now)
                .sorted(Comparator.comparingLong(TrackedTransaction::searchAt)
                        .thenComparing(TrackedTransaction::hasEvidence)
                        .thenComparing(oldestFirst(now, clocks.wall())))
                .collect(Collectors.partitioningBy(tracked -> tracked.searched().isPresent()));
        long begun = clocks.monotonic();
        return search(
                        due.getOrDefault(false, List.of()).stream()
                                .limit(MAX_LISTED)
                                .toList(),
                        open,
                        begun)
                .thenCompose(searched -> askParticipants(
                        due.getOrDefault(true, List.of()).stream()
                                .limit(settings.maxQueries())
                                .iterator(),
                        begun,
                        Participants.MAX_ASKED));
    }

    /** What it does not reach stays due for the next check. */
    private CompletableFuture<Void> search(
            List<TrackedTransaction> due, Map<TxnID, List<LoadedParticipant>> open, long now) {
        if (due.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<EvidenceSearch.Asked> asked = due.stream()
                .map(tracked -> new EvidenceSearch.Asked(
                        tracked.id,
                        tracked.coordinatorAnswer().orElseThrow(),
                        open.getOrDefault(tracked.id, List.of())))
                .toList();
        return evidence.run(asked, clocks.wall()).handle((results, failure) -> {
            for (TrackedTransaction tracked : due) {
                TransactionEvidence found = failure == null ? results.found().get(tracked.id) : null;
                Throwable failed = failure == null ? results.failed().get(tracked.id) : failure;
                if (found != null) {
                    tracked.onEvidence(found, now);
                } else if (failed != null) {
                    onSearchFailed(tracked, failed, now);
                }
            }
            return null;
        });
    }

    /** Leaves the rest to the next check after a failure or a long wait, which would hold up the report. */
    private CompletableFuture<Void> askParticipants(Iterator<TrackedTransaction> due, long now, int participantsLeft) {
        if (!due.hasNext()
                || participantsLeft <= 0
                || clocks.monotonic() - now > settings.timeout().toMillis()) {
            return CompletableFuture.completedFuture(null);
        }
        TrackedTransaction tracked = due.next();
        return evidence.withParticipants(
                        tracked.searched().orElseThrow(),
                        tracked.coordinatorAnswer().orElseThrow())
                .thenCompose(found -> {
                    tracked.onEvidence(found, now);
                    return askParticipants(
                            due, now, participantsLeft - found.listed().size());
                })
                .exceptionally(failure -> {
                    onSearchFailed(tracked, failure, now);
                    return null;
                });
    }

    private static void onSearchFailed(TrackedTransaction tracked, Throwable failure, long now) {
        LOG.debug("Cannot search the decision of {}: {}", tracked.id, Causes.text(failure));
        tracked.onSearchFailed(now);
    }

    private static Comparator<TrackedTransaction> oldestFirst(long now, long wall) {
        return Comparator.comparingLong((TrackedTransaction tracked) -> -tracked.age(now, wall))
                .thenComparing(tracked -> tracked.id, BY_ID);
    }

    /** @param isUnconfirmed the transactions that are pending, besides those that wait for their search */
    private HangingReport report(
            Map<TxnID, List<LoadedParticipant>> open, long now, Predicate<TrackedTransaction> isUnconfirmed) {
        long wall = clocks.wall() - (clocks.monotonic() - now);
        List<TrackedTransaction> hanging = transactions.values().stream()
                .filter(tracked -> tracked.isHanging() && !tracked.isGivenUp(open.getOrDefault(tracked.id, List.of())))
                .sorted(oldestFirst(now, wall))
                .toList();
        hanging.stream()
                .filter(tracked -> !logged.contains(tracked))
                .findFirst()
                .ifPresent(found -> LOG.warn(
                        "Transaction hangs, see pulsar-admin ack-recovery find-hanging: transaction={} kind={} total={}{}",
                        found.id,
                        found.kind(),
                        hanging.size(),
                        servletNote));
        logged = Set.copyOf(hanging);
        warnIfLongUnknown(now);
        return new HangingReport(
                null,
                Instant.ofEpochMilli(wall).toString(),
                hanging.size(),
                hanging.stream()
                        .limit(MAX_LISTED)
                        .map(tracked -> tracked.describe(open.getOrDefault(tracked.id, List.of()), now, wall))
                        .toList(),
                notKnown(),
                incomplete,
                (int) transactions.values().stream()
                        .filter(isUnconfirmed.or(TrackedTransaction::awaitsSearch))
                        .count(),
                List.of());
    }

    private void warnIfLongUnknown(long now) {
        Optional<TrackedTransaction> unknown = transactions.values().stream()
                .filter(tracked -> tracked.isLongUnknown(now))
                .findAny();
        if (unknown.isPresent() && !hadLongUnknown) {
            LOG.warn(
                    "No answer about an old transaction, see pulsar-admin ack-recovery find-hanging: transaction={}{}",
                    unknown.get().id,
                    servletNote);
        }
        hadLongUnknown = unknown.isPresent();
    }

    private List<HangingReport.NotKnown> notKnown() {
        Map<Long, HangingReport.NotKnown> byCoordinator = new TreeMap<>();
        for (TrackedTransaction tracked : transactions.values()) {
            if (tracked.isNotKnown()
                    && tracked.coordinatorAnswer().orElse(null) instanceof CoordinatorAnswer.NotKnown answer) {
                long id = tracked.id.getMostSigBits();
                byCoordinator.merge(
                        id,
                        new HangingReport.NotKnown(id, 1, answer.reason()),
                        (all, one) -> new HangingReport.NotKnown(id, all.transactions() + 1, all.reason()));
            }
        }
        return byCoordinator.values().stream().limit(MAX_LISTED).toList();
    }
}
