package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.messages.FirstMessage;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.operations.advice.TopicAdvice;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.pulsar.operations.advice.AdviceViews;
import io.ackrecovery.pulsar.operations.diagnose.Observations.Transaction;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Hold;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The findings about transactions that hold back messages. {@link Ruling} decides how one may end.
 *
 * @param heldBackAfter the age from which a running transaction gets an abort
 */
record TransactionFindings(Observations seen, long now, Duration heldBackAfter) {

    Draft transaction(Transaction transaction) {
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
        List<String> individual = subscriptions(transaction, hold -> hold.position() == null);
        List<String> cumulative = subscriptions(transaction, hold -> hold.position() != null);
        List<String> all = subscriptions(transaction, any -> true);
        List<String> what = new ArrayList<>();
        if (!sent.isEmpty()) {
            what.add("holds back all messages from "
                    + (sent.size() == 1 ? sent.get(0).position() : "its first one") + " on");
        }
        if (!individual.isEmpty()) {
            what.add("holds back the messages that it has acknowledged in subscription " + Draft.list(individual));
        }
        if (!cumulative.isEmpty()) {
            what.add("has an open cumulative acknowledgement in subscription " + Draft.list(cumulative));
        }
        Draft draft = new Draft(
                        cause, "Transaction " + transaction.known().id() + " " + String.join(", and ", what) + ".")
                .subscription(sent.isEmpty() && all.size() == 1 ? all.get(0) : null);
        sent.stream()
                .flatMap(hold -> Stream.ofNullable(hold.firstMessage()))
                .max(Comparator.comparingLong(FirstMessage::ageInMillis))
                .ifPresent(first -> draft.detail(first.text() + " " + first.keyText()));
        if (sent.isEmpty()) {
            draft.effect("Acknowledgements of {} stay pending.");
        }
        return cumulative.isEmpty()
                ? draft
                : draft.detail("Pulsar can deliver the cumulatively acknowledged messages again, as after an unload."
                        + " After an abort, reconnect the consumer to get them.");
    }

    private static List<String> subscriptions(Transaction transaction, Predicate<Hold> filter) {
        return transaction.holds().stream()
                .filter(filter)
                .flatMap(hold -> Stream.ofNullable(hold.subscription()))
                .distinct()
                .toList();
    }

    /** A log that is too long to be searched shows nothing, although the transaction is open there. */
    private static Ruling ruling(Transaction transaction, CleanUp cleanUp) {
        Set<Fact> facts = new HashSet<>(Fact.union(transaction.known().facts(), transaction.recorded()));
        for (Hold hold : transaction.holds()) {
            boolean isMessage = hold.subscription() == null;
            if (hold.terminated()) {
                facts.add(Fact.TERMINATED);
            } else if (!facts.contains(isMessage ? Fact.MESSAGES_LATE : Fact.ACKS_LATE)) {
                facts.add(isMessage ? Fact.MESSAGES_OPEN : Fact.ACKS_OPEN);
            }
            if (isMessage) {
                facts.add(Fact.ofTopic(hold.inDoubt()));
            }
        }
        if (lacksId(transaction)) {
            facts.add(Fact.MESSAGES_WITHOUT_ID);
        }
        return Ruling.of(facts, cleanUp);
    }

    private static boolean lacksId(Transaction transaction) {
        return transaction.holds().stream()
                .flatMap(hold -> Stream.ofNullable(hold.firstMessage()))
                .anyMatch(FirstMessage::lacksId);
    }

    private Draft running(Transaction transaction) {
        Long timesOutAt = transaction.known().timesOutAt();
        Draft draft = held(Cause.TRANSACTION_RUNNING, transaction)
                .detail("It is open in its coordinator" + onBroker(transaction)
                        + ", and its client can still commit it.");
        if (transaction.holds().stream().anyMatch(Hold::terminated)) {
            return undeliverable(draft);
        }
        draft.ends(
                "when its client ends it, or at its timeout"
                        + (timesOutAt == null ? "" : " in " + Draft.span(timesOutAt - now)),
                timesOutAt);
        return isYoung(transaction)
                ? draft.step(Advice.forYoungTransaction(Draft.span(heldBackAfter.toMillis())))
                : draft.detail(Advice.beforeAbort(lacksId(transaction)))
                        .step(Advice.toAbort(transaction.known().id()));
    }

    /** Only the coordinator's time counts, because a client's clock can be behind. Without it, the transaction is older than a skip. */
    private boolean isYoung(Transaction transaction) {
        Long begunAt = transaction.known().begunAt();
        return begunAt != null && now - begunAt < heldBackAfter.toMillis();
    }

    private static Draft undeliverable(Draft draft) {
        return draft.detail("The topic is terminated, so it can never deliver these messages, or any later one.")
                .detail("If it was migrated to a scalable topic, stream consumers also get no new message there.")
                .lasts()
                .section("docs/migrations.md#a-topic-is-terminated")
                .step(TopicAdvice.forTerminated());
    }

