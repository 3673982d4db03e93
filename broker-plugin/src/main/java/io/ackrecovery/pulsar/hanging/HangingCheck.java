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
import org.apache.pulsar.client.api.transaction.TxnID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the open transactions of this broker's topics and subscriptions with their coordinators, and examines the
 * coordinators of this broker. Loads no topic, opens no log and ends nothing. Runs on the thread of {@link Calls}.
 */
final class HangingCheck {

    private static final Logger LOG = LoggerFactory.getLogger(HangingCheck.class);
    private static final int MAX_LISTED = 1000;

    private final HangingSettings settings;
    private final InstantSource clock;
    private final Coordinators coordinators;
    private final RemoteQueries remote;
    private final EvidenceSearch evidence;
    private final Map<TxnID, Suspect> suspects = new HashMap<>();
    private Set<Suspect> logged = Set.of();
    private boolean hadLongUnknown;

    HangingCheck(HangingSettings settings, InstantSource clock, Coordinators coordinators, EvidenceSearch evidence) {
        this.settings = settings;
        this.clock = clock;
        this.coordinators = coordinators;
        this.evidence = evidence;
        remote = new RemoteQueries(coordinators, settings.maxQueries());
    }

    /** The previous check must have completed. Keeps no topic afterwards. */
    CompletableFuture<HangingReport> run(Map<TxnID, List<Holder>> open) {
        long now = clock.millis();
        Map<Long, Coordinators.Local> local = coordinators.local();
        Set<TxnID> seen = new HashSet<>(open.keySet());
        local.values().stream()
                .flatMap(coordinator -> coordinator.unfinished().values().stream())
                .filter(transaction -> !Presence.Here.of(transaction).isRunning(now))
                .forEach(transaction -> seen.add(transaction.id()));
        suspects.keySet().retainAll(seen);
        for (TxnID id : seen) {
            if (suspects.size() < settings.maxTransactions()) {
                suspects.computeIfAbsent(id, first -> new Suspect(id, settings, now));
            }
        }
        return remote.ask(answerLocally(local, now), now)
                .thenCompose(asked -> searchEvidence(open, now))
                .thenApply(searched -> report(open, now, seen.size() > suspects.size()));
    }

    /** Returns the suspects about which another broker must be asked. */
    private List<Suspect> answerLocally(Map<Long, Coordinators.Local> local, long now) {
        List<Suspect> others = new ArrayList<>();
        for (Suspect suspect : suspects.values()) {
            Coordinators.Local coordinator = local.get(suspect.id.getMostSigBits());
            if (coordinator != null) {
                Presence answer = coordinator.find(suspect.id);
                if (answer instanceof Presence.Here || suspect.isOld(now)) {
                    suspect.onAnswer(answer, now);
                }
            } else if (suspect.is(Presence.Here.class)) {
                suspect.onAnswer(new Presence.NotKnown("the coordinator has left this broker"), now);
            } else if (suspect.isOld(now) && !suspect.isHanging()) {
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
                .orElseGet(() -> evidence.run(suspect.id, presence, open.getOrDefault(suspect.id, List.of())))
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

    private HangingReport report(Map<TxnID, List<Holder>> open, long now, boolean incomplete) {
        List<Suspect> hanging = suspects.values().stream()
                .filter(Suspect::isHanging)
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
                incomplete);
    }

    /** No metric counts these, although they can hold back consumers too. */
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
            if (suspect.presence().orElse(null) instanceof Presence.NotKnown answer) {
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
