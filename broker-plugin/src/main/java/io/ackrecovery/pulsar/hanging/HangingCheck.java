package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.pulsar.logs.TxnIds;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Instant;
import java.time.InstantSource;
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
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the open transactions of this broker's topics and subscriptions with their coordinators, and examines the
 * coordinators of this broker. Loads no topic, and ends nothing. Runs on the thread of {@link Calls}.
 */
final class HangingCheck {

    private static final Logger LOG = LoggerFactory.getLogger(HangingCheck.class);
    private static final int MAX_LISTED = 1000;
    private static final Comparator<TxnID> BY_ID =
            Comparator.comparingLong(TxnID::getMostSigBits).thenComparingLong(TxnID::getLeastSigBits);

    private final HangingSettings settings;
    private final InstantSource clock;
    private final Coordinators coordinators;
    private final LongTransactions lists;
    private final RemoteQueries remote;
    private final EvidenceSearch evidence;
    private final Map<TxnID, Suspect> suspects = new HashMap<>();
    private Set<Suspect> logged = Set.of();
    private TxnID lastTurn = new TxnID(Long.MAX_VALUE, Long.MAX_VALUE);
    private boolean hadLongUnknown;
    private boolean incomplete;

    HangingCheck(
            HangingSettings settings,
            InstantSource clock,
            Coordinators coordinators,
            EvidenceSearch evidence,
            LongTransactions lists) {
        this.lists = lists;
        this.settings = settings;
        this.clock = clock;
        this.coordinators = coordinators;
        this.evidence = evidence;
        remote = new RemoteQueries(coordinators, lists, settings.maxQueries());
    }

    /** The previous check must have completed. Keeps no topic afterwards. */
    CompletableFuture<HangingReport> run(Map<TxnID, List<Holder>> open) {
        long now = clock.millis();
        Map<Long, Coordinators.Local> local = coordinators.local();
        follow(open, local, now);
        List<Suspect> others = answerLocally(local, now, suspect -> suspect.isOld(now));
        // Half the age, so that a transaction is listed before another broker would ask about it.
        return lists.publish(local, now - settings.minAge().toMillis() / 2)
                .thenCompose(published -> remote.ask(others, now, true))
                .thenCompose(asked -> searchEvidence(open, now))
                .thenApply(searched -> report(open, now, 0));
    }

    /** Begins an operator's look at all transactions that are open now. Asks nothing yet, because most end soon. */
    long beginLook(Map<TxnID, List<Holder>> open) {
        long now = clock.millis();
        follow(open, coordinators.local(), now);
        suspects.values().forEach(Suspect::searchAgain);
        return now;
    }

    /** One pass of that look. Like {@link #run}, but loads no coordinator and writes nothing. */
    CompletableFuture<HangingReport> look(Map<TxnID, List<Holder>> open, long begun) {
        long now = clock.millis();
        Map<Long, Coordinators.Local> local = coordinators.local();
        follow(open, local, now);
        return remote.ask(
                        answerLocally(
                                local, now, suspect -> suspect.wasSeenBy(begun) && suspect.needsAnswerSince(begun)),
                        now,
                        false)
                .thenCompose(asked -> searchEvidence(open, now))
                .thenApply(searched -> report(open, now, (int) seenBy(begun)
                        .filter(suspect -> suspect.isSlow() || isUnanswered(suspect, begun))
                        .count()));
    }

    boolean hasSuspects() {
        return !suspects.isEmpty();
    }

    /** Whether another pass of the look would find out more. */
    boolean hasMoreToLookAt(long begun) {
        return seenBy(begun)
                .anyMatch(suspect -> isUnanswered(suspect, begun) || (suspect.isHanging() && suspect.searchAt() == 0));
    }

    private static boolean isUnanswered(Suspect suspect, long begun) {
        return suspect.needsAnswerSince(begun) && (!suspect.isListed() || suspect.is(Presence.Forgotten.class));
    }

    private Stream<Suspect> seenBy(long time) {
        return suspects.values().stream().filter(suspect -> suspect.wasSeenBy(time));
    }

    /** After a command, which has changed the markers and the stored decision. */
    void onEnded(TxnID transaction) {
        Optional.ofNullable(suspects.get(transaction)).ifPresent(Suspect::searchAgain);
    }

    private void follow(Map<TxnID, List<Holder>> open, Map<Long, Coordinators.Local> local, long now) {
        Set<TxnID> seen = new HashSet<>(open.keySet());
        local.values().stream()
                .flatMap(coordinator -> coordinator.unfinished().values().stream())
                .filter(transaction -> !Presence.Here.of(transaction).isRunning(now))
                .forEach(transaction -> seen.add(transaction.id()));
        // Healthy transactions must not use up the limit.
        seen.removeIf(id -> isRunningHere(id, local, now));
        suspects.keySet().retainAll(seen);
        incomplete = seen.size() > settings.maxTransactions();
        if (incomplete) {
            followInTurns(seen, now);
        } else {
            seen.forEach(id -> suspects.computeIfAbsent(id, first -> new Suspect(id, settings, now)));
        }
    }

