package io.ackrecovery.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.differential.Deviation.Symptom;
import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.TopicAnswer.Delivered;
import io.ackrecovery.differential.TopicAnswer.Sent;
import io.ackrecovery.differential.TopicAnswer.Unfinished;
import io.ackrecovery.differential.TopicOperation.Begin;
import io.ackrecovery.differential.TopicOperation.Decide;
import io.ackrecovery.differential.TopicOperation.End;
import io.ackrecovery.differential.TopicOperation.Kill;
import io.ackrecovery.differential.TopicOperation.ListTransactions;
import io.ackrecovery.differential.TopicOperation.Message;
import io.ackrecovery.differential.TopicOperation.Receive;
import io.ackrecovery.differential.TopicOperation.Send;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicModelTest {

    private static final int NONE = Message.ORDINARY;

    private TopicModel model = new TopicModel(false);
    private int messages;

    @Test
    void anOpenTransactionHoldsBackAllLaterMessages() {
        send(NONE, 0, NONE);

        assertThat(receive(0)).isEmpty();
        assertThat(receive(0, 1, 2)).isEqualTo(wrong(Symptom.EXPOSED, 1, 2));
    }

    @Test
    void committedMessagesArriveOnceAndInOrder() {
        send(0, NONE, 0);
        model.apply(new Decide(0, true), TopicAnswer.DONE);
        model.apply(new Kill(), TopicAnswer.DONE);

        assertThat(receive(0, 1, 2)).isEmpty();
        assertThat(receive(1)).isEqualTo(wrong(Symptom.WITHHELD, 0, 2));
        assertThat(receive(0, 1, 1, 2)).isEqualTo(wrong(Symptom.DUPLICATED, 1));
        assertThat(receive(1, 0, 2)).isEqualTo(wrong(Symptom.REORDERED, 0));
    }

    @Test
    void abortedMessagesNeverArrive() {
        send(0);
        end(0, Ending.TIMEOUT);
        send(0, NONE);

        assertThat(receive(2)).isEmpty();
        assertThat(receive(0, 1, 2)).isEqualTo(wrong(Symptom.EXPOSED, 0, 1));
    }

    @Test
    void onlyALateMessageMayBeRefusedAndOnlyInItsTurn() {
        end(0, Ending.ADMIN_ABORT);

        assertThat(model.apply(pipeline(0, 1), new Sent(List.of(0, 1), Messages.of(0, 1), Messages.NONE)))
                .isEqualTo(wrong(Symptom.REFUSED, 1));
        assertThat(model.apply(pipeline(NONE, 0), new Sent(List.of(3, 2), Messages.of(3), Messages.NONE)))
                .isEqualTo(wrong(Symptom.REORDERED, 2));
    }

    @Test
    void aRepeatedMessageMayArriveTwiceOnlyWithoutDeduplication() {
        Send send = pipeline(NONE);
        Sent repeated = new Sent(List.of(0), Messages.NONE, Messages.of(0));
        model.apply(send, repeated);
        assertThat(receive(0, 0)).isEmpty();

        model = new TopicModel(true);
        model.apply(send, repeated);
        assertThat(receive(0, 0)).isEqualTo(wrong(Symptom.DUPLICATED, 0));
    }

    @Test
    void onlyAcknowledgedMessagesMayBeGone() {
        send(NONE);
        model.apply(new Receive(true), new Delivered(List.of(0)));
        send(NONE);

        assertThat(receive()).isEqualTo(wrong(Symptom.WITHHELD, 1));
    }

    @Test
    void theCoordinatorHasExactlyTheOpenTransactions() {
        model.apply(new Begin(List.of(0, 1)), TopicAnswer.DONE);
        end(1, Ending.COMMIT);

        assertThat(list(0)).isEmpty();
        assertThat(list(0, 1)).isEqualTo(wrong(Symptom.REOPENED, 1));
        assertThat(list()).isEqualTo(wrong(Symptom.DROPPED, 0));
    }

    @Test
    void aLateMessageExcusesNothingIfItsAbortHasAMarker() {
        send(0);
        end(0, Ending.ABORT);
        send(0, NONE);

        assertThat(model.explain(receive().get(0))).isEmpty();
    }

    private Send pipeline(int... transactions) {
        return new Send(IntStream.of(transactions)
                .mapToObj(transaction -> new Message(messages++, transaction))
                .toList());
    }

    private void send(int... transactions) {
        Send send = pipeline(transactions);
        List<Integer> numbers = send.messages().stream().map(Message::number).toList();
        assertThat(model.apply(send, new Sent(numbers, Messages.NONE, Messages.NONE)))
                .isEmpty();
    }

    private void end(int transaction, Ending ending) {
        model.apply(new End(transaction, ending), TopicAnswer.DONE);
    }

    private List<Deviation> receive(Integer... delivered) {
        return model.apply(new Receive(false), new Delivered(List.of(delivered)));
    }

    private List<Deviation> list(int... transactions) {
        return model.apply(new ListTransactions(), new Unfinished(Messages.of(transactions)));
    }

    private static List<Deviation> wrong(Symptom symptom, int... numbers) {
        return Deviation.eachOf(symptom, Messages.of(numbers));
    }
}