    private String onBroker(Transaction transaction) {
        return seen.isForTenant()
                ? ""
                : " on broker " + transaction.coordinator().broker();
    }

    private Draft unanswered(Transaction transaction) {
        TxnId id = transaction.known().id();
        Owner owner = transaction.coordinator();
        String coordinator = "transaction coordinator " + id.mostBits();
        Draft draft = held(Cause.COORDINATOR_UNAVAILABLE, transaction);
        Optional<RecoveryFacts> recovery = seen.coordinators().stream()
                .filter(each -> RecoveryFindings.isCoordinatorOf(transaction, each))
                .findFirst();
        if (recovery.isPresent()) {
            return draft.detail("It cannot end or time out without its coordinator.")
                    .because(new RecoveryFindings(seen, now).recovery(recovery.get()));
        }
        if (owner.hasFailed()) {
            return draft.because(TopicFindings.unexamined(coordinator, owner)).step(TopicAdvice.toAskCoordinator(id));
        }
        return draft.detail("No broker has loaded " + coordinator + ", so the transaction cannot time out.")
                .step(TopicAdvice.toLoadCoordinator());
    }

    private Draft ending(Transaction transaction) {
        Draft draft = held(Cause.TRANSACTION_ENDING, transaction)
                .detail("Its coordinator" + onBroker(transaction) + " is "
                        + (transaction.known().facts().contains(Fact.COMMITTING) ? "committing" : "aborting")
                        + " it, and waits for its topics and subscriptions.");
        transaction.known().participants().stream()
                .filter(Participant::unserved)
                .findFirst()
                .ifPresent(left -> draft.detail("Its topic " + left.topic() + " " + left.state() + ".")
                        .step(Advice.toDiagnose(left.topic())));
        for (TopicFacts participant : transaction.participants()) {
            if (participant.owner().hasFailed()) {
                draft.detail("The owner of " + participant.topic() + " cannot be examined: "
                        + participant.owner().error() + ".");
            }
            for (RecoveryFacts each : participant.recoveries()) {
                if (transaction.known().participants().stream()
                        .anyMatch(listed -> listed.topic().equals(each.topic())
                                && Objects.equals(listed.subscription(), each.subscription()))) {
                    return draft.detail("It waits for " + each.topic() + ".")
                            .because(new RecoveryFindings(seen, now).recovery(each));
                }
            }
        }
        return withEnds(draft, transaction);
    }

    private Draft hanging(Transaction transaction) {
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
                    .step(TopicAdvice.toLetClientEnd())
                    .lasts();
        } else if (ruling(transaction, seen.cleanUp()).isScalable()) {
            draft = held(Cause.TRANSACTION_HANGING, transaction)
                    .detail(
                            "A client of Pulsar 5 has begun it in a scalable coordinator. That coordinator ends nothing in a regular"
                                    + " topic or in the backlog of a migrated one.");
        } else if (transaction.holds().stream().anyMatch(Hold::inDoubt)) {
            draft = held(Cause.TRANSACTION_IN_DOUBT, transaction)
                    .detail("Skipped entries of the topic may have ended it, and its coordinator no longer has it.")
                    .lasts();
        } else {
            draft = held(Cause.TRANSACTION_HANGING, transaction)
                    .detail(
                            facts.contains(Fact.NEVER_ASSIGNED)
                                    ? "No coordinator of this Pulsar cluster has assigned its id."
                                    : "Its coordinator no longer has it.");
        }
        return withEnds(draft, transaction);
    }

    private Draft withEnds(Draft draft, Transaction transaction) {
        Ruling ruling = ruling(transaction, seen.cleanUp());
        draft.section(EndAdvice.of(ruling).section());
        if (ruling.isGivenUp()) {
            return undeliverable(draft.detail("An operator has ended it."));
        }
        if (transaction.hasHiddenTopics()) {
            // A command without the hidden topics could be the wrong one.
            return draft.detail("It also has topics that your role may not read.")
                    .step(Advice.toAskAnOperator());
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
        draft.detail("Decision: " + ruling.outcome() + ". Evidence: " + ruling.reason() + ".");
        EndAdvice advice = EndAdvice.of(ruling);
        AdviceViews.explanation(advice).forEach(draft::detail);
        List<String> topics = Stream.concat(
                        transaction.holds().stream().map(Hold::topic),
                        listed.stream().filter(each -> !each.deleted()).map(Participant::topic))
                .toList();
        List<String> commands = ruling.commands(
                transaction.known().id(), topics, listed.stream().anyMatch(Participant::deleted));
        return draft.steps(new Advice(advice.steps(transaction.known().id().toString(), commands)));
    }
}
