package io.ackrecovery.pulsar.diagnose;

import io.ackrecovery.admin.diagnose.Diagnosis;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.pulsar.diagnose.Observations.Transaction;
import io.ackrecovery.pulsar.diagnose.RecoveryFacts.Failure;
import io.ackrecovery.pulsar.diagnose.RecoveryFacts.Problem;
import io.ackrecovery.pulsar.diagnose.TopicFacts.Hold;
import io.ackrecovery.pulsar.diagnose.TopicFacts.State;
import io.ackrecovery.pulsar.diagnose.TopicFacts.Subscription;
import io.ackrecovery.pulsar.hanging.TransactionLookup;
import io.ackrecovery.store.hanging.AdminCommands;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.store.hanging.Fact;
import io.ackrecovery.store.hanging.Ruling;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.common.naming.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Turns observations into findings and advice: a pure function. How a transaction may end is decided by {@link Ruling}.
 * The text of a step states its condition and its consequence, because it is printed before the command.
 *
 * @param now milliseconds since 1970
 */
record Explainer(Observations seen, long now) {

    private static final int MAX_LISTED = 20;
    private static final String AUDIT = "bin/ack-recovery audit --broker-conf /opt/pulsar/conf/broker.conf";
    private static final String ADAPT_PATH = " Adapt the path of broker.conf.";
    private static final String PREVIEW = " Omit --yes for a preview.";

    Diagnosis explain() {
        List<Draft> drafts = new ArrayList<>();
        List<String> omitted = new ArrayList<>(seen.omitted());
        seen.partitions().forEach(partition -> drafts.addAll(inPartition(partition, omitted)));
        if (drafts.stream()
                .anyMatch(found -> Set.of(Cause.NO_CONSUMER, Cause.NO_SUBSCRIPTION, Cause.NOT_LOADED)
                        .contains(found.cause))) {
            drafts.addAll(otherCoordinators());
        }
        seen.transactions().forEach(transaction -> drafts.add(transaction(transaction)));
        seen.snapshots().ifPresent(damage -> drafts.add(damaged(damage)));
        Map<List<Object>, Draft> merged = new LinkedHashMap<>();
        drafts.forEach(draft -> merged.merge(draft.key(), draft, Draft::merge));
        List<String> incomplete = incomplete(omitted);
        if (merged.size() > MAX_LISTED) {
            incomplete.add("Only " + MAX_LISTED + " of " + merged.size()
                    + " findings are shown; name a partition or a subscription.");
        }
        return new Diagnosis(
                seen.topic(),
                seen.subscription(),
                Draft.time(now),
                merged.values().stream()
                        .sorted(Comparator.comparing(draft -> draft.cause))
                        .limit(MAX_LISTED)
                        .map(draft -> draft.finish(seen.topic(), now))
                        .toList(),
                checked(),
                incomplete);
    }

    private List<Draft> inPartition(TopicFacts partition, List<String> omitted) {
        if (partition.owner().hasFailed()) {
            return List.of(unexamined(partition));
        }
        List<Draft> found = new ArrayList<>();
        partition.recoveries().forEach(each -> found.add(recovery(each)));
        if (isRecovering(partition, null)) {
            return found;
        }
        if (partition.state() != State.LOADED) {
            found.add(notServed(partition).in(partition.topic(), null));
        } else if (partition.subscriptions().isEmpty() && found.isEmpty()) {
            found.add(new Draft(
                            Cause.NO_SUBSCRIPTION,
                            "The topic has no subscription"
                                    + (seen.subscription() == null ? "" : " " + seen.subscription()) + ".")
                    .in(partition.topic(), null)
                    .subscription(seen.subscription())
                    .lasts()
                    .step(
                            "Check the names that the consumers use.",
                            AdminCommands.onTopic("topics subscriptions", seen.topic())));
        } else {
            for (Subscription each : partition.subscriptions()) {
                if (!isRecovering(partition, each.name())) {
                    delivery(partition, each, omitted)
                            .ifPresent(draft -> found.add(
                                    draft.in(partition.topic(), each.backlog()).subscription(each.name())));
                }
            }
        }
        return found;
    }

