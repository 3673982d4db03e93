package io.ackrecovery.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.differential.Answer.Delivered;
import io.ackrecovery.differential.Answer.Failed;
import io.ackrecovery.differential.Operation.Ack;
import io.ackrecovery.differential.Operation.Cursor;
import io.ackrecovery.differential.Operation.End;
import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.Operation.Kill;
import io.ackrecovery.differential.Operation.Receive;
import io.ackrecovery.differential.Operation.Seek;
import io.ackrecovery.differential.Operation.Seeker;
import io.ackrecovery.differential.Operation.TxnAck;
import io.ackrecovery.differential.Operation.TxnAckUpTo;
import io.ackrecovery.differential.Operation.Unload;
import io.ackrecovery.differential.Verdict.BothRight;
import io.ackrecovery.differential.Verdict.Failure;
import io.ackrecovery.differential.Verdict.Kind;
import io.ackrecovery.differential.Verdict.KnownDefects;
import io.ackrecovery.differential.Verdict.OnlyStockWrong;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.junit.jupiter.api.Test;

class ComparisonTest {

    /** Entries {0}, {1}, {2} and {3-4}. */
    private static final Topic TOPIC = Topic.of(1, 1, 1, 1, 2);

    private static final Operation ACK = new TxnAck(1, Messages.of(1));
    private static final Operation COMMIT = new End(1, Ending.COMMIT);
    private static final Operation SEEK = new Seek(0, Seeker.ADMIN);
    private static final Sequence UNDONE_COMMIT = sequence(ACK, COMMIT, SEEK, new Unload(), new Receive());

    @Test
    void passesIfOursIsRight() {
        assertThat(verdict(UNDONE_COMMIT, allBut(), allBut())).isEqualTo(new BothRight());
        assertThat(verdict(UNDONE_COMMIT, allBut(1), allBut())).isEqualTo(new OnlyStockWrong());
    }

    @Test
    void anUndoneSeekIsExcusedOnlyIfItsRepairIsOffOrCannotApply() {
        Sequence killed = sequence(ACK, COMMIT, SEEK, new Kill(Cursor.CURRENT), new Receive());
        Sequence hidden = sequence(
                new TxnAck(1, Messages.of(1, 2)), COMMIT, SEEK, new Ack(Messages.of(2)), new Unload(), new Receive());

        assertFails(ofBoth(UNDONE_COMMIT, allBut(1)), Kind.UNCORRECTED_DEFECT);
        assertThat(List.of(
                        ofBoth(with(Settings.REPLAY_ONLY, UNDONE_COMMIT), allBut(1)),
                        ofBoth(killed, allBut(1)),
                        ofBoth(hidden, allBut(1, 2))))
                .containsOnly(new KnownDefects(Set.of(Defect.REPLAY_UNDOES_SEEK)));
    }

    @Test
    void aSeekAtALoadMustLastUnlessTheCursorMayLackTheCommit() {
        Operation seek = new Seek(0, Seeker.ADMIN_AT_LOAD);
        Function<Operation, Verdict> after =
                reload -> ofBoth(sequence(ACK, COMMIT, reload, seek, new Receive()), allBut(1));
        Sequence part = sequence(new TxnAck(1, Messages.of(3)), COMMIT, new Unload(), seek, new Receive());

        assertFails(after.apply(new Unload()), Kind.UNCORRECTED_DEFECT);
        assertFails(after.apply(new Kill(Cursor.CURRENT)), Kind.UNCORRECTED_DEFECT);
        assertThat(List.of(
                        after.apply(new Kill(Cursor.LEDGER_LOST)),
                        after.apply(new Operation.ReturnToStock()),
                        ofBoth(part, allBut(3))))
                .containsOnly(new KnownDefects(Set.of(Defect.REPLAY_UNDOES_SEEK)));
    }

    @Test
    void aKillMayNotUndoASeekThatLastsOnStock() {
        Sequence sequence = sequence(
                new TxnAck(1, Messages.of(0, 1)),
                new Operation.ExpireUpTo(0),
                new Unload(),
                COMMIT,
                new Seek(1, Seeker.ADMIN),
                new Kill(Cursor.CURRENT),
                new Receive());

        assertFails(verdict(sequence, allBut(0), allBut(0, 1)), Kind.WORSE_THAN_STOCK);
    }

    @Test
    void aWidenedAcknowledgementIsExcusedOnlyAfterTheReturnToStock() {
        Function<Operation, Verdict> after = reload -> ofBoth(
                with(Settings.REPLAY_ONLY, sequence(new TxnAckUpTo(1, 3), COMMIT, reload, new Receive())),
                new Delivered(Messages.NONE));

        assertFails(after.apply(new Unload()), Kind.UNCORRECTED_DEFECT);
        assertThat(after.apply(new Operation.ReturnToStock())).isInstanceOf(KnownDefects.class);
    }

