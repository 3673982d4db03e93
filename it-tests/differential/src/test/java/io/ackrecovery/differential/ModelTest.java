package io.ackrecovery.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.differential.Answer.Delivered;
import io.ackrecovery.differential.Answer.Entries;
import io.ackrecovery.differential.Answer.Unavailable;
import io.ackrecovery.differential.Operation.Ack;
import io.ackrecovery.differential.Operation.Backlog;
import io.ackrecovery.differential.Operation.Cursor;
import io.ackrecovery.differential.Operation.End;
import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.Operation.Kill;
import io.ackrecovery.differential.Operation.Receive;
import io.ackrecovery.differential.Operation.Seek;
import io.ackrecovery.differential.Operation.Stats;
import io.ackrecovery.differential.Operation.TxnAck;
import io.ackrecovery.differential.Operation.TxnAckUpTo;
import io.ackrecovery.differential.Operation.Unload;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ModelTest {

    /** Entries {0}, {1}, {2-5} and {6}. */
    private static final Topic TOPIC = Topic.of(1, 1, 1, 4, 1);

    private Model model = new Model(TOPIC, new Settings(Map.of(Settings.BATCH_INDEXES, "true")));

    @Test
    void pendingMessagesAreDeliveredOnlyAfterAnAbort() {
        after(new TxnAck(1, Messages.of(1, 3)), new Unload());
        assertThat(forbidden()).isEqualTo(Messages.of(1, 3));
        assertThat(required()).isEqualTo(Messages.of(0, 2, 4, 5, 6));

        after(new End(1, Ending.TIMEOUT));
        assertThat(required()).isEqualTo(TOPIC.all());
    }

    @Test
    void aCrashMayForgetOrdinaryAcksButNoCommit() {
        after(new Ack(Messages.of(0)), new TxnAck(1, Messages.of(1)), new End(1, Ending.COMMIT));
        after(new Kill(Cursor.CURRENT));
        assertThat(forbidden()).isEqualTo(Messages.of(0, 1));

        after(new Kill(Cursor.LEDGER_LOST));
        assertThat(forbidden()).isEqualTo(Messages.of(1));
        assertThat(required()).isEqualTo(Messages.range(2, 7));
    }

    @Test
    void aSeekBringsBackCommittedMessagesButNoPendingOnes() {
        after(new TxnAck(1, Messages.of(1)), new End(1, Ending.COMMIT), new TxnAck(2, Messages.of(6)));
        after(new Seek(1, Operation.Seeker.ADMIN));

        assertThat(required()).isEqualTo(Messages.range(1, 6));
        assertThat(forbidden()).isEqualTo(Messages.of(0, 6));
    }

    @Test
    void aRefusedAckHasNoEffect() {
        model.apply(new TxnAck(1, Messages.of(1)), Answer.REFUSED);
        after(new End(1, Ending.COMMIT));

        assertThat(required()).isEqualTo(TOPIC.all());
    }

    @Test
    void onlyAConflictIsRefused() {
        after(new TxnAck(1, Messages.of(3)));

        assertThat(allowed(new TxnAck(2, Messages.of(0, 3)))).containsExactly(Answer.REFUSED);
        assertThat(allowed(new TxnAck(2, Messages.of(0, 4)))).containsExactly(Answer.DONE);
    }

    @Test
    void oneTransactionAcknowledgesCumulativelyInAscendingOrder() {
        after(new TxnAckUpTo(1, 3));

        assertThat(allowed(new TxnAckUpTo(1, 4))).containsExactly(Answer.DONE);
        assertThat(allowed(new TxnAckUpTo(1, 3))).containsExactly(Answer.REFUSED);
        assertThat(allowed(new TxnAckUpTo(2, 6))).containsExactly(Answer.REFUSED);
    }

    @Test
    void theBacklogCountsPendingAndPartlyAcknowledgedEntries() {
        after(new Ack(Messages.of(0, 2)), new TxnAck(1, Messages.of(1)));

        assertThat(IntStream.range(0, 5)
                        .filter(count ->
                                model.check(new Backlog(), new Entries(count)).isEmpty()))
                .containsExactly(3);
    }

    @Test
    void withoutBatchIndexesOnlyATransactionKeepsAPartOfABatch() {
        model = new Model(TOPIC, new Settings(Map.of(Settings.BATCH_INDEXES, "false")));
        after(new Ack(Messages.of(2)), new TxnAck(1, Messages.of(3)), new End(1, Ending.COMMIT));

        assertThat(forbidden()).isEqualTo(Messages.of(3));
    }

    @Test
    void aSmallCursorKeepsOnlyItsMarkDeletePosition() {
        model = new Model(TOPIC, new Settings(Map.of(Settings.MAX_RANGES, "1")));
        after(new Ack(Messages.of(0, 6)), new Unload());

        assertThat(forbidden()).isEqualTo(Messages.of(0));
    }

    @Test
    void statisticsAreDueAfterTheFirstTransaction() {
        Stats stats = new Stats(Messages.of(0));
        assertThat(model.check(stats, new Unavailable("no log"))).isEmpty();

        after(new TxnAck(1, Messages.of(1)));
        assertThat(model.check(stats, new Unavailable("no log"))).containsExactly(Deviation.UNANSWERED);
    }

    private void after(Operation... operations) {
        Stream.of(operations).forEach(operation -> model.apply(operation, Answer.DONE));
    }

    private Stream<Answer> allowed(Operation operation) {
        return Stream.of(Answer.DONE, Answer.REFUSED)
                .filter(answer -> model.check(operation, answer).isEmpty());
    }

    private Messages required() {
        return objections(Messages.NONE);
    }

    private Messages forbidden() {
        return objections(TOPIC.all());
    }

    private Messages objections(Messages delivered) {
        return Messages.union(
                model.check(new Receive(), new Delivered(delivered)).stream().map(Deviation::messages));
    }
}