    private static boolean isRecovering(TopicFacts partition, @Nullable String subscription) {
        return partition.recoveries().stream().anyMatch(each -> Objects.equals(each.subscription(), subscription));
    }

    // Owners and topics

    private Draft unexamined(TopicFacts partition) {
        return unexamined("the topic", partition.owner())
                .in(partition.topic(), null)
                .step(
                        "If it runs, read consumers, availablePermits, unackedMessages and ongoingTxnCount in Pulsar's statistics. This loads the topic.",
                        statistics(partition));
    }

    private static Draft unexamined(String what, Owner owner) {
        return new Draft(Cause.OWNER_NOT_EXAMINED, "The owner of " + what + " cannot be examined.")
                .detail("Reason: " + owner.error() + ".")
                .step("If that broker is down, wait: another takes over when its metadata session has expired.");
    }

    private String statistics(TopicFacts partition) {
        return AdminCommands.onTopic(
                partition.topic().equals(seen.topic()) ? "topics stats" : "topics partitioned-stats --per-partition",
                seen.topic());
    }

    private Draft notServed(TopicFacts partition) {
        String broker = "Broker " + partition.owner().broker();
        return switch (partition.state()) {
            case LOADING ->
                withBookies(new Draft(Cause.LOADING, broker + " is still loading the topic."), List.of())
                        .step(
                                "If this lasts, check the bookies and the metadata store, and search that broker's log for the topic.");
            case CLOSING ->
                new Draft(Cause.CLOSING, broker + " is unloading or deleting the topic.")
                        .step("If this lasts, take a thread dump of that broker and restart it.");
            default ->
                withBookies(
                                new Draft(
                                        Cause.NOT_LOADED,
                                        "No broker has loaded the topic: no client is connected, or its load fails."),
                                List.of())
                        .step(
                                "Load the topic, which shows the error if that fails. Then diagnose it again.",
                                statistics(partition));
        };
    }

    private Draft withBookies(Draft draft, List<String> storing) {
        if (!storing.isEmpty()) {
            draft.detail("Bookies with this data: "
                    + Draft.list(storing.stream()
                            .map(bookie -> bookie + (seen.bookiesDown().contains(bookie) ? " (down)" : " (registered)"))
                            .toList())
                    + ".");
        } else if (!seen.bookiesDown().isEmpty()) {
            draft.detail("Bookies that are down: " + Draft.list(seen.bookiesDown()) + ".");
        }
        return draft;
    }

    // Recoveries

    private List<Draft> otherCoordinators() {
        return seen.coordinators().stream()
                .filter(each -> seen.transactions().stream().noneMatch(open -> isCoordinatorOf(open, each)))
                .map(each -> recovery(each).detail("Until it is recovered, no client with transactions can start."))
                .toList();
    }

    private static boolean isCoordinatorOf(Transaction transaction, RecoveryFacts recovery) {
        return recovery.log()
                .equals(LogKind.logOfCoordinator(transaction.known().id().mostBits()));
    }

    private Draft recovery(RecoveryFacts recovery) {
        String subject = "The recovery of "
                + switch (LogKind.of(recovery.log())) {
                    case PENDING_ACKS -> "subscription " + recovery.subscription();
                    case TRANSACTION_BUFFER -> "the topic's transactions";
                    case COORDINATOR ->
                        "transaction coordinator "
                                + recovery.log().substring(recovery.log().lastIndexOf('_') + 1);
                };
        Failure failure = recovery.failure();
        Draft draft = failure == null
                ? replaying(subject, recovery)
                : recovery.phase() == RecoveryPhase.STOPPED
                        ? stopped(subject, recovery, failure)
                        : retrying(subject, recovery, failure);
        return draft.in(recovery.topic(), recovery.entries())
                .subscription(recovery.subscription())
                .since(recovery.since());
    }

