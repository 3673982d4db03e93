package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.hanging.ParticipantState.Hold;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A topic or subscription of a hanging transaction; the components are fields of the JSON document.
 *
 * @param position the first held position in the topic, or the last for a cumulative acknowledgement
 * @param firstMessage the producer, time and key of the transaction's first message in the topic, as sentences
 */
public record ParticipantReport(
        String topic,
        @Nullable String subscription,
        State state,
        @Nullable String position,
        String detail,
        @Nullable String firstMessage) {

    public enum State {
        /** The transaction holds messages back. */
        held,
        free,
        /** The topic was deleted, or is not persistent. */
        gone,
        unreadable;

        boolean fails() {
            return this == gone || this == unreadable;
        }
    }

    public ParticipantReport {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(detail, "detail");
    }

    static ParticipantReport of(TxnId transaction, ParticipantId participant, ParticipantState state) {
        if (state instanceof ParticipantState.Read read) {
            Hold hold = read.holds().get(transaction);
            String markers = read.of(transaction).markers().stream()
                    .sorted()
                    .map(Decision::toString)
                    .collect(Collectors.joining(" and the "));
            String terminated = read.isTerminated() ? "; the topic is terminated, and can store no marker" : "";
            return hold == null
                    ? of(
                            participant,
                            State.free,
                            (markers.isEmpty() ? "holds nothing" : "has logged the " + markers) + terminated)
                    : new ParticipantReport(
                            participant.topic(),
                            participant.subscription(),
                            State.held,
                            hold.position(),
                            hold.text()
                                    + (markers.isEmpty() ? "" : "; the transaction was used after its " + markers)
                                    + terminated,
                            hold.origin()
                                    .map(origin -> origin.text(participant.topic()) + " " + origin.keyText())
                                    .orElse(null));
        }
        if (state instanceof ParticipantState.Unreadable unreadable) {
            return of(participant, State.unreadable, unreadable.cause());
        }
        return switch (((ParticipantState.Absent) state).missing()) {
            case NAMESPACE -> of(participant, State.gone, "the namespace does not exist");
            case TOPIC ->
                of(
                        participant,
                        State.gone,
                        participant.isPersistent() ? "the topic does not exist" : "the topic is not persistent");
            case SUBSCRIPTION -> of(participant, State.free, "the subscription does not exist, or is not durable");
            case LOG -> of(participant, State.free, "shows no sign of transactions");
        };
    }

    private static ParticipantReport of(ParticipantId participant, State state, String detail) {
        return new ParticipantReport(participant.topic(), participant.subscription(), state, null, detail, null);
    }

    ParticipantId participant() {
        return new ParticipantId(topic, subscription);
    }
}