    @Test
    void aDroppedOpenListIsExcused() {
        Sequence overtaken =
                sequence(new TxnAck(1, Messages.of(1, 2)), new Ack(Messages.of(1)), new Unload(), new Receive());

        assertThat(ofBoth(overtaken, allBut(1))).isInstanceOf(KnownDefects.class);
    }

    @Test
    void aLoggedRefusalIsExcusedOnlyWithoutItsGuard() {
        Sequence refused = sequence(
                new TxnAckUpTo(1, 0), new TxnAckUpTo(2, 2), COMMIT, new Operation.ReturnToStock(), new Receive());
        List<Answer> answers = List.of(Answer.DONE, Answer.REFUSED, Answer.DONE, Answer.DONE, allBut(0, 1, 2));

        assertFails(new Comparison(refused, answers, answers).verdict(), Kind.UNCORRECTED_DEFECT);
        assertThat(new Comparison(with(Settings.REPLAY_ONLY, refused), answers, answers).verdict())
                .isInstanceOf(KnownDefects.class);
    }

    @Test
    void aCommitBehindTheCursorIsExcusedOnlyWithoutItsGuardAndWithoutAReplay() {
        Answer failed = new Failed("MarkDeletingMarkedPosition");
        Operation clear = new Operation.ClearBacklog(0);
        Sequence passed = sequence(new TxnAckUpTo(1, 0), clear, COMMIT);
        Sequence lostByStock = sequence(new TxnAckUpTo(1, 0), new End(2, Ending.ABORT), new Unload(), clear, COMMIT);

        assertFails(ofBoth(passed, failed), Kind.UNCORRECTED_DEFECT);
        assertThat(ofBoth(with(Settings.REPLAY_ONLY, passed), failed)).isInstanceOf(KnownDefects.class);
        assertFails(verdict(with(Settings.REPLAY_ONLY, passed), Answer.DONE, failed), Kind.WORSE_THAN_STOCK);
        assertFails(verdict(with(Settings.REPLAY_ONLY, lostByStock), Answer.DONE, failed), Kind.WORSE_THAN_STOCK);
        assertFails(ofBoth(with(Settings.REPLAY_ONLY, lostByStock), failed), Kind.UNCORRECTED_DEFECT);
    }

    @Test
    void aCommitThatStockLosesExcusesOnlyASeekWithoutARepair() {
        Sequence lost =
                sequence(new TxnAckUpTo(1, 0), new End(2, Ending.ABORT), COMMIT, SEEK, new Unload(), new Receive());

        assertFails(verdict(lost, allBut(), allBut(0)), Kind.UNCORRECTED_DEFECT);
        assertThat(verdict(with(Settings.REPLAY_ONLY, lost), allBut(), allBut(0)))
                .isInstanceOf(KnownDefects.class);
    }

    @Test
    void aDefectIsNoExcuseIfStockIsRight() {
        assertFails(verdict(UNDONE_COMMIT, allBut(), allBut(1)), Kind.WORSE_THAN_STOCK);
    }

    @Test
    void aMistakeOfStockIsNoExcuseForAnotherEntry() {
        assertFails(verdict(UNDONE_COMMIT, allBut(1), allBut(1, 2)), Kind.WORSE_THAN_STOCK);
    }

    @Test
    void aLostEntryOffsetsOnlyOneEntryInTheBacklogOfStock() {
        Sequence counted = sequence(ACK, COMMIT, new Receive(), new Operation.Backlog());
        List<Answer> stock = List.of(Answer.DONE, Answer.DONE, allBut(1, 2), new Answer.Entries(3));
        Function<Integer, Verdict> withBacklog = entries -> new Comparison(
                        counted, stock, List.of(Answer.DONE, Answer.DONE, allBut(1), new Answer.Entries(entries)))
                .verdict();

        assertFails(withBacklog.apply(4), Kind.UNNAMED_DEFECT);
        assertFails(withBacklog.apply(5), Kind.WORSE_THAN_STOCK);
    }

    @Test
    void aDefectExplainsOnlyItsOwnMessages() {
        assertFails(verdict(UNDONE_COMMIT, allBut(1, 2), allBut(1, 2)), Kind.UNNAMED_DEFECT);
    }

    @Test
    void aDefectOfTheReplayExplainsNothingBeforeALoad() {
        assertFails(verdict(sequence(ACK, COMMIT, SEEK, new Receive()), allBut(1), allBut(1)), Kind.UNNAMED_DEFECT);
    }

    @Test
    void noDefectExplainsThatAPlainCommitIsForgotten() {
        Sequence crash = sequence(ACK, COMMIT, new Kill(Cursor.LEDGER_LOST), new Receive());

        assertFails(verdict(crash, allBut(), allBut()), Kind.UNNAMED_DEFECT);
    }