    private Draft replaying(String subject, RecoveryFacts recovery) {
        if (recovery.phase() == RecoveryPhase.AWAITING_PERMIT) {
            return new Draft(Cause.RECOVERING, subject + " waits for a permit.")
                    .ends("when other recoveries have finished", null)
                    .step("If the bookies are not busy, raise ackRecoverySupervisorMaxPermits.");
        }
        Long left = recovery.timeLeftInMillis();
        return new Draft(
                        Cause.RECOVERING,
                        subject
                                + (recovery.applied() == 0
                                        ? " waits for the first entries of its log."
                                        : " has replayed " + recovery.applied() + " of " + recovery.expected()
                                                + " entries."))
                .ends(
                        left == null ? "when the log is replayed" : "in about " + Draft.span(left),
                        left == null ? null : now + left)
                .step("Wait. An unload would start the replay over.");
    }

    private Draft retrying(String subject, RecoveryFacts recovery, Failure failure) {
        if (failure.problem() == Problem.SNAPSHOT_UNAVAILABLE) {
            return withBookies(
                            new Draft(Cause.SNAPSHOT_UNAVAILABLE, subject + " cannot read its snapshot.")
                                    .detail(failure.text()),
                            failure.bookies())
                    .ends("when __transaction_buffer_snapshot of the namespace can be read", null)
                    .step(
                            "If that takes too long, read the whole topic instead. Nothing is lost, but a lost ledger anywhere in the topic stops this recovery.",
                            AdminCommands.onTopic("ack-recovery skip --snapshot --topic", recovery.topic()) + " --yes");
        }
        if (failure.problem() != Problem.UNAVAILABLE) {
            return new Draft(Cause.RECOVERING, subject + " has failed, and is being retried.")
                    .detail(failure.text())
                    .step(
                            "Diagnose it again. If nothing changes, a thread of its broker may be blocked: take a thread dump.");
        }
        Draft draft = withBookies(
                        new Draft(Cause.STORAGE_UNAVAILABLE, subject + " cannot read its log, and keeps retrying.")
                                .detail(failure.text()),
                        failure.bookies())
                .ends("when the storage is back", null)
                .step(
                        "Start the bookies, or restore the way to them and to the metadata store. No retry or restart is needed.")
                .step(
                        failure.skippable()
                                ? lossOfSkip(recovery)
                                        + " If you accept that because the bookies are gone for good, choose Skip for this recovery on the dashboard."
                                : "If the bookies are gone for good, see docs/operations.md#a-ledger-stays-unavailable");
        failure.bookies().stream()
                .filter(seen.bookiesDown()::contains)
                .findFirst()
                .ifPresent(bookie -> draft.step(
                        "Before you give up a bookie, list the logs that depend on it. This changes nothing."
                                + ADAPT_PATH,
                        AUDIT + " --bookie '" + bookie + "'"));
        return draft;
    }

    private Draft stopped(String subject, RecoveryFacts recovery, Failure failure) {
        Draft draft = new Draft(Cause.RECOVERY_STOPPED, subject + " has stopped.")
                .detail(failure.text())
                .lasts();
        String subscription = recovery.subscription();
        String ledger = failure.ledger() == null ? "the ledger" : "ledger " + failure.ledger();
        String remedy = switch (failure.problem()) {
            case LOST -> "If you can restore " + ledger + ", do that and retry.";
            case DAMAGED -> "Repair the bookies of " + ledger + ", then retry.";
            case MALFORMED -> "If a newer broker has written the entry, upgrade and retry.";
            case REFUSED -> "Correct managedLedgerPassword, the digest type or the path, then retry.";
            case UNAVAILABLE, SNAPSHOT_UNAVAILABLE ->
                "Restore access to the bookies and the metadata store, then retry.";
            case OTHER -> "If the error names a setting, correct it; otherwise report a bug. Then retry.";
        };
        draft.step(
                remedy + (subscription == null ? "" : " All clients of the topic reconnect."),
                subscription == null
                        ? AdminCommands.onTopic("ack-recovery retry --topic", recovery.topic())
                        : AdminCommands.onSubscription("retry", recovery.topic(), subscription));
        if (failure.skippable()) {
            draft.step("Otherwise skip the data for good. " + lossOfSkip(recovery) + PREVIEW, skip(recovery));
        }
        return draft;
    }

