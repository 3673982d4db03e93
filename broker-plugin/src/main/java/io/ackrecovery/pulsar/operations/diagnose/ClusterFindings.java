package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.Draft.count;
import static io.ackrecovery.pulsar.operations.diagnose.RecoveryGroup.MAX_EXAMPLES;

import io.ackrecovery.admin.brokers.Gathered;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.advice.EmptiedBookieAdvice;
import io.ackrecovery.operations.advice.NewLedgerAdvice;
import io.ackrecovery.operations.advice.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The findings about the Pulsar cluster: one for each cause, the worst first. A summary has numbers, but no names. */
record ClusterFindings(ClusterFacts seen) {

    /**
     * The findings that can concern any topic.
     *
     * @param isWanted selects the recoveries of coordinators
     */
    List<Draft> shared(Predicate<RecoveryFacts> isWanted) {
        List<Draft> found = new ArrayList<>();
        if (!seen.missing().isEmpty()) {
            found.add(missingBrokers());
        }
        new MetadataFindings(seen).awaited().ifPresent(found::add);
        seen.bookies().ifPresent(bookies -> found.addAll(bookies(bookies)));
        if (!seen.stuck().isEmpty()) {
            found.add(stuckConnections(seen.stuck()));
        }
        if (seen.emptied().ledgers() > 0) {
            found.add(emptiedBookies());
        }
        if (seen.coordinators().equals(Optional.of(0))) {
            found.add(new Draft(
                            Cause.COORDINATORS_NOT_INITIALISED, "The transaction coordinators were never initialised.")
                    .inCluster(1)
                    .lasts()
                    .step(Advice.toInitialiseCoordinators()));
        }
        RecoveryGroup.merge(seen.brokers().stream()
                        .flatMap(broker -> broker.coordinators().stream())
                        .filter(isWanted)
                        .map(RecoveryGroup::of))
                .forEach(group -> found.add(coordinators(group)));
        fullCoordinators().ifPresent(found::add);
        return found;
    }

    List<Draft> all(long now) {
        List<Draft> found = shared(any -> true);
        RecoveryGroup.merge(seen.brokers().stream().flatMap(broker -> broker.groups().stream()))
                .forEach(group -> found.add(recoveries(group)));
        found.addAll(new StorageFindings(seen).all());
        found.addAll(new HeldTopicFindings(seen).all());
        new MetadataFindings(seen).others().ifPresent(found::add);
        bypassedGuards().ifPresent(found::add);
        found.addAll(new MembershipFindings(seen, Instant.ofEpochMilli(now)).all());
        return found;
    }

    private static Draft stuckConnections(List<BrokerFacts.Stuck> brokers) {
        Draft draft = new Draft(
                        Cause.CONNECTION_STUCK,
                        count(brokers.size(), "broker no longer connects", "brokers no longer connect")
                                + " to bookies that accept connections.")
                .inCluster(brokers.size());
        brokers.stream()
                .limit(MAX_EXAMPLES)
                .forEach(each -> draft.detail("Broker " + each.broker() + ": " + Draft.list(each.bookies()) + "."));
        more(draft, brokers.size());
        return draft.detail("BookKeeper's client does not try again after it has found no free file descriptor.")
                .lasts()
                .step(BookieEvidence.toRestart(brokers));
    }

    private Draft emptiedBookies() {
        EmptiedBookieAdvice advice = new EmptiedBookieAdvice(seen.emptied());
        Draft draft = new Draft(Cause.BOOKIES_EMPTIED, advice.summary())
                .inCluster(seen.emptied().bookies().size());
        if (!seen.hasSearched()) {
            draft.detail("This is the result of an earlier search. Before you act, run diagnose without a topic.");
        }
        advice.details().forEach(draft::detail);
        return draft.steps(advice.advice(BookieAdvice.REPAIR));
    }

    private Optional<Draft> fullCoordinators() {
        List<BrokerFacts.Full> full = seen.brokers().stream()
                .flatMap(broker -> broker.full().stream())
                .sorted(Comparator.comparingLong(BrokerFacts.Full::coordinator))
                .toList();
        if (full.isEmpty()) {
            return Optional.empty();
        }
        Draft draft = new Draft(
                        Cause.COORDINATOR_FULL,
                        count(full.size(), "transaction coordinator has", "transaction coordinators have")
                                + " reached the limit of open transactions.")
                .inCluster(full.size())
                .detail("Pulsar does not answer a request for a new transaction there, so the client times out.");
        full.stream()
                .limit(MAX_EXAMPLES)
                .forEach(each -> draft.detail("Coordinator " + each.coordinator() + ": " + each.open()
                        + " open, and maxActiveTransactionsPerCoordinator=" + each.limit()));
        more(draft, full.size());
        return Optional.of(draft.ends("when open transactions end or time out", null)
                .steps(Advice.forFullCoordinator(full.get(0).coordinator())));
    }

