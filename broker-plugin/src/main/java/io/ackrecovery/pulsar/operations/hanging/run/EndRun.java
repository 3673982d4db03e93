package io.ackrecovery.pulsar.operations.hanging.run;

import static io.ackrecovery.store.internal.Decision.COMMIT;

import io.ackrecovery.admin.hanging.EndCommand;
import io.ackrecovery.admin.hanging.EndReport;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.operations.hanging.TransactionFacts;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import io.ackrecovery.pulsar.operations.hanging.evidence.Searched;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import io.ackrecovery.pulsar.operations.hanging.run.Verdict.State;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One command, from the first look to its report. It collects the facts of all brokers before it ends a transaction on
 * any, and keeps nothing that a repetition would need. Blocks its own thread; each of its waits has a timeout.
 */
final class EndRun {

    private final EndCommand command;
    private final OwnBroker own;
    private final AllBrokers brokers;
    private final Progress progress;
    private final Judge judge;
    private final CleanUp cleanUp;
    private final Map<TxnId, Case> cases = new LinkedHashMap<>();
    private final Map<String, List<String>> partitions = new HashMap<>();
    private final Set<Long> triedCoordinators = new HashSet<>();
    private final Set<String> unloaded = new TreeSet<>();
    private Listing listing = Listing.NONE;
    private Optional<SearchProgress> lastSearch = Optional.empty();
    private Optional<String> agreement = Optional.empty();

    /** Throws a {@link Refusal} for a malformed id or topic. */
    EndRun(EndCommand command, OwnBroker own, AllBrokers brokers, Progress progress) {
        this.command = command;
        this.own = own;
        this.brokers = brokers;
        this.progress = progress;
        judge = new Judge(command);
        cleanUp = own.cleanUp();
        List<String> topics = Requests.topics(command.topics());
        command.transactions().forEach(id -> add(TransactionLookup.parse(id), topics));
    }

    private void add(TxnId id, List<String> topics) {
        Case found = cases.computeIfAbsent(id, first -> new Case(id, topics, cleanUp));
        if (command.acceptLoss()) {
            found.add(Fact.LOSS_ACCEPTED);
        }
    }

    EndReport run(String id) {
        Optional<String> error = Optional.empty();
        try {
            if (command.allDecided()) {
                endAllDecided();
            } else {
                endNamed();
            }
        } catch (Refusal stopped) {
            String why = stopped.answer().error().orElseThrow();
            cases.values().forEach(each -> each.fail(why));
            error = Optional.of(why);
        }
        return new Report(
                        judge,
                        List.copyOf(cases.values()),
                        listing,
                        List.copyOf(unloaded),
                        lastSearch,
                        agreement,
                        error)
                .of(id, own.id());
    }

    private void endNamed() {
        examine(active());
        loadCoordinators(Set.of());
        try {
            listing = new Listing(brokers.hanging(false));
        } catch (Refusal unlisted) {
            // The other hanging transactions only share the search, and add to the advice.
        }
        search(false);
        decide();
    }

    /** A broker lists only its oldest hanging transactions, so the others follow in further passes. */
    private void endAllDecided() {
        boolean hasEndedAny;
        do {
            collect();
            hasEndedAny = decide();
        } while (hasEndedAny && listing.isCut() && command.agreement() == null);
    }

    /** A coordinator or topic that this command loads can show more hanging transactions. */
    private void collect() {
        look();
        List<String> othersOpen = List.copyOf(search(cases.isEmpty() || command.search()));
        if (!othersOpen.isEmpty()) {
            loadTopics(othersOpen);
            look();
            search(false);
        }
    }

    /** By previews for ids that no coordinator can be running. */
    private void loadTopics(List<String> topics) {
        List<Case> loads = IntStream.range(0, topics.size())
                .mapToObj(index -> new Case(new TxnId(-1, index), List.of(topics.get(index)), cleanUp))
                .toList();
        protocol(false).preview(loads);
        loads.stream()
                .filter(each -> !each.isActive())
                .forEach(each -> unloaded.add("Not examined: " + each.topics.first()
                        + ", which has an open transaction and does not load. Diagnose that topic."));
    }

    private void look() {
        do {
            progress.set("Looking for hanging transactions");
            listing = new Listing(brokers.hanging(true));
            listing.topics().forEach(this::add);
            examine(active(each -> each.previews().parts().isEmpty()));
        } while (loadCoordinators(listing.silentCoordinators()));
    }

    private void examine(List<Case> some) {
        progress.set("Asking the brokers");
        protocol(judge.isAlone()).examine(some);
    }

    /** Tries each coordinator once, and loads it only at the operator's request. Returns whether any has loaded. */
    private boolean loadCoordinators(Set<Long> silent) {
        Map<Long, List<Case>> waiting = active(each -> each.previews().isCoordinatorUnloaded()).stream()
                .collect(Collectors.groupingBy(each -> each.id.mostBits()));
        Set<Long> untried = new TreeSet<>(waiting.keySet());
        untried.addAll(silent);
        untried.removeAll(triedCoordinators);
        triedCoordinators.addAll(untried);
        boolean hasLoaded = false;
        for (long coordinator : untried) {
            hasLoaded |= load(coordinator, waiting.getOrDefault(coordinator, List.of()));
        }
        if (hasLoaded) {
            examine(active(each -> each.previews().isCoordinatorUnloaded()));
        }
        return hasLoaded;
    }