    /** Prints no deletion: only an audit knows whether all topics of the namespace can do without their snapshots. */
    private Draft damaged(SnapshotDamage damage) {
        return new Draft(
                        Cause.SNAPSHOT_DAMAGED,
                        "The snapshot topic " + damage.topic() + " has lost data in ledger " + damage.ledger() + ".")
                .in(seen.topic(), null)
                .detail(
                        "A topic that is already recovered is not held back. At a load, a topic that lacks its snapshot is read whole while its consumers wait, and on a stock broker it may not load.")
                .lasts()
                .step(
                        "DO NOT just delete the snapshot topic: that can deliver aborted messages. Stop the producers and consumers of the namespace. This audit changes nothing, and prints the repair: save its output."
                                + ADAPT_PATH,
                        AUDIT + " --namespace " + TopicName.get(seen.topic()).getNamespace());
    }

    private static String skip(RecoveryFacts recovery) {
        if (recovery.subscription() != null) {
            return AdminCommands.skip(recovery.topic(), recovery.subscription());
        }
        return LogKind.of(recovery.log()) == LogKind.COORDINATOR
                ? AdminCommands.skipInCoordinator(recovery.log())
                : AdminCommands.skipInTopic(recovery.topic());
    }

    private static String lossOfSkip(RecoveryFacts recovery) {
        return switch (LogKind.of(recovery.log())) {
            case PENDING_ACKS -> "A skip loses no message, but some can be delivered again or stay pending.";
            case TRANSACTION_BUFFER ->
                "After a skip, the messages in the gap are LOST, and transactions can be in doubt.";
            case COORDINATOR ->
                "STOP TRANSACTIONAL CLIENTS before a skip: it can leave transactions in doubt or forgotten, and Pulsar can abort a forgotten one when a later one ends.";
        };
    }

    // Transactions

    private Draft transaction(Transaction transaction) {
        TransactionLookup.Known known = transaction.known();
        Draft draft;
        if (known.facts().isEmpty()) {
            draft = unanswered(transaction);
        } else if (known.facts().contains(Fact.RUNNING)) {
            draft = running(transaction);
        } else if (known.facts().contains(Fact.COMMITTING) || known.facts().contains(Fact.ABORTING)) {
            draft = ending(transaction);
        } else {
            draft = hanging(transaction);
        }
        transaction.holds().forEach(hold -> draft.in(hold.topic(), hold.entries()));
        // A publish time is from the client's clock, which can be behind.
        Optional<Long> firstMessage = transaction.holds().stream()
                .flatMap(hold -> Stream.ofNullable(hold.since()))
                .min(Long::compare);
        return draft.transaction(known.id())
                .since(Stream.concat(
                                firstMessage.stream().filter(time -> time <= now), Stream.ofNullable(known.begunAt()))
                        .max(Long::compare)
                        .orElse(null));
    }