    private Optional<Draft> bypassedGuards() {
        List<List<String>> brokers = seen.brokers().stream()
                .flatMap(broker -> Stream.ofNullable(broker.bypassedGuards()))
                .filter(guards -> !guards.isEmpty())
                .toList();
        if (brokers.isEmpty()) {
            return Optional.empty();
        }
        List<String> guards = brokers.stream().flatMap(List::stream).distinct().toList();
        return Optional.of(new Draft(
                        Cause.GUARDS_BYPASSED,
                        "Pulsar bypasses guards on " + count(brokers.size(), "broker.", "brokers."))
                .inCluster(brokers.size())
                .detail("Guards correct defects of Pulsar in live requests. "
                        + (guards.size() == 1 ? "This guard does" : "These guards do") + " not act: "
                        + String.join(", ", guards) + ".")
                .lasts()
                .step(Advice.forBypassedGuards()));
    }

    private Draft missingBrokers() {
        int missing = seen.missing().size();
        Draft draft = new Draft(
                Cause.BROKERS_MISSING,
                seen.missing().containsKey(Gathered.UNLISTED)
                        ? "The metadata store does not list the brokers."
                        : missing + " of " + (missing + seen.brokers().size()) + " brokers cannot be examined.");
        seen.missing().values().stream().limit(MAX_EXAMPLES).forEach(reason -> draft.detail("Reason: " + reason + "."));
        if (missing > MAX_EXAMPLES) {
            draft.detail("Also: "
                    + Draft.list(
                            seen.missing().keySet().stream().skip(MAX_EXAMPLES).toList()) + ".");
        }
        return draft.inCluster(missing).step(Advice.forMissingBrokers());
    }

    private static List<Draft> bookies(BookieFacts bookies) {
        List<Draft> found = new ArrayList<>();
        int down = bookies.down().size();
        if (down > 0) {
            int all = down + bookies.writable() + bookies.readOnly().size();
            found.add(new Draft(
                            Cause.BOOKIES_DOWN,
                            down + " of " + count(all, "bookie", "bookies") + (down == 1 ? " is down." : " are down."))
                    .inCluster(down)
                    .detail("Not registered: " + Draft.list(bookies.down()) + ".")
                    .steps(BookieAdvice.forBookiesDown(down)));
        }
        if (bookies.writable() < bookies.needed()) {
            found.add(tooFewBookies(bookies));
        }
        if (bookies.lacksRacks()) {
            found.add(
                    bookies.explainRacks(
                            new Draft(Cause.TOO_FEW_RACKS, BookieFacts.RACKS_LACKING)
                                    .inCluster(1)
                                    .detail(
                                            "With bookkeeperClientEnforceMinNumRacksPerWriteQuorum, a bookie without a rack gets no ledger.")));
        }
        return found;
    }

    private static Draft tooFewBookies(BookieFacts bookies) {
        Draft draft = new Draft(
                        Cause.TOO_FEW_BOOKIES,
                        "A new ledger needs " + count(bookies.needed(), "writable bookie", "writable bookies")
                                + ", but "
                                + (bookies.writable() == 0 ? "none is" : count(bookies.writable(), "is", "are"))
                                + " left.")
                .inCluster(bookies.needed() - bookies.writable());
        if (bookies.writable() == 0) {
            draft.effect("All sends and loads hang or fail.");
        }
        if (bookies.down().isEmpty()) {
            draft.section(NewLedgerAdvice.SECTION);
        }
        return bookies.explainLack(draft);
    }

    private Draft coordinators(RecoveryGroup group) {
        Draft draft = new Draft(
                group.stopped() ? Cause.COORDINATOR_STOPPED : Cause.COORDINATOR_RECOVERING,
                count(group.count(), "transaction coordinator", "transaction coordinators") + state(group));
        return describe(group, draft);
    }

