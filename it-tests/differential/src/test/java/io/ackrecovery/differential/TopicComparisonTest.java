package io.ackrecovery.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.TopicAnswer.Delivered;
import io.ackrecovery.differential.TopicAnswer.Failed;
import io.ackrecovery.differential.TopicAnswer.Sent;
import io.ackrecovery.differential.TopicOperation.End;
import io.ackrecovery.differential.TopicOperation.Message;
import io.ackrecovery.differential.TopicOperation.Receive;
import io.ackrecovery.differential.TopicOperation.Send;
import io.ackrecovery.differential.Verdict.BothRight;
import io.ackrecovery.differential.Verdict.Failure;
import io.ackrecovery.differential.Verdict.Kind;
import io.ackrecovery.differential.Verdict.KnownDefects;
import io.ackrecovery.differential.Verdict.OnlyStockWrong;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TopicComparisonTest {

    private static final TopicSequence LATE_MESSAGE = TopicSequence.of(
            0,
            new Settings(Map.of(Settings.REPLAY_ONLY, "true")),
            false,
            List.of(
                    new End(0, Ending.TIMEOUT),
                    new Send(List.of(
                            new Message(0, Message.ORDINARY), new Message(1, 0), new Message(2, Message.ORDINARY))),
                    new Receive(false)));
    private static final TopicAnswer SENT = new Sent(List.of(0, 1, 2), Messages.NONE, Messages.NONE);
    private static final TopicAnswer RIGHT = new Delivered(List.of(0, 2));
    private static final TopicAnswer BLOCKED = new Delivered(List.of(0));
    private static final TopicAnswer NOTHING = new Delivered(List.of());
    private static final TopicAnswer ALL = new Delivered(List.of(0, 1, 2));
    private static final TopicAnswer FAILED = new Failed("no answer");

    @Test
    void aRightAnswerPasses() {
        assertThat(verdict(RIGHT, RIGHT)).isEqualTo(new BothRight());
        assertThat(verdict(FAILED, RIGHT)).isEqualTo(new OnlyStockWrong());
    }

    @Test
    void aNamedDefectPassesOnlyIfStockHasItToo() {
        assertThat(verdict(BLOCKED, BLOCKED))
                .isEqualTo(new KnownDefects(Set.of(TopicDefect.LATE_MESSAGE_BLOCKS_TOPIC)));
        assertThat(List.of(
                        verdict(RIGHT, BLOCKED),
                        verdict(ALL, BLOCKED),
                        verdict(BLOCKED, NOTHING),
                        verdict(RIGHT, FAILED)))
                .extracting(verdict -> ((Failure) verdict).kind())
                .containsOnly(Kind.WORSE_THAN_STOCK);
    }

    @Test
    void withItsGuardALateMessageIsExcusedOnlyIfALoadPrecedesIt() {
        assertThat(guardedWithKillAt(1)).isInstanceOf(KnownDefects.class);
        assertThat(List.of(guardedWithKillAt(0), guardedWithKillAt(2)))
                .extracting(verdict -> ((Failure) verdict).kind())
                .containsOnly(Kind.UNCORRECTED_DEFECT);
    }

    private static Verdict guardedWithKillAt(int step) {
        List<TopicOperation> operations = new ArrayList<>(LATE_MESSAGE.operations());
        List<TopicAnswer> answers = new ArrayList<>(List.of(TopicAnswer.DONE, SENT, BLOCKED));
        operations.add(step, new TopicOperation.Kill());
        answers.add(step, TopicAnswer.DONE);
        return new TopicComparison(TopicSequence.of(0, Settings.DEFAULTS, false, operations), answers, answers)
                .verdict();
    }

    @Test
    void otherWrongAnswersOfBothFail() {
        assertThat(List.of(NOTHING, ALL, FAILED))
                .extracting(answer -> ((Failure) verdict(answer, answer)).kind())
                .containsOnly(Kind.UNNAMED_DEFECT);
    }

    private static Verdict verdict(TopicAnswer stock, TopicAnswer ours) {
        return new TopicComparison(
                        LATE_MESSAGE, List.of(TopicAnswer.DONE, SENT, stock), List.of(TopicAnswer.DONE, SENT, ours))
                .verdict();
    }
}