    private static Draft held(Cause cause, Transaction transaction) {
        List<Hold> sent = transaction.holds().stream()
                .filter(hold -> hold.subscription() == null)
                .toList();
        List<String> subscriptions = transaction.holds().stream()
                .flatMap(hold -> Stream.ofNullable(hold.subscription()))
                .distinct()
                .toList();
        List<String> what = new ArrayList<>();
        if (!sent.isEmpty()) {
            what.add("all messages from " + (sent.size() == 1 ? sent.get(0).position() : "its first one") + " on");
        }
        if (!subscriptions.isEmpty()) {
            what.add("the messages that it has acknowledged in subscription " + Draft.list(subscriptions));
        }
        Draft draft = new Draft(
                        cause,
                        "Transaction " + transaction.known().id() + " holds back " + String.join(", and ", what) + ".")
                .subscription(sent.isEmpty() && subscriptions.size() == 1 ? subscriptions.get(0) : null);
        if (transaction.holds().stream().anyMatch(hold -> hold.subscription() != null && hold.position() != null)) {
            draft.detail(
                    "It has acknowledged cumulatively. After an abort, reconnect the consumer to get those messages again.");
        }
        return draft;
    }

    /** A log that is too long to be searched shows nothing, although the transaction is open there. */
    private static Ruling ruling(Transaction transaction) {
        Set<Fact> facts = new HashSet<>(Fact.union(transaction.known().facts(), transaction.recorded()));
        for (Hold hold : transaction.holds()) {
            boolean isMessage = hold.subscription() == null;
            if (hold.terminated()) {
                facts.add(Fact.TERMINATED);
            } else if (!facts.contains(isMessage ? Fact.MESSAGES_LATE : Fact.ACKS_LATE)) {
                facts.add(isMessage ? Fact.MESSAGES_OPEN : Fact.ACKS_OPEN);
            }
        }
        return Ruling.of(facts);
    }

    private Draft running(Transaction transaction) {
        Long timesOutAt = transaction.known().timesOutAt();
        Draft draft = held(Cause.TRANSACTION_RUNNING, transaction)
                .detail("It is open in its coordinator on broker "
                        + transaction.coordinator().broker() + ", and its client can still commit it.");
        if (transaction.holds().stream().anyMatch(Hold::terminated)) {
            return draft.detail("The topic is terminated, so it can never deliver these messages.")
                    .lasts()
                    .step("Send the messages again to another topic.");
        }
        return draft.ends(
                        "when its client ends it, or at its timeout"
                                + (timesOutAt == null ? "" : " in " + Draft.span(timesOutAt - now)),
                        timesOutAt)
                .step(
                        "Abort it only if its application will not commit it. A restarted job, for example in Flink, may still do so, and would LOSE these results. "
                                + ruling(transaction).end(Decision.ABORT).effect(),
                        AdminCommands.abort(transaction.known().id()));
    }

    private Draft unanswered(Transaction transaction) {
        TxnId id = transaction.known().id();
        Owner owner = transaction.coordinator();
        String coordinator = "transaction coordinator " + id.mostBits();
        Draft draft = held(Cause.COORDINATOR_UNAVAILABLE, transaction);
        Optional<RecoveryFacts> recovery = seen.coordinators().stream()
                .filter(each -> isCoordinatorOf(transaction, each))
                .findFirst();
        if (recovery.isPresent()) {
            return draft.detail("It cannot end or time out without its coordinator.")
                    .because(recovery(recovery.get()));
        }
        if (owner.hasFailed()) {
            return draft.because(unexamined(coordinator, owner))
                    .step(
                            "If it runs, ask Pulsar for the status and timeout of the transaction.",
                            "pulsar-admin transactions transaction-metadata --most-sig-bits " + id.mostBits()
                                    + " --least-sig-bits " + id.leastBits());
        }
        return draft.detail("No broker has loaded " + coordinator + ", so the transaction cannot time out.")
                .step(
                        "A coordinator that loads aborts what has timed out, on a stock broker also what is in doubt. To load it, connect a client with transactions."
                                + " To see its transactions first, run bin/ack-recovery audit.");
    }

