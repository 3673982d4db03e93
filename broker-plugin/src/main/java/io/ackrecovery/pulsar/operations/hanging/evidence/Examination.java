package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedBuffer;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedSubscription;
import io.ackrecovery.pulsar.operations.hanging.access.ParticipantLocks;
import io.ackrecovery.store.internal.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * A fresh look at one transaction for an operator's command. Does not depend on the periodic check.
 *
 * @param holders where the transaction is open in this broker
 * @param stuck the holders whose lock is not released
 */
public record Examination(
        TxnID transaction,
        CoordinatorAnswer coordinatorAnswer,
        NamedTopics topics,
        List<LoadedParticipant> holders,
        List<LoadedParticipant> stuck,
        LoadedParticipant.Others others,
        TransactionEvidence evidence) {

    /** Without a look at the topics of this broker. */
    public Examination(TxnID transaction, CoordinatorAnswer coordinatorAnswer, TransactionEvidence evidence) {
        this(
                transaction,
                coordinatorAnswer,
                NamedTopics.NONE,
                List.of(),
                List.of(),
                new LoadedParticipant.Others(Set.of(), false),
                evidence);
    }

    /** Adds what other brokers or a search have found. */
    public Examination and(Set<Fact> facts) {
        return new Examination(transaction, coordinatorAnswer, topics, holders, stuck, others, evidence.and(facts));
    }

    /** Why no end is possible now. */
    public Stream<String> obstacles() {
        return Stream.concat(
                stuck.stream().map(holder -> holder.name() + " " + ParticipantLocks.STUCK),
                holders.stream()
                        // Some releases of Pulsar take the lock for the statistics that this reads.
                        .filter(holder -> !stuck.contains(holder))
                        .flatMap(holder -> holder
                                .obstacle(transaction, others)
                                .map(reason -> "in " + holder.topic().getName() + ", " + reason)
                                .stream()));
    }

    public EndPreview preview(String broker, boolean ownsCoordinator) {
        Ruling ruling = evidence.ruling();
        List<Participant> participants = evidence.participants(transaction, holders);
        List<String> notes = new ArrayList<>();
        if (!isElsewhere() && (!participants.isEmpty() || ruling.decision().isPresent())) {
            notes.add(ruling.reason());
        }
        // A client of the API may show only the notes.
        EndAdvice advice = EndAdvice.of(ruling);
        Ruling.End commit = ruling.end(Decision.COMMIT);
        if (commit.refusal().isEmpty()
                && commit.acknowledgements() == Decision.ABORT
                && holders.stream().anyMatch(LoadedSubscription.class::isInstance)) {
            notes.add(advice.effectWithCautions(Decision.COMMIT));
        }
        advice.unexamined().ifPresent(notes::add);
        advice.warning()
                .filter(warning -> notes.stream().noneMatch(note -> note.contains(warning)))
                .ifPresent(notes::add);
        if (coordinatorAnswer instanceof CoordinatorAnswer.NotKnown answer) {
            notes.add("no answer from its coordinator: " + answer.reason());
        }

        return new EndPreview(
                broker,
                transaction.toString(),
                coordinator(),
                decision().map(Decision::toString).orElse(null),
                participants,
                topics.examined().stream().sorted().toList(),
                topics.missing(),
                topics.notRecovered(),
                mayHaveCommitted(),
                evidence.logs(search -> search.facts().contains(Fact.MESSAGES_ABORTED)
                                || search.facts().contains(Fact.ACKS_ABORTED))
                        .toList(),
                obstacles().toList(),
                notes,
                Fact.names(evidence.facts()),
                Fact.hints(TransactionEvidence.doubtsOf(transaction, holders)),
                ownsCoordinator,
                coordinatorAnswer.equals(Coordinators.notLoaded()),
                null);
    }

    /** Without the coordinator, what the logs say, so that a client can compare this field between brokers. */
    private Optional<Decision> decision() {
        return (coordinatorAnswer.isUnassigned() ? evidence : evidence.and(Set.of(Fact.FORGOTTEN)))
                .ruling()
                .decision();
    }

    private List<String> mayHaveCommitted() {
        List<String> open = holders.stream()
                .filter(LoadedBuffer.class::isInstance)
                .map(holder -> holder.topic().getName())
                .toList();
        return evidence.logs(MarkerSearch.Result::isPartial)
                .filter(log -> log.subscription() == null && !open.contains(log.topic()))
                .map(Participant::topic)
                .toList();
    }

    private String coordinator() {
        if (coordinatorAnswer instanceof CoordinatorAnswer.Here) {
            return "here";
        }
        if (isElsewhere()) {
            return "elsewhere";
        }
        return coordinatorAnswer instanceof CoordinatorAnswer.Forgotten ? "forgotten" : "not_known";
    }

    /** Whether only another broker can say what the coordinator has. */
    public boolean isElsewhere() {
        return coordinatorAnswer instanceof CoordinatorAnswer.Elsewhere
                || coordinatorAnswer instanceof CoordinatorAnswer.NotExcluded;
    }
}