    /**
     * Transactions that another broker's coordinator has give their places to those that are not followed. The turns go
     * down the ids and then start over, so that new transactions cannot keep an old one waiting.
     */
    private void followInTurns(Set<TxnID> seen, long now) {
        List<TxnID> waiting = seen.stream()
                .filter(id -> !suspects.containsKey(id))
                .sorted(Comparator.comparing((TxnID id) -> BY_ID.compare(id, lastTurn) >= 0)
                        .thenComparing(BY_ID.reversed()))
                .toList();
        List<Suspect> displaced = suspects.values().stream()
                .filter(Suspect::isKnownElsewhere)
                .limit(seen.size() - settings.maxTransactions())
                .toList();
        displaced.forEach(suspect -> suspects.remove(suspect.id));
        for (TxnID id : waiting.subList(0, settings.maxTransactions() - suspects.size())) {
            suspects.put(id, new Suspect(id, settings, now));
            lastTurn = id;
        }
    }

    private static boolean isRunningHere(TxnID id, Map<Long, Coordinators.Local> local, long now) {
        Coordinators.Local coordinator = local.get(id.getMostSigBits());
        return coordinator != null && coordinator.find(id) instanceof Presence.Here here && here.isRunning(now);
    }

    /** Returns the suspects about which another broker must be asked. */
    private List<Suspect> answerLocally(Map<Long, Coordinators.Local> local, long now, Predicate<Suspect> isDue) {
        List<Suspect> others = new ArrayList<>();
        for (Suspect suspect : suspects.values()) {
            Coordinators.Local coordinator = local.get(suspect.id.getMostSigBits());
            if (coordinator != null) {
                Presence answer = coordinator.find(suspect.id);
                if (answer instanceof Presence.Here || isDue.test(suspect)) {
                    suspect.onAnswer(answer, now);
                }
            } else if (suspect.is(Presence.Here.class)) {
                suspect.onAnswer(new Presence.NotKnown("the coordinator has left this broker"), now);
            } else if (isDue.test(suspect) && !suspect.isSettled()) {
                others.add(suspect);
            }
        }
        return others;
    }

    private CompletableFuture<Void> searchEvidence(Map<TxnID, List<Holder>> open, long now) {
        List<Suspect> due = suspects.values().stream()
                .filter(suspect -> suspect.isHanging() && suspect.searchAt() <= now)
                .sorted(Comparator.comparingLong(Suspect::searchAt))
                .limit(settings.maxQueries())
                .toList();
        return search(due.iterator(), open, clock.millis(), Participants.MAX_ASKED);
    }

    /** Leaves the rest to the next check after a failure or a long wait, which would hold up the report. */
    private CompletableFuture<Void> search(
            Iterator<Suspect> due, Map<TxnID, List<Holder>> open, long now, int participantsLeft) {
        if (!due.hasNext()
                || participantsLeft <= 0
                || clock.millis() - now > settings.timeout().toMillis()) {
            return CompletableFuture.completedFuture(null);
        }
        Suspect suspect = due.next();
        Presence presence = suspect.presence().orElseThrow();
        return suspect.searched()
                .map(earlier -> evidence.withParticipants(earlier, presence))
                .orElseGet(() -> evidence.run(suspect.id, presence, open.getOrDefault(suspect.id, List.of()), now))
                .thenCompose(found -> {
                    suspect.onEvidence(found, now);
                    return search(
                            due, open, now, participantsLeft - found.listed().size());
                })
                .exceptionally(failure -> {
                    LOG.debug("Cannot search the decision of {}: {}", suspect.id, Causes.text(failure));
                    suspect.onSearchFailed(now);
                    return null;
                });
    }

    private HangingReport report(Map<TxnID, List<Holder>> open, long now, int pending) {
        List<Suspect> hanging = suspects.values().stream()
                .filter(suspect -> suspect.isHanging() && !suspect.isGivenUp(open.getOrDefault(suspect.id, List.of())))
                .sorted(Comparator.comparingLong((Suspect suspect) -> -suspect.age(now))
                        .thenComparing(suspect -> TxnIds.fromPulsar(suspect.id)))
                .toList();
        hanging.stream()
                .filter(suspect -> !logged.contains(suspect))
                .findFirst()
                .ifPresent(found -> LOG.warn(
                        "Transaction hangs, see pulsar-admin ack-recovery find-hanging: transaction={} kind={} total={}",
                        found.id,
                        found.kind(),
                        hanging.size()));
        logged = Set.copyOf(hanging);
        warnIfLongUnknown(now);
        return new HangingReport(
                null,
                Instant.ofEpochMilli(now).toString(),
                hanging.size(),
                hanging.stream()
                        .limit(MAX_LISTED)
                        .map(suspect -> suspect.describe(open.getOrDefault(suspect.id, List.of()), now))
                        .toList(),
                notKnown(),
                incomplete,
                pending,
                List.of());
    }

    private void warnIfLongUnknown(long now) {
        Optional<Suspect> unknown = suspects.values().stream()
                .filter(suspect -> suspect.isLongUnknown(now))
                .findAny();
        if (unknown.isPresent() && !hadLongUnknown) {
            LOG.warn(
                    "No answer about an old transaction, see pulsar-admin ack-recovery find-hanging: transaction={}",
                    unknown.get().id);
        }
        hadLongUnknown = unknown.isPresent();
    }

    private List<HangingReport.NotKnown> notKnown() {
        Map<Long, HangingReport.NotKnown> byCoordinator = new TreeMap<>();
        for (Suspect suspect : suspects.values()) {
            if (suspect.isNotKnown() && suspect.presence().orElse(null) instanceof Presence.NotKnown answer) {
                long id = suspect.id.getMostSigBits();
                byCoordinator.merge(
                        id,
                        new HangingReport.NotKnown(id, 1, answer.reason()),
                        (all, one) -> new HangingReport.NotKnown(id, all.transactions() + 1, all.reason()));
            }
        }
        return byCoordinator.values().stream().limit(MAX_LISTED).toList();
    }
}