    @Test
    void anErrorFails() {
        Answer error = new Failed("timeout");

        assertFails(verdict(UNDONE_COMMIT, allBut(1), error), Kind.WORSE_THAN_STOCK);
        assertFails(verdict(UNDONE_COMMIT, error, error), Kind.UNNAMED_DEFECT);
    }

    @Test
    void twoDefectsThatCancelOutDoNotMakeStockRight() {
        Messages part = Messages.of(3);
        Sequence sequence = sequence(new TxnAck(1, part), COMMIT, SEEK, new Ack(part), new Unload(), new Receive());

        assertThat(verdict(sequence, allBut(3), allBut())).isInstanceOf(KnownDefects.class);
    }

    @Test
    void aDroppedRecordExcusesAnUndoneSeekOnlyAfterTheReturnToStock() {
        Function<Operation, Verdict> after = reload -> verdict(
                sequence(
                        ACK,
                        COMMIT,
                        SEEK,
                        reload,
                        new TxnAck(2, Messages.of(0, 1)),
                        new End(2, Ending.COMMIT),
                        SEEK,
                        new Unload(),
                        new Receive()),
                allBut(1),
                allBut(0, 1));

        assertThat(after.apply(new Operation.ReturnToStock())).isInstanceOf(KnownDefects.class);
        assertFails(after.apply(new Unload()), Kind.WORSE_THAN_STOCK);
    }

    @Test
    void aWidenedCommitExcusesALostHolderOnlyAfterTheReturnToStock() {
        Answer done = Answer.DONE;
        Answer refused = new Answer.Refused();
        Function<Operation, Verdict> after = reload -> new Comparison(
                        sequence(
                                new TxnAckUpTo(1, 3),
                                COMMIT,
                                new TxnAckUpTo(2, 4),
                                new TxnAckUpTo(3, 4),
                                reload,
                                new TxnAckUpTo(4, 4)),
                        List.of(done, done, done, refused, done, refused),
                        List.of(done, done, done, refused, done, done))
                .verdict();

        assertThat(after.apply(new Operation.ReturnToStock())).isInstanceOf(KnownDefects.class);
        assertFails(after.apply(new Unload()), Kind.WORSE_THAN_STOCK);
    }

    @Test
    void anAbortMayBeMissingFromTheLogOnlyAfterTheReturnToStock() {
        Function<Operation, Verdict> after = reload -> verdict(
                sequence(
                        ACK,
                        COMMIT,
                        new TxnAck(2, Messages.of(0)),
                        new Seek(1, Seeker.ADMIN),
                        reload,
                        new End(2, Ending.ABORT),
                        SEEK,
                        new Unload(),
                        new Receive()),
                allBut(1),
                allBut(0));

        assertThat(after.apply(new Operation.ReturnToStock())).isInstanceOf(KnownDefects.class);
        assertFails(after.apply(new Unload()), Kind.WORSE_THAN_STOCK);
    }

    @Test
    void aCommitAfterASeekMustLast() {
        Sequence sequence = sequence(
                ACK,
                COMMIT,
                SEEK,
                new TxnAck(2, Messages.of(1)),
                new End(2, Ending.COMMIT),
                new Kill(Cursor.LEDGER_LOST),
                new Receive());

        assertFails(verdict(sequence, allBut(1), allBut()), Kind.WORSE_THAN_STOCK);
    }

    static Sequence sequence(Operation... operations) {
        SortedMap<Integer, Operation> steps = new TreeMap<>();
        Stream.of(operations).forEach(operation -> steps.put(steps.size(), operation));
        return new Sequence(
                0, new Settings(Map.of(Settings.BATCH_INDEXES, "true")), TOPIC, SubType.Exclusive, true, steps);
    }

    /** All steps before the last one succeed. */
    static Comparison endingWith(Sequence sequence, Answer stock, Answer ours) {
        Function<Answer, List<Answer>> answers =
                last -> Stream.concat(sequence.numbers().stream().skip(1).map(step -> Answer.DONE), Stream.of(last))
                        .toList();
        return new Comparison(sequence, answers.apply(stock), answers.apply(ours));
    }

    static Answer allBut(int... messages) {
        return new Delivered(TOPIC.all().minus(Messages.of(messages)));
    }

    private static Verdict verdict(Sequence sequence, Answer stock, Answer ours) {
        return endingWith(sequence, stock, ours).verdict();
    }

    private static Verdict ofBoth(Sequence sequence, Answer last) {
        return verdict(sequence, last, last);
    }

    private static Sequence with(String setting, Sequence sequence) {
        Settings settings = new Settings(Map.of(Settings.BATCH_INDEXES, "true", setting, "true"));
        return new Sequence(0, settings, TOPIC, sequence.type(), true, sequence.steps());
    }

    private static void assertFails(Verdict verdict, Kind kind) {
        assertThat(verdict)
                .isInstanceOfSatisfying(
                        Failure.class, failure -> assertThat(failure.kind()).isEqualTo(kind));
    }
}