    private boolean load(long coordinator, List<Case> waiting) {
        List<TxnId> toCommit = waiting.stream()
                .filter(each -> judge.asked().equals(Optional.of(COMMIT)))
                .map(each -> each.id)
                .toList();
        for (int attempt = 1; !hasStopped(coordinator, waiting); attempt++) {
            if (!command.confirmed() && !command.loadCoordinator()) {
                return false;
            }
            progress.set("Loading coordinator " + coordinator);
            try {
                own.loadCoordinator(coordinator, toCommit);
                return true;
            } catch (Refusal failed) {
                if (failed.answer().status() != AllBrokers.MAY_BE_REPEATED || attempt == AllBrokers.ATTEMPTS) {
                    waiting.forEach(each -> each.fail(failed.answer().error().orElseThrow()));
                    return false;
                }
            }
        }
        return false;
    }

    /** A load would only wait for such a recovery. */
    private boolean hasStopped(long coordinator, List<Case> waiting) {
        Optional<EndReport.Stopped> stopped = brokers.stoppedRecovery(coordinator);
        stopped.ifPresent(recovery -> waiting.forEach(each -> {
            each.onStoppedRecovery(recovery);
            each.fail(
                    "Transaction coordinator " + coordinator + " does not load, because its recovery has stopped."
                            + " First retry that recovery, or skip its lost data: pulsar-admin ack-recovery diagnose prints the steps.");
        }));
        return stopped.isPresent();
    }

    /**
     * Reads all logs once, for the transactions that need it.
     *
     * @param evenForNone whether to search only for the result of this method
     * @return see {@link Searched#othersOpen}
     */
    private Set<String> search(boolean evenForNone) {
        List<Case> wanted = active(judge::needsSearch);
        if (wanted.isEmpty() && !evenForNone) {
            return Set.of();
        }
        Set<TxnId> ids = wanted.stream().map(each -> each.id).collect(Collectors.toSet());
        // An open transaction can reach more logs after the search.
        Set<TxnId> incident = allFacts().entrySet().stream()
                .filter(each -> new TransactionFacts(each.getValue()).isGone()
                        && !each.getValue().contains(Fact.SCALABLE_OPEN))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        // An earlier search lacks the markers of an interrupted commit, which decide about its acknowledgements.
        boolean takesEarlierResult = !command.search()
                && !wanted.isEmpty()
                && wanted.stream().noneMatch(each -> each.facts().contains(Fact.OPERATOR_COMMIT));
        Searched searched;
        do {
            searched = own.search(ids, incident, takesEarlierResult);
            progress.set(Report.describe(searched.overall()));
        } while (!searched.overall().done());
        lastSearch = Optional.of(searched.overall());
        for (Case each : wanted) {
            each.onSearched(searched.of(each.id));
        }
        examine(wanted);
        return searched.othersOpen();
    }

    /** Of every transaction that hangs or was named. */
    private Map<TxnId, Set<Fact>> allFacts() {
        Map<TxnId, Set<Fact>> all = new HashMap<>(listing.facts());
        active().forEach(each -> all.put(each.id, each.facts()));
        return all;
    }

    /** Concludes all active transactions. Returns whether it has ended any. */
    private boolean decide() {
        List<Case> examined = active();
        if (allFacts().values().stream()
                .distinct()
                .anyMatch(facts -> EndAdvice.of(Ruling.of(facts, cleanUp)).stopsClients())) {
            examined.forEach(each -> each.add(Fact.OTHERS_AT_RISK));
        }
        agreement = Optional.of(Report.agreement(examined));
        examined.forEach(each -> each.conclude(judge.before(each)));
        if (!command.confirmed() || Report.hasChanged(command, agreement)) {
            return false;
        }
        end(examined, judge.isAlone());
        if (!judge.isAlone()) {
            endOneByOne(examined);
        }
        return examined.stream().anyMatch(each -> each.verdict().state().hasEnded());
    }

    private void end(List<Case> judged, boolean isAlone) {
        Map<Case, Decision> ends = new LinkedHashMap<>();
        judged.stream()
                .filter(each -> each.verdict().state() == State.OPEN)
                .forEach(each -> ends.put(each, each.verdict().end().orElseThrow()));
        ends.keySet().forEach(Case::reopen);
        progress.set("Ending " + ends.size() + (ends.size() == 1 ? " transaction" : " transactions"));
        protocol(isAlone).end(ends, command.giveUp());
        ends.forEach((each, end) -> {
            if (each.isActive()) {
                each.conclude(judge.after(each, end));
            }
        });
    }

    /** Some obstacles go with another transaction, and others hold only while several end at once. */
    private void endOneByOne(List<Case> judged) {
        List<Case> waiting = obstructed(judged);
        for (int before = Integer.MAX_VALUE; waiting.size() < before; waiting = obstructed(waiting)) {
            before = waiting.size();
            for (Case each : waiting) {
                Verdict planned = each.verdict();
                each.reopen();
                protocol(true).examine(List.of(each));
                if (each.isActive()) {
                    Verdict now = judge.before(each);
                    each.conclude(now.state() == State.OPEN && !now.end().equals(planned.end()) ? planned : now);
                    end(List.of(each), true);
                }
            }
        }
    }

    private static List<Case> obstructed(List<Case> judged) {
        return judged.stream()
                .filter(each -> each.verdict().state() == State.OBSTRUCTED)
                .toList();
    }

    private Protocol protocol(boolean isAlone) {
        return new Protocol(brokers, topic -> partitions.computeIfAbsent(topic, own::partitions), isAlone);
    }

    private List<Case> active() {
        return active(any -> true);
    }

    private List<Case> active(Predicate<Case> condition) {
        return cases.values().stream().filter(Case::isActive).filter(condition).toList();
    }
}