    private Draft ending(Transaction transaction) {
        Draft draft = held(Cause.TRANSACTION_ENDING, transaction)
                .detail("Its coordinator on broker " + transaction.coordinator().broker() + " is "
                        + (transaction.known().facts().contains(Fact.COMMITTING) ? "committing" : "aborting")
                        + " it, and waits for its topics and subscriptions.");
        for (TopicFacts participant : transaction.participants()) {
            if (participant.owner().hasFailed()) {
                draft.detail("The owner of " + participant.topic() + " cannot be examined: "
                        + participant.owner().error() + ".");
            }
            for (RecoveryFacts each : participant.recoveries()) {
                if (transaction.known().participants().stream()
                        .anyMatch(listed -> listed.topic().equals(each.topic())
                                && Objects.equals(listed.subscription(), each.subscription()))) {
                    return draft.detail("It waits for " + each.topic() + ".").because(recovery(each));
                }
            }
        }
        return withEnds(draft, transaction);
    }

    private static Draft hanging(Transaction transaction) {
        Set<Fact> facts = transaction.known().facts();
        if (facts.contains(Fact.TIMED_OUT)) {
            return withEnds(
                    held(Cause.TRANSACTION_HANGING, transaction).detail("It is still open after its timeout."),
                    transaction);
        }
        Draft draft;
        if (facts.contains(Fact.IN_DOUBT)) {
            draft = held(Cause.TRANSACTION_IN_DOUBT, transaction)
                    .detail("Skipped records of its coordinator may have ended it, so it does not time out.")
                    .step("If its client is still running it, let the client end it.")
                    .lasts();
        } else if (transaction.holds().stream().anyMatch(Hold::inDoubt)) {
            draft = held(Cause.TRANSACTION_IN_DOUBT, transaction)
                    .detail("Skipped entries of the topic may have ended it, and its coordinator no longer has it.")
                    .lasts();
        } else {
            draft = held(Cause.TRANSACTION_HANGING, transaction)
                    .detail(
                            facts.contains(Fact.NEVER_ASSIGNED)
                                    ? "No coordinator of this Pulsar cluster has assigned its id."
                                    : "Its coordinator no longer has it. When a later transaction ends here, Pulsar can abort it, even if it was committed.");
        }
        return withEnds(draft, transaction);
    }

    private static Draft withEnds(Draft draft, Transaction transaction) {
        Ruling ruling = ruling(transaction);
        if (ruling.isGivenUp()) {
            return draft.detail("An operator has ended it, but a terminated topic can never deliver these messages.")
                    .lasts()
                    .step("Send the messages again to another topic.");
        }
        List<Participant> listed = transaction.known().participants();
        List<String> gone = listed.stream()
                .filter(Participant::cannotEnd)
                .map(each -> each.topic() + " " + each.state())
                .distinct()
                .toList();
        if (!gone.isEmpty()) {
            draft.detail("It can end only without some of its topics: " + Draft.list(gone) + ".")
                    .lasts();
        }
        draft.detail("Decision: " + ruling.outcome() + ", because " + ruling.reason() + ".");
        List<String> topics = Stream.concat(
                        transaction.holds().stream().map(Hold::topic),
                        listed.stream().filter(each -> !each.deleted()).map(Participant::topic))
                .toList();
        List<String> commands = ruling.commands(
                transaction.known().id(), topics, listed.stream().anyMatch(Participant::deleted));
        List<Decision> ends = ruling.decision().map(List::of).orElse(List.of(Decision.values()));
        for (int i = 0; i < ends.size(); i++) {
            String condition = ends.size() == 1
                    ? "End it. "
                    : "If the application has " + (ends.get(i) == Decision.COMMIT ? "" : "not ") + "committed it, "
                            + ends.get(i) + " it. ";
            draft.step(
                    condition + ruling.end(ends.get(i)).effect() + " This cannot be undone." + PREVIEW,
                    commands.get(i));
        }
        return draft;
    }

    // Consumers