    private Draft recoveries(RecoveryGroup group) {
        Cause cause = Cause.RECOVERING;
        if (group.stopped()) {
            cause = Cause.RECOVERY_STOPPED;
        } else if (group.lacksPolicies()) {
            cause = Cause.POLICIES_UNRESOLVED;
        } else if (group.problem() == Problem.UNAVAILABLE) {
            cause = Cause.STORAGE_UNAVAILABLE;
        } else if (group.problem() == Problem.SNAPSHOT_UNAVAILABLE) {
            cause = Cause.SNAPSHOT_UNAVAILABLE;
        }
        return describe(group, new Draft(cause, count(group.count(), "recovery", "recoveries") + state(group)));
    }

    private static String state(RecoveryGroup group) {
        boolean isOne = group.count() == 1;
        Problem problem = group.problem();
        if (group.waitsForOwner()) {
            return RecoveryFindings.waitForCall(group.count());
        }
        if (problem == null) {
            return isOne ? " takes long to replay its log." : " take long to replay their logs.";
        }
        String stopped = isOne ? " has stopped: " : " have stopped: ";
        String retrying = isOne ? " keeps retrying: " : " keep retrying: ";
        if (group.lacksPolicies()) {
            return retrying + RecoveryFindings.POLICIES_LACKING;
        }
        return (group.stopped() ? stopped : retrying)
                + switch (problem) {
                    case LOST -> "entries of the log are lost.";
                    case DAMAGED -> "entries of the log are damaged.";
                    case MALFORMED -> "an entry is malformed.";
                    case REFUSED -> "access is refused.";
                    case UNAVAILABLE ->
                        group.lacksBookies() ? "no ledger can be created." : "the storage is unavailable.";
                    case SNAPSHOT_UNAVAILABLE -> "the snapshot is unavailable.";
                    case MOVED, OTHER -> "the failure is unknown.";
                };
    }

    private Draft describe(RecoveryGroup group, Draft draft) {
        draft.inCluster(group.count()).since(group.since());
        boolean needsOperator = group.stopped() && !group.waitsForOwner();
        List<RecoveryFacts> named = needsOperator && !group.hasCoordinators() ? group.listed() : group.examples();
        for (RecoveryFacts example : named) {
            RecoveryFacts.Failure failure = example.failure();
            draft.detail(
                    name(example) + ": " + (failure == null ? RecoveryFindings.progress(example) : failure.text()));
            if (!example.topic().isEmpty()) {
                draft.in(example.topic(), null);
            }
        }
        if (group.count() > named.size()) {
            draft.detail("And " + (group.count() - named.size()) + " more.");
        }
        RecoveryFacts first = group.examples().get(0);
        RecoveryFacts.Failure failure = first.failure();
        draft.section(RecoveryFindings.section(first));
        if (!first.topic().isEmpty()) {
            draft.affects(Advice.nameOf(first.topic(), first.subscription())
                    + (group.count() > 1 ? " and " + (group.count() - 1) + " more" : ""));
        }
        if (group.servesConsumers()) {
            draft.effect(RecoveryFindings.ONLY_TRANSACTIONS);
        }
        if (group.lacksBookies()) {
            seen.bookies().orElse(BookieFacts.UNKNOWN).explainLack(draft);
        } else if (failure != null && failure.copies() != null) {
            draft.copies(failure.copies());
        } else if (!group.bookies().isEmpty()) {
            draft.detail(TopicFindings.storedOn(group.bookies(), seen.bookiesDown()));
        }
        if (failure == null || group.waitsForOwner()) {
            draft.step(RecoveryFindings.whileReplaying(first));
        } else if (group.lacksBookies() && !group.stopped()) {
            draft.ends(RecoveryFindings.LEDGER_POSSIBLE, null);
        } else {
            draft.steps(new GroupAdvice(group, seen).advice());
        }
        if (group.count() > 1 && !needsOperator) {
            draft.step(Advice.toListRecoveries());
        }
        if (group.waitsForOwner()) {
            return draft.ends(RecoveryFindings.CALL_RETURNS, null);
        }
        return needsOperator ? draft.lasts() : draft;
    }

    private static String name(RecoveryFacts recovery) {
        if (recovery.topic().isEmpty()) {
            return "Log " + recovery.log();
        }
        return switch (LogKind.of(recovery.log())) {
            case PENDING_ACKS -> recovery.topic() + ", subscription " + recovery.subscription();
            case TRANSACTION_BUFFER -> recovery.topic();
            case COORDINATOR -> "Coordinator " + RecoveryFindings.coordinatorOf(recovery);
        };
    }

    static void more(Draft draft, int count) {
        if (count > MAX_EXAMPLES) {
            draft.detail("And " + (count - MAX_EXAMPLES) + " more.");
        }
    }
}