    private Optional<Draft> delivery(TopicFacts partition, Subscription subscription, List<String> omitted) {
        String subject = "Subscription " + subscription.name();
        if (!subscription.recovered()) {
            return Optional.of(new Draft(Cause.LOADING, subject + " is not ready, and has no supervised recovery.")
                    .step("If this lasts, search the log of broker "
                            + partition.owner().broker() + " for the topic, and run bin/ack-recovery audit."));
        }
        if (subscription.consumers().connected() == 0) {
            return Optional.of(new Draft(Cause.NO_CONSUMER, subject + " has no consumer.")
                    .lasts()
                    .step("Start a consumer. If one is running, its log says why it does not connect."));
        }
        long lastDelivery = subscription.consumers().lastDelivery();
        // A busy consumer is out of permits most of the time, so only a subscription that stands still counts.
        return seen.earlier().stream()
                .filter(earlier -> earlier.topic().equals(partition.topic()))
                .flatMap(earlier -> earlier.subscriptions().stream())
                .filter(earlier -> earlier.name().equals(subscription.name())
                        && earlier.progress().equals(subscription.progress())
                        && earlier.backlog() > 0
                        && subscription.backlog() > 0)
                .findFirst()
                .flatMap(earlier -> standstill(partition, earlier, subscription, omitted))
                .map(draft -> draft.since(lastDelivery == 0 ? null : lastDelivery));
    }

    private Optional<Draft> standstill(
            TopicFacts partition, Subscription earlier, Subscription subscription, List<String> omitted) {
        String subject = "Subscription " + subscription.name();
        TopicFacts.Consumers consumers = subscription.consumers();
        if (consumers.allAtLimit() || (consumers.ready() == 0 && consumers.atLimit() > 0)) {
            return Optional.of(new Draft(
                            Cause.UNACKED_LIMIT,
                            subject + " has reached the limit of unacknowledged messages per "
                                    + (consumers.allAtLimit() ? "subscription or broker." : "consumer."))
                    .detail("Its consumers have not acknowledged "
                            + Draft.count(consumers.unacknowledged(), "message.", "messages."))
                    .ends("when the consumers acknowledge those messages", null)
                    .step(
                            "Find the consumers with many unackedMessages, and check their application. If it needs so many, raise maxUnackedMessagesPer"
                                    + (consumers.allAtLimit() ? "Subscription" : "Consumer")
                                    + " or the policy that overrides it.",
                            statistics(partition)));
        }
        if (consumers.ready() == 0) {
            return Optional.of(new Draft(Cause.NO_PERMITS, subject + " has no active consumer that asks for messages.")
                    .detail("Its consumers have no permits: their receive queues are full, or they are paused.")
                    .ends("when the application takes messages from its queue", null)
                    .step(
                            "Find the addresses of the consumers, and check whether their application is slow or blocked.",
                            statistics(partition)));
        }
        if (earlier.unread() == 0 || subscription.unread() == 0) {
            return Optional.empty();
        }
        if (subscription.untried()) {
            omitted.add("the next entries of waiting subscriptions after " + EntryReads.MAX_READS
                    + " reads on a broker; name a partition or a subscription");
            return Optional.empty();
        }
        return Optional.of(
                subscription.unreadable() != null
                        ? unreadable(subscription.name(), partition.topic(), subscription.unreadable())
                        : new Draft(
                                        Cause.NOT_DISPATCHED,
                                        subject
                                                + " has a consumer with permits, but Pulsar has sent nothing for a second.")
                                .step(
                                        "Look for a dispatch rate limit, delayed messages, or a Key_Shared consumer that holds up the others.",
                                        statistics(partition)));
    }

    private Draft unreadable(String subscription, String topic, TopicFacts.Unreadable entry) {
        String summary = "Subscription " + subscription + " stands at entry " + entry.entry()
                + " of the topic's ledger " + entry.ledger() + ", which ";
        if (!entry.lost()) {
            return withBookies(
                            new Draft(Cause.MESSAGES_UNAVAILABLE, summary + "cannot be read now.")
                                    .detail(entry.error()),
                            entry.bookies())
                    .ends("when the storage is back", null)
                    .step("Start or repair the bookies of that ledger, or check the tiered storage.");
        }
        Draft draft = new Draft(Cause.MESSAGES_LOST, summary + "is lost.")
                .detail(entry.error())
                .lasts()
                .step("Restore the ledger if you can.");
        Long next = entry.nextLedger();
        if (next == null) {
            return draft.step(
                    "No safe position after the loss is known: a reset of the cursor could drop messages that can be read.");
        }
        if (entry.backlogBefore() > 0) {
            return draft.step(
                    "Otherwise let the consumers acknowledge all messages before that ledger, and diagnose it again. A reset of the cursor would now drop up to "
                            + Draft.count(entry.backlogBefore(), "entry", "entries") + " of earlier ledgers.");
        }
        return draft.step(
                "Otherwise move this subscription past it. Only the messages of ledger " + entry.ledger()
                        + " are LOST. The consumers reconnect, and get all later messages, also acknowledged ones, so run this only once.",
                AdminCommands.resetCursor(topic, subscription, next));
    }

    // Coverage

    private List<String> checked() {
        List<TopicFacts> loaded = seen.partitions().stream()
                .filter(each -> each.state() == State.LOADED)
                .toList();
        List<String> lines = new ArrayList<>();
        if (loaded.isEmpty()) {
            return lines;
        }
        lines.add((seen.partitions().size() == 1
                        ? "The topic is"
                        : loaded.size() + " of " + seen.partitions().size() + " partitions are")
                + " loaded on "
                + Draft.list(loaded.stream()
                        .map(each -> each.owner().broker())
                        .distinct()
                        .sorted()
                        .toList()) + ".");
        lines.add("Unfinished recoveries: "
                + seen.partitions().stream()
                        .mapToInt(each -> each.recoveries().size())
                        .sum() + ". Transactions that stayed open for a second: "
                + seen.transactions().size() + ".");
        Map<String, List<Subscription>> byName = loaded.stream()
                .flatMap(each -> each.subscriptions().stream())
                .collect(Collectors.groupingBy(Subscription::name, TreeMap::new, Collectors.toList()));
        byName.values().stream()
                .limit(MAX_LISTED)
                .forEach(parts -> lines.add(
                        "Subscription %s: %s of %s consumers can take messages. Backlog: up to %s, of which %s can be read next."
                                .formatted(
                                        parts.get(0).name(),
                                        parts.stream()
                                                .mapToInt(
                                                        each -> each.consumers().ready())
                                                .sum(),
                                        parts.stream()
                                                .mapToInt(
                                                        each -> each.consumers().connected())
                                                .sum(),
                                        parts.stream()
                                                .mapToLong(Subscription::backlog)
                                                .sum(),
                                        parts.stream()
                                                .mapToLong(Subscription::unread)
                                                .sum())));
        lines.add(
                "Not checked: producers, delayed messages, entry filters, and single keys of Key_Shared subscriptions.");
        return lines;
    }

    private List<String> incomplete(List<String> omitted) {
        Stream<String> brokers = Stream.concat(
                        seen.partitions().stream().map(TopicFacts::owner),
                        seen.transactions().stream()
                                .flatMap(each -> Stream.concat(
                                        Stream.of(each.coordinator()),
                                        each.participants().stream().map(TopicFacts::owner))))
                .filter(Owner::hasFailed)
                .map(owner -> owner.broker().isEmpty() ? "an owner" : "broker " + owner.broker());
        return Stream.of(brokers, omitted.stream(), seen.partitions().stream().flatMap(each -> each.omitted().stream()))
                .flatMap(clauses -> clauses)
                .distinct()
                .map(clause -> "Not examined: " + clause + ".")
                .collect(Collectors.toCollection(ArrayList::new));
    }
}
